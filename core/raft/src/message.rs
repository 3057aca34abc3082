//! The messages that nodes exchange.
//!
//! [`Message::term`] is always the sender's current term, even in a pre-vote. A pre-vote request could carry the
//! proposed term instead, but its sender has not reached that term, so every term check would need an exception. The
//! receiver of a pre-vote request therefore adds one to get the proposed term. The reply states the proposed term in a
//! field of its own.

use alloc::sync::Arc;

use super::entry::{Entries, EntryKind};
use super::snapshot::{Snapshot, SnapshotContent};
use crate::{Micros, NodeId};

/// A message from one node to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// The ID of the sending node.
    pub from: NodeId,
    /// The ID of the receiving node.
    pub to: NodeId,
    /// The sender's current term. The term is durable on the sender's disk before the message is sent.
    pub term: u64,
    /// The type and contents of the message.
    pub body: Body,
}

/// The type and contents of a Raft message. Names follow Figure 2 of the Raft paper where possible.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Body {
    /// Asks whether the receiver would vote for the sender in the next term. It changes no term or vote (dissertation,
    /// 9.6).
    PreVote {
        /// The index of the sender's last log entry.
        last_index: u64,
        /// The term of the sender's last log entry.
        last_term: u64,
    },
    /// The reply to a pre-vote request. A node that grants a pre-vote is still free to vote for another candidate.
    PreVoteReply {
        /// Whether the pre-vote is granted.
        verdict: Verdict,
        /// The term that the pre-vote is for: the term of the request plus one.
        proposed_term: u64,
    },
    /// Requests the receiver's vote in the sender's term (`RequestVote` in the paper).
    Vote {
        /// The index of the sender's last log entry.
        last_index: u64,
        /// The term of the sender's last log entry.
        last_term: u64,
        /// The reason why the sender started the election.
        cause: Cause,
    },
    /// The reply to a vote request. A granted vote is durable before the reply is sent.
    VoteReply {
        /// Whether the vote is granted.
        verdict: Verdict,
    },
    /// Replicates entries to a follower (`AppendEntries` in the paper). The follower must already have the preceding
    /// entry.
    Append {
        /// The log index just before the first of `entries`.
        previous_index: u64,
        /// The term of the leader's entry at `previous_index`.
        previous_term: u64,
        /// The entries to append. The batch may be empty.
        entries: Entries,
        /// The leader's commit index. It may be higher than the index of the last entry in this message.
        commit_index: u64,
    },
    /// Acknowledges that the follower's durable log matches the leader's up to `match_index`.
    AppendAccepted {
        /// The highest index up to which the follower's durable log is known to match the leader's.
        match_index: u64,
    },
    /// Rejects an append because the follower's log lacks the preceding entry.
    AppendRejected {
        /// The `previous_index` of the rejected append.
        rejected_index: u64,
        /// The highest index at which the two logs may still match.
        ///
        /// The follower finds this index by going back from `rejected_index`, to its last entry whose term is at most
        /// the append's `previous_term`.
        hint_index: u64,
        /// The term of the follower's entry at `hint_index`.
        hint_term: u64,
    },
    /// Announces a new commit index without waiting for the next append. This message needs no reply, because the next
    /// heartbeat repeats the commit index.
    Commit {
        /// The leader's commit index, capped at the follower's match index.
        commit_index: u64,
    },
    /// A periodic message by which the leader asserts its leadership to all other members.
    Heartbeat {
        /// The leader's commit index, capped at the follower's match index.
        commit_index: u64,
        /// The number of this heartbeat round, starting at 1 in each term.
        round: u64,
        /// The time at which the heartbeat was sent, by the leader's clock. The follower only copies this time into its
        /// reply.
        sent_at: Micros,
    },
    /// Acknowledges a heartbeat.
    HeartbeatReply {
        /// The round number, copied from the heartbeat.
        round: u64,
        /// The leader's send time, copied from the heartbeat.
        sent_at: Micros,
    },
    /// Offers a snapshot to a follower that needs compacted entries (`InstallSnapshot` in the paper). You transfer the
    /// state machine's data along with it.
    Snapshot {
        /// The snapshot's log position and membership.
        snapshot: Arc<Snapshot>,
        /// Whether the state machine's data accompanies the message.
        content: SnapshotContent,
    },
    /// A proposal that a follower forwards to its leader.
    Propose {
        /// Whether the proposal is a command or a membership change.
        kind: EntryKind,
        /// The command or the encoded membership change.
        payload: Arc<[u8]>,
    },
    /// A read that a follower asks its leader to confirm.
    Read {
        /// The ID that the follower gave the read.
        id: u64,
    },
    /// Confirms a read, which the follower may serve once it has applied `index`.
    ReadReply {
        /// The ID that the follower gave the read.
        id: u64,
        /// The log index that the follower must apply before it serves the read.
        index: u64,
    },
    /// A request to transfer leadership, which a follower forwards to the leader.
    TransferLeadership {
        /// The node that should become the leader.
        to: NodeId,
    },
    /// Tells the target of a leadership transfer to start an election immediately (dissertation, 3.10).
    TimeoutNow,
    /// Tells a follower that the group is idle, so it should suspend its election timer and expect no heartbeats.
    Quiesce {
        /// The leader's last log index, which is committed and replicated to every member.
        commit_index: u64,
    },
}

impl Body {
    /// Returns whether only a leader sends this type of message.
    pub fn is_from_leader(&self) -> bool {
        matches!(
            self,
            Self::Append { .. }
                | Self::Commit { .. }
                | Self::Heartbeat { .. }
                | Self::Snapshot { .. }
                | Self::ReadReply { .. }
                | Self::TimeoutNow
                | Self::Quiesce { .. }
        )
    }
}

/// The response to a vote or pre-vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Verdict {
    /// The vote is granted.
    Granted,
    /// The vote is refused.
    Refused,
}

impl From<bool> for Verdict {
    fn from(granted: bool) -> Self {
        if granted {
            Self::Granted
        } else {
            Self::Refused
        }
    }
}

/// The reason why a candidate started an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Cause {
    /// The candidate has not heard from a leader. Nodes that still hear from a leader may ignore the request.
    Election,
    /// The leader is transferring leadership to the candidate. Nodes reply even if they still hear from the leader.
    Transfer,
}
