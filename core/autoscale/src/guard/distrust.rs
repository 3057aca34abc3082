//! The distrust guard, which blocks scaling while metrics are unreliable.
//!
//! Metrics can be wrong: exporters die, caches serve their last value forever, and two pipelines count the same
//! requests differently. Each of these faults has caused an autoscaler to empty a fleet under full load. This guard
//! blocks scale-in (or all scaling, if so configured) while it detects one of these problems:
//!
//! * **Stale**: too few of the ready nodes have fresh (recent enough) values.
//! * **Frozen**: no metric of any ready node has changed at all for a long time, although
//!   the fleet is under load. Real load is never that steady.
//! * **Disagreeing**: two measurements of the same quantity differ too much. For example, the nodes' request rates
//!   add up to far less than the rate that the load balancer reports.

use alloc::vec::Vec;

use super::doubt::Doubt;
use super::proposal::Proposal;
use super::{GuardNumbers, GuardReason, GuardVerdict};
use crate::Micros;
use crate::bugs::InjectedBugs;
use crate::checked::checked;
use crate::fixed::saturated;
use crate::{Bug, Metric, MetricName, NodeSample, NodeState, Observation, Resource};

/// The maximum number of metric pairs. It is limited because each evaluation computes a sum for every pair.
const MAX_METRIC_PAIRS: usize = 16;

/// The settings of the guard that detects stale, frozen or conflicting metrics.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct DistrustSettings {
    /// Whether only scale-in, or all scaling, is blocked while metrics are unreliable.
    pub hold: DistrustHold,
    /// The share of ready nodes, per mille, that must have fresh metrics. A node qualifies if it has at least one fresh
    /// value and no stale value. `null` disables this check.
    #[cfg_attr(feature = "schema", schemars(range(max = 1_000)))]
    pub min_fresh_permille: Option<u32>,
    /// The time after which unchanged metrics under load count as frozen. `null` disables this check.
    #[cfg_attr(feature = "serde", serde(rename = "frozen_after_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub frozen_after: Option<Micros>,
    /// The CPU threshold for "under load", per mille. The fleet is under load if any ready node reaches this CPU usage
    /// or has a queued request. Otherwise the fleet is idle, and its metrics never count as frozen.
    pub loaded_from: i64,
    /// The checks for disagreeing metrics. Each names a pair of metrics that measure the same quantity.
    #[cfg_attr(feature = "schema", schemars(length(max = MAX_METRIC_PAIRS)))]
    pub disagreements: Vec<Disagreement>,
}

impl Default for DistrustSettings {
    /// Returns the defaults, which block scale-in in two cases:
    ///
    /// * Fewer than half of the ready nodes have fresh values.
    /// * No metric has changed for ten minutes, although the fleet is under load (at least 5% CPU).
    fn default() -> Self {
        Self {
            hold: DistrustHold::Removals,
            min_fresh_permille: Some(500),
            frozen_after: Some(Micros::from_secs(600)),
            loaded_from: 50,
            disagreements: Vec::new(),
        }
    }
}

/// Whether only scale-in, or all scaling, is blocked while metrics are unreliable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum DistrustHold {
    /// Block scale-in only. A needless scale-out costs only money, whereas a wrong scale-in can cause an outage.
    #[default]
    Removals,
    /// Block both scale-in and scale-out.
    Both,
}

/// A consistency check that compares the sum of a per-node metric with a fleet-wide metric.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct Disagreement {
    /// The per-node metric to sum over the ready nodes with fresh values.
    pub sum_of: SummedMetric,
    /// The fleet-wide metric to compare the sum with. The check is skipped while this metric is stale or absent.
    pub against: MetricName,
    /// The largest tolerated difference, per mille of the larger value.
    #[cfg_attr(feature = "schema", schemars(range(max = 1_000)))]
    pub permille: u32,
}

/// The per-node metric that a consistency check sums over the ready nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum SummedMetric {
    /// A built-in resource: CPU, memory or queue length.
    Resource(Resource),
    /// A custom per-node metric, identified by name.
    Custom(MetricName),
}

impl SummedMetric {
    fn of(&self, sample: &NodeSample) -> Metric {
        match self {
            Self::Resource(resource) => sample.metric(*resource),
            Self::Custom(name) => sample.custom(name.as_str()),
        }
    }
}

