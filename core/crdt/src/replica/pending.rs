//! Deltas that arrived before the events that they depend on.
//!
//! They are not part of the state: not durable, acknowledged or hashed. Keeping them saves a round trip when messages
//! overtake each other, and dropping them loses nothing.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::{Delta, Dot, VersionVector};

/// The buffer. A merge visits only the deltas that waited for it.
#[derive(Clone, Debug, Default)]
pub(super) struct Pending {
    /// By arrival number, each with an event that it waits for.
    deltas: BTreeMap<u64, (Delta, Dot)>,
    /// The arrival numbers, by that event.
    blocked: BTreeSet<(Dot, u64)>,
    /// The arrival numbers of the deltas whose event has arrived.
    woken: BTreeSet<u64>,
    arrivals: u64,
    /// The total weight of the deltas.
    events: usize,
}

impl Pending {
    /// Keeps a delta that depends on more than `context`, and drops the oldest until at most `limit` events wait.
    pub(super) fn keep(&mut self, delta: Delta, context: &VersionVector, limit: usize) {
        if let Some(missing) = first_missing(&delta, context) {
            self.arrivals += 1;
            self.insert(self.arrivals, delta, missing);
        }
        while self.events > limit
            && let Some(&oldest) = self.deltas.keys().next()
        {
            self.remove(oldest);
        }
    }

    /// Takes the oldest delta that depends only on `context` and adds to it. Drops those that add nothing.
    pub(super) fn take_attachable(&mut self, context: &VersionVector) -> Option<Delta> {
        if self.deltas.is_empty() {
            return None;
        }
        for (replica, counter) in context.iter() {
            let seen = (Dot::new(replica, 0), 0)..=(Dot::new(replica, counter), u64::MAX);
            for entry in self.blocked.range(seen).copied().collect::<Vec<_>>() {
                self.blocked.remove(&entry);
                self.woken.insert(entry.1);
            }
        }
        while let Some(&arrival) = self.woken.first() {
            let delta = self.remove(arrival);
            match first_missing(&delta, context) {
                Some(missing) => self.insert(arrival, delta, missing),
                None if context.covers(&delta.upto) => {}
                None => return Some(delta),
            }
        }
        None
    }

    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }

    fn insert(&mut self, arrival: u64, delta: Delta, missing: Dot) {
        self.events += weight(&delta);
        self.blocked.insert((missing, arrival));
        self.deltas.insert(arrival, (delta, missing));
    }

    fn remove(&mut self, arrival: u64) -> Delta {
        let (delta, missing) = self.deltas.remove(&arrival).expect("a buffered delta");
        self.blocked.remove(&(missing, arrival));
        self.woken.remove(&arrival);
        self.events -= weight(&delta);
        delta
    }
}

fn first_missing(delta: &Delta, context: &VersionVector) -> Option<Dot> {
    let (replica, _) = delta.since.beyond(context).next()?;
    Some(Dot::new(replica, delta.since.get(replica)))
}

/// An empty delta takes memory too.
fn weight(delta: &Delta) -> usize {
    delta.live.len() + delta.records.len() + 1
}
