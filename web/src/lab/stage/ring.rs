//! Where the nodes stand, and where there is room to write beside them.
//!
//! All nodes stand on one ring, voters first, so that every link is a chord and no message passes
//! through a third node. Spaced by equal angles, the nodes of a flat ring crowd together at its
//! ends; larger crowds are therefore spaced by equal arcs. Among many workers the voters would stand side by side,
//! with no room for their links: there they have a ring of their own, inside that of the workers.
//!
//! How large a node is and how much is written beside it depend on the room there is. A formula for
//! that is right for the windows it was made for and fails in the next one. So arrangements are
//! tried, from the most words and the largest nodes downwards, and the first one in which nothing
//! touches anything is taken.

use core::f64::consts::{FRAC_PI_2, TAU};

use quorate_base::NodeId;

pub(super) use super::density::Density;
use super::density::Radii;
use super::ellipse::Ellipse;
use crate::shared::canvas::{Align, Extent, Point, Rect, real};

/// One node's place.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Place {
    /// Who stands there.
    pub(super) node: NodeId,
    /// Its centre.
    pub(super) at: Point,
    /// The baseline of the first line written beside it.
    pub(super) label: Point,
    /// Which end of the lines lies there.
    pub(super) align: Align,
}

/// All places.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Ring {
    /// The radius of a node.
    pub(super) radius: f64,
    /// How much is written.
    pub(super) density: Density,
    /// One place per node, in the order given.
    pub(super) places: Vec<Place>,
}

/// What lies on the stage keeps this far from its edge.
const EDGE: f64 = 4.0;
/// The distance from the left and right edges.
const SIDE_EDGE: f64 = 8.0;
/// How much wider than high a ring may be.
const FLATNESS: [f64; 6] = [1.25, 1.45, 1.7, 2.0, 2.4, 3.0];
/// A stage that is less than this much wider than high has its words above and below the nodes.
const SQUARE: f64 = 1.4;
/// Up to this many nodes stand at equal angles.
const FEW: usize = 5;
/// Up to this many nodes, voters and workers share a ring.
const MOST_ON_ONE_RING: usize = 16;

/// The part of the stage that the nodes have.
pub(super) fn room(extent: Extent) -> Rect {
    Rect::new(
        SIDE_EDGE,
        EDGE,
        extent.width - 2.0 * SIDE_EDGE,
        extent.height - 2.0 * EDGE,
    )
}

/// Who is to be placed.
#[derive(Clone, Copy)]
struct Crowd<'a> {
    nodes: &'a [NodeId],
    /// Those of them that stand on the inner ring.
    inner: &'a [NodeId],
}

impl Ring {
    /// Places `nodes`, of which `voters` vote, on a stage of `extent`.
    pub(super) fn new(nodes: &[NodeId], voters: &[NodeId], extent: Extent) -> Self {
        let is_high = nodes.len() <= FEW && extent.width < SQUARE * extent.height;
        let stacked = is_high.then_some(Density::Stacked);
        let room = room(extent);
        let are_few = nodes.len() > MOST_ON_ONE_RING && voters.len() * 2 < nodes.len();
        let inner = if are_few { voters } else { &[] };
        let crowd = Crowd { nodes, inner };
        let sizes = stacked
            .into_iter()
            .chain(Density::WRITTEN)
            .filter(|density| may_fit(crowd.nodes.len(), *density, room))
            .flat_map(|density| radii(density, extent).map(move |radius| (density, radius)));
        // A few nodes look best on a round ring; a crowd needs the longest one.
        let mut flatness = FLATNESS;
        if crowd.nodes.len() > FEW {
            flatness.reverse();
        }
        let rings = sizes.flat_map(|(density, radius)| {
            flatness.map(|flat| Self::arranged(crowd, room, density, radius, flat))
        });
        let mut clear = rings.filter(|ring| ring.is_clear(room));
        clear.next().unwrap_or_else(|| Self::silent(crowd, room))
    }

    /// A crowd without words: nodes as large as their distance allows.
    fn silent(crowd: Crowd<'_>, room: Rect) -> Self {
        let Radii { least, most, .. } = Density::Silent.radii();
        let ring = |radius| Self::arranged(crowd, room, Density::Silent, radius, f64::INFINITY);
        let tight = ring(least).places;
        let gaps = tight.iter().enumerate().flat_map(|(i, a)| {
            let earlier = tight[..i].iter();
            earlier.map(|b| a.at.distance(b.at))
        });
        ring((gaps.fold(f64::INFINITY, f64::min) * 0.3).clamp(least, most))
    }

