//! Deltas that arrived before the events that they depend on.
//!
//! They are not part of the state: not durable, acknowledged or hashed. Keeping them saves a round trip when messages
//! overtake each other, and dropping them loses nothing.

use alloc::collections::VecDeque;

use quorate_crdt::{Delta, Dot, VersionVector};

/// The buffer.
#[derive(Clone, Debug, Default)]
pub struct Pending {
    /// Oldest first, each with an event that it waits for, and its weight. A merge checks only that event.
    deltas: VecDeque<(Dot, usize, Delta)>,
    /// The total weight of the deltas.
    weight: usize,
}

impl Pending {
    /// Keeps a delta that depends on more than `context`, and drops the oldest until the rest weigh at most `limit`.
    pub fn keep(&mut self, delta: Delta, weight: usize, context: &VersionVector, limit: usize) {
        if let Some(missing) = first_missing(&delta, context) {
            self.weight += weight;
            self.deltas.push_back((missing, weight, delta));
        }
        while self.weight > limit {
            self.remove(0);
        }
    }

    /// Takes the oldest delta that depends only on `context` and adds to it. Drops those that add nothing.
    pub fn take_attachable(&mut self, context: &VersionVector) -> Option<Delta> {
        let mut index = 0;
        while let Some((missing, _, delta)) = self.deltas.get_mut(index) {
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
        let (_, weight, delta) = self.deltas.remove(index).expect("a buffered delta");
        self.weight -= weight;
        delta
    }
}

fn first_missing(delta: &Delta, context: &VersionVector) -> Option<Dot> {
    let (replica, _) = delta.since.beyond(context).next()?;
    Some(Dot::new(replica, delta.since.get(replica)))
}
