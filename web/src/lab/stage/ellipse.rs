//! Fits the ellipse of the ring onto the stage, and computes positions on it.

use core::f64::consts::{FRAC_PI_2, TAU};
use std::sync::LazyLock;

use crate::shared::canvas::{Point, Rect, real};

/// An axis-aligned ellipse. Angles are measured clockwise from the right.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ellipse {
    center: Point,
    /// Half the width and half the height.
    radii: Point,
}

/// The largest ratio of height to width.
const MAX_HEIGHT_RATIO: f64 = 1.1;
/// Nodes whose angle has a sine of at most this are so near the top that they do not limit the ellipse's height.
const NEAR_TOP_SINE: f64 = -0.5;
/// The number of straight segments that approximate the circumference.
const STEPS: usize = 240;

/// The sine and cosine at the ends of all segments. They are cached, because laying out a large cluster tries about a
/// hundred ellipses.
static UNIT_CIRCLE: LazyLock<Vec<(f64, f64)>> = LazyLock::new(|| {
    let steps = 0..=STEPS as u64;
    steps.map(|step| angle(real(step)).sin_cos()).collect()
});

/// The angle at `step` segments clockwise from the top.
fn angle(step: f64) -> f64 {
    -FRAC_PI_2 + TAU * step / real(STEPS as u64)
}

impl Ellipse {
    /// The largest ellipse that keeps all nodes on `stage` and is at most `flatness` times as wide as it is high.
    ///
    /// `node_boxes` has each node's angle and its bounding box relative to its centre. The top node comes first.
    pub(super) fn within(stage: Rect, node_boxes: &[(f64, Rect)], flatness: f64) -> Self {
        // A little less than the stage, so that rounding puts nothing over its edge.
        let (width, height) = (stage.width - 1.0, stage.height - 1.0);
        let mut radii = Point::new(width / 2.0, height / 2.0);
        let top = node_boxes.first().map_or(0.0, |(_, first)| first.y);
        for (angle, bounds) in node_boxes {
            let (sin, cos) = angle.sin_cos();
            let outward_extent = if cos > 0.0 { bounds.right() } else { -bounds.x };
            // A node on the vertical axis does not limit the width.
            if cos.abs() > 0.05 {
                radii.x = radii.x.min((width / 2.0 - outward_extent) / cos.abs());
            }
            // Everything from the top of the first node's box to the bottom of this one's must fit the height.
            if sin > NEAR_TOP_SINE {
                radii.y = radii.y.min((height + top - bounds.bottom()) / (sin + 1.0));
            }
        }
        radii.y = radii.y.min(radii.x * MAX_HEIGHT_RATIO).max(0.0);
        radii.x = radii.x.min(radii.y * flatness).max(0.0);
        // Centre the nodes and their labels vertically.
        let (mut above, mut below) = (f64::INFINITY, f64::NEG_INFINITY);
        for (angle, bounds) in node_boxes {
            let y = radii.y * angle.sin();
            above = above.min(y + bounds.y);
            below = below.max(y + bounds.bottom());
        }
        let center = Point::new(
            stage.x + stage.width / 2.0,
            stage.y + (stage.height - above - below) / 2.0,
        );
        Self { center, radii }
    }

    /// A smaller and rounder ellipse with the same centre.
    pub(super) fn inner(self) -> Self {
        const SHARE: f64 = 0.6;
        let y = self.radii.y * SHARE;
        let radii = Point::new((self.radii.x * SHARE).min(y * 1.6), y);
        Self { radii, ..self }
    }

    /// The point at `angle`.
    pub(super) fn at(self, angle: f64) -> Point {
        self.at_sin_cos(angle.sin_cos())
    }

    /// The point at the angle that has this sine and cosine.
    fn at_sin_cos(self, (sin, cos): (f64, f64)) -> Point {
        Point::new(
            self.center.x + self.radii.x * cos,
            self.center.y + self.radii.y * sin,
        )
    }

    /// The angles of `count` points that divide the circumference into equal arcs, clockwise from the top.
    pub(super) fn equal_arcs(self, count: usize) -> Vec<f64> {
        // `lengths[step]` is the length of the arc from the top to the end of segment `step`.
        let mut lengths = vec![0.0];
        let mut last = self.at_sin_cos(UNIT_CIRCLE[0]);
        for step in 1..=STEPS {
            let next = self.at_sin_cos(UNIT_CIRCLE[step]);
            lengths.push(lengths[step - 1] + last.distance(next));
            last = next;
        }
        let arc = lengths[STEPS] / real(count.max(1) as u64);
        // Find the segment that contains the point, and interpolate within it.
        let angle_of = |i: usize| {
            let distance = arc * real(i as u64);
            let step = lengths
                .partition_point(|length| *length <= distance)
                .min(STEPS);
            let (before, after) = (lengths[step - 1], lengths[step]);
            let share = (distance - before) / (after - before).max(1e-9);
            angle(real(step as u64 - 1) + share)
        };
        (0..count).map(angle_of).collect()
    }
}
