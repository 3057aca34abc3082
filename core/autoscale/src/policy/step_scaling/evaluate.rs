//! One step scaling evaluation: checks each policy's alarm against the fleet, and picks the largest resulting capacity.
//!
//! A node of the fleet is an *instance* in AWS's terms, and the *capacity* is the number of instances.

use alloc::vec::Vec;

use super::record::{PolicyRecord, StepScalingRecord};
use super::{AlarmState, Capacity, Group, StepPolicy, StepScaling, WarmUp};
use crate::Micros;
use crate::policy::Input;
use crate::{Bug, Executed, clock};

/// The state that a [`StepScaling`] strategy keeps between evaluations. Its size depends only on the settings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct StepScalingState {
    /// The state of each policy's alarm, in the order of the policies.
    alarms: Vec<AlarmState>,
    /// The recently launched instances that are still warming up.
    warm_up: WarmUp,
    /// When the capacity was last changed.
    #[cfg_attr(feature = "serde", serde(rename = "last_change_micros"))]
    last_change: Option<Micros>,
}

impl StepScalingState {
    /// Records that `change` was executed, which starts the cooldown and the warm-up of any new instances.
    pub(crate) fn executed(&mut self, scaling: &StepScaling, change: Executed) {
        let until = change.at + scaling.settings().instance_warmup;
        self.warm_up
            .launched(change.to.saturating_sub(change.from), until);
        self.warm_up
            .terminated(change.from.saturating_sub(change.to));
        self.last_change = Some(change.at);
    }

    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, step: Micros) {
        self.warm_up.set_back(step);
        clock::set_back(&mut self.last_change, step);
    }
}

impl StepScaling {
    /// Evaluates all alarms, and proposes the largest capacity that a firing alarm asks for. Takes O(p + n) time for p
    /// policies and n samples.
    pub(crate) fn evaluate(
        &self,
        state: &mut StepScalingState,
        input: &Input<'_>,
    ) -> StepScalingRecord {
        let settings = self.settings();
        let capacity = capacity(&mut state.warm_up, input);
        state
            .alarms
            .resize_with(settings.policies.len(), AlarmState::default);
        let policies: Vec<PolicyRecord> = settings
            .policies
            .iter()
            .zip(&mut state.alarms)
            .map(|(policy, alarm)| policy.evaluate(alarm, &capacity, input))
            .collect();
        // The cooldown minus the time since the last change, or zero if the cooldown has ended.
        let cooldown_left = state.last_change.map_or(Micros::ZERO, |at| {
            settings.cooldown.since(input.now.since(at))
        });
        let mut record = StepScalingRecord {
            current: input.current,
            warming: capacity.warming,
            winner: index_of_largest(&policies),
            policies,
            cooldown: cooldown_left,
            nodes: input.current,
        };
        let may_scale =
            cooldown_left == Micros::ZERO || input.bugs.injects(Bug::StepIgnoresCooldown);
        if let Some(step) = record.winning_step().filter(|_| may_scale) {
            record.nodes = step.desired;
        }
        record
    }
}

impl StepPolicy {
    /// Updates this policy's alarm with the current metric. If the alarm fires, computes the capacity that the policy
    /// asks for, from the band (range) that contains the metric's distance from the threshold.
    fn evaluate(
        &self,
        alarm: &mut AlarmState,
        capacity: &Capacity,
        input: &Input<'_>,
    ) -> PolicyRecord {
        let measured = self.signal.read(input);
        let value = measured
            .as_ref()
            .map(|measured| self.signal.query_value(measured));
        let is_firing = self.alarm.observe(alarm, value);
        let group = Group {
            min_size: input.bounds.min_nodes(),
            max_size: input.bounds.max_nodes(),
        };
        let breach = value.map(|value| self.alarm.breach(value));
        let band = breach
            .filter(|_| is_firing)
            .and_then(|breach| self.bands.find(breach));
        let step = band
            .and_then(|band| self.adjustment(band))
            .map(|adjustment| group.step(&adjustment, capacity));
        PolicyRecord {
            value,
            breach,
            breaches: alarm.breaches(),
            band,
            step,
        }
    }
}

/// Returns the index of the policy with the largest desired capacity. A tie goes to the first.
fn index_of_largest(policies: &[PolicyRecord]) -> Option<usize> {
    let mut winner: Option<(usize, u32)> = None;
    for (index, policy) in policies.iter().enumerate() {
        if let Some(step) = &policy.step
            && winner.is_none_or(|(_, desired)| step.desired > desired)
        {
            winner = Some((index, step.desired));
        }
    }
    winner.map(|(index, _)| index)
}

/// Returns the numbers of instances that are desired, in service, warming up and terminating.
///
/// An instance has warmed up once both conditions hold: it has started, and `instance_warmup` has passed since it was
/// requested.
///
/// The counts are based on the requested size, `input.current`, so the extra instances that a rolling update starts do
/// not count as capacity.
fn capacity(warm_up: &mut WarmUp, input: &Input<'_>) -> Capacity {
    let fleet = input.fleet;
    let started = fleet.ready.saturating_add(fleet.unready);
    let warming = if input.bugs.injects(Bug::StepIgnoresWarmUp) {
        0
    } else {
        warm_up
            .warming(input.now)
            .max(input.current.saturating_sub(started))
            .min(input.current)
    };
    Capacity {
        desired: input.current,
        in_service: input.current - warming,
        warming,
        terminating: fleet.draining,
    }
}
