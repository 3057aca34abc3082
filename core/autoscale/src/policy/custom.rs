//! The strategy that stands for a rule of your own, and its record.
//!
//! A policy is plain data, so it cannot hold a function. You pass the rule to [`decide_with`](crate::decide_with) for
//! each decision.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use crate::evidence::Answer;
use crate::text::{Nodes, impl_display};
use crate::{Step, StepName};

/// The strategy of a policy whose proposals come from a rule of your own. It has no settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct Custom {
    /// The rule's answer. It is set only in the copy of the policy that one decision uses.
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(crate) answer: Option<Answer>,
}

impl Custom {
    pub(super) fn evaluate(self, current: u32) -> CustomRecord {
        let (nodes, rule) = match self.answer {
            Some(answer) => (answer.nodes, CustomRule::Answer),
            None => (current, CustomRule::NoRule),
        };
        CustomRecord { nodes, rule }
    }
}

/// The size that a rule of your own proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub struct CustomRecord {
    /// The proposed number of nodes.
    pub nodes: u32,
    /// Where that number came from.
    pub rule: CustomRule,
}

impl CustomRecord {
    pub(super) fn steps(self) -> Vec<Step> {
        vec![Step {
            name: StepName::Winner,
            detail: self.evidence(),
            value: self.nodes.to_string(),
            binding: true,
        }]
    }

    pub(super) fn evidence(self) -> String {
        match self.rule {
            CustomRule::Answer => format!("your rule proposes {}", Nodes(self.nodes.into())),
            CustomRule::NoRule => "the policy needs a rule, and none was passed".into(),
        }
    }
}

/// The source of the size that the strategy [`Custom`] proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum CustomRule {
    /// Your rule gave this answer.
    Answer,
    /// The policy was evaluated without its rule, so it proposes the current size.
    NoRule,
}

impl_display!(CustomRule {
    Answer => "your rule",
    NoRule => "the lack of a rule",
});
