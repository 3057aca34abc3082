//! The record of one evaluation of Application Auto Scaling, and its explanation.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use crate::fixed::Milli;
use crate::text::{Percent, explanation_steps, impl_display, join, side};
use crate::{Signal, Step, StepName};

/// The result and intermediate values of one [`ApplicationScaling`](super::ApplicationScaling) evaluation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub struct ApplicationScalingRecord {
    /// The fleet size that the strategy proposes.
    pub nodes: u32,
    /// The rule that determined the size.
    pub rule: ApplicationScalingRule,
    /// One entry per target tracking policy, followed by one per alarm of the step policies.
    pub alarms: Vec<AlarmRecord>,
    /// The index of the alarm with the largest proposal, or `None` if no alarm proposes a size.
    pub winner: Option<usize>,
}

/// The evaluation of a target tracking policy, or of one alarm of a step policy.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub struct AlarmRecord {
    /// The metric.
    pub signal: Signal,
    /// The metric's value in thousandths, or `None` if it is unavailable.
    pub value: Option<i64>,
    /// The target or the alarm's threshold, in thousandths.
    pub threshold: i64,
    /// Whether the value breaches the alarm. The alarm fires once the breach has lasted long enough.
    pub is_breached: bool,
    /// The size that the alarm asks for before cooldowns are applied, or `None` if it asks for none.
    pub wanted: Option<u32>,
    /// The size that the alarm proposes: `wanted`, reduced to account for nodes added during the scale-out cooldown.
    ///
    /// It is `None` if `wanted` is `None`, or if another target tracking policy vetoed this scale-in.
    pub nodes: Option<u32>,
}

/// The rule that determined the size proposed by Application Auto Scaling.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum ApplicationScalingRule {
    /// The firing alarm with the largest proposal determined the size.
    Alarm,
    /// The scale-out was reduced, because nodes that were added during the scale-out cooldown count towards it.
    ScaleOutCooldown,
    /// The scale-in cooldown has not ended.
    ScaleInCooldown,
    /// A target tracking policy would scale in, but another one would not.
    OtherTarget,
    /// The settings suspend scaling in the proposed direction.
    Suspended,
    /// No alarm is firing.
    NoAlarm,
    /// No alarm has data.
    MissingData,
}

impl_display!(ApplicationScalingRule {
    Alarm => "the alarm",
    ScaleOutCooldown => "the scale-out cooldown",
    ScaleInCooldown => "the scale-in cooldown",
    OtherTarget => "another target",
    Suspended => "the suspension",
    NoAlarm => "the absence of an alarm",
    MissingData => "missing data",
});

impl ApplicationScalingRecord {
    /// Returns the steps that explain the decision: the alarms' proposals, and the rule that determined the size.
    pub fn steps(&self) -> Vec<Step> {
        let wanted = |alarm: &AlarmRecord| {
            alarm
                .wanted
                .map_or_else(|| "-".into(), |nodes| nodes.to_string())
        };
        let proposals = (
            join(self.alarms.iter().map(AlarmRecord::describe), " · "),
            join(self.alarms.iter().map(wanted), " · "),
        );
        let name = match self.rule {
            ApplicationScalingRule::ScaleOutCooldown | ApplicationScalingRule::ScaleInCooldown => {
                StepName::Cooldown
            }
            _ => StepName::Winner,
        };
        let result = (
            format!("{} determines the size", self.rule),
            self.nodes.to_string(),
        );
        explanation_steps(name, vec![(StepName::Proposals, proposals), (name, result)])
    }

    /// Returns a description of the winning alarm, or of all alarms if none won.
    pub fn evidence(&self) -> String {
        match self.winner.and_then(|index| self.alarms.get(index)) {
            Some(alarm) => alarm.describe(),
            None => join(self.alarms.iter().map(AlarmRecord::describe), "; "),
        }
    }
}

impl AlarmRecord {
    pub(super) fn new(signal: &Signal, value: Option<i64>, threshold: i64) -> Self {
        Self {
            signal: signal.clone(),
            value,
            threshold,
            is_breached: false,
            wanted: None,
            nodes: None,
        }
    }

    /// Describes the alarm's metric and threshold: `CPU is at 75%, above 70%`.
    fn describe(&self) -> String {
        let name = match &self.signal {
            Signal::Cpu => String::from("CPU"),
            Signal::Node(name) | Signal::Fleet(name) => format!("metric {name}"),
            other => other.to_string(),
        };
        let Some(value) = self.value else {
            return format!("{name} is unavailable");
        };
        let amount = |value| match self.signal {
            Signal::Cpu | Signal::Memory => Percent(value).to_string(),
            _ => Milli(value).to_string(),
        };
        let pending_note = if self.is_breached && self.wanted.is_none() {
            ", but its alarm does not fire yet"
        } else {
            ""
        };
        let side = side(value, self.threshold);
        format!(
            "{name} is at {}, {side} {}{pending_note}",
            amount(value),
            amount(self.threshold)
        )
    }
}
