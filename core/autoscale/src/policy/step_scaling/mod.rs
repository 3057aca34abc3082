//! Amazon EC2 step scaling: the step size depends on how far a metric is past an alarm threshold.
//!
//! The distance between the metric and its alarm's threshold selects a band, so a larger breach can cause a larger
//! step. Each band has an adjustment: a number of instances, a percentage of the capacity, or an exact capacity.
//!
//! | stage | file |
//! |---|---|
//! | how long the metric must breach | `alarm` |
//! | which band a breach falls into | `bands` |
//! | what a step makes of a capacity, and how that is rounded | `adjustment` |
//! | instances that warm up or terminate, bounds | `group` |
//!
//! [`StepScaling`] combines these stages for a fleet of nodes, and [`StepScalingRecord`] holds the intermediate values.
//!
//! All of it is integer arithmetic: metrics are thousandths, percentages are of whole instances
//! and rounded as documented, which is neither down nor up. After the Amazon EC2 Auto Scaling
//! User Guide, "Step and simple scaling policies", and the API reference of `StepAdjustment`.
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`StepScaling`] and its settings. Use the records and rules to explain a
//! decision, and the individual stages to compare results with EC2 Auto Scaling.

mod adjustment;
mod alarm;
mod bands;
mod evaluate;
mod group;
mod record;
mod settings;

pub use adjustment::{Adjusted, Adjustment, AdjustmentType, round_change};
pub use alarm::{Alarm, AlarmState, Comparison};
pub use bands::{BandError, Bands, StepAdjustment};
pub use evaluate::StepScalingState;
pub use group::{Capacity, Group, GroupRule, GroupStep, WarmUp};
pub use record::{PolicyRecord, StepScalingRecord, StepScalingRule};
pub use settings::{StepPolicy, StepScaling, StepScalingError, StepScalingSettings};
