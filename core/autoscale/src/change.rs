//! A change that would have led to another answer, as data.

use super::{GuardReason, Resource};
use crate::Micros;

/// A change, and the answer that it would have led to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Counterfactual {
    /// What would have to be different.
    pub change: Change,
    /// The target then.
    pub target: u32,
}

/// Something that could have been different.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Change {
    /// The cooldown is over. The target then may still be the current size.
    CooldownOver {
        /// How long that takes.
        #[cfg_attr(feature = "serde", serde(rename = "remaining_micros"))]
        remaining: Micros,
    },
    /// Every resource that is high stays one unit below its upper threshold.
    HighOnesFall,
    /// This resource reaches `level`.
    Rises {
        /// Which resource.
        resource: Resource,
        /// How far, in the unit of its threshold.
        level: i64,
    },
    /// Every resource is low on every ready node's word.
    AllLow,
    /// All readings are this many thousandths of what they are.
    Load {
        /// How many.
        permille: u32,
    },
    /// This time passes, and everything else stays as it is.
    Later {
        /// How long.
        #[cfg_attr(feature = "serde", serde(rename = "after_micros"))]
        after: Micros,
    },
    /// The largest fleet has this size.
    MaxNodes(u32),
    /// The smallest fleet has this size.
    MinNodes(u32),
    /// This guard is not there.
    Without(GuardReason),
}
