//! What lies under the pointer on the timeline, in words: the browser shows them after a moment.

use quorate_base::Micros;
use quorate_sim::{History, Mark, MarkKind};

use super::scale::Scale;
use crate::format;
use crate::lab::why;

/// How near the pointer has to be.
const REACH: f64 = 6.0;

/// The nearest mark of those that are here.
pub(super) fn mark_at<'a>(
    history: &'a History,
    scale: &Scale,
    x: f64,
    is_here: impl Fn(&Mark) -> bool,
) -> Option<&'a Mark> {
    let (from, to) = (scale.time(x - REACH), scale.time(x + REACH));
    let marks = history.marks();
    let first = marks.partition_point(|mark| mark.at < from);
    let near = marks[first..].iter().take_while(|mark| mark.at <= to);
    let distance = |mark: &&Mark| (scale.x(mark.at) - x).abs();
    near.filter(|mark| is_here(mark))
        .min_by(|a, b| distance(a).total_cmp(&distance(b)))
}

/// `0:01.250: n2 leads term 3. A majority voted for it.`
pub(super) fn mark_words(history: &History, mark: &Mark, end: Micros) -> String {
    let at = format::moment(mark.at, end);
    let text = self::text(history, mark);
    format!("{at}: {text}. {}", why::mark(mark.kind))
}

/// The text of a mark. A decision that failed only after it was made is preceded by the reason.
fn text(history: &History, mark: &Mark) -> String {
    let is_decision = matches!(mark.kind, MarkKind::ScaleOut | MarkKind::ScaleIn);
    let mut failed = history.failed_decisions().iter().filter(|_| is_decision);
    match failed.find(|it| it.decided_at == mark.at && it.failed_at > mark.at) {
        Some(failure) => format!("Not carried out: {}. {}", failure.reason, mark.text),
        None => mark.text.clone(),
    }
}
