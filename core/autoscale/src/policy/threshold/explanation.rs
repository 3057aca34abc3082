//! Explains a [`ThresholdRecord`] as human-readable text.
//!
//! Each `*_step` function returns a `(detail, value)` pair: the description of one [`Step`] and its short result.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::{Proposal, ThresholdRecord, ThresholdRule, Verdict};
use crate::text::{Span, explanation_steps, join, side};
use crate::{Resource, Step, StepName};

impl ThresholdRecord {
    /// Returns the steps that explain the decision: proposals, winning rule and cooldown.
    pub fn steps(&self) -> Vec<Step> {
        let steps = [
            (StepName::Proposals, self.proposals_step()),
            (StepName::Winner, self.winner_step()),
            (StepName::Cooldown, self.cooldown_step()),
        ];
        explanation_steps(self.binding_step(), steps)
    }

    /// Returns a description of the resource levels that support the winning rule.
    pub fn evidence(&self) -> String {
        let supporting_verdict = match self.winner.rule {
            ThresholdRule::UpThreshold(_) => Verdict::High,
            ThresholdRule::DownThresholds => Verdict::Low,
            ThresholdRule::MissingData => Verdict::Unproven,
            ThresholdRule::WithinRange | ThresholdRule::Cooldown => Verdict::Between,
        };
        let supporting = self
            .proposals
            .iter()
            .filter(|each| each.verdict == supporting_verdict);
        join(supporting.map(ToString::to_string), "; ")
    }

    /// Describes how far each high resource would have to fall: `CPU below 80% and memory below 85%`.
    pub(crate) fn describe_high_falling(&self) -> String {
        let high = self
            .proposals
            .iter()
            .filter(|each| each.verdict == Verdict::High);
        join(
            high.map(|each| {
                format!(
                    "{} below {}",
                    each.resource.quantity(),
                    each.resource.amount(each.up)
                )
            }),
            " and ",
        )
    }

    /// Describes how far each resource that is not low yet would have to fall: `CPU at or below 30%`.
    pub(crate) fn describe_all_low(&self) -> String {
        let not_low = self
            .proposals
            .iter()
            .filter(|each| each.verdict != Verdict::Low);
        join(
            not_low.map(|each| {
                format!(
                    "{} at or below {}",
                    each.resource.quantity(),
                    each.resource.amount(each.down)
                )
            }),
            " and ",
        )
    }

    /// Returns the name of the step that determined the proposed size.
    const fn binding_step(&self) -> StepName {
        match self.rule {
            ThresholdRule::MissingData => StepName::Proposals,
            ThresholdRule::Cooldown => StepName::Cooldown,
            ThresholdRule::UpThreshold(_)
            | ThresholdRule::DownThresholds
            | ThresholdRule::WithinRange => StepName::Winner,
        }
    }

    fn proposals_step(&self) -> (String, String) {
        let proposals = &self.proposals;
        let detail = join(
            proposals
                .iter()
                .map(|each| format!("{each} → {}", each.nodes)),
            " · ",
        );
        (
            detail,
            join(proposals.iter().map(|each| each.nodes.to_string()), " · "),
        )
    }

    fn winner_step(&self) -> (String, String) {
        let winner = self.winner;
        let detail = match winner.rule {
            ThresholdRule::UpThreshold(resource) => {
                format!("{} is high: add 50% more nodes", resource.quantity())
            }
            ThresholdRule::DownThresholds => String::from("all metrics are low: remove one node"),
            ThresholdRule::MissingData => String::from("some metrics are missing: remove no nodes"),
            _ => String::from("no metric is high and not all are low: no change"),
        };
        (detail, winner.nodes.to_string())
    }

    fn cooldown_step(&self) -> (String, String) {
        let cooldown = self.cooldown;
        let length = Span(cooldown.length);
        let detail = match cooldown.since_last_action {
            None => String::from("no earlier scaling action"),
            Some(since) if cooldown.is_active() => format!(
                "{} of {length} elapsed, {} left",
                Span(since),
                Span(cooldown.remaining())
            ),
            Some(since) => format!(
                "the last action was {} ago; the {length} cooldown has ended",
                Span(since)
            ),
        };
        (detail, self.nodes.to_string())
    }
}

impl fmt::Display for Proposal {
    /// Compares the level with the relevant threshold: `CPU is at 91%, above the 80% limit`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (resource, quantity) = (self.resource, self.resource.quantity());
        let (up, down) = (resource.amount(self.up), resource.amount(self.down));
        let Some(level) = self.level.value() else {
            return write!(f, "{quantity} is unknown");
        };
        write!(f, "{quantity} is at {}, ", resource.amount(level))?;
        let unit = match resource {
            Resource::Queue => "-request",
            Resource::Cpu | Resource::Memory => "",
        };
        match self.verdict {
            Verdict::High => write!(f, "{} the {up}{unit} limit", side(level, self.up)),
            Verdict::Between => write!(f, "between {down} and {up}"),
            Verdict::Low => write!(f, "{} the {down}{unit} lower limit", side(level, self.down)),
            Verdict::Unproven => f.write_str("but only some nodes report it"),
        }
    }
}
