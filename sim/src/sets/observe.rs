//! Derives a [`Merge`] from a replica's state before and after a step, and from the updates that it applied.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_crdt::{Dot, Path, PathRef, Store, Tombstone, VersionVector};
use quorate_replica::{Change, Effects, Input, SyncMessage};

use super::{Item, Merge, Operand, Outcome, Rule, Step};
use crate::values::{element_of, set_path};

/// How many elements a [`Merge`] lists.
const MOST_ELEMENTS: usize = 5;

/// The set of a replica that is about to receive updates.
#[derive(Debug)]
pub(crate) struct Before {
    from: NodeId,
    /// The live adds, sorted by path.
    live: Vec<(Path, Dot)>,
    version: VersionVector,
}

/// Everything that a merge involves about one element.
#[derive(Debug, Default)]
struct Element<'a> {
    /// Its live adds at the replica before the merge, in the message, and at the replica afterwards.
    before: Vec<Dot>,
    received: Vec<Dot>,
    after: Vec<Dot>,
    /// Its journal records in the message, and at the replica afterwards.
    received_tombstones: Vec<&'a Tombstone>,
    tombstones: Vec<&'a Tombstone>,
}

/// The updates that a step applied, by element.
#[derive(Debug, Default)]
struct Received<'a> {
    elements: BTreeMap<PathRef<'a>, Element<'a>>,
    version: VersionVector,
    is_full_state: bool,
}

impl Before {
    /// Copies the set if the input carries updates. O(elements).
    pub(crate) fn of(store: &Store, input: &Input) -> Option<Self> {
        let Input::Receive { from, message } = input else {
            return None;
        };
        let has_updates = match message {
            SyncMessage::Delta(delta) => !store.context().covers(&delta.upto),
            SyncMessage::Full(_) | SyncMessage::Partial(_) | SyncMessage::Admission { .. } => true,
            SyncMessage::Ack { .. }
            | SyncMessage::Digest(_)
            | SyncMessage::Signal { .. }
            | SyncMessage::Readmit { .. } => false,
        };
        let set = has_updates.then(set_path)?;
        let live = store.live_under(&set);
        Some(Self {
            from: from.node,
            live: live.map(|add| (add.path.to_path(), add.dot)).collect(),
            version: store.context().clone(),
        })
    }

    /// Describes the merge that led to `store`, unless it did not concern the set. O(elements + tombstones).
    pub(super) fn compare(&self, step: Step, store: &Store, effects: &Effects) -> Option<Merge> {
        let set = set_path();
        let mut received = Received::of(effects, &set);
        if received.elements.is_empty() {
            return None;
        }
        self.complete(&mut received.elements, store, &set);
        let mut ranked: Vec<_> = (received.elements.iter())
            .map(|(path, it)| (*path, it, it.rule(&self.version, &received.version)))
            .collect();
        let affected = ranked.iter().filter(|(.., rule)| rule.is_some()).count();
        if affected == 0 {
            return None;
        }
        let changes_elements = ranked.iter().any(|(_, it, _)| it.before != it.after);
        let is_received = |it: &Element<'_>| it.received.len() + it.received_tombstones.len() > 0;
        let received_len = ranked.iter().filter(|(_, it, _)| is_received(it)).count();
        ranked.sort_by_key(|(_, it, rule)| {
            Reverse((rule.map(|(rule, _)| rule.weight()), !it.after.is_empty()))
        });
        ranked.truncate(MOST_ELEMENTS);
        let outcomes = ranked.iter().filter_map(|(path, _, rule)| {
            let (rule, add) = (*rule)?;
            let element = element_of(*path);
            Some(Outcome { element, rule, add })
        });
        let outcomes = outcomes.collect();
        ranked.sort_unstable_by_key(|(path, ..)| *path);

        let [mut local, mut message, mut result] =
            [&self.version, &received.version, store.context()].map(|version| Operand {
                version: version.clone(),
                ..Operand::default()
            });
        for (path, it, _) in ranked {
            let known = it
                .removals(&it.tombstones)
                .rfind(|it| self.version.contains(it.dot));
            local.push(path, &it.before, known);
            message.push(
                path,
                &it.received,
                it.removals(&it.received_tombstones).next_back(),
            );
            result.push(path, &it.after, it.removals(&it.tombstones).next_back());
        }
        let paths = store.paths_from(&set);
        let result_len = paths.take_while(|path| path.is_under(set.as_ref())).count();
        local.omitted = self.live.chunk_by(|a, b| a.0 == b.0).count() - local.live_len();
        message.omitted = received_len
            - message
                .items
                .chunk_by(|a, b| a.element == b.element)
                .count();
        result.omitted = result_len.saturating_sub(result.live_len());
        Some(Merge {
            at: step.at,
            event: step.event,
            node: step.node,
            from: self.from,
            is_full_state: received.is_full_state,
            changes_elements,
            local,
            received: message,
            result,
            outcomes,
            affected,
        })
    }

    /// Adds a few elements that the message does not mention, and the replica's side of every element.
    fn complete<'a>(
        &'a self,
        elements: &mut BTreeMap<PathRef<'a>, Element<'a>>,
        store: &'a Store,
        set: &'a Path,
    ) {
        let tombstones = store
            .tombstones()
            .filter(|tombstone| tombstone.path.is_under(set));
        let live = self.live.iter().map(|(path, _)| path).take(MOST_ELEMENTS);
        let removed = tombstones.clone().map(|it| &it.path).take(MOST_ELEMENTS);
        for path in live.chain(removed) {
            elements.entry(path.as_ref()).or_default();
        }
        for (path, dot) in &self.live {
            if let Some(element) = elements.get_mut(&path.as_ref()) {
                element.before.push(*dot);
            }
        }
        for add in store.live_under(set) {
            if let Some(element) = elements.get_mut(&add.path) {
                element.after.push(add.dot);
            }
        }
        for tombstone in tombstones {
            if let Some(element) = elements.get_mut(&tombstone.path.as_ref()) {
                element.tombstones.push(tombstone);
            }
        }
    }
}

