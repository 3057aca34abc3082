//! Marks on the timeline.

use quorate_base::{Micros, NodeId};

use crate::{wire_enum, wire_struct};

/// A notable event that is marked on the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The simulated time of the event.
    pub at: Micros,
    /// The event's number in the run.
    pub event: u64,
    /// The kind of event.
    pub kind: MarkKind,
    /// The node at which the event happened, if any.
    pub node: Option<NodeId>,
    /// A description of the event.
    pub text: String,
}

/// The kind of event that a timeline mark stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MarkKind {
    /// A leader was elected.
    Election,
    /// Nodes stood for election in a term, and none found a majority.
    SplitVote,
    /// The commit index rose.
    Commit,
    /// A replica merged an add or a removal that was new to it.
    Merge,
    /// A replica pruned tombstones.
    Prune,
    /// The fleet grows.
    ScaleOut,
    /// The fleet shrinks.
    ScaleIn,
    /// An invariant broke.
    Violation,
    /// The scenario or a user applied an action.
    Action,
}

impl MarkKind {
    /// Returns the name of this kind of notable simulation event, such as `election`, as shown in the event log.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Election => "election",
            Self::SplitVote => "split vote",
            Self::Commit => "commit",
            Self::Merge => "merge",
            Self::Prune => "prune",
            Self::ScaleOut | Self::ScaleIn => "scale",
            Self::Violation => "violation",
            Self::Action => "action",
        }
    }

    /// Returns whether marks of this kind occur all the time in a healthy run.
    pub(super) const fn is_routine(self) -> bool {
        matches!(self, Self::Commit | Self::Merge | Self::Prune)
    }
}

wire_struct!(Mark {
    at,
    event,
    kind,
    node,
    text
});
wire_enum!(MarkKind {
    0 Election,
    1 SplitVote,
    2 Commit,
    3 Merge,
    4 Prune,
    5 ScaleOut,
    6 ScaleIn,
    7 Violation,
    8 Action,
});

/// The number of routine marks (commits, merges and prunes) that are kept. As many other marks are kept too.
const KEPT: usize = 10_000;

/// Drops the oldest marks, except violations, if there are far too many. Returns whether there were.
pub(super) fn thin(marks: &mut Vec<Mark>) -> bool {
    if marks.len() <= 4 * KEPT {
        return false;
    }
    let routine = marks.iter().filter(|mark| mark.kind.is_routine()).count();
    let mut routine_surplus = routine.saturating_sub(KEPT);
    let mut other_surplus = (marks.len() - routine).saturating_sub(KEPT);
    marks.retain(|mark| {
        let surplus = if mark.kind.is_routine() {
            &mut routine_surplus
        } else {
            &mut other_surplus
        };
        let is_dropped = *surplus > 0 && mark.kind != MarkKind::Violation;
        if is_dropped {
            *surplus -= 1;
        }
        !is_dropped
    });
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A run of weeks has millions of commits, and thousands of elections.
    #[test]
    fn the_newest_marks_of_both_sorts_are_kept() {
        let mut marks = Vec::new();
        let mut thinned = 0;
        for event in 0..200_000 {
            let kind = match event {
                7 => MarkKind::Violation,
                _ if event % 10 == 0 => MarkKind::Election,
                _ => MarkKind::Commit,
            };
            let text = String::new();
            let (at, node) = (Micros(event), None);
            marks.push(Mark {
                at,
                event,
                kind,
                node,
                text,
            });
            thinned += u32::from(thin(&mut marks));
            assert!(marks.len() <= 4 * KEPT);
        }
        // Thinning takes linear time, so it must be rare.
        assert!(thinned < 10);
        assert_eq!(marks[0].event, 7);
        assert_eq!(marks.last().map(|mark| mark.event), Some(199_999));
        let elections = marks.iter().filter(|mark| mark.kind == MarkKind::Election);
        assert!(elections.count() >= KEPT);
        assert!(marks.is_sorted_by_key(|mark| mark.event));
    }
}
