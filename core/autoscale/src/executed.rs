//! A change of the fleet, as it is reported.

use crate::Micros;

/// A change of the fleet's size that was carried out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Executed {
    /// The size before.
    pub from: u32,
    /// The size after.
    pub to: u32,
    /// When.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub at: Micros,
}
