//! The reason why metrics are considered unreliable.

use core::fmt;

use super::reason::GuardReason;
use crate::Micros;
use crate::text::Percent;

/// The reason why metrics are considered unreliable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Doubt {
    /// Too few ready nodes have fresh (recent enough) metrics.
    Stale {
        /// The number of ready nodes with fresh metrics.
        fresh: u32,
        /// The total number of ready nodes.
        ready: u32,
        /// The required share of ready nodes with fresh metrics, per mille.
        permille: u32,
    },
    /// No metric has changed for too long, although the fleet is under load.
    Frozen {
        /// The time since any metric last changed.
        #[cfg_attr(feature = "serde", serde(rename = "unchanged_for_micros"))]
        unchanged_for: Micros,
    },
    /// The sum of a per-node metric conflicts with the matching fleet-wide metric.
    Disagreeing {
        /// The index of the conflicting pair of metrics in
        /// [`DistrustSettings::disagreements`](super::DistrustSettings::disagreements).
        pair: u32,
        /// The sum of the per-node metric over the ready nodes, in thousandths.
        sum: i64,
        /// The value of the fleet-wide metric, in thousandths.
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
