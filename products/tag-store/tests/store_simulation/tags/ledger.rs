//! The oracle of the tag stores: a ledger of calls.
//!
//! Each call writes in one slot, and replaces the writes there that its node had seen. What a node must show follows
//! from that and from its version, without tombstones or timestamps.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::Random;
use quorate_crdt::{Dot, Kind, ReplicaId, VersionVector};
use quorate_replica::Mutation;
use quorate_replica::keyspace::{
    KeyKind, MergeMode, Operation, Query, Registry, TagScope, TagValue, Value,
};
use quorate_tag_store::TagStore;

use super::{apply, key, name, untag};

/// The keys that hold a value, and not only tags.
const KEYS: [(&str, KeyKind); 7] = [
    ("set", KeyKind::Set),
    ("map", KeyKind::Map),
    ("flag", KeyKind::Flag),
    ("register", KeyKind::Register),
    ("multi", KeyKind::MultiRegister),
    ("total", KeyKind::ResettableCounter),
    ("count", KeyKind::Counter),
];

/// A key, and then a field or an element.
type Slot = Vec<Vec<u8>>;

/// What a mutation is meant to do.
pub(super) struct Intent {
    slot: Slot,
    /// Whether it replaces what is in and under the slot.
    replaces: bool,
    /// A value, an amount or the number of a merge mode.
    writes: Option<i64>,
}

pub(super) struct Call {
    pub(super) dot: Dot,
    /// Whether it was committed, and some disk has held it ever since.
    pub(super) must_survive: bool,
    wrote: Option<i64>,
    replaced_by: Vec<Dot>,
}

#[derive(Default)]
pub(super) struct Ledger {
    pub(super) calls: Vec<Call>,
    by_slot: BTreeMap<Slot, Vec<usize>>,
    drawn: usize,
}

pub(super) fn registry() -> Registry {
    let add = |registry: Registry, (key, kind)| registry.key(key, kind).unwrap();
    KEYS.into_iter().fold(Registry::new(), add)
}

impl Ledger {
    /// Draws a mutation. Most of them tag one of `objects` objects.
    pub(super) fn draw(&mut self, random: &mut Random, objects: usize) -> (Mutation, Intent) {
        self.drawn += 1;
        let (object, number) = (random.index(objects), self.drawn);
        let delete = apply(key(object), Operation::Delete);
        let source = format!(
            "<call {number}>{}",
            " ".repeat([0, 0, 0, 250][random.index(4)])
        );
        let tag = Operation::Tag {
            name: name(),
            value: number.to_string().into(),
            source,
        };
        let (mutation, writes) = match random.below(24) {
            0..6 => return draw_value(random, number.try_into().unwrap()),
            // A change of mode hides what else a node fails to report as changed.
            6 if random.chance(200) => return draw_mode(random),
            7 => (delete, None),
            8..11 => (untag(object), None),
            _ => (apply(key(object), tag), number.try_into().ok()),
        };
        let slot = vec![b"tags".into(), key(object)];
        (
            mutation,
            Intent {
                slot,
                replaces: true,
                writes,
            },
        )
    }

    /// Enters a call that `author` made at `version`, and advances that. Returns whether it has changed a value.
    pub(super) fn enter(
        &mut self,
        intent: Intent,
        version: &mut VersionVector,
        author: Option<ReplicaId>,
    ) -> bool {
        let live = self.live(&intent.slot, version).map(|(_, call)| call);
        let replaced: Vec<usize> = live.filter(|_| intent.replaces).collect();
        if intent.writes.is_none() && replaced.is_empty() {
            return false;
        }
        let author = author.expect("the call has made no event");
        let dot = Dot::new(author, version.get(author) + 1);
        version.raise(author, dot.counter);
        let is_same = !replaced.is_empty()
            && replaced
                .iter()
                .all(|&call| self.calls[call].wrote == intent.writes);
        for call in replaced {
            self.calls[call].replaced_by.push(dot);
        }
        self.by_slot
            .entry(intent.slot)
            .or_default()
            .push(self.calls.len());
        self.calls.push(Call {
            dot,
            must_survive: false,
            wrote: intent.writes,
            replaced_by: Vec::new(),
        });
        !is_same
    }

