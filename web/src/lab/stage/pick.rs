//! Which link lies under the pointer.

use quorate_base::NodeId;

use super::scene::Scene;
use crate::shared::canvas::Point;

/// How near to a link a click has to be.
const REACH: f64 = 8.0;

/// The link nearest to `at`, the smaller end first, if it is near enough.
///
/// Tries every pair: at most 190 of them, once per click.
pub(super) fn link_at(scene: &Scene, at: Point) -> Option<(NodeId, NodeId)> {
    let distances = scene
        .links
        .iter()
        .map(|it| (at.distance_to_segment(it.a, it.b), it.nodes));
    let nearest = distances.min_by(|a, b| a.0.total_cmp(&b.0));
    nearest
        .filter(|(distance, _)| *distance <= REACH)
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
