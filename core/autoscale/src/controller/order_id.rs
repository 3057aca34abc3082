//! The ID of a scaling order: a controller's request to resize the fleet.

use core::fmt;

/// The ID of a scaling order. IDs are unique as long as each leadership term has only one leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct OrderId {
    /// The term of the leader that issued the order. The code that executes orders must reject this order if it has
    /// already seen a later term.
    pub term: u64,
    /// The sequence number of the order, which a controller never reuses.
    pub number: u64,
}

impl fmt::Display for OrderId {
    /// Writes the ID in the form `order 12 of term 3`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "order {} of term {}", self.number, self.term)
    }
}
