//! Knative's pod autoscaler: its own decision table, its windows, and laws that hold for any load.

mod hostile;
mod laws;
mod order;
mod scale_to_zero;
mod vectors;
mod windows;

use crate::policy::kpa::decider::{Decider, DeciderSpec};
use vectors::spec;

fn decider(spec: DeciderSpec) -> Decider {
    Decider::new(spec).unwrap()
}
