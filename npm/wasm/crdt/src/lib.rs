//! Sets and counters, and what their replicas tell each other.
//!
//! - `or_set`, `g_counter`: the classes; `document`: what they have in common.
//! - `replica`: which replica one is; `update`: what it sends.
//! - `prune`: forgetting removals.

mod doc;
mod document;
mod g_counter;
mod or_set;
mod prune;
mod replica;
mod update;

use wasm_bindgen::prelude::wasm_bindgen;

pub use doc::DocState;
pub use g_counter::GCounter;
pub use or_set::OrSet;

/// The types of the data are written by hand and travel with the package.
#[wasm_bindgen(typescript_custom_section)]
const IMPORTED_TYPES: &str = r#"
import type {
  Bytes, CounterMergeReport, DecodeOptions, MergeReport, PruneOptions, PruneReport, ReplicaOptions, SetDecodeOptions,
  SetOptions, Update, Version,
} from "./types.js";
"#;

/// Smaller and faster than the default allocator. An edit makes a few dozen small allocations.
#[cfg(target_family = "wasm")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();
