//! The answers of a ballot on the stage: an arrow from each voter that has replied to the candidate.

use super::ring::Ring;
use crate::canvas::{Align, Font, Pen, Point, Rect, Stroke};
use crate::protocol::ballots::{Answer, BallotView};

/// Shorter arrows have no room for a label.
const LABELLED: f64 = 60.0;

/// Draws the arrows. Not inlined, because `web/later.txt` names it.
#[inline(never)]
pub(super) fn draw(pen: &mut Pen<'_>, ring: &Ring, ballot: &BallotView) {
    let Some(candidate) = ring.place(ballot.candidate) else {
        return;
    };
    let palette = pen.palette();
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
        if from.distance(to) >= LABELLED {
            let at = from.towards(to, 0.52);
            let badge = Rect::new(at.x - 17.0, at.y - 10.0, 34.0, 20.0);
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
