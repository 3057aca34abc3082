//! The settings of the strategy and their validation.

use crate::Micros;

/// The settings of the `Quorate` forecasting strategy.
///
/// In JSON, every field is optional and times are in microseconds. Fractions are per mille, so 1,000 means 100%.
///
/// The defaults were tuned on a training set of load traces only. Of the tuning parameters, operators are meant to
/// change only `cover`, which scales the headroom (spare capacity).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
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
    /// The proportional part of the minimum headroom (spare capacity), per mille of the forecast.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub relative_headroom: u32,
    /// The headroom for forecast errors, per mille of the mean absolute error.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub error_headroom: u32,
    /// A multiplier for `base_headroom`, `relative_headroom` and `error_headroom`, per mille. 500 halves the headroom
    /// to save cost, and 2,000 doubles it for safety.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub cover: u32,
    /// The time constant for the exponential smoothing of the demand.
    #[cfg_attr(feature = "serde", serde(rename = "level_time_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub level_time: Micros,
    /// The time constant for smoothing the demand trend.
    #[cfg_attr(feature = "serde", serde(rename = "trend_time_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub trend_time: Micros,
    /// The time constant for smoothing the forecast error.
    #[cfg_attr(feature = "serde", serde(rename = "error_time_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub error_time: Micros,
    /// The scale-in margin: the extra load, per mille, that the smaller fleet must be able to handle.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub hysteresis: u32,
    /// The base scale-in delay. A scale-in keeps at least the peak number of nodes that were needed within this period.
    #[cfg_attr(feature = "serde", serde(rename = "hold_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub hold: Micros,
    /// The longest scale-in delay. Premature scale-ins (those that are soon reversed) extend the delay up to this
    /// limit.
    #[cfg_attr(feature = "serde", serde(rename = "hold_limit_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub hold_limit: Micros,
    /// The amount by which each premature scale-in extends the scale-in delay, per mille of the base delay.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub damping: u32,
    /// The time constant with which the extension of the scale-in delay decays.
    #[cfg_attr(feature = "serde", serde(rename = "damping_time_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub damping_time: Micros,
    /// A scale-in counts as premature if a scale-out follows it within this time.
    #[cfg_attr(feature = "serde", serde(rename = "regret_window_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub regret_window: Micros,
    /// The extra capacity to add after the service level was missed, per mille of the forecast.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub panic_headroom: u32,
    /// The time for which extra capacity is kept after the service level was last missed.
    #[cfg_attr(feature = "serde", serde(rename = "panic_time_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub panic_time: Micros,
    /// The time within which queued work should be cleared.
    #[cfg_attr(feature = "serde", serde(rename = "drain_time_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_TIME.0)))]
    pub drain_time: Micros,
    /// The requests per second that one fully used node serves, used to convert queue lengths to work. If this is
    /// omitted and the fleet reports no `backlog` metric, the queued work is unknown.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub node_throughput: Option<u32>,
    /// The settings of the seasonal forecast, which predicts load from the same time yesterday. If omitted, the
    /// seasonal forecast is off.
    pub season: Option<SeasonSettings>,
}

/// The maximum of a duration setting: one year. A longer value is probably in the wrong unit.
const MAX_TIME: Micros = Micros::from_secs(366 * 86_400);
/// The maximum of a per-mille setting. It equals a factor of one million or, for `base_headroom`, one million nodes.
const MAX_SHARE: u32 = 1_000_000_000;

impl QuorateSettings {
    /// Returns the default settings, which aim to keep under-provisioning rare.
    pub const fn balanced() -> Self {
        Self {
            slo_utilization: 800,
            start_up: Micros::from_secs(120),
            base_headroom: 100,
            relative_headroom: 100,
            error_headroom: 1_000,
            cover: 1_000,
            level_time: Micros::from_secs(100),
            trend_time: Micros::from_secs(700),
            error_time: Micros::from_secs(10_800),
            hysteresis: 100,
            hold: Micros::from_secs(180),
            hold_limit: Micros::from_secs(3_600),
            damping: 500,
            damping_time: Micros::from_secs(7_200),
            regret_window: Micros::from_secs(900),
            panic_headroom: 50,
            panic_time: Micros::from_secs(600),
            drain_time: Micros::from_secs(600),
            node_throughput: None,
            season: None,
        }
    }

    /// Returns cheaper settings, with half the default minimum headroom. They use fewer node-hours, but under-provision
    /// more often on smooth traffic.
    pub const fn thrifty() -> Self {
        Self {
            base_headroom: 50,
            relative_headroom: 50,
            ..Self::balanced()
        }
    }

    /// Returns the error for the first invalid setting, or `None` if all are valid.
    pub(super) fn first_error(&self) -> Option<QuorateError> {
        if self.slo_utilization == 0 || self.slo_utilization > 1_000 {
            return Some(QuorateError::SloUtilization(self.slo_utilization));
        }
        if self.node_throughput == Some(0) {
            return Some(QuorateError::NoThroughput);
        }
        if self.hold > self.hold_limit {
            return Some(QuorateError::HoldBeyondLimit {
                hold: self.hold,
                limit: self.hold_limit,
            });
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

    const fn duration_settings(&self) -> [(&'static str, Micros); 10] {
        [
            ("start_up_micros", self.start_up),
            ("level_time_micros", self.level_time),
            ("trend_time_micros", self.trend_time),
            ("error_time_micros", self.error_time),
            ("hold_micros", self.hold),
            ("hold_limit_micros", self.hold_limit),
            ("damping_time_micros", self.damping_time),
            ("regret_window_micros", self.regret_window),
            ("panic_time_micros", self.panic_time),
            ("drain_time_micros", self.drain_time),
        ]
    }

    fn per_mille_settings(&self) -> [(&'static str, u32); 8] {
        let season_error = self.season.map_or(0, |season| season.error_limit);
        [
            ("base_headroom", self.base_headroom),
            ("relative_headroom", self.relative_headroom),
            ("error_headroom", self.error_headroom),
            ("cover", self.cover),
            ("hysteresis", self.hysteresis),
            ("damping", self.damping),
            ("panic_headroom", self.panic_headroom),
            ("season.error_limit", season_error),
        ]
    }
}

impl Default for QuorateSettings {
    /// Returns [`QuorateSettings::balanced`].
    fn default() -> Self {
        Self::balanced()
    }
}

/// The settings of the seasonal forecast, which predicts load from the same time yesterday. Every field is optional.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct SeasonSettings {
    /// The seasonal forecast is used only while its error over the last four hours is below this limit. The limit is
    /// per mille of the actual demand.
    #[cfg_attr(feature = "schema", schemars(range(max = MAX_SHARE)))]
    pub error_limit: u32,
}

impl Default for SeasonSettings {
    /// Returns an error limit of 10%.
    fn default() -> Self {
        Self { error_limit: 100 }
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
    /// The base scale-in delay `hold` exceeds `hold_limit`.
    #[error("hold_micros ({}) must not exceed hold_limit_micros ({})", .hold.0, .limit.0)]
    HoldBeyondLimit {
        /// The configured base scale-in delay.
        hold: Micros,
        /// The configured maximum scale-in delay.
        limit: Micros,
    },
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
