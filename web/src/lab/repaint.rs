//! Repaints the canvases when the theme, the root font size or the pixel density changes.

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use crate::lab::state::LabState;
use crate::lab::turns;

/// Watches the system's theme and the page's scale for the lifetime of the page.
pub fn watch(state: LabState) {
    if let Ok(Some(query)) = window().match_media("(prefers-color-scheme: dark)") {
        let listener = Closure::<dyn Fn()>::new(move || request(state));
        query.set_onchange(Some(listener.as_ref().unchecked_ref()));
        listener.forget();
    }
    let metrics = StoredValue::new(page_metrics());
    window_event_listener(ev::resize, move |_| {
        let current = page_metrics();
        if metrics.get_value() != current {
            metrics.set_value(current);
            request(state);
        }
    });
}

/// Queues a repaint of the canvases. It waits for a later frame, because the browser must first repaint the whole page.
pub fn request(state: LabState) {
    turns::take(move || state.theme_epoch.try_update(|epoch| *epoch += 1).is_some());
}

/// The values that determine the scale of a canvas, apart from its own size.
#[derive(Clone, PartialEq)]
struct PageMetrics {
    root_font_size: String,
    pixel_ratio: f64,
}

fn page_metrics() -> PageMetrics {
    let root = document().document_element();
    let style = root.and_then(|root| window().get_computed_style(&root).ok().flatten());
    let font_size = style.and_then(|style| style.get_property_value("font-size").ok());
    PageMetrics {
        root_font_size: font_size.unwrap_or_default(),
        pixel_ratio: window().device_pixel_ratio(),
    }
}
