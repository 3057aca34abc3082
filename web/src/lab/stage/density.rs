//! How much is written beside a node, and where it starts.

use crate::shared::canvas::{Align, Point, Rect};

/// How much is written beside a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Density {
    /// Role, numbers and a remark, above or below the node. This leaves the width of a high stage to the ring.
    Stacked,
    /// Role, numbers and a remark, beside the node.
    Full,
    /// Role and numbers.
    Brief,
    /// Two short lines under the node; beside the one at the top.
    Narrow,
    /// The same lines, outside the ring.
    Terse,
    /// The term.
    Bare,
    /// Nothing.
    Silent,
}

/// The radius of a node.
#[derive(Clone, Copy, Debug)]
pub(super) struct Radii {
    /// At least this.
    pub(super) least: f64,
    /// At most this.
    pub(super) most: f64,
    /// In between, this share of the height of the stage.
    pub(super) share: f64,
}

/// The height of letters above their baseline.
const ASCENT: f64 = 11.0;

impl Density {
    /// All under which something is written, the most first.
    pub(super) const WRITTEN: [Self; 5] = [
        Self::Full,
        Self::Brief,
        Self::Narrow,
        Self::Terse,
        Self::Bare,
    ];

    /// How large nodes are.
    pub(super) const fn radii(self) -> Radii {
        let (least, most, share) = match self {
            Self::Stacked => (26.0, 36.0, 0.066),
            Self::Full => (20.0, 42.0, 0.072),
            Self::Brief => (18.0, 32.0, 0.06),
            Self::Narrow => (16.0, 24.0, 0.062),
            Self::Terse => (14.0, 24.0, 0.055),
            Self::Bare => (10.0, 18.0, 0.05),
            Self::Silent => (4.0, 16.0, 0.04),
        };
        Radii { least, most, share }
    }

    /// How far outside a node its timer ends and a click still means the node.
    pub(super) const fn margin(self) -> f64 {
        match self {
            Self::Stacked | Self::Full | Self::Brief | Self::Narrow => 16.0,
            Self::Terse => 11.0,
            Self::Bare => 8.0,
            Self::Silent => 3.0,
        }
    }

    /// Width and height of what is written, as wide as the longest words that are usual.
    pub(super) const fn size(self) -> (f64, f64) {
        match self {
            Self::Stacked | Self::Full => (150.0, 47.0),
            Self::Brief => (128.0, 32.0),
            Self::Narrow => (86.0, 27.0),
            Self::Terse => (54.0, 26.0),
            Self::Bare => (38.0, 12.0),
            Self::Silent => (0.0, 0.0),
        }
    }

    /// Where the first line beside a node at the origin starts, on the outer side of the ring, and
    /// which end of the lines lies there.
    pub(super) fn label(self, angle: f64, radius: f64) -> (Point, Align) {
        let (sin, cos) = angle.sin_cos();
        let sideways = |gap: f64, drop: f64| {
            if cos > -0.05 {
                (Point::new(radius + gap, drop), Align::Start)
            } else {
                (Point::new(-radius - gap, drop), Align::End)
            }
        };
        let upright = |above: f64, below: f64| {
            let drop = if sin < 0.0 {
                -radius - above
            } else {
                radius + below
            };
            (Point::new(0.0, drop), Align::Middle)
        };
        match self {
            Self::Stacked if sin < -0.95 => sideways(24.0, -14.0),
            Self::Stacked => upright(53.0, 30.0),
            // At the top the lines start as high as the node, out of the way of the next one.
            Self::Full if sin < -0.95 => sideways(24.0, ASCENT - radius - self.margin()),
            Self::Full => sideways(24.0, -14.0),
            Self::Brief if cos.abs() < 0.25 => upright(38.0, 28.0),
            Self::Brief => sideways(20.0, -2.0),
            Self::Narrow if sin < -0.95 => sideways(18.0, -10.0),
            Self::Narrow => (Point::new(0.0, radius + 28.0), Align::Middle),
            Self::Terse if cos.abs() < 0.8 => upright(28.0, 24.0),
            Self::Terse => sideways(14.0, -2.0),
            Self::Bare if cos.abs() < 0.8 => upright(11.0, 19.0),
            Self::Bare | Self::Silent => sideways(11.0, 4.0),
        }
    }

    /// What is written covers this, if its first line starts at `label`.
    pub(super) fn label_box(self, label: Point, align: Align) -> Rect {
        let (width, height) = self.size();
        let x = match align {
            Align::Start => label.x,
            Align::Middle => label.x - width / 2.0,
            Align::End => label.x - width,
        };
        Rect::new(x, label.y - ASCENT, width, height)
    }

    /// The box around a node at the origin and what is written beside it.
    pub(super) fn surroundings(self, angle: f64, radius: f64) -> Rect {
        let (label, align) = self.label(angle, radius);
        let words = self.label_box(label, align);
        let body = Rect::around(Point::default(), radius + self.margin());
        let (x, y) = (words.x.min(body.x), words.y.min(body.y));
        let (right, bottom) = (
            words.right().max(body.right()),
            words.bottom().max(body.bottom()),
        );
        Rect::new(x, y, right - x, bottom - y)
    }
}