    fn arranged(crowd: Crowd<'_>, room: Rect, density: Density, radius: f64, flat: f64) -> Self {
        let ellipse = |angles: &[f64]| {
            let around = |angle: &f64| (*angle, density.surroundings(*angle, radius));
            Ellipse::within(room, &angles.iter().map(around).collect::<Vec<_>>(), flat)
        };
        let count = crowd.nodes.len() - crowd.inner.len();
        let turn = |i: usize| TAU * real(i as u64) / real(count as u64) - FRAC_PI_2;
        let mut angles: Vec<f64> = (0..count).map(turn).collect();
        let mut outer = ellipse(&angles);
        if count > FEW {
            angles = outer.equal_arcs(count);
            outer = ellipse(&angles);
        }
        let inner = outer.inner();
        let inner_angles = match crowd.inner.len() {
            0 => Vec::new(),
            count => inner.equal_arcs(count),
        };
        let mut rings = [
            (outer, angles.into_iter()),
            (inner, inner_angles.into_iter()),
        ];
        let place = |node: &NodeId| {
            let (ring, angles) = &mut rings[usize::from(crowd.inner.contains(node))];
            let angle = angles.next()?;
            let (at, (label, align)) = (ring.at(angle), density.label(angle, radius));
            let label = Point::new(at.x + label.x, at.y + label.y);
            Some(Place {
                node: *node,
                at,
                label,
                align,
            })
        };
        Self {
            radius,
            density,
            places: crowd.nodes.iter().filter_map(place).collect(),
        }
    }

    /// Whether nothing touches anything, and all of it lies in the `room`.
    fn is_clear(&self, room: Rect) -> bool {
        let body = |place: &Place| Rect::around(place.at, self.reach());
        self.places.iter().enumerate().all(|(i, place)| {
            let label = self.label_box(place);
            let is_apart = |other: &Place| {
                let others = self.label_box(other);
                place.at.distance(other.at) >= 2.0 * self.reach()
                    && !label.overlaps(others)
                    && !label.overlaps(body(other))
                    && !others.overlaps(body(place))
            };
            room.contains(label)
                && room.contains(body(place))
                && self.places[..i].iter().all(is_apart)
        })
    }

    /// Where `node` stands.
    pub(super) fn place(&self, node: NodeId) -> Option<&Place> {
        self.places.iter().find(|place| place.node == node)
    }

    /// How far from a node's centre its messages start and end.
    pub(super) fn clearance(&self) -> f64 {
        self.radius * 1.3
    }

    /// The radius of the circle that a node is clicked in.
    pub(super) fn reach(&self) -> f64 {
        self.radius + self.density.margin()
    }

    /// Whether the nodes are large enough for their names.
    pub(super) fn has_names(&self) -> bool {
        self.density != Density::Silent || self.radius >= 12.0
    }

    /// A point on the link between two nodes that keeps clear of all others: its middle, or as
    /// near to it as there is room.
    pub(super) fn bead(&self, a: NodeId, b: NodeId) -> Option<Point> {
        let (from, to) = (self.place(a)?.at, self.place(b)?.at);
        let others = || {
            let is_other = |place: &&Place| place.node != a && place.node != b;
            self.places.iter().filter(is_other)
        };
        let room = |at: &Point| {
            let distances = others().map(|place| place.at.distance(*at));
            distances.fold(self.reach() + 6.0, f64::min)
        };
        let shares = [0.5, 0.42, 0.58, 0.35, 0.65, 0.28, 0.72, 0.22, 0.78];
        let points = shares.map(|share| from.towards(to, share));
        // Of equals the last is taken, so the middle comes last.
        points
            .into_iter()
            .rev()
            .max_by(|x, y| room(x).total_cmp(&room(y)))
    }

    /// What the nodes and what is written beside them cover, roughly.
    pub(super) fn obstacles(&self) -> impl Iterator<Item = Rect> + '_ {
        self.places.iter().flat_map(|place| {
            [
                Rect::around(place.at, self.radius + 16.0),
                self.label_box(place),
            ]
        })
    }

    /// What is written beside a node covers about this much.
    pub(super) fn label_box(&self, place: &Place) -> Rect {
        self.density.label_box(place.label, place.align)
    }
}

/// The radii to try, from the one that suits the stage downwards.
fn radii(density: Density, extent: Extent) -> impl Iterator<Item = f64> {
    let Radii { least, most, share } = density.radii();
    let largest = (extent.height * share).clamp(least, most);
    let smaller = (0..).map(move |step| largest - real(step));
    smaller
        .take_while(move |radius| *radius > least)
        .chain([least])
}

/// Whether so many nodes of the least size would fit if they were mere areas. Saves most of the tries.
fn may_fit(count: usize, density: Density, room: Rect) -> bool {
    let (width, height) = density.size();
    let side = 2.0 * (density.radii().least + density.margin());
    real(count as u64) * (width * height + side * side) < room.width * room.height
}

#[cfg(test)]
mod tests {
    use super::*;

    fn extent(width: f64, height: f64) -> Extent {
        Extent {
            width,
            height,
            scale: 1.0,
            unit: 1.0,
        }
    }

    fn nodes(count: u64) -> Vec<NodeId> {
        (1..=count).map(NodeId).collect()
    }

