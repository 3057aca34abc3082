//! Thins out the timeline's marks when there are more marks than pixels.
//!
//! A simulated day has a million commits. Drawing them all would take seconds and produce a solid block. So at most one
//! mark is drawn every few pixel columns. An important mark, such as a violation or an election, displaces less
//! important ones.

use quorate_base::Micros;
use quorate_sim::{Mark, MarkKind};

use super::scale::Scale;
use crate::shared::canvas::column;

/// The number of columns on each side of a mark that must be free of other marks in its row.
const fn min_spacing(kind: MarkKind) -> usize {
    match kind {
        MarkKind::Violation | MarkKind::Election => 4,
        MarkKind::Commit => 3,
        _ => 11,
    }
}

/// A mark that is drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct VisibleMark {
    /// The kind of the mark.
    pub(super) kind: MarkKind,
    /// Its column, counted from the left end of the axis.
    pub(super) column: usize,
}

/// A cache of the kinds of marks that fall into each pixel column of the axis.
///
/// New marks are only appended to the history, so each mark is processed once. The cache is rebuilt only if the axis
/// changes or the past is rewritten. Marks that the history has since discarded stay in their columns.
#[derive(Clone, Debug, Default)]
pub(super) struct Columns {
    /// For each column, a bit set with one bit per [`MarkKind`].
    kinds: Vec<u16>,
    /// The end of the axis that the columns were computed for.
    end: Micros,
    /// The event of the last mark that was processed.
    last_event: Option<u64>,
}

impl Columns {
    /// Adds the marks that are new since the last call.
    pub(super) fn update(&mut self, marks: &[Mark], scale: &Scale) {
        let width = column(scale.width()) + 1;
        let count_up_to = |last: u64| marks.partition_point(|mark| mark.event <= last);
        let mut first_new = self.last_event.map_or(0, count_up_to);
        let last_known = first_new.checked_sub(1).map(|i| marks[i].event);
        let has_axis_changed = self.kinds.len() != width || self.end != scale.to;
        let is_past_rewritten = last_known != self.last_event;
        if has_axis_changed || is_past_rewritten {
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

    /// Selects the marks to draw. `kinds` lists the kinds to include, the most important first.
    ///
    /// The result is in drawing order: the most important marks come last, so that they lie on top.
    pub(super) fn visible(&self, kinds: &[MarkKind]) -> Vec<VisibleMark> {
        let mut visible = Vec::new();
        // The occupied columns of each row. Commits are hairlines in a row of their own, so they never displace a
        // shape.
        let mut shapes = vec![false; self.kinds.len()];
        let mut hairlines = vec![false; self.kinds.len()];
        for &kind in kinds {
            let row = if kind == MarkKind::Commit {
                &mut hairlines
            } else {
                &mut shapes
            };
            let spacing = min_spacing(kind);
            let mut free_from = 0;
            for at in 0..self.kinds.len() {
                let has_mark = self.kinds[at] & (1 << kind as u16) != 0;
                if !has_mark || at < free_from {
                    continue;
                }
                let nearby = at.saturating_sub(spacing)..(at + spacing).min(row.len());
                // A violation is always drawn.
                if kind == MarkKind::Violation || !row[nearby].contains(&true) {
                    row[at] = true;
                    free_from = at + spacing;
                    visible.push(VisibleMark { kind, column: at });
                }
            }
        }
        visible.reverse();
        visible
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

    fn kept(marks: &[Mark]) -> Vec<VisibleMark> {
        let mut columns = Columns::default();
        columns.update(marks, &scale());
        columns.visible(ALL)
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
        assert_eq!(columns.visible(ALL), kept(&first));
        // Three commits were taken back, and something else happened instead.
        let mut second = first[..7].to_vec();
        second.extend((7..12).map(|i| mark(i * 75_000 + 1, MarkKind::Election)));
        columns.update(&second, &scale());
        assert_eq!(columns.visible(ALL), kept(&second));
        columns.update(&[], &scale());
        assert_eq!(columns.visible(ALL), []);
    }

    #[test]
    fn what_the_history_forgets_stays_on_the_track() {
        let marks: Vec<_> = (0..10)
            .map(|i| mark(i * 90_000, MarkKind::Commit))
            .collect();
        let mut columns = Columns::default();
        columns.update(&marks, &scale());
        columns.update(&marks[4..], &scale());
        assert_eq!(columns.visible(ALL), kept(&marks));
    }
}
