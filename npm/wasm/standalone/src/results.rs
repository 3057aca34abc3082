//! The functions of `npm/src/sets/standalone-results.js`, which build updates and merge reports as plain objects.

use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(raw_module = "./sets/standalone-results.js")]
extern "C" {
    #[wasm_bindgen(js_name = newReport)]
    pub(crate) fn new_report(
        added: &JsValue,
        removed: &JsValue,
        inserted: &JsValue,
        killed: &JsValue,
        new_events: f64,
        pruned: usize,
    ) -> JsValue;
    #[wasm_bindgen(js_name = newCounts)]
    pub(crate) fn new_counts(new_events: f64, pruned: usize) -> JsValue;
    #[wasm_bindgen(js_name = newUpdate)]
    pub(crate) fn new_update(is_full: bool, events: f64, bytes: &[u8]) -> JsValue;
}