    /// Stages as they come: a large screen, laptops with and without the bars of a browser, with a
    /// narrow and a wide panel, tablets, telephones.
    const STAGES: [(f64, f64); 15] = [
        (1_080.0, 700.0),
        (822.0, 459.0),
        (778.0, 300.0),
        (669.0, 300.0),
        (730.0, 275.0),
        (627.0, 275.0),
        (539.0, 275.0),
        (606.0, 545.0),
        (606.0, 360.0),
        (1_024.0, 328.0),
        (768.0, 416.0),
        (560.0, 416.0),
        (390.0, 320.0),
        (360.0, 320.0),
        (320.0, 272.0),
    ];

    fn crowds() -> impl Iterator<Item = u64> {
        (1..=12).chain([14, 17, 20, 25, 30, 40, 50])
    }

    #[test]
    fn nothing_on_the_stage_touches_anything() {
        for (width, height) in STAGES {
            let room = room(extent(width, height));
            let fleets =
                crowds().flat_map(|count| [1, 3, 5, 9].map(|voters| (count, count.min(voters))));
            for (count, voters) in fleets {
                let ring = Ring::new(&nodes(count), &nodes(voters), extent(width, height));
                assert_eq!(ring.places.len() as u64, count);
                let what =
                    format!("{voters} voters of {count} nodes on {width}×{height}: {ring:?}");
                assert!(
                    ring.density == Density::Silent || ring.is_clear(room),
                    "{what}"
                );
                for (i, place) in ring.places.iter().enumerate() {
                    assert!(
                        room.contains(Rect::around(place.at, ring.reach())),
                        "{what}"
                    );
                    for other in &ring.places[..i] {
                        assert!(
                            place.at.distance(other.at) >= 2.0 * ring.reach() - 1.0,
                            "{what}"
                        );
                    }
                }
            }
        }
    }

    #[test]
    fn among_many_workers_the_links_of_voters_pass_no_other_node() {
        for (width, height) in &STAGES[..6] {
            for (count, voters) in [(20, 5), (30, 3), (50, 5), (50, 9)] {
                let ring = Ring::new(&nodes(count), &nodes(voters), extent(*width, *height));
                let at = |node| ring.place(NodeId(node)).unwrap().at;
                for (a, b) in (1..voters).flat_map(|a| (a + 1..=voters).map(move |b| (a, b))) {
                    let mut others = (1..=count).filter(|other| *other != a && *other != b);
                    assert!(
                        others
                            .all(|other| at(other).distance_to_segment(at(a), at(b))
                                > ring.radius / 2.0),
                        "n{a}–n{b} of {count} on {width}×{height}"
                    );
                }
            }
        }
    }

    #[test]
    fn five_nodes_have_all_their_words_on_every_laptop() {
        for (width, height) in &STAGES[..6] {
            let ring = Ring::new(&nodes(5), &[], extent(*width, *height));
            assert_eq!(ring.density, Density::Full, "{width}×{height}");
        }
    }

    #[test]
    fn nodes_grow_with_the_stage() {
        let radius = |height| Ring::new(&nodes(5), &[], extent(900.0, height)).radius;
        let radii = [300.0, 400.0, 500.0, 600.0].map(radius);
        assert!(radii.is_sorted_by(|a, b| a < b), "{radii:?}");
    }

    #[test]
    fn beads_lie_on_their_link_and_off_other_nodes() {
        for count in 2..=10 {
            let ring = Ring::new(&nodes(count), &[], extent(822.0, 459.0));
            for (a, b) in (1..count).flat_map(|a| (a + 1..=count).map(move |b| (a, b))) {
                let bead = ring.bead(NodeId(a), NodeId(b)).unwrap();
                let at = |node| ring.place(NodeId(node)).unwrap().at;
                assert!(bead.distance_to_segment(at(a), at(b)) < 1e-6);
                for other in (1..=count).filter(|other| *other != a && *other != b) {
                    let room = bead.distance(at(other));
                    assert!(
                        room > ring.radius + 4.0,
                        "n{a}–n{b} of {count}: {room} from n{other}"
                    );
                }
            }
        }
    }

    #[test]
    fn crowds_are_spaced_by_equal_arcs() {
        let ring = Ring::new(&nodes(16), &[], extent(822.0, 459.0));
        let gaps: Vec<_> = (0..16)
            .map(|i| ring.places[i].at.distance(ring.places[(i + 1) % 16].at))
            .collect();
        let most = gaps.iter().copied().fold(0.0, f64::max);
        let least = gaps.iter().copied().fold(f64::INFINITY, f64::min);
        assert!(most / least < 1.2, "gaps from {least} to {most}");
    }

    #[test]
    fn the_first_node_stands_at_the_top() {
        for count in [3, 5, 9, 20] {
            let ring = Ring::new(&nodes(count), &[], extent(822.0, 459.0));
            let top = ring.places[0].at;
            assert!(ring.places.iter().all(|place| place.at.y >= top.y - 1e-6));
        }
    }
}
