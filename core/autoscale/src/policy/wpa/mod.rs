//! The algorithm of Datadog's Watermark Pod Autoscaler: scales when a metric leaves the range
//! between two watermarks.
//!
//! Between the two watermarks, nothing happens by default, so small deviations cause no scaling. Outside them, the
//! replica count changes to bring the metric back *to the watermark that was crossed*. Three rules restrict each
//! change:
//!
//! - The *velocity limit* caps the change at a percentage of the current count.
//! - The *forbidden window* is a cooldown after the last change.
//! - The *delay* is the time for which the metric must first stay outside the watermarks.
//!
//! | stage | file |
//! |---|---|
//! | compare a metric with its watermarks and propose a count | `watermark` |
//! | check that enough pods are ready | `readiness` |
//! | apply the velocity limits and bounds | `limits` |
//! | wait for the forbidden windows and delays | `patience` |
//! | combine the limits and waiting times, and handle special cases | `reconcile` |
//!
//! [`Wpa`] combines these stages for a fleet of nodes, and [`WpaRecord`] holds the intermediate values.
//!
//! Like Datadog's controller, this module computes in IEEE doubles and converts the results to `i32` counts.
//!
//! Sources: `controllers/datadoghq/replica_calculator.go` and `watermarkpodautoscaler_controller.go` in
//! `DataDog/watermarkpodautoscaler` (Apache-2.0).
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`Wpa`] and its settings. Use the records, rules and reasons to explain a
//! decision.

mod evaluate;
mod limits;
mod patience;
mod readiness;
mod reconcile;
mod record;
mod settings;
mod watermark;

#[cfg(test)]
#[cfg(feature = "serde")]
mod tests;

pub use limits::{LimitReason, Normalized};
pub use patience::{Countdown, Patience, Permission, Regime};
pub use readiness::NotAvailable;
pub use reconcile::{ReconcileRule, Reconciled};
pub use record::{MetricRecord, Outcome, WpaRecord, WpaRule};
pub use settings::{Wpa, WpaError, WpaMetric, WpaSettings};
pub use watermark::{Algorithm, Converge, Position, Proposal, WatermarkError, Watermarks};

pub(crate) use evaluate::WpaState;
pub(crate) use limits::Limits;
pub(crate) use patience::Status;
pub(crate) use readiness::Availability;
pub(crate) use reconcile::{Scale, reconcile};
pub(crate) use watermark::{Outside, Usage};
