//! Deltas that arrived before the events that they depend on.
//!
//! They are not part of the state: not durable, acknowledged or hashed. Keeping them saves a round trip when messages
//! overtake each other, and dropping them loses nothing.

use alloc::collections::VecDeque;

use crate::{Delta, Dot, VersionVector};

/// The buffer.
#[derive(Clone, Debug, Default)]
pub(super) struct Pending {
    /// Oldest first, each with an event that it waits for. A merge checks only that event, and not the vectors.
    deltas: VecDeque<(Dot, Delta)>,
    /// The total weight of the deltas.
    events: usize,
}

impl Pending {
    /// Keeps a delta that depends on more than `context`, and drops the oldest until at most `limit` events wait.
    pub(super) fn keep(&mut self, delta: Delta, context: &VersionVector, limit: usize) {
        if let Some(missing) = first_missing(&delta, context) {
            self.events += weight(&delta);
            self.deltas.push_back((missing, delta));
        }
        while self.events > limit {
            self.remove(0);
        }
    }

    /// Takes the oldest delta that depends only on `context` and adds to it. Drops those that add nothing.
    pub(super) fn take_attachable(&mut self, context: &VersionVector) -> Option<Delta> {
        let mut index = 0;
        while let Some((missing, delta)) = self.deltas.get_mut(index) {
            if !context.contains(*missing) {
                index += 1;
            } else if let Some(next) = first_missing(delta, context) {
                *missing = next;
            } else if context.covers(&delta.upto) {
                self.remove(index);
            } else {
                return Some(self.remove(index));
            }
        }
        None
    }

    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }

    fn remove(&mut self, index: usize) -> Delta {
        let (_, delta) = self.deltas.remove(index).expect("a buffered delta");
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
