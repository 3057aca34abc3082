//! Every number of one evaluation, and the words for them.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{Action, Offer, Reason};
use crate::fixed::Milli;
use crate::words::{Span, join, steps_in_words, words};
use crate::{Step, StepName};

/// One evaluation of a [`Nomad`](super::Nomad).
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct NomadRecord {
    /// The size before.
    pub current: u32,
    /// What each check says, in the order of the checks.
    pub checks: Vec<CheckRecord>,
    /// The number of the check that had no data and stopped everything.
    pub failed: Option<usize>,
    /// The number of the check that won; `None` if none had anything to say.
    pub winner: Option<usize>,
    /// What became of its action.
    pub offer: Offer,
    /// The size that it wants.
    pub nodes: u32,
}

/// One check.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct CheckRecord {
    /// The newest value, in thousandths; `None` if there is none now.
    pub value: Option<i64>,
    /// How many samples there are within the query window.
    pub samples: u32,
    /// What it wants; `None` without samples.
    pub action: Option<Action>,
}

/// The rule that decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum NomadRule {
    /// A metric against its target.
    TargetValue,
    /// Enough samples in a tier.
    Threshold,
    /// A metric that is the count.
    PassThrough,
    /// A count that is fixed.
    FixedValue,
    /// The limits of the count.
    Limits,
    /// The safest check wants no change.
    NoChange,
    /// The last action is too recent.
    Cooldown,
    /// A check had no data, and without it nothing may be done.
    FailedCheck,
    /// No check has any data.
    MissingData,
}

words!(NomadRule {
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
    /// The answer before the guards.
    pub const fn nodes(&self) -> u32 {
        self.nodes
    }

    /// What the winning check wants.
    pub fn winning_action(&self) -> Option<&Action> {
        self.checks.get(self.winner?)?.action.as_ref()
    }

    /// The rule that bound.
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

    /// The votes, the winner and the cooldown, in words.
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
        steps_in_words(binding, steps)
    }

    /// The check that decided, and its reason.
    pub fn evidence(&self) -> String {
        match self.failed.or(self.winner) {
            Some(at) => self.check(at),
            None => join((0..self.checks.len()).map(|at| self.check(at)), "; "),
        }
    }

    fn votes_step(&self) -> (String, String) {
        let wanted = |check: &CheckRecord| match check.action.as_ref().map(Action::wanted) {
            None => String::from("?"),
            Some(None) => self.current.to_string(),
            Some(Some(count)) => count.to_string(),
        };
        (
            join((0..self.checks.len()).map(|at| self.check(at)), " · "),
            join(self.checks.iter().map(wanted), " · "),
        )
    }

    fn winner_step(&self) -> (String, String) {
        let Some((at, action)) = self.winner.zip(self.winning_action()) else {
            return (String::from("no check has data"), self.current.to_string());
        };
        match action.wanted() {
            None => (
                format!("check {} is the safest choice: no change", at + 1),
                self.current.to_string(),
            ),
            Some(count) => (
                format!(
                    "check {} is the safest choice: scale {}",
                    at + 1,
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

    /// One check's measurement and proposal, followed by Nomad's own reason.
    fn check(&self, at: usize) -> String {
        let Some(check) = self.checks.get(at) else {
            return String::new();
        };
        let number = at + 1;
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
