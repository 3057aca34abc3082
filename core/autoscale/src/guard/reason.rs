//! What a guard objects to.

use crate::words::words;

/// What a guard objects to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum GuardReason {
    /// To nothing.
    Passed,
    /// Too few ready nodes with fresh values.
    StaleMetrics,
    /// The readings have not changed for too long.
    FrozenMetrics,
    /// Two sources of one quantity differ.
    DisagreeingMetrics,
    /// Too many reversals of direction.
    FlapBudget,
    /// The fleet may not be smaller.
    MinNodes,
    /// The fleet may not be larger.
    MaxNodes,
    /// It would cost too much in this hour or the next.
    CostPerHour,
    /// It would cost too much on this day or the next.
    CostPerDay,
    /// Too little of the fleet would be ready.
    ReadyShare,
    /// A freeze window is open.
    FreezeWindow,
    /// Enough nodes were added.
    AdditionBudget,
    /// Enough nodes were removed.
    RemovalBudget,
}

// For `bound by …`.
words!(GuardReason {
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
