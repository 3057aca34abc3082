//! The record of a decision: every number between the samples and the answer.
//!
//! A reason in one joined string cannot be tested, drawn or searched. A decision keeps its chain
//! as data, names the one rule that was binding, and carries a counterfactual: a small change that
//! would have led to another answer, with that answer. All of it is numbers; the words are made on
//! demand, in `explanation`.

use core::fmt;

use super::policy::{StrategyRecord, StrategyRule};
use super::{Action, Counterfactual, Fleet, GuardReason, GuardRecord};
use crate::Micros;

/// The target size of the fleet, with the reasons for it.
///
/// `Display` gives a one-line explanation, and [`Decision::steps`] gives the details. The wording
/// may change between releases, so programs should read the fields.
///
/// ```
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
    /// When it was made.
    #[cfg_attr(feature = "serde", serde(rename = "at_micros"))]
    pub at: Micros,
    /// The requested size of the fleet at that time. Unless nodes are being replaced or were lost,
    /// this is the number of ready, unready and starting nodes.
    pub current: u32,
    /// The size that the fleet should have.
    pub target: u32,
    /// The direction from `current` to `target`.
    pub action: Action,
    /// The strategy rule or guard that determined the target.
    pub binding: BindingRule,
    /// How the answer came about.
    pub chain: Chain,
    /// A change that would have led to another target; `None` if no single change would.
    pub counterfactual: Option<Counterfactual>,
}

/// The rule that decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum BindingRule {
    /// A rule of the strategy: nothing that came after changed its answer.
    Strategy(StrategyRule),
    /// A guard: it changed the answer, and none that came after did.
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

/// From the samples to the answer.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Chain {
    /// The samples, counted and classified.
    pub fleet: Fleet,
    /// What the strategy makes of them, with every number.
    pub strategy: StrategyRecord,
    /// What the guards make of that.
    pub guards: GuardRecord,
}

impl Chain {
    /// The size of the fleet that the strategy wants, before the guards.
    pub fn proposed(&self) -> u32 {
        self.strategy.nodes()
    }

    /// The rule that decided.
    pub fn binding(&self) -> BindingRule {
        self.guards.binding().map_or_else(
            || BindingRule::Strategy(self.strategy.rule()),
            |verdict| BindingRule::Guard(verdict.reason),
        )
    }
}

/// An answer and how it came about, without words and without what might have been.
#[derive(Clone, Debug, PartialEq)]
pub struct Evaluation {
    /// How many nodes were ordered.
    pub current: u32,
    /// How many there should be.
    pub target: u32,
    /// How the answer came about.
    pub chain: Chain,
}
