//! Connects a component's `<canvas>` element to a [`Pen`].

use leptos::html::Canvas;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use super::context::Context;
use super::{Color, Extent, Palette, Pen};

/// A canvas element and its 2D context.
#[derive(Debug)]
struct Surface {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
}

impl Surface {
    /// Returns `None` if the browser provides no 2D context.
    fn new(canvas: HtmlCanvasElement) -> Option<Self> {
        let context = canvas.get_context("2d").ok()??.dyn_into().ok()?;
        Some(Self { canvas, context })
    }

    /// Resizes the canvas's pixel buffer to match `extent`.
    ///
    /// Setting the size of a canvas clears it and resets its state even when nothing changes, so
    /// it is only set when it has to be.
    fn fit(&self, extent: Extent) {
        let width = pixels(extent.width * extent.scale);
        let height = pixels(extent.height * extent.scale);
        if self.canvas.width() != width || self.canvas.height() != height {
            self.canvas.set_width(width);
            self.canvas.set_height(height);
        }
    }
}

/// A component's canvas. It acquires its 2D context when it is first drawn on.
#[derive(Clone, Copy, Debug)]
pub struct Sheet {
    node: NodeRef<Canvas>,
    surface: StoredValue<Option<Surface>, LocalStorage>,
}

impl Sheet {
    /// Creates a sheet. Attach [`node`](Self::node) to a `<canvas>` element before drawing.
    pub fn new() -> Self {
        Self {
            node: NodeRef::new(),
            surface: StoredValue::new_local(None),
        }
    }

    /// Returns the value for the canvas element's `node_ref` attribute.
    pub fn node(&self) -> NodeRef<Canvas> {
        self.node
    }

    /// Clears the canvas and calls `draw`. `paper` is the background colour behind the canvas.
    ///
    /// Inside an effect, this tracks the element, so the effect runs again once the canvas is mounted.
    pub fn draw(
        &self,
        palette: &Palette,
        extent: Extent,
        paper: Color,
        draw: &dyn Fn(&mut Pen<'_>),
    ) {
        let Some(canvas) = self.node.get() else {
            return;
        };
        self.surface.update_value(|surface| {
            if surface.is_none() {
                *surface = Surface::new(canvas);
            }
            if let Some(surface) = surface {
                surface.fit(extent);
                let context = Context::start(&surface.context, palette, extent);
                draw(&mut Pen::new(context, palette, extent, paper));
            }
        });
    }
}

impl Default for Sheet {
    fn default() -> Self {
        Self::new()
    }
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "clamped to 1..=16384"
)]
fn pixels(length: f64) -> u32 {
    length.round().clamp(1.0, 16_384.0) as u32
}
