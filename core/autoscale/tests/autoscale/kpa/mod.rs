//! Knative's pod autoscaler: its own decision table, its windows, and laws that hold for any load.
// In WebAssembly, where some of these files run too, it is another attribute.
pub use std::prelude::v1::test;

mod fleet;
mod hostile;
mod laws;
mod order;
mod scale_to_zero;
mod vectors;
mod windows;

use quorate::autoscale::kpa::{Decider, DeciderSpec};
use vectors::spec;

fn decider(spec: DeciderSpec) -> Decider {
    Decider::new(spec).unwrap()
}