impl<'a> Received<'a> {
    /// Reads the changes that the kernel persists: they are exactly the messages that it merged.
    fn of(effects: &'a Effects, set: &Path) -> Self {
        let mut received = Self::default();
        for change in effects.persist.iter().flat_map(|persist| &persist.changes) {
            let (live, tombstones, version) = match change {
                Change::Delta(delta) => (&*delta.live, &*delta.tombstones, &delta.upto),
                Change::Full(full) | Change::Readmitted { full, .. } => {
                    received.is_full_state = true;
                    (&*full.live, &*full.tombstones, &full.context)
                }
                Change::Partial(partial) => {
                    received.is_full_state = true;
                    (partial.live(), partial.tombstones(), partial.context())
                }
                _ => continue,
            };
            received.version.join(version);
            for add in live.iter().filter(|add| add.path.is_under(set)) {
                received.element(&add.path).received.push(add.dot);
            }
            for tombstone in tombstones
                .iter()
                .filter(|tombstone| tombstone.path.is_under(set))
            {
                let element = received.element(&tombstone.path);
                element
                    .received
                    .retain(|add| !tombstone.removes.contains(add));
                element.received_tombstones.push(tombstone);
            }
        }
        // A full state removes an element by not listing it.
        let removed = effects.merged.iter().flat_map(|report| &report.removed);
        for path in removed.filter(|path| path.is_under(set)) {
            received.element(path);
        }
        received
    }

    fn element(&mut self, path: &'a Path) -> &mut Element<'a> {
        self.elements.entry(path.as_ref()).or_default()
    }
}

impl<'a> Element<'a> {
    /// The rule that applied and the add that it is about, unless the merge brought nothing new for this element.
    fn rule(&self, local: &VersionVector, sender: &VersionVector) -> Option<(Rule, Dot)> {
        let mut removals = self.removals(&self.received_tombstones);
        let removal = removals.rfind(|removal| !local.contains(removal.dot));
        let is_new = |add: &&Dot| !self.before.contains(add);
        let new_add = self.after.iter().find(is_new);
        match (new_add.or(self.after.first()), self.before.first()) {
            (None, Some(add)) => {
                let removal = removal.map(|removal| removal.dot);
                Some((Rule::Removed { removal }, *add))
            }
            (None, None) => {
                let stale = self.received.first().map(|add| (Rule::StaysRemoved, *add));
                let absent =
                    |it: &Tombstone| (Rule::AlreadyAbsent { removal: it.dot }, it.removes[0]);
                stale.or(removal.map(absent))
            }
            (Some(_), _) if self.before == self.after && removal.is_none() => None,
            (Some(add), was_live) => self.conflict(local, sender).or_else(|| {
                let rule = match self.after.iter().find(|other| *other != add) {
                    Some(other) if new_add.is_some() => Rule::BothAdded { other: *other },
                    _ if was_live.is_some() => Rule::Renewed,
                    _ => Rule::Added,
                };
                Some((rule, *add))
            }),
        }
    }

    /// A live add and a concurrent removal that meet at this replica for the first time.
    ///
    /// A removal that had seen the add would have removed it. The add had not seen the removal if one side holds the
    /// add without the removal, or if both superseded the same earlier add.
    fn conflict(&self, local: &VersionVector, sender: &VersionVector) -> Option<(Rule, Dot)> {
        let is_conflict = |add: &Dot, removal: &Tombstone| {
            let is_rival = |tombstone: &&Tombstone| {
                tombstone.dot == *add
                    && tombstone
                        .removes
                        .iter()
                        .any(|dot| removal.removes.contains(dot))
            };
            if self.before.contains(add) {
                !local.contains(removal.dot)
            } else {
                !sender.contains(removal.dot) || self.tombstones.iter().any(is_rival)
            }
        };
        self.removals(&self.tombstones).rev().find_map(|removal| {
            let add = self.after.iter().find(|add| is_conflict(add, removal))?;
            let (removal, removed) = (removal.dot, removal.removes[0]);
            Some((Rule::AddWins { removal, removed }, *add))
        })
    }

    /// The removals among `tombstones`. The other records belong to adds, which are live or were removed in turn.
    fn removals(
        &self,
        tombstones: &[&'a Tombstone],
    ) -> impl DoubleEndedIterator<Item = &'a Tombstone> {
        tombstones.iter().copied().filter(|tombstone| {
            let mut all = self.tombstones.iter().chain(&self.received_tombstones);
            let is_live =
                self.after.contains(&tombstone.dot) || self.received.contains(&tombstone.dot);
            !is_live && !all.any(|other| other.removes.contains(&tombstone.dot))
        })
    }
}

impl Operand {
    /// Lists an element if it has adds, and its tombstone if it has a removal.
    fn push(&mut self, path: PathRef<'_>, adds: &[Dot], removal: Option<&Tombstone>) {
        let item = |dots, removed: Option<Dot>| Item {
            element: element_of(path),
            dots,
            is_tombstone: removed.is_some(),
            removed,
        };
        self.items
            .extend((!adds.is_empty()).then(|| item(adds.to_vec(), None)));
        self.items
            .extend(removal.map(|it| item(vec![it.dot], Some(it.removes[0]))));
    }

    fn live_len(&self) -> usize {
        self.items.iter().filter(|item| !item.is_tombstone).count()
    }
}
