//! The record of a decision: every number between the samples and the target size.
//!
//! A reason given as one string is hard to test, chart or search. A decision therefore stores its intermediate results
//! as data, names the rule that determined the target, and carries a counterfactual: a small change that would have led
//! to another target. The `explanation` module turns this data into text on demand.

use core::fmt;

use super::policy::{StrategyRecord, StrategyRule};
use super::{Action, Corrections, Counterfactual, Fleet, GuardReason, GuardRecord};
use crate::Micros;

/// An autoscaler's decision: the number of nodes that the fleet should have, with the reasons for it.
///
/// `Display` gives a one-line explanation, and [`Decision::steps`] gives the details. The wording
/// may change between releases, so programs should read the fields.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
/// use quorate::Micros;
/// use quorate::autoscale::{Policy, State, decide};
/// # use quorate::NodeId;
/// # use quorate::autoscale::{Metric, NodeSample, NodeState, Observation};
/// # let busy = NodeSample {
/// #     count: 4,
/// #     cpu: Metric::Fresh(910),
/// #     ..NodeSample::unmeasured(NodeId(1), NodeState::Ready)
/// # };
/// # let observation = Observation::new(vec![busy])?;
///
/// let decision = decide(&Policy::default(), &mut State::new(), &observation, Micros::ZERO);
/// assert!(decision.target > decision.current);
/// println!("{decision}");
/// for step in decision.steps() {
///     println!("{}: {}", step.name, step.detail);
/// }
/// println!("{}", decision.what_would_change_it());
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Decision {
    /// The time at which the decision was made.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub at: Micros,
    /// The size that the fleet was supposed to have before this decision, like `spec.replicas` in Kubernetes. It equals
    /// the number of ready, unready and starting nodes, unless nodes are being replaced or were lost.
    pub current: u32,
    /// The size that the fleet should have.
    pub target: u32,
    /// The direction from `current` to `target`.
    pub action: Action,
    /// The strategy rule or guard that determined the target.
    pub binding: BindingRule,
    /// The intermediate results that led to the target: fleet summary, strategy record and guard verdicts.
    pub chain: Chain,
    /// A change that would have led to another target; `None` if no single change would.
    pub counterfactual: Option<Counterfactual>,
}

/// The strategy rule or guard that determined the target size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum BindingRule {
    /// A rule of the strategy determined the target, and the guards left it unchanged.
    Strategy(StrategyRule),
    /// A guard determined the target. If several guards changed the strategy's proposal, this is the last of them.
    Guard(GuardReason),
}

impl fmt::Display for BindingRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Strategy(rule) => rule.fmt(f),
            Self::Guard(reason) => reason.fmt(f),
        }
    }
}

/// The intermediate results behind a decision, stage by stage: the summarized metrics, the size that the strategy
/// proposed, and the effect of each guard (a limit on size, cost or rate of change) on that proposal.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Chain {
    /// The faults in the input that were corrected first.
    #[cfg_attr(
        feature = "serde",
        serde(default, skip_serializing_if = "Corrections::is_empty")
    )]
    pub corrections: Corrections,
    /// The node counts and resource usage, aggregated from the samples.
    pub fleet: Fleet,
    /// The strategy's proposed size, with every intermediate number.
    pub strategy: StrategyRecord,
    /// The verdict of each guard on the strategy's proposal.
    pub guards: GuardRecord,
}

impl Chain {
    /// Returns the number of nodes that the strategy proposed, before the guards were applied.
    pub fn proposed(&self) -> u32 {
        self.strategy.nodes()
    }

    /// Returns the strategy rule or guard that determined the target size.
    pub fn binding(&self) -> BindingRule {
        self.guards.binding().map_or_else(
            || BindingRule::Strategy(self.strategy.rule()),
            |verdict| BindingRule::Guard(verdict.reason),
        )
    }
}

/// The fleet size that an autoscaling policy chose, with the intermediate results.
///
/// Unlike a [`Decision`], it has no counterfactual.
#[derive(Clone, Debug, PartialEq)]
pub struct Evaluation {
    /// The size that the fleet was supposed to have before this evaluation, as in [`Decision::current`].
    pub current: u32,
    /// The number of nodes that the fleet should have.
    pub target: u32,
    /// The intermediate results that led to the target: fleet summary, strategy record and guard verdicts.
    pub chain: Chain,
}
