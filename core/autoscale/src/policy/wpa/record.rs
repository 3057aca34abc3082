//! The record of one evaluation of Datadog's Watermark Pod Autoscaler (WPA), and its explanation.
//!
//! The WPA keeps each metric between a low and a high threshold, called watermarks. Velocity limits cap the size of one
//! change, and a forbidden window is a cooldown after a change. Each node of the fleet counts as one replica.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::{
    Countdown, LimitReason, NotAvailable, Permission, Position, Proposal, ReconcileRule,
    Reconciled, Regime,
};
use crate::fixed::Milli;
use crate::text::{Nodes, Span, explanation_steps, impl_display, join};
use crate::{Step, StepName};

/// The result and intermediate values of one [`Wpa`](super::Wpa) evaluation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct WpaRecord {
    /// The fleet size before the evaluation.
    pub current: u32,
    /// The number of ready nodes used in the calculation, or zero if too few are ready.
    pub ready: u32,
    /// Each metric's value and proposal, in the order of the metrics.
    pub metrics: Vec<MetricRecord>,
    /// The result of applying the limits and waiting times, or the reason why no size could be computed.
    pub outcome: Outcome,
    /// The fleet size that the strategy proposes.
    pub nodes: u32,
}

/// One metric's value and the replica count that it proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MetricRecord {
    /// The metric's value in thousandths, or `None` if the value is missing. Despite the name, the value can be a
    /// per-node average as well as a total.
    pub sum: Option<i64>,
    /// The metric's proposal, or `None` if there is no data or too few nodes are ready.
    pub proposal: Option<Proposal>,
}

/// The replica count chosen from the metrics' proposals, or the reason why none could be chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Outcome {
    /// The largest proposal was checked against the limits and waiting times.
    Reconciled {
        /// The largest replica count that any metric proposed.
        proposed: u32,
        /// Whether any metric is outside its watermarks.
        regime: Regime,
        /// The result of applying the limits and waiting times.
        step: Reconciled,
        /// The time remaining in each direction's forbidden window.
        countdown: Countdown,
    },
    /// Too few nodes are ready.
    NotAvailable(NotAvailable),
    /// A metric is missing, so the size is unchanged.
    MissingData,
}

/// The rule that determined the size proposed by the watermark strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum WpaRule {
    /// A metric above its high watermark determined the size.
    HighWatermark,
    /// A metric below its low watermark determined the size.
    LowWatermark,
    /// The metrics are within their watermarks, but the `converge` option changed the size by one step to move a metric
    /// closer to a watermark.
    Convergence,
    /// All metrics are within their watermarks.
    WithinWatermarks,
    /// The scale-up velocity limit applied.
    ScaleUpLimit,
    /// The scale-down velocity limit applied.
    ScaleDownLimit,
    /// The minimum replica count applied.
    MinReplicas,
    /// The maximum replica count applied.
    MaxReplicas,
    /// Scaling is forbidden because the last change is too recent.
    ForbiddenWindow,
    /// The metric has not been outside its watermarks for long enough.
    Delay,
    /// The fleet is empty: either one node is started, or autoscaling is disabled.
    FromZero,
    /// Too few nodes are ready.
    NotAvailable,
    /// A metric is missing.
    MissingData,
}

impl_display!(WpaRule {
    HighWatermark => "the high watermark",
    LowWatermark => "the low watermark",
    Convergence => "convergence to a watermark",
    WithinWatermarks => "the range between the watermarks",
    ScaleUpLimit => "the scale-up limit",
    ScaleDownLimit => "the scale-down limit",
    MinReplicas => "the minimum replica count",
    MaxReplicas => "the maximum replica count",
    ForbiddenWindow => "the forbidden window",
    Delay => "the scaling delay",
    FromZero => "the rule for an empty fleet",
    NotAvailable => "the share of ready nodes",
    MissingData => "missing data",
});

impl WpaRecord {
    /// Returns the fleet size that this evaluation proposed, before the policy's guards (safety limits) are applied.
    pub const fn nodes(&self) -> u32 {
        self.nodes
    }

    /// Returns the rule that determined the proposed size.
    pub fn rule(&self) -> WpaRule {
        let Outcome::Reconciled {
            regime,
            step: reconciled,
            ..
        } = &self.outcome
        else {
            return match self.outcome {
                Outcome::NotAvailable(_) => WpaRule::NotAvailable,
                _ => WpaRule::MissingData,
            };
        };
        match (reconciled.rule, reconciled.permission) {
            (ReconcileRule::Disabled | ReconcileRule::FromZero, _) => WpaRule::FromZero,
            (ReconcileRule::AboveMax, _) => WpaRule::MaxReplicas,
            (ReconcileRule::BelowMin, _) => WpaRule::MinReplicas,
            (ReconcileRule::Permission, Permission::ForbiddenWindow { .. }) => {
                WpaRule::ForbiddenWindow
            }
            (ReconcileRule::Permission, Permission::Delayed { .. }) => WpaRule::Delay,
            (ReconcileRule::Permission | ReconcileRule::Proposal, _) => {
                self.rule_of_proposal(*regime, reconciled)
            }
        }
    }

