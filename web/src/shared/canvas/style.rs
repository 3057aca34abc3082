//! Drawing styles: fonts, text alignment, strokes, and the placement of a glyph.

use super::{Color, Dash, Point};

/// The fonts of the drawings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Font {
    /// The name inside a node.
    Name,
    /// The name inside a node, when there are many nodes.
    SmallName,
    /// The role beside a node.
    Role,
    /// Numbers under a role.
    Meta,
    /// Remarks and ticks: the smallest size.
    Small,
    /// The content of a message.
    Mono,
    /// The name of a lane.
    Lane,
    /// Text inside a band of the timeline.
    Inside,
}

impl Font {
    pub(super) const COUNT: usize = Self::ALL.len();
    pub(super) const ALL: [Self; 8] = [
        Self::Name,
        Self::SmallName,
        Self::Role,
        Self::Meta,
        Self::Small,
        Self::Mono,
        Self::Lane,
        Self::Inside,
    ];

    /// Returns the value for the canvas's `font` property. `ui` and `mono` are font families, and sizes are in drawing
    /// units.
    pub(super) fn css(self, ui: &str, mono: &str) -> String {
        match self {
            Self::Name => format!("650 15px {ui}"),
            Self::SmallName => format!("650 12px {ui}"),
            Self::Role => format!("650 13px {ui}"),
            Self::Meta => format!("400 12px {ui}"),
            Self::Small => format!("400 11px {ui}"),
            Self::Mono => format!("500 11px {mono}"),
            Self::Lane => format!("600 12px {ui}"),
            Self::Inside => format!("600 11px {mono}"),
        }
    }
}

/// Which part of a text is at its anchor point.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Align {
    /// Its start.
    #[default]
    Start,
    /// Its middle.
    Middle,
    /// Its end.
    End,
}

/// How a line is drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stroke {
    /// Its colour.
    pub color: Color,
    /// Its width.
    pub width: f64,
    /// Its dashes.
    pub dash: Dash,
}

impl Stroke {
    /// A solid line.
    pub const fn solid(color: Color, width: f64) -> Self {
        Self {
            color,
            width,
            dash: Dash::Solid,
        }
    }

    /// The same line, dashed.
    #[must_use]
    pub const fn dashed(self, dash: Dash) -> Self {
        Self { dash, ..self }
    }
}

/// Where and how a glyph is drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Mark {
    /// Its centre.
    pub at: Point,
    /// Its radius.
    pub radius: f64,
    /// Its rotation, in radians.
    pub angle: f64,
    /// The factor by which it is stretched along the direction of `angle`.
    pub stretch: f64,
    /// The factor by which its lines are thicker than in a legend.
    pub weight: f64,
    /// Its opacity, from 0 to 1.
    pub opacity: f64,
    /// The term that colours it.
    pub term: u64,
}

impl Mark {
    /// An upright glyph in the colours of `term`.
    pub const fn new(at: Point, radius: f64, term: u64) -> Self {
        Self {
            at,
            radius,
            angle: 0.0,
            stretch: 1.0,
            weight: 1.0,
            opacity: 1.0,
            term,
        }
    }
}
