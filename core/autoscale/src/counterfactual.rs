//! The search for a counterfactual: a small change that would have led to another target size.
//!
//! Operators most often ask "Why is it not scaling?", and a wrong guess is worse than no answer. The search therefore
//! applies each candidate change to a copy of the state, the settings or the observation, and evaluates the policy
//! again. A [`Counterfactual`] holds the target from that evaluation. A change is reported only if it leads to another
//! target. The one exception is the end of a cooldown, which is reported even if the target stays the same.
//!
//! A strategy proposes a size, and guards then limit it. The candidate changes depend on which set the target:
//!
//! * A guard (called the binding guard): wait until the guard's limit expires, or else relax the guard.
//! * The threshold strategy: the strategy derives the change from its own thresholds.
//! * A user's rule: none, because only its one answer is known.
//! * Any other strategy: wait until the strategy acts, or else change the load as little as possible.

use super::evaluate::guard_input;
use super::policy::threshold::{Reading, Threshold, ThresholdRecord};
use super::policy::{Strategy, StrategyRecord};
use super::situation::Situation;
use super::{
    Action, Bounds, Change, Counterfactual, Evaluation, GuardReason, Observation, Policy, State,
    evaluate,
};
use crate::Micros;

/// A completed evaluation and its inputs, from which to search for a counterfactual.
#[derive(Clone, Copy, Debug)]
pub(super) struct CounterfactualSearch<'a> {
    pub(super) policy: &'a Policy,
    /// The autoscaler's state before `evaluation` updated it, with its times on the clock of `now`.
    pub(super) state_before: &'a State,
    pub(super) observation: &'a Observation,
    pub(super) now: Micros,
    pub(super) evaluation: &'a Evaluation,
}

