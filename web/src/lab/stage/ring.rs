//! Computes the positions of the nodes and their labels on the ring.
//!
//! The nodes lie on one ring, voters first, so that every link is a chord and no message passes through a third node. A
//! few nodes are spaced by equal angles. More nodes are spaced by equal arcs, because equal angles would crowd them at
//! the ends of a flat ring. Among many workers, the voters would be too close together to show their links, so they get
//! an inner ring.
//!
//! The node size and the label density depend on the available space, and no formula suits every window. So layouts are
//! tried in order, from the most text and the largest nodes downwards, and the first one without overlaps wins.

use core::f64::consts::{FRAC_PI_2, TAU};

use quorate_base::NodeId;

pub(super) use super::density::Density;
use super::density::Radii;
use super::ellipse::Ellipse;
use crate::shared::canvas::{Align, Extent, Point, Rect, real};

/// The position of one node and its label.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Place {
    /// The node's ID.
    pub(super) node: NodeId,
    /// The node's centre.
    pub(super) at: Point,
    /// The anchor of the label, on the baseline of its first line.
    pub(super) label: Point,
    /// The alignment of the label at that anchor.
    pub(super) align: Align,
}

/// The layout of all nodes.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Ring {
    /// The radius of a node.
    pub(super) radius: f64,
    /// How much text the labels have.
    pub(super) density: Density,
    /// One place per node, in the order given.
    pub(super) places: Vec<Place>,
}

/// The margin at the top and bottom edges of the stage.
const TOP_MARGIN: f64 = 4.0;
/// The margin at the left and right edges.
const SIDE_MARGIN: f64 = 8.0;
/// The ratios of width to height to try for the ring.
const FLATNESS: [f64; 6] = [1.25, 1.45, 1.7, 2.0, 2.4, 3.0];
/// A stage whose ratio of width to height is below this counts as tall. It can have labels above and below the nodes.
const TALL_STAGE_RATIO: f64 = 1.4;
/// Up to this many nodes are spaced by equal angles.
const MAX_AT_EQUAL_ANGLES: usize = 5;
/// Up to this many nodes, voters and workers share a ring.
const MAX_ON_ONE_RING: usize = 16;
/// How far a message reaches to the side of its link.
const LANE_WIDTH: f64 = 10.0;
/// How far a label can reach beyond the rim of its node.
const LABEL_REACH: u64 = 100;
/// The least length of a message's path.
const SHORTEST_LINE: f64 = 8.0;

/// The part of the stage that is available for nodes and labels.
pub(super) fn usable_area(extent: Extent) -> Rect {
    Rect::new(
        SIDE_MARGIN,
        TOP_MARGIN,
        extent.width - 2.0 * SIDE_MARGIN,
        extent.height - 2.0 * TOP_MARGIN,
    )
}

/// The nodes to place.
#[derive(Clone, Copy)]
struct Members<'a> {
    nodes: &'a [NodeId],
    /// The subset of `nodes` that goes on the inner ring.
    inner: &'a [NodeId],
}

impl Ring {
    /// Lays out `nodes` on a stage of size `extent`. `voters` is the subset that may get an inner ring.
    pub(super) fn new(nodes: &[NodeId], voters: &[NodeId], extent: Extent) -> Self {
        let is_small_cluster_on_tall_stage =
            nodes.len() <= MAX_AT_EQUAL_ANGLES && extent.width < TALL_STAGE_RATIO * extent.height;
        let stacked = is_small_cluster_on_tall_stage.then_some(Density::Stacked);
        let area = usable_area(extent);
        let is_mostly_workers = nodes.len() > MAX_ON_ONE_RING && voters.len() * 2 < nodes.len();
        let inner = if is_mostly_workers { voters } else { &[] };
        let members = Members { nodes, inner };
        let sizes = stacked
            .into_iter()
            .chain(Density::WITH_LABELS)
            .filter(|density| may_fit(members.nodes.len(), *density, area))
            .flat_map(|density| radii(density, extent).map(move |radius| (density, radius)));
        // A few nodes look best on a round ring, while many nodes need the longest one.
        let mut ratios = FLATNESS;
        if members.nodes.len() > MAX_AT_EQUAL_ANGLES {
            ratios.reverse();
        }
        let mut rings = sizes.flat_map(|(density, radius)| {
            ratios.map(|flatness| Self::arranged(members, area, density, radius, flatness))
        });
        rings
            .find(|ring| ring.is_clear(area))
            .unwrap_or_else(|| Self::silent(members, area))
    }

