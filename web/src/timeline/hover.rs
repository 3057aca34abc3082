//! What lies under the pointer on the timeline, in words: the browser shows them after a moment.

use leptos::prelude::GetUntracked;
use quorate::{Micros, NodeId};
use quorate_sim::{FlightKind, History, Mark, MarkKind, MessageTrace};

use super::lanes::Lanes;
use super::scale::Scale;
use super::{View, emphasis};
use crate::canvas::{Point, column, real};
use crate::{format, why};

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
pub(super) fn text(history: &History, mark: &Mark) -> String {
    let is_decision = matches!(mark.kind, MarkKind::ScaleOut | MarkKind::ScaleIn);
    let mut failed = history.failed_decisions().iter().filter(|_| is_decision);
    match failed.find(|it| it.decided_at == mark.at && it.failed_at > mark.at) {
        Some(failure) => format!("Not carried out: {}. {}", failure.reason, mark.text),
        None => mark.text.clone(),
    }
}

/// What happened on the lane under the pointer, or the message that passes there.
pub(super) fn words_on_lanes(
    view: View,
    scale: &Scale,
    lanes: &Lanes,
    (top, pitch): (f64, f64),
    at: Point,
) -> String {
    let (end, subject) = (view.until.get_untracked(), view.subject.get_untracked());
    let lane = column((at.y - top) / pitch);
    let is_here = |mark: &Mark| lanes.shows(subject, mark, lane);
    let place = |message: &MessageTrace| {
        let y = |node: NodeId| {
            let lane = lanes.of(node)?;
            Some(top + pitch * (real(lane as u64) + 0.5))
        };
        let from = Point::new(scale.x(message.sent), y(message.from)?);
        let to = Point::new(scale.x(message.arrives), y(message.to)?);
        let is_drawn = lanes.of(message.from) != lanes.of(message.to);
        is_drawn.then(|| at.distance_to_segment(from, to))
    };
    view.state.with_history(|history| {
        if let Some(mark) = mark_at(history, scale, at.x, is_here) {
            return mark_words(history, mark, end);
        }
        let (from, to) = (scale.time(at.x - REACH), scale.time(at.x + REACH));
        let near = history.messages_between(from, to);
        let near = near.filter(|message| !emphasis::is_background(subject, message.kind));
        let near = near.filter_map(|message| Some((place(message)?, message)));
        let nearest = near.min_by(|a, b| a.0.total_cmp(&b.0));
        nearest
            .filter(|(distance, _)| *distance <= REACH)
            .map_or_else(String::new, |(_, message)| words(message, end))
    })
}

/// `0:01.250: n1 to n3, append of 2 entries; it took 9 ms`.
fn words(message: &MessageTrace, end: Micros) -> String {
    let what = match message.kind {
        FlightKind::Append { entries } => format!(
            "append of {}",
            format::count(entries as usize, "entry", "entries")
        ),
        FlightKind::Heartbeat => "heartbeat".into(),
        FlightKind::Reply => "reply".into(),
        FlightKind::Vote => "vote".into(),
        FlightKind::PreVote => "pre-vote".into(),
        FlightKind::Proposal => "proposal".into(),
        FlightKind::SetDelta => "set delta".into(),
        FlightKind::SetAck => "sync message".into(),
        FlightKind::Control => "metrics or scaling order".into(),
    };
    let outcome = if message.lost {
        "it was lost".into()
    } else {
        format!(
            "it took {}",
            format::span(message.arrives.since(message.sent))
        )
    };
    let (from, to, sent) = (message.from, message.to, format::moment(message.sent, end));
    let why = why::message(message.kind);
    format!("{sent}: {from} to {to}, {what}; {outcome}. {why}")
}
