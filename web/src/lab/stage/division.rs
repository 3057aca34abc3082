//! Computes the shape that shows a network partition on the ring.
//!
//! If there are two sides and each is contiguous on the ring, a straight border separates them. The smaller side is
//! hatched, and a caption says which side can commit. Otherwise no straight line separates the sides, and on a crowded
//! ring a line would run through nodes. In those cases, each side without a quorum is wrapped in its own convex hull.

use quorate_base::NodeId;

use super::ring::Ring;
use crate::shared::canvas::{Extent, Point, Rect, real};

/// How a partition is drawn.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) enum Division {
    /// There is no partition.
    #[default]
    None,
    /// A line between two sides.
    Border(Border),
    /// A hull around each side without a quorum.
    Hulls(Vec<Vec<Point>>),
}

/// A line between two sides.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Border {
    /// A point on the line.
    pub(super) origin: Point,
    /// The unit vector along the line.
    pub(super) along: Point,
    /// The perpendicular unit vector that points to the smaller side.
    pub(super) beyond: Point,
    /// The distance from `origin` to the points where the line leaves the ring.
    half_chord: f64,
    /// The caption of the smaller side.
    pub(super) minority: String,
    /// The caption of the larger side.
    pub(super) majority: String,
    /// The centre of the two captions, or `None` if there is no room for them.
    pub(super) caption: Option<Point>,
}

/// A node's position, and its side of a two-way partition.
#[derive(Clone, Copy, Debug)]
struct SidedNode {
    at: Point,
    is_on_smaller_side: bool,
}

/// The numbers of voters in a two-way partition.
#[derive(Clone, Copy, Debug)]
struct VoterCounts {
    /// The running voters on the larger side.
    larger: usize,
    /// The running voters on the smaller side.
    smaller: usize,
    /// All voters, including crashed ones.
    total: usize,
}

/// A distance that is longer than any screen.
const FAR: f64 = 4_000.0;
/// The border's position in the gap between the sides, as a fraction measured from the larger side.
const BORDER_SHARE: f64 = 0.54;
/// The minimum distance between the border and the edge of a node.
const BORDER_MARGIN: f64 = 6.0;
/// How far a hull lies outside the nodes it wraps.
const HULL_MARGIN: f64 = 18.0;

impl Border {
    /// The two ends of the line, far outside the screen.
    pub(super) fn ends(&self) -> (Point, Point) {
        (
            self.origin.moved(self.along, -FAR),
            self.origin.moved(self.along, FAR),
        )
    }

    /// A polygon that covers the whole screen on the smaller side of the line.
    pub(super) fn hatched(&self) -> [Point; 4] {
        let (from, to) = self.ends();
        [
            from,
            to,
            to.moved(self.beyond, FAR),
            from.moved(self.beyond, FAR),
        ]
    }

    /// The distance at which a ray from `start` in `direction` crosses the line, if it does.
    pub(super) fn crossing(&self, start: Point, direction: Point) -> Option<f64> {
        let approach = direction.dot(self.beyond);
        if approach.abs() < 1e-6 {
            return None;
        }
        let away = Point::new(self.origin.x - start.x, self.origin.y - start.y);
        let distance = away.dot(self.beyond) / approach;
        (distance > 0.0).then_some(distance)
    }
}

impl Division {
    /// Chooses the shape for `sides`, which are ordered from the largest, in a cluster with `voters` voters.
    ///
    /// `side_of` gives the side of a node that `sides` does not list: a worker or a crashed voter.
    pub(super) fn new(
        ring: &Ring,
        sides: &[Vec<NodeId>],
        voters: usize,
        extent: Extent,
        side_of: impl Fn(NodeId) -> Option<usize>,
    ) -> Self {
        if sides.len() < 2 {
            return Self::None;
        }
        if let [larger, smaller] = sides {
            let nodes: Vec<_> = ring
                .places
                .iter()
                .filter_map(|place| {
                    let listed = sides.iter().position(|side| side.contains(&place.node));
                    let side = listed.or_else(|| side_of(place.node))?;
                    Some(SidedNode {
                        at: place.at,
                        is_on_smaller_side: side == 1,
                    })
                })
                .collect();
            let counts = VoterCounts {
                larger: larger.len(),
                smaller: smaller.len(),
                total: voters,
            };
            if let Some(border) = border(&nodes, ring.radius, counts) {
                let caption = caption(&border, ring, &[], extent);
                return Self::Border(Border { caption, ..border });
            }
        }
        let quorum = voters / 2 + 1;
        let minorities = sides.iter().filter(|side| side.len() < quorum);
        let hulls = minorities.map(|side| hull(ring, side));
        Self::Hulls(hulls.filter(|hull| hull.len() > 2).collect())
    }

