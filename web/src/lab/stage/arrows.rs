//! Draws the messages that stay on the ring as arrows after they arrive: a ballot's replies, or the latest appends.

use super::division;
use super::scene::Scene;
use crate::protocol::logs::Arrow;
use crate::shared::canvas::{Align, Font, Pen, Point, Rect, Stroke, real};

/// The approximate width of one character of a label.
const CHARACTER_WIDTH: f64 = 6.5;
/// The space on the left and the right of a label's text, together.
const LABEL_PADDING: f64 = 14.0;

/// Draws each arrow, with its label if there is room for it.
pub(super) fn draw(pen: &mut Pen<'_>, scene: &Scene, arrows: &[Arrow]) {
    let ring = &scene.ring;
    let palette = pen.palette();
    let mut occupied: Vec<Rect> = ring.obstacles().collect();
    occupied.extend(scene.link_buttons.iter().map(|at| Rect::around(*at, 8.0)));
    occupied.extend(division::caption_area(&scene.division));
    for arrow in arrows {
        let color = if arrow.is_refusal {
            palette.bad
        } else {
            palette.accent
        };
        let (Some(sender), Some(receiver)) = (ring.place(arrow.from), ring.place(arrow.to)) else {
            continue;
        };
        let along = sender.at.direction(receiver.at);
        let gap = ring.clearance() + 6.0;
        let (from, to) = (sender.at.moved(along, gap), receiver.at.moved(along, -gap));
        pen.lines(Stroke::solid(color, 1.75), |lines| {
            lines.add(from, to);
            // The two strokes of the arrowhead.
            for side in [-5.0, 5.0] {
                lines.add(to.moved(along, -8.0).moved(along.right(), side), to);
            }
        });
        let width = LABEL_PADDING + CHARACTER_WIDTH * real(arrow.label.len() as u64);
        let badge_at = |at: Point| Rect::new(at.x - width / 2.0, at.y - 10.0, width, 20.0);
        let is_free = |at: &Point| !occupied.iter().any(|area| area.overlaps(badge_at(*at)));
        // Try the middle of the arrow first, and then positions nearer to its ends.
        let spots = [0.52, 0.38, 0.66, 0.3, 0.74].map(|share| from.towards(to, share));
        // The log table shows the same information, so a label that does not fit is omitted.
        if let Some(at) = spots.into_iter().find(is_free) {
            let badge = badge_at(at);
            occupied.push(badge);
            pen.fill_rect(badge, palette.surface.mix(color, 0.12));
            pen.stroke_rect(badge, Stroke::solid(color, 1.0));
            let baseline = Point::new(at.x, at.y + 4.0);
            pen.text(Font::Role, Align::Middle, color, baseline, &arrow.label);
        }
    }
}
