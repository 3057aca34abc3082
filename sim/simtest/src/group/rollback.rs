//! Checks that an earlier version can read what the current types write.
//!
//! The earlier types are gone by then. So a recording tries small changes to its values, such as an added field, and
//! ends with its *limits*: a version byte, and an 8-byte hash for each change that its types refused.

use std::collections::BTreeSet;

use quorate_base::codec::hash;
use quorate_host::machine::{Snapshot, StateMachine, decode, encode};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::item::Item;
use super::{guard, load, recording, save};

const VERSION: u8 = 1;
/// A map with more entries is not taken for a struct.
const MAX_FIELDS: usize = 64;
/// A number that an `f32` cannot hold.
const DOUBLE: Item = Item::Float(0.1);

type Limits = BTreeSet<u64>;

/// A recorded command, reply or state.
struct Sample {
    kind: &'static str,
    item: Item,
    /// Reads a value with the current type, and writes it again.
    rewrite: fn(&Item) -> Option<Item>,
}

/// A change to one part of a value.
enum Change<'a> {
    AddField,
    RemoveField(&'a Item),
    Replace(Item),
}

pub(super) fn append_limits<M: StateMachine>(recorded: &mut Vec<u8>) -> Result<(), String> {
    let limits = find_limits(&samples::<M>(&recording::parse(recorded)?.0));
    recorded.push(VERSION);
    recorded.extend(limits.into_iter().flat_map(u64::to_be_bytes));
    Ok(())
}

pub(super) fn check<M: StateMachine>(recorded: &[u8]) -> Result<(), String> {
    let (steps, rest) = recording::parse(recorded)?;
    let samples = samples::<M>(&steps);
    let limits = match rest {
        [VERSION, hashes @ ..] => hashes
            .as_chunks()
            .0
            .iter()
            .copied()
            .map(u64::from_be_bytes)
            .collect(),
        // Version 0.3.0 recorded no limits, and those of the current types are the best estimate.
        _ => find_limits(&samples),
    };
    let mut result = samples.iter().try_for_each(|sample| {
        let new = (sample.rewrite)(&sample.item)
            .ok_or_else(|| format!("the {} has another encoding", sample.kind))?;
        compare(&sample.item, &new, sample.kind, &limits)
    });
    // The recording may lack the values for which two types differ, such as 0 for `u32` and `Option<u32>`.
    for_each_change(&samples, &mut |sample, path, id, change, changed| {
        if result.is_ok()
            && let Change::Replace(value) = change
            && let Some(new) = (sample.rewrite)(changed)
        {
            let compared = compare(changed, &new, sample.kind, &limits);
            if !limits.contains(&id) {
                result = compared;
            } else if *value == DOUBLE && compared.is_ok() {
                result = Err(format!(
                    "at {path}: the number has more precision than before"
                ));
            }
        }
    });
    result.map_err(|error| {
        format!("the earlier version would refuse or misread what this one writes: {error}")
    })
}

/// Leaves out the values that are not CBOR.
fn samples<M: StateMachine>(steps: &[recording::Step<'_>]) -> Vec<Sample> {
    let mut samples = Vec::new();
    let mut add = |kind, item: Option<Item>, rewrite| {
        samples.extend(item.map(|item| Sample {
            kind,
            item,
            rewrite,
        }));
    };
    for step in steps {
        add("command", decode(step.command).ok(), rewrite::<M::Command>);
        add("reply", decode(step.reply).ok(), rewrite::<M::Reply>);
    }
    // One snapshot in the application's own format may look like CBOR by accident.
    let states: Option<Vec<_>> = steps
        .iter()
        .filter_map(|step| step.snapshot)
        .map(|bytes| load(bytes).ok())
        .collect();
    for state in states.into_iter().flatten() {
        add("state", Some(state), rewrite_state::<M>);
    }
    samples
}

fn rewrite<T: Serialize + DeserializeOwned>(item: &Item) -> Option<Item> {
    let run = || decode(&encode(&decode::<T>(&encode(item)?)?)?);
    guard("serde", run).ok()?.ok()
}

fn rewrite_state<M: Snapshot>(item: &Item) -> Option<Item> {
    let run = || load(&save(&load::<M>(&save(item)?)?)?);
    run().ok()
}

fn find_limits(samples: &[Sample]) -> Limits {
    let mut limits = Limits::new();
    for_each_change(samples, &mut |sample, _, id, change, changed| {
        if !matches!(change, Change::Replace(_)) && (sample.rewrite)(changed).is_none() {
            limits.insert(id);
        }
    });
    // These comparisons need the limits on fields, so that unchanged types pass them again in `check`.
    for_each_change(samples, &mut |sample, _, id, change, changed| {
        let is_kept = |new| compare(changed, &new, sample.kind, &limits).is_ok();
        if matches!(change, Change::Replace(_)) && !(sample.rewrite)(changed).is_some_and(is_kept) {
            limits.insert(id);
        }
    });
    limits
}

/// Receives a sample, the path and the ID of a change, the change, and the whole changed value.
type Visit<'a> = dyn FnMut(&Sample, &str, u64, &Change<'_>, &Item) + 'a;