    /// Moves a border's caption if it lies on one of `messages`, or omits it if it fits nowhere else.
    pub(super) fn move_caption_off(&mut self, messages: &[Rect], ring: &Ring, extent: Extent) {
        if let Self::Border(border) = self
            && border
                .caption
                .is_some_and(|at| free_space(at, border, messages, extent) <= 0.0)
        {
            border.caption = caption(border, ring, messages, extent);
        }
    }
}

/// The border between two sides, without a position for its caption. `nodes` must be in ring order.
///
/// Returns `None` if the sides are not contiguous, or are too close together for a straight line.
fn border(
    nodes: &[SidedNode],
    radius: f64,
    VoterCounts {
        larger,
        smaller,
        total,
    }: VoterCounts,
) -> Option<Border> {
    let (a, b) = ring_crossings(nodes)?;
    let minority_node = nodes.iter().find(|node| node.is_on_smaller_side)?.at;
    let along = if a.distance(b) > 1.0 {
        a.direction(b)
    } else {
        // Only two nodes are left, and the border crosses their one link.
        a.direction(minority_node).right()
    };
    let right = along.right();
    let inwards = Point::new(minority_node.x - a.x, minority_node.y - a.y);
    let beyond = if right.dot(inwards) >= 0.0 {
        right
    } else {
        Point::new(-right.x, -right.y)
    };
    // The direction is now fixed. Shift the line sideways, into the gap between the two sides.
    let offset = |at: Point| Point::new(at.x - a.x, at.y - a.y).dot(beyond);
    let offsets = |is_smaller: bool| {
        nodes
            .iter()
            .filter(move |node| node.is_on_smaller_side == is_smaller)
            .map(|node| offset(node.at))
    };
    let smaller_edge = offsets(true).fold(f64::INFINITY, f64::min);
    let larger_edge = offsets(false).fold(f64::NEG_INFINITY, f64::max);
    let gap = smaller_edge - larger_edge;
    if gap * (1.0 - BORDER_SHARE) < radius + BORDER_MARGIN {
        return None;
    }
    let describe = |name: &str, count: usize| {
        let verdict = if count > total / 2 { "can" } else { "cannot" };
        format!("{name}: {count} of {total}, {verdict} commit")
    };
    let larger_name = if larger > total / 2 {
        "majority"
    } else {
        "rest"
    };
    Some(Border {
        origin: a
            .towards(b, 0.5)
            .moved(beyond, larger_edge + gap * BORDER_SHARE),
        along,
        beyond,
        half_chord: a.distance(b) / 2.0,
        minority: describe("minority", smaller),
        majority: describe(larger_name, larger),
        caption: None,
    })
}

/// The two points where a border crosses the ring. Each lies halfway between two neighbours on different sides.
///
/// Returns `None` unless the side changes exactly twice around the ring.
fn ring_crossings(nodes: &[SidedNode]) -> Option<(Point, Point)> {
    let next = |i: usize| nodes[(i + 1) % nodes.len()];
    let mut changes =
        (0..nodes.len()).filter(|&i| nodes[i].is_on_smaller_side != next(i).is_on_smaller_side);
    let (first, second) = (changes.next()?, changes.next()?);
    let middle = |i: usize| nodes[i].at.towards(next(i).at, 0.5);
    let has_third_change = changes.next().is_some();
    if has_third_change {
        return None;
    }
    Some((middle(first), middle(second)))
}

/// The mean width of a character in a border's caption.
const CAPTION_CHARACTER_WIDTH: f64 = 5.1;
/// Half the length of the longest caption.
const CAPTION_HALF_WIDTH: f64 = 84.0;

/// Squares that cover the caption of a partition, if there is one.
pub(super) fn caption_area(division: &Division) -> Vec<Rect> {
    let Division::Border(Border {
        caption: Some(middle),
        along,
        ..
    }) = division
    else {
        return Vec::new();
    };
    (-4..=4)
        .map(|step| {
            Rect::around(
                middle.moved(*along, CAPTION_HALF_WIDTH * f64::from(step) / 4.0),
                20.0,
            )
        })
        .collect()
}

