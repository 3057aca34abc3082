//! Marks the measurements that cannot be trusted as stale, before any strategy or guard reads them.
//!
//! Each of these would otherwise look like a low load, and shrink a busy fleet:
//!
//! * An old sample. The metrics pipeline may have stopped at a quiet moment.
//! * A sample from the future. A clock is wrong, so its real age is unknown. The clocks of two machines always differ a
//!   little, so a sample that is only slightly ahead counts as taken now.
//! * A negative value, which is how some exporters report a failure. A custom metric can be negative if the policy
//!   compares it with a limit of zero or less.

use alloc::borrow::Cow;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::policy::quorate::{BACKLOG, SERVED};
use super::text::{Nodes, Span, join};
use super::{Bug, Metric, MetricName, NodeSample, Observation, Policy, Resource, clock};
use crate::Micros;

/// The age above which a sample is stale, unless the policy is evaluated even less often.
const MAX_AGE: Micros = Micros::from_secs(900);

/// The faults that an evaluation found in its input, and corrected before the strategy read it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
#[non_exhaustive]
pub struct Corrections {
    /// How far the clock went back. Every stored time was moved back as far.
    #[cfg_attr(feature = "serde", serde(rename = "clock_step_micros"))]
    pub clock_step: Option<Micros>,
    /// How far the latest sample was ahead, if it was ignored for that.
    #[cfg_attr(feature = "serde", serde(rename = "sample_ahead_micros"))]
    pub sample_ahead: Option<Micros>,
    /// The names of the metrics whose negative values were ignored.
    pub negative: Vec<String>,
    /// The number of nodes that have just started, and whose CPU usage was clearly above what older nodes show.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "is_zero"))]
    pub warming_up: u32,
}

impl Corrections {
    /// Returns whether the input needed no correction.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns one sentence for each kind of correction.
    pub(super) fn sentences(&self) -> impl Iterator<Item = String> {
        let step = self.clock_step.map(|step| {
            format!(
                "The clock went back by {}, so all waits continue from the new time.",
                Span(step)
            )
        });
        let ahead = self.sample_ahead.map(|ahead| {
            format!(
                "Samples that are dated up to {} in the future were ignored: check the clocks.",
                Span(ahead)
            )
        });
        let negative = (!self.negative.is_empty()).then(|| {
            let names = join(self.negative.iter().cloned(), ", ");
            format!("Negative values of {names} count as missing: check the exporter.")
        });
        let warming_up = (self.warming_up > 0).then(|| {
            let nodes = Nodes(self.warming_up.into());
            format!("The start-up CPU of {nodes} does not count as load.")
        });
        [step, ahead, negative, warming_up].into_iter().flatten()
    }

    fn ignore_negative(&mut self, name: &impl ToString, metric: &mut Metric) {
        *metric = metric.into_stale(Micros::ZERO);
        let name = name.to_string();
        if !self.negative.contains(&name) {
            self.negative.push(name);
        }
    }
}

/// Returns `observation` with every invalid measurement marked as stale, and notes those in `corrections`. Copies the
/// observation only if it must change.
#[inline]
pub(super) fn screen<'a>(
    observation: &'a Observation,
    policy: &Policy,
    now: Micros,
    corrections: &mut Corrections,
) -> Cow<'a, Observation> {
    let screen = Screen { policy, now };
    let mut totals = observation.metrics().iter();
    if observation.nodes().iter().all(|it| screen.accepts(it))
        && !totals.any(|(name, metric)| screen.is_failed_total(name, *metric))
    {
        return Cow::Borrowed(observation);
    }
    let mut screened = observation.clone();
    let (samples, totals) = screened.values_mut();
    for sample in samples {
        screen.correct_time(sample, corrections);
        screen.correct_values(sample, corrections);
    }
    for (name, metric) in totals {
        if screen.is_failed_total(name, *metric) {
            corrections.ignore_negative(name, metric);
        }
    }
    Cow::Owned(screened)
}

/// The checks of one evaluation.
#[derive(Clone, Copy)]
struct Screen<'a> {
    policy: &'a Policy,
    now: Micros,
}

impl Screen<'_> {
    /// Returns whether `sample` needs no correction.
    #[inline]
    fn accepts(self, sample: &NodeSample) -> bool {
        let is_timely = |at| at <= self.now && !self.is_old(at);
        let mut custom = sample.custom.iter();
        sample.sampled_at.is_none_or(is_timely)
            && ![sample.cpu, sample.memory, sample.queue]
                .into_iter()
                .any(is_negative)
            && !custom.any(|(name, metric)| self.is_failed(name, *metric))
    }

    fn correct_time(self, sample: &mut NodeSample, corrections: &mut Corrections) {
        let Some(at) = sample.sampled_at else {
            return;
        };
        // In the wrong unit, every sample would be decades old, and the fleet would never be resized.
        let at = clock::from_larger_unit(at, self.now).unwrap_or(at);
        let ahead = at.since(self.now);
        if ahead > clock::TOLERANCE && !self.policy.bugs().injects(Bug::TrustsFutureSamples) {
            corrections.sample_ahead = corrections.sample_ahead.max(Some(ahead));
        } else if !self.is_old(at) {
            sample.sampled_at = Some(at.min(self.now));
            return;
        }
        let built_in = [&mut sample.cpu, &mut sample.memory, &mut sample.queue];
        for metric in built_in.into_iter().chain(sample.custom.values_mut()) {
            *metric = metric.into_stale(self.now.since(at));
        }
    }

    fn correct_values(self, sample: &mut NodeSample, corrections: &mut Corrections) {
        let built_in = [&mut sample.cpu, &mut sample.memory, &mut sample.queue];
        for (resource, metric) in Resource::ALL.iter().zip(built_in) {
            if is_negative(*metric) {
                corrections.ignore_negative(resource, metric);
            }
        }
        for (name, metric) in &mut sample.custom {
            if self.is_failed(name, *metric) {
                corrections.ignore_negative(name, metric);
            }
        }
    }

    fn is_old(self, at: Micros) -> bool {
        self.now.since(at) > MAX_AGE.max(self.policy.evaluation_interval())
    }

    /// Returns whether the value of a custom metric reports a failure.
    fn is_failed(self, name: &MetricName, metric: Metric) -> bool {
        is_negative(metric) && self.policy.strategy.expects_positive(name)
    }

    /// Returns the same for a metric of the whole fleet. An amount of work is never negative.
    fn is_failed_total(self, name: &MetricName, metric: Metric) -> bool {
        is_negative(metric) && [SERVED, BACKLOG].contains(&name.as_str())
            || self.is_failed(name, metric)
    }
}

#[cfg(feature = "serde")]
#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "the signature that a serializer calls"
)]
const fn is_zero(count: &u32) -> bool {
    *count == 0
}

const fn is_negative(metric: Metric) -> bool {
    matches!(metric, Metric::Fresh(..0))
}
