//! The stage and the timeline as files: all canvases of one of them laid over each other.

use std::cell::RefCell;
use std::rc::Rc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, CanvasRenderingContext2d, Element, HtmlCanvasElement};

use crate::canvas::svg::{self, Svg};
use crate::canvas::{Color, Drawing, Palette, Point, Rect, redraw_for};
use crate::notice::Notice;
use crate::state::LabState;
use crate::{download, format};

/// The canvases of a part of the page.
struct Picture {
    /// In pixels of the page.
    frame: Rect,
    paper: Color,
    /// The lowest first, each with its place in the frame.
    layers: Vec<(HtmlCanvasElement, Rect)>,
}

/// Saves `stage` or `timeline`, with `.svg` or `.png`.
pub fn save(state: LabState, file: String) {
    let (part, kind) = file.split_once('.').unwrap_or_default();
    if part == "stage" && save_html(state, &file) {
        return;
    }
    let Some(picture) = Picture::of(part) else {
        let title = format!("The {part} cannot be saved while it shows a table.");
        let notice = Notice::error(title, "Turn off Table, then save again.");
        return state.notice.set(Some(notice));
    };
    if kind == "svg" {
        let (title, part) = (title(state), part.to_owned());
        spawn_local(async move { download::text(&file, &picture.svg(part, &title).await) });
        return;
    }
    let take = move |png: Option<Blob>| {
        let Some(png) = png else {
            let notice = Notice::error(
                "The browser could not create a PNG.",
                "Save the image as SVG instead.",
            );
            return state.notice.set(Some(notice));
        };
        download::blob(&file, &png);
    };
    // The browser compresses it while the page goes on.
    let take = Closure::once_into_js(take).unchecked_into();
    if picture.flat().and_then(|flat| flat.to_blob(&take)).is_err() {
        let _ = take.call1(&JsValue::NULL, &JsValue::NULL);
    }
}

fn title(state: LabState) -> String {
    let (run, now) = (state.run.read_untracked(), state.frame.read_untracked().now);
    format!("{} at {}", run.name, format::moment(now, run.end))
}

#[wasm_bindgen]
extern "C" {
    /// See `web/element-image.js`.
    #[wasm_bindgen(js_name = quorateImageOf)]
    fn image_of(element: &Element) -> js_sys::Promise;
}

/// Saves the stage if it is made of elements instead of canvases. Returns whether it is.
fn save_html(state: LabState, file: &str) -> bool {
    let Ok(Some(element)) = document().query_selector(".stage-html") else {
        return false;
    };
    let file = file.to_owned();
    let image = js_sys::futures::JsFuture::from(image_of(&element));
    spawn_local(async move {
        if let Ok(image) = image.await {
            download::blob(&file, &image.unchecked_into());
        } else {
            let detail = "Take a screenshot instead.";
            state.notice.set(Some(Notice::error(
                "The browser could not create the image.",
                detail,
            )));
        }
    });
    true
}

impl Picture {
    fn of(part: &str) -> Option<Self> {
        let element = document().query_selector(&format!(".{part}-canvas"));
        let element = element.ok()??;
        let (frame, palette) = (place(&element), Palette::read()?);
        let all = element.query_selector_all("canvas.layer").ok()?;
        let layers = (0..all.length()).filter_map(|index| {
            let layer: HtmlCanvasElement = all.item(index)?.unchecked_into();
            let mut place = place(&layer);
            (place.x, place.y) = (place.x - frame.x, place.y - frame.y);
            // A narrow page has no diagram.
            (place.width > 0.0).then_some((layer, place))
        });
        let is_stage = part == "stage";
        Some(Self {
            frame,
            paper: if is_stage {
                palette.page
            } else {
                palette.surface
            },
            layers: layers.collect(),
        })
    }

    async fn svg(self, name: String, title: &str) -> String {
        let written = Rc::new(RefCell::new(vec![String::new(); self.layers.len()]));
        let (layers, kept) = (self.layers, Rc::clone(&written));
        let write = move |canvas: &HtmlCanvasElement, drawing: Drawing<'_>| {
            let Some(index) = layers.iter().position(|(layer, _)| layer == canvas) else {
                return;
            };
            let (name, place) = (format!("{name}-{index}"), layers[index].1);
            let corner = Point::new(place.x, place.y);
            let mut layer = Svg::new(drawing.palette, &name, corner, drawing.extent);
            drawing.onto(&mut layer);
            kept.borrow_mut()[index] = layer.finish();
        };
        redraw_for(Box::new(write)).await;
        let (Rect { width, height, .. }, layers) = (self.frame, written.take().concat());
        svg::document(width, height, title, self.paper, &layers)
    }

    /// One canvas that has all layers.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the size of a window"
    )]
    fn flat(&self) -> Result<HtmlCanvasElement, JsValue> {
        let density = window().device_pixel_ratio();
        let pixels = |length: f64| (length * density).round();
        let (width, height) = (pixels(self.frame.width), pixels(self.frame.height));
        let flat: HtmlCanvasElement = document().create_element("canvas")?.unchecked_into();
        flat.set_width(width as u32);
        flat.set_height(height as u32);
        let context = flat.get_context("2d")?.ok_or(JsValue::NULL)?;
        let context: CanvasRenderingContext2d = context.unchecked_into();
        context.set_fill_style_str(&self.paper.to_string());
        context.fill_rect(0.0, 0.0, width, height);
        for (layer, at) in &self.layers {
            context.draw_image_with_html_canvas_element(layer, pixels(at.x), pixels(at.y))?;
        }
        Ok(flat)
    }
}

fn place(element: &Element) -> Rect {
    let place = element.get_bounding_client_rect();
    // A canvas has whole pixels, and the PNG and the SVG must put it at the same one.
    Rect::new(
        place.left().round(),
        place.top().round(),
        place.width().round(),
        place.height().round(),
    )
}