/// The point on the border where the caption is clearest of nodes, labels and messages, or `None` if it fits nowhere.
fn caption(border: &Border, ring: &Ring, messages: &[Rect], extent: Extent) -> Option<Point> {
    let obstacles: Vec<Rect> = ring.obstacles().chain(messages.iter().copied()).collect();

    let candidates = (-60..=60_i32).filter_map(|step| {
        let middle = border.origin.moved(border.along, f64::from(step) * 10.0);
        let away = f64::from(step.abs()) * 10.0;
        // Prefer positions outside the ring, where no message crosses the caption. Among those, prefer the nearest.
        let is_outside = away > border.half_chord + CAPTION_HALF_WIDTH;
        let bonus = if is_outside { 12.0 } else { 0.0 };
        let space = free_space(middle, border, &obstacles, extent);
        let score = space + bonus - away * 0.002;
        (space > 0.0).then_some((score, middle))
    });
    let best = candidates.max_by(|(a, _), (b, _)| a.total_cmp(b));
    best.map(|(_, middle)| middle)
}

/// The distance from a caption centred at `middle` to the nearest obstacle or edge of the stage, sampled on a grid of
/// points. It is zero or less if the caption does not fit.
fn free_space(middle: Point, border: &Border, obstacles: &[Rect], extent: Extent) -> f64 {
    /// More space than this does not make a position better.
    const AMPLE_SPACE: f64 = 14.0;
    let mut space = f64::INFINITY;
    // The points are closer together than a message is wide.
    for step in -7..=7_i32 {
        for away in [-16.0, -5.0, 5.0, 16.0] {
            let text = if away < 0.0 {
                &border.majority
            } else {
                &border.minority
            };
            let half_width = CAPTION_CHARACTER_WIDTH * real(text.len() as u64) / 2.0;
            let at = middle
                .moved(border.along, half_width * f64::from(step) / 7.0)
                .moved(border.beyond, away);
            let to_stage_edge =
                at.x.min(extent.width - at.x)
                    .min(at.y)
                    .min(extent.height - 26.0 - at.y);
            let nearest = obstacles
                .iter()
                .map(|rect| clearance(*rect, at))
                .fold(to_stage_edge - 4.0, f64::min);
            space = space.min(nearest);
            if space <= 0.0 {
                return space;
            }
        }
    }
    space.min(AMPLE_SPACE)
}

/// The distance from `at` to `rect`. It is negative inside the rectangle.
fn clearance(rect: Rect, at: Point) -> f64 {
    let dx = (rect.x - at.x).max(at.x - rect.right());
    let dy = (rect.y - at.y).max(at.y - rect.bottom());
    if dx > 0.0 && dy > 0.0 {
        dx.hypot(dy)
    } else {
        dx.max(dy)
    }
}

/// The convex hull of the nodes of a side, with a margin (Andrew's monotone chain).
fn hull(ring: &Ring, side: &[NodeId]) -> Vec<Point> {
    const CORNERS: u64 = 16;
    let mut points: Vec<Point> = Vec::new();
    for place in ring
        .places
        .iter()
        .filter(|place| side.contains(&place.node))
    {
        for i in 0..CORNERS {
            let (sin, cos) = (core::f64::consts::TAU * real(i) / real(CORNERS)).sin_cos();
            let radius = ring.radius + HULL_MARGIN;
            points.push(Point::new(
                place.at.x + radius * cos,
                place.at.y + radius * sin,
            ));
        }
    }
    points.sort_by(|a, b| a.x.total_cmp(&b.x).then(a.y.total_cmp(&b.y)));
    let mut hull = chain(points.iter().copied());
    hull.extend(chain(points.iter().rev().copied()));
    hull
}

/// One half of a hull, without its last point.
fn chain(points: impl Iterator<Item = Point>) -> Vec<Point> {
    let mut chain: Vec<Point> = Vec::new();
    for point in points {
        // Drop the points at which the chain would not be convex, according to the cross product.
        while let [.., a, b] = chain[..]
            && (b.x - a.x) * (point.y - a.y) - (b.y - a.y) * (point.x - a.x) <= 0.0
        {
            chain.pop();
        }
        chain.push(point);
    }
    chain.pop();
    chain
}

#[cfg(test)]
mod tests {
    use super::*;

    const STAGE: Extent = Extent {
        width: 822.0,
        height: 459.0,
        scale: 1.0,
        unit: 1.0,
    };

    fn ids(numbers: &[u64]) -> Vec<NodeId> {
        numbers.iter().copied().map(NodeId).collect()
    }

    fn ring(count: u64) -> Ring {
        Ring::new(&(1..=count).map(NodeId).collect::<Vec<_>>(), &[], STAGE)
    }

    fn division(count: u64, sides: &[&[u64]]) -> Division {
        let sides: Vec<_> = sides.iter().map(|side| ids(side)).collect();
        let voters = usize::try_from(count).unwrap();
        Division::new(&ring(count), &sides, voters, STAGE, |_| None)
    }

