//! The reason why a guard objects to a proposed fleet size. A guard is a limit that applies to every scaling algorithm.

use crate::text::impl_display;

/// The reason why a guard objects to a proposed fleet size, such as stale metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum GuardReason {
    /// The guard has no objection.
    Passed,
    /// Too few ready nodes have fresh metrics.
    StaleMetrics,
    /// The metrics have not changed for too long.
    FrozenMetrics,
    /// Two metrics that measure the same quantity conflict.
    DisagreeingMetrics,
    /// A scale-in could exceed the allowed number of reversals between scale-out and scale-in.
    FlapBudget,
    /// The proposed size is below `min_nodes`.
    MinNodes,
    /// The proposed size is above `max_nodes`.
    MaxNodes,
    /// The proposed size would exceed the cost ceiling in this hour or the next.
    CostPerHour,
    /// The proposed size would exceed the cost ceiling today or tomorrow.
    CostPerDay,
    /// The scale-in would leave too small a share of the fleet ready.
    ReadyShare,
    /// A freeze window (a scheduled pause in scaling) forbids the change.
    FreezeWindow,
    /// The scale-out would exceed the number of nodes that may be added per time window.
    AdditionBudget,
    /// The scale-in would exceed the number of nodes that may be removed per time window.
    RemovalBudget,
}

// Each phrase names a guard within a sentence, as in "Without the flap budget, the fleet would scale to 3 nodes."
impl_display!(GuardReason {
    Passed => "no guard",
    StaleMetrics => "the check for stale metrics",
    FrozenMetrics => "the check for frozen metrics",
    DisagreeingMetrics => "the check for conflicting metrics",
    FlapBudget => "the flap budget",
    MinNodes => "min_nodes",
    MaxNodes => "max_nodes",
    CostPerHour => "the hourly cost ceiling",
    CostPerDay => "the daily cost ceiling",
    ReadyShare => "the minimum ready share",
    FreezeWindow => "the freeze window",
    AdditionBudget => "the scale-out budget",
    RemovalBudget => "the scale-in budget",
});
