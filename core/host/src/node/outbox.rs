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
