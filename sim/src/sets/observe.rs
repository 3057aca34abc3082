//! Derives a [`Merge`] from a replica's state before and after a step, and from the updates that it applied.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_crdt::{Dot, Path, PathRef, Store, Tombstone, VersionVector};
use quorate_replica::{Change, Effects, Input, SyncMessage};

use super::{Item, Merge, Operand, Outcome, Rule, Step};
use crate::values::{element_of, set_path};

/// How many elements a [`Merge`] lists.
const MAX_ELEMENTS: usize = 5;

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
    /// Its tombstones in the message, and at the replica afterwards.
    received_tombstones: Vec<&'a Tombstone>,
    tombstones: Vec<&'a Tombstone>,
}

/// The rule that applied to an element, and the add that the rule concerns.
#[derive(Clone, Copy, Debug)]
struct Resolution {
    rule: Rule,
    add: Dot,
}

/// An element that a [`Merge`] may list.
#[derive(Debug)]
struct Candidate<'a> {
    path: PathRef<'a>,
    element: &'a Element<'a>,
    /// `None` if the merge brought nothing new for the element.
    resolution: Option<Resolution>,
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
        if !has_updates {
            return None;
        }
        let set = set_path();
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
        self.add_local_state(&mut received.elements, store, &set);
        let mut ranked: Vec<Candidate<'_>> = received
            .elements
            .iter()
            .map(|(path, element)| Candidate {
                path: *path,
                element,
                resolution: element.resolve(&self.version, &received.version),
            })
            .collect();
        let affected = ranked
            .iter()
            .filter(|candidate| candidate.resolution.is_some())
            .count();
        if affected == 0 {
            return None;
        }
        let elements = || received.elements.values();
        let changes_elements = elements().any(|element| element.before != element.after);
        let received_len = elements().filter(|element| element.is_in_message()).count();

        // Keep the most informative elements, and then list them by name.
        ranked.sort_by_key(|candidate| Reverse(candidate.rank()));
        ranked.truncate(MAX_ELEMENTS);
        let outcomes = ranked.iter().filter_map(Candidate::outcome).collect();
        ranked.sort_unstable_by_key(|candidate| candidate.path);

        let [mut local, mut message, mut result] =
            [&self.version, &received.version, store.context()].map(|version| Operand {
                version: version.clone(),
                ..Operand::default()
            });
        for Candidate { path, element, .. } in ranked {
            let stored_removals = || element.removals(&element.tombstones);
            let known_removal =
                stored_removals().rfind(|removal| self.version.contains(removal.dot));
            let received_removal = element.removals(&element.received_tombstones).next_back();
            local.push(path, &element.before, known_removal);
            message.push(path, &element.received, received_removal);
            result.push(path, &element.after, stored_removals().next_back());
        }
        let paths = store.paths_from(&set);
        let result_len = paths.take_while(|path| path.is_under(set.as_ref())).count();
        let local_len = self.live.chunk_by(|(a, _), (b, _)| a == b).count();
        let received_listed = message
            .items
            .chunk_by(|a, b| a.element == b.element)
            .count();
        local.omitted = local_len - local.live_len();
        message.omitted = received_len - received_listed;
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
    fn add_local_state<'a>(
        &'a self,
        elements: &mut BTreeMap<PathRef<'a>, Element<'a>>,
        store: &'a Store,
        set: &'a Path,
    ) {
        let tombstones = store
            .tombstones()
            .filter(|tombstone| tombstone.path.is_under(set));
        let live = self.live.iter().map(|(path, _)| path).take(MAX_ELEMENTS);
        let removed = tombstones
            .clone()
            .map(|tombstone| &tombstone.path)
            .take(MAX_ELEMENTS);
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

impl Candidate<'_> {
    /// Returns a key that ranks elements by how informative their rule is, and then live ones above absent ones.
    fn rank(&self) -> (Option<u8>, bool) {
        let weight = self.resolution.map(|resolution| resolution.rule.weight());
        (weight, !self.element.after.is_empty())
    }

    fn outcome(&self) -> Option<Outcome> {
        let Resolution { rule, add } = self.resolution?;
        let element = element_of(self.path);
        Some(Outcome { element, rule, add })
    }
}

impl<'a> Element<'a> {
    fn is_in_message(&self) -> bool {
        !self.received.is_empty() || !self.received_tombstones.is_empty()
    }

    /// Returns the rule that applied, or `None` if the merge brought nothing new for this element.
    fn resolve(&self, local: &VersionVector, sender: &VersionVector) -> Option<Resolution> {
        let mut removals = self.removals(&self.received_tombstones);
        let new_removal = removals.rfind(|removal| !local.contains(removal.dot));
        let new_add = self.after.iter().find(|add| !self.before.contains(add));
        let live_add = new_add.or(self.after.first());
        match (live_add, self.before.first()) {
            // The element was live, and is now absent.
            (None, Some(&add)) => {
                let removal = new_removal.map(|removal| removal.dot);
                let rule = Rule::Removed { removal };
                Some(Resolution { rule, add })
            }
            // The element was absent, and still is.
            (None, None) => {
                let stays_removed = self.received.first().map(|&add| Resolution {
                    rule: Rule::StaysRemoved,
                    add,
                });
                let already_absent = new_removal.map(|removal| Resolution {
                    rule: Rule::AlreadyAbsent {
                        removal: removal.dot,
                    },
                    add: removal.removes[0],
                });
                stays_removed.or(already_absent)
            }
            (Some(_), _) if self.before == self.after && new_removal.is_none() => None,
            // The element is live, and its adds have changed or a removal has arrived.
            (Some(&add), earlier_add) => self.conflict(local, sender).or_else(|| {
                let rule = match self.after.iter().find(|&&other| other != add) {
                    Some(&other) if new_add.is_some() => Rule::BothAdded { other },
                    _ if earlier_add.is_some() => Rule::Renewed,
                    _ => Rule::Added,
                };
                Some(Resolution { rule, add })
            }),
        }
    }

    /// Finds a live add and a concurrent removal that meet at this replica for the first time.
    ///
    /// A removal that had seen the add would have removed it. The add had not seen the removal if one side holds the
    /// add without the removal, or if both superseded the same earlier add.
    fn conflict(&self, local: &VersionVector, sender: &VersionVector) -> Option<Resolution> {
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
            let rule = Rule::AddWins { removal, removed };
            Some(Resolution { rule, add: *add })
        })
    }

    /// Returns the removals among `tombstones`. The other tombstones belong to adds, which are live or were removed in
    /// turn.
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
        if !adds.is_empty() {
            self.items.push(item(adds.to_vec(), None));
        }
        if let Some(removal) = removal {
            self.items
                .push(item(vec![removal.dot], Some(removal.removes[0])));
        }
    }

    fn live_len(&self) -> usize {
        self.items.iter().filter(|item| !item.is_tombstone).count()
    }
}
