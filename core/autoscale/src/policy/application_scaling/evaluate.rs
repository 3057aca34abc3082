//! One evaluation of Application Auto Scaling: alarms propose sizes, and cooldowns limit them.
//!
//! There are two kinds of policy: target tracking ([`TargetTracking`]) and step scaling ([`Steps`]). An alarm is
//! *breached* while its metric is past the threshold, and *fires* once the breach has lasted long enough.

use alloc::vec::Vec;

use super::record::{AlarmRecord, ApplicationScalingRecord, ApplicationScalingRule as Rule};
use super::settings::{ApplicationScaling, Steps, TargetTracking};
use crate::policy::Input;
use crate::{Executed, Micros, Signal, clock};

/// The period of an alarm, and the time after which a firing alarm invokes its policy again.
const MINUTE: Micros = Micros::from_secs(60);
/// The number of minutes that a metric must stay above its target before target tracking scales out.
const HIGH_MINUTES: u32 = 3;
/// The number of minutes that a metric must stay below 90% of its target before target tracking scales in.
const LOW_MINUTES: u32 = 15;

/// The state that an [`ApplicationScaling`] strategy keeps between evaluations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct ApplicationScalingState {
    /// The state of each target tracking policy, followed by the state of each step policy.
    policies: Vec<PolicyState>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
struct PolicyState {
    /// For each alarm of the policy, the time at which its current breach began, or `None` if it is not breached.
    ///
    /// Target tracking has two alarms: index 0 for a high metric, and index 1 for a low metric.
    #[cfg_attr(feature = "serde", serde(rename = "breaches_micros"))]
    breaches: Vec<Option<Micros>>,
    /// The size that the policy proposed in the last evaluation. When a change is executed, these proposals show which
    /// policies asked for it.
    proposed: Option<u32>,
    /// The start of the policy's scale-out cooldown, if any.
    #[cfg_attr(feature = "serde", serde(rename = "scaled_out_micros"))]
    scaled_out: Option<Micros>,
    /// The number of nodes that the policy has added during its current scale-out cooldown.
    added: u32,
    /// The start of the policy's scale-in cooldown, if any.
    #[cfg_attr(feature = "serde", serde(rename = "scaled_in_micros"))]
    scaled_in: Option<Micros>,
}

impl ApplicationScalingState {
    /// Records an executed change, and starts the cooldown of each policy that proposed a change in the same direction.
    /// If no policy did, starts the cooldown of every policy that is able to scale in that direction.
    ///
    /// A scale-in also ends all scale-out cooldowns, and a scale-out ends all scale-in cooldowns.
    pub(crate) fn executed(&mut self, scaling: &ApplicationScaling, change: Executed) {
        let Executed { from, to, at } = change;
        if from == to {
            return;
        }
        scaling.resize_state(self);
        let proposed_this_direction = |policy: &PolicyState| {
            policy
                .proposed
                .is_some_and(|nodes| nodes.cmp(&from) == to.cmp(&from))
        };
        let any_proposed_it = self.policies.iter().any(proposed_this_direction);
        for (index, policy) in self.policies.iter_mut().enumerate() {
            let starts_cooldown = if any_proposed_it {
                proposed_this_direction(policy)
            } else {
                to > from || scaling.can_scale_in(index)
            };
            if to < from {
                (policy.scaled_out, policy.added) = (None, 0);
                policy.scaled_in = starts_cooldown.then_some(at).max(policy.scaled_in);
            } else {
                policy.scaled_in = None;
                if starts_cooldown {
                    policy.scaled_out = Some(at);
                    policy.added = policy.added.saturating_add(to - from);
                }
            }
        }
    }

    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, step: Micros) {
        for policy in &mut self.policies {
            let cooldowns = [&mut policy.scaled_out, &mut policy.scaled_in];
            let times = policy.breaches.iter_mut().chain(cooldowns);
            clock::set_back(times.flatten(), step);
        }
    }
}

