//! Reading a saved document before it is loaded.

use quorate_doc::doc::Preview;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::address::read_place;
use super::json::show;

/// See `documents/doc/deferred.js`.
#[wasm_bindgen]
#[derive(Debug)]
pub struct DocPreview(Preview);

#[wasm_bindgen]
impl DocPreview {
    /// `undefined` if the bytes have no preview. Loading them reports any error.
    pub fn open(bytes: &[u8]) -> Option<DocPreview> {
        Preview::open(bytes).map(Self)
    }

    /// Like `DocState.text` for a text and `DocState.json` otherwise. `undefined` if the preview lacks the container.
    pub fn read(&self, address: &[u8]) -> JsValue {
        let json = match read_place(address) {
            Ok(place) if address[0] == b'T' => return self.0.text(&place).into(),
            Ok(place) => self.0.json(&place),
            Err(_) => Some(self.0.to_json()),
        };
        json.as_ref().map_or(JsValue::UNDEFINED, show)
    }
}
