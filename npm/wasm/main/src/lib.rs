//! The module of the entry point `quorate`: documents, and the standalone set and grow-only counter.

mod doc;

use wasm_bindgen::prelude::wasm_bindgen;

pub use doc::DocState;
pub use quorate_wasm_standalone::{GCounter, OrSet};

#[wasm_bindgen(typescript_custom_section)]
const STANDALONE_TYPES: &str = quorate_wasm_standalone::TYPES;
