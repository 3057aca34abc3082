//! Reads the parts of the page's URL that never change, and copies links. [`address`](super::address) keeps the rest.

use js_sys::futures::JsFuture;
use js_sys::{Array, Object, Promise, Reflect};
use leptos::prelude::window;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    type ClipboardItem;

    #[wasm_bindgen(constructor, catch)]
    fn new(data_by_type: &Object) -> Result<ClipboardItem, JsValue>;

    #[wasm_bindgen(js_namespace = ["navigator", "clipboard"], js_name = write, catch)]
    fn write_to_clipboard(items: &Array) -> Result<Promise, JsValue>;
}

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
    copy_promised(&JsValue::from_str(text)).await
}

/// Like [`copy`], for a string or a promise of one. Safari allows a write only during a click, so start it before the
/// text is known.
pub async fn copy_promised(text: &JsValue) -> bool {
    // Outside secure contexts, these calls throw, because neither the class nor the clipboard exists.
    let start = || {
        let data = Object::new();
        Reflect::set(&data, &"text/plain".into(), text)?;
        let item = ClipboardItem::new(&data)?;
        write_to_clipboard(&Array::of1(&item))
    };
    match start() {
        Ok(written) => JsFuture::from(written).await.is_ok(),
        Err(_) => false,
    }
}
