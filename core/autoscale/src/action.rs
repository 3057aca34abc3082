//! The direction in which a fleet is scaled.

/// The direction in which an autoscaler changes the fleet size: add nodes, remove nodes or keep the size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Action {
    /// Scale out: add nodes.
    Out,
    /// Scale in: remove nodes.
    In,
    /// Keep the current number of nodes.
    None,
}

impl Action {
    /// Returns the direction of a change from `current` to `target` nodes.
    pub const fn between(current: u32, target: u32) -> Self {
        if target > current {
            Self::Out
        } else if target < current {
            Self::In
        } else {
            Self::None
        }
    }
}
