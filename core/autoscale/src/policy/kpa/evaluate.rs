//! Evaluates a fleet: samples its load, runs Knative's scaling calculation (the decider), and handles scaling to zero.
//!
//! Knative scrapes its pods every second and sums the samples in time buckets. This strategy samples the fleet once per
//! evaluation, so a bucket is as wide as the evaluation interval. Each sample fills all buckets since the previous
//! evaluation, so a late or repeated evaluation does not distort the average.

use libm::floor;

use super::record::{KpaRecord, Reading, Sleep};
use super::{Activity, AverageWindow, Kpa, Load, State, ZeroDecision};
use crate::Bug;
use crate::policy::Input;
use crate::policy::double::{from_i64, to_i64};
use crate::policy::signal::Seen;
use crate::{Micros, clock};

/// The maximum number of buckets in an [`AverageWindow`].
const MAX_BUCKETS: u64 = 3_600;

/// The state that a [`Kpa`] strategy keeps between evaluations. Its size depends only on the settings.
#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct KpaState {
    /// The decider's state, or `None` before the first evaluation with load data.
    decider: Option<State>,
    /// The averaging windows, or `None` before the first evaluation.
    windows: Option<Windows>,
    /// The progress of scaling to or from zero. `None` until the first evaluation that has both load data and a minimum
    /// fleet size of zero.
    activity: Option<Activity>,
}

impl KpaState {
    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, step: Micros) {
        if let Some(decider) = &mut self.decider {
            decider.set_back(step);
        }
        if let Some(windows) = &mut self.windows {
            // All three move by whole buckets, so that no bucket is filled twice or left out.
            let granularity = windows.stable.granularity();
            let buckets = step.0.div_ceil(granularity.0);
            windows.stable.set_back(buckets);
            windows.panic.set_back(buckets);
            clock::set_back(&mut windows.covered, granularity.times(buckets));
        }
        if let Some(activity) = &mut self.activity {
            activity.set_back(step);
        }
    }
}

/// The two windows over which the load is averaged: the long stable window and the short panic window.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Windows {
    stable: AverageWindow,
    panic: AverageWindow,
    /// The time up to which buckets have been filled. A bucket also counts as filled if its evaluation had no sample.
    #[cfg_attr(feature = "serde", serde(rename = "covered_micros"))]
    covered: Option<Micros>,
}

impl Kpa {
    /// Records a load sample and runs the decider once. O(buckets since the last evaluation).
    pub(crate) fn evaluate(&self, state: &mut KpaState, input: &Input<'_>) -> KpaRecord {
        let now = input.now;
        let windows = self.ensure_windows(&mut state.windows, input.interval);
        let sample = self.settings().signal.read(input);
        windows.record_sample(sample, now);
        let load = windows.load(input.fleet.ready, now);
        let mut record = KpaRecord {
            current: input.current,
            seen: sample,
            reading: None,
            sleep: None,
            nodes: input.current,
        };
        let load = if input.bugs.injects(Bug::KpaMissingCountsAsIdle) {
            load.or(Some(Load {
                ready_pods: input.fleet.ready,
                stable: 0.0,
                panic: 0.0,
            }))
        } else {
            load
        };
        // Without load data, the fleet keeps its size.
        let Some(load) = load else {
            return record;
        };
        let initial_pods = if input.bugs.injects(Bug::KpaStartsWithoutPanic) {
            0
        } else {
            // A decider that starts with several pods begins in panic mode, so it removes no pods until it has new
            // averages.
            load.ready_pods
        };
        let decider_state = state
            .decider
            .get_or_insert_with(|| State::created(self.decider.spec(), initial_pods, now));
        let decider = self
            .decider
            .with_reachable(input.observation.is_reachable());
        // This cannot fail: a bounded number of finite samples has a finite sum.
        let Ok(tick) = decider.tick(decider_state, &load, now) else {
            return record;
        };
        record.nodes = tick.desired;
        record.reading = Some(Reading {
            stable: to_i64(floor(load.stable)),
            panic: to_i64(floor(load.panic)),
            tick,
        });
        // With a minimum above zero, no scale-to-zero procedure is needed: the policy later raises the proposed size to
        // that minimum.
        if input.bounds.min_nodes() == 0 {
            record.sleep = self.apply_scale_to_zero(&mut state.activity, &mut record.nodes, input);
        }
        record
    }

