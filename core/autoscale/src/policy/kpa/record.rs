//! The record of one evaluation of the Knative Pod Autoscaler (KPA), and its explanation.
//!
//! The KPA averages the load over a long *stable window* and a short *panic window*. One run of its decider, called a
//! *tick*, turns the two averages into a pod count. Each node of the fleet counts as one pod.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::{Mode, Tick, ZeroDecision};
use crate::Micros;
use crate::fixed::Milli;
use crate::policy::signal::Seen;
use crate::text::{Nodes, Span, explanation_steps, impl_display};
use crate::{Step, StepName};

/// The result and intermediate values of one [`Kpa`](super::Kpa) evaluation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct KpaRecord {
    /// The fleet size before the evaluation.
    pub current: u32,
    /// The current load sample, or `None` if it is missing.
    pub seen: Option<Seen>,
    /// The load averages and the pod count computed from them, or `None` if the stable window has no samples.
    pub reading: Option<Reading>,
    /// The decision on whether to scale to zero yet. `None` unless no nodes are needed and the minimum fleet size is
    /// zero.
    pub sleep: Option<Sleep>,
    /// The fleet size that the strategy proposes.
    pub nodes: u32,
}

/// The load averaged over the stable and panic windows, with the pod count computed from the two.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Reading {
    /// The load over the stable window, in thousandths, rounded down.
    pub stable: i64,
    /// The load over the panic window, in thousandths, rounded down.
    pub panic: i64,
    /// The decider's result and intermediate values.
    pub tick: Tick,
}

/// The decision on whether a fleet that needs no nodes may scale to zero yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Sleep {
    /// The scale-to-zero decision.
    pub decision: ZeroDecision,
}

/// The rule that determined the size proposed by the Knative strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum KpaRule {
    /// The average load over the stable window determined the size.
    StableWindow,
    /// The average load over the panic window needed more nodes and determined the size.
    PanicWindow,
    /// Panic mode, which a burst of load starts, prevented a scale-down.
    Panic,
    /// The maximum scale-up rate limited the size.
    MaxScaleUpRate,
    /// The maximum scale-down rate limited the size.
    MaxScaleDownRate,
    /// The size was raised to the activation scale, the minimum for a fleet with any load.
    ActivationScale,
    /// The fleet keeps a larger size that it needed recently, because the scale-down delay has not passed.
    ScaleDownDelay,
    /// The scale-to-zero procedure determined the size.
    ScaleToZero,
    /// The stable window has no load samples, so the size is unchanged.
    MissingData,
}

impl_display!(KpaRule {
    StableWindow => "the stable window",
    PanicWindow => "the panic window",
    Panic => "panic mode",
    MaxScaleUpRate => "the maximum scale-up rate",
    MaxScaleDownRate => "the maximum scale-down rate",
    ActivationScale => "the activation scale",
    ScaleDownDelay => "the scale-down delay",
    ScaleToZero => "the scale-to-zero procedure",
    MissingData => "missing data",
});

impl KpaRecord {
    /// Returns the fleet size that this evaluation proposed, before the policy's guards (safety limits) are applied.
    pub const fn nodes(&self) -> u32 {
        self.nodes
    }

    /// Returns the rule that determined the proposed size.
    pub fn rule(&self) -> KpaRule {
        match (&self.reading, &self.sleep) {
            (None, _) => KpaRule::MissingData,
            (Some(_), Some(_)) => KpaRule::ScaleToZero,
            (Some(reading), None) => reading.tick.rule(),
        }
    }

    /// Returns the steps that explain the decision: load, proposals, rate limits, mode and scale-down delay.
    pub fn steps(&self) -> Vec<Step> {
        let mut steps = Vec::with_capacity(6);
        steps.push((StepName::Demand, self.demand_step()));
        if let Some(Reading { tick, .. }) = &self.reading {
            steps.push((StepName::Proposals, proposals_step(tick)));
            steps.push((StepName::RateLimited, rates_step(tick)));
            steps.push((StepName::Mode, mode_step(tick)));
            steps.push((StepName::Stabilized, delay_step(tick)));
        }
        if let Some(sleep) = self.sleep {
            let text = (sleep.to_string(), self.nodes.to_string());
            steps.push((StepName::Winner, text));
        }
        explanation_steps(binding_step(self.rule()), steps)
    }

    /// Returns a description of the two load averages and the node count that each needs.
    ///
    /// For example: `the average load of 7.412 needs 11 nodes, and …`.
    pub fn evidence(&self) -> String {
        match &self.reading {
            None => String::from("no load was reported during the stable window"),
            Some(Reading {
                stable,
                panic,
                tick,
            }) => format!(
                "the average load of {} needs {}, and the recent load of {} needs {}",
                Milli(*stable),
                Nodes(u64::from(tick.stable_needed)),
                Milli(*panic),
                tick.panic_needed
            ),
        }
    }

