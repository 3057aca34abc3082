//! The settings of the strategy and their validation.

use crate::Micros;
use crate::fixed::{ceil_nodes, micro, per_mille};

/// The settings of the `Quorate` forecasting strategy.
///
/// In JSON, every field is optional and times are in microseconds. Fractions are per mille, so 1,000 means 100%.
///
/// Set `slo_utilization` and `start_up` to describe your service. To trade cost against overload, change `cover`, which
/// scales the headroom (spare capacity).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(default, deny_unknown_fields, remote = "Self")
)]
#[cfg_attr(feature = "schema", schemars(!remote))]
pub struct QuorateSettings {
    /// The highest utilization of a node at which it still meets the service level objective (SLO), per mille.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 1000)))]
    pub slo_utilization: u32,
    /// The time from requesting a node until it serves requests. The forecast looks this far ahead.
    #[cfg_attr(feature = "serde", serde(rename = "start_up_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub start_up: Micros,
    /// The fixed part of the minimum headroom (spare capacity), in thousandths of a node.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub base_headroom: u32,
    /// The proportional part of the minimum headroom (spare capacity), per mille of the present demand.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub relative_headroom: u32,
    /// The headroom above the forecast, per mille of the mean absolute error.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub error_headroom: u32,
    /// A multiplier for `base_headroom`, `relative_headroom` and `error_headroom`, per mille. 500 halves the headroom
    /// to save cost, and 2,000 doubles it for safety.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub cover: u32,
    /// A scale-in keeps enough nodes for the peak demand of this period. Until the load has been measured for this
    /// long, no node is removed.
    #[cfg_attr(feature = "serde", serde(rename = "hold_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub hold: Micros,
    /// The time within which queued work should be cleared.
    #[cfg_attr(feature = "serde", serde(rename = "drain_time_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub drain_time: Micros,
    /// The requests per second that one fully used node serves, used to convert queue lengths to work. If this is
    /// omitted and the fleet reports no `backlog` metric, the queued work is unknown.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub node_throughput: Option<u32>,
}

/// The maximum of a duration setting: one year. A longer value is probably in the wrong unit.
const MAX_TIME: Micros = Micros::from_secs(366 * 86_400);
/// The maximum of a per-mille setting. It equals a factor of one million or, for `base_headroom`, one million nodes.
const MAX_SHARE: u32 = 1_000_000_000;

impl QuorateSettings {
    /// Returns `demand` plus the minimum headroom. Both are in micro-nodes.
    pub(super) fn with_headroom(&self, demand: i64) -> i64 {
        let relative = per_mille(demand, self.relative_headroom.into());
        let headroom = relative.saturating_add(micro(self.base_headroom.into()));
        demand.saturating_add(per_mille(headroom, self.cover.into()))
    }

    /// Returns the number of nodes that can do `work` micro-nodes of work within the service level.
    pub(super) fn nodes_for(&self, work: i64) -> u32 {
        ceil_nodes(work, micro(self.slo_utilization.into()))
    }

    /// Returns the error for the first invalid setting, or `None` if all are valid.
    pub(super) fn first_error(&self) -> Option<QuorateError> {
        if self.slo_utilization == 0 || self.slo_utilization > 1_000 {
            return Some(QuorateError::SloUtilization(self.slo_utilization));
        }
        if self.node_throughput == Some(0) {
            return Some(QuorateError::NoThroughput);
        }
        let too_long = self
            .duration_settings()
            .into_iter()
            .find(|(_, time)| *time > MAX_TIME);
        if let Some((setting, time)) = too_long {
            return Some(QuorateError::TooLong { setting, time });
        }
        let too_large = self
            .per_mille_settings()
            .into_iter()
            .find(|(_, share)| *share > MAX_SHARE);
        too_large.map(|(setting, share)| QuorateError::TooLarge { setting, share })
    }

    const fn duration_settings(&self) -> [(&'static str, Micros); 3] {
        [
            ("start_up_micros", self.start_up),
            ("hold_micros", self.hold),
            ("drain_time_micros", self.drain_time),
        ]
    }

    fn per_mille_settings(&self) -> [(&'static str, u32); 4] {
        [
            ("base_headroom", self.base_headroom),
            ("relative_headroom", self.relative_headroom),
            ("error_headroom", self.error_headroom),
            ("cover", self.cover),
        ]
    }
}

impl Default for QuorateSettings {
    fn default() -> Self {
        Self {
            slo_utilization: 800,
            start_up: Micros::from_secs(120),
            base_headroom: 0,
            relative_headroom: 70,
            error_headroom: 500,
            cover: 1_000,
            hold: Micros::from_secs(180),
            drain_time: Micros::from_secs(600),
            node_throughput: None,
        }
    }
}

/// Invalid settings for the [`Quorate`](super::Quorate) strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum QuorateError {
    /// `slo_utilization` is not from 1 to 1,000 per mille.
    #[error("slo_utilization must be from 1 to 1000 per mille, not {0}")]
    SloUtilization(u32),
    /// `node_throughput` is 0.
    #[error("node_throughput must not be 0")]
    NoThroughput,
    /// A duration setting is longer than a year.
    #[error("{setting} ({}) must not be longer than {} (a year)", .time.0, MAX_TIME.0)]
    TooLong {
        /// The name of the setting.
        setting: &'static str,
        /// The rejected duration.
        time: Micros,
    },
    /// A per-mille setting is above 1,000,000,000.
    #[error("{setting} ({share}) must not be above {MAX_SHARE}")]
    TooLarge {
        /// The name of the setting.
        setting: &'static str,
        /// The setting's value in thousandths, which is above the maximum for that setting.
        share: u32,
    },
}
