//! Damaged updates, sync messages and logs of documents.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/crdt/tests/crdt/hostile/document_input.rs"]
#[allow(dead_code, reason = "the fuzz target needs more of it")]
mod document_input;
#[path = "../../../core/crdt/tests/crdt/hostile/documents.rs"]
pub mod documents;
#[path = "../../../core/crdt/tests/crdt/hostile/mutation.rs"]
#[allow(dead_code, reason = "the tests of sets need more of it")]
mod mutation;
