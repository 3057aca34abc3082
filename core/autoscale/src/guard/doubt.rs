//! What can be wrong with metrics.

use core::fmt;

use super::reason::GuardReason;
use crate::Micros;
use crate::words::Percent;

/// What is wrong with the metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Doubt {
    /// Too few nodes have fresh values.
    Stale {
        /// So many have.
        fresh: u32,
        /// Of so many.
        ready: u32,
        /// The share that is needed, per mille.
        permille: u32,
    },
    /// Nothing changes.
    Frozen {
        /// For so long.
        #[cfg_attr(feature = "serde", serde(rename = "unchanged_for_micros"))]
        unchanged_for: Micros,
    },
    /// Two sources differ.
    Disagreeing {
        /// Which pair of the settings.
        pair: u32,
        /// Over the nodes.
        sum: i64,
        /// Of the fleet as a whole.
        reported: i64,
    },
}

impl Doubt {
    pub(super) const fn reason(self) -> GuardReason {
        match self {
            Self::Stale { .. } => GuardReason::StaleMetrics,
            Self::Frozen { .. } => GuardReason::FrozenMetrics,
            Self::Disagreeing { .. } => GuardReason::DisagreeingMetrics,
        }
    }
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Stale {
                fresh,
                ready,
                permille,
            } => write!(
                f,
                "only {fresh} of {ready} ready nodes have fresh metrics; {} are required",
                Percent(i64::from(*permille))
            ),
            Self::Frozen { unchanged_for } => write!(
                f,
                "no metric has changed for {} s despite load",
                unchanged_for.as_secs()
            ),
            Self::Disagreeing {
                pair,
                sum,
                reported,
            } => write!(
                f,
                "the metrics of pair {pair} disagree: the nodes add up to {sum}, but the \
                 fleet reports {reported}"
            ),
        }
    }
}
