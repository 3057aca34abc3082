//! The status of one replica in a membership table.

use core::fmt;

use super::Epoch;

/// The status of a replica in a membership table. A replica that is not listed was never admitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Member {
    /// The replica is a full member: its messages are merged and its acknowledgements count.
    Active,
    /// The replica is excluded, but members still exchange its earlier events. It stays in version vectors.
    Fenced {
        /// The epoch in which the replica was fenced or reopened.
        since: Epoch,
    },
    /// The replica is retired, and every active replica has exactly its first `at` events. Version vectors omit it.
    Closed {
        /// The agreed number of the closed replica's events.
        at: u64,
    },
    /// The replica is permanently retired: all its events count as seen, and its ID can never return.
    ///
    /// The table no longer stores its event count.
    Expired {
        /// The reason why the replica was expired.
        expiry: Expiry,
    },
}

/// The reason why a replica that had left the cluster was permanently retired: it handed over all its events, or an
/// operator abandoned them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expiry {
    /// The replica stopped, transferred all its events and destroyed its state, so no data was lost.
    Drained,
    /// An operator abandoned any events that only this replica had. Report this as data loss.
    Discarded,
}

impl Member {
    /// Returns whether the replica still appears in version vectors: it is active, or it is fenced (excluded, but with
    /// no agreed final event count yet).
    pub const fn is_open(self) -> bool {
        matches!(self, Self::Active | Self::Fenced { .. })
    }
}

impl fmt::Display for Member {
    /// `active`, `fenced since epoch 4`, `closed at 17`, `expired (drained)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Active => f.write_str("active"),
            Self::Fenced { since } => write!(f, "fenced since epoch {since}"),
            Self::Closed { at } => write!(f, "closed at {at}"),
            Self::Expired { expiry } => write!(f, "expired ({expiry})"),
        }
    }
}

impl fmt::Display for Expiry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Drained => "drained",
            Self::Discarded => "discarded",
        })
    }
}
