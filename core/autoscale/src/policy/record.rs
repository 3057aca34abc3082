//! What the strategies record of one evaluation, behind one enum.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::hpa::{HpaRecord, HpaRule};
use super::kpa::{KpaRecord, KpaRule};
use super::nomad::{NomadRecord, NomadRule};
use super::quorate::{QuorateRecord, QuorateRule};
use super::step_scaling::{StepScalingRecord, StepScalingRule};
use super::threshold::{ThresholdRecord, ThresholdRule};
use super::wpa::{WpaRecord, WpaRule};
use crate::words::words;
use crate::{Step, StepName};

/// Every number of one evaluation.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(tag = "kind", rename_all = "snake_case"))]
#[non_exhaustive]
pub enum StrategyRecord {
    /// Of [`Quorate`](super::quorate::Quorate).
    Quorate(QuorateRecord),
    /// Of [`Threshold`](super::threshold::Threshold).
    Threshold(ThresholdRecord),
    /// Of [`Hpa`](super::hpa::Hpa).
    Hpa(HpaRecord),
    /// Of [`Kpa`](super::kpa::Kpa).
    Kpa(KpaRecord),
    /// Of [`Nomad`](super::nomad::Nomad).
    Nomad(NomadRecord),
    /// Of [`Wpa`](super::wpa::Wpa).
    Wpa(WpaRecord),
    /// Of [`StepScaling`](super::step_scaling::StepScaling).
    StepScaling(StepScalingRecord),
    /// Of any of them, with another answer: it is not certain how many nodes were ordered.
    Size(SizeRecord),
}

/// Why there are not as many nodes as were ordered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum SizeDoubt {
    /// There are more: an update may start new nodes before the old ones go.
    Surplus,
    /// There are fewer, and as many drain: an update may take old nodes away before new ones start.
    Replaced,
    /// There are fewer: they are lost, or not there yet.
    Missing,
}

// For `bound by …`.
words!(SizeDoubt {
    Surplus => "surplus nodes that were not requested",
    Replaced => "nodes that are being replaced",
    Missing => "requested nodes that are missing",
});

/// The answer of a strategy while there are not as many nodes as were ordered.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub struct SizeRecord {
    /// What the strategy says.
    pub proposed: Box<StrategyRecord>,
    /// Why it does not have its way.
    pub doubt: SizeDoubt,
    /// So many nodes were ordered, as far as that is known.
    pub ordered: u32,
    /// So many are there.
    pub seen: u32,
    /// The answer.
    pub nodes: u32,
}

/// `each!(self, record => record.steps())`: the same for the record, or for the rule, of every strategy.
macro_rules! each {
    ($self:ident, $inner:ident => $value:expr) => {
        match $self {
            Self::Quorate($inner) => $value,
            Self::Threshold($inner) => $value,
            Self::Hpa($inner) => $value,
            Self::Kpa($inner) => $value,
            Self::Nomad($inner) => $value,
            Self::Wpa($inner) => $value,
            Self::StepScaling($inner) => $value,
            Self::Size($inner) => $value,
        }
    };
}

impl SizeRecord {
    /// The steps of the strategy, none of which binds, and what became of its answer.
    fn steps(&self) -> Vec<Step> {
        let mut steps = self.proposed.steps();
        for step in &mut steps {
            step.binding = false;
        }
        let Self { ordered, seen, .. } = self;
        let wanted = self.proposed.nodes();
        steps.push(Step {
            name: StepName::Ordered,
            detail: format!(
                "{ordered} nodes requested, {seen} present; the strategy proposes {wanted}"
            ),
            value: self.nodes.to_string(),
            binding: true,
        });
        steps
    }

    fn evidence(&self) -> String {
        self.proposed.evidence()
    }
}

impl StrategyRecord {
    /// How many nodes the strategy wants.
    pub fn nodes(&self) -> u32 {
        each!(self, record => record.nodes)
    }

    /// The rule that decided within the strategy.
    pub fn rule(&self) -> StrategyRule {
        match self {
            Self::Quorate(record) => StrategyRule::Quorate(record.rule),
            Self::Threshold(record) => StrategyRule::Threshold(record.rule),
            Self::Hpa(record) => StrategyRule::Hpa(record.rule()),
            Self::Kpa(record) => StrategyRule::Kpa(record.rule()),
            Self::Nomad(record) => StrategyRule::Nomad(record.rule()),
            Self::Wpa(record) => StrategyRule::Wpa(record.rule()),
            Self::StepScaling(record) => StrategyRule::StepScaling(record.rule()),
            Self::Size(record) => StrategyRule::Size(record.doubt),
        }
    }

    /// The stages of the strategy in words, in order.
    pub fn steps(&self) -> Vec<Step> {
        each!(self, record => record.steps())
    }

    /// What speaks for the answer, in a few words.
    pub fn evidence(&self) -> String {
        each!(self, record => record.evidence())
    }
}

/// The rule that decided within a strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum StrategyRule {
    /// Of [`Quorate`](super::quorate::Quorate).
    Quorate(QuorateRule),
    /// Of [`Threshold`](super::threshold::Threshold).
    Threshold(ThresholdRule),
    /// Of [`Hpa`](super::hpa::Hpa).
    Hpa(HpaRule),
    /// Of [`Kpa`](super::kpa::Kpa).
    Kpa(KpaRule),
    /// Of [`Nomad`](super::nomad::Nomad).
    Nomad(NomadRule),
    /// Of [`Wpa`](super::wpa::Wpa).
    Wpa(WpaRule),
    /// Of [`StepScaling`](super::step_scaling::StepScaling).
    StepScaling(StepScalingRule),
    /// Of none: it is not certain how many nodes were ordered.
    Size(SizeDoubt),
}

impl fmt::Display for StrategyRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        each!(self, rule => rule.fmt(f))
    }
}
