//! Computes the position of a message in flight.
//!
//! The simulator knows when a message was sent and when it arrives, so the position is interpolated between those
//! times. Messages keep to the right of their link, so that a request and its reply do not hide each other.

use quorate_base::{Micros, NodeId};
use quorate_sim::FlightView;

use super::division::Division;
use super::ring::Ring;
use crate::shared::canvas::{Point, Rect, ReducedMotion, progress, real};

/// How far to the right of its link a message travels.
const LANE_OFFSET: f64 = 6.0;
/// How far before a partition's border a lost message stops.
const BORDER_GAP: f64 = 9.0;
/// How many pixels a resting message may move along its path, to uncover another node.
const MAX_SHIFT: u64 = 100;

/// How messages move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Motion {
    /// Messages move continuously.
    Smooth,
    /// Messages do not move: each stays halfway along its link while it is in flight.
    Stepwise,
}

impl Motion {
    /// Follows the user's `prefers-reduced-motion` setting.
    pub(super) fn of(reduced: ReducedMotion) -> Self {
        if reduced.is_wanted() {
            Self::Stepwise
        } else {
            Self::Smooth
        }
    }
}

/// The straight path of one message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Trip {
    /// The start of the path, just outside the sender.
    pub(super) start: Point,
    /// The unit vector towards the receiver.
    pub(super) direction: Point,
    /// The length of the path.
    length: f64,
}

/// A message's position on its path.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Position {
    /// The point on the canvas.
    pub(super) at: Point,
    /// The distance from the start of the path.
    pub(super) travelled: f64,
    /// Whether the message was lost at this point.
    pub(super) is_lost: bool,
}

impl Position {
    /// The square that the message's glyph covers.
    pub(super) fn area(self) -> Rect {
        Rect::around(self.at, 7.0)
    }
}

impl Trip {
    /// The path from one node to another, or `None` if either has left the cluster.
    pub(super) fn between(ring: &Ring, from: NodeId, to: NodeId) -> Option<Self> {
        let (sender, receiver) = (ring.place(from)?, ring.place(to)?);
        let (a, b) = (sender.at, receiver.at);
        let direction = a.direction(b);
        let (start_gap, end_gap) = ring.gaps(sender, receiver);
        Some(Self {
            start: a
                .moved(direction, start_gap)
                .moved(direction.right(), LANE_OFFSET),
            direction,
            length: (a.distance(b) - start_gap - end_gap).max(1.0),
        })
    }

    /// The position of `flight` at `now`. A lost message stops before the border if it would cross one, and otherwise
    /// halfway.
    pub(super) fn position(
        &self,
        flight: &FlightView,
        now: Micros,
        division: &Division,
        motion: Motion,
    ) -> Position {
        let share = match motion {
            Motion::Smooth => progress(flight.sent, flight.arrives, now),
            Motion::Stepwise => 0.5,
        };
        let mut limit = if flight.lost {
            self.loss_distance(division)
        } else {
            f64::INFINITY
        };
        if motion == Motion::Stepwise {
            limit = limit.min(self.length * 0.5);
        }
        let travelled = (self.length * share).min(limit);
        let is_lost = flight.lost && travelled >= limit;
        Position {
            at: self.start.moved(self.direction, travelled),
            travelled,
            is_lost,
        }
    }

    /// The position nearest to `position` at which a message covers none of `areas`, or `position` if there is none.
    pub(super) fn clear_of(&self, position: Position, areas: &[Rect]) -> Position {
        // A lost message must not cross the border at which it has stopped.
        let end = if position.is_lost {
            position.travelled
        } else {
            self.length
        };
        let shifts = (0..MAX_SHIFT).step_by(2).map(real);
        shifts
            .flat_map(|shift| [position.travelled - shift, position.travelled + shift])
            .filter(|travelled| (0.0..=end).contains(travelled))
            .map(|travelled| Position {
                at: self.start.moved(self.direction, travelled),
                travelled,
                ..position
            })
            .find(|moved| !areas.iter().any(|area| area.overlaps(moved.area())))
            .unwrap_or(position)
    }

