//! Kubernetes' tables.

pub use wasm_bindgen_test::wasm_bindgen_test as test;

#[path = "../../../core/autoscale/tests/autoscale/hpa/logs.rs"]
mod logs;
#[path = "../../../core/autoscale/tests/autoscale/hpa/proposals.rs"]
mod proposals;
#[path = "../../../core/autoscale/tests/autoscale/hpa/reconciles.rs"]
mod reconciles;
#[path = "../../../core/autoscale/tests/autoscale/hpa/table.rs"]
mod table;
