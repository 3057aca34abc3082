//! What happens next.
//!
//! Events are ordered by time, then by the order in which they were scheduled, so two events of
//! one instant never depend on how a heap happens to break ties.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

use quorate_base::{Micros, NodeId};

/// Something that will happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    /// A message arrives, if nothing stops it. It lies in a slot of the network.
    Deliver { slot: u32 },
    /// Something happens at a node, if its process is still in the same life.
    Node {
        node: NodeId,
        life: u32,
        what: NodeEvent,
    },
    /// A fault comes by itself.
    RandomFault(RandomFault),
    /// The partition of this number, which came by itself, ends, if none came after it.
    Reunite { count: u32 },
    /// The service works for a second.
    Serve,
    /// Nodes report their metrics.
    Report,
    /// The leader evaluates its autoscaling policy.
    Evaluate,
    /// Replicas prune.
    Prune,
    /// A client of the key-value store wants something.
    ClientOperation,
    /// A client has waited long enough for an answer.
    ClientTimer(Attempt),
    /// A user changes a set.
    SetOperation,
    /// The next action of the run is done. It is never in the queue: actions go before all else of their
    /// instant, so that it makes no difference whether one was in the scenario or was added by hand.
    Action,
}

/// An attempt of a client, by its place in the list, to have a request answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Attempt {
    pub(crate) client: u32,
    pub(crate) request: u32,
    pub(crate) number: u32,
}

/// Something that happens at a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeEvent {
    /// Its consensus wants to be ticked.
    RaftTimer,
    /// Its replica wants to be ticked.
    ReplicaTimer,
    /// A disk has synced what the consensus asked for.
    RaftSynced,
    /// A disk has synced what the replica asked for.
    ReplicaSynced,
    /// The process stood still, and takes the next thing that has waited for it.
    Wake,
    /// It was ordered, and has booted.
    Boot,
    /// A snapshot that it sent to another node, given by its number, has had the time to arrive and be confirmed.
    SnapshotDeadline { to: u16 },
    /// It died by itself, and starts again.
    Restart,
    /// It stood still by itself, and goes on.
    Resume,
}

impl NodeEvent {
    /// Whether it waits while the process stands still.
    pub(crate) fn can_wait(self) -> bool {
        matches!(
            self,
            Self::RaftTimer | Self::ReplicaTimer | Self::RaftSynced | Self::ReplicaSynced
        )
    }
}

/// A kind of fault that comes by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RandomFault {
    /// A process dies.
    Crash,
    /// A process stands still.
    Pause,
    /// The fleet falls apart.
    Partition,
    /// A clock runs at another speed.
    Drift,
    /// A clock jumps.
    Jump,
}

impl RandomFault {
    /// All of them.
    pub(crate) const ALL: [Self; 5] = [
        Self::Crash,
        Self::Pause,
        Self::Partition,
        Self::Drift,
        Self::Jump,
    ];
}

/// The queue moves its events about: they stay small.
const _: () = assert!(size_of::<Event>() <= 16);

/// The queue.
///
/// Nearly every event is scheduled for a moment that only a few others come before, so the next ones are a list in
/// order: to take one is to take its end, and to add one moves a few. All others are in a heap.
#[derive(Clone, Debug, Default)]
pub(crate) struct Queue {
    /// The next events, the first of them at the end. Not empty unless the queue is.
    near: Vec<Scheduled>,
    /// All of these come after those.
    far: BinaryHeap<Scheduled>,
    scheduled: u64,
}

/// So many events are taken out of the heap at once, and twice as many are too many for the list.
const NEAR: usize = 16;

/// An event in the queue.
#[derive(Clone, Copy, Debug)]
struct Scheduled {
    /// Its time, and below that its place in the order of scheduling. One number, because one is
    /// compared in half the time of two.
    key: u128,
    event: Event,
}

impl Scheduled {
    fn at(&self) -> Micros {
        Micros(u64::try_from(self.key >> 64).expect("the upper half of 128 bits"))
    }
}

impl Ord for Scheduled {
    /// The earliest is the greatest: that is what a heap gives first.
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
    /// Puts an event into the future.
    pub(crate) fn schedule(&mut self, at: Micros, event: Event) {
        self.scheduled += 1;
        let key = u128::from(at.0) << 64 | u128::from(self.scheduled);
        let next = Scheduled { key, event };
        // All others were scheduled earlier, so the time alone decides.
        if self.near.first().is_some_and(|latest| latest.at() <= at) {
            return self.postpone(next);
        }
        // One by one: they are too few for a call of `memmove`, above all in WebAssembly.
        let mut place = self.near.len();
        self.near.push(next);
        let near = self.near.as_mut_slice();
        while place > 0 && near[place - 1].at() <= at {
            near[place] = near[place - 1];
            place -= 1;
        }
        near[place] = next;
        if near.len() > 2 * NEAR {
            self.spill();
        }
    }

    #[inline(never)]
    fn postpone(&mut self, next: Scheduled) {
        self.far.push(next);
    }

    #[cold]
    fn spill(&mut self) {
        self.far.extend(self.near.drain(..NEAR));
    }

    /// When the next event happens.
    pub(crate) fn next_time(&self) -> Option<Micros> {
        self.near.last().map(Scheduled::at)
    }

    /// The next event, and when it happens.
    pub(crate) fn peek(&self) -> Option<(Micros, Event)> {
        self.near.last().map(|next| (next.at(), next.event))
    }

    /// How many events are to come.
    pub(crate) fn len(&self) -> usize {
        self.near.len() + self.far.len()
    }

    /// Takes the next event.
    #[inline]
    pub(crate) fn pop(&mut self) -> Option<Event> {
        let next = self.near.pop();
        if self.near.is_empty() {
            self.refill();
        }
        next.map(|next| next.event)
    }

    #[inline(never)]
    fn refill(&mut self) {
        let next = std::iter::from_fn(|| self.far.pop()).take(NEAR);
        self.near.extend(next);
        self.near.reverse();
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::Random;

    use super::*;

    /// By time, and those of one time in the order in which they were scheduled, whatever lies between.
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
