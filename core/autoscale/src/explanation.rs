//! The text that explains a decision: a one-line summary, a list of steps, and a counterfactual (a change that would
//! have led to another target size).
//!
//! The text is generated only from the decision's record, so it cannot contradict the numbers. It is generated on
//! demand, so a decision whose explanation is never read allocates no strings.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::fixed::Decimal;
use super::policy::StrategyRecord;
use super::policy::threshold::ThresholdRecord;
use super::text::{Nodes, Span, Step, StepName, join};
use super::{
    Action, BindingRule, Change, Counterfactual, Decision, GuardReason, Level, Resource,
    SampleCount, StrategyRule,
};
use crate::Micros;

impl Decision {
    /// Returns the steps that led from the samples to the target size, each with a description.
    pub fn steps(&self) -> Vec<Step> {
        // The step that determined the target is marked as "binding". If a guard overrode the strategy, none of the
        // strategy's steps is binding.
        let guard_decided = self.chain.guards.binding().is_some();
        let non_binding = |name, (detail, value)| Step {
            name,
            detail,
            value,
            binding: false,
        };
        let mut steps = Vec::with_capacity(10);
        steps.push(non_binding(StepName::Samples, self.samples_step()));
        steps.push(non_binding(StepName::Classified, self.classified_step()));
        steps.extend(self.chain.strategy.steps().into_iter().map(|step| Step {
            binding: step.binding && !guard_decided,
            ..step
        }));
        steps.extend(self.chain.guards.steps());
        steps.push(non_binding(StepName::Proposed, self.proposed_step()));
        steps
    }

    /// Returns a sentence that describes a change that would have led to another target size.
    pub fn what_would_change_it(&self) -> String {
        let Some(Counterfactual { change, target }) = self.counterfactual else {
            return String::from(match self.binding {
                BindingRule::Strategy(StrategyRule::Custom(_)) => {
                    "Another answer of your rule could alter this decision."
                }
                _ => "No single change was found that would alter this decision.",
            });
        };
        let nodes = Nodes(u64::from(target));
        let outcome = match Action::between(self.current, target) {
            Action::None => format!("the fleet would stay at {nodes}"),
            Action::Out | Action::In => format!("the fleet would scale to {nodes}"),
        };
        match change {
            Change::CooldownOver { remaining } => format!(
                "The cooldown ends in {}. With the same metrics at the next evaluation after that, {outcome}.",
                Span(remaining)
            ),
            // The messages for `Later` and `Load` say "metrics" instead of "load", because the same load can give
            // different metrics: CPU usage stops at 100%, and falls when more nodes become ready.
            Change::Later { after } => {
                format!(
                    "If the nodes and their metrics stayed the same for {}, {outcome}.",
                    Span(after)
                )
            }
            Change::Load { permille } => {
                let direction = if permille > 1_000 { "higher" } else { "lower" };
                let difference = Decimal::new(permille.abs_diff(1_000), 1, 1);
                format!("If every metric were {difference}% {direction}, {outcome}.")
            }
            Change::HighOnesFall => {
                format!(
                    "With {}, {outcome}.",
                    self.threshold_text(ThresholdRecord::describe_high_falling)
                )
            }
            Change::Rises { resource, level } => {
                format!(
                    "With {} at {}, {outcome}.",
                    resource.quantity(),
                    resource.amount(level)
                )
            }
            Change::AllLow => {
                let lowered = self.threshold_text(ThresholdRecord::describe_all_low);
                format!("With {lowered} on every ready node, {outcome}.")
            }
            Change::MaxNodes(nodes) => format!("With max_nodes set to {nodes}, {outcome}."),
            Change::MinNodes(nodes) => format!("With min_nodes set to {nodes}, {outcome}."),
            Change::Without(guard) => format!("Without {guard}, {outcome}."),
        }
    }

    /// Returns the detail and the value of the step that describes the samples.
    ///
    /// The detail says for each resource whether the nodes report it. One count of "nodes with data" would mislead,
    /// because a node can report CPU usage but not memory usage.
    fn samples_step(&self) -> (String, String) {
        let fleet = &self.chain.fleet;
        let SampleCount {
            fresh,
            stale,
            absent,
        } = fleet.samples;
        let nodes = u64::from(fresh) + u64::from(stale) + u64::from(absent);
        let mut detail = match fleet.ready {
            0 => format!("{}, none ready", Nodes(nodes)),
            ready if stale > 0 => format!("{}, {ready} last known to be ready", Nodes(nodes)),
            ready => format!("{}, {ready} ready", Nodes(nodes)),
        };
        let levels = [fleet.cpu, fleet.memory, fleet.queue_total].map(Coverage::of);
        for (coverage, label) in Coverage::LABELS.into_iter().filter(|_| fleet.ready > 0) {
            let resources = Resource::ALL.into_iter().zip(levels);
            let resources = resources.filter(|(_, level)| *level == coverage);
            let list = join(resources.map(|(resource, _)| resource.to_string()), ", ");
            if !list.is_empty() {
                detail.extend(["; ", label, " ", &list]);
            }
        }
        if stale > 0 {
            let stale_nodes = Nodes(u64::from(stale)).to_string();
            detail.extend(["; no recent report from ", &stale_nodes]);
        }
        (detail, nodes.to_string())
    }

