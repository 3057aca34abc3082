//! The simulation's event queue.
//!
//! Events are ordered by time, then by the order in which they were scheduled. The order of simultaneous events
//! therefore never depends on how a heap breaks ties.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

use quorate_base::{Micros, NodeId};

/// An event that the simulation can schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    /// The message in this slot of the network arrives, unless a fault stops it.
    Deliver { slot: u32 },
    /// An event at one node. It is ignored if the node has restarted since, which `generation` detects.
    Node {
        node: NodeId,
        generation: u32,
        what: NodeEvent,
    },
    /// A random fault begins.
    RandomFault(RandomFault),
    /// The random partition with the number `count` ends, unless a later one has replaced it.
    EndRandomPartition { count: u32 },
    /// The service processes one second of load.
    Serve,
    /// Nodes report their metrics.
    Report,
    /// The leader evaluates its autoscaling policy.
    Evaluate,
    /// Replicas prune.
    Prune,
    /// A client of the key-value store starts an operation.
    ClientOperation,
    /// A client's request times out.
    ClientTimer(Attempt),
    /// The workload replaces an element of the set.
    Replacement,
    /// A user changes a set.
    SetOperation,
    /// The next action is applied. This event is never queued: an action precedes all other events of the same instant,
    /// so it behaves the same whether it was in the scenario or was added manually.
    Action,
}

/// One attempt by a client to get a reply to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Attempt {
    /// The client's index in the list of clients.
    pub(crate) client: u32,
    pub(crate) request: u32,
    pub(crate) number: u32,
}

/// An event at one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeEvent {
    /// The Raft timer expires.
    RaftTimer,
    /// The replica's timer expires.
    ReplicaTimer,
    /// The disk has synced a write of Raft.
    RaftSynced,
    /// The disk has synced a write of the replica.
    ReplicaSynced,
    /// The resumed process handles the next input that was queued during its pause.
    Wake,
    /// The node has finished booting after a scale-out.
    Boot,
    /// The time is up for node `to` to confirm the snapshot that was sent to it.
    SnapshotDeadline { to: u16 },
    /// The node restarts after a random crash.
    Restart,
    /// The node resumes after a random pause.
    Resume,
}

impl NodeEvent {
    /// Returns whether the event is deferred while the process is paused.
    pub(crate) fn is_deferred_by_pause(self) -> bool {
        matches!(
            self,
            Self::RaftTimer | Self::ReplicaTimer | Self::RaftSynced | Self::ReplicaSynced
        )
    }
}

/// A kind of fault that the simulation injects at random times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RandomFault {
    /// A process crashes.
    Crash,
    /// A process is paused.
    Pause,
    /// The network splits the fleet in two.
    Partition,
    /// A clock's drift changes.
    Drift,
    /// A clock jumps.
    Jump,
}

impl RandomFault {
    /// Every kind of random fault.
    pub(crate) const ALL: [Self; 5] = [
        Self::Crash,
        Self::Pause,
        Self::Partition,
        Self::Drift,
        Self::Jump,
    ];
}

/// Events must stay small, because the queue copies them often.
const _: () = assert!(size_of::<Event>() <= 16);

/// A priority queue of events, optimized for events that are due soon.
///
/// Nearly every new event is due before all but a few others. The next events are therefore kept in a short sorted
/// list, where popping is trivial and inserting moves only a few items. All later events are in a heap.
#[derive(Clone, Debug, Default)]
pub(crate) struct Queue {
    /// The next events in reverse order, so the earliest is last. It is empty only if the whole queue is.
    near: Vec<Scheduled>,
    /// The events that come after all those in `near`.
    far: BinaryHeap<Scheduled>,
    /// The number of events scheduled so far, which breaks ties.
    scheduled: u64,
}

/// The number of events that move between `near` and `far` at once. `near` holds at most twice as many.
const BATCH: usize = 16;

