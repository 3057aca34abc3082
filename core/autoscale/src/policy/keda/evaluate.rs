//! One evaluation of KEDA.
//!
//! KEDA's operator polls the triggers, which are metrics and cron schedules. It starts an idle fleet when a trigger is
//! active, and stops the fleet after a cooldown without active triggers. In all other cases, an HPA sizes the fleet.
//!
//! The HPA has one metric per trigger. For a cron trigger, and for a metric that keeps failing, KEDA *supplies* a size
//! in place of a measurement.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::record::{KedaRecord, KedaRule};
use super::settings::{Keda, Pause, fleet_metric_name};
use crate::hpa::{Course, HpaMetric, HpaState, MetricRecord, Tolerance};
use crate::policy::Input;
use crate::{Bounds, Executed, Micros, clock};

/// The state that a [`Keda`] strategy keeps between evaluations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct KedaState {
    hpa: Box<HpaState>,
    /// For each metric in the settings, the number of consecutive evaluations in which it had no fresh value.
    failures: Vec<u32>,
    windows: OpenWindows,
    /// The time of the first evaluation, at which the initial cooldown starts.
    #[cfg_attr(feature = "serde", serde(rename = "created_micros"))]
    created: Option<Micros>,
    /// The time when the operator last polled the triggers.
    #[cfg_attr(feature = "serde", serde(rename = "last_poll_micros"))]
    last_poll: Option<Micros>,
    /// The time of the last poll that found an active trigger, at which the cooldown starts.
    #[cfg_attr(feature = "serde", serde(rename = "last_active_micros"))]
    last_active: Option<Micros>,
    /// The result of the last poll.
    activity: Activity,
    /// Whether the operator, and not the HPA, made the last decision. The operator's changes do not count towards the
    /// HPA's rate limits.
    by_operator: bool,
}

/// The combined state of the triggers at a poll.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
enum Activity {
    /// At least one trigger is active.
    Active,
    /// No trigger is active, but the metric of some trigger is unavailable.
    #[default]
    Unknown,
    /// No trigger is active, and the cooldown is still running.
    CoolingDown,
    /// No trigger is active, and the cooldown has ended.
    Idle,
}

/// A cache of the open cron windows, valid for the Unix seconds `from..until`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
struct OpenWindows {
    /// A hash of the cron triggers for which the cache was computed. Different triggers invalidate the cache.
    cron_hash: u32,
    from: i64,
    until: i64,
    /// Bit `i` is set if the window of cron trigger `i` is open.
    open: u32,
}

impl KedaState {
    /// Records an executed change for the HPA's rate limits, unless the operator made it.
    pub(crate) fn executed(&mut self, keda: &Keda, change: Executed) {
        if !self.by_operator {
            self.hpa.executed(&keda.hpa, change);
        }
    }

    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, step: Micros) {
        self.hpa.set_back(step);
        let times = [
            &mut self.created,
            &mut self.last_poll,
            &mut self.last_active,
        ];
        clock::set_back(times.into_iter().flatten(), step);
    }
}