    /// Returns the detail and the value of the step that counts the nodes in each lifecycle state.
    fn classified_step(&self) -> (String, String) {
        let fleet = self.chain.fleet;
        // A node with stale metrics may have crashed and still be listed as ready, so the text says "last known".
        let qualifier = match fleet.samples.stale {
            0 => "",
            _ => " last known to be",
        };
        let mut detail = format!(
            "{}{qualifier} ready, {} starting, {} draining",
            fleet.ready, fleet.starting, fleet.draining
        );
        for (nodes, state) in [(fleet.unready, "unready"), (fleet.gone, "gone")] {
            if nodes > 0 {
                detail.extend([", ", &nodes.to_string(), " ", state]);
            }
        }
        if self.current != fleet.size() {
            detail.extend(["; ", &self.current.to_string(), " requested"]);
            return (detail, self.current.to_string());
        }
        let not_ready = fleet.size().saturating_sub(fleet.ready);
        (detail, format!("{} + {not_ready}", fleet.ready))
    }

    /// Returns the detail and the value of the last step, which gives the target size.
    fn proposed_step(&self) -> (String, String) {
        let change = Nodes(u64::from(self.current.abs_diff(self.target)));
        let detail = match self.action {
            Action::Out => format!("add {change}"),
            Action::In => format!("remove {change}"),
            Action::None => String::from("no change"),
        };
        (detail, self.target.to_string())
    }

    /// Applies `describe` to the threshold strategy's record. Returns an empty string for any other strategy.
    fn threshold_text(&self, describe: impl FnOnce(&ThresholdRecord) -> String) -> String {
        match &self.chain.strategy {
            StrategyRecord::Threshold(record) => describe(record),
            _ => String::new(),
        }
    }
}

impl fmt::Display for Decision {
    /// Writes one line: the summary, and a sentence for each fault in the input.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_summary(f)?;
        let mut sentences = self.chain.corrections.sentences();
        sentences.try_for_each(|sentence| write!(f, " {sentence}"))
    }
}

impl Decision {
    /// Writes the measurements, the action and, if it is not obvious, the rule that decided:
    /// `CPU is at 91%, above the 80% limit: adding 2 nodes (4 to 6).`
    fn write_summary(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut measurements = self.chain.strategy.evidence();
        if let Some(first) = measurements.get_mut(..1) {
            first.make_ascii_uppercase();
        }
        let (current, target) = (self.current, self.target);
        let change = Nodes(u64::from(current.abs_diff(target)));
        match self.action {
            Action::None => write!(f, "{measurements}: keeping {}", Nodes(u64::from(current)))?,
            Action::Out => write!(f, "{measurements}: adding {change} ({current} to {target})")?,
            Action::In => write!(
                f,
                "{measurements}: removing {change} ({current} to {target})"
            )?,
        }
        match self.binding {
            BindingRule::Guard(guard) => {
                let proposed = Nodes(u64::from(self.chain.proposed()));
                let clause = guard.clause();
                match self.chain.strategy {
                    // The sentence so far has the proposal already.
                    StrategyRecord::Custom(_) => {
                        write!(f, ". A guard changed the proposal, because {clause}")?;
                    }
                    _ => write!(f, ". The strategy proposed {proposed}, but {clause}")?,
                }
                if matches!(guard, GuardReason::MinNodes | GuardReason::MaxNodes) {
                    write!(f, " ({target})")?;
                }
            }
            BindingRule::Strategy(rule) => {
                let Some(clause) = rule.clause() else {
                    return f.write_str(".");
                };
                // If the rule only limited the change, write "adding 2 nodes (4 to 6) and no more, because ...".
                // Without "and no more", the limit would read as the cause of the change.
                let limit_phrase = if rule.restrains(self.action) {
                    " and no more"
                } else {
                    ""
                };
                write!(f, "{limit_phrase}, because {clause}")?;
                if let Some(preposition) = rule.size_preposition() {
                    write!(f, " {preposition} {}", Nodes(u64::from(target)))?;
                }
            }
        }
        // Show the remaining time only if a rule or guard is blocking a change.
        let is_blocked = current == target || matches!(self.binding, BindingRule::Guard(_));
        let wait_time = self
            .counterfactual
            .and_then(|what_if| what_if.change.wait_time());
        if let Some(left) = wait_time.filter(|_| is_blocked) {
            write!(f, " ({} left)", Span(left))?;
        }
        f.write_str(".")
    }
}

impl Change {
    /// Returns the time to wait, if this change consists only of waiting.
    const fn wait_time(self) -> Option<Micros> {
        match self {
            Self::CooldownOver { remaining } => Some(remaining),
            Self::Later { after } => Some(after),
            _ => None,
        }
    }
}

/// Whether all, some or none of the ready nodes report a resource.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Coverage {
    All,
    Partial,
    Nothing,
}

impl Coverage {
    const LABELS: [(Self, &'static str); 3] = [
        (Self::All, "all ready nodes report"),
        (Self::Partial, "only some report"),
        (Self::Nothing, "none reports"),
    ];

    const fn of(level: Level) -> Self {
        match level {
            Level::Complete(_) => Self::All,
            Level::Partial(_) => Self::Partial,
            Level::Unknown => Self::Nothing,
        }
    }
}
