//! Finds the message or the link under the pointer.

use quorate_base::NodeId;
use quorate_sim::{FlightView, Snapshot};

use super::scene::Scene;
use super::trip::Motion;
use crate::shared::canvas::Point;

/// The maximum distance from the pointer to a link that it hits.
const HIT_DISTANCE: f64 = 8.0;
/// The same for a message, which makes it a target of 24 pixels.
const MESSAGE_DISTANCE: f64 = 12.0;

/// The message that is nearest to `at`. Returns `None` if no message is near enough.
pub(super) fn message_at<'a>(
    scene: &Scene,
    snapshot: &'a Snapshot,
    at: Point,
    motion: Motion,
) -> Option<&'a FlightView> {
    let distance_to = |flight| {
        Some(
            scene
                .locate(flight, snapshot.now, motion)?
                .1
                .at
                .distance(at),
        )
    };
    snapshot
        .flights
        .iter()
        .filter_map(|flight| Some((distance_to(flight)?, flight)))
        .min_by(|(a, _), (b, _)| a.total_cmp(b))
        .filter(|(distance, _)| *distance <= MESSAGE_DISTANCE)
        .map(|(_, flight)| flight)
}

/// The drawn link that is nearest to `at`, with the lower node ID first. Returns `None` if no link is near enough.
pub(super) fn link_at(scene: &Scene, at: Point) -> Option<(NodeId, NodeId)> {
    scene
        .links
        .iter()
        .map(|link| (at.distance_to_segment(link.a, link.b), link.nodes))
        .min_by(|(a, _), (b, _)| a.total_cmp(b))
        .filter(|(distance, _)| *distance <= HIT_DISTANCE)
        .map(|(_, nodes)| nodes)
}

#[cfg(test)]
mod tests {
    use super::super::figure::tests::fresh;
    use super::super::scene::tests::selecting;
    use super::*;

    #[test]
    fn a_click_on_a_link_finds_it_and_one_beside_it_does_not() {
        let scene = selecting(&fresh(), crate::lab::state::Selection::Node(NodeId(3)));
        let (a, b) = (scene.ring.places[3].at, scene.ring.places[2].at);
        let near = a.towards(b, 0.4).moved(a.direction(b).right(), -3.0);
        assert_eq!(link_at(&scene, near), Some((NodeId(3), NodeId(4))));
        let below = a.towards(b, 0.5);
        assert_eq!(link_at(&scene, Point::new(below.x, below.y + 20.0)), None);
    }
}
