//! The state that an autoscaler keeps between decisions.
//!
//! The state is plain data, so that the host application can store it in a replicated log and pass it to the next
//! leader. A cooldown kept only in one process would be lost in a crash, and the successor would scale again
//! immediately. The maximum size of the state depends only on the policy.

use core::mem::discriminant;

use super::evidence::Evidence;
use super::ordered::Ordered;
use super::policy::StrategyState;
use super::{Executed, GuardState, Policy};
use crate::{Micros, clock};

/// The data that an autoscaler keeps between decisions, such as cooldowns and load history.
///
/// Keep one `State` per fleet. With the `serde` feature you can save it, so that cooldowns and
/// budgets survive a restart. Its maximum size depends only on the policy.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
/// use quorate::Micros;
/// use quorate::autoscale::{Executed, Policy, State};
///
/// let mut state = State::new();
/// let change = Executed { at: Micros::from_secs(60), from: 4, to: 6 };
/// state.executed(&Policy::default(), change);
/// assert_eq!(state.last_action(), Some(change));
/// ```
#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct State {
    /// The last size change that the host reported, or that an observation showed.
    last_action: Option<Executed>,
    /// The time with which `last_action` was reported, if a step of the clock has moved it since.
    #[cfg_attr(
        feature = "serde",
        serde(rename = "reported_at_micros", skip_serializing_if = "Option::is_none")
    )]
    reported_at: Option<Micros>,
    /// Whether `last_action` was only seen in an observation, so that its report may still come.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "core::ops::Not::not"))]
    pub(super) is_unreported: bool,
    /// The requested size in the last observation, if that had one.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub(super) shown_size: Option<u32>,
    /// What earlier observations have shown. A strategy that imitates another autoscaler has none.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub(super) evidence: Option<Evidence>,
    /// The time of the last evaluation.
    #[cfg_attr(feature = "serde", serde(rename = "last_evaluation_micros"))]
    last_evaluation: Option<Micros>,
    /// The number of nodes that the fleet was asked to have, like `spec.replicas` in Kubernetes. It can differ from the
    /// number that exist. `None` until an evaluation or a reported resize sets it, and again after a failed scale-out.
    pub(super) ordered: Option<Ordered>,
    /// The state of the strategy, which proposes a size. If the policy switches to another strategy, the next
    /// evaluation resets this field.
    pub(super) strategy: StrategyState,
    /// The state of the guards, which limit the proposed size.
    pub(super) guards: GuardState,
}

impl State {
    /// Creates the empty state that an autoscaler has before its first decision.
    pub fn new() -> Self {
        Self::default()
    }

    /// Records that the fleet was resized, whether or not `policy` asked for the resize. This starts cooldowns, counts
    /// the change against the guards' budgets, and makes `change.to` the requested size.
    ///
    /// `change.at` must be in microseconds. A value below a hundredth of [`State::last_evaluation`] is assumed to be in
    /// the wrong unit, such as milliseconds, and is replaced with the time of the last evaluation.
    ///
    /// You may report the same change again. A report counts as a repeat if it has the same `from`, `to` and time as
    /// the last one. A time in the wrong unit counts as the same, unless it is in milliseconds and not before the last
    /// evaluation. A repeat neither restarts a cooldown nor counts against a budget. Neither does the report of a
    /// change that an observation has already shown.
    pub fn executed(&mut self, policy: &Policy, mut change: Executed) {
        self.ordered = Some(Ordered::exactly(change.to));
        let mut may_be_earlier_change = false;
        // Replace a time in the wrong unit. Otherwise the change would seem so old that it would start no cooldown and
        // use no budget.
        if let Some(evaluation) = self.last_evaluation
            && change.at.0 < evaluation.0 / 100
        {
            // The state does not keep the reported time. But a change that follows this evaluation must be a new one.
            may_be_earlier_change = change.at.0 < evaluation.0 / 1_000;
            change.at = evaluation;
        }
        // Ignore a repeated report. Some hosts report the fleet's last resize before every decision. Counting each
        // report would keep restarting the cooldown, and the fleet would never scale again.
        let repeated = self.last_action.filter(|last| {
            let has_same_time = last.at == change.at || self.reported_at == Some(change.at);
            let has_same_sizes = (last.from, last.to) == (change.from, change.to);
            // A report can arrive after the observation that showed its change, or after that of a later change.
            let was_shown = self.is_unreported && (has_same_sizes || change.at < last.at);
            was_shown || has_same_sizes && (has_same_time || may_be_earlier_change)
        });
        if let Some(last) = repeated {
            return self.inform_new_parts(policy, last);
        }
        self.record_change(policy, change);
    }