    /// Returns the rule that determined the size when no waiting time blocked the change: a limit if one applied, and
    /// otherwise the winning metric's position.
    fn rule_of_proposal(&self, regime: Regime, reconciled: &Reconciled) -> WpaRule {
        match reconciled.normalized.reason {
            LimitReason::ScaleUpLimit => WpaRule::ScaleUpLimit,
            LimitReason::ScaleDownLimit => WpaRule::ScaleDownLimit,
            LimitReason::TooFewReplicas => WpaRule::MinReplicas,
            LimitReason::TooManyReplicas => WpaRule::MaxReplicas,
            LimitReason::DesiredWithinRange => match (regime, self.winning_position()) {
                (Regime::Unstable, Position::Above) => WpaRule::HighWatermark,
                (Regime::Unstable, Position::Below) => WpaRule::LowWatermark,
                _ if self.nodes == self.current => WpaRule::WithinWatermarks,
                _ => WpaRule::Convergence,
            },
        }
    }

    /// Returns the position, relative to its watermarks, of the metric with the largest proposal.
    fn winning_position(&self) -> Position {
        let proposals = self.metrics.iter().filter_map(|metric| metric.proposal);
        proposals
            .max_by_key(|proposal| (proposal.replicas, proposal.position))
            .map_or(Position::Within, |proposal| proposal.position)
    }

    /// Returns the steps that explain the decision: proposals, limits and waiting times.
    pub fn steps(&self) -> Vec<Step> {
        let mut steps = Vec::with_capacity(3);
        steps.push((StepName::Proposals, self.proposals_step()));
        if let Outcome::Reconciled {
            proposed,
            step: reconciled,
            countdown,
            ..
        } = &self.outcome
        {
            steps.push((StepName::RateLimited, limits_step(*proposed, reconciled)));
            steps.push((StepName::Cooldown, self.waiting_step(reconciled, countdown)));
        }
        explanation_steps(binding_step(self.rule()), steps)
    }

    /// Describes each metric relative to its watermarks. If too few nodes are ready, describes that shortage instead.
    pub fn evidence(&self) -> String {
        match self.outcome {
            Outcome::NotAvailable(reason) => reason.to_string(),
            Outcome::Reconciled { .. } | Outcome::MissingData => {
                join(self.metrics.iter().map(ToString::to_string), "; ")
            }
        }
    }

    /// Returns the description and the value of the explanation step for the proposals. `waiting_step` and
    /// `limits_step` do the same for their steps.
    fn proposals_step(&self) -> (String, String) {
        let proposed = |metric: &MetricRecord| {
            metric.proposal.map_or_else(
                || String::from("?"),
                |proposal| proposal.replicas.to_string(),
            )
        };
        (
            self.evidence(),
            join(self.metrics.iter().map(proposed), " · "),
        )
    }

    fn waiting_step(&self, reconciled: &Reconciled, countdown: &Countdown) -> (String, String) {
        let detail = match reconciled.permission {
            Permission::Granted => String::from("scaling is allowed"),
            Permission::NoChange => String::from("no change is pending"),
            Permission::ForbiddenWindow { .. } => format!(
                "scaling is forbidden for another {} (up) and {} (down)",
                Span(countdown.up),
                Span(countdown.down)
            ),
            Permission::Delayed {
                remaining: Some(remaining),
            } => format!(
                "the metric must stay outside the watermarks for another {}",
                Span(remaining)
            ),
            Permission::Delayed { remaining: None } => {
                String::from("no metric has crossed the watermark in this direction")
            }
        };
        (detail, self.nodes.to_string())
    }
}

/// Returns the explanation step to mark as binding (decisive) when `rule` determined the size.
const fn binding_step(rule: WpaRule) -> StepName {
    match rule {
        WpaRule::HighWatermark
        | WpaRule::LowWatermark
        | WpaRule::Convergence
        | WpaRule::WithinWatermarks
        | WpaRule::NotAvailable
        | WpaRule::MissingData => StepName::Proposals,
        WpaRule::ScaleUpLimit
        | WpaRule::ScaleDownLimit
        | WpaRule::MinReplicas
        | WpaRule::MaxReplicas
        | WpaRule::FromZero => StepName::RateLimited,
        WpaRule::ForbiddenWindow | WpaRule::Delay => StepName::Cooldown,
    }
}

fn limits_step(proposed: u32, reconciled: &Reconciled) -> (String, String) {
    let detail = match reconciled.normalized.reason {
        LimitReason::DesiredWithinRange => format!("{proposed} is within range"),
        LimitReason::ScaleUpLimit => format!("{proposed} exceeds the scale-up limit"),
        LimitReason::ScaleDownLimit => format!("{proposed} exceeds the scale-down limit"),
        LimitReason::TooFewReplicas => format!("{proposed} is below the minimum"),
        LimitReason::TooManyReplicas => format!("{proposed} is above the maximum"),
    };
    (detail, reconciled.normalized.replicas.to_string())
}

impl fmt::Display for MetricRecord {
    /// Writes, for example, `the metric is at 0.912, above the high watermark of 0.88, and needs 7 nodes`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(proposal) = self.proposal else {
            return match self.sum {
                Some(sum) => write!(f, "the metric is at {}, but no node is ready", Milli(sum)),
                None => f.write_str("a metric is unknown"),
            };
        };
        let usage = Milli(proposal.utilization);
        let (low, high) = (Milli(proposal.low), Milli(proposal.high));
        match proposal.position {
            Position::Above => write!(
                f,
                "the metric is at {usage}, above the high watermark of {high}"
            )?,
            Position::Below => write!(
                f,
                "the metric is at {usage}, below the low watermark of {low}"
            )?,
            Position::Within => write!(
                f,
                "the metric is at {usage}, between the watermarks {low} and {high}"
            )?,
        }
        write!(f, ", and needs {}", Nodes(u64::from(proposal.replicas)))
    }
}