impl Keda {
    /// Evaluates the fleet. `utc` is `input.now` as Unix time.
    pub(crate) fn evaluate(
        &self,
        state: &mut KedaState,
        input: &Input<'_>,
        utc: Micros,
    ) -> KedaRecord {
        self.update_windows(&mut state.windows, utc);
        self.count_failures(state, input);
        self.poll(state, input);
        // An idle fleet has `idle_size` nodes, often zero. An active fleet has at least `min_active` nodes.
        let (idle_size, max_nodes) = (input.bounds.min_nodes(), input.bounds.max_nodes());
        let min_active = self
            .settings()
            .min_active_nodes
            .clamp(idle_size.max(1), max_nodes);
        let operator = self.operator_decision(state.activity, input.current, idle_size, min_active);
        state.by_operator = operator.is_some();
        if let Some((rule, nodes)) = operator {
            return KedaRecord {
                nodes,
                rule,
                supplied_nodes: None,
                hpa: None,
            };
        }
        let input = Input {
            bounds: Bounds::new(min_active, max_nodes)
                .expect("the minimum was clamped to the maximum"),
            // An HPA turns itself off if someone else stops the fleet. Under KEDA, the operator handles a stopped fleet
            // instead.
            was_stopped: false,
            ..*input
        };
        let (failures, open) = (&state.failures, state.windows.open);
        let supplied = |index| self.supplied_size(index, failures, open, input.current);
        let supplied_record = |index, metric: &HpaMetric| {
            Some(self.evaluate_supplied(metric, supplied(index)?, &input))
        };
        let hpa = self
            .hpa
            .evaluate_with(&mut state.hpa, &input, Some(&supplied_record));
        // `hpa.course` says how the HPA reached its size. With `ByMetrics`, `metric` is the index of the metric with
        // the largest proposal. `supplied_winner` is `Some` if KEDA supplied that proposal in place of a measurement.
        let supplied_winner = match hpa.course {
            Course::ByMetrics { metric, .. } => supplied(metric as usize),
            _ => None,
        };
        let is_at_active_minimum = idle_size < min_active && hpa.nodes == min_active;
        let rule = match supplied_winner {
            Some((KedaRule::Fallback, _)) => KedaRule::Fallback,
            // Without the cooldown, the fleet would now shrink to `idle_size`.
            _ if is_at_active_minimum && state.activity == Activity::CoolingDown => {
                KedaRule::Cooldown
            }
            Some((rule, _)) => rule,
            None => KedaRule::Metrics,
        };
        KedaRecord {
            nodes: hpa.nodes,
            rule,
            supplied_nodes: supplied_winner.map(|(_, nodes)| nodes),
            hpa: Some(hpa),
        }
    }

    /// Returns the rule and size that the operator chooses, or `None` if the operator leaves the decision to the HPA.
    fn operator_decision(
        &self,
        activity: Activity,
        current: u32,
        idle_size: u32,
        min_active: u32,
    ) -> Option<(KedaRule, u32)> {
        let pause = self.settings().pause;
        let unless_paused = |blocking_pause, rule, nodes| {
            Some(if pause == Some(blocking_pause) {
                (KedaRule::Paused, current)
            } else {
                (rule, nodes)
            })
        };
        match (pause, activity) {
            (Some(Pause::All), _) => Some((KedaRule::Paused, current)),
            (Some(Pause::Nodes(nodes)), _) => Some((KedaRule::Paused, nodes)),
            (_, Activity::Active) if current < min_active => {
                unless_paused(Pause::ScaleOut, KedaRule::Activated, min_active)
            }
            // Even an idle fleet must have `idle_size` nodes.
            _ if current == 0 && idle_size > 0 => Some((KedaRule::Inactive, idle_size)),
            (_, Activity::Unknown) if current == 0 => Some((KedaRule::FailedTrigger, 0)),
            // The fleet is already idle, and no trigger is active.
            _ if current == idle_size && idle_size < min_active => {
                Some((KedaRule::Inactive, idle_size))
            }
            (_, Activity::Idle) if idle_size < min_active && pause != Some(Pause::ScaleIn) => {
                Some((KedaRule::Deactivated, idle_size))
            }
            _ => None,
        }
    }

    /// Checks the triggers, if the polling interval has passed.
    fn poll(&self, state: &mut KedaState, input: &Input<'_>) {
        let (settings, now) = (self.settings(), input.now);
        let created = *state.created.get_or_insert(now);
        let is_recent = |last| last <= now && now.since(last) < settings.polling_interval;
        if state.last_poll.is_some_and(is_recent) {
            return;
        }
        state.last_poll = Some(now);
        // `needs_a_node` is true if every trigger is a per-node metric, such as CPU. A fleet without nodes has no such
        // metrics, so nothing could start it again. KEDA therefore treats such a fleet as always active.
        let mut is_active =
            settings.force_activation || state.windows.open != 0 || self.hpa.needs_a_node();
        let mut has_failed = false;
        for (index, metric) in settings.metrics.iter().enumerate() {
            let Some(name) = fleet_metric_name(metric) else {
                continue;
            };
            let threshold = settings.activation.get(name).copied().unwrap_or(0);
            match input.observation.metric(name.as_str()).fresh() {
                Some(value) => is_active |= value > threshold,
                None => match self.supplied_size(index, &state.failures, 0, input.current) {
                    // The metric has failed often enough for the fallback size to apply.
                    Some((_, nodes)) => is_active |= nodes > 0,
                    None => {
                        // The metric is unavailable, and no fallback size applies. Record a failure, which keeps the
                        // fleet from becoming idle. The exception is a fallback size of zero: that fallback would not
                        // keep the fleet active either.
                        has_failed |= settings.fallback.is_none_or(|fallback| fallback.nodes > 0);
                    }
                },
            }
        }
        let cooldown_ended = match state.last_active {
            Some(last) => now.since(last) >= settings.cooldown,
            None => now.since(created) >= settings.initial_cooldown,
        };
        state.activity = if is_active {
            state.last_active = state.last_active.max(Some(now));
            Activity::Active
        } else if has_failed {
            Activity::Unknown
        } else if cooldown_ended {
            Activity::Idle
        } else {
            Activity::CoolingDown
        };
    }