impl ApplicationScaling {
    /// Evaluates all policies, and proposes the largest size that a firing alarm asks for.
    pub(crate) fn evaluate(
        &self,
        state: &mut ApplicationScalingState,
        input: &Input<'_>,
    ) -> ApplicationScalingRecord {
        let (settings, current) = (self.settings(), input.current);
        self.resize_state(state);
        let (target_states, step_states) = state.policies.split_at_mut(settings.targets.len());
        let mut alarms = Vec::with_capacity(target_states.len() + step_states.len());
        // The longest remaining scale-in cooldown of any policy.
        let mut scale_in_wait = Micros::ZERO;
        let mut targets_allow_scale_in = true;
        for (policy, state) in settings.targets.iter().zip(target_states.iter_mut()) {
            let record = policy.evaluate(state, input);
            // `record.wanted` is `Some` only if one of the policy's alarms fires. If neither fires, the policy vetoes a
            // scale-in by the other target tracking policies, unless its own scale-in is disabled.
            targets_allow_scale_in &= policy.disable_scale_in || record.wanted.is_some();
            scale_in_wait = scale_in_wait.max(remaining_cooldown(
                state.scaled_in,
                policy.scale_in_cooldown,
                input,
            ));
            alarms.push(record);
        }
        let mut is_vetoed = false;
        for (record, state) in alarms.iter_mut().zip(target_states) {
            if !targets_allow_scale_in && record.nodes.is_some_and(|nodes| nodes < current) {
                (record.nodes, is_vetoed) = (None, true);
            }
            state.proposed = record.nodes;
        }
        for (policy, state) in settings.steps.iter().zip(step_states) {
            policy.evaluate(state, input, &mut alarms);
            scale_in_wait =
                scale_in_wait.max(remaining_cooldown(state.scaled_in, policy.cooldown, input));
        }
        let firing = (0..alarms.len()).filter(|&index| alarms[index].nodes.is_some());
        let winner = firing.rev().max_by_key(|&index| alarms[index].nodes);
        let (rule, nodes) = match winner {
            Some(index) => self.limit(&alarms[index], current, scale_in_wait),
            None if is_vetoed => (Rule::OtherTarget, current),
            None if alarms.iter().all(|alarm| alarm.value.is_none()) => {
                (Rule::MissingData, current)
            }
            None => (Rule::NoAlarm, current),
        };
        ApplicationScalingRecord {
            nodes,
            rule,
            alarms,
            winner,
        }
    }

    /// Returns the deciding rule and the final size for the largest proposal, `winner`. The size stays at `current` if
    /// the settings suspend that direction, or if a scale-in cooldown still has `scale_in_wait` to run.
    fn limit(&self, winner: &AlarmRecord, current: u32, scale_in_wait: Micros) -> (Rule, u32) {
        let settings = self.settings();
        let nodes = winner.nodes.unwrap_or(current);
        if (nodes > current && settings.suspend_scale_out)
            || (nodes < current && settings.suspend_scale_in)
        {
            (Rule::Suspended, current)
        } else if nodes < current && scale_in_wait > Micros::ZERO {
            (Rule::ScaleInCooldown, current)
        } else if winner.wanted == winner.nodes {
            // `winner.wanted` is the size before the scale-out cooldown is applied, and `winner.nodes` is the size
            // after. They are equal, so that cooldown changed nothing.
            (Rule::Alarm, nodes)
        } else {
            (Rule::ScaleOutCooldown, nodes)
        }
    }

    fn resize_state(&self, state: &mut ApplicationScalingState) {
        let count = self.settings().targets.len() + self.settings().steps.len();
        state.policies.resize_with(count, PolicyState::default);
    }

    /// Returns whether the policy at `index` of [`ApplicationScalingState::policies`] is able to remove nodes.
    fn can_scale_in(&self, index: usize) -> bool {
        let settings = self.settings();
        let Some(step_index) = index.checked_sub(settings.targets.len()) else {
            return !settings.targets[index].disable_scale_in;
        };
        // A step policy can scale in if one of its alarms fires on low values. Only such an alarm is breached by
        // `i64::MIN`.
        let mut alarms = settings.steps[step_index].alarms.iter();
        alarms.any(|policy| policy.alarm.is_breached_by(i64::MIN))
    }
}