    /// The distance that a lost message travels before it stops.
    fn loss_distance(&self, division: &Division) -> f64 {
        let to_border = match division {
            Division::Border(border) => border.crossing(self.start, self.direction),
            _ => None,
        };
        match to_border {
            Some(distance) if distance < self.length => (distance - BORDER_GAP).max(4.0),
            _ => self.length * 0.5,
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::FlightKind;

    use super::*;
    use crate::shared::canvas::Extent;

    const STAGE: Extent = Extent {
        width: 822.0,
        height: 459.0,
        scale: 1.0,
        unit: 1.0,
    };

    fn ring() -> Ring {
        Ring::new(&(1..=5).map(NodeId).collect::<Vec<_>>(), &[], STAGE)
    }

    fn flight(lost: bool) -> FlightView {
        FlightView {
            id: 1,
            from: NodeId(2),
            to: NodeId(3),
            sent: Micros(1_000),
            arrives: Micros(11_000),
            kind: FlightKind::Heartbeat,
            term: 1,
            lost,
            label: String::new(),
        }
    }

    fn at(now: u64, lost: bool, division: &Division, motion: Motion) -> Position {
        let trip = Trip::between(&ring(), NodeId(2), NodeId(3)).unwrap();
        trip.position(&flight(lost), Micros(now), division, motion)
    }

    #[test]
    fn a_message_moves_with_time_from_rim_to_rim() {
        let ring = ring();
        let (a, b) = (ring.places[1].at, ring.places[2].at);
        let starts = at(1_000, false, &Division::None, Motion::Smooth);
        let ends = at(99_000, false, &Division::None, Motion::Smooth);
        assert!(starts.at.distance(a) < ring.radius * 1.6 && starts.travelled < 1e-9);
        assert!(ends.at.distance(b) < ring.radius * 1.6 && !ends.is_lost);
        let half = at(6_000, false, &Division::None, Motion::Smooth);
        assert!((half.at.distance(a) - half.at.distance(b)).abs() < 1e-6);
    }

    #[test]
    fn both_ways_of_a_link_are_apart() {
        let there = Trip::between(&ring(), NodeId(2), NodeId(3)).unwrap();
        let back = Trip::between(&ring(), NodeId(3), NodeId(2)).unwrap();
        let middle = |trip: &Trip| trip.start.moved(trip.direction, trip.length / 2.0);
        assert!((middle(&there).distance(middle(&back)) - 2.0 * LANE_OFFSET).abs() < 1e-6);
    }

    #[test]
    fn a_lost_message_dies_halfway_or_at_the_border() {
        let half = at(9_000, true, &Division::None, Motion::Smooth);
        assert!(half.is_lost);
        assert!(!at(3_000, true, &Division::None, Motion::Smooth).is_lost);
        let sides = [
            vec![NodeId(3), NodeId(4), NodeId(5)],
            vec![NodeId(1), NodeId(2)],
        ];
        let division = Division::new(&ring(), &sides, 5, STAGE, |_| None);
        let Division::Border(border) = &division else {
            panic!("neighbours")
        };
        let lost = at(9_000, true, &division, Motion::Smooth);
        let inside = Point::new(lost.at.x - border.origin.x, lost.at.y - border.origin.y);
        assert!(
            lost.is_lost && inside.dot(border.beyond) > 0.0,
            "n2 is the minority"
        );
    }

    #[test]
    fn a_resting_message_moves_the_shortest_way_off_an_area() {
        let trip = Trip::between(&ring(), NodeId(2), NodeId(3)).unwrap();
        let half = at(6_000, false, &Division::None, Motion::Smooth);
        assert_eq!(trip.clear_of(half, &[]), half);
        let area = Rect::around(half.at.moved(trip.direction, -5.0), 6.0);
        let moved = trip.clear_of(half, &[area]);
        assert!(!moved.area().overlaps(area));
        assert!(half.travelled < moved.travelled && moved.travelled < half.travelled + 20.0);
        let lost = at(9_000, true, &Division::None, Motion::Smooth);
        assert!(trip.clear_of(lost, &[area]).travelled < lost.travelled);
    }

    #[test]
    fn reduced_motion_jumps() {
        let early = at(2_000, false, &Division::None, Motion::Stepwise);
        let late = at(10_000, false, &Division::None, Motion::Stepwise);
        assert_eq!(early, late);
        assert!(at(2_000, true, &Division::None, Motion::Stepwise).is_lost);
    }

    #[test]
    fn nodes_that_left_have_no_way() {
        assert_eq!(Trip::between(&ring(), NodeId(2), NodeId(9)), None);
    }
}
