//! Chooses the kinds of marks that the timeline shows for each subject.

use quorate_sim::MarkKind;

use crate::subject::Subject;

/// The kinds of marks that are drawn, the most important first.
pub(super) const fn marks(subject: Subject) -> &'static [MarkKind] {
    use MarkKind::{Action, Commit, Election, ScaleIn, ScaleOut, SplitVote, Violation};
    match subject {
        Subject::Scaling => &[Violation, ScaleOut, ScaleIn, Action, Election],
        _ => &[Violation, Election, SplitVote, Action, Commit],
    }
}
