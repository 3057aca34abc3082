//! The named histories that break a replicated set.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/crdt/tests/crdt/sets/counterexamples.rs"]
pub mod counterexamples;
#[path = "../../../core/replica/tests/replica/sets/counterexamples.rs"]
pub mod replica_counterexamples;
#[path = "../../../core/replica/tests/replica/sets/values.rs"]
pub mod values;
