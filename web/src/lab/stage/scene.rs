//! All of the stage that stands still between two events.
//!
//! Timers and messages move with every frame; shapes, words, links and the partition change only
//! when something happened. The still part is described by a value, so that one comparison tells
//! whether it has to be drawn again.

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_base::NodeId;
use quorate_sim::{LinkState, Snapshot};

use super::figure::{Cluster, Figure};
use super::ring::Ring;
use super::side::Division;
use crate::lab::state::Selection;
use crate::shared::canvas::{Extent, Point};

/// A link as it is drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Link {
    /// Its two nodes, the lower ID first.
    pub(super) nodes: (NodeId, NodeId),
    /// One end.
    pub(super) a: Point,
    /// The other end.
    pub(super) b: Point,
    /// How it looks.
    pub(super) look: Look,
}

/// How a link looks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Look {
    /// Whole.
    Whole,
    /// Cut by the partition that is drawn anyway.
    Severed,
    /// Cut by itself.
    Cut,
    /// It loses messages.
    Lossy,
}

/// The still part of the stage.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Scene {
    /// Where the nodes stand.
    pub(super) ring: Arc<Ring>,
    /// What is said of them, in the same order.
    pub(super) figures: Vec<Figure>,
    /// The partition.
    pub(super) division: Division,
    /// The links.
    pub(super) links: Vec<Link>,
    /// The selected link.
    pub(super) chosen: Option<(Point, Point)>,
    /// Where the buttons of the selection's links may lie.
    pub(super) handles: Vec<Point>,
}

impl Scene {
    /// The scene of `snapshot` on a stage of `extent`, where its nodes stand on `ring`.
    pub(super) fn new(
        snapshot: &Snapshot,
        ring: Arc<Ring>,
        extent: Extent,
        selection: Selection,
    ) -> Self {
        let cluster = Cluster::new(snapshot);
        let faults = Faults::new(snapshot);
        let side_of = |node| faults.side(node);
        let division = Division::new(&ring, &snapshot.sides, cluster.voters(), extent, side_of);
        let figures = snapshot
            .nodes
            .iter()
            .map(|node| cluster.figure(node, ring.density))
            .collect();
        let links = links(&faults, &ring, snapshot.log.rows.len(), selection);
        let chosen = match selection {
            Selection::Link(a, b) => ring.place(a).zip(ring.place(b)).map(|(a, b)| (a.at, b.at)),
            _ => None,
        };
        let hubs = match selection {
            Selection::Node(node) => vec![node],
            Selection::Link(a, b) => vec![a, b],
            _ => Vec::new(),
        };
        let spokes = hubs
            .iter()
            .flat_map(|hub| snapshot.log.voters.iter().map(move |voter| (*hub, *voter)));
        let handles = spokes
            .filter_map(|(a, b)| ring.bead(a.min(b), a.max(b)))
            .collect();
        Self {
            ring,
            figures,
            division,
            links,
            chosen,
            handles,
        }
    }
}

/// The links that are drawn even without a message: those with a fault of their own, and those from the selected node
/// to the voters. Learners count as `voters` here: they get the log as well.
fn links(faults: &Faults<'_>, ring: &Ring, voters: usize, selection: Selection) -> Vec<Link> {
    let mut links = Vec::new();
    for (i, first) in ring.places.iter().enumerate() {
        for second in &ring.places[i + 1..] {
            let look = faults.look(first.node, second.node);
            let hub = [first.node, second.node]
                .map(Selection::Node)
                .contains(&selection);
            let nodes = (first.node.min(second.node), first.node.max(second.node));
            // Voters come first, so a link to one has it at its first end.
            let is_selected = i < voters && hub || selection == Selection::Link(nodes.0, nodes.1);
            if matches!(look, Look::Cut | Look::Lossy) || is_selected {
                links.push(Link {
                    nodes,
                    a: first.at,
                    b: second.at,
                    look,
                });
            }
        }
    }
    links
}

/// What is wrong with the links, by link: a crowd has more than a thousand of them.
#[derive(Debug)]
struct Faults<'a> {
    states: BTreeMap<(NodeId, NodeId), LinkState>,
    sides: &'a [Vec<NodeId>],
}

