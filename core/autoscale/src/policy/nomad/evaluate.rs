//! One Nomad evaluation: samples the fleet, runs each check and merges the votes.
//!
//! A *check* is a metric and a strategy, and its *vote* is the scaling action that it proposes. A [`Tier`] is the
//! strategy of a `threshold` check, which acts when enough samples lie within its bounds.

use alloc::vec::Vec;

use super::merge::winner;
use super::record::{CheckRecord, NomadRecord};
use super::{
    Action, Check, Direction, Handler, Nomad, NomadCheck, Offer, OnError, Tier, Vote, on_error,
};
use crate::Micros;
use crate::policy::Input;
use crate::policy::double::from_i64;
use crate::{Bug, Executed, clock};

/// The maximum number of samples stored per check. Older ones are dropped.
const MAX_SAMPLES: usize = 64;

/// The state that a [`Nomad`] strategy keeps between evaluations. Its size depends only on the settings.
#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct NomadState {
    /// The state machine that queues actions and enforces the cooldown.
    handler: Handler,
    /// The samples of each check, in the order of the checks.
    series: Vec<Series>,
}

/// The samples of one check.
#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
struct Series {
    /// The time of each entry in `values`, in ascending order.
    at: Vec<Micros>,
    /// The sampled values, in the unit of the metric: 70% CPU is 0.7.
    values: Vec<f64>,
}

impl NomadState {
    /// Records that `change` was executed, and starts the cooldown.
    pub(crate) fn executed(&mut self, nomad: &Nomad, change: Executed) {
        let direction = Direction::between(i64::from(change.from), i64::from(change.to));
        // The change is already complete, so the handler starts the waiting action and finishes it at once.
        self.handler.granted();
        self.handler
            .succeeded(direction, nomad.cooldowns(), change.at);
    }

    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, step: Micros) {
        self.handler.set_back(step);
        for series in &mut self.series {
            clock::set_back(&mut series.at, step);
        }
    }
}

impl Nomad {
    /// Runs all checks and merges their votes. O(checks² + samples).
    pub(crate) fn evaluate(&self, state: &mut NomadState, input: &Input<'_>) -> NomadRecord {
        let checks = &self.settings().checks;
        state.series.resize_with(checks.len(), Series::default);
        let records: Vec<CheckRecord> = checks
            .iter()
            .zip(&mut state.series)
            .map(|(check, series)| check.vote(series, self.sample_interval(), input))
            .collect();
        let mut record = NomadRecord {
            current: input.current,
            winner: None,
            offer: Offer::NotNeeded,
            failed: self.first_failure(&records),
            checks: records,
            nodes: input.current,
        };
        if record.failed.is_some() && !input.bugs.injects(Bug::NomadIgnoresFailedCheck) {
            return record;
        }
        record.winner = winner(checks.len(), |index| Vote {
            group: &checks[index].group,
            action: record.checks[index].action.as_ref(),
        });
        if let Some(action) = record.winning_action().cloned() {
            let count = u32::try_from(action.count.max(0)).unwrap_or(u32::MAX);
            record.offer = state.handler.offer(action, input.now);
            // With either response, the handler has queued the action: no cooldown or running action blocks it.
            let is_allowed = matches!(record.offer, Offer::RequestSlot | Offer::Waiting);
            if is_allowed || input.bugs.injects(Bug::NomadIgnoresCooldown) {
                record.nodes = count;
            }
        }
        record
    }

    /// Returns the index of the first check that has no samples and is configured to abort the evaluation.
    fn first_failure(&self, records: &[CheckRecord]) -> Option<usize> {
        let policy_setting = Some(self.settings().on_check_error);
        let mut checks = self.settings().checks.iter().zip(records);
        checks.position(|(check, record)| {
            record.action.is_none() && on_error(check.on_error, policy_setting) == OnError::Fail
        })
    }
}

