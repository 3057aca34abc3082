//! One canvas and its 2D context.

use std::cell::RefCell;

use leptos::html::Canvas;
use leptos::prelude::*;
use leptos::task::tick;
use wasm_bindgen::JsCast as _;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use super::context::Context;
use super::{Color, Extent, Output, Palette, Pen};

/// What one canvas shows.
#[derive(Clone, Copy)]
#[expect(missing_debug_implementations, reason = "it is a closure")]
pub struct Drawing<'a> {
    /// Its colours and fonts.
    pub palette: &'a Palette,
    /// Its size.
    pub extent: Extent,
    /// The colour that lies below.
    pub paper: Color,
    draw: &'a dyn Fn(&mut Pen<'_>),
}

impl Drawing<'_> {
    /// Draws it.
    pub fn onto(&self, output: &mut dyn Output) {
        (self.draw)(&mut Pen::new(output, self.palette, self.extent, self.paper));
    }
}

/// Is given what is drawn on each canvas.
type Reader = Box<dyn FnMut(&HtmlCanvasElement, Drawing<'_>)>;

thread_local! {
    static READER: RefCell<Option<Reader>> = RefCell::default();
    static REDRAW: ArcTrigger = ArcTrigger::new();
}

/// Has all sheets drawn again, and gives each drawing to `reader`, too. A canvas itself keeps only pixels.
pub async fn redraw_for(reader: Reader) {
    READER.set(Some(reader));
    REDRAW.with(ArcTrigger::notify);
    tick().await;
    READER.set(None);
}

/// A canvas that is drawn in units of a sixteenth of a rem.
#[derive(Debug)]
struct Surface {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
}

impl Surface {
    /// Takes over `canvas`. `None` if the browser has no 2D context to give.
    fn new(canvas: HtmlCanvasElement) -> Option<Self> {
        let context = canvas.get_context("2d").ok()??.dyn_into().ok()?;
        Some(Self { canvas, context })
    }

    /// Gives the canvas the pixels for `extent`; free if it has them.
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

/// A canvas of a component, which takes its context when it is first drawn on.
#[derive(Clone, Copy, Debug)]
pub struct Sheet {
    node: NodeRef<Canvas>,
    surface: StoredValue<Option<Surface>, LocalStorage>,
}

impl Sheet {
    /// A sheet for the canvas that will carry its [`node`](Self::node).
    pub fn new() -> Self {
        Self {
            node: NodeRef::new(),
            surface: StoredValue::new_local(None),
        }
    }

    /// The reference the canvas element has to carry.
    pub fn node(&self) -> NodeRef<Canvas> {
        self.node
    }

    /// Clears the canvas and draws on it. `paper` is the colour that lies below.
    ///
    /// Inside an effect this tracks the canvas, so the first drawing happens once it is there.
    pub fn draw(
        &self,
        palette: &Palette,
        extent: Extent,
        paper: Color,
        draw: &dyn Fn(&mut Pen<'_>),
    ) {
        REDRAW.with(ArcTrigger::track);
        let Some(canvas) = self.node.get() else {
            return;
        };
        let drawing = Drawing {
            palette,
            extent,
            paper,
            draw,
        };
        READER.with_borrow_mut(|reader| reader.as_mut().map(|read| read(&canvas, drawing)));
        self.surface.update_value(|surface| {
            if surface.is_none() {
                *surface = Surface::new(canvas);
            }
            if let Some(surface) = surface {
                surface.fit(extent);
                drawing.onto(&mut Context::start(&surface.context, palette, extent));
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