impl<'a> Faults<'a> {
    fn new(snapshot: &'a Snapshot) -> Self {
        let states = snapshot
            .links
            .iter()
            .map(|link| ((link.a, link.b), link.state))
            .collect();
        Self {
            states,
            sides: &snapshot.sides,
        }
    }

    fn state(&self, a: NodeId, b: NodeId) -> Option<LinkState> {
        self.states.get(&(a.min(b), a.max(b))).copied()
    }

    /// The first side of which a node reaches another.
    fn side(&self, node: NodeId) -> Option<usize> {
        let reaches = |other: &NodeId| !self.state(node, *other).is_some_and(LinkState::is_cut);
        self.sides.iter().position(|side| side.iter().any(reaches))
    }

    fn look(&self, a: NodeId, b: NodeId) -> Look {
        match self.state(a, b) {
            None => Look::Whole,
            Some(LinkState::Lossy(_) | LinkState::Changed) => Look::Lossy,
            Some(LinkState::Cut | LinkState::CutForth | LinkState::CutBack) => {
                // With a partition every node is on some side, even if it is on no list.
                let listed = |node| self.sides.iter().position(|side| side.contains(&node));
                let side = |node| listed(node).or_else(|| self.side(node));
                let is_severed = !self.sides.is_empty() && side(a) != side(b);
                if is_severed { Look::Severed } else { Look::Cut }
            }
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use quorate_sim::LinkView;

    use super::super::figure::tests::fresh;
    use super::*;

    const STAGE: Extent = Extent {
        width: 822.0,
        height: 459.0,
        scale: 1.0,
        unit: 1.0,
    };

    /// The scene of `snapshot` on a laptop, with nothing selected.
    pub(in crate::lab::stage) fn scene(snapshot: &Snapshot) -> Scene {
        selecting(snapshot, Selection::None)
    }

    pub(in crate::lab::stage) fn selecting(snapshot: &Snapshot, selection: Selection) -> Scene {
        let ids: Vec<_> = snapshot.nodes.iter().map(|node| node.id).collect();
        let ring = Arc::new(Ring::new(&ids, &[], STAGE));
        Scene::new(snapshot, ring, STAGE, selection)
    }

    fn count(scene: &Scene, look: Look) -> usize {
        scene.links.iter().filter(|link| link.look == look).count()
    }

    #[test]
    fn idle_links_are_drawn_only_for_the_selected_node() {
        assert_eq!(scene(&fresh()).links, []);
        assert_eq!(
            count(
                &selecting(&fresh(), Selection::Node(NodeId(3))),
                Look::Whole
            ),
            4
        );
    }

    #[test]
    fn a_cut_link_looks_different_from_a_partition() {
        let mut snapshot = fresh();
        let cut = |a, b| LinkView {
            a: NodeId(a),
            b: NodeId(b),
            state: LinkState::Cut,
        };
        snapshot.links = vec![cut(1, 2)];
        let picture = scene(&snapshot);
        assert_eq!(
            (count(&picture, Look::Cut), count(&picture, Look::Whole)),
            (1, 0)
        );
        snapshot.links = vec![cut(1, 2), cut(1, 3), cut(1, 4), cut(1, 5)];
        snapshot.sides = vec![(2..=5).map(NodeId).collect(), vec![NodeId(1)]];
        let picture = selecting(&snapshot, Selection::Node(NodeId(2)));
        assert_eq!(
            (count(&picture, Look::Severed), count(&picture, Look::Whole)),
            (1, 3)
        );
    }

    #[test]
    fn the_scene_does_not_change_with_time_alone() {
        let before = fresh();
        let mut after = before.clone();
        after.now = quorate_base::Micros(999);
        for node in &mut after.nodes {
            node.raft.as_mut().unwrap().timer_permille = Some(3);
        }
        assert_eq!(scene(&before), scene(&after));
    }
}

/// The still part of the stage and the size it was laid out for.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Laid {
    /// What stands still.
    pub(super) scene: Arc<Scene>,
    /// The size of the stage.
    pub(super) extent: Extent,
}
