//! Drawing on a canvas, with as few calls into the browser as it takes.
//!
//! A call from WebAssembly into the canvas is cheap, but a colour or a font crosses as a string,
//! and the canvas parses it again. A drawing that sets all its state before every line spends
//! most of its time there. So this remembers what is set and only says what changes.
//!
//! The canvas refuses only negative lengths and coordinates that are not finite, and then draws nothing.

use wasm_bindgen::JsValue;
use web_sys::CanvasRenderingContext2d;

use super::color::Css;
use super::{Align, Color, Dash, Extent, Font, Palette, Point, Rect, Stroke};

/// How an open line ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Caps {
    /// At its point.
    #[default]
    Flat,
    /// With half a circle around it.
    Round,
}

/// A line of text.
#[derive(Clone, Copy, Debug)]
pub(super) struct Text<'a> {
    /// What it says.
    pub(super) words: &'a str,
    /// A point of its baseline.
    pub(super) at: Point,
    /// Which of its parts lies there.
    pub(super) align: Align,
    /// Its font.
    pub(super) font: Font,
    /// Its colour.
    pub(super) color: Color,
    /// A line around each letter, below all of them.
    pub(super) halo: Option<Stroke>,
}

impl<'a> Text<'a> {
    /// Without a halo.
    pub(super) const fn plain(
        font: Font,
        align: Align,
        color: Color,
        at: Point,
        words: &'a str,
    ) -> Self {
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

/// A 2D context, for the time of one drawing. It has one path, which stays until the next begins.
#[derive(Debug)]
pub(super) struct Context<'a> {
    canvas: &'a CanvasRenderingContext2d,
    palette: &'a Palette,
    set: Settings,
    /// What the canvas goes back to at each `restore`.
    saved: Vec<Settings>,
}

/// What is known to be set.
#[derive(Clone, Copy, Debug, Default)]
struct Settings {
    fill: Option<Color>,
    stroke: Option<Color>,
    width: Option<f64>,
    dash: Option<Dash>,
    caps: Option<Caps>,
    font: Option<Font>,
    align: Option<Align>,
}

/// Notes a value, and returns whether it is another than before.
fn changes<T: Copy + PartialEq>(known: &mut Option<T>, value: T) -> bool {
    known.replace(value) != Some(value)
}

impl<'a> Context<'a> {
    /// Clears the canvas.
    pub(super) fn start(
        canvas: &'a CanvasRenderingContext2d,
        palette: &'a Palette,
        extent: Extent,
    ) -> Self {
        let _refused = canvas.set_transform(extent.scale, 0.0, 0.0, extent.scale, 0.0, 0.0);
        canvas.clear_rect(0.0, 0.0, extent.width + 1.0, extent.height + 1.0);
        canvas.set_line_join("round");
        Self {
            canvas,
            palette,
            set: Settings::default(),
            saved: Vec::new(),
        }
    }

    fn use_fill(&mut self, color: Color) {
        if changes(&mut self.set.fill, color) {
            self.canvas.set_fill_style_str(Css::new(color).as_str());
        }
    }

    fn use_stroke(&mut self, Stroke { color, width, dash }: Stroke, caps: Caps) {
        if changes(&mut self.set.stroke, color) {
            self.canvas.set_stroke_style_str(Css::new(color).as_str());
        }
        if changes(&mut self.set.width, width) {
            self.canvas.set_line_width(width);
        }
        if changes(&mut self.set.dash, dash) {
            let lengths = dash.pattern().iter().copied().map(JsValue::from_f64);
            let lengths: js_sys::Array = lengths.collect();
            let _refused = self.canvas.set_line_dash(&lengths);
        }
        if changes(&mut self.set.caps, caps) {
            self.canvas.set_line_cap(match caps {
                Caps::Flat => "butt",
                Caps::Round => "round",
            });
        }
    }

    fn save(&mut self) {
        self.canvas.save();
        self.saved.push(self.set);
    }

    pub(super) fn begin(&mut self) {
        self.canvas.begin_path();
    }

    pub(super) fn move_to(&mut self, to: Point) {
        self.canvas.move_to(to.x, to.y);
    }

    /// Adds a straight line, or starts an empty path there.
    pub(super) fn line_to(&mut self, to: Point) {
        self.canvas.line_to(to.x, to.y);
    }

    /// Adds a cubic Bézier curve: two control points and its end.
    pub(super) fn curve_to(&mut self, [a, b, to]: [Point; 3]) {
        self.canvas.bezier_curve_to(a.x, a.y, b.x, b.y, to.x, to.y);
    }

    /// Adds a clockwise arc of at most one turn, between two angles in radians from 3 o'clock.
    pub(super) fn arc(&mut self, center: Point, radius: f64, from: f64, to: f64) {
        let _refused = self.canvas.arc(center.x, center.y, radius, from, to);
    }

    pub(super) fn close(&mut self) {
        self.canvas.close_path();
    }

    pub(super) fn fill(&mut self, color: Color) {
        self.use_fill(color);
        self.canvas.fill();
    }

    pub(super) fn stroke(&mut self, stroke: Stroke, caps: Caps) {
        self.use_stroke(stroke, caps);
        self.canvas.stroke();
    }

    pub(super) fn fill_rect(&mut self, rect: Rect, color: Color) {
        self.use_fill(color);
        self.canvas
            .fill_rect(rect.x, rect.y, rect.width, rect.height);
    }

    pub(super) fn text(&mut self, text: Text<'_>) {
        let Text { words, at, .. } = text;
        if changes(&mut self.set.font, text.font) {
            self.canvas.set_font(self.palette.font(text.font));
        }
        if changes(&mut self.set.align, text.align) {
            self.canvas.set_text_align(match text.align {
                Align::Start => "start",
                Align::Middle => "center",
                Align::End => "end",
            });
        }
        if let Some(halo) = text.halo {
            self.use_stroke(halo, Caps::Flat);
            let _refused = self.canvas.stroke_text(words, at.x, at.y);
        }
        self.use_fill(text.color);
        let _refused = self.canvas.fill_text(words, at.x, at.y);
    }

    /// Draws only inside the path, until [`Self::restore`].
    pub(super) fn clip(&mut self) {
        self.save();
        self.canvas.clip();
    }

    /// Moves the coordinates to `origin` and turns them by `angle`, until [`Self::restore`].
    pub(super) fn turn(&mut self, origin: Point, angle: f64) {
        self.save();
        let (sin, cos) = angle.sin_cos();
        let _refused = self
            .canvas
            .transform(cos, sin, -sin, cos, origin.x, origin.y);
    }

    /// Ends the last clip or turn.
    pub(super) fn restore(&mut self) {
        self.canvas.restore();
        self.set = self.saved.pop().unwrap_or_default();
    }
}