/// A guard that blocks scaling while metrics are stale, frozen or conflicting.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "DistrustSettings", into = "DistrustSettings")
)]
pub struct Distrust {
    /// Validated settings: at least one check is enabled, and every share is at most 1,000.
    settings: DistrustSettings,
}

impl Distrust {
    /// Creates a guard against unreliable metrics from `settings`.
    ///
    /// # Errors
    ///
    /// Fails if every check is disabled, if a per-mille share is above 1,000, if `frozen_after` is zero, or if
    /// `disagreements` lists more than 16 pairs of metrics.
    pub fn new(settings: DistrustSettings) -> Result<Self, DistrustError> {
        let pairs = &settings.disagreements;
        if settings.min_fresh_permille.is_none()
            && settings.frozen_after.is_none()
            && pairs.is_empty()
        {
            // Every check is disabled.
            return Err(DistrustError::NoDoubt);
        }
        if pairs.len() > MAX_METRIC_PAIRS {
            return Err(DistrustError::Disagreements { given: pairs.len() });
        }
        let shares = pairs.iter().map(|pair| pair.permille);
        match settings
            .min_fresh_permille
            .into_iter()
            .chain(shares)
            .find(|share| *share > 1_000)
        {
            Some(permille) => Err(DistrustError::Share { permille }),
            // With a zero duration, any metrics under load would count as frozen.
            None if settings.frozen_after == Some(Micros::ZERO) => Err(DistrustError::NoTime),
            None => Ok(Self { settings }),
        }
    }

    /// Blocks scale-in, or all scaling, while any check finds the metrics unreliable.
    pub(super) fn judge(
        &self,
        readings: &Readings,
        observation: &Observation,
        proposal: Proposal,
        now: Micros,
    ) -> GuardVerdict {
        let doubt = self.find_problem(readings, observation, now, proposal.bugs);
        let target_if_blocked = match self.settings.hold {
            DistrustHold::Removals => proposal.without_removal(),
            DistrustHold::Both => proposal.current,
        };
        GuardVerdict {
            reason: doubt.map_or(GuardReason::Passed, Doubt::reason),
            before: proposal.target,
            after: doubt.map_or(proposal.target, |_| target_if_blocked),
            frees_at: None,
            numbers: GuardNumbers::Distrust { doubt },
        }
    }

    /// Returns the first problem found, checking for stale, frozen and then disagreeing metrics.
    fn find_problem(
        &self,
        readings: &Readings,
        observation: &Observation,
        now: Micros,
        bugs: InjectedBugs,
    ) -> Option<Doubt> {
        self.check_stale(observation, bugs)
            .or_else(|| self.check_frozen(readings, observation, now, bugs))
            .or_else(|| self.check_disagreeing(observation))
    }

    /// Checks whether too few ready nodes have fresh metrics. A fleet without ready nodes passes, because no node could
    /// report any.
    fn check_stale(&self, observation: &Observation, bugs: InjectedBugs) -> Option<Doubt> {
        let permille = self.settings.min_fresh_permille?;
        let (mut ready, mut fresh) = (0_u32, 0_u32);
        for sample in ready_nodes(observation) {
            ready = ready.saturating_add(sample.count);
            if has_fresh_values(sample, bugs) {
                fresh = fresh.saturating_add(sample.count);
            }
        }
        (u64::from(fresh) * 1_000 < u64::from(permille) * u64::from(ready)).then_some(
            Doubt::Stale {
                fresh,
                ready,
                permille,
            },
        )
    }

    /// Checks whether the metrics have stayed exactly the same for too long while the fleet is under load.
    fn check_frozen(
        &self,
        readings: &Readings,
        observation: &Observation,
        now: Micros,
        bugs: InjectedBugs,
    ) -> Option<Doubt> {
        let unchanged_for = now.since(readings.since);
        let is_under_load = || {
            ready_nodes(observation).any(|sample| {
                sample
                    .cpu
                    .fresh()
                    .is_some_and(|cpu| cpu >= self.settings.loaded_from)
                    || sample.queue.fresh().is_some_and(|queue| queue > 0)
            })
        };
        (unchanged_for >= self.settings.frozen_after?
            && (is_under_load() || bugs.injects(Bug::IdleCountsAsFrozen)))
        .then_some(Doubt::Frozen { unchanged_for })
    }

