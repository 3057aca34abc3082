//! The record of one evaluation: its intermediate values and its result.

use super::{Forecast, Need, Season, Tick};
use crate::Micros;

/// The intermediate numbers and result of one evaluation of the `Quorate` strategy.
///
/// Sizes are in nodes. Work is measured in nodes too: one node of work is what one node can do in the evaluation
/// interval. The *service level* is met while utilization stays below `slo_utilization`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct QuorateRecord {
    /// The time of the evaluation.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub at: Micros,
    /// Whether all, some or none of the ready nodes reported their load.
    pub sight: Sight,
    /// The work served during the interval, in thousandths of a node.
    pub served_milli: i64,
    /// The work queued at the end of the interval, in thousandths of a node, or `None` if unknown.
    pub queue_milli: Option<i64>,
    /// The number of nodes that serve requests.
    pub ready: u32,
    /// The requested number of nodes at the time of the evaluation.
    pub current: u32,
    /// The work that arrived during the interval (served work plus queue growth), in millionths of a node.
    pub demand: i64,
    /// The demand forecast for the time when a node requested now will be ready.
    pub forecast: Forecast,
    /// The forecast from yesterday's load at the same time of day, or `None` if seasonal forecasting is off.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "Option::is_none")
    )]
    pub season: Option<Season>,
    /// The minimum spare capacity to add to the forecast, in millionths of a node.
    pub base_headroom: i64,
    /// The spare capacity needed to cover the usual forecast error, in millionths of a node.
    pub error_headroom: i64,
    /// The demand to provision for, in millionths of a node. It is the largest of these values:
    ///
    /// - the forecast plus the larger of `base_headroom` and `error_headroom`
    /// - the current demand
    /// - the seasonal forecast plus minimum headroom, if that forecast was accurate recently
    pub covered: i64,
    /// The extra capacity added because the service level was missed recently, in millionths of a node.
    pub panic: i64,
    /// The remaining time for which extra capacity is added after a missed service level.
    #[cfg_attr(feature = "serde", serde(rename = "panic_left_micros"))]
    pub panic_left: Micros,
    /// The extra capacity added to clear queued work, in millionths of a node.
    pub backlog: i64,
    /// The total work to provision for, in millionths of a node: the sum of `covered`, `panic` and `backlog`.
    pub work: i64,
    /// The highest utilization that meets the service level, per mille.
    pub slo_utilization: u32,
    /// The number of nodes needed to do `work` within the service level, at least 1.
    pub need: u32,
    /// The penalty that lengthens the scale-in delay. It grows by 1,000 for each scale-in that had to be reversed soon,
    /// and decays over time.
    pub penalty: i64,
    /// The current scale-in delay: a scale-in must keep enough nodes for the peak need within this period.
    #[cfg_attr(feature = "serde", serde(rename = "hold_micros"))]
    pub hold: Micros,
    /// The peak `need` within the scale-in delay, or `None` if the delay is zero. A scale-in does not go below it.
    pub held: Option<Need>,
    /// The number of nodes needed for `work` plus the scale-in margin (the `hysteresis` setting). A scale-in does not
    /// go below this number.
    pub roomy: u32,
    /// The number of nodes that the strategy proposes.
    pub nodes: u32,
    /// The rule that determined the proposed number of nodes.
    pub rule: QuorateRule,
}

/// Whether all, some or none of the ready nodes reported their load.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Sight {
    /// The load of the whole fleet is known.
    #[default]
    Complete,
    /// Only some ready nodes reported their load. The others are assumed to be equally busy, and no node is removed.
    Partial,
    /// No ready node reported its load, so the forecast and the fleet size stay unchanged.
    Nothing,
}

/// The rule of the `Quorate` strategy that determined the proposed size.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum QuorateRule {
    /// No node reported its load, so the size is unchanged.
    #[default]
    NoData,
    /// A scale-in was blocked because some ready nodes did not report their load.
    MissingData,
    /// The current demand determined the size, because it is at least the forecast plus headroom.
    Demand,
    /// The forecast plus the minimum headroom determined the size.
    BaseHeadroom,
    /// The forecast plus headroom for its usual error determined the size.
    ErrorHeadroom,
    /// Yesterday's load at this time of day, plus the minimum headroom, determined the size.
    Season,
    /// The extra capacity added after a missed service level determined the size.
    Panic,
    /// The extra capacity needed to clear queued work determined the size.
    Backlog,
    /// There is no work, but the strategy always keeps one node.
    OneNode,
    /// A recent peak within the scale-in delay limited the scale-in.
    Hold,
    /// The scale-in margin (`hysteresis`) limited the scale-in.
    Hysteresis,
}

impl QuorateRecord {
    /// Creates a record of the measured load and the forecast. The caller fills in the remaining fields.
    pub(super) fn new(tick: &Tick, demand: i64, forecast: Forecast, now: Micros) -> Self {
        Self {
            demand,
            forecast,
            ..Self::without_data(tick.current, tick.ready, now)
        }
        .with_load(tick)
    }

    /// Creates the record of an evaluation that has no load data and keeps the current size.
    pub(super) fn without_data(current: u32, ready: u32, now: Micros) -> Self {
        Self {
            at: now,
            sight: Sight::Nothing,
            served_milli: 0,
            queue_milli: None,
            ready,
            current,
            demand: 0,
            forecast: Forecast::default(),
            season: None,
            base_headroom: 0,
            error_headroom: 0,
            covered: 0,
            panic: 0,
            panic_left: Micros::ZERO,
            backlog: 0,
            work: 0,
            slo_utilization: 0,
            need: current,
            penalty: 0,
            hold: Micros::ZERO,
            held: None,
            roomy: current,
            nodes: current,
            rule: QuorateRule::NoData,
        }
    }

    fn with_load(self, tick: &Tick) -> Self {
        Self {
            sight: Sight::Complete,
            served_milli: tick.served_milli,
            queue_milli: tick.queue_milli,
            ..self
        }
    }

    /// Returns the forecast plus the larger of `base_headroom` and `error_headroom`.
    pub(super) fn forecast_with_headroom(&self) -> i64 {
        let headroom = self.base_headroom.max(self.error_headroom);
        self.forecast.demand.saturating_add(headroom)
    }

    /// Sets the proposed size and its rule. A scale-out goes to `need` at once. A scale-in stops at the larger of
    /// `held` (the recent peak need) and `roomy` (the need plus the scale-in margin).
    ///
    /// `rule_behind_need` returns the rule that explains `need`. It is called only if neither `held` nor `roomy`
    /// determines the size.
    pub(super) fn decide(&mut self, rule_behind_need: impl FnOnce(&Self) -> QuorateRule) {
        if self.need >= self.current {
            (self.nodes, self.rule) = (self.need, rule_behind_need(self));
            return;
        }
        let held = self.held.map_or(1, |held| held.nodes.max(1));
        self.nodes = self.current.min(held.max(self.roomy));
        self.rule = if held > self.roomy && held > self.need {
            QuorateRule::Hold
        } else if self.roomy > self.need {
            QuorateRule::Hysteresis
        } else {
            rule_behind_need(self)
        };
    }

    /// Records that only some ready nodes reported their load. Cancels a proposed scale-in, because the nodes that did
    /// not report may be overloaded.
    pub(super) fn mark_partial(&mut self) {
        self.sight = Sight::Partial;
        if self.nodes < self.current {
            self.nodes = self.current;
            self.rule = QuorateRule::MissingData;
        }
    }
}
