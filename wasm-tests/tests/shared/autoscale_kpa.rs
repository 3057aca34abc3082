//! Knative's tables.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/autoscale/tests/autoscale/kpa/vectors.rs"]
mod vectors;