/// An event in the queue.
#[derive(Clone, Copy, Debug)]
struct Scheduled {
    /// The time in the upper 64 bits and the sequence number in the lower 64. Comparing one number takes half as long
    /// as comparing two.
    key: u128,
    event: Event,
}

impl Scheduled {
    fn at(&self) -> Micros {
        Micros(u64::try_from(self.key >> 64).expect("the upper half of 128 bits"))
    }
}

impl Ord for Scheduled {
    /// Reverses the order, because `BinaryHeap` pops its greatest item first.
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        other.key.cmp(&self.key)
    }
}

impl PartialOrd for Scheduled {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Eq for Scheduled {}

impl PartialEq for Scheduled {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        self.key == other.key
    }
}

impl Queue {
    /// Schedules an event for the time `at`.
    pub(crate) fn schedule(&mut self, at: Micros, event: Event) {
        self.scheduled += 1;
        let key = u128::from(at.0) << 64 | u128::from(self.scheduled);
        let next = Scheduled { key, event };
        // The new event has the highest sequence number, so it goes after all others with the same time.
        if self.near.first().is_some_and(|latest| latest.at() <= at) {
            return self.push_far(next);
        }
        // Shift the events one by one. For so few, calling `memmove` is slower, especially in WebAssembly.
        let mut index = self.near.len();
        self.near.push(next);
        let near = self.near.as_mut_slice();
        while index > 0 && near[index - 1].at() <= at {
            near[index] = near[index - 1];
            index -= 1;
        }
        near[index] = next;
        if near.len() > 2 * BATCH {
            self.spill();
        }
    }

    #[inline(never)]
    fn push_far(&mut self, next: Scheduled) {
        self.far.push(next);
    }

    /// Moves the latest events of `near` to the heap.
    #[cold]
    fn spill(&mut self) {
        self.far.extend(self.near.drain(..BATCH));
    }

    /// Returns the time of the next event.
    pub(crate) fn next_time(&self) -> Option<Micros> {
        self.near.last().map(Scheduled::at)
    }

    /// Returns the next event and its time, without removing it.
    pub(crate) fn peek(&self) -> Option<(Micros, Event)> {
        self.near.last().map(|next| (next.at(), next.event))
    }

    /// Returns the number of scheduled events.
    pub(crate) fn len(&self) -> usize {
        self.near.len() + self.far.len()
    }

    /// Removes and returns the next event.
    #[inline]
    pub(crate) fn pop(&mut self) -> Option<Event> {
        let next = self.near.pop();
        if self.near.is_empty() {
            self.refill();
        }
        next.map(|next| next.event)
    }

    /// Fills the empty `near` list with the earliest events of the heap.
    #[inline(never)]
    fn refill(&mut self) {
        let next = std::iter::from_fn(|| self.far.pop()).take(BATCH);
        self.near.extend(next);
        self.near.reverse();
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::Random;

    use super::*;

    /// Events are popped by time, and simultaneous events in the order in which they were scheduled.
    #[test]
    fn events_come_in_order() {
        let mut random = Random::new(1);
        let (mut queue, mut all) = (Queue::default(), Vec::new());
        let mut now = 0;
        for slot in 0..4_000 {
            // Near ones, far ones, and some of the same moment.
            let span = [0, 10, 1_000, 100_000][random.index(4)];
            let at = now + random.below(span + 1);
            queue.schedule(Micros(at), Event::Deliver { slot });
            all.push((Micros(at), slot));
            // For a while it grows, then it shrinks.
            let most = if slot < 2_000 { 2 } else { 4 };
            for _ in 0..random.below(most) {
                let first = all.iter().copied().min();
                let next = first.map(|(at, slot)| (at, Event::Deliver { slot }));
                assert_eq!(queue.peek(), next);
                assert_eq!(queue.pop(), next.map(|(_, event)| event));
                all.retain(|it| Some(*it) != first);
                now = first.map_or(now, |(at, _)| at.0);
            }
            assert_eq!(queue.len(), all.len());
        }
    }
}
