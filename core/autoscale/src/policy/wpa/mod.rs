//! The algorithm of Datadog's Watermark Pod Autoscaler: scales when a metric leaves the range
//! between two watermarks.
//!
//! Between the two watermarks, nothing happens by default, so small deviations cause no scaling. Outside them, the
//! count changes to bring the metric back *to the watermark that was crossed*. Each step is limited to a percentage of
//! the current count, waits for a forbidden window after the last change, and requires the metric to have been outside
//! for long enough.
//!
//! | stage | file |
//! |---|---|
//! | usage and watermarks become a proposal | `watermark` |
//! | how many pods are ready enough to be believed | `readiness` |
//! | velocity limits and bounds | `limits` |
//! | forbidden windows and delays | `patience` |
//! | the whole step with its short cuts | `reconcile` |
//!
//! [`Wpa`] combines these stages for a fleet of nodes, and [`WpaRecord`] holds the intermediate values.
//!
//! The original computes in IEEE doubles between `i32` counts, and so does this copy. After
//! `DataDog/watermarkpodautoscaler`, `controllers/datadoghq/replica_calculator.go` and
//! `watermarkpodautoscaler_controller.go` (Apache-2.0).
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`Wpa`] and its settings. Use the records, rules and reasons to explain a
//! decision, and the individual stages to compare results with Datadog's controller.

mod evaluate;
mod limits;
mod patience;
mod readiness;
mod reconcile;
mod record;
mod settings;
mod watermark;

pub use evaluate::WpaState;
pub use limits::{LimitReason, Limits, Normalized};
pub use patience::{Countdown, Patience, Permission, Regime, Status};
pub use readiness::{Availability, NotAvailable};
pub use reconcile::{ReconcileRule, Reconciled, Scale, reconcile};
pub use record::{MetricRecord, Outcome, WpaRecord, WpaRule};
pub use settings::{Wpa, WpaError, WpaMetric, WpaSettings};
pub use watermark::{
    Algorithm, Converge, Outside, Position, Proposal, Usage, WatermarkError, Watermarks, combine,
};
