//! Shapes, glyphs and text, on a canvas. Lines of one kind go into one path, which a canvas draws much faster.

use core::f64::consts::{FRAC_PI_2, TAU};

use super::context::{Caps, Context, Text};
use super::glyph::Layer;
use super::outline::{Segment, on_circle};
use super::{Align, Color, Dash, Extent, Font, GlyphKind, Mark, Palette, Point, Rect, Stroke};

/// A pen, for the time of one drawing.
#[derive(Debug)]
pub struct Pen<'a> {
    output: Context<'a>,
    palette: &'a Palette,
    extent: Extent,
    paper: Color,
}

impl<'a> Pen<'a> {
    /// `paper` is the colour that lies below.
    pub(super) fn new(
        output: Context<'a>,
        palette: &'a Palette,
        extent: Extent,
        paper: Color,
    ) -> Self {
        Self {
            output,
            palette,
            extent,
            paper,
        }
    }

    /// The palette it draws with.
    pub fn palette(&self) -> &'a Palette {
        self.palette
    }

    /// The extent it draws on.
    pub fn extent(&self) -> Extent {
        self.extent
    }

    /// Draws all lines that `add` puts into one path.
    pub fn lines(&mut self, stroke: Stroke, add: impl FnOnce(&mut Lines<'_, '_>)) {
        self.output.begin();
        let mut lines = Lines {
            output: &mut self.output,
            empty: true,
        };
        add(&mut lines);
        if !lines.empty {
            self.output.stroke(stroke, Caps::Flat);
        }
    }

    /// One straight line.
    pub fn line(&mut self, stroke: Stroke, from: Point, to: Point) {
        self.trace_corners(&[from, to]);
        self.output.stroke(stroke, Caps::Flat);
    }

    /// One straight line with round ends.
    pub fn round_line(&mut self, stroke: Stroke, from: Point, to: Point) {
        self.trace_corners(&[from, to]);
        self.output.stroke(stroke, Caps::Round);
    }

    /// A filled box.
    pub fn fill_rect(&mut self, rect: Rect, color: Color) {
        self.output.fill_rect(rect, color);
    }

    /// The edge of a box.
    pub fn stroke_rect(&mut self, rect: Rect, stroke: Stroke) {
        self.stroke_polygon(&rect.corners(), stroke);
    }

    /// A filled circle.
    pub fn fill_circle(&mut self, center: Point, radius: f64, color: Color) {
        self.output.begin();
        self.trace_arc(center, radius, 0.0, 1.0);
        self.output.fill(color);
    }

    /// An arc around `center`, clockwise from 12 o'clock, of a share of the whole turn.
    pub fn arc(&mut self, stroke: Stroke, center: Point, radius: f64, turns: f64) {
        self.output.begin();
        self.trace_arc(center, radius, 0.0, turns.min(1.0));
        self.output.stroke(stroke, Caps::Flat);
    }

    /// `from` and `to` are turns from 12 o'clock.
    fn trace_arc(&mut self, center: Point, radius: f64, from: f64, to: f64) {
        let angle = |turns: f64| turns * TAU - FRAC_PI_2;
        self.output
            .arc(center, radius.max(0.0), angle(from), angle(to));
    }

    /// A filled polygon.
    pub fn fill_polygon(&mut self, corners: &[Point], color: Color) {
        self.trace_corners(corners);
        self.output.fill(color);
    }

    /// The edge of a polygon.
    pub fn stroke_polygon(&mut self, corners: &[Point], stroke: Stroke) {
        self.trace_corners(corners);
        self.output.close();
        self.output.stroke(stroke, Caps::Flat);
    }

    fn trace_corners(&mut self, corners: &[Point]) {
        self.output.begin();
        for corner in corners {
            self.output.line_to(*corner);
        }
    }

    /// Diagonal lines, `spacing` apart, inside a polygon.
    pub fn hatch(&mut self, corners: &[Point], spacing: f64, stroke: Stroke) {
        let area = bounds(corners, self.extent);
        if area.width <= 0.0 || area.height <= 0.0 {
            return;
        }
        self.clipped(corners, |pen| {
            let step = spacing * core::f64::consts::SQRT_2;
            // Lines start on a grid of the whole canvas, so that areas side by side match.
            let mut x = ((area.x - area.height) / step).floor() * step;
            pen.lines(stroke, |lines| {
                while x < area.right() {
                    lines.add(
                        Point::new(x, area.bottom()),
                        Point::new(x + area.height, area.y),
                    );
                    x += step;
                }
            });
        });
    }

    fn clipped(&mut self, corners: &[Point], draw: impl FnOnce(&mut Self)) {
        self.trace_corners(corners);
        self.output.close();
        self.output.clip();
        draw(self);
        self.output.restore();
    }

    /// A glyph.
    pub fn glyph(&mut self, kind: GlyphKind, mark: Mark) {
        for layer in kind.layers() {
            self.layer(layer, mark);
        }
    }

    /// Only the lowest outline of a glyph, for who puts something else inside.
    pub fn glyph_base(&mut self, kind: GlyphKind, mark: Mark) {
        if let Some(layer) = kind.layers().first() {
            self.layer(layer, mark);
        }
    }

    fn layer(&mut self, layer: &Layer, mark: Mark) {
        self.trace(layer.outline, mark);
        if let Some(color) = self.palette.ink(layer.fill, mark.term, self.paper) {
            self.output.fill(color.fade(mark.opacity));
        }
        if let Some(color) = self.palette.ink(layer.stroke, mark.term, self.paper) {
            let caps = match layer.dash {
                Dash::Sparse => Caps::Round,
                _ => Caps::Flat,
            };
            let stroke = Stroke::solid(color.fade(mark.opacity), layer.weight * mark.weight)
                .dashed(layer.dash);
            self.output.stroke(stroke, caps);
        }
    }

    fn trace(&mut self, outline: &[Segment], mark: Mark) {
        let (sin, cos) = mark.angle.sin_cos();
        let place = |x: f64, y: f64| {
            let (x, y) = (x * mark.radius * mark.stretch, y * mark.radius);
            Point::new(mark.at.x + x * cos - y * sin, mark.at.y + x * sin + y * cos)
        };
        self.output.begin();
        for segment in outline {
            match *segment {
                Segment::Move(x, y) => self.output.move_to(place(x, y)),
                Segment::Line(x, y) => self.output.line_to(place(x, y)),
                Segment::Curve([ax, ay, bx, by, x, y]) => {
                    self.output
                        .curve_to([place(ax, ay), place(bx, by), place(x, y)]);
                }
                Segment::Arc(radius, from, to) => {
                    let start = on_circle(radius * mark.radius, from);
                    self.output.move_to(mark.at.moved(start, 1.0));
                    self.trace_arc(mark.at, radius * mark.radius, from, to);
                }
                Segment::Close => self.output.close(),
            }
        }
    }

    /// A line of text with its baseline at `at`.
    pub fn text(&mut self, font: Font, align: Align, color: Color, at: Point, words: &str) {
        self.output.text(Text::plain(font, align, color, at, words));
    }

    /// The same on a halo of the paper, which keeps it readable over lines.
    pub fn haloed(&mut self, font: Font, align: Align, color: Color, at: Point, words: &str) {
        self.output.text(Text {
            halo: Some(Stroke::solid(self.paper, 4.0)),
            ..Text::plain(font, align, color, at, words)
        });
    }

    /// Draws in coordinates that are moved to `origin` and turned by `angle`.
    pub fn turned(&mut self, origin: Point, angle: f64, draw: impl FnOnce(&mut Self)) {
        self.output.turn(origin, angle);
        draw(self);
        self.output.restore();
    }
}

