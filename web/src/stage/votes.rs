//! The answers of a ballot on the stage: an arrow from each voter that has replied to the candidate.

use super::scene::Scene;
use super::side;
use crate::canvas::{Align, Font, Pen, Point, Rect, Stroke};
use crate::protocol::ballots::{Answer, BallotView};

/// Draws the arrows.
pub(super) fn draw(pen: &mut Pen<'_>, scene: &Scene, ballot: &BallotView) {
    let ring = &scene.ring;
    let Some(candidate) = ring.place(ballot.candidate) else {
        return;
    };
    let palette = pen.palette();
    let mut taken: Vec<Rect> = ring.obstacles().collect();
    taken.extend(scene.handles.iter().map(|at| Rect::around(*at, 8.0)));
    taken.extend(side::caption_area(&scene.division));
    for row in ballot.rows.iter().filter(|it| it.node != ballot.candidate) {
        let color = match row.answer {
            Answer::Yes => palette.accent,
            Answer::No => palette.bad,
            Answer::Waiting | Answer::NoReply => continue,
        };
        let Some(voter) = ring.place(row.node) else {
            continue;
        };
        let (along, gap) = (voter.at.direction(candidate.at), ring.clearance() + 6.0);
        let (from, to) = (voter.at.moved(along, gap), candidate.at.moved(along, -gap));
        pen.lines(Stroke::solid(color, 1.75), |lines| {
            lines.add(from, to);
            for side in [-5.0, 5.0] {
                lines.add(to.moved(along, -8.0).moved(along.right(), side), to);
            }
        });
        let badge_at = |at: Point| Rect::new(at.x - 17.0, at.y - 10.0, 34.0, 20.0);
        let is_free = |at: &Point| !taken.iter().any(|it| it.overlaps(badge_at(*at)));
        let spots = [0.52, 0.38, 0.66, 0.3, 0.74].map(|share| from.towards(to, share));
        // The card has the answer too, so a label without room is left out.
        if let Some(at) = spots.into_iter().find(is_free) {
            let badge = badge_at(at);
            taken.push(badge);
            pen.fill_rect(badge, palette.surface.mix(color, 0.12));
            pen.stroke_rect(badge, Stroke::solid(color, 1.0));
            let baseline = Point::new(at.x, at.y + 4.0);
            pen.text(
                Font::Role,
                Align::Middle,
                color,
                baseline,
                row.answer.label(),
            );
        }
    }
}