    /// Returns the averaging windows. Creates empty windows on the first call, and whenever the settings or `interval`
    /// have changed the windows' parameters.
    fn ensure_windows<'a>(
        &self,
        windows: &'a mut Option<Windows>,
        interval: Micros,
    ) -> &'a mut Windows {
        let stable_window = self.settings().stable_window;
        let min_granularity = Micros(stable_window.0.div_ceil(MAX_BUCKETS));
        let granularity = interval.max(min_granularity);
        let panic_window = self.panic_window();
        let aggregation = self.settings().aggregation;
        if windows.as_ref().is_some_and(|windows| {
            !(windows
                .stable
                .is_like(stable_window, granularity, aggregation)
                && windows
                    .panic
                    .is_like(panic_window, granularity, aggregation))
        }) {
            *windows = None;
        }
        windows.get_or_insert_with(|| {
            let window = |length| {
                AverageWindow::new(length, granularity, aggregation)
                    .expect("a validated window has 1 to 3,600 buckets")
            };
            Windows {
                stable: window(stable_window),
                panic: window(panic_window),
                covered: None,
            }
        })
    }

    /// Updates `activity`. If `nodes` is zero, runs the scale-to-zero procedure, stores the resulting size in `nodes`,
    /// and returns the decision.
    fn apply_scale_to_zero(
        &self,
        activity: &mut Option<Activity>,
        nodes: &mut u32,
        input: &Input<'_>,
    ) -> Option<Sleep> {
        let now = input.now;
        let previous = *activity.get_or_insert(Activity::Active { since: now });
        *activity = Some(next_activity(previous, *nodes, input.fleet.ready, now));
        if *nodes > 0 {
            return None;
        }
        let settings = self.settings();
        let mut scale_to_zero = settings.scale_to_zero;
        // Keep the last node if the load is measured only on nodes, because an empty fleet would never see new load and
        // could not start again.
        scale_to_zero.enabled &= settings.signal.can_scale_from_zero(input.observation);
        let updated = activity.unwrap_or(previous);
        let decision = scale_to_zero.decide(0, updated, settings.stable_window, now);
        *nodes = match decision {
            ZeroDecision::Scale(nodes) => nodes,
            ZeroDecision::KeepOne { .. } => 1,
            ZeroDecision::Deactivate => {
                // Knative waits for confirmation that requests are routed through its request buffer. This strategy
                // gets no confirmation: the `Deactivate` decision is the signal to buffer, so buffering starts now.
                *activity = Some(Activity::Inactive {
                    since: now,
                    buffered_since: Some(now),
                });
                input.current
            }
            ZeroDecision::Wait { .. } => input.current,
        };
        Some(Sleep { decision })
    }
}

/// Returns the next activity state, given the numbers of `desired` and `ready` nodes.
const fn next_activity(previous: Activity, desired: u32, ready: u32, now: Micros) -> Activity {
    match (previous, desired, ready) {
        // An inactive fleet stays inactive until nodes are desired. An activating fleet waits for a ready node.
        (Activity::Inactive { .. }, 0, _) | (Activity::Activating { .. }, _, 0) => previous,
        // An active fleet stays active, unless nodes are desired and none is ready.
        (Activity::Active { .. }, ..) if desired == 0 || ready > 0 => previous,
        (_, _, 0) => Activity::Activating { since: now },
        _ => Activity::Active { since: now },
    }
}

impl Windows {
    /// Records `sample` in every bucket since the previous evaluation. Does nothing if the bucket of `now` is already
    /// filled.
    fn record_sample(&mut self, sample: Option<Seen>, now: Micros) {
        let granularity = self.stable.granularity();
        let bucket = |at: Micros| at.0 / granularity.0;
        let last = self.covered.map(bucket);
        if last.is_some_and(|last| last >= bucket(now)) {
            return;
        }
        self.covered = Some(now);
        let Some(sample) = sample else {
            return;
        };
        let value = from_i64(sample.total);
        // After a long gap, skip the buckets that have already left the stable window.
        let earliest = bucket(now).saturating_sub(self.stable.buckets());
        let first = last.map_or(bucket(now), |last| (last + 1).max(earliest));
        for index in first..=bucket(now) {
            let at = granularity.times(index);
            for window in [&mut self.stable, &mut self.panic] {
                // This cannot fail: `value` comes from an integer, so it is finite.
                let _ = window.record(at, value);
            }
        }
    }

    /// Returns both averages, or `None` if the stable window has no samples.
    fn load(&self, ready_pods: u32, now: Micros) -> Option<Load> {
        (!self.stable.is_empty(now)).then(|| Load {
            ready_pods,
            stable: self.stable.average(now),
            panic: self.panic.average(now),
        })
    }
}