    /// The values of the tags that a version has seen replaced.
    pub(super) fn replaced(&self, version: &VersionVector) -> BTreeSet<usize> {
        let tags = self.by_slot.iter().filter(|(slot, _)| slot[0] == b"tags");
        let calls = tags
            .flat_map(|(_, calls)| calls)
            .map(|&call| &self.calls[call]);
        let replaced =
            calls.filter(|call| call.replaced_by.iter().any(|&dot| version.contains(dot)));
        replaced
            .filter_map(|call| call.wrote?.try_into().ok())
            .collect()
    }

    /// A node shows exactly what follows from the calls that it has seen.
    pub(super) fn check(&self, store: &TagStore) {
        let (keyspace, version) = (store.keyspace(), store.replica().store().context());
        let values = |slot: &[&str]| -> Vec<i64> {
            let slot = slot.iter().map(|&it| it.into()).collect();
            let live = self.live(&slot, version);
            live.filter_map(|(_, call)| self.calls[call].wrote)
                .collect()
        };
        let texts =
            |slot| -> BTreeSet<String> { values(slot).iter().map(i64::to_string).collect() };

        let tagged = store.find(&Query::exists(name()));
        let facts = tagged.iter().flat_map(|key| keyspace.facts(key, &name()));
        let shown: BTreeSet<TagValue> = facts.map(|fact| fact.value).collect();
        assert_eq!(
            shown,
            texts(&["tags"]).into_iter().map(Into::into).collect()
        );
        let (after, rest) = tagged.split_at(tagged.len() / 2);
        let page = store.find_page(&Query::exists(name()), after.last().map(Vec::as_slice), 3);
        assert!(page.iter().eq(rest.iter().take(3)));
        assert_eq!(
            store.names().map(|(_, count)| count).sum::<usize>(),
            tagged.len()
        );
        let resolved = tagged
            .iter()
            .flat_map(|key| keyspace.tag(key, &name()).unwrap().values);
        let counts: BTreeMap<_, _> = resolved.map(|value| (value, 1)).collect();
        assert!(counts.into_iter().take(20).eq(store.values(
            &name(),
            &Query::All(Vec::new()),
            None,
            20
        )));
        // The merge mode decides which of several values match.
        for value in shown.into_iter().rev().take(3) {
            let query = Query::equals(name(), value);
            assert_eq!(
                store.find(&query),
                keyspace.find(&query).collect::<Vec<_>>()
            );
        }

        assert_eq!(
            keyspace.counter("count"),
            values(&["count"]).iter().sum::<i64>().into()
        );
        assert_eq!(
            keyspace.resettable_counter("total"),
            values(&["total"]).iter().sum::<i64>().into()
        );
        assert_eq!(keyspace.flag("flag"), !values(&["flag"]).is_empty());
        assert_eq!(
            BTreeSet::from_iter(keyspace.multi_register("multi")),
            texts(&["multi"])
        );
        assert!(is_one_of(
            keyspace.register("register"),
            &texts(&["register"])
        ));
        let mode = keyspace
            .schema()
            .names()
            .next()
            .map(|(_, mode)| mode as i64);
        assert!(is_one_of(mode, &values(&["mode"]).into_iter().collect()));

        let elements = |slot: Slot| {
            let live = self
                .live(&slot, version)
                .filter_map(|(slot, _)| slot.last().cloned());
            Vec::from_iter(live.collect::<BTreeSet<_>>())
        };
        assert_eq!(
            keyspace.get("set"),
            Value::Set(elements(vec!["set".into()]))
        );
        let fields = ["a", "b"].map(|field| (field, elements(vec!["map".into(), field.into()])));
        let fields = fields.into_iter().filter(|(_, set)| !set.is_empty());
        let fields = fields.map(|(field, set)| ((field.into(), Kind::Set), Value::Set(set)));
        assert_eq!(keyspace.get("map"), Value::Map(fields.collect()));
    }

