//! The messages of one turn, without those that a later one makes redundant.
//!
//! Raft tolerates lost messages, so dropping one is always safe.

use alloc::vec::Vec;

use quorate_raft::{Body, Message};

#[derive(Clone, Debug, Default)]
pub(super) struct Outbox {
    messages: Vec<Message>,
}

impl Outbox {
    pub(super) fn push(&mut self, message: Message) {
        // Appends and proposals supersede nothing, and a burst of them must not take quadratic time.
        if !supersedes(&message.body, &message.body) {
            return self.messages.push(message);
        }
        self.messages.retain(|earlier| {
            (earlier.to, earlier.term) != (message.to, message.term)
                || !supersedes(&message.body, &earlier.body)
        });
        self.messages.push(message);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    pub(super) fn take(&mut self, hold_appends: bool) -> impl Iterator<Item = Message> {
        self.messages.extract_if(.., move |message| {
            !hold_appends || !matches!(message.body, Body::Append { .. })
        })
    }
}

fn supersedes(later: &Body, earlier: &Body) -> bool {
    match (later, earlier) {
        (Body::AppendAccepted { match_index: new }, Body::AppendAccepted { match_index: old })
        | (Body::Commit { commit_index: new }, Body::Commit { commit_index: old })
        // On a slow link, heartbeats arrive in bursts, and each reply can make the leader repeat an append.
        | (Body::HeartbeatReply { round: new, .. }, Body::HeartbeatReply { round: old, .. }) => new >= old,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::{Micros, NodeId};

    use super::*;

    /// The bits of `case` choose the receiver, the term, a number and the kind.
    fn message(case: u64) -> Message {
        let number = case / 4 % 2;
        let body = match case / 8 {
            0 => Body::AppendAccepted {
                match_index: number,
            },
            1 => Body::Commit {
                commit_index: number,
            },
            2 => Body::HeartbeatReply {
                round: number,
                sent_at: Micros::ZERO,
            },
            _ => Body::Read { id: number },
        };
        Message {
            from: NodeId(9),
            to: NodeId(case % 2),
            term: case / 2 % 2,
            body,
        }
    }

    #[test]
    fn only_a_report_that_says_as_much_to_the_same_peer_in_the_same_term_replaces_another() {
        for first in 0..32 {
            for second in 0..32 {
                let mut outbox = Outbox::default();
                outbox.push(message(first));
                outbox.push(message(second));
                let is_replaced = first < 24 && (second == first || second == first | 4);
                let sent: Vec<_> = outbox.take(true).collect();
                assert_eq!(
                    sent,
                    [first, second].map(message)[usize::from(is_replaced)..]
                );
            }
        }
    }
}
