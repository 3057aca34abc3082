//! Draws the animated layer of the ring: election timers and messages in flight.

use quorate_base::Micros;
use quorate_sim::{FlightKind, FlightView, Snapshot};

use super::arrows;
use super::ring::Density;
use super::scene::Scene;
use super::static_layer::{timer_radius, timer_width};
use super::trip::{Motion, Position, Trip};
use crate::protocol::logs::Arrow;
use crate::shared::canvas::{Align, Font, GlyphKind, Mark, Pen, Point, Rect, Stroke, real};

/// The maximum length of the trail behind a message.
const MAX_TRAIL: f64 = 30.0;
/// The maximum number of message labels. More would clutter the ring.
const MAX_LABELS: usize = 9;
/// An election timer gets the warning colour when less than this share of its time remains.
const DUE_PERMILLE: u32 = 200;
/// The number of frames that a message must be in flight for its label to be readable.
const READABLE_FRAMES: u64 = 24;
/// The run counts as slow motion while simulated time advances by less than this per frame.
const SLOW_MOTION_PACE: Micros = Micros(1_500);

/// Decides which messages get a label. The label of a fast message would only flicker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Captions {
    /// A message gets a label only if it is in flight for at least this long.
    min_flight_time: Micros,
}

/// Draws the timers and messages of `snapshot` over `scene`. The labels of messages avoid those of `arrows`.
pub(super) fn draw(
    pen: &mut Pen<'_>,
    scene: &Scene,
    snapshot: &Snapshot,
    arrows: &[Arrow],
    motion: Motion,
    captions: Captions,
) {
    draw_timers(pen, scene, snapshot, motion);
    let is_readable =
        |flight: &FlightView| flight.arrives.since(flight.sent) >= captions.min_flight_time;
    let has_room = matches!(
        scene.ring.density,
        Density::Stacked | Density::Full | Density::Brief | Density::Narrow
    );
    draw_busy_links(pen, scene, snapshot);
    let (mut labelled, mut occupied) = (Vec::new(), Vec::new());
    for flight in &snapshot.flights {
        let Some((trip, position)) = scene.locate(flight, snapshot.now, motion) else {
            continue;
        };
        draw_flight(pen, flight, &trip, position);
        occupied.push(position.area());
        if has_room && is_readable(flight) {
            labelled.push((flight, trip, position));
        }
    }
    if labelled.is_empty() {
        return;
    }
    // The labels come last and avoid the messages, so that neither covers the other.
    occupied.extend(scene.obstacles());
    occupied.extend(
        arrows::labels(scene, arrows)
            .into_iter()
            .map(|(area, _)| area),
    );
    let max_occupied = occupied.len() + MAX_LABELS;
    for (flight, trip, position) in labelled {
        if occupied.len() < max_occupied {
            draw_caption(pen, flight, &trip, position, &mut occupied);
        }
    }
}

/// Draws a line for each link that is carrying a message.
fn draw_busy_links(pen: &mut Pen<'_>, scene: &Scene, snapshot: &Snapshot) {
    let ring = &scene.ring;
    let stroke = Stroke::solid(pen.palette().structure.fade(0.6), 1.0);
    pen.lines(stroke, |lines| {
        for flight in snapshot.flights.iter().filter(|flight| !flight.lost) {
            if let (Some(from), Some(to)) = (ring.place(flight.from), ring.place(flight.to)) {
                let (along, (start, end)) = (from.at.direction(to.at), ring.gaps(from, to));
                lines.add(from.at.moved(along, start), to.at.moved(along, -end));
            }
        }
    });
}

/// Draws the remaining time of each election timer as an arc around its node.
fn draw_timers(pen: &mut Pen<'_>, scene: &Scene, snapshot: &Snapshot, motion: Motion) {
    let palette = pen.palette();
    for ((figure, place), node) in scene
        .figures
        .iter()
        .zip(&scene.ring.places)
        .zip(&snapshot.nodes)
    {
        if !figure.has_timer {
            continue;
        }
        let Some(remaining) = node.raft.as_ref().and_then(|raft| raft.timer_permille) else {
            continue;
        };
        let color = if remaining < DUE_PERMILLE {
            palette.warn
        } else {
            palette.second
        };
        let shown = match motion {
            Motion::Smooth => remaining,
            Motion::Stepwise => remaining.next_multiple_of(100),
        };
        let share_of_circle = real(u64::from(shown.clamp(20, 1_000))) / 1_000.0;
        let radius = timer_radius(&scene.ring, figure.kind);
        let stroke = Stroke::solid(color, timer_width(&scene.ring));
        pen.arc(stroke, place.at, radius, share_of_circle);
    }
}

