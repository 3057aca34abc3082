//! Draws shapes, glyphs and text on a canvas.

use core::f64::consts::{FRAC_PI_2, TAU};

use super::context::{Caps, Context, Text};
use super::glyph::Layer;
use super::outline::{Segment, on_circle};
use super::{Align, Color, Dash, Extent, Font, GlyphKind, Mark, Palette, Point, Rect, Stroke};

/// The drawing API. A pen exists for the duration of one drawing.
#[derive(Debug)]
pub struct Pen<'a> {
    context: Context<'a>,
    palette: &'a Palette,
    extent: Extent,
    paper: Color,
}

impl<'a> Pen<'a> {
    /// `paper` is the background colour behind the canvas.
    pub(super) fn new(
        context: Context<'a>,
        palette: &'a Palette,
        extent: Extent,
        paper: Color,
    ) -> Self {
        Self {
            context,
            palette,
            extent,
            paper,
        }
    }

    /// Returns the palette.
    pub fn palette(&self) -> &'a Palette {
        self.palette
    }

    /// Returns the size of the canvas.
    pub fn extent(&self) -> Extent {
        self.extent
    }

    /// Draws the lines that `add` adds as a single path, which is much faster than drawing them one by one.
    pub fn lines(&mut self, stroke: Stroke, add: impl FnOnce(&mut Lines<'_, '_>)) {
        self.context.begin();
        let mut lines = Lines {
            context: &mut self.context,
            is_empty: true,
        };
        add(&mut lines);
        if !lines.is_empty {
            self.context.stroke(stroke, Caps::Flat);
        }
    }

    /// Draws a straight line.
    pub fn line(&mut self, stroke: Stroke, from: Point, to: Point) {
        self.trace_corners(&[from, to]);
        self.context.stroke(stroke, Caps::Flat);
    }

    /// Draws a straight line with round caps.
    pub fn round_line(&mut self, stroke: Stroke, from: Point, to: Point) {
        self.trace_corners(&[from, to]);
        self.context.stroke(stroke, Caps::Round);
    }

    /// Fills a rectangle.
    pub fn fill_rect(&mut self, rect: Rect, color: Color) {
        self.context.fill_rect(rect, color);
    }

    /// Outlines a rectangle.
    pub fn stroke_rect(&mut self, rect: Rect, stroke: Stroke) {
        self.stroke_polygon(&rect.corners(), stroke);
    }

    /// Fills a circle.
    pub fn fill_circle(&mut self, center: Point, radius: f64, color: Color) {
        self.context.begin();
        self.trace_arc(center, radius, 0.0, 1.0);
        self.context.fill(color);
    }

    /// Draws an arc around `center`, clockwise from 12 o'clock. `turns` is its fraction of a full circle.
    pub fn arc(&mut self, stroke: Stroke, center: Point, radius: f64, turns: f64) {
        self.context.begin();
        self.trace_arc(center, radius, 0.0, turns.min(1.0));
        self.context.stroke(stroke, Caps::Flat);
    }

    /// Adds an arc to the path. `from` and `to` are fractions of a full circle, clockwise from 12 o'clock.
    fn trace_arc(&mut self, center: Point, radius: f64, from: f64, to: f64) {
        let angle = |turns: f64| turns * TAU - FRAC_PI_2;
        self.context
            .arc(center, radius.max(0.0), angle(from), angle(to));
    }

    /// Fills a polygon.
    pub fn fill_polygon(&mut self, corners: &[Point], color: Color) {
        self.trace_corners(corners);
        self.context.fill(color);
    }

    /// Outlines a polygon.
    pub fn stroke_polygon(&mut self, corners: &[Point], stroke: Stroke) {
        self.trace_corners(corners);
        self.context.close();
        self.context.stroke(stroke, Caps::Flat);
    }

    fn trace_corners(&mut self, corners: &[Point]) {
        self.context.begin();
        for corner in corners {
            self.context.line_to(*corner);
        }
    }

    /// Fills a polygon with diagonal lines that are `spacing` apart.
    pub fn hatch(&mut self, corners: &[Point], spacing: f64, stroke: Stroke) {
        let area = visible_bounds(corners, self.extent);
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
        self.context.close();
        self.context.clip();
        draw(self);
        self.context.restore();
    }

    /// Draws a glyph.
    pub fn glyph(&mut self, kind: GlyphKind, mark: Mark) {
        for layer in kind.layers() {
            self.draw_layer(layer, mark);
        }
    }

    /// Draws only the bottom layer of a glyph, so that the caller can draw something else inside it.
    pub fn glyph_base(&mut self, kind: GlyphKind, mark: Mark) {
        if let Some(layer) = kind.layers().first() {
            self.draw_layer(layer, mark);
        }
    }

    fn draw_layer(&mut self, layer: &Layer, mark: Mark) {
        self.trace(layer.outline, mark);
        if let Some(color) = self.palette.ink(layer.fill, mark.term, self.paper) {
            self.context.fill(color.fade(mark.opacity));
        }
        if let Some(color) = self.palette.ink(layer.stroke, mark.term, self.paper) {
            let caps = match layer.dash {
                Dash::Sparse => Caps::Round,
                _ => Caps::Flat,
            };
            let stroke = Stroke::solid(color.fade(mark.opacity), layer.weight * mark.weight)
                .dashed(layer.dash);
            self.context.stroke(stroke, caps);
        }
    }

    /// Makes `outline` the current path, scaled, rotated and positioned as `mark` specifies.
    fn trace(&mut self, outline: &[Segment], mark: Mark) {
        let (sin, cos) = mark.angle.sin_cos();
        let transform = |x: f64, y: f64| {
            let (x, y) = (x * mark.radius * mark.stretch, y * mark.radius);
            Point::new(mark.at.x + x * cos - y * sin, mark.at.y + x * sin + y * cos)
        };
        self.context.begin();
        for segment in outline {
            match *segment {
                Segment::Move(x, y) => self.context.move_to(transform(x, y)),
                Segment::Line(x, y) => self.context.line_to(transform(x, y)),
                Segment::Curve([ax, ay, bx, by, x, y]) => {
                    self.context
                        .curve_to([transform(ax, ay), transform(bx, by), transform(x, y)]);
                }
                Segment::Arc(radius, from, to) => {
                    let start = on_circle(radius * mark.radius, from);
                    self.context.move_to(mark.at.moved(start, 1.0));
                    self.trace_arc(mark.at, radius * mark.radius, from, to);
                }
                Segment::Close => self.context.close(),
            }
        }
    }

    /// Draws a line of text with its baseline at `at`.
    pub fn text(&mut self, font: Font, align: Align, color: Color, at: Point, text: &str) {
        self.context.text(Text::plain(font, align, color, at, text));
    }

    /// Draws text with a halo in the background colour, which keeps it readable over lines.
    pub fn text_with_halo(
        &mut self,
        font: Font,
        align: Align,
        color: Color,
        at: Point,
        text: &str,
    ) {
        self.context.text(Text {
            halo: Some(Stroke::solid(self.paper, 4.0)),
            ..Text::plain(font, align, color, at, text)
        });
    }

    /// Calls `draw` with the coordinate system moved to `origin` and rotated by `angle`.
    pub fn turned(&mut self, origin: Point, angle: f64, draw: impl FnOnce(&mut Self)) {
        self.context.turn(origin, angle);
        draw(self);
        self.context.restore();
    }
}

/// Lines that share one path.
#[derive(Debug)]
pub struct Lines<'a, 'b> {
    context: &'a mut Context<'b>,
    is_empty: bool,
}

impl Lines<'_, '_> {
    /// Adds a straight line.
    pub fn add(&mut self, from: Point, to: Point) {
        self.is_empty = false;
        self.context.move_to(from);
        self.context.line_to(to);
    }
}

/// The part of a polygon's bounding box that lies on the canvas.
fn visible_bounds(corners: &[Point], extent: Extent) -> Rect {
    let (xs, ys) = (
        corners.iter().map(|corner| corner.x),
        corners.iter().map(|corner| corner.y),
    );
    let left = xs.clone().fold(f64::INFINITY, f64::min).max(0.0);
    let top = ys.clone().fold(f64::INFINITY, f64::min).max(0.0);
    let right = xs.fold(f64::NEG_INFINITY, f64::max).min(extent.width);
    let bottom = ys.fold(f64::NEG_INFINITY, f64::max).min(extent.height);
    Rect::new(left, top, right - left, bottom - top)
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
        assert_eq!(
            visible_bounds(&far, extent),
            Rect::new(0.0, 10.0, 100.0, 40.0)
        );
    }
}
