//! Finds the timeline mark under the pointer, and builds its tooltip.

use quorate_base::Micros;
use quorate_sim::{History, Mark, MarkKind};

use super::scale::Scale;
use crate::format;
use crate::lab::why;

/// The maximum horizontal distance from the pointer to a mark that it hovers over.
const HOVER_DISTANCE: f64 = 6.0;

/// The mark that is nearest to `x`, among those within [`HOVER_DISTANCE`] that satisfy `is_eligible`.
pub(super) fn mark_at<'a>(
    history: &'a History,
    scale: &Scale,
    x: f64,
    is_eligible: impl Fn(&Mark) -> bool,
) -> Option<&'a Mark> {
    let (from, to) = (
        scale.time(x - HOVER_DISTANCE),
        scale.time(x + HOVER_DISTANCE),
    );
    let marks = history.marks();
    let first = marks.partition_point(|mark| mark.at < from);
    let near = marks[first..].iter().take_while(|mark| mark.at <= to);
    let distance = |mark: &&Mark| (scale.x(mark.at) - x).abs();
    near.filter(|mark| is_eligible(mark))
        .min_by(|a, b| distance(a).total_cmp(&distance(b)))
}

/// The tooltip of a mark, such as `0:01.250: n2 leads term 3. A majority voted for it.`
///
/// `end`, the end of the run, determines the time format.
pub(super) fn describe_mark(history: &History, mark: &Mark, end: Micros) -> String {
    let at = format::moment(mark.at, end);
    let text = self::text(history, mark);
    format!("{at}: {text}. {}", why::mark(mark.kind))
}

/// The text of a mark. If the mark is a scaling decision that failed later, the reason for the failure comes first.
fn text(history: &History, mark: &Mark) -> String {
    let is_decision = matches!(mark.kind, MarkKind::ScaleOut | MarkKind::ScaleIn);
    if !is_decision {
        return mark.text.clone();
    }
    let later_failure = history
        .failed_decisions()
        .iter()
        .find(|failure| failure.decided_at == mark.at && failure.failed_at > mark.at);
    match later_failure {
        Some(failure) => format!("Not carried out: {}. {}", failure.reason, mark.text),
        None => mark.text.clone(),
    }
}
