//! Draws the messages that stay on the ring as arrows after they arrive: a ballot's replies, or the latest appends.

use super::scene::Scene;
use crate::protocol::logs::Arrow;
use crate::shared::canvas::{Align, Font, Pen, Point, Rect, Stroke, real};

/// The approximate width of one character of a label.
const CHARACTER_WIDTH: f64 = 6.5;
/// The space on the left and the right of a label's text, together.
const LABEL_PADDING: f64 = 14.0;
/// The height of a label.
const LABEL_HEIGHT: f64 = 20.0;
/// The places to try for a label, as shares of its arrow: the middle first, and then nearer to the ends.
const SHARES: [f64; 7] = [0.52, 0.38, 0.66, 0.3, 0.74, 0.2, 0.82];

/// Draws each arrow, with its label if there is room for it.
pub(super) fn draw(pen: &mut Pen<'_>, scene: &Scene, arrows: &[Arrow]) {
    let palette = pen.palette();
    let color_of = |arrow: &Arrow| {
        if arrow.is_refusal {
            palette.bad
        } else {
            palette.accent
        }
    };
    for arrow in arrows {
        let Some((from, to)) = ends(scene, arrow) else {
            continue;
        };
        let along = from.direction(to);
        pen.lines(Stroke::solid(color_of(arrow), 1.75), |lines| {
            lines.add(from, to);
            // The two strokes of the arrowhead.
            for side in [-5.0, 5.0] {
                lines.add(to.moved(along, -8.0).moved(along.right(), side), to);
            }
        });
    }
    // The labels come last, so that no arrow crosses one.
    for (area, arrow) in labels(scene, arrows) {
        let color = color_of(arrow);
        pen.fill_rect(area, palette.surface.mix(color, 0.12));
        pen.stroke_rect(area, Stroke::solid(color, 1.0));
        let baseline = Point::new(area.x + area.width / 2.0, area.bottom() - 6.0);
        pen.text(Font::Role, Align::Middle, color, baseline, &arrow.label);
    }
}

/// Places the labels of the arrows. The log table shows the same information, so one that does not fit is omitted.
pub(super) fn labels<'a>(scene: &Scene, arrows: &'a [Arrow]) -> Vec<(Rect, &'a Arrow)> {
    let mut occupied: Vec<Rect> = scene.obstacles().collect();
    occupied.extend(scene.link_buttons.iter().map(|at| Rect::around(*at, 8.0)));
    occupied.extend(&scene.resting_messages);
    let place = |arrow: &'a Arrow| {
        let (from, to) = ends(scene, arrow)?;
        let width = LABEL_PADDING + CHARACTER_WIDTH * real(arrow.label.len() as u64);
        // A label lies on its arrow, or else touches it. Messages in the other direction keep to its left.
        let right = from.direction(to).right();
        let aside = f64::midpoint(width * right.x.abs(), LABEL_HEIGHT * right.y.abs());
        let centres =
            [0.0, aside].map(|by| SHARES.map(|share| from.towards(to, share).moved(right, by)));
        let area_at = |at: &Point| {
            Rect::new(
                at.x - width / 2.0,
                at.y - LABEL_HEIGHT / 2.0,
                width,
                LABEL_HEIGHT,
            )
        };
        let mut areas = centres.as_flattened().iter().map(area_at);
        let area = areas.find(|area| !occupied.iter().any(|other| other.overlaps(*area)))?;
        occupied.push(area);
        Some((area, arrow))
    };
    arrows.iter().filter_map(place).collect()
}

/// The tail and the tip of an arrow, or `None` if one of its nodes has left the cluster.
fn ends(scene: &Scene, arrow: &Arrow) -> Option<(Point, Point)> {
    let ring = &scene.ring;
    let (sender, receiver) = (ring.place(arrow.from)?, ring.place(arrow.to)?);
    let along = sender.at.direction(receiver.at);
    // An arrow also keeps clear of the election timers.
    let least = ring.clearance() + 6.0;
    let (start, end) = ring.gaps(sender, receiver);
    Some((
        sender.at.moved(along, start.max(least)),
        receiver.at.moved(along, -end.max(least)),
    ))
}
