//! What each kind of message is for, and what each kind of mark means: one sentence.

use quorate_sim::{FlightKind, MarkKind};

/// Why a message of this kind is sent.
pub const fn message(kind: FlightKind) -> &'static str {
    match kind {
        FlightKind::Append { .. } => "A leader sends what it takes a follower's log to lack.",
        FlightKind::Heartbeat => "A leader sends it so that no follower stands for election.",
        FlightKind::Reply => "From replies a leader learns which entries a majority has.",
        FlightKind::Vote => {
            "A candidate needs the votes of a majority, and a node has one vote in a term."
        }
        FlightKind::PreVote => "A node asks whether it could win before it begins a new term.",
        FlightKind::Proposal => "Only the leader appends to the log, so it is asked to.",
        FlightKind::SetDelta => "Replicas send each other the changes that the other lacks.",
        FlightKind::SetAck => "A removal is forgotten only when every replica has it on disk.",
        FlightKind::Control => "The leader's autoscaler decides by what the nodes report.",
    }
}

/// Why a mark of this kind comes about.
pub const fn mark(kind: MarkKind) -> &'static str {
    match kind {
        MarkKind::Election => "A majority voted for it.",
        MarkKind::SplitVote => "No candidate had a majority; random timeouts part them next time.",
        MarkKind::Commit => "A majority has these entries on disk.",
        MarkKind::Merge => "Another replica sent changes that this one lacked.",
        MarkKind::Prune => "Every replica has these removals, so no merge can undo them.",
        MarkKind::ScaleOut | MarkKind::ScaleIn => {
            "The panel Scaling has each step of the decision."
        }
        MarkKind::Violation => "The panel Invariants tells how it came to that.",
        MarkKind::Action => "It was done from outside: by the scenario, or by you.",
    }
}
