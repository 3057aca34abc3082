//! Amazon EC2 step scaling: the step size depends on how far a metric is past an alarm threshold.
//!
//! The *breach* is the distance between the metric and its alarm's threshold. A policy divides the possible breaches
//! into ranges, called *bands*, so that a larger breach can cause a larger step. Each band has an adjustment: a number
//! of instances, a percentage of the capacity, or an exact capacity.
//!
//! | stage | file |
//! |---|---|
//! | deciding whether the metric has breached for long enough | `alarm` |
//! | finding the band that contains the breach | `bands` |
//! | applying an adjustment to a capacity, with rounding | `adjustment` |
//! | accounting for size limits and for warming or terminating instances | `group` |
//!
//! [`StepScaling`] combines these stages for a fleet of nodes, and [`StepScalingRecord`] holds the intermediate values.
//!
//! All arithmetic is on integers, and metrics are in thousandths. A percentage change is rounded to whole instances as
//! AWS documents it.
//!
//! Sources: "Step and simple scaling policies" in the Amazon EC2 Auto Scaling User Guide, and the API reference of
//! `StepAdjustment`.
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`StepScaling`] and its settings. Use the records and rules to explain a
//! decision.

mod adjustment;
mod alarm;
mod bands;
mod evaluate;
mod group;
mod record;
mod settings;

#[cfg(test)]
#[cfg(feature = "serde")]
mod tests;

pub use adjustment::{Adjusted, AdjustmentType};
pub use alarm::{Alarm, Comparison};
pub use bands::{BandError, Bands, StepAdjustment};
pub use group::{GroupRule, GroupStep};
pub use record::{PolicyRecord, StepScalingRecord, StepScalingRule};
pub use settings::{StepPolicy, StepScaling, StepScalingError, StepScalingSettings};

pub(crate) use adjustment::Adjustment;
pub(crate) use alarm::AlarmState;
pub(crate) use evaluate::StepScalingState;
pub(crate) use group::{Capacity, Group, WarmUp};
