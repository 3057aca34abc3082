//! The name of a node, shared by everything that runs on it.

use core::fmt;

/// The ID of a machine or process. It stays the same across restarts.
///
/// You choose the numbers, and they must be unique in the cluster.
///
/// ```
/// # mod quorate { pub use quorate_base::*; }
/// use quorate::NodeId;
///
/// assert_eq!(NodeId(3).to_string(), "n3");
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline, extend("format" = "node")))]
pub struct NodeId(pub u64);

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "n{}", self.0)
    }
}
