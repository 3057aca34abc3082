//! What a [`Pen`](super::Pen) draws on: a canvas, or the text of an SVG file.

use super::{Align, Color, Font, Point, Rect, Stroke};

/// How an open line ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Caps {
    /// At its point.
    #[default]
    Flat,
    /// With half a circle around it.
    Round,
}

/// A line of text.
#[derive(Clone, Copy, Debug)]
pub struct Text<'a> {
    /// What it says.
    pub words: &'a str,
    /// A point of its baseline.
    pub at: Point,
    /// Which of its parts lies there.
    pub align: Align,
    /// Its font.
    pub font: Font,
    /// Its colour.
    pub color: Color,
    /// A line around each letter, below all of them.
    pub halo: Option<Stroke>,
}

impl<'a> Text<'a> {
    /// Without a halo.
    pub const fn plain(font: Font, align: Align, color: Color, at: Point, words: &'a str) -> Self {
        Self {
            words,
            at,
            align,
            font,
            color,
            halo: None,
        }
    }
}

/// The part of the 2D context that the page uses. There is one path, which stays until the next begins.
pub trait Output: core::fmt::Debug {
    /// Empties the path.
    fn begin(&mut self);
    /// Starts a new piece of the path.
    fn move_to(&mut self, to: Point);
    /// Adds a straight line, or starts an empty path there.
    fn line_to(&mut self, to: Point);
    /// Adds a cubic Bézier curve: two control points and its end.
    fn curve_to(&mut self, points: [Point; 3]);
    /// Adds a clockwise arc of at most one turn, between two angles in radians from 3 o'clock.
    fn arc(&mut self, center: Point, radius: f64, from: f64, to: f64);
    /// Goes back to the start of the piece.
    fn close(&mut self);
    /// Fills the path.
    fn fill(&mut self, color: Color);
    /// Draws the path.
    fn stroke(&mut self, stroke: Stroke, caps: Caps);
    /// Fills a box.
    fn fill_rect(&mut self, rect: Rect, color: Color);
    /// Writes.
    fn text(&mut self, text: Text<'_>);
    /// Draws only inside the path, until [`Self::restore`].
    fn clip(&mut self);
    /// Moves the coordinates to `origin` and turns them by `angle`, until [`Self::restore`].
    fn turn(&mut self, origin: Point, angle: f64);
    /// Ends the last clip or turn.
    fn restore(&mut self);
}
