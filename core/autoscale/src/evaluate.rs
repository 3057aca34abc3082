//! Evaluation of one observation: the strategy proposes a size, and the guards limit it.

use super::ordered::CurrentSize;
use super::policy::Input;
use super::{
    Chain, Corrections, Evaluation, Fleet, GuardInput, Observation, Policy, State, StrategyRecord,
    validity,
};
use crate::Micros;

/// Computes the target fleet size like [`decide`](super::decide), but without what-if analysis.
///
/// Takes O(n) time for n samples.
#[inline]
pub fn evaluate(
    policy: &Policy,
    state: &mut State,
    observation: &Observation,
    now: Micros,
) -> Evaluation {
    propose_then(
        policy,
        state,
        observation,
        now,
        |state, input, size, record, corrections| {
            let guards = policy.guards.apply(&mut state.guards, input);
            state.record_evaluation(input.current, guards.target(), now);
            let bounds = state.guards.bounds(policy.bounds(), input.current);
            Evaluation {
                current: input.current,
                target: guards.target(),
                chain: Chain {
                    corrections,
                    fleet: *input.fleet,
                    strategy: size.adjust_record(record, bounds),
                    guards,
                },
            }
        },
    )
}

/// Returns only the target number of nodes, without the intermediate results that [`evaluate`] records.
///
/// Use it to replay long traces, where building the records takes longer than some strategies do.
pub fn target(policy: &Policy, state: &mut State, observation: &Observation, now: Micros) -> u32 {
    propose_then(policy, state, observation, now, |state, input, _, _, _| {
        let target = policy.guards.target(&mut state.guards, input);
        state.record_evaluation(input.current, target, now);
        target
    })
}

/// Evaluates the strategy, then passes its proposal to `apply_guards` and returns the result.
#[inline]
fn propose_then<T>(
    policy: &Policy,
    state: &mut State,
    observation: &Observation,
    now: Micros,
    apply_guards: impl FnOnce(
        &mut State,
        &GuardInput<'_>,
        CurrentSize,
        StrategyRecord,
        Corrections,
    ) -> T,
) -> T {
    state.fix_time_unit_of_initial_change(policy, now);
    let mut corrections = Corrections {
        clock_step: state.follow_clock(policy, now),
        ..Corrections::default()
    };
    let screened = validity::screen(observation, policy, now, &mut corrections);
    let observation = &*screened;
    let fleet = Fleet::of(observation);
    // `ordered` is the requested fleet size, like `spec.replicas` in Kubernetes. If it is zero although the autoscaler
    // expects nodes, someone else has stopped the fleet.
    let was_stopped = observation.ordered() == Some(0) && state.expects_nodes();
    let size = CurrentSize::of(&mut state.ordered, observation, &fleet, now);
    let current = size.current;
    let bounds = state.guards.bounds(policy.bounds(), current);
    let last_action = state.last_action();
    let record = policy.strategy.evaluate(
        &mut state.strategy,
        &Input {
            observation,
            fleet: &fleet,
            bounds,
            current,
            now,
            interval: policy.evaluation_interval(),
            last_action,
            was_stopped,
            bugs: policy.bugs(),
        },
        // The offset from `now` to UTC, for strategies that scale on a schedule.
        policy.guards.settings().utc_at_zero,
    );
    let input = GuardInput {
        observation,
        fleet: &fleet,
        current,
        // The proposal is adjusted if the observed node count differs from the requested size.
        proposed: size.adjust(record.nodes(), bounds),
        now,
    };
    apply_guards(state, &input, size, record, corrections)
}
