//! The messages that nodes and clients exchange, with their labels and estimated sizes.
//!
//! A link with limited bandwidth needs the size of each message. Encoding every message would cost more than the rest
//! of the simulation, so the sizes are estimates of the kernel's binary format. They are computed only for links with a
//! bandwidth limit.

use std::sync::Arc;

use quorate_autoscale::controller::OrderId;
use quorate_crdt::{Entry, Epoch, VersionVector};
use quorate_raft::{Body, Message, Verdict};
use quorate_replica::SyncMessage;

use crate::clients::{Answer, Ask, Request};
use crate::reports::{Duty, Report};
use crate::sets::label;
use crate::snapshot::FlightKind;

/// The content of a message. A parcel is moved several times, so large variants that are rarer than Raft messages are
/// boxed.
#[derive(Clone, Debug)]
pub(crate) enum Parcel {
    Raft(Message),
    /// A Raft snapshot message, with the encoded state machine.
    Snapshot {
        message: Box<Message>,
        state: Arc<[u8]>,
    },
    Sync(Box<SyncMessage>),
    Report(Box<Report>),
    /// A leader tells a worker to drain or to serve.
    Duty {
        term: u64,
        duty: Duty,
    },
    /// A leader asks a worker to drain for an order, and to say when it has nothing left to do.
    Handover {
        term: u64,
        order: OrderId,
    },
    /// Entries of the membership log, for a worker that does not read the log itself.
    Admissions(Vec<(Epoch, Arc<Entry>)>),
    /// A membership entry that a replica forwards to a voter to propose.
    Admission(Box<Entry>),
    /// The sender's machine closes the connection of a killed process. `attempt` counts the earlier tries.
    Close {
        attempt: u32,
    },
    Request(Request),
    Answer {
        request: u32,
        answer: Answer,
    },
}

/// Up to this size, a move compiles to a few instructions instead of a call.
const _: () = assert!(size_of::<Option<Parcel>>() <= 128);

/// The bytes that every message takes: transport headers, sender, receiver, kind and term.
const HEADER: u64 = 64;
/// The bytes that a log entry takes besides its payload: term, kind and length.
const ENTRY: u64 = 4;
/// The bytes that one replica takes in a version vector.
const COUNTER: u64 = 10;

impl Parcel {
    /// Returns the category by which the message is drawn.
    pub(crate) fn kind(&self) -> FlightKind {
        match self {
            Self::Raft(message) => match &message.body {
                Body::PreVote { .. } | Body::PreVoteReply { .. } => FlightKind::PreVote,
                Body::Vote { .. } | Body::VoteReply { .. } | Body::TimeoutNow => FlightKind::Vote,
                Body::Append { entries, .. } => FlightKind::Append {
                    entries: u32::try_from(entries.len()).unwrap_or(u32::MAX),
                },
                Body::AppendAccepted { .. }
                | Body::AppendRejected { .. }
                | Body::HeartbeatReply { .. } => FlightKind::Reply,
                Body::Commit { .. } | Body::Snapshot { .. } => FlightKind::Append { entries: 0 },
                Body::Heartbeat { .. } | Body::Quiesce { .. } => FlightKind::Heartbeat,
                Body::Propose { .. }
                | Body::Read { .. }
                | Body::ReadReply { .. }
                | Body::TransferLeadership { .. } => FlightKind::Proposal,
            },
            Self::Sync(message) => match &**message {
                SyncMessage::Ack { .. }
                | SyncMessage::Digest(_)
                | SyncMessage::Signal { .. }
                | SyncMessage::Readmit { .. } => FlightKind::SetAck,
                SyncMessage::Delta(_)
                | SyncMessage::Full(_)
                | SyncMessage::Partial(_)
                | SyncMessage::Admission { .. } => FlightKind::SetDelta,
            },
            Self::Snapshot { .. } => FlightKind::Append { entries: 0 },
            Self::Report(_)
            | Self::Duty { .. }
            | Self::Handover { .. }
            | Self::Admissions(_)
            | Self::Admission(_)
            | Self::Close { .. }
            | Self::Request(_)
            | Self::Answer { .. } => FlightKind::Control,
        }
    }

    /// Estimates the size of the message on a link. O(size).
    pub(crate) fn bytes(&self) -> u64 {
        let body = match self {
            Self::Raft(message) => raft_bytes(&message.body),
            Self::Sync(message) => sync_bytes(message),
            Self::Request(_) => 24,
            Self::Report(_) => 48,
            Self::Snapshot { message, state } => raft_bytes(&message.body) + state.len() as u64,
            Self::Admissions(entries) => entries.iter().map(|(_, entry)| entry_bytes(entry)).sum(),
            Self::Admission(entry) => entry_bytes(entry),
            Self::Duty { .. } | Self::Answer { .. } => 8,
            Self::Handover { .. } => 16,
            Self::Close { .. } => 0,
        };
        HEADER + body
    }

    /// Returns the message's term, or zero if it has none.
    pub(crate) fn term(&self) -> u64 {
        match self {
            Self::Raft(message) => message.term,
            Self::Snapshot { message, .. } => message.term,
            Self::Duty { term, .. } | Self::Handover { term, .. } => *term,
            _ => 0,
        }
    }