    /// The fallback layout, without labels. The nodes are as large as the smallest distance between two of them allows.
    fn silent(members: Members<'_>, area: Rect) -> Self {
        let Radii { min, max, .. } = Density::Silent.radii();
        let ring = |radius| Self::arranged(members, area, Density::Silent, radius, f64::INFINITY);
        let places = ring(min).places;
        let distances = places
            .iter()
            .enumerate()
            .flat_map(|(i, place)| places[..i].iter().map(|other| place.at.distance(other.at)));
        let smallest_distance = distances.fold(f64::INFINITY, f64::min);
        ring((smallest_distance * 0.3).clamp(min, max))
    }

    /// One candidate layout, on a ring that is at most `flatness` times as wide as it is high. It may have overlaps.
    fn arranged(
        members: Members<'_>,
        area: Rect,
        density: Density,
        radius: f64,
        flatness: f64,
    ) -> Self {
        let ellipse = |angles: &[f64]| {
            let around = |angle: &f64| (*angle, density.bounding_box(*angle, radius));
            Ellipse::within(
                area,
                &angles.iter().map(around).collect::<Vec<_>>(),
                flatness,
            )
        };
        let count = members.nodes.len() - members.inner.len();
        let equal_angle = |i: usize| TAU * real(i as u64) / real(count as u64) - FRAC_PI_2;
        let mut angles: Vec<f64> = (0..count).map(equal_angle).collect();
        let mut outer = ellipse(&angles);
        if count > MAX_AT_EQUAL_ANGLES {
            // The ellipse determines the equal arcs, and those move the labels, so the ellipse is fitted again.
            angles = outer.equal_arcs(count);
            outer = ellipse(&angles);
        }
        let inner = outer.inner();
        let mut inner_angles = match members.inner.len() {
            0 => Vec::new(),
            count => inner.equal_arcs(count),
        }
        .into_iter();
        let mut outer_angles = angles.into_iter();
        let place = |node: &NodeId| {
            let (ring, angle) = if members.inner.contains(node) {
                (inner, inner_angles.next()?)
            } else {
                (outer, outer_angles.next()?)
            };
            let at = ring.at(angle);
            let (offset, align) = density.label(angle, radius);
            let label = Point::new(at.x + offset.x, at.y + offset.y);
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
            places: members.nodes.iter().filter_map(place).collect(),
        }
    }

    /// Whether all nodes and labels lie inside `area` and none of them overlap.
    fn is_clear(&self, area: Rect) -> bool {
        let body = |place: &Place| Rect::around(place.at, self.hit_radius());
        self.places.iter().enumerate().all(|(i, place)| {
            let label = self.label_box(place);
            let is_apart = |other: &Place| {
                let other_label = self.label_box(other);
                place.at.distance(other.at) >= 2.0 * self.hit_radius()
                    && !label.overlaps(other_label)
                    && !label.overlaps(body(other))
                    && !other_label.overlaps(body(place))
            };
            area.contains(label)
                && area.contains(body(place))
                && self.places[..i].iter().all(is_apart)
        })
    }

    /// The position of `node`, if it is on the ring.
    pub(super) fn place(&self, node: NodeId) -> Option<&Place> {
        self.places.iter().find(|place| place.node == node)
    }

    /// The distance from a node's centre at which its messages start and end.
    pub(super) fn clearance(&self) -> f64 {
        self.radius * 1.3
    }

    /// The distances from the centres of two nodes at which a line between them starts and ends. Where a label lies
    /// across the line, the line starts beyond it, unless too little of it would remain.
    pub(super) fn gaps(&self, from: &Place, to: &Place) -> (f64, f64) {
        let (usual, length) = (self.clearance(), from.at.distance(to.at));
        let gap = |own: &Place, other: &Place| {
            let (label, along) = (self.label_box(own), own.at.direction(other.at));
            let is_covered = |distance: &f64| {
                Rect::around(own.at.moved(along, *distance), LANE_WIDTH).overlaps(label)
            };
            let steps = (0..LABEL_REACH).step_by(2).map(|step| usual + real(step));
            steps.filter(is_covered).fold(usual, f64::max)
        };
        // Only these labels lie inside the ring.
        let gaps = (self.density == Density::Narrow).then(|| (gap(from, to), gap(to, from)));
        gaps.filter(|(start, end)| start + end + SHORTEST_LINE <= length)
            .unwrap_or((usual, usual))
    }

