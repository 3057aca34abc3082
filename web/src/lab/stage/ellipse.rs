//! The ellipse that the nodes stand on.

use core::f64::consts::{FRAC_PI_2, TAU};
use std::sync::LazyLock;

use crate::shared::canvas::{Point, Rect, real};

/// An upright ellipse. Angles are measured from the right, clockwise.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ellipse {
    center: Point,
    half: Point,
}

/// How much higher than wide it gets at most.
const STEEPEST: f64 = 1.1;
/// The height is shared with the topmost node by all nodes below this, as the sine of their angle.
const UPPER: f64 = -0.5;
/// Its length is measured in so many steps.
const STEPS: usize = 240;

/// Sine and cosine at the end of each step: placing a crowd tries a hundred ellipses.
static CIRCLE: LazyLock<Vec<(f64, f64)>> = LazyLock::new(|| {
    let steps = 0..=STEPS as u64;
    steps.map(|step| angle(real(step)).sin_cos()).collect()
});

/// The angle after so many steps from the top.
fn angle(step: f64) -> f64 {
    -FRAC_PI_2 + TAU * step / real(STEPS as u64)
}

impl Ellipse {
    /// The largest one on `stage`, at most `flatness` times as wide as high, that keeps all of
    /// `around` on the stage: the angle of each node, the topmost first, and the box around it.
    pub(super) fn within(stage: Rect, around: &[(f64, Rect)], flatness: f64) -> Self {
        // A little less than the stage, so that rounding puts nothing over its edge.
        let (width, height) = (stage.width - 1.0, stage.height - 1.0);
        let mut half = Point::new(width / 2.0, height / 2.0);
        let top = around.first().map_or(0.0, |(_, first)| first.y);
        for (angle, own) in around {
            let (sin, cos) = angle.sin_cos();
            let outwards = if cos > 0.0 { own.right() } else { -own.x };
            if cos.abs() > 0.05 {
                half.x = half.x.min((width / 2.0 - outwards) / cos.abs());
            }
            if sin > UPPER {
                half.y = half.y.min((height + top - own.bottom()) / (sin + 1.0));
            }
        }
        half.y = half.y.min(half.x * STEEPEST).max(0.0);
        half.x = half.x.min(half.y * flatness).max(0.0);
        let (mut above, mut below) = (f64::INFINITY, f64::NEG_INFINITY);
        for (angle, own) in around {
            let y = half.y * angle.sin();
            above = above.min(y + own.y);
            below = below.max(y + own.bottom());
        }
        let center = Point::new(
            stage.x + stage.width / 2.0,
            stage.y + (stage.height - above - below) / 2.0,
        );
        Self { center, half }
    }

    /// A smaller and rounder one around the same centre.
    pub(super) fn inner(self) -> Self {
        const SHARE: f64 = 0.6;
        let y = self.half.y * SHARE;
        let half = Point::new((self.half.x * SHARE).min(y * 1.6), y);
        Self { half, ..self }
    }

    /// The point at `angle`.
    pub(super) fn at(self, angle: f64) -> Point {
        self.towards(angle.sin_cos())
    }

    fn towards(self, (sin, cos): (f64, f64)) -> Point {
        Point::new(
            self.center.x + self.half.x * cos,
            self.center.y + self.half.y * sin,
        )
    }

    /// The angles of `count` places from the top, clockwise, an equal arc apart.
    pub(super) fn equal_arcs(self, count: usize) -> Vec<f64> {
        let mut lengths = vec![0.0];
        let mut last = self.towards(CIRCLE[0]);
        for step in 1..=STEPS {
            let next = self.towards(CIRCLE[step]);
            lengths.push(lengths[step - 1] + last.distance(next));
            last = next;
        }
        let arc = lengths[STEPS] / real(count.max(1) as u64);
        let place = |i: usize| {
            let wanted = arc * real(i as u64);
            let step = lengths
                .partition_point(|length| *length <= wanted)
                .min(STEPS);
            let (before, after) = (lengths[step - 1], lengths[step]);
            let share = (wanted - before) / (after - before).max(1e-9);
            angle(real(step as u64 - 1) + share)
        };
        (0..count).map(place).collect()
    }
}