/// Lines that share one path.
#[derive(Debug)]
pub struct Lines<'a, 'b> {
    output: &'a mut Context<'b>,
    empty: bool,
}

impl Lines<'_, '_> {
    /// Adds a straight line.
    pub fn add(&mut self, from: Point, to: Point) {
        self.empty = false;
        self.output.move_to(from);
        self.output.line_to(to);
    }
}

/// The part of a polygon's bounding box that lies on the canvas.
fn bounds(corners: &[Point], extent: Extent) -> Rect {
    let least = |of: fn(&Point) -> f64| corners.iter().map(of).fold(f64::INFINITY, f64::min);
    let most = |of: fn(&Point) -> f64| corners.iter().map(of).fold(f64::NEG_INFINITY, f64::max);
    let (x, y) = (least(|p| p.x).max(0.0), least(|p| p.y).max(0.0));
    let right = most(|p| p.x).min(extent.width);
    Rect::new(x, y, right - x, most(|p| p.y).min(extent.height) - y)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bounds_stop_at_the_canvas() {
        let extent = Extent {
            width: 100.0,
            height: 50.0,
            scale: 1.0,
            unit: 1.0,
        };
        let far = [
            Point::new(-900.0, 10.0),
            Point::new(900.0, 20.0),
            Point::new(0.0, 900.0),
        ];
        assert_eq!(bounds(&far, extent), Rect::new(0.0, 10.0, 100.0, 40.0));
    }
}
