//! Documents: edits, merges, undo, logs, the sync protocol, and the first seeds of their simulation.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/crdt/tests/crdt/doc/mod.rs"]
pub mod doc;
#[path = "../../../core/crdt/tests/simulation/documents/mod.rs"]
pub mod simulation;
