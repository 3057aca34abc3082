//! A completed change of the fleet size, as reported by the application that resized the fleet.

use crate::Micros;

/// A completed change of the fleet size. Report it to the autoscaler, to start cooldowns and charge budgets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Executed {
    /// The number of nodes before the change.
    pub from: u32,
    /// The number of nodes after the change.
    pub to: u32,
    /// The time of the change.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub at: Micros,
}
