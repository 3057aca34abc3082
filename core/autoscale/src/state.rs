//! The state that an autoscaler keeps between decisions.
//!
//! The state is plain data, so that a host can store it in a replicated log and pass it to the next leader. A cooldown
//! kept only in one process would be lost in a crash, and the successor would scale again immediately. The maximum size
//! of the state depends only on the policy.

use super::ordered::Ordered;
use super::policy::StrategyState;
use super::{Executed, GuardState, Policy};
use crate::Micros;

/// The data that an autoscaler keeps between decisions, such as cooldowns and load history.
///
/// Keep one `State` per fleet. With the `serde` feature you can save it, so that cooldowns and
/// budgets survive a restart. Its maximum size depends only on the policy.
///
/// ```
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
    /// The last size change that the host reported.
    last_action: Option<Executed>,
    /// The time of the last evaluation.
    #[cfg_attr(feature = "serde", serde(rename = "last_evaluation_micros"))]
    last_evaluation: Option<Micros>,
    /// The requested fleet size, or `None` before the first evaluation and after a cancelled order.
    pub(super) ordered: Option<Ordered>,
    /// The strategy's state. If the policy switches to another strategy, the next evaluation resets this state.
    pub(super) strategy: StrategyState,
    /// The guards' state.
    pub(super) guards: GuardState,
}

impl State {
    /// Creates the empty state that an autoscaler has before its first decision.
    pub fn new() -> Self {
        Self::default()
    }

    /// Records that the fleet was resized, whether or not `policy` asked for it. This starts
    /// cooldowns, charges budgets and makes `change.to` the requested size.
    ///
    /// If `change.at` is less than a hundredth of the last evaluation's time, it is assumed to be in the wrong unit,
    /// such as milliseconds. The time of that evaluation is used instead.
    ///
    /// You may repeat the last report, either with the same time or with a time in the wrong unit. A repeated report
    /// neither restarts a cooldown nor charges a budget again.
    pub fn executed(&mut self, policy: &Policy, mut change: Executed) {
        self.ordered = Some(Ordered::exactly(change.to));
        let replacement_time = self
            .last_evaluation
            .filter(|last| change.at.0 < last.0 / 100);
        // Ignore a repeated report. Otherwise a host that reports its platform's last resize before each decision would
        // keep restarting the cooldown and never scale again.
        let is_repeated = self.last_action.is_some_and(|last| {
            (last.from, last.to) == (change.from, change.to)
                && (last.at == change.at || replacement_time.is_some())
        });
        if is_repeated {
            return;
        }
        // A time in the wrong unit would make the change so old that its cooldown and budget charge had expired.
        change.at = replacement_time.unwrap_or(change.at);
        self.last_action = Some(change);
        policy.strategy.executed(&mut self.strategy, change);
        self.guards.executed(&policy.guards, change);
    }

    /// Returns the last size change reported to [`State::executed`], or `None` if there was none.
    pub const fn last_action(&self) -> Option<Executed> {
        self.last_action
    }

    /// Returns the time of the last evaluation, or `None` before the first.
    pub const fn last_evaluation(&self) -> Option<Micros> {
        self.last_evaluation
    }

    /// Returns whether the fleet had nodes, and no decision or reported change has removed them all.
    pub(super) fn expects_nodes(&self) -> bool {
        // The first observation after a scale-up from zero may still show the old size.
        let has_just_left_zero = self
            .last_action
            .is_some_and(|change| change.from == 0 && self.last_evaluation <= Some(change.at));
        !has_just_left_zero && self.ordered.is_some_and(|ordered| ordered.expects_nodes())
    }

    /// Converts the time of a change that was reported before the first evaluation to microseconds, if it appears to be
    /// Unix time in milliseconds or seconds.
    ///
    /// Using `now` instead would restart the cooldown, so a host that reports its last change at every start would
    /// never scale again.
    #[inline]
    pub(super) fn fix_time_unit_of_initial_change(&mut self, policy: &Policy, now: Micros) {
        const YEAR: u64 = 365 * 86_400 * 1_000_000;
        if self.last_evaluation.is_none()
            && let Some(change) = self.last_action
            && now.since(change.at).0 > 30 * YEAR
            && let Some(at) = [1_000, 1_000_000]
                .into_iter()
                .map(|factor| Micros(change.at.0.saturating_mul(factor)))
                .find(|at| at.0.abs_diff(now.0) < YEAR)
        {
            // Start from empty state. The original report has already counted the nodes, so a second one would charge
            // their cost since midnight.
            *self = Self::new();
            self.executed(policy, Executed { at, ..change });
        }
    }

    /// Forgets the requested size after a cancelled order, so that the next observation determines it.
    pub(super) const fn forget_requested_size(&mut self) {
        self.ordered = None;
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