    /// Updates each fleet-wide metric's count of consecutive failures, if a fallback is configured.
    fn count_failures(&self, state: &mut KedaState, input: &Input<'_>) {
        let settings = self.settings();
        if settings.fallback.is_none() {
            return;
        }
        state.failures.resize(settings.metrics.len(), 0);
        for (metric, failures) in settings.metrics.iter().zip(&mut state.failures) {
            let value = fleet_metric_name(metric)
                .map(|name| input.observation.metric(name.as_str()).fresh());
            *failures = match value {
                Some(None) => failures.saturating_add(1),
                _ => 0,
            };
        }
    }

    /// Recomputes which cron windows are open, unless `cache` is still valid at `utc`.
    fn update_windows(&self, cache: &mut OpenWindows, utc: Micros) {
        let now = i64::try_from(utc.as_secs()).expect("a `Micros` in seconds fits in an `i64`");
        if cache.cron_hash == self.cron_hash && (cache.from..cache.until).contains(&now) {
            return;
        }
        *cache = OpenWindows::default();
        for (index, window) in self.windows.iter().enumerate() {
            let (is_open, until) = window.state_at(now);
            *cache = OpenWindows {
                cron_hash: self.cron_hash,
                from: now,
                until: if index == 0 {
                    until
                } else {
                    until.min(cache.until)
                },
                open: cache.open | (u32::from(is_open) << index),
            };
        }
    }

    /// Returns the rule and size that KEDA supplies for the HPA's metric at `index`, or `None` if that metric is
    /// measured.
    ///
    /// The HPA's metrics are the configured metrics, followed by one metric per cron trigger. Bit `i` of `open` is set
    /// if the window of cron trigger `i` is open.
    fn supplied_size(
        &self,
        index: usize,
        failures: &[u32],
        open: u32,
        current: u32,
    ) -> Option<(KedaRule, u32)> {
        let settings = self.settings();
        if let Some(trigger) = index.checked_sub(settings.metrics.len()) {
            let nodes = settings.cron[trigger].desired_nodes;
            // A closed window asks for zero nodes.
            return Some((KedaRule::Cron, nodes * ((open >> trigger) & 1)));
        }
        let fallback = settings.fallback?;
        (*failures.get(index)? > fallback.failure_threshold)
            .then(|| (KedaRule::Fallback, fallback.size(current)))
    }

    /// Evaluates `metric` with a synthetic value, chosen so that the HPA proposes `nodes`.
    fn evaluate_supplied(
        &self,
        metric: &HpaMetric,
        (rule, nodes): (KedaRule, u32),
        input: &Input<'_>,
    ) -> MetricRecord {
        let mut total = metric.target().saturating_mul(nodes.into());
        if matches!(metric, HpaMetric::FleetValue { .. }) {
            // The HPA multiplies this kind of metric by the number of ready nodes, so divide by that number first.
            total /= i64::from(input.fleet.ready.max(1));
        }
        // KEDA documents a cron trigger's size as a minimum. Use no tolerance for it, because otherwise the fleet could
        // stay slightly below that size.
        let tolerance = (rule == KedaRule::Cron).then(|| Tolerance::from_millionths(0, 0));
        self.hpa.evaluate_total(metric, total, tolerance, input)
    }
}