impl CounterfactualSearch<'_> {
    /// Returns a small change that leads to another target. Repeats the evaluation up to a few hundred times.
    pub(super) fn run(&self) -> Option<Counterfactual> {
        if let Some(verdict) = self.evaluation.chain.guards.binding() {
            return self.for_binding_guard(verdict.reason, verdict.frees_at);
        }
        match (&self.policy.strategy, &self.evaluation.chain.strategy) {
            (Strategy::Threshold(threshold), StrategyRecord::Threshold(record)) => {
                self.for_threshold(threshold, record)
            }
            // A rule may keep state, so it must not be called with inputs that never occurred.
            (Strategy::Custom(_), _) => None,
            _ => self.after_waiting().or_else(|| self.after_load_change()),
        }
    }

    /// Asks the threshold strategy for a change that alters its proposal, and applies the guards to the new proposal.
    fn for_threshold(
        &self,
        threshold: &Threshold,
        record: &ThresholdRecord,
    ) -> Option<Counterfactual> {
        // As in a real evaluation, the proposal is adjusted to the evidence, and then meets the guards.
        let mut state = self.state_before.clone();
        let mut situation = Situation::of(self.policy, &mut state, self.observation, self.now);
        let reading = Reading::judged(
            &situation.fleet,
            situation.verdict,
            self.evaluation.current,
            record.cooldown.since_last_action,
        );
        let (change, changed) = threshold.after_smallest_change(&reading, record, self.bounds())?;
        if change == Change::AllLow {
            // This change includes that every ready node reports every resource.
            situation.verdict.is_lacking = situation.verdict.is_outage;
        }
        let (proposed, _) = situation.adjust(&StrategyRecord::Threshold(changed));
        let input = guard_input(&situation, proposed, self.now);
        let target = self.policy.guards.apply(&mut state.guards, &input).target();
        let is_cooldown = matches!(change, Change::CooldownOver { .. });
        (is_cooldown || target != self.evaluation.target)
            .then_some(Counterfactual { change, target })
    }

    /// Returns the bounds that applied to the evaluation.
    fn bounds(&self) -> Bounds {
        let guards = &self.state_before.guards;
        guards.bounds(self.policy.bounds(), self.evaluation.current)
    }

    /// Tries waiting until the binding guard's limit expires at `frees_at`, and then relaxing that guard.
    fn for_binding_guard(
        &self,
        reason: GuardReason,
        frees_at: Option<Micros>,
    ) -> Option<Counterfactual> {
        let later = frees_at.filter(|&at| at > self.now).and_then(|at| {
            let after = at.since(self.now);
            self.if_target_differs(Change::Later { after }, self.target_after(after))
        });
        later.or_else(|| {
            let (change, policy) = self.relax_guard(reason)?;
            self.if_target_differs(change, self.target_with(&policy, self.observation))
        })
    }

    /// Relaxes or removes the guard that reported `reason`. Returns a description of this change, and the changed
    /// policy.
    fn relax_guard(&self, reason: GuardReason) -> Option<(Change, Policy)> {
        let bounds = self.bounds();
        let evaluation = self.evaluation;
        let proposed = evaluation.chain.proposed();
        let (change, bounds) = match reason {
            GuardReason::MaxNodes => {
                let nodes = proposed.max(evaluation.current.min(proposed)).max(1);
                (
                    Change::MaxNodes(nodes),
                    Bounds::new(bounds.min_nodes(), nodes),
                )
            }
            GuardReason::MinNodes => {
                let lowest_allowed = u32::from(self.policy.strategy.needs_a_node());
                let nodes = proposed.max(lowest_allowed);
                (
                    Change::MinNodes(nodes),
                    Bounds::new(nodes, bounds.max_nodes()),
                )
            }
            other => {
                let mut policy = self.policy.clone();
                policy.guards = policy.guards.without(other);
                return Some((Change::Without(other), policy));
            }
        };
        let mut policy = self.policy.clone();
        policy.guards = policy.guards.with_bounds(bounds.ok()?).ok()?;
        Some((change, policy))
    }

    /// Simulates future evaluations with unchanged metrics, for at most one hour. Returns the first new target.
    fn after_waiting(&self) -> Option<Counterfactual> {
        const HORIZON: Micros = Micros::from_secs(3_600);
        let interval = self.policy.evaluation_interval();
        let steps = (HORIZON.0 / interval.0).clamp(1, self.max_lookahead_steps());
        let mut state = self.state_before.clone();
        let mut observation = self.observation.clone();
        let mut at = self.now;
        evaluate(self.policy, &mut state, &observation, at);
        for _ in 0..steps {
            at = at + interval;
            observation.advance_sample_times(interval);
            let Evaluation {
                current, target, ..
            } = evaluate(self.policy, &mut state, &observation, at);
            if current != self.evaluation.current {
                // During the simulated wait, the autoscaler accepted the observed node count as the new requested size.
                // The target moves with that size, but this is not a scaling decision, so there is nothing to report.
                return None;
            }
            if target != self.evaluation.target {
                let after = at.since(self.now);
                let change = Change::Later { after };
                return Some(Counterfactual { change, target });
            }
        }
        None
    }

    /// Returns how many future evaluations to simulate. Each one reads every sample, so large fleets get fewer:
    /// otherwise the search could take longer than the evaluation interval.
    fn max_lookahead_steps(&self) -> u64 {
        const MAX_STEPS: u64 = 240;
        const MAX_SAMPLES: u64 = 1_000_000;
        let samples = self.observation.nodes().len().max(1) as u64;
        (MAX_SAMPLES / samples).clamp(4, MAX_STEPS)
    }

    /// Returns the smallest change of load that changes the target. If the decision was a scale-out, lower loads are
    /// tried first. Otherwise higher loads are tried first.
    fn after_load_change(&self) -> Option<Counterfactual> {
        let mut copy = self.observation.clone();
        let mut target_under = |permille| {
            copy.scale_load_from(self.observation, permille);
            self.target_with(self.policy, &copy)
        };
        let action = Action::between(self.evaluation.current, self.evaluation.target);
        let directions = if action == Action::Out {
            [smallest_decrease, smallest_increase]
        } else {
            [smallest_increase, smallest_decrease]
        };
        let target = self.evaluation.target;
        directions.into_iter().find_map(|search| {
            let permille = search(&mut |permille| target_under(permille) != target)?;
            self.if_target_differs(Change::Load { permille }, target_under(permille))
        })
    }

    fn target_with(&self, policy: &Policy, observation: &Observation) -> u32 {
        let mut state = self.state_before.clone();
        evaluate(policy, &mut state, observation, self.now).target
    }

    /// Returns the target of a second evaluation that runs `after` later, with the same metrics.
    fn target_after(&self, after: Micros) -> u32 {
        let mut state = self.state_before.clone();
        let mut observation = self.observation.clone();
        evaluate(self.policy, &mut state, &observation, self.now);
        observation.advance_sample_times(after);
        evaluate(self.policy, &mut state, &observation, self.now + after).target
    }

    fn if_target_differs(&self, change: Change, target: u32) -> Option<Counterfactual> {
        (target != self.evaluation.target).then_some(Counterfactual { change, target })
    }
}

/// Returns the lowest load above the current one that changes the target, in thousandths of the current load.
fn smallest_increase(changes_target: &mut dyn FnMut(u32) -> bool) -> Option<u32> {
    const MAX_PERMILLE: u32 = 64_000;
    let mut unchanged_at = 1_000;
    let mut changed_at = 1_001;
    while !changes_target(changed_at) {
        if changed_at == MAX_PERMILLE {
            return None;
        }
        unchanged_at = changed_at;
        changed_at = (1_000 + (changed_at - 1_000) * 2).min(MAX_PERMILLE);
    }
    Some(bisect(unchanged_at, changed_at, changes_target))
}

/// Returns the highest load below the current one that changes the target, in thousandths of the current load.
fn smallest_decrease(changes_target: &mut dyn FnMut(u32) -> bool) -> Option<u32> {
    changes_target(0).then(|| bisect(1_000, 0, changes_target))
}

/// Finds by binary search the load nearest to `unchanged_at` that changes the target. `changes_target` must be false
/// for the load `unchanged_at`, and true for the load `changed_at`.
fn bisect(
    mut unchanged_at: u32,
    mut changed_at: u32,
    changes_target: &mut dyn FnMut(u32) -> bool,
) -> u32 {
    while unchanged_at.abs_diff(changed_at) > 1 {
        let middle = unchanged_at.midpoint(changed_at);
        if changes_target(middle) {
            changed_at = middle;
        } else {
            unchanged_at = middle;
        }
    }
    changed_at
}
