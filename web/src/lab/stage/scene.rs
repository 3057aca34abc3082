//! Describes the static layer of the ring as a value.
//!
//! Timers and messages move in every frame, but shapes, labels, links and the partition change only after an event.
//! Comparing two [`Scene`] values tells whether the static layer must be redrawn.

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_sim::{FlightView, LinkState, Snapshot};

use super::division::{self, Division};
use super::figure::{Cluster, Figure};
use super::ring::Ring;
use super::trip::{Motion, Position, Trip};
use crate::lab::state::Selection;
use crate::shared::canvas::{Extent, Point, Rect};

/// A link as it is drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Link {
    /// Its two nodes, the lower ID first.
    pub(super) nodes: (NodeId, NodeId),
    /// The position of one end.
    pub(super) a: Point,
    /// The position of the other end.
    pub(super) b: Point,
    /// The line style.
    pub(super) style: LinkStyle,
}

/// The state of a link, which determines its line style.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LinkStyle {
    /// The link has no fault.
    Healthy,
    /// The link crosses the partition, which is drawn separately.
    Partitioned,
    /// The link is cut, but not by a partition.
    Cut,
    /// The link loses messages, or has other custom settings.
    Lossy,
}

/// Everything that the static layer shows.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Scene {
    /// The positions of the nodes.
    pub(super) ring: Arc<Ring>,
    /// The shape and label of each node, in the order of the ring's places.
    pub(super) figures: Vec<Figure>,
    /// The partition.
    pub(super) division: Division,
    /// The links to draw.
    pub(super) links: Vec<Link>,
    /// The end points of the selected link.
    pub(super) selected_link: Option<(Point, Point)>,
    /// The positions that link buttons may take for the current selection. Arrow labels avoid them.
    pub(super) link_buttons: Vec<Point>,
    /// The areas of the messages of a paused run, which labels avoid. Moving messages pass over everything.
    pub(super) resting_messages: Vec<Rect>,
    /// Whether the messages rest, and so must not cover the nodes that they pass.
    is_paused: bool,
}

impl Scene {
    /// Builds the scene for `snapshot` on a stage of size `extent`, with the nodes placed by `ring`.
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
        let selected_link = match selection {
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
        let link_buttons = spokes
            .filter_map(|(a, b)| ring.link_button_position(a.min(b), a.max(b)))
            .collect();
        Self {
            ring,
            figures,
            division,
            links,
            selected_link,
            link_buttons,
            resting_messages: Vec::new(),
            is_paused: false,
        }
    }

    /// The path of a message and its position at `now`, or `None` if its sender or its receiver has left the cluster.
    pub(super) fn locate(
        &self,
        flight: &FlightView,
        now: Micros,
        motion: Motion,
    ) -> Option<(Trip, Position)> {
        let trip = Trip::between(&self.ring, flight.from, flight.to)?;
        let mut position = trip.position(flight, now, &self.division, motion);
        if self.is_paused {
            position = trip.clear_of(position, &self.ring.texts_beside([flight.from, flight.to]));
        }
        Some((trip, position))
    }

    /// Makes room for the messages of a paused run.
    pub(super) fn avoid_messages(&mut self, snapshot: &Snapshot, motion: Motion, extent: Extent) {
        self.is_paused = true;
        let area = |flight| Some(self.locate(flight, snapshot.now, motion)?.1.area());
        self.resting_messages = snapshot.flights.iter().filter_map(area).collect();
        self.division
            .move_caption_off(&self.resting_messages, &self.ring, extent);
    }

    /// The areas of the nodes, their labels and the partition's caption.
    pub(super) fn obstacles(&self) -> impl Iterator<Item = Rect> {
        self.ring
            .obstacles()
            .chain(division::caption_area(&self.division))
    }
}

/// The links that are drawn even when they carry no message: the faulty ones, the selected one, and those between the
/// selected node and the Raft nodes. `raft_nodes` is the number of voters and learners.
fn links(faults: &Faults<'_>, ring: &Ring, raft_nodes: usize, selection: Selection) -> Vec<Link> {
    let mut links = Vec::new();
    for (i, first) in ring.places.iter().enumerate() {
        for second in &ring.places[i + 1..] {
            let style = faults.style(first.node, second.node);
            let touches_selected_node = [first.node, second.node]
                .map(Selection::Node)
                .contains(&selection);
            // The Raft nodes come first on the ring, so a link to one of them has it at its first end.
            let touches_raft_node = i < raft_nodes;
            let (low, high) = (first.node.min(second.node), first.node.max(second.node));
            let is_selected = (touches_selected_node && touches_raft_node)
                || selection == Selection::Link(low, high);
            if matches!(style, LinkStyle::Cut | LinkStyle::Lossy) || is_selected {
                links.push(Link {
                    nodes: (low, high),
                    a: first.at,
                    b: second.at,
                    style,
                });
            }
        }
    }
    links
}

/// An index of the link faults, for fast lookups. A large cluster has more than a thousand links.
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

    /// The index of the first side on which `node` can reach a voter.
    fn side(&self, node: NodeId) -> Option<usize> {
        let reaches = |other: &NodeId| !self.state(node, *other).is_some_and(LinkState::is_cut);
        self.sides.iter().position(|side| side.iter().any(reaches))
    }

    fn style(&self, a: NodeId, b: NodeId) -> LinkStyle {
        match self.state(a, b) {
            None => LinkStyle::Healthy,
            Some(LinkState::Lossy(_) | LinkState::Changed) => LinkStyle::Lossy,
            Some(LinkState::Cut | LinkState::CutForth | LinkState::CutBack) => {
                // Workers and crashed voters are not listed in `sides`, so their links determine their side.
                let listed = |node| self.sides.iter().position(|side| side.contains(&node));
                let side = |node| listed(node).or_else(|| self.side(node));
                let crosses_partition = !self.sides.is_empty() && side(a) != side(b);
                if crosses_partition {
                    LinkStyle::Partitioned
                } else {
                    LinkStyle::Cut
                }
            }
        }
    }
}

/// A scene, and the stage size that it was laid out for.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct SizedScene {
    pub(super) scene: Arc<Scene>,
    pub(super) extent: Extent,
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

    fn count(scene: &Scene, style: LinkStyle) -> usize {
        scene
            .links
            .iter()
            .filter(|link| link.style == style)
            .count()
    }

    #[test]
    fn idle_links_are_drawn_only_for_the_selected_node() {
        assert_eq!(scene(&fresh()).links, []);
        assert_eq!(
            count(
                &selecting(&fresh(), Selection::Node(NodeId(3))),
                LinkStyle::Healthy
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
        let drawn = scene(&snapshot);
        assert_eq!(
            (
                count(&drawn, LinkStyle::Cut),
                count(&drawn, LinkStyle::Healthy)
            ),
            (1, 0)
        );
        snapshot.links = vec![cut(1, 2), cut(1, 3), cut(1, 4), cut(1, 5)];
        snapshot.sides = vec![(2..=5).map(NodeId).collect(), vec![NodeId(1)]];
        let drawn = selecting(&snapshot, Selection::Node(NodeId(2)));
        assert_eq!(
            (
                count(&drawn, LinkStyle::Partitioned),
                count(&drawn, LinkStyle::Healthy)
            ),
            (1, 3)
        );
    }

    #[test]
    fn the_scene_does_not_change_with_time_alone() {
        let before = fresh();
        let mut after = before.clone();
        after.now = Micros(999);
        for node in &mut after.nodes {
            node.raft.as_mut().unwrap().timer_permille = Some(3);
        }
        assert_eq!(scene(&before), scene(&after));
    }
}
