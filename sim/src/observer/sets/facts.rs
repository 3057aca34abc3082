//! The observer's record of all set events, indexed by dot and by path.

use std::collections::{BTreeMap, BTreeSet};

use quorate_crdt::{Dot, Event, Path, Removes, ReplicaId, Stamp, VersionVector};

use crate::values::is_register;

/// The observer's record of one event.
#[derive(Clone, Debug)]
pub(super) struct Fact {
    pub(super) path: Path,
    /// The earlier events that this event removes or supersedes.
    pub(super) removes: Removes,
    pub(super) has_payload: bool,
    /// The event's timestamp, if it writes to a register.
    pub(super) stamp: Option<Stamp>,
}

/// Every event that a replica may still hold or receive.
#[derive(Clone, Debug, Default)]
pub(super) struct Facts {
    events: BTreeMap<Dot, Fact>,
    /// The events with a payload (adds and writes) at each path.
    payloads: BTreeMap<Path, BTreeSet<Dot>>,
    /// For each event, the events that remove it.
    removers: BTreeMap<Dot, Vec<Dot>>,
}

impl Facts {
    /// Records a newly created event.
    pub(super) fn add(&mut self, event: &Event) {
        if event.payload.is_some() {
            let dots = self.payloads.entry(event.path.clone()).or_default();
            dots.insert(event.dot);
        }
        for &removed in event.removes.iter() {
            self.removers.entry(removed).or_default().push(event.dot);
        }
        let fact = Fact {
            path: event.path.clone(),
            removes: event.removes.clone(),
            has_payload: event.payload.is_some(),
            stamp: stamp_of(event),
        };
        self.events.insert(event.dot, fact);
    }

    pub(super) fn len(&self) -> usize {
        self.events.len()
    }

    pub(super) fn get(&self, dot: Dot) -> Option<&Fact> {
        self.events.get(&dot)
    }

    pub(super) fn path(&self, dot: Dot) -> Option<&Path> {
        self.events.get(&dot).map(|fact| &fact.path)
    }

    /// Iterates over all events in order of their dots.
    pub(super) fn iter(&self) -> impl Iterator<Item = (Dot, &Fact)> {
        self.events.iter().map(|(dot, fact)| (*dot, fact))
    }

    /// Iterates over the paths that have a recorded event with a payload.
    pub(super) fn paths(&self) -> impl Iterator<Item = &Path> {
        self.payloads.keys()
    }

    /// Returns the events with a payload at `path`.
    pub(super) fn payloads_at(&self, path: &Path) -> Option<&BTreeSet<Dot>> {
        self.payloads.get(path)
    }

    /// Returns an event in `context` that removes `dot`, if there is one.
    pub(super) fn remover(&self, dot: Dot, context: &VersionVector) -> Option<Dot> {
        let mut removers = self.removers.get(&dot)?.iter().copied();
        removers.find(|remover| context.contains(*remover))
    }

    /// Returns all events that remove `dot`.
    pub(super) fn removers(&self, dot: Dot) -> &[Dot] {
        self.removers.get(&dot).map_or(&[], Vec::as_slice)
    }

    /// Iterates over the events that are in `after` but not in `before`.
    pub(super) fn between<'a>(
        &'a self,
        before: &'a VersionVector,
        after: &'a VersionVector,
    ) -> impl Iterator<Item = (Dot, &'a Fact)> {
        let grown = after
            .iter()
            .map(|(replica, upto)| (replica, before.get(replica), upto))
            .filter(|(_, from, upto)| from < upto);
        grown.flat_map(|(replica, from, upto)| {
            let new = Dot::new(replica, from + 1)..=Dot::new(replica, upto);
            self.events.range(new).map(|(dot, fact)| (*dot, fact))
        })
    }

    /// Counts the events that remove another, and are in `after` but not in `before`.
    pub(super) fn removing_between(&self, before: &VersionVector, after: &VersionVector) -> usize {
        let new = self.between(before, after);
        new.filter(|(_, fact)| !fact.removes.is_empty()).count()
    }

    /// Discards the events of `replica` after the first `kept`, as if they had never been created. Call it when a crash
    /// has lost them before any other replica received them.
    pub(super) fn discard_lost(&mut self, replica: ReplicaId, kept: u64) {
        let lost = Dot::new(replica, kept + 1)..=Dot::new(replica, u64::MAX);
        let dots: Vec<Dot> = self.events.range(lost).map(|(dot, _)| *dot).collect();
        for &dot in dots.iter().rev() {
            let removes = self.events.get(&dot).map(|fact| fact.removes.clone());
            for removed in removes.unwrap_or_default().iter() {
                if let Some(removers) = self.removers.get_mut(removed) {
                    removers.retain(|remover| *remover != dot);
                }
            }
            self.forget(dot);
        }
    }

    /// Discards an event that no replica can refer to any more.
    pub(super) fn forget(&mut self, dot: Dot) {
        let Some(fact) = self.events.remove(&dot) else {
            return;
        };
        self.removers.remove(&dot);
        if let Some(dots) = self.payloads.get_mut(&fact.path) {
            dots.remove(&dot);
            if dots.is_empty() {
                self.payloads.remove(&fact.path);
            }
        }
    }
}

/// Returns the timestamp of a write to a register, or `None` for any other event.
pub(super) fn stamp_of(event: &Event) -> Option<Stamp> {
    let payload = event
        .payload
        .as_deref()
        .filter(|_| is_register(&event.path))?;
    Stamp::split(payload).map(|(stamp, _)| stamp)
}
