//! The copy of the store and of its index into which a transfer merges.

use alloc::collections::VecDeque;
use core::mem;

use quorate_crdt::internal::store::{Merger, Repacker};
use quorate_crdt::{ApplyError, Delta, Dot, Event, Layout, LiveEvent, MergeReport, Store};
use quorate_replica::keyspace::Keyspace;
use quorate_replica::{Change, Replica, ReplicaError};

use super::changes::Changes;
use crate::index::TagIndex;

/// The budget for a change or a piece, apart from its events.
pub(super) const OVERHEAD: usize = 64;

#[derive(Debug)]
pub(super) struct Staging {
    pub(super) store: Store,
    pub(super) index: TagIndex,
    pub(super) repacker: Repacker,
    /// The keys that will change when the copy takes over.
    pub(super) changes: Changes,
    /// The changes of the original that the copy lacks.
    backlog: VecDeque<Change>,
    /// The cost of those that came since the last commit.
    arrived: usize,
    merged_events: u64,
    expected_events: u64,
}

impl Staging {
    pub(super) fn new(
        store: Store,
        index: TagIndex,
        repacker: Repacker,
        expected_events: u64,
    ) -> Self {
        Self {
            store,
            index,
            repacker,
            changes: Changes::default(),
            backlog: VecDeque::new(),
            arrived: 0,
            merged_events: 0,
            expected_events,
        }
    }

    pub(super) fn percent(&self) -> u8 {
        (100 * self.merged_events / self.expected_events.max(1)).min(100) as u8
    }

    /// Returns whether it has every change of the original.
    pub(super) fn is_current(&self) -> bool {
        self.backlog.is_empty()
    }

    pub(super) fn follow(&mut self, change: Change) {
        self.arrived += cost(&change);
        self.backlog.push_back(change);
    }

    pub(super) fn take_arrived(&mut self) -> usize {
        mem::take(&mut self.arrived)
    }

    pub(super) fn add_events(
        &mut self,
        merger: &mut Merger,
        events: &Delta,
    ) -> Result<(), ApplyError> {
        // Every peer would refuse such an event from this node, and all later ones with it.
        Keyspace::check_delta(events)?;
        let mut report = MergeReport::default();
        merger.add_events(&mut self.store, events, &mut report)?;
        self.index.note_merge(&self.store, &report);
        self.changes.note_delta(events);
        self.merged_events += events.live.len() as u64;
        Ok(())
    }

    pub(super) fn remove_events(&mut self, merger: &mut Merger, budget: &mut usize) {
        let report = merger.remove(&mut self.store, budget, &mut |path| {
            self.changes.note_path(path);
        });
        self.index.note_merge(&self.store, &report);
    }

    /// Repeats as many changes of the original as the budget allows.
    pub(super) fn replay(&mut self, budget: &mut usize) -> Result<(), ReplicaError> {
        while *budget > 0
            && let Some(change) = self.backlog.pop_front()
        {
            *budget = budget.saturating_sub(cost(&change));
            self.repeat(change)?;
        }
        Ok(())
    }

    fn repeat(&mut self, change: Change) -> Result<(), ReplicaError> {
        let store = &mut self.store;
        let report = match change {
            // As a delta, because the snapshot may have added siblings, or removed what the event removes.
            Change::Event(event) => store.replaying(|store| store.apply(&delta_of(event)))?,
            Change::Delta(delta) => {
                let report = store.replaying(|store| store.apply(&delta))?;
                // The original shows these events. If the snapshot has removed one, it vanishes when the copy takes
                // over, and no piece has named its key.
                for event in delta.live.iter().filter(|it| store.get(it.dot).is_none()) {
                    self.changes.note_path(event.path.as_ref());
                }
                report
            }
            Change::Full(_) | Change::Partial(_) | Change::Readmitted { .. } => {
                unreachable!("no envelope carries a state")
            }
            change => return Replica::redo(store, &change),
        };
        self.index.note_merge(store, &report);
        Ok(())
    }
}

fn cost(change: &Change) -> usize {
    match change {
        Change::Event(event) => {
            let payload = event.payload.as_deref().unwrap_or_default();
            OVERHEAD * (1 + event.removes.len()) + event.path.as_bytes().len() + payload.len()
        }
        Change::Delta(delta) => OVERHEAD + delta.cost(),
        _ => OVERHEAD,
    }
}

fn delta_of(event: Event) -> Delta {
    let Dot { replica, counter } = event.dot;
    let mut delta = Delta {
        tombstones: event.tombstone().into_iter().collect(),
        ..Delta::default()
    };
    delta.since.raise_all(&event.removes);
    delta.since.raise(replica, counter - 1);
    delta.upto.clone_from(&delta.since);
    delta.upto.raise(replica, counter);
    delta.live.extend(event.payload.map(|payload| LiveEvent {
        dot: event.dot,
        at: event.at,
        path: event.path,
        payload,
    }));
    delta
}