/// Makes each distinct change once.
fn for_each_change(samples: &[Sample], visit: &mut Visit<'_>) {
    let mut seen = BTreeSet::new();
    for sample in samples {
        let mut parts = vec![(&sample.item, sample.kind.to_owned(), Vec::new())];
        while let Some((part, path, positions)) = parts.pop() {
            let mut changes = vec![Change::Replace(part.emptied())];
            let mut children = Vec::new();
            match part {
                Item::Float(_) => changes.push(Change::Replace(DOUBLE)),
                Item::Array(items) => children.extend(items.iter().map(|item| (item, "*"))),
                Item::Map(entries) => {
                    children.extend(
                        entries
                            .iter()
                            .map(|(key, value)| (value, name(key, entries))),
                    );
                    changes.push(Change::AddField);
                    let fields = entries.iter().filter(|(key, _)| name(key, entries) != "*");
                    changes.extend(fields.map(|(key, _)| Change::RemoveField(key)));
                }
                _ => {}
            }
            for change in changes {
                let id = change.id(&path);
                if seen.insert(id) {
                    let mut whole = sample.item.clone();
                    change.apply(positions.iter().copied().fold(&mut whole, Item::child));
                    visit(sample, &path, id, &change, &whole);
                }
            }
            for (position, (child, name)) in children.into_iter().enumerate() {
                parts.push((
                    child,
                    format!("{path}/{name}"),
                    [&*positions, &[position]].concat(),
                ));
            }
        }
    }
}

impl Change<'_> {
    fn id(&self, path: &str) -> u64 {
        let text = match self {
            Self::AddField => format!("{path}+"),
            Self::RemoveField(key) => format!("{path}-{key}"),
            Self::Replace(value) => format!("{path}={value}"),
        };
        hash(text.as_bytes())
    }

    fn apply(&self, part: &mut Item) {
        match (self, part) {
            (Self::AddField, Item::Map(entries)) => {
                entries.push((Item::Text("added field".into()), Item::Null));
            }
            (Self::RemoveField(key), Item::Map(entries)) => {
                entries.retain(|entry| entry.0 != **key);
            }
            (Self::Replace(value), part) => part.clone_from(value),
            _ => unreachable!("only maps have fields"),
        }
    }
}

/// Returns the step of a path for a key.
fn name<'a>(key: &'a Item, entries: &[(Item, Item)]) -> &'a str {
    match key {
        Item::Text(name) if entries.len() <= MAX_FIELDS => name,
        _ => "*",
    }
}

/// Checks that a type with these limits, which wrote `old`, reads `new` as the same value.
fn compare(old: &Item, new: &Item, path: &str, limits: &Limits) -> Result<(), String> {
    match (old, new) {
        _ if old == new => Ok(()),
        (Item::Float(old), Item::Float(new)) if old.is_nan() && new.is_nan() => Ok(()),
        (Item::Map(old), Item::Map(new)) => compare_maps(old, new, path, limits),
        (Item::Array(old), Item::Array(new)) if old.len() == new.len() => {
            // A `HashSet` has another order each time.
            let path = format!("{path}/*");
            let mut unmatched: Vec<_> = new.iter().collect();
            for item in old {
                let mut results = unmatched
                    .iter()
                    .map(|new| compare(item, new, &path, limits));
                let position = match results.next() {
                    Some(Err(error)) => 1 + results.position(|it| it.is_ok()).ok_or(error)?,
                    _ => 0,
                };
                unmatched.remove(position);
            }
            Ok(())
        }
        _ => Err(format!(
            "at {path}: {old} is now written as {new}; keep the type, and add a new field"
        )),
    }
}

fn compare_maps(
    old: &[(Item, Item)],
    new: &[(Item, Item)],
    path: &str,
    limits: &Limits,
) -> Result<(), String> {
    let mut added: Vec<_> = new.iter().collect();
    for (key, value) in old {
        let exact = added.iter().position(|entry| entry.0 == *key);
        let similar = || {
            added
                .iter()
                .position(|entry| compare(key, &entry.0, "key", limits).is_ok())
        };
        if let Some(position) = exact.or_else(similar) {
            compare(
                value,
                &added.remove(position).1,
                &format!("{path}/{}", name(key, old)),
                limits,
            )?;
        } else if limits.contains(&Change::RemoveField(key).id(path)) {
            return Err(format!(
                "at {path}: {key} is no longer written; first ship a release in which it has a default"
            ));
        }
    }
    let is_closed = limits.contains(&Change::AddField.id(path));
    match added
        .iter()
        .find(|(_, value)| is_closed || *value != value.emptied())
    {
        Some((key, value)) => Err(format!(
            "at {path}: the added field {key} is written as {value}; give it `skip_serializing_if`"
        )),
        None => Ok(()),
    }
}
