//! Files that the user drags over a page.

use wasm_bindgen::JsValue;
use web_sys::DragEvent;

/// Whether the user is dragging a file, rather than selected text.
pub fn carries_file(event: &DragEvent) -> bool {
    let types = event.data_transfer().map(|transfer| transfer.types());
    types.is_some_and(|types| types.includes(&JsValue::from_str("Files"), 0))
}