    /// How far beyond the border a node stands.
    fn beyond(border: &Border, ring: &Ring, node: u64) -> f64 {
        let at = ring.place(NodeId(node)).unwrap().at;
        Point::new(at.x - border.origin.x, at.y - border.origin.y).dot(border.beyond)
    }

    #[test]
    fn a_border_keeps_clear_of_both_sides_or_is_none() {
        let mut borders = 0;
        for count in 3..=9_u64 {
            for (start, length) in (0..count)
                .flat_map(|start| (1..=(count - 1) / 2).map(move |length| (start, length)))
            {
                let (minor, major): (Vec<u64>, Vec<u64>) =
                    (1..=count).partition(|n| (n + count - 1 - start) % count < length);
                let Division::Border(border) = division(count, &[&major, &minor]) else {
                    assert!(
                        count > 5,
                        "{major:?} and {minor:?} are neighbours with room"
                    );
                    continue;
                };
                borders += 1;
                let ring = ring(count);
                for node in minor {
                    assert!(beyond(&border, &ring, node) > ring.radius);
                }
                for node in major {
                    assert!(beyond(&border, &ring, node) < -ring.radius);
                }
            }
        }
        assert!(
            borders > 40,
            "only {borders} of all neighbouring sides have a border"
        );
    }

    #[test]
    fn sides_that_are_not_neighbours_get_hulls() {
        let Division::Hulls(hulls) = division(5, &[&[1, 3, 4], &[2, 5]]) else {
            panic!("n2 and n5 are not neighbours");
        };
        assert_eq!(hulls.len(), 1);
        let Division::Hulls(hulls) = division(5, &[&[1, 2], &[3, 4], &[5]]) else {
            panic!("three sides");
        };
        assert_eq!(hulls.len(), 3, "no side of three has a quorum");
    }

    #[test]
    fn a_hull_contains_its_nodes_and_turns_one_way() {
        let ring = ring(5);
        let hull = hull(&ring, &ids(&[1, 3, 4]));
        for node in [1, 3, 4] {
            let at = ring.place(NodeId(node)).unwrap().at;
            for (i, a) in hull.iter().enumerate() {
                let b = hull[(i + 1) % hull.len()];
                let turn = (b.x - a.x) * (at.y - a.y) - (b.y - a.y) * (at.x - a.x);
                assert!(turn > 0.0, "n{node} lies outside edge {i}");
            }
        }
    }

    #[test]
    fn the_last_two_nodes_are_cut_across_their_link() {
        let Division::Border(border) = division(5, &[&[1], &[3]]) else {
            panic!("two nodes are always neighbours");
        };
        let ring = ring(5);
        assert!(beyond(&border, &ring, 3) > 0.0 && beyond(&border, &ring, 1) < 0.0);
        assert_eq!(border.minority, "minority: 1 of 5, cannot commit");
        assert_eq!(border.majority, "rest: 1 of 5, cannot commit");
    }

    #[test]
    fn the_caption_says_who_can_commit_and_keeps_clear() {
        let Division::Border(border) = division(5, &[&[3, 4, 5], &[1, 2]]) else {
            panic!("neighbours");
        };
        assert_eq!(border.minority, "minority: 2 of 5, cannot commit");
        assert_eq!(border.majority, "majority: 3 of 5, can commit");
        let at = border.caption.unwrap();
        assert!(ring(5).obstacles().all(|rect| clearance(rect, at) > 0.0));
    }

    #[test]
    fn a_node_that_is_down_stands_on_one_side_of_the_border() {
        let sides = [ids(&[1, 2]), ids(&[4, 5])];
        for (side, is_beyond) in [(0, false), (1, true)] {
            let side_of = |node| (node == NodeId(3)).then_some(side);
            let division = Division::new(&ring(5), &sides, 5, STAGE, side_of);
            let Division::Border(border) = division else {
                panic!("neighbours");
            };
            let distance = beyond(&border, &ring(5), 3);
            assert!(distance.abs() > ring(5).radius);
            assert_eq!(distance > 0.0, is_beyond);
        }
    }

    #[test]
    fn a_border_is_crossed_once_and_only_ahead() {
        let Division::Border(border) = division(5, &[&[3, 4, 5], &[1, 2]]) else {
            panic!("neighbours");
        };
        let ring = ring(5);
        let (from, to) = (ring.places[1].at, ring.places[2].at);
        let way = border.crossing(from, from.direction(to)).unwrap();
        assert!(way > 0.0 && way < from.distance(to));
        assert_eq!(border.crossing(from, to.direction(from)), None);
    }
}