impl TargetTracking {
    /// Updates the policy's two alarms. In the result, `wanted` is the size that brings the metric to the target, and
    /// `nodes` is that size after the scale-out cooldown is applied.
    fn evaluate(&self, state: &mut PolicyState, input: &Input<'_>) -> AlarmRecord {
        // `base` is the current size minus the nodes that this policy added during its running scale-out cooldown.
        let base = state.scale_out_base(self.scale_out_cooldown, input);
        let mut record = AlarmRecord::new(&self.signal, measure(&self.signal, input), self.target);
        let (value, target) = (record.value.map(i128::from), i128::from(self.target));
        let is_high = value.is_some_and(|value| value > target);
        let is_low = value.is_some_and(|value| value * 10 < target * 9) && !self.disable_scale_in;
        record.is_breached = is_high || is_low;
        state.breaches.resize(2, None);
        let scales_out = fires(&mut state.breaches[0], is_high, HIGH_MINUTES, input);
        let scales_in = fires(&mut state.breaches[1], is_low, LOW_MINUTES, input);
        // The size that brings the metric to the target, if `nodes` nodes carry the measured load.
        let needed = |nodes: u32| {
            let load = value.unwrap_or(0).max(0) * i128::from(nodes.max(1));
            u32::try_from((load + target - 1) / target).unwrap_or(u32::MAX)
        };
        let current = input.current;
        if scales_out {
            // Scale from the ready nodes only. Starting nodes carry none of the measured load, so counting them would
            // overestimate the total load.
            let ready = input.fleet.ready.min(current);
            record.wanted = Some(needed(ready).max(current));
            // Scale from at most `base` nodes, so that nodes added during the cooldown count towards this scale-out.
            record.nodes = Some(needed(ready.min(base)).max(current));
        } else if scales_in {
            record.wanted = Some(needed(current).min(current));
            record.nodes = record.wanted;
        }
        record
    }
}

impl Steps {
    /// Updates the policy's alarms, and appends one record for each alarm to `records`.
    fn evaluate(&self, state: &mut PolicyState, input: &Input<'_>, records: &mut Vec<AlarmRecord>) {
        let (base, current) = (state.scale_out_base(self.cooldown, input), input.current);
        state.breaches.resize(self.alarms.len(), None);
        state.proposed = None;
        for (policy, start) in self.alarms.iter().zip(&mut state.breaches) {
            let (alarm, value) = (policy.alarm, measure(&policy.signal, input));
            let mut record = AlarmRecord::new(&policy.signal, value, alarm.threshold);
            record.is_breached = value.is_some_and(|value| alarm.is_breached_by(value));
            if fires(start, record.is_breached, alarm.evaluation_periods, input)
                && let Some(band) = value.and_then(|value| policy.bands.find(alarm.breach(value)))
                && let Some(adjustment) = policy.adjustment(band)
            {
                let wanted = adjustment.apply(current).capacity;
                record.wanted = Some(wanted);
                // A scale-out is applied to `base`, so that nodes added during the cooldown count towards it. A
                // scale-in is not affected.
                record.nodes = Some(wanted.min(adjustment.apply(base).capacity.max(current)));
            }
            state.proposed = state.proposed.max(record.nodes);
            records.push(record);
        }
    }
}

impl PolicyState {
    /// Returns the size that a scale-out starts from: the current size minus the nodes added during the scale-out
    /// cooldown. Clears that cooldown if it has ended.
    fn scale_out_base(&mut self, cooldown: Micros, input: &Input<'_>) -> u32 {
        if remaining_cooldown(self.scaled_out, cooldown, input) == Micros::ZERO {
            (self.scaled_out, self.added) = (None, 0);
        }
        input.current.saturating_sub(self.added)
    }
}

fn measure(signal: &Signal, input: &Input<'_>) -> Option<i64> {
    signal.read(input).map(|seen| signal.query_value(&seen))
}

/// Updates `breach_start`, and returns whether the alarm has been breached for at least `minutes`. Each measurement
/// counts for the whole evaluation interval that precedes it.
fn fires(
    breach_start: &mut Option<Micros>,
    is_breached: bool,
    minutes: u32,
    input: &Input<'_>,
) -> bool {
    *breach_start = is_breached.then(|| breach_start.unwrap_or(input.now));
    breach_start.is_some_and(|start| {
        input.now.since(start) + input.interval >= MINUTE.times(minutes.into())
    })
}

/// Returns the remaining time of a cooldown that began at `start`.
///
/// An AWS alarm invokes its policy only once a minute. If evaluations are more frequent, the cooldown is raised to at
/// least a minute, because otherwise the policy could act at every evaluation.
fn remaining_cooldown(start: Option<Micros>, cooldown: Micros, input: &Input<'_>) -> Micros {
    let cooldown = if input.interval < MINUTE {
        cooldown.max(MINUTE)
    } else {
        cooldown
    };
    start.map_or(Micros::ZERO, |start| cooldown.since(input.now.since(start)))
}
