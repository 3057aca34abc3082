//! How to draw more marks than there are pixels.
//!
//! A day of a cluster has a million commits. Drawing each of them would
//! take seconds and paint one solid block. What can be seen is at most one mark per few columns
//! of pixels, so only that is kept; what matters more (a violation, an election) pushes out what
//! matters less, never the other way round.

use quorate_base::Micros;
use quorate_sim::{Mark, MarkKind};

use super::scale::Scale;
use crate::shared::canvas::column;

/// How many columns a mark keeps free on both sides of itself, within its row.
const fn elbow_room(kind: MarkKind) -> usize {
    match kind {
        MarkKind::Violation | MarkKind::Election => 4,
        MarkKind::Commit => 3,
        _ => 11,
    }
}

/// A mark that is drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Kept {
    /// What it marks.
    pub(super) kind: MarkKind,
    /// Its column, counted from the left end of the axis.
    pub(super) column: usize,
}

/// Which kinds of marks fall into which column of an axis, kept from drawing to drawing.
///
/// Marks only ever come at the end, so each is looked at once; only another axis or another past
/// starts over. What the history has forgotten meanwhile stays in its column.
#[derive(Clone, Debug, Default)]
pub(super) struct Columns {
    kinds: Vec<u16>,
    end: Micros,
    last_event: Option<u64>,
}

impl Columns {
    /// Takes in the marks that are new since the last time.
    pub(super) fn update(&mut self, marks: &[Mark], scale: &Scale) {
        let width = column(scale.width()) + 1;
        let known = |last: u64| marks.partition_point(|mark| mark.event <= last);
        let mut first_new = self.last_event.map_or(0, known);
        let last_known = first_new.checked_sub(1).map(|i| marks[i].event);
        if self.kinds.len() != width || self.end != scale.to || last_known != self.last_event {
            *self = Self {
                kinds: vec![0; width],
                end: scale.to,
                last_event: None,
            };
            first_new = 0;
        }
        for mark in &marks[first_new..] {
            let at = column(scale.x(mark.at) - scale.left).min(width - 1);
            self.kinds[at] |= 1 << mark.kind as u16;
        }
        self.last_event = marks.last().map(|mark| mark.event);
    }

    /// The marks to draw of `kinds`, which has the most important first. That comes last here, so that it lies on top.
    pub(super) fn kept(&self, kinds: &[MarkKind]) -> Vec<Kept> {
        let mut kept = Vec::new();
        // Commits have a row of their own.
        let mut shapes = vec![false; self.kinds.len()];
        let mut hairlines = vec![false; self.kinds.len()];
        for &kind in kinds {
            let row = if kind == MarkKind::Commit {
                &mut hairlines
            } else {
                &mut shapes
            };
            let room = elbow_room(kind);
            let mut free_from = 0;
            for at in 0..self.kinds.len() {
                let is_wanted = self.kinds[at] & (1 << kind as u16) != 0 && at >= free_from;
                if !is_wanted {
                    continue;
                }
                let nearby = at.saturating_sub(room)..(at + room).min(row.len());
                if kind == MarkKind::Violation || !row[nearby].contains(&true) {
                    row[at] = true;
                    free_from = at + room;
                    kept.push(Kept { kind, column: at });
                }
            }
        }
        kept.reverse();
        kept
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::timeline::emphasis;
    use crate::subject::Subject;

    const ALL: &[MarkKind] = emphasis::marks(Subject::Elections);

    fn scale() -> Scale {
        Scale {
            from: Micros::ZERO,
            to: Micros(1_000_000),
            left: 50.0,
            right: 1_050.0,
        }
    }

    fn mark(at: u64, kind: MarkKind) -> Mark {
        Mark {
            at: Micros(at),
            event: at,
            kind,
            node: None,
            text: String::new(),
        }
    }

    fn kept(marks: &[Mark]) -> Vec<Kept> {
        let mut columns = Columns::default();
        columns.update(marks, &scale());
        columns.kept(ALL)
    }

    #[test]
    fn a_million_commits_become_a_few_hundred_hairlines() {
        let marks: Vec<_> = (0..1_000_000)
            .map(|at| mark(at, MarkKind::Commit))
            .collect();
        let kept = kept(&marks);
        assert!((250..=350).contains(&kept.len()), "{}", kept.len());
    }

    #[test]
    fn important_marks_push_out_others() {
        let marks = [
            mark(500_000, MarkKind::SplitVote),
            mark(502_000, MarkKind::SplitVote),
            mark(504_000, MarkKind::Violation),
            mark(506_000, MarkKind::Election),
            mark(600_000, MarkKind::SplitVote),
        ];
        let kept: Vec<_> = kept(&marks)
            .iter()
            .map(|kept| (kept.kind, kept.column))
            .collect();
        assert_eq!(
            kept,
            [(MarkKind::SplitVote, 600), (MarkKind::Violation, 504)]
        );
    }

    #[test]
    fn commits_and_shapes_do_not_compete() {
        let marks = [
            mark(500_000, MarkKind::Commit),
            mark(500_000, MarkKind::Election),
        ];
        assert_eq!(kept(&marks).len(), 2);
    }

    #[test]
    fn new_marks_are_added_and_another_past_starts_over() {
        let first: Vec<_> = (0..10)
            .map(|i| mark(i * 90_000, MarkKind::Commit))
            .collect();
        let mut columns = Columns::default();
        columns.update(&first[..4], &scale());
        columns.update(&first, &scale());
        assert_eq!(columns.kept(ALL), kept(&first));
        // Three commits were taken back, and something else happened instead.
        let mut second = first[..7].to_vec();
        second.extend((7..12).map(|i| mark(i * 75_000 + 1, MarkKind::Election)));
        columns.update(&second, &scale());
        assert_eq!(columns.kept(ALL), kept(&second));
        columns.update(&[], &scale());
        assert_eq!(columns.kept(ALL), []);
    }

    #[test]
    fn what_the_history_forgets_stays_on_the_track() {
        let marks: Vec<_> = (0..10)
            .map(|i| mark(i * 90_000, MarkKind::Commit))
            .collect();
        let mut columns = Columns::default();
        columns.update(&marks, &scale());
        columns.update(&marks[4..], &scale());
        assert_eq!(columns.kept(ALL), kept(&marks));
    }
}
