//! The algorithm of the Knative Pod Autoscaler, with a stable window and a panic window.
//!
//! The fleet's total load is averaged over a stable window (60 s by default) and over a panic window (6 s). The stable
//! average alone would react late to every burst, and the panic average alone would follow every dip. The stable
//! average therefore decides until the panic average needs twice as many pods as are ready. The autoscaler then enters
//! *panic mode*: it uses the larger of the two averages, and removes no pods until the burst has been over for a whole
//! stable window.
//!
//! Each stage is a separate function that takes its state and the time as arguments:
//!
//! | stage | file |
//! |---|---|
//! | average the samples over both windows | `average_window` |
//! | apply the rate limits, activation scale and panic mode; compute the burst capacity | `decider` |
//! | delay a scale-down until the lower count has been sufficient for long enough | `delay_window` |
//! | remove the last pod once requests are routed through a buffer | `scale_to_zero` |
//!
//! [`Kpa`] combines these stages for a fleet of nodes, and [`KpaRecord`] holds the intermediate values.
//!
//! Like Knative, this module computes in IEEE doubles, with the same operations in the same order.
//!
//! Sources: `pkg/autoscaler/scaling/autoscaler.go`, `pkg/autoscaler/aggregation` and
//! `pkg/reconciler/autoscaling/kpa/scaler.go` in `knative/serving` (Apache-2.0).
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`Kpa`] and its settings. Use the records, rules and reasons to explain a
//! decision.

mod average_window;
mod decider;
mod delay_window;
mod evaluate;
mod record;
mod scale_to_zero;
mod settings;

#[cfg(test)]
#[cfg(feature = "serde")]
mod tests;

pub use average_window::Aggregation;
pub use decider::{Mode, SpecError, SpecField, Tick};
pub use record::{KpaRecord, KpaRule, Reading, Sleep};
pub use scale_to_zero::{ScaleToZero, ZeroDecision};
pub use settings::{Kpa, KpaError, KpaSettings, Percentage};

pub(crate) use average_window::AverageWindow;
pub(crate) use decider::{Decider, DeciderSpec, Load, NotFinite, State};
pub(crate) use delay_window::DelayWindow;
pub(crate) use evaluate::KpaState;
pub(crate) use scale_to_zero::Activity;