    /// Returns the description and the value of the explanation step for the load. The other functions that return a
    /// pair of strings do the same for their steps.
    fn demand_step(&self) -> (String, String) {
        let now = match self.seen {
            None => String::from("no current sample"),
            Some(seen) if seen.is_complete => format!("{} now", Milli(seen.total)),
            Some(seen) => format!("{} now, from only some nodes", Milli(seen.total)),
        };
        match &self.reading {
            None => (now, String::from("unknown")),
            Some(reading) => (
                format!(
                    "{now}; average {} in the stable window and {} in the panic window",
                    Milli(reading.stable),
                    Milli(reading.panic)
                ),
                Milli(reading.stable).to_string(),
            ),
        }
    }
}

impl Tick {
    /// Returns the rule that determined the desired pod count in this tick.
    pub fn rule(&self) -> KpaRule {
        // Check the stages from last to first, and report the last stage that changed the count.
        if self.desired != self.undelayed {
            return KpaRule::ScaleDownDelay;
        }
        // `needed` is the count that the deciding window's load needs. `adjusted` is that count after the rate limits
        // and the activation scale.
        let (adjusted, needed, window_rule) = match self.mode {
            Mode::Panic if self.panic > self.stable => {
                (self.panic, self.panic_needed, KpaRule::PanicWindow)
            }
            Mode::Panic | Mode::Stable => (self.stable, self.stable_needed, KpaRule::StableWindow),
        };
        // As in `Decider::tick`, the scale-up limit is applied last, so it wins if it is below the scale-down limit.
        let rate_limited = needed.max(self.max_scale_down).min(self.max_scale_up);
        if self.undelayed > adjusted {
            KpaRule::Panic
        } else if adjusted != rate_limited {
            KpaRule::ActivationScale
        } else if rate_limited < needed {
            KpaRule::MaxScaleUpRate
        } else if rate_limited > needed {
            KpaRule::MaxScaleDownRate
        } else {
            window_rule
        }
    }
}

/// Returns the explanation step to mark as binding (decisive) when `rule` determined the size.
const fn binding_step(rule: KpaRule) -> StepName {
    match rule {
        KpaRule::StableWindow | KpaRule::PanicWindow => StepName::Proposals,
        KpaRule::Panic => StepName::Mode,
        KpaRule::MaxScaleUpRate | KpaRule::MaxScaleDownRate | KpaRule::ActivationScale => {
            StepName::RateLimited
        }
        KpaRule::ScaleDownDelay => StepName::Stabilized,
        KpaRule::ScaleToZero => StepName::Winner,
        KpaRule::MissingData => StepName::Demand,
    }
}

fn proposals_step(tick: &Tick) -> (String, String) {
    let (stable, panic) = (tick.stable_needed, tick.panic_needed);
    (
        format!("stable window → {stable} · panic window → {panic}"),
        format!("{stable} · {panic}"),
    )
}

fn rates_step(tick: &Tick) -> (String, String) {
    (
        format!(
            "with {} ready, one step can reach {} to {} nodes",
            tick.ready_pods, tick.max_scale_down, tick.max_scale_up
        ),
        format!("{} · {}", tick.stable, tick.panic),
    )
}

fn mode_step(tick: &Tick) -> (String, String) {
    let over = if tick.over_panic_threshold {
        "the recent load exceeds the panic threshold"
    } else {
        "the recent load is below the panic threshold"
    };
    let mode = match tick.mode {
        Mode::Stable => "stable mode uses the stable window",
        Mode::Panic => "panic mode uses the larger need and removes no nodes",
    };
    (format!("{over}; {mode}"), tick.undelayed.to_string())
}

fn delay_step(tick: &Tick) -> (String, String) {
    let detail = if tick.desired == tick.undelayed {
        String::from("no recent need was larger")
    } else {
        format!(
            "{} nodes were needed within the scale-down delay",
            tick.desired
        )
    };
    (detail, tick.desired.to_string())
}

impl fmt::Display for Sleep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.decision {
            ZeroDecision::Scale(nodes) => write!(f, "no load: {}", Nodes(u64::from(nodes))),
            ZeroDecision::KeepOne { remaining } => write!(
                f,
                "no load: one node stays until a whole stable window is idle, {} left",
                Span(remaining)
            ),
            ZeroDecision::Deactivate => {
                f.write_str("no load: new requests now go to the request buffer")
            }
            ZeroDecision::Wait {
                remaining: Some(remaining),
            } => write!(f, "no load: the grace period ends in {}", Span(remaining)),
            ZeroDecision::Wait { remaining: None } => {
                f.write_str("no load: waiting for the request buffer")
            }
        }
    }
}

impl ZeroDecision {
    /// Returns the remaining wait before scaling to zero, or `None` if the decision involves no wait or its length is
    /// unknown.
    pub const fn remaining(&self) -> Option<Micros> {
        match self {
            Self::KeepOne { remaining } => Some(*remaining),
            Self::Wait { remaining } => *remaining,
            Self::Scale(_) | Self::Deactivate => None,
        }
    }
}
