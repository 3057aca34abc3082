//! The contents of a backup, for the driver to copy.

use quorate_wasm::error::QuorateError;
use quorate_wasm::plain::{as_bytes, plain};
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::Host;

#[derive(Serialize)]
struct Backup {
    index: u64,
    #[serde(rename = "hasSnapshot")]
    has_snapshot: bool,
    #[serde(serialize_with = "as_bytes")]
    journal: Vec<u8>,
}

#[wasm_bindgen]
impl Host {
    /// Returns the index of the snapshot to copy, and the journal that follows it.
    #[wasm_bindgen(
        unchecked_return_type = "{ index: number, hasSnapshot: boolean, journal: Uint8Array }"
    )]
    pub fn backup(&self) -> Result<JsValue, QuorateError> {
        let backup = self.node.borrow().backup();
        plain(&Backup {
            index: backup.snapshot_index,
            has_snapshot: backup.has_snapshot,
            journal: backup.journal,
        })
    }
}