impl NomadCheck {
    /// Adds the current sample to `series`, runs the check's strategy, and caps its action to the fleet's bounds.
    fn vote(
        &self,
        series: &mut Series,
        interval: Option<Micros>,
        input: &Input<'_>,
    ) -> CheckRecord {
        let measured = self.signal.read(input);
        let value = measured
            .as_ref()
            .map(|measured| self.signal.query_value(measured));
        // With a sample interval, a `threshold` check counts one sample per interval of its query window. Otherwise,
        // each evaluation is one sample.
        let resampling = match self.strategy {
            Check::Threshold(tier) => interval.map(|interval| (tier, interval)),
            _ => None,
        };
        series.drop_before(input.now - self.query_window);
        if let Some(value) = value {
            series.push(input.now, from_i64(value) / 1_000.0);
        }
        let lacks_samples =
            series.values.is_empty() && !matches!(self.strategy, Check::FixedValue(_));
        let mut sample_count = series.values.len() as u64;
        let action = (!lacks_samples).then(|| {
            let count = i64::from(input.current);
            let mut action = match resampling {
                None => self.strategy.run(count, &series.values),
                Some((tier, interval)) => {
                    series.merge_last_two(&tier);
                    sample_count = (self.query_window.0 / interval.0).saturating_add(1);
                    let within = series.count_within(&tier, input.now, interval, sample_count);
                    if within < tier.within_bounds_trigger.into() {
                        Action::NONE
                    } else {
                        tier.step(count)
                    }
                }
            };
            if action.direction != Direction::None {
                action.cap(
                    i64::from(input.bounds.min_nodes()),
                    i64::from(input.bounds.max_nodes()),
                );
            }
            action
        });
        CheckRecord {
            value,
            samples: u32::try_from(sample_count).unwrap_or(u32::MAX),
            action,
        }
    }
}

impl Series {
    /// Drops the samples that are older than `time`.
    fn drop_before(&mut self, time: Micros) {
        let outdated = self.at.iter().take_while(|at| **at < time).count();
        self.drop_oldest(outdated);
    }

    /// Appends a sample, after dropping any stored samples from `now` or later. Such samples exist if the clock has
    /// stood still or gone backwards.
    fn push(&mut self, now: Micros, value: f64) {
        let kept = self.at.iter().take_while(|at| **at < now).count();
        self.at.truncate(kept);
        self.values.truncate(kept);
        if kept >= MAX_SAMPLES {
            self.drop_oldest(kept + 1 - MAX_SAMPLES);
        }
        self.at.push(now);
        self.values.push(value);
    }

    /// Drops the second-newest value if the last two values are both inside or both outside the tier's bounds.
    ///
    /// The newest value then covers the time of both, so [`Self::count_within`] gives the same result. Without merging,
    /// a long query window would not fit into [`MAX_SAMPLES`] entries.
    fn merge_last_two(&mut self, tier: &Tier) {
        if let [.., previous, last] = self.values[..]
            && tier.contains(previous) == tier.contains(last)
            && self.at.len() == self.values.len()
        {
            let index = self.values.len() - 2;
            self.at.remove(index);
            self.values.remove(index);
        }
    }

    /// Resamples the series at `points` instants, which are `interval` apart and end at `now`. Returns the number of
    /// instants at which the value lies within the tier's bounds.
    ///
    /// Each stored value covers the time since the previous value. The oldest value covers all earlier instants.
    fn count_within(&self, tier: &Tier, now: Micros, interval: Micros, points: u64) -> u64 {
        let (mut within, mut points_left) = (0, points);
        for (&at, &value) in self.at.iter().zip(&self.values) {
            // This value covers the points that are left, except those after `at`.
            let points_after = (now - at).0.div_ceil(interval.0).min(points_left);
            if tier.contains(value) {
                within += points_left - points_after;
            }
            points_left = points_after;
        }
        within
    }

    fn drop_oldest(&mut self, count: usize) {
        if count == 0 {
            return;
        }
        self.at.drain(..count.min(self.at.len()));
        self.values.drain(..count.min(self.values.len()));
    }
}
