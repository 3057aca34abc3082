//! Reading a packed document before it is loaded.

use quorate::crdt::doc::Preview;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::address::read_place;
use super::json::show;
use crate::error::QuorateError;

/// See `doc/deferred.js`.
#[wasm_bindgen]
#[derive(Debug)]
pub struct DocPreview(Preview);

#[wasm_bindgen]
impl DocPreview {
    /// `undefined` if the bytes have no preview. Loading them reports any error.
    pub fn open(bytes: &[u8]) -> Option<DocPreview> {
        Preview::open(bytes).ok()?.map(Self)
    }

    /// Like `DocState.json`, but `undefined` for a container that does not exist.
    pub fn json(&self, place: &[u8]) -> Result<JsValue, QuorateError> {
        let json = if place.is_empty() {
            Some(self.0.to_json())
        } else {
            self.0.json(&read_place(place)?)
        };
        Ok(json.as_ref().map_or(JsValue::UNDEFINED, show))
    }
}
