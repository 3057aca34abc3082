//! Damaged updates, sync messages and logs of documents.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../products/documents/core/tests/documents/damaged/mod.rs"]
pub mod damaged;
