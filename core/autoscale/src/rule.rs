//! Decisions by a rule of your own: a closure that proposes a size in place of a built-in strategy.
//!
//! The rule is called once, before anything changes. Its answer then takes the same path as any strategy's proposal, so
//! it cannot bypass a guard.

use core::cell::Cell;

use super::evidence::{self, Answer};
use super::policy::custom::Custom;
use super::situation::Situation;
use super::{Bounds, Decision, Executed, Fleet, Observation, Policy, State, Strategy, decide};
use crate::Micros;

/// A scaling rule of your own. It returns the number of nodes that it proposes, or `None` if it cannot decide.
pub type Rule<'a> = dyn FnMut(&RuleInput<'_>) -> Option<u32> + 'a;

/// What a scaling rule of your own knows about the fleet.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct RuleInput<'a> {
    /// The time of the decision.
    pub now: Micros,
    /// The time between two evaluations.
    pub interval: Micros,
    /// The size that the fleet is supposed to have, including the nodes that are starting. Return it to change nothing.
    pub current: u32,
    /// The minimum and the maximum size, which the guards apply to the answer.
    pub bounds: Bounds,
    /// The last resize that was reported to [`State::executed`], or that an observation has shown.
    pub last_change: Option<Executed>,
    /// The number of nodes in each state, and the usage of the ready ones. A new node counts as starting until it has a
    /// sample, and the CPU that nodes burn while they start is left out.
    pub fleet: Fleet,
    /// Every node and custom metric. A value that is old, dated in the future or negative is marked as stale.
    pub observation: &'a Observation,
    /// Receives the result of [`Self::reads_only`].
    reads: &'a Cell<Option<Reads>>,
}

/// What a rule has said of the nodes' metrics that it reads.
#[derive(Clone, Copy, Debug)]
struct Reads {
    is_empty: bool,
    /// The most ready nodes that lack one of them.
    silent: u32,
}

impl RuleInput<'_> {
    /// Says which metrics of the nodes the rule reads in this call: `cpu`, `memory`, `queue` or custom ones.
    ///
    /// No node is removed while over a quarter of the fleet lacks such a metric. Without this call, that holds for
    /// every metric that any ready node reports.
    pub fn reads_only<'n>(&self, metrics: impl IntoIterator<Item = &'n str>) {
        let lacking = |name| evidence::lacks_metric(self.observation, name);
        let silent = metrics.into_iter().map(lacking).max();
        self.reads.set(Some(Reads {
            is_empty: silent.is_none(),
            silent: silent.unwrap_or(0),
        }));
    }

    /// Returns the average CPU usage of the ready nodes that report it, in thousandths.
    pub const fn cpu(&self) -> Option<i64> {
        self.fleet.cpu.value()
    }

    /// Returns the average memory usage of the ready nodes that report it, in thousandths.
    pub const fn memory(&self) -> Option<i64> {
        self.fleet.memory.value()
    }

    /// Returns the average queue of the ready nodes that report it, in thousandths of a request.
    pub fn queue(&self) -> Option<i64> {
        let total = self.fleet.queue_total.value()?;
        total.checked_div(self.fleet.queue_nodes.into())
    }
}

/// Decides as [`decide`] does, but with the size that `rule` proposes in place of that of the policy's strategy.
///
/// The rule is called exactly once. If it returns `None`, there is no decision, and `state` is unchanged. The decision
/// has a counterfactual only if a guard changed the answer, and that assumes the same answer.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
/// use quorate::Micros;
/// use quorate::autoscale::{Policy, RuleInput, State, decide_with};
/// # use quorate::NodeId;
/// # use quorate::autoscale::{Metric, NodeSample, NodeState, Observation};
/// # let busy = NodeSample {
/// #     count: 4,
/// #     cpu: Metric::Fresh(910),
/// #     ..NodeSample::unmeasured(NodeId(1), NodeState::Ready)
/// # };
/// # let observation = Observation::new(vec![busy])?;
///
/// // Aim for 60% CPU. `observation` has four nodes at 91%.
/// let mut rule = |input: &RuleInput<'_>| {
///     // An empty fleet has no CPU usage. With an answer, the guards can still restore its minimum.
///     let Some(cpu) = input.cpu() else { return Some(input.current) };
///     let cpu = u32::try_from(cpu).ok()?;
///     Some(input.fleet.ready.checked_mul(cpu)?.div_ceil(600))
/// };
/// let policy = Policy::default().for_rule();
/// let decision = decide_with(&policy, &mut State::new(), &observation, Micros::ZERO, &mut rule);
/// assert_eq!(
///     decision.ok_or("no answer")?.to_string(),
///     "Your rule proposes 7 nodes: adding 3 nodes (4 to 7)."
/// );
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
pub fn decide_with(
    policy: &Policy,
    state: &mut State,
    observation: &Observation,
    now: Micros,
    rule: &mut Rule<'_>,
) -> Option<Decision> {
    let mut policy = policy.for_rule();
    let answer = Some(ask(&policy, state.clone(), observation, now, rule)?);
    policy.strategy = Strategy::Custom(Custom { answer });
    Some(decide(&policy, state, observation, now))
}

/// Calls `rule` with what `evaluate` would show a strategy.
fn ask(
    policy: &Policy,
    mut state: State,
    observation: &Observation,
    now: Micros,
    rule: &mut Rule<'_>,
) -> Option<Answer> {
    let situation = Situation::of(policy, &mut state, observation, now);
    let mut fleet = situation.fleet;
    let (hidden, reads) = (situation.verdict.hidden, Cell::new(None));
    fleet.ready -= hidden;
    fleet.starting += hidden;
    let nodes = rule(&RuleInput {
        now,
        interval: policy.evaluation_interval(),
        current: situation.size.current,
        bounds: situation.bounds,
        last_change: state.last_action(),
        fleet,
        observation: &situation.observation,
        reads: &reads,
    })?;
    let counts_nodes = reads.get().is_none_or(|it| !it.is_empty);
    Some(Answer {
        nodes,
        silent: reads.get().map(|it| it.silent),
        hidden: if counts_nodes { hidden } else { 0 },
    })
}
