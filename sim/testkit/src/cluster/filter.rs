//! Which messages are lost or held back when they are sent.

use std::collections::VecDeque;

use quorate_base::NodeId;
use quorate_raft::{Body, Message};

/// A filter that selects Raft messages in a test cluster by sender, receiver and type, so that a test can drop or delay
/// them. A field that is `None` matches anything.
#[derive(Clone, Debug, Default)]
pub struct Selector {
    /// The sender to match, or `None` for any.
    pub from: Option<NodeId>,
    /// The receiver to match, or `None` for any.
    pub to: Option<NodeId>,
    /// The message type to match, as named by [`kind_of`], or `None` for any.
    pub kind: Option<String>,
}

/// What becomes of messages on their way.
#[derive(Clone, Debug, Default)]
pub(super) struct Filter {
    pub(super) losses: Vec<Selector>,
    pub(super) holds: Vec<Selector>,
    pub(super) held: VecDeque<Message>,
}

impl Selector {
    /// Returns whether `message` matches this selector.
    pub fn matches(&self, message: &Message) -> bool {
        self.from.is_none_or(|from| from == message.from)
            && self.to.is_none_or(|to| to == message.to)
            && (self.kind.as_deref()).is_none_or(|kind| kind == kind_of(&message.body))
    }
}

impl Filter {
    /// Puts the messages on the wire that are neither lost nor held back.
    pub(super) fn pass(&mut self, messages: &[Message], wire: &mut VecDeque<Message>) {
        let is_among = |selectors: &[Selector], message: &Message| {
            selectors.iter().any(|selector| selector.matches(message))
        };
        for message in messages {
            if is_among(&self.losses, message) {
                continue;
            }
            let is_held = is_among(&self.holds, message);
            let place = if is_held { &mut self.held } else { &mut *wire };
            place.push_back(message.clone());
        }
    }
}

/// Returns the name of a message's type, such as `"append"` or `"heartbeat"`.
pub fn kind_of(body: &Body) -> &'static str {
    match body {
        Body::PreVote { .. } => "pre-vote",
        Body::PreVoteReply { .. } => "pre-vote-reply",
        Body::Vote { .. } => "vote",
        Body::VoteReply { .. } => "vote-reply",
        Body::Append { .. } => "append",
        Body::AppendAccepted { .. } => "accepted",
        Body::AppendRejected { .. } => "rejected",
        Body::Commit { .. } => "commit",
        Body::Heartbeat { .. } => "heartbeat",
        Body::HeartbeatReply { .. } => "heartbeat-reply",
        Body::Snapshot { .. } => "snapshot",
        Body::Propose { .. } => "propose",
        Body::Read { .. } => "read",
        Body::ReadReply { .. } => "read-reply",
        Body::TransferLeadership { .. } => "transfer",
        Body::TimeoutNow => "timeout-now",
        Body::Quiesce { .. } => "quiesce",
    }
}
