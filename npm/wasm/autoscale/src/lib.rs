//! The autoscaling policies, for JavaScript.
//!
//! Policies, observations, and decisions have the names of the files and of the command line.
//!
//! - `autoscaler`: a policy with its state; `observation`: what it is shown.
//! - `controller`: the control loop that turns decisions into scaling orders.

mod autoscaler;
mod controller;
mod observation;

use wasm_bindgen::prelude::wasm_bindgen;

pub use autoscaler::Autoscaler;
pub use controller::ControllerCore;

/// The types of the data are written by hand and travel with the package.
#[wasm_bindgen(typescript_custom_section)]
const IMPORTED_TYPES: &str = r#"
import type {
  Decision, Executed, Policy, Rule, RulePolicy, Seen, StrategyName,
} from "./autoscaling/autoscale/autoscale-types.js";
import type { Step } from "./autoscaling/autoscale/controller-types.js";
"#;