    /// Records a resize that only the requested size `shown` reveals, as if it had been reported.
    #[inline]
    pub(super) fn notice_resize(&mut self, policy: &Policy, shown: Option<u32>, now: Micros) {
        let earlier = core::mem::replace(&mut self.shown_size, shown);
        // An observation may lag behind a report. So only a change between two observations counts, and only if it was
        // not reported.
        let (Some(from), Some(to)) = (earlier, shown) else {
            return;
        };
        let is_known = self.last_action.is_some_and(|last| last.to == to);
        if from == to || is_known {
            return;
        }
        let at = if self.ordered.is_some_and(|it| it.has_asked_for(to)) {
            self.last_evaluation.unwrap_or(now)
        } else if policy.strategy.is_imitation() {
            // Other autoscalers count only their own resizes.
            return;
        } else {
            now
        };
        self.record_change(policy, Executed { from, to, at });
        self.is_unreported = true;
    }

    fn record_change(&mut self, policy: &Policy, change: Executed) {
        self.last_action = Some(change);
        self.reported_at = None;
        self.is_unreported = false;
        policy.strategy.executed(&mut self.strategy, change);
        self.guards.executed(&policy.guards, change);
    }

    /// Passes the last change to a strategy or a change budget that the policy did not have when it was first reported.
    fn inform_new_parts(&mut self, policy: &Policy, last: Executed) {
        let mut informed = StrategyState::None;
        policy.strategy.executed(&mut informed, last);
        if informed != StrategyState::None
            && discriminant(&informed) != discriminant(&self.strategy)
        {
            self.strategy = informed;
        }
        self.guards.inform_new_budget(&policy.guards, last);
    }

    /// Returns the last size change that was reported to [`State::executed`] or shown by an observation, if any.
    pub const fn last_action(&self) -> Option<Executed> {
        self.last_action
    }

    /// Returns the time of the last evaluation, or `None` before the first.
    pub const fn last_evaluation(&self) -> Option<Micros> {
        self.last_evaluation
    }

    /// Returns whether the autoscaler believes that the requested size is above zero. If so, an observation with a
    /// requested size of zero means that someone else has stopped the fleet.
    pub(super) fn expects_nodes(&self) -> bool {
        // Right after a scale-up from zero, do not require nodes yet: the first observation may still show the old
        // size.
        let has_just_left_zero = self
            .last_action
            .is_some_and(|change| change.from == 0 && self.last_evaluation <= Some(change.at));
        !has_just_left_zero && self.ordered.is_some_and(|ordered| ordered.expects_nodes())
    }

    /// Fixes the time unit of a change that was reported before the first evaluation. [`State::executed`] cannot detect
    /// a wrong unit then, because it has no evaluation time to compare with.
    ///
    /// If the change appears to have a Unix time in milliseconds or seconds, that time is converted to microseconds.
    ///
    /// The time is not simply replaced with `now`, because that would restart the cooldown. A host that starts a new
    /// process for each decision, and reports its last change each time, would then never scale again.
    #[inline]
    pub(super) fn fix_time_unit_of_initial_change(&mut self, policy: &Policy, now: Micros) {
        if self.last_evaluation.is_none()
            && let Some(change) = self.last_action
            && let Some(at) = clock::from_larger_unit(change.at, now)
        {
            // Discard the effects of the original report, which started billing the added nodes at the wrong, much
            // earlier time. Otherwise the cost guard would charge for those nodes since midnight.
            *self = Self::new();
            self.executed(policy, Executed { at, ..change });
        }
    }

    /// Moves every stored time back if the clock has stepped back to `now`, and returns the step.
    #[inline]
    pub(super) fn follow_clock(&mut self, policy: &Policy, now: Micros) -> Option<Micros> {
        let last_change = self.last_action.map(|change| change.at);
        let latest = self.last_evaluation.max(last_change)?;
        let step = clock::step_back(latest.max(self.guards.clock()), now)?;
        self.set_back(policy, step);
        Some(step)
    }

    #[cold]
    fn set_back(&mut self, policy: &Policy, step: Micros) {
        if let Some(change) = &mut self.last_action {
            // A host that reports its last change before every decision keeps the old time. That is still a repeat.
            self.reported_at.get_or_insert(change.at);
            change.at = change.at - step;
        }
        clock::set_back(&mut self.last_evaluation, step);
        if let Some(ordered) = &mut self.ordered {
            ordered.set_back(step);
        }
        self.strategy.set_back(step);
        self.guards.set_back(&policy.guards, step);
    }

    /// Sets the requested size after a cancelled resize. With `None`, the next observation determines it.
    pub(super) fn assume_requested_size(&mut self, nodes: Option<u32>) {
        self.ordered = nodes.map(Ordered::exactly);
    }

    /// Records the time and the result of an evaluation.
    pub(super) fn record_evaluation(&mut self, current: u32, target: u32, now: Micros) {
        self.last_evaluation = Some(now);
        if let Some(ordered) = &mut self.ordered {
            ordered.record_decision(current, target);
        }
    }
}

impl Policy {
    /// Returns the time at which the next evaluation is due. Before the first evaluation, this is time zero.
    pub fn next_evaluation(&self, state: &State) -> Micros {
        state
            .last_evaluation()
            .map_or(Micros::ZERO, |last| last + self.evaluation_interval())
    }
}
