//! Hypothetical changes that would have led to another target size.

use super::{GuardReason, Resource};
use crate::Micros;

/// A what-if result: a hypothetical change, and the target size that the policy would then choose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Counterfactual {
    /// The hypothetical change to the load, the time or the guards.
    pub change: Change,
    /// The target number of nodes under that change.
    pub target: u32,
}

/// A hypothetical change to the load, the time or the guards, used to ask what the autoscaler would then decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Change {
    /// The cooldown ends. The resulting target may still be the current size.
    CooldownOver {
        /// The time until the cooldown ends.
        #[cfg_attr(feature = "serde", serde(rename = "remaining_micros"))]
        remaining: Micros,
    },
    /// Every resource whose usage is too high falls to just below its scale-out threshold (by one unit).
    HighOnesFall,
    /// The usage of `resource` rises to `level`.
    Rises {
        /// The resource whose usage rises.
        resource: Resource,
        /// The new usage: per mille of a node for CPU and memory, and whole requests per node for the queue.
        level: i64,
    },
    /// On every ready node, the usage of every resource falls to its scale-in threshold or below.
    AllLow,
    /// The load changes: every metric is multiplied by `permille / 1000`.
    Load {
        /// The new load, in thousandths of the observed load.
        permille: u32,
    },
    /// Time passes while the load and the fleet stay the same.
    Later {
        /// The amount of time that passes.
        #[cfg_attr(feature = "serde", serde(rename = "after_micros"))]
        after: Micros,
    },
    /// The `max_nodes` bound is set to this value.
    MaxNodes(u32),
    /// The `min_nodes` bound is set to this value.
    MinNodes(u32),
    /// The guard that objected with the given [`GuardReason`] is disabled.
    Without(GuardReason),
}