    /// The radius around a node's centre within which a click selects the node.
    pub(super) fn hit_radius(&self) -> f64 {
        self.radius + self.density.margin()
    }

    /// Whether the nodes are large enough for their names.
    pub(super) fn has_names(&self) -> bool {
        self.density != Density::Silent || self.radius >= 12.0
    }

    /// The position of the button on the link between two nodes. It is the middle of the link, or a nearby point if the
    /// middle is too close to a third node.
    pub(super) fn link_button_position(&self, a: NodeId, b: NodeId) -> Option<Point> {
        let (from, to) = (self.place(a)?.at, self.place(b)?.at);
        let others = || {
            let is_other = |place: &&Place| place.node != a && place.node != b;
            self.places.iter().filter(is_other)
        };
        // The distance to the nearest other node, capped at a distance that is enough.
        let free_space = |at: &Point| {
            let distances = others().map(|place| place.at.distance(*at));
            distances.fold(self.hit_radius() + 6.0, f64::min)
        };
        let shares = [0.5, 0.42, 0.58, 0.35, 0.65, 0.28, 0.72, 0.22, 0.78];
        let points = shares.map(|share| from.towards(to, share));
        // `max_by` returns the last of equal points, so reverse the list to prefer the middle.
        points
            .into_iter()
            .rev()
            .max_by(|x, y| free_space(x).total_cmp(&free_space(y)))
    }

    /// The approximate rectangles that the nodes and their labels cover.
    pub(super) fn obstacles(&self) -> impl Iterator<Item = Rect> + '_ {
        self.places.iter().flat_map(|place| {
            [
                Rect::around(place.at, self.radius + 16.0),
                self.label_box(place),
            ]
        })
    }

    /// The areas of the names and the labels that a message between two nodes could cover on its way.
    ///
    /// A crowded ring has none, because few of its messages could be clear of all nodes.
    pub(super) fn texts_beside(&self, ends: [NodeId; 2]) -> Vec<Rect> {
        if self.places.len() > MAX_ON_ONE_RING {
            return Vec::new();
        }
        let others = self.places.iter().filter(|it| !ends.contains(&it.node));
        others
            .flat_map(|place| [Rect::around(place.at, self.radius), self.label_box(place)])
            .collect()
    }

    /// The approximate rectangle that a node's label covers.
    pub(super) fn label_box(&self, place: &Place) -> Rect {
        self.density.label_box(place.label, place.align)
    }
}

/// The node radii to try, from the preferred radius for this stage down to the minimum.
fn radii(density: Density, extent: Extent) -> impl Iterator<Item = f64> {
    let Radii {
        min,
        max,
        height_fraction,
    } = density.radii();
    let largest = (extent.height * height_fraction).clamp(min, max);
    (0..)
        .map(move |step| largest - real(step))
        .take_while(move |radius| *radius > min)
        .chain([min])
}

/// Whether the total area of `count` minimal nodes and their labels fits into `area`. This cheap test rules out most
/// layouts.
fn may_fit(count: usize, density: Density, area: Rect) -> bool {
    let (width, height) = density.size();
    let side = 2.0 * (density.radii().min + density.margin());
    real(count as u64) * (width * height + side * side) < area.width * area.height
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

    /// Common stage sizes: a large screen, laptops with and without browser toolbars and with a narrow or wide panel,
    /// tablets and phones.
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
            let room = usable_area(extent(width, height));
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
                        room.contains(Rect::around(place.at, ring.hit_radius())),
                        "{what}"
                    );
                    for other in &ring.places[..i] {
                        assert!(
                            place.at.distance(other.at) >= 2.0 * ring.hit_radius() - 1.0,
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
                let link_button_position = ring.link_button_position(NodeId(a), NodeId(b)).unwrap();
                let at = |node| ring.place(NodeId(node)).unwrap().at;
                assert!(link_button_position.distance_to_segment(at(a), at(b)) < 1e-6);
                for other in (1..=count).filter(|other| *other != a && *other != b) {
                    let room = link_button_position.distance(at(other));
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