    /// The writes in and under a slot that a version has, and has not seen replaced.
    fn live(&self, slot: &Slot, version: &VersionVector) -> std::vec::IntoIter<(&Slot, usize)> {
        let is_live = |&(_, call): &(_, usize)| {
            let Call {
                dot,
                wrote,
                replaced_by,
                ..
            } = &self.calls[call];
            wrote.is_some()
                && version.contains(*dot)
                && !replaced_by.iter().any(|it| version.contains(*it))
        };
        let slots = self
            .by_slot
            .range(slot.clone()..)
            .take_while(|it| it.0.starts_with(slot));
        let calls = slots.flat_map(|(slot, calls)| calls.iter().map(move |&call| (slot, call)));
        calls.filter(is_live).collect::<Vec<_>>().into_iter()
    }
}

/// The values of the tags that are in a file.
pub(super) fn calls_in(file: &[u8]) -> impl Iterator<Item = usize> + use<> {
    let text = String::from_utf8_lossy(file);
    let numbers = text
        .split("<call ")
        .skip(1)
        .filter_map(|rest| rest.split_once('>')?.0.parse().ok());
    numbers.collect::<Vec<_>>().into_iter()
}

/// Timestamps choose between concurrent writes to a register.
fn is_one_of<T: Ord>(shown: Option<T>, live: &BTreeSet<T>) -> bool {
    shown.map_or(live.is_empty(), |shown| live.contains(&shown))
}

fn draw_value(random: &mut Random, number: i64) -> (Mutation, Intent) {
    let (key, kind) = KEYS[random.index(KEYS.len())];
    let element = Vec::from(["a", "b"][random.index(2)]);
    let mut intent = Intent {
        slot: vec![key.into()],
        replaces: true,
        writes: None,
    };
    let operation = match (kind, random.below(10)) {
        (KeyKind::Counter, _) | (KeyKind::ResettableCounter, 2..) => {
            let by = [-3, 1, 7][random.index(3)];
            (intent.replaces, intent.writes) = (false, Some(by));
            Operation::Increment { by }
        }
        (_, 0) => Operation::Clear,
        (_, 1) => Operation::Delete,
        (KeyKind::Set | KeyKind::Map, 2 | 3) => {
            intent.slot.push(element.clone());
            Operation::Remove { element }
        }
        (KeyKind::Set, _) => {
            intent.slot.push(element.clone());
            intent.writes = Some(0);
            Operation::Add { element }
        }
        (KeyKind::Map, _) => {
            let field = Vec::from(["a", "b"][random.index(2)]);
            intent.slot.extend([field.clone(), element.clone()]);
            intent.writes = Some(0);
            let operation = Box::new(Operation::Add { element });
            Operation::Field {
                key: field,
                kind: Kind::Set,
                operation,
            }
        }
        (KeyKind::Flag, 2..5) => Operation::Disable,
        (KeyKind::Flag, _) => {
            intent.writes = Some(0);
            Operation::Enable
        }
        _ => {
            intent.writes = Some(number);
            Operation::Write {
                value: number.to_string().into(),
            }
        }
    };
    (
        Mutation::Apply {
            key: key.into(),
            operation,
        },
        intent,
    )
}

fn draw_mode(random: &mut Random) -> (Mutation, Intent) {
    let (scope, mode) = (
        TagScope::Name(name()),
        MergeMode::ALL.get(random.index(4)).copied(),
    );
    let mutation = match mode {
        Some(mode) => Mutation::SetMergeMode { scope, mode },
        None => Mutation::ClearMergeMode { scope },
    };
    let (slot, writes) = (vec!["mode".into()], mode.map(|mode| mode as i64));
    (
        mutation,
        Intent {
            slot,
            replaces: true,
            writes,
        },
    )
}
