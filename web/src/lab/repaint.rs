//! Repaints the canvases when the theme, the root font size or the pixel density changes.

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use crate::lab::state::LabState;
use crate::lab::turns;

/// Follows the system's theme and the root font size as long as the page lives.
pub fn watch(state: LabState) {
    if let Ok(Some(query)) = window().match_media("(prefers-color-scheme: dark)") {
        let listener = Closure::<dyn Fn()>::new(move || request(state));
        query.set_onchange(Some(listener.as_ref().unchecked_ref()));
        listener.forget();
    }
    let metrics = StoredValue::new(page_metrics());
    window_event_listener(ev::resize, move |_| {
        let now = page_metrics();
        if metrics.get_value() != now {
            metrics.set_value(now);
            request(state);
        }
    });
}

/// Repaints the canvases in a later turn, because the browser must first repaint the whole page.
pub fn request(state: LabState) {
    turns::take(move || state.theme_epoch.try_update(|epoch| *epoch += 1).is_some());
}

/// What canvases scale by, beside their own size: the root font size and the pixel density.
fn page_metrics() -> (String, f64) {
    let root = document().document_element();
    let style = root.and_then(|root| window().get_computed_style(&root).ok().flatten());
    let font_size = style.and_then(|style| style.get_property_value("font-size").ok());
    (font_size.unwrap_or_default(), window().device_pixel_ratio())
}