/// The glyph for a kind of message.
pub(super) const fn glyph(kind: FlightKind) -> GlyphKind {
    match kind {
        FlightKind::Append { .. } => GlyphKind::Append,
        FlightKind::Heartbeat => GlyphKind::Heartbeat,
        FlightKind::Reply => GlyphKind::Reply,
        FlightKind::Vote => GlyphKind::Vote,
        FlightKind::PreVote => GlyphKind::PreVote,
        FlightKind::Proposal => GlyphKind::Proposal,
        FlightKind::SetDelta => GlyphKind::SetDelta,
        FlightKind::SetAck => GlyphKind::SetAck,
        FlightKind::Control => GlyphKind::Control,
    }
}

/// Draws a message and its trail.
fn draw_flight(pen: &mut Pen<'_>, flight: &FlightView, trip: &Trip, position: Position) {
    let palette = pen.palette();
    let color = palette.term(flight.term).line;
    let tail = position
        .at
        .moved(trip.direction, -MAX_TRAIL.min(position.travelled));
    pen.round_line(Stroke::solid(color.fade(0.45), 2.0), tail, position.at);
    let mark = Mark::new(position.at, 5.0, flight.term);
    if position.is_lost {
        pen.glyph(GlyphKind::Lost, mark);
        return;
    }
    // An append with more entries is drawn longer.
    let stretch = match flight.kind {
        FlightKind::Append { entries } => 0.85 + 0.25 * real(u64::from(entries.clamp(1, 6))),
        _ => 1.0,
    };
    // Bars and triangles point in the direction of travel. All other glyphs stay upright.
    let angle = match flight.kind {
        FlightKind::Append { .. }
        | FlightKind::Proposal
        | FlightKind::Vote
        | FlightKind::PreVote => trip.direction.angle(),
        _ => 0.0,
    };
    let mark = Mark {
        angle,
        stretch,
        ..mark
    };
    pen.glyph(glyph(flight.kind), mark);
}

/// Draws a message's label to the right of its path and adds it to `occupied`. Skips a label that would overlap.
fn draw_caption(
    pen: &mut Pen<'_>,
    flight: &FlightView,
    trip: &Trip,
    position: Position,
    occupied: &mut Vec<Rect>,
) {
    if flight.label.is_empty() || position.is_lost || flight.kind == FlightKind::Heartbeat {
        return;
    }
    let right = trip.direction.right();
    let anchor = position.at.moved(right, 16.0);
    let (align, nudge) = match right.x {
        x if x > 0.35 => (Align::Start, 0.0),
        x if x < -0.35 => (Align::End, 0.0),
        _ => (Align::Middle, if right.y > 0.0 { 4.0 } else { -2.0 }),
    };
    let at = Point::new(anchor.x, anchor.y + 4.0 + nudge);
    // The font is monospaced, so its text need not be measured.
    let width = 6.7 * real(flight.label.chars().count() as u64);
    let left = match align {
        Align::Start => at.x,
        Align::Middle => at.x - width / 2.0,
        Align::End => at.x - width,
    };
    let bounds = Rect::new(left, at.y - 10.0, width, 13.0);
    if occupied.iter().any(|other| other.overlaps(bounds)) {
        return;
    }
    occupied.push(bounds);
    pen.text_with_halo(Font::Mono, align, pen.palette().second, at, &flight.label);
}

/// Chooses the messages to label when simulated time advances by `pace` per frame.
///
/// In slow motion and while paused, all messages are readable. Otherwise only those on slow links are.
pub(super) fn captions(is_running: bool, pace: Micros) -> Captions {
    let is_slow = !is_running || pace < SLOW_MOTION_PACE;
    let frames = if is_slow { 0 } else { READABLE_FRAMES };
    Captions {
        min_flight_time: Micros(pace.0.saturating_mul(frames)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_are_hidden_when_they_would_flicker() {
        assert_eq!(captions(true, Micros(800)).min_flight_time, Micros::ZERO);
        assert_eq!(
            captions(true, Micros(16_000)).min_flight_time,
            Micros(384_000)
        );
        assert_eq!(
            captions(false, Micros(160_000)).min_flight_time,
            Micros::ZERO
        );
    }
}