    /// Returns a short description of the message.
    pub(crate) fn label(&self) -> String {
        match self {
            Self::Raft(message) => raft_label(message),
            Self::Snapshot { message, .. } => raft_label(message),
            Self::Sync(message) => sync_label(message),
            Self::Report(_) => "metrics".into(),
            Self::Duty { duty, .. } => match duty {
                Duty::Drain => "drain".into(),
                Duty::Serve => "serve".into(),
            },
            Self::Handover { .. } => "hand over".into(),
            Self::Close { .. } => "connection closed".into(),
            Self::Admissions(entries) => format!("{} set membership changes", entries.len()),
            Self::Admission(_) => "set membership change".into(),
            Self::Request(request) => match request.ask {
                Ask::Open => "open a session".into(),
                Ask::Call { operation, .. } => operation.to_string(),
                Ask::Get { key } => format!("get k{key}"),
            },
            Self::Answer { answer, .. } => match answer {
                Answer::Opened { .. } => "session".into(),
                Answer::Done { index, .. } => format!("done at index {index}"),
                Answer::Unavailable => "unavailable".into(),
                Answer::Expired => "no such session".into(),
            },
        }
    }
}

/// Returns a short description of a Raft message.
fn raft_label(message: &Message) -> String {
    match &message.body {
        Body::PreVote { .. } => "pre-vote?".into(),
        Body::PreVoteReply { verdict, .. } => format!("pre-vote {}", verdict_label(*verdict)),
        Body::Vote { .. } => format!("vote in term {}?", message.term),
        Body::VoteReply { verdict } => format!("vote {}", verdict_label(*verdict)),
        Body::Append {
            previous_index,
            entries,
            ..
        } => match entries.len() as u64 {
            0 => format!("probe {previous_index}"),
            1 => format!("append {}", previous_index + 1),
            n => format!("append {}–{}", previous_index + 1, previous_index + n),
        },
        Body::AppendAccepted { match_index } => format!("ok, match {match_index}"),
        Body::AppendRejected { rejected_index, .. } => {
            format!("no match at {rejected_index}")
        }
        Body::Commit { commit_index } => format!("commit {commit_index}"),
        Body::Snapshot { snapshot, .. } => {
            format!("snapshot to {}", snapshot.position.index)
        }
        Body::Heartbeat { commit_index, .. } => format!("heartbeat, commit {commit_index}"),
        Body::HeartbeatReply { .. } => "alive".into(),
        Body::Quiesce { .. } => "sleep".into(),
        Body::Propose { .. } => "proposal".into(),
        Body::Read { .. } => "read?".into(),
        Body::ReadReply { index, .. } => format!("read at {index}"),
        Body::TransferLeadership { to } => format!("transfer to {to}"),
        Body::TimeoutNow => "start an election".into(),
    }
}

/// Returns a short description of a message between replicas.
fn sync_label(message: &SyncMessage) -> String {
    match message {
        SyncMessage::Ack { .. } => "version vector".into(),
        SyncMessage::Digest(_) | SyncMessage::Signal { .. } => "sync check".into(),
        SyncMessage::Readmit { .. } => "request to rejoin".into(),
        SyncMessage::Delta(delta) => label::of_delta(delta),
        SyncMessage::Full(_) | SyncMessage::Partial(_) | SyncMessage::Admission { .. } => {
            "full state".into()
        }
    }
}

fn verdict_label(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Granted => "granted",
        Verdict::Refused => "refused",
    }
}

/// Estimates the encoded size of a membership entry.
fn entry_bytes(entry: &Entry) -> u64 {
    match entry {
        Entry::Readmit { seen, .. } => 16 + vector_bytes(seen),
        _ => 24,
    }
}

/// Estimates the encoded size of a version vector.
fn vector_bytes(vector: &VersionVector) -> u64 {
    vector.iter().count() as u64 * COUNTER
}

/// Estimates the encoded size of a message between replicas, without its header.
fn sync_bytes(message: &SyncMessage) -> u64 {
    match message {
        SyncMessage::Ack { durable, .. } => vector_bytes(durable),
        SyncMessage::Digest(_) | SyncMessage::Signal { .. } => 24,
        SyncMessage::Delta(delta) => delta.encoded_len() as u64,
        SyncMessage::Full(full) | SyncMessage::Admission { full, .. } => full.encoded_len() as u64,
        SyncMessage::Partial(partial) => partial.encoded_len() as u64,
        SyncMessage::Readmit { seen, .. } => vector_bytes(seen),
    }
}

/// Estimates the encoded size of a Raft message, without its header.
fn raft_bytes(body: &Body) -> u64 {
    match body {
        Body::Append { entries, .. } => {
            let payloads = entries
                .iter()
                .map(|entry| entry.payload().len() as u64 + ENTRY);
            32 + payloads.sum::<u64>()
        }
        Body::Propose { payload, .. } => payload.len() as u64 + ENTRY,
        // This covers the position and the membership. `Parcel::bytes` adds the size of the state.
        Body::Snapshot { .. } => 128,
        _ => 16,
    }
}
