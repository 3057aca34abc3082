//! The name of an order.

use core::fmt;

/// The name of an order: unique as long as a term has one leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct OrderId {
    /// The term in which its author led. An executor refuses an order of an older term than it has
    /// seen.
    pub term: u64,
    /// Counts the orders; never used twice.
    pub number: u64,
}

impl fmt::Display for OrderId {
    /// `order 12 of term 3`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "order {} of term {}", self.number, self.term)
    }
}
