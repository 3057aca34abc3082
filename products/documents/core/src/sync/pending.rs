//! Updates that arrived before those that they build on.

use alloc::boxed::Box;
use alloc::collections::BinaryHeap;
use alloc::vec::Vec;
use core::cmp::Ordering;

use quorate_crdt::internal::version_vector::position;
use quorate_crdt::{ReplicaId, Update, VersionVector};

use super::event::Source;
use super::message::{Received, weight};

/// Updates wait up to this many bytes. Further ones are dropped, and come again with the next sync.
const MOST_BYTES: usize = 64 << 20;

/// Each update waits for one event. Only the updates that wait for a new event are looked at again.
#[derive(Debug, Default)]
pub(super) struct Pending {
    /// By the replica of that event. No heap is empty.
    by_replica: Vec<(ReplicaId, BinaryHeap<Waiting>)>,
    bytes: usize,
    /// What the dropped updates would have brought.
    pub(super) dropped: VersionVector,
}

#[derive(Debug)]
pub(super) struct Waiting {
    counter: u64,
    bytes: usize,
    pub(super) update: Box<(Received, Source)>,
}

impl Pending {
    pub(super) fn is_empty(&self) -> bool {
        self.by_replica.is_empty()
    }

    /// Keeps an update until the first event that it needs, and `seen` lacks, has arrived.
    pub(super) fn park(&mut self, update: Received, source: Source, seen: &VersionVector) {
        let Update::Delta(delta) = update.as_update() else {
            return;
        };
        let Some((replica, _)) = delta.since.beyond(seen).next() else {
            return;
        };
        let (counter, bytes) = (delta.since.get(replica), weight(delta));
        if self.bytes + bytes > MOST_BYTES {
            return self.dropped.join(&delta.upto);
        }
        debug_assert!(
            counter > seen.get(replica),
            "it waits for an event that is here"
        );
        self.bytes += bytes;
        let index = position(&self.by_replica, replica, |entry| entry.0).unwrap_or_else(|index| {
            self.by_replica.insert(index, (replica, BinaryHeap::new()));
            index
        });
        let update = Box::new((update, source));
        self.by_replica[index].1.push(Waiting {
            counter,
            bytes,
            update,
        });
    }

    pub(super) fn check_invariants(&self) {
        assert!(self.by_replica.is_sorted_by(|one, next| one.0 < next.0));
        assert!(self.by_replica.iter().all(|(_, heap)| !heap.is_empty()));
        let waiting = self.by_replica.iter().flat_map(|(_, heap)| heap);
        assert_eq!(
            self.bytes,
            waiting.map(|waiting| waiting.bytes).sum::<usize>()
        );
        assert!(self.bytes <= MOST_BYTES);
    }

    /// Moves the updates to `ready` that were waiting for one of these events.
    pub(super) fn release(&mut self, arrived: &VersionVector, ready: &mut Vec<Waiting>) {
        for (replica, counter) in arrived.iter() {
            let Ok(index) = position(&self.by_replica, replica, |entry| entry.0) else {
                continue;
            };
            let heap = &mut self.by_replica[index].1;
            while heap.peek().is_some_and(|first| first.counter <= counter) {
                ready.extend(heap.pop().inspect(|waiting| self.bytes -= waiting.bytes));
            }
            if heap.is_empty() {
                self.by_replica.remove(index);
            }
        }
    }
}

/// The lowest counter is the greatest, so that it is at the top of the heap.
impl Ord for Waiting {
    fn cmp(&self, other: &Self) -> Ordering {
        other.counter.cmp(&self.counter)
    }
}

impl PartialOrd for Waiting {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Waiting {
    fn eq(&self, other: &Self) -> bool {
        self.counter == other.counter
    }
}

impl Eq for Waiting {}
