//! The record of one step scaling evaluation, and its explanation.
//!
//! Each step policy has an alarm and *bands*: ranges of the metric's distance from the alarm threshold. When the alarm
//! fires, the matching band gives the adjustment of the fleet size. The *group* is the fleet, in AWS's terms.
//!
//! A [`Step`] is one line of the explanation, whereas a [`GroupStep`] is the result of an adjustment. The private
//! `*_step` functions return a `(detail, value)` pair: the description of one [`Step`] and its short result.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{GroupRule, GroupStep};
use crate::Micros;
use crate::fixed::Milli;
use crate::text::{Nodes, Span, explanation_steps, impl_display, join};
use crate::{Step, StepName};

/// The result and intermediate values of one [`StepScaling`](super::StepScaling) evaluation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct StepScalingRecord {
    /// The fleet size before the evaluation.
    pub current: u32,
    /// The number of current nodes that are starting or warming up.
    pub warming: u32,
    /// Each step policy's result, in the order of the policies.
    pub policies: Vec<PolicyRecord>,
    /// The index of the policy that asks for the largest size, or `None` if no firing alarm has a matching band.
    pub winner: Option<usize>,
    /// The remaining cooldown time.
    #[cfg_attr(feature = "serde", serde(rename = "cooldown_micros"))]
    pub cooldown: Micros,
    /// The fleet size that the strategy proposes.
    pub nodes: u32,
}

/// The result of one step policy in one evaluation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct PolicyRecord {
    /// The metric, in thousandths; `None` if there is not enough data.
    pub value: Option<i64>,
    /// The metric minus the alarm threshold, in thousandths, or `None` if there is not enough data.
    pub breach: Option<i64>,
    /// The number of consecutive evaluations that breached the threshold.
    pub breaches: u32,
    /// The index of the matching band, if the alarm is firing and a band matches.
    pub band: Option<usize>,
    /// The result of applying the matching band's adjustment, if a band matches.
    pub step: Option<GroupStep>,
}

/// The rule that determined the size proposed by step scaling.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum StepScalingRule {
    /// The adjustment of the matching band determined the size.
    Band,
    /// The size is unchanged, because a scale-out or scale-in that is in progress already achieves the adjustment.
    InProgress,
    /// No node is removed while nodes are warming up.
    WarmingUp,
    /// The size was raised to the group's minimum.
    MinSize,
    /// The size was lowered to the group's maximum.
    MaxSize,
    /// The cooldown after the last change is still active.
    Cooldown,
    /// No alarm is firing, or no firing alarm has a matching band.
    NoAlarm,
    /// No alarm has data.
    MissingData,
}

impl_display!(StepScalingRule {
    Band => "the alarm's step",
    InProgress => "the change in progress",
    WarmingUp => "the instance warm-up",
    MinSize => "the minimum group size",
    MaxSize => "the maximum group size",
    Cooldown => "the cooldown",
    NoAlarm => "the absence of an alarm",
    MissingData => "missing data",
});

impl StepScalingRecord {
    /// Returns the proposed fleet size, before the policy's guards (safety limits such as a change budget) are applied.
    pub const fn nodes(&self) -> u32 {
        self.nodes
    }

    /// Returns the result of the winning policy's adjustment, or `None` if no policy won.
    pub fn winning_step(&self) -> Option<&GroupStep> {
        self.policies.get(self.winner?)?.step.as_ref()
    }

    /// Returns the rule that determined the proposed size.
    pub fn rule(&self) -> StepScalingRule {
        let Some(step) = self.winning_step() else {
            let has_no_data = self.policies.iter().all(|policy| policy.value.is_none());
            return if has_no_data {
                StepScalingRule::MissingData
            } else {
                StepScalingRule::NoAlarm
            };
        };
        if self.cooldown > Micros::ZERO {
            return StepScalingRule::Cooldown;
        }
        match step.rule {
            GroupRule::Step => StepScalingRule::Band,
            GroupRule::InProgress => StepScalingRule::InProgress,
            GroupRule::WarmingUp => StepScalingRule::WarmingUp,
            GroupRule::MinSize => StepScalingRule::MinSize,
            GroupRule::MaxSize => StepScalingRule::MaxSize,
        }
    }

    /// Returns the steps that explain the decision: alarms, winning adjustment, bounds and cooldown.
    pub fn steps(&self) -> Vec<Step> {
        let binding = match self.rule() {
            StepScalingRule::NoAlarm | StepScalingRule::MissingData => StepName::Proposals,
            StepScalingRule::Cooldown => StepName::Cooldown,
            StepScalingRule::MinSize | StepScalingRule::MaxSize => StepName::Bounded,
            _ => StepName::Winner,
        };
        let mut steps = Vec::with_capacity(4);
        steps.push((StepName::Proposals, self.alarms_step()));
        if let Some((index, step)) = self.winner.zip(self.winning_step()) {
            steps.push((StepName::Winner, winner_step(index, step)));
            steps.push((StepName::Bounded, bounded_step(step)));
        }
        if self.cooldown > Micros::ZERO {
            let detail = format!("{} left", Span(self.cooldown));
            steps.push((StepName::Cooldown, (detail, self.nodes.to_string())));
        }
        explanation_steps(binding, steps)
    }

    /// Returns a description of the winning alarm, or of all alarms if none won.
    pub fn evidence(&self) -> String {
        match self.winner {
            Some(index) => self.describe_alarm(index),
            None => join(
                (0..self.policies.len()).map(|index| self.describe_alarm(index)),
                "; ",
            ),
        }
    }

    fn alarms_step(&self) -> (String, String) {
        let desired = |policy: &PolicyRecord| {
            policy
                .step
                .map_or_else(|| String::from("-"), |step| step.desired.to_string())
        };
        (
            join(
                (0..self.policies.len()).map(|index| self.describe_alarm(index)),
                " · ",
            ),
            join(self.policies.iter().map(desired), " · "),
        )
    }

    /// Describes one alarm: `the metric of alarm 1 is at 0.72, 0.12 above its threshold (in band 2)`.
    fn describe_alarm(&self, index: usize) -> String {
        let number = index + 1;
        let Some(policy) = self.policies.get(index) else {
            return String::new();
        };
        let Some((value, breach)) = policy.value.zip(policy.breach) else {
            return format!("alarm {number} has too little data");
        };
        let (distance, side) = if breach < 0 {
            (breach.saturating_neg(), "below")
        } else {
            (breach, "above")
        };
        let band = match policy.band {
            Some(band) => format!("in band {}", band + 1),
            None if policy.breaches > 0 => format!("breach {} in a row", policy.breaches),
            None => String::from("not firing"),
        };
        format!(
            "the metric of alarm {number} is at {}, {} {side} its threshold ({band})",
            Milli(value),
            Milli(distance)
        )
    }
}

fn winner_step(index: usize, step: &GroupStep) -> (String, String) {
    let adjusted = &step.adjusted;
    let base = Nodes(u64::from(step.base));
    (
        format!(
            "alarm {} changes {base} by {}, rounded to {}",
            index + 1,
            Milli(adjusted.change_milli),
            adjusted.change
        ),
        adjusted.capacity.to_string(),
    )
}

fn bounded_step(step: &GroupStep) -> (String, String) {
    let detail = match step.rule {
        GroupRule::Step => "within the group's bounds",
        GroupRule::InProgress => "a change in progress already covers this step",
        GroupRule::WarmingUp => "no node is removed during warm-up",
        GroupRule::MinSize => "raised to the minimum group size",
        GroupRule::MaxSize => "lowered to the maximum group size",
    };
    (String::from(detail), step.desired.to_string())
}
