//! Wraps the 2D context of a canvas, and skips calls that would not change its state.
//!
//! A call from WebAssembly into the canvas is cheap, but a colour or a font is passed as a string, which the canvas
//! parses each time. A drawing that sets all state before every line spends most of its time on that. So [`Context`]
//! caches the state, and sets only the values that change.
//!
//! Errors from the canvas are ignored. It rejects only negative lengths and coordinates that are not finite, and then
//! draws nothing.

use wasm_bindgen::JsValue;
use web_sys::CanvasRenderingContext2d;

use super::color::Css;
use super::{Align, Color, Dash, Extent, Font, Palette, Point, Rect, Stroke};

/// How an open line ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Caps {
    /// Cut off at the end point.
    #[default]
    Flat,
    /// With a half circle around the end point.
    Round,
}

/// A line of text.
#[derive(Clone, Copy, Debug)]
pub(super) struct Text<'a> {
    /// The text to draw.
    pub(super) content: &'a str,
    /// The anchor point, on the baseline.
    pub(super) at: Point,
    /// Which part of the text is at the anchor point.
    pub(super) align: Align,
    /// Its font.
    pub(super) font: Font,
    /// Its colour.
    pub(super) color: Color,
    /// An outline that is drawn behind the letters.
    pub(super) halo: Option<Stroke>,
}

impl<'a> Text<'a> {
    /// Creates a text without a halo.
    pub(super) const fn plain(
        font: Font,
        align: Align,
        color: Color,
        at: Point,
        content: &'a str,
    ) -> Self {
        Self {
            content,
            at,
            align,
            font,
            color,
            halo: None,
        }
    }
}

/// A 2D context for the duration of one drawing. Its current path lasts until the next [`Self::begin`].
#[derive(Debug)]
pub(super) struct Context<'a> {
    canvas: &'a CanvasRenderingContext2d,
    palette: &'a Palette,
    current: Settings,
    /// The stack of settings that `restore` returns to.
    saved: Vec<Settings>,
}

/// The cached state of the canvas. `None` means that the value is unknown.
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

/// Stores `value` in the cache, and returns whether it differs from the cached one.
fn update_cache<T: Copy + PartialEq>(cached: &mut Option<T>, value: T) -> bool {
    cached.replace(value) != Some(value)
}

impl<'a> Context<'a> {
    /// Starts a drawing: sets the scale and clears the canvas.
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
            current: Settings::default(),
            saved: Vec::new(),
        }
    }

    fn set_fill(&mut self, color: Color) {
        if update_cache(&mut self.current.fill, color) {
            self.canvas.set_fill_style_str(Css::new(color).as_str());
        }
    }

    fn set_stroke(&mut self, Stroke { color, width, dash }: Stroke, caps: Caps) {
        if update_cache(&mut self.current.stroke, color) {
            self.canvas.set_stroke_style_str(Css::new(color).as_str());
        }
        if update_cache(&mut self.current.width, width) {
            self.canvas.set_line_width(width);
        }
        if update_cache(&mut self.current.dash, dash) {
            let lengths = dash.pattern().iter().copied().map(JsValue::from_f64);
            let lengths: js_sys::Array = lengths.collect();
            let _refused = self.canvas.set_line_dash(&lengths);
        }
        if update_cache(&mut self.current.caps, caps) {
            self.canvas.set_line_cap(match caps {
                Caps::Flat => "butt",
                Caps::Round => "round",
            });
        }
    }

    fn save(&mut self) {
        self.canvas.save();
        self.saved.push(self.current);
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
        self.set_fill(color);
        self.canvas.fill();
    }

    pub(super) fn stroke(&mut self, stroke: Stroke, caps: Caps) {
        self.set_stroke(stroke, caps);
        self.canvas.stroke();
    }

    pub(super) fn fill_rect(&mut self, rect: Rect, color: Color) {
        self.set_fill(color);
        self.canvas
            .fill_rect(rect.x, rect.y, rect.width, rect.height);
    }

    pub(super) fn text(&mut self, text: Text<'_>) {
        let Text { content, at, .. } = text;
        if update_cache(&mut self.current.font, text.font) {
            self.canvas.set_font(self.palette.font(text.font));
        }
        if update_cache(&mut self.current.align, text.align) {
            self.canvas.set_text_align(match text.align {
                Align::Start => "start",
                Align::Middle => "center",
                Align::End => "end",
            });
        }
        if let Some(halo) = text.halo {
            self.set_stroke(halo, Caps::Flat);
            let _refused = self.canvas.stroke_text(content, at.x, at.y);
        }
        self.set_fill(text.color);
        let _refused = self.canvas.fill_text(content, at.x, at.y);
    }

    /// Draws only inside the path, until [`Self::restore`].
    pub(super) fn clip(&mut self) {
        self.save();
        self.canvas.clip();
    }

    /// Moves the coordinate system to `origin` and rotates it by `angle`, until [`Self::restore`].
    pub(super) fn turn(&mut self, origin: Point, angle: f64) {
        self.save();
        let (sin, cos) = angle.sin_cos();
        let _refused = self
            .canvas
            .transform(cos, sin, -sin, cos, origin.x, origin.y);
    }

    /// Undoes the last [`Self::clip`] or [`Self::turn`].
    pub(super) fn restore(&mut self) {
        self.canvas.restore();
        self.current = self.saved.pop().unwrap_or_default();
    }
}
