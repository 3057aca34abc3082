//! One sentence on the purpose of each kind of message, and on the meaning of each kind of mark.

use quorate_sim::{FlightKind, MarkKind};

/// Why a message of this kind is sent.
pub const fn message(kind: FlightKind) -> &'static str {
    match kind {
        FlightKind::Append { .. } => "The leader sends log entries that this follower is missing.",
        FlightKind::Heartbeat => {
            "The leader sends heartbeats so that followers do not start an election."
        }
        FlightKind::Reply => "Replies tell the leader which entries each follower has.",
        FlightKind::Vote => {
            "A candidate needs votes from a majority. Each node votes once per term."
        }
        FlightKind::PreVote => "A node checks that it could win before it starts a new term.",
        FlightKind::Proposal => {
            "Followers forward requests, because only the leader appends to the log."
        }
        FlightKind::SetDelta => "A delta carries changes from one replica to another.",
        FlightKind::SetAck => {
            "A replica reports which changes it has, so that the others can send the rest."
        }
        FlightKind::Control => "Nodes report their load to the leader, which sends scaling orders.",
    }
}

/// What a mark of this kind means.
pub const fn mark(kind: MarkKind) -> &'static str {
    match kind {
        MarkKind::Election => "A majority voted for it.",
        MarkKind::SplitVote => {
            "No candidate won a majority. Random timeouts make another tie unlikely."
        }
        MarkKind::Commit => "A majority has these entries on disk.",
        MarkKind::Merge => "Another replica sent changes that this one was missing.",
        MarkKind::Prune => crate::tombstone::WHY_SAFE,
        MarkKind::ScaleOut | MarkKind::ScaleIn => {
            "“Load and capacity” shows each step of the decision."
        }
        MarkKind::Violation => "“Invariants” shows the events that led to it.",
        MarkKind::Action => "You or the scenario did this.",
    }
}
