//! A paused process.
//!
//! A paused process (a long collection of garbage, a laptop that sleeps, a virtual machine that
//! is moved) is not a crashed one: it forgets nothing, and when it goes on it believes that no
//! time has passed. What came meanwhile is queued, and is taken first, in order.

use std::collections::VecDeque;

use quorate_base::{Micros, NodeId};

use crate::network::Parcel;
use crate::queue::NodeEvent;

/// Whether a process is paused, and what waits for it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pause {
    is_paused: bool,
    /// What came while it was paused and was not taken yet, oldest first.
    waiting: VecDeque<Waiting>,
}

/// Something that waits.
#[derive(Clone, Debug)]
pub(crate) enum Waiting {
    /// A message that has arrived, and when it was sent.
    Message {
        from: NodeId,
        sent: Micros,
        parcel: Box<Parcel>,
    },
    /// A timer or a disk of the node.
    Event(NodeEvent),
}

impl Pause {
    /// Whether the process takes no step.
    pub(crate) fn is_paused(&self) -> bool {
        self.is_paused
    }

    /// Whether what comes now has to wait: also while the process catches up.
    pub(crate) fn holds_back(&self) -> bool {
        self.is_paused || !self.waiting.is_empty()
    }

    /// The process is paused.
    pub(crate) fn begin(&mut self) {
        self.is_paused = true;
    }

    /// The process goes on.
    pub(crate) fn end(&mut self) {
        self.is_paused = false;
    }

    /// Lets something wait.
    pub(crate) fn hold(&mut self, waiting: Waiting) {
        self.waiting.push_back(waiting);
    }

    /// Takes what has waited longest, if the process goes on.
    pub(crate) fn take(&mut self) -> Option<Waiting> {
        if self.is_paused {
            return None;
        }
        self.waiting.pop_front()
    }

    /// When the oldest message that waits was sent.
    pub(crate) fn oldest(&self) -> Option<Micros> {
        let sent = self.waiting.iter().filter_map(|waiting| match waiting {
            Waiting::Message { sent, .. } => Some(*sent),
            Waiting::Event(_) => None,
        });
        sent.min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reports::Duty;

    fn message(sent: u64) -> Waiting {
        Waiting::Message {
            from: NodeId(1),
            sent: Micros(sent),
            parcel: Box::new(Parcel::Duty {
                term: sent,
                duty: Duty::Drain,
            }),
        }
    }

    fn sent(waiting: Option<Waiting>) -> Option<u64> {
        match waiting? {
            Waiting::Message { sent, .. } => Some(sent.0),
            Waiting::Event(_) => None,
        }
    }

    /// Whatever came is taken, once and in order, also if the process stops again in between; and
    /// nothing new may pass by what still waits.
    #[test]
    fn what_waits_is_taken_in_order_and_nothing_is_lost() {
        let mut pause = Pause::default();
        assert!(!pause.holds_back());
        pause.begin();
        (1..=4).for_each(|at| pause.hold(message(at)));
        assert_eq!(sent(pause.take()), None, "it is paused");
        assert_eq!(pause.oldest(), Some(Micros(1)));
        pause.end();
        assert_eq!(sent(pause.take()), Some(1));
        pause.begin();
        pause.hold(message(5));
        pause.end();
        assert!(pause.holds_back(), "it has not caught up");
        pause.hold(message(6));
        let rest: Vec<_> = std::iter::from_fn(|| sent(pause.take())).collect();
        assert_eq!(rest, [2, 3, 4, 5, 6]);
        assert!(!pause.holds_back());
    }
}
