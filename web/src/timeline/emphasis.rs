//! Which marks and messages the timeline shows for each subject, and which of them stand out.

use quorate_sim::{FlightKind, MarkKind};

use crate::subject::Subject;

/// The kinds of marks that are drawn, the most important first.
pub(super) const fn marks(subject: Subject) -> &'static [MarkKind] {
    use MarkKind::{
        Action, Commit, Election, Merge, Prune, ScaleIn, ScaleOut, SplitVote, Violation,
    };
    match subject {
        Subject::Merges => &[Violation, Merge, Prune, Action],
        Subject::Tombstones => &[Violation, Prune, Merge, Action],
        Subject::Elections => &[
            Violation, Election, SplitVote, ScaleOut, ScaleIn, Prune, Action, Merge, Commit,
        ],
        Subject::Scaling => &[Violation, ScaleOut, ScaleIn, Action, Election],
    }
}

/// Whether a mark is enlarged. Elections have the accent colour already.
pub(super) const fn is_prominent(subject: Subject, kind: MarkKind) -> bool {
    match kind {
        MarkKind::Merge | MarkKind::Prune => subject.shows_sets(),
        MarkKind::ScaleOut | MarkKind::ScaleIn => matches!(subject, Subject::Scaling),
        _ => false,
    }
}

/// Whether a message fades, or is left out where messages are dense.
pub(super) const fn is_background(subject: Subject, kind: FlightKind) -> bool {
    match subject {
        Subject::Merges | Subject::Tombstones => !matches!(kind, FlightKind::SetDelta),
        Subject::Elections => false,
        Subject::Scaling => true,
    }
}
