//! The record of one KEDA evaluation, and its explanation.
//!
//! KEDA has two parts. Its operator starts an idle fleet when a trigger (a metric or a cron schedule) is active, and
//! stops the fleet after a cooldown without active triggers. Its HPA sizes the running fleet.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::hpa::{HpaRecord, HpaRule};
use crate::text::{Nodes, impl_display};
use crate::{Step, StepName, StrategyRule};

/// The result and intermediate values of one [`Keda`](super::Keda) evaluation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub struct KedaRecord {
    /// The fleet size that the strategy proposes.
    pub nodes: u32,
    /// The part of KEDA that the proposal comes from.
    pub rule: KedaRule,
    /// The size that a cron trigger or the fallback for a failing metric asked for. `None` unless that size was the
    /// largest proposal in the HPA.
    pub supplied_nodes: Option<u32>,
    /// The HPA's evaluation, or `None` if the operator decided.
    pub hpa: Option<HpaRecord>,
}

/// The part of KEDA that determined the proposed size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum KedaRule {
    /// The HPA scaled on measured metrics.
    Metrics,
    /// A cron trigger made the largest proposal.
    Cron,
    /// The fallback for a failing metric made the largest proposal.
    Fallback,
    /// A trigger is active, so the idle fleet starts.
    Activated,
    /// No trigger is active, so the fleet stays idle.
    Inactive,
    /// No trigger is active, but the cooldown has not ended.
    Cooldown,
    /// The cooldown has ended, so the fleet becomes idle.
    Deactivated,
    /// A trigger's metric is unavailable, so the empty fleet does not start.
    FailedTrigger,
    /// Scaling is paused.
    Paused,
}

impl_display!(KedaRule {
    Metrics => "the metrics",
    Cron => "a cron trigger",
    Fallback => "the fallback",
    Activated => "an active trigger",
    Inactive => "inactive triggers",
    Cooldown => "the cooldown",
    Deactivated => "the end of the cooldown",
    FailedTrigger => "a failed trigger",
    Paused => "the pause",
});

impl KedaRecord {
    /// Returns the binding rule, which is the rule that determined the size.
    ///
    /// The result is KEDA's own rule in three cases: the cooldown keeps the fleet running, the HPA adopted a cron or
    /// fallback size unchanged, or the HPA did not run. Otherwise the result is the HPA's rule.
    pub(crate) fn binding(&self) -> StrategyRule {
        match (self.rule, self.hpa.as_ref().map(HpaRecord::rule)) {
            (KedaRule::Cooldown, _)
            | (KedaRule::Cron | KedaRule::Fallback, Some(HpaRule::Target))
            | (_, None) => StrategyRule::Keda(self.rule),
            (_, Some(rule)) => StrategyRule::Hpa(rule),
        }
    }

    /// Returns the steps that explain the decision: the HPA's steps, followed by one for KEDA's own rule, if any.
    pub fn steps(&self) -> Vec<Step> {
        let mut steps = self.hpa.as_ref().map_or_default(HpaRecord::steps);
        if self.rule == KedaRule::Metrics {
            return steps;
        }
        let keda_decided = matches!(self.binding(), StrategyRule::Keda(_));
        // Only one step may be marked as binding. If KEDA's own rule decided, unmark the HPA's steps.
        for step in &mut steps {
            step.binding &= !keda_decided;
        }
        steps.push(Step {
            name: match self.rule {
                KedaRule::Cooldown => StepName::Cooldown,
                _ => StepName::Mode,
            },
            detail: self.evidence(),
            value: self.nodes.to_string(),
            binding: keda_decided,
        });
        steps
    }

    /// Returns a description of the triggers behind the proposed size.
    pub fn evidence(&self) -> String {
        let nodes = Nodes(self.supplied_nodes.unwrap_or(0).into());
        String::from(match self.rule {
            KedaRule::Metrics => {
                return self.hpa.as_ref().map_or_default(HpaRecord::evidence);
            }
            KedaRule::Cron if nodes.0 == 0 => "no cron window is open",
            KedaRule::Cron => return format!("an open cron window asks for {nodes}"),
            KedaRule::Fallback => {
                return format!("a metric keeps failing, and the fallback asks for {nodes}");
            }
            KedaRule::Activated => "a trigger is active",
            KedaRule::Inactive | KedaRule::Cooldown => "no trigger is active",
            KedaRule::Deactivated => "no trigger was active during the cooldown",
            KedaRule::FailedTrigger => "a trigger's metric is unavailable",
            KedaRule::Paused => "scaling is paused",
        })
    }
}
