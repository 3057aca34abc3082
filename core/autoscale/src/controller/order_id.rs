//! The ID of a scaling order.

use core::fmt;

/// The ID of a scaling order, which is unique as long as each term has one leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct OrderId {
    /// The term of the leader that issued the order. An executor rejects an order whose term is
    /// older than a term it has seen.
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
