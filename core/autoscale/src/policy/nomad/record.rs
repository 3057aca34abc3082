//! The record of one Nomad evaluation, and its explanation.
//!
//! A *check* is a metric and a strategy that proposes a node count. The safest proposal wins, which is the one that
//! keeps the most capacity.
//!
//! Each `*_step` function returns a `(detail, value)` pair: the description of one [`Step`] and its short result.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{Action, Offer, Reason};
use crate::fixed::Milli;
use crate::text::{Span, explanation_steps, impl_display, join};
use crate::{Step, StepName};

/// The result and intermediate values of one [`Nomad`](super::Nomad) evaluation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct NomadRecord {
    /// The fleet size before the evaluation.
    pub current: u32,
    /// Each check's result, in the order of the checks.
    pub checks: Vec<CheckRecord>,
    /// The index of the check whose missing data aborted the evaluation, if any.
    pub failed: Option<usize>,
    /// The index of the winning check, or `None` if no check had a result or the evaluation was aborted.
    pub winner: Option<usize>,
    /// Whether the winning action was queued for execution, blocked (for example by a cooldown) or unnecessary.
    pub offer: Offer,
    /// The fleet size that the strategy proposes.
    pub nodes: u32,
}

/// The result of one check in one evaluation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct CheckRecord {
    /// The current value of the check's metric in thousandths, or `None` if the value is missing.
    pub value: Option<i64>,
    /// The number of samples within the check's query window, the period for which samples are kept.
    pub samples: u32,
    /// The action that the check proposes, or `None` if the check needs samples and has none.
    pub action: Option<Action>,
}

/// The rule that determined the size proposed by the Nomad strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum NomadRule {
    /// A target-value check determined the size.
    TargetValue,
    /// A threshold check had enough samples within its bounds and determined the size.
    Threshold,
    /// A pass-through check used its metric's value as the size.
    PassThrough,
    /// A fixed-value check determined the size.
    FixedValue,
    /// The size was clamped to the minimum or maximum.
    Limits,
    /// The safest check wants no change.
    NoChange,
    /// The cooldown after the last scaling action is still active.
    Cooldown,
    /// A check had no data and aborted the evaluation.
    FailedCheck,
    /// No check has any data.
    MissingData,
}

impl_display!(NomadRule {
    TargetValue => "the target value",
    Threshold => "the threshold check",
    PassThrough => "the pass-through check",
    FixedValue => "the fixed value",
    Limits => "the node count limits",
    NoChange => "the safest check",
    Cooldown => "the cooldown",
    FailedCheck => "a failed check",
    MissingData => "missing data",
});

impl NomadRecord {
    /// Returns the proposed fleet size, before the policy's guards (safety limits such as a change budget) are applied.
    pub const fn nodes(&self) -> u32 {
        self.nodes
    }

    /// Returns the action of the winning check, or `None` if no check won.
    pub fn winning_action(&self) -> Option<&Action> {
        self.checks.get(self.winner?)?.action.as_ref()
    }

    /// Returns the rule that determined the proposed size.
    pub fn rule(&self) -> NomadRule {
        if self.failed.is_some() {
            return NomadRule::FailedCheck;
        }
        let Some(action) = self.winning_action() else {
            return NomadRule::MissingData;
        };
        if let Offer::OnCooldown { .. } = self.offer {
            return NomadRule::Cooldown;
        }
        match action.reason {
            None => NomadRule::NoChange,
            Some(Reason::Factor { .. }) => NomadRule::TargetValue,
            Some(Reason::WithinBounds { .. }) => NomadRule::Threshold,
            Some(Reason::MetricIs { .. }) => NomadRule::PassThrough,
            Some(Reason::FixedValue { .. }) => NomadRule::FixedValue,
            Some(Reason::Capped { .. }) => NomadRule::Limits,
        }
    }

    /// Returns the steps that explain the decision: the checks' proposals, the winning check and the cooldown.
    pub fn steps(&self) -> Vec<Step> {
        let binding = match self.rule() {
            NomadRule::FailedCheck | NomadRule::MissingData => StepName::Proposals,
            NomadRule::Cooldown => StepName::Cooldown,
            _ => StepName::Winner,
        };
        let steps = [
            (StepName::Proposals, self.votes_step()),
            (StepName::Winner, self.winner_step()),
            (StepName::Cooldown, self.cooldown_step()),
        ];
        explanation_steps(binding, steps)
    }

    /// Returns a description of the check that failed or won. If there is no such check, describes all checks.
    pub fn evidence(&self) -> String {
        match self.failed.or(self.winner) {
            Some(index) => self.describe_check(index),
            None => join(
                (0..self.checks.len()).map(|index| self.describe_check(index)),
                "; ",
            ),
        }
    }

    fn votes_step(&self) -> (String, String) {
        let wanted = |check: &CheckRecord| match check.action.as_ref().map(Action::wanted) {
            None => String::from("?"),
            Some(None) => self.current.to_string(),
            Some(Some(count)) => count.to_string(),
        };
        (
            join(
                (0..self.checks.len()).map(|index| self.describe_check(index)),
                " · ",
            ),
            join(self.checks.iter().map(wanted), " · "),
        )
    }

    fn winner_step(&self) -> (String, String) {
        let Some((index, action)) = self.winner.zip(self.winning_action()) else {
            return (String::from("no check has data"), self.current.to_string());
        };
        match action.wanted() {
            None => (
                format!("check {} is the safest choice: no change", index + 1),
                self.current.to_string(),
            ),
            Some(count) => (
                format!(
                    "check {} is the safest choice: scale {}",
                    index + 1,
                    action.direction
                ),
                count.to_string(),
            ),
        }
    }

    fn cooldown_step(&self) -> (String, String) {
        let detail = match self.offer {
            Offer::OnCooldown { remaining } => format!("{} left", Span(remaining)),
            Offer::NotNeeded => String::from("no change is pending"),
            Offer::Scaling => String::from("another scaling action is in progress"),
            Offer::RequestSlot | Offer::Waiting => String::from("no cooldown is active"),
        };
        (detail, self.nodes.to_string())
    }

    /// Describes one check's measurement and proposal, followed by Nomad's own reason.
    fn describe_check(&self, index: usize) -> String {
        let Some(check) = self.checks.get(index) else {
            return String::new();
        };
        let number = index + 1;
        let Some(action) = &check.action else {
            return format!("check {number} has no samples");
        };
        let value = check.value.map_or_else(
            || String::from("has no current value"),
            |value| format!("measures {}", Milli(value)),
        );
        match (action.wanted(), action.reason) {
            (Some(count), Some(reason)) => {
                format!("check {number} {value} and asks for a size of {count} ({reason})")
            }
            _ => format!("check {number} {value} and asks for no change"),
        }
    }
}
