//! The levels of detail of a node's label on the ring, with the size and position of the label at each level.

use crate::shared::canvas::{Align, Point, Rect};

/// How much text a node's label has. The variants go from the most text to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Density {
    /// The role, the term and a remark, above or below the node. On a tall stage, the ring can then use the full width.
    Stacked,
    /// The role, the term and a remark, beside the node.
    Full,
    /// The role and the term.
    Brief,
    /// Two short lines below the node. The top node has them beside it.
    Narrow,
    /// The same two lines, on the outer side of the ring.
    Terse,
    /// Only the term.
    Bare,
    /// No label.
    Silent,
}

/// The limits of a node's radius.
#[derive(Clone, Copy, Debug)]
pub(super) struct Radii {
    /// The smallest radius.
    pub(super) min: f64,
    /// The largest radius.
    pub(super) max: f64,
    /// The preferred radius, as a fraction of the stage's height.
    pub(super) height_fraction: f64,
}

/// The height of letters above their baseline.
const ASCENT: f64 = 11.0;

impl Density {
    /// The densities that have a label and suit a stage of any shape, from the most text to the least.
    pub(super) const WITH_LABELS: [Self; 5] = [
        Self::Full,
        Self::Brief,
        Self::Narrow,
        Self::Terse,
        Self::Bare,
    ];

    /// The limits of a node's radius at this density.
    pub(super) const fn radii(self) -> Radii {
        let (min, max, height_fraction) = match self {
            Self::Stacked => (26.0, 36.0, 0.066),
            Self::Full => (20.0, 42.0, 0.072),
            Self::Brief => (18.0, 32.0, 0.06),
            Self::Narrow => (16.0, 24.0, 0.062),
            Self::Terse => (14.0, 24.0, 0.055),
            Self::Bare => (10.0, 18.0, 0.05),
            Self::Silent => (4.0, 16.0, 0.04),
        };
        Radii {
            min,
            max,
            height_fraction,
        }
    }

    /// The space around a node that holds its election timer. A click in this space also selects the node.
    pub(super) const fn margin(self) -> f64 {
        match self {
            Self::Stacked | Self::Full | Self::Brief | Self::Narrow => 16.0,
            Self::Terse => 11.0,
            Self::Bare => 8.0,
            Self::Silent => 3.0,
        }
    }

    /// The width and height of a label. The width fits the longest text that commonly occurs.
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

    /// The anchor and the alignment of the label's first line, relative to the node's centre.
    ///
    /// `angle` is the node's position on the ring, clockwise from the right.
    pub(super) fn label(self, angle: f64, radius: f64) -> (Point, Align) {
        let (sin, cos) = angle.sin_cos();
        let is_top_node = sin < -0.95;
        let is_on_right_half = cos > -0.05;
        let is_on_upper_half = sin < 0.0;
        let beside = |gap: f64, y: f64| {
            if is_on_right_half {
                (Point::new(radius + gap, y), Align::Start)
            } else {
                (Point::new(-radius - gap, y), Align::End)
            }
        };
        let above_or_below = |gap_above: f64, gap_below: f64| {
            let y = if is_on_upper_half {
                -radius - gap_above
            } else {
                radius + gap_below
            };
            (Point::new(0.0, y), Align::Middle)
        };
        // The smaller `cos.abs()` is, the nearer the node is to the top or the bottom of the ring.
        match self {
            Self::Stacked if is_top_node => beside(24.0, -14.0),
            Self::Stacked => above_or_below(53.0, 30.0),
            // The top node's label starts level with the node's upper edge, to stay clear of the next node.
            Self::Full if is_top_node => beside(24.0, ASCENT - radius - self.margin()),
            Self::Full => beside(24.0, -14.0),
            Self::Brief if cos.abs() < 0.25 => above_or_below(38.0, 28.0),
            Self::Brief => beside(20.0, -2.0),
            Self::Narrow if is_top_node => beside(18.0, -10.0),
            Self::Narrow => (Point::new(0.0, radius + 28.0), Align::Middle),
            Self::Terse if cos.abs() < 0.8 => above_or_below(28.0, 24.0),
            Self::Terse => beside(14.0, -2.0),
            Self::Bare if cos.abs() < 0.8 => above_or_below(11.0, 19.0),
            Self::Bare | Self::Silent => beside(11.0, 4.0),
        }
    }

    /// The rectangle that a label covers if its first line is anchored at `label`.
    pub(super) fn label_box(self, label: Point, align: Align) -> Rect {
        let (width, height) = self.size();
        let x = match align {
            Align::Start => label.x,
            Align::Middle => label.x - width / 2.0,
            Align::End => label.x - width,
        };
        Rect::new(x, label.y - ASCENT, width, height)
    }

    /// The rectangle that encloses a node and its label, relative to the node's centre.
    pub(super) fn bounding_box(self, angle: f64, radius: f64) -> Rect {
        let (label, align) = self.label(angle, radius);
        let text = self.label_box(label, align);
        let body = Rect::around(Point::default(), radius + self.margin());
        let (x, y) = (text.x.min(body.x), text.y.min(body.y));
        let (right, bottom) = (
            text.right().max(body.right()),
            text.bottom().max(body.bottom()),
        );
        Rect::new(x, y, right - x, bottom - y)
    }
}
