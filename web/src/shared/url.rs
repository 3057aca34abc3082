//! Reads the parts of the page's URL that never change, and copies links. [`address`](super::address) keeps the rest.

use leptos::prelude::window;
use wasm_bindgen::JsValue;

/// Whether the URL has `?embed`. An embedded page shows only a play button, the stage and the timeline.
pub fn is_embedded() -> bool {
    let query = window().location().search().unwrap_or_default();
    query
        .trim_start_matches('?')
        .split('&')
        .any(|part| part == "embed" || part.starts_with("embed="))
}

/// The address of the full page, without a query or a fragment.
pub fn page() -> String {
    window()
        .location()
        .href()
        .unwrap_or_default()
        .split(['?', '#'])
        .next()
        .unwrap_or_default()
        .to_owned()
}

/// Copies text to the clipboard. Returns `false` if the browser has no clipboard or denies access.
pub async fn copy(text: &str) -> bool {
    let navigator = window().navigator();
    // Outside secure contexts, `navigator.clipboard` is undefined, although `web_sys` declares it as always present.
    let property = js_sys::Reflect::get(&navigator, &JsValue::from_str("clipboard"));
    if !property.is_ok_and(|clipboard| clipboard.is_object()) {
        return false;
    }
    js_sys::futures::JsFuture::from(navigator.clipboard().write_text(text))
        .await
        .is_ok()
}
