//! The state of a paused process, and the input that is queued for it.
//!
//! A pause models a long garbage collection, a sleeping laptop or a migrating virtual machine. Unlike a crash, it loses
//! no state, and the process does not know that it happened. After resuming, the process first handles the queued input
//! in order.

use std::collections::VecDeque;

use quorate_base::{Micros, NodeId};

use crate::network::Parcel;
use crate::queue::NodeEvent;

/// Whether a process is paused, and its queued input.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pause {
    is_paused: bool,
    /// The input that the process has not handled yet, oldest first.
    waiting: VecDeque<Waiting>,
}

/// An input that is queued for a paused process.
#[derive(Clone, Debug)]
pub(crate) enum Waiting {
    /// A message that has arrived, and when it was sent.
    Message {
        from: NodeId,
        sent: Micros,
        parcel: Box<Parcel>,
    },
    /// An expired timer or a completed disk sync.
    Event(NodeEvent),
}

impl Pause {
    /// Returns whether the process is paused.
    pub(crate) fn is_paused(&self) -> bool {
        self.is_paused
    }

    /// Returns whether new input must be queued. This stays true after a pause until the queue is empty, so that new
    /// input cannot overtake older input.
    pub(crate) fn holds_back(&self) -> bool {
        self.is_paused || !self.waiting.is_empty()
    }

    /// Pauses the process.
    pub(crate) fn begin(&mut self) {
        self.is_paused = true;
    }

    /// Resumes the process.
    pub(crate) fn end(&mut self) {
        self.is_paused = false;
    }

    /// Queues an input.
    pub(crate) fn hold(&mut self, waiting: Waiting) {
        self.waiting.push_back(waiting);
    }

    /// Removes and returns the oldest queued input, or `None` while the process is paused.
    pub(crate) fn take(&mut self) -> Option<Waiting> {
        if self.is_paused {
            return None;
        }
        self.waiting.pop_front()
    }

    /// Returns the earliest send time among the queued messages.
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

    /// Every input is handled once and in order, even if the process is paused again while it catches up.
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
