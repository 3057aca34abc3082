//! Documents: edits, merges, undo, logs, the sync protocol, and the first seeds of their simulation.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../products/documents/core/tests/documents/doc/mod.rs"]
pub mod doc;
#[path = "../../../products/documents/core/tests/doc_simulation/documents/mod.rs"]
pub mod simulation;