    /// Returns the first configured pair of metrics that differ by more than the pair's tolerance.
    fn check_disagreeing(&self, observation: &Observation) -> Option<Doubt> {
        (0..)
            .zip(&self.settings.disagreements)
            .find_map(|(pair, each)| {
                let reported = i128::from(observation.metric(each.against.as_str()).fresh()?);
                let sum = sum(observation, &each.sum_of)?;
                let larger = sum.unsigned_abs().max(reported.unsigned_abs());
                let differ = sum.abs_diff(reported) * 1_000 > larger * u128::from(each.permille);
                differ.then_some(Doubt::Disagreeing {
                    pair,
                    sum: saturated(sum),
                    reported: saturated(reported),
                })
            })
    }
}

checked!(DistrustSettings => Distrust, DistrustError);

fn ready_nodes(observation: &Observation) -> impl Iterator<Item = &NodeSample> {
    observation
        .nodes()
        .iter()
        .filter(|sample| sample.state == NodeState::Ready)
}

fn all_metrics(sample: &NodeSample) -> impl Iterator<Item = Metric> {
    Resource::ALL
        .into_iter()
        .map(|resource| sample.metric(resource))
        .chain(sample.custom.values().copied())
}

fn has_fresh_values(sample: &NodeSample, bugs: InjectedBugs) -> bool {
    let has_no_fresh_value = !all_metrics(sample).any(|value| value.fresh().is_some());
    if has_no_fresh_value && !bugs.injects(Bug::AbsentCountsAsFresh) {
        return false;
    }
    !all_metrics(sample).any(|value| matches!(value, Metric::Stale { .. }))
}

/// Returns the sum of `metric` over the ready nodes with fresh values, or `None` if there are no such nodes. The sum
/// cannot overflow: each term is a 64-bit value times a 32-bit count, and the counts add up to less than 2^32.
fn sum(observation: &Observation, metric: &SummedMetric) -> Option<i128> {
    ready_nodes(observation)
        .filter_map(|sample| {
            Some(i128::from(metric.of(sample).fresh()?) * i128::from(sample.count))
        })
        .reduce(|sum, each| sum + each)
}

/// A hash of the latest metrics and the time at which they last changed, used to detect frozen metrics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Readings {
    /// A hash of all fresh values of the ready nodes and the fleet, or `None` before the first observation.
    fingerprint: Option<u64>,
    /// The time at which `fingerprint` last changed.
    #[cfg_attr(feature = "serde", serde(rename = "since_micros"))]
    since: Micros,
}

impl Readings {
    /// Hashes the metrics of `observation`, and records `now` if they have changed.
    pub(super) fn observe(&mut self, observation: &Observation, now: Micros) {
        let fingerprint = Some(fingerprint(observation));
        if self.fingerprint != fingerprint {
            *self = Self {
                fingerprint,
                since: now,
            };
        }
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        self.since = self.since - step;
    }
}

/// Hashes the fresh metrics with FNV-1a over 64-bit words. A collision does little harm: it hides a single change, so
/// the metrics may count as frozen for one more evaluation.
///
/// A missing value is hashed as 0. Fresh values have their top bit flipped, so that a fresh zero hashes differently.
fn fingerprint(observation: &Observation) -> u64 {
    let mut hash = 0xcbf2_9ce4_8422_2325;
    let mut add = |word: u64| hash = (hash ^ word).wrapping_mul(0x0000_0100_0000_01b3);
    for sample in ready_nodes(observation) {
        add(sample.node.0);
        add(u64::from(sample.count));
        for value in all_metrics(sample) {
            add(value
                .fresh()
                .map_or(0, |value| value.cast_unsigned() ^ 1 << 63));
        }
    }
    for value in observation.metrics().values() {
        add(value
            .fresh()
            .map_or(0, |value| value.cast_unsigned() ^ 1 << 63));
    }
    hash
}

/// Invalid settings for the guard against unreliable metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DistrustError {
    /// The checks for stale, frozen and conflicting metrics are all disabled.
    #[error("distrust needs min_fresh_permille, frozen_after_micros or a disagreement")]
    NoDoubt,
    /// A share is above 1,000 per mille.
    #[error("shares in distrust must be at most 1000 per mille, not {permille}")]
    Share {
        /// The rejected share, per mille.
        permille: u32,
    },
    /// `frozen_after` is zero.
    #[error("distrust.frozen_after_micros must not be 0")]
    NoTime,
    /// More than 16 pairs of metrics are listed in `disagreements`.
    #[error("distrust has {given} disagreements; the limit is {MAX_METRIC_PAIRS}")]
    Disagreements {
        /// The number of metric pairs that were given.
        given: usize,
    },
}
