//! Marks the measurements that cannot be trusted as stale, before any strategy or guard reads them.
//!
//! Each of these would otherwise look like a low load, and shrink a busy fleet:
//!
//! * An old sample. The metrics pipeline may have stopped at a quiet moment.
//! * A sample from the future. A clock is wrong, so its real age is unknown.
//! * A negative amount of work, which is how some exporters report a failure. Custom metrics can be negative, so only
//!   the built-in ones are checked.

use alloc::borrow::Cow;

use super::policy::quorate::{BACKLOG, SERVED};
use super::{Bug, Metric, MetricName, NodeSample, Observation, Policy};
use crate::Micros;

/// The age above which a sample is stale, unless the policy is evaluated even less often.
const MAX_AGE: Micros = Micros::from_secs(900);

/// Returns `observation` with every invalid measurement marked as stale. Copies it only if there is one.
#[inline]
pub(super) fn screen<'a>(
    observation: &'a Observation,
    policy: &Policy,
    now: Micros,
) -> Cow<'a, Observation> {
    let is_untimely = |at: &Micros| {
        *at > now && !policy.bugs().injects(Bug::TrustsFutureSamples)
            || now.since(*at) > MAX_AGE.max(policy.evaluation_interval())
    };
    let is_invalid = |sample: &NodeSample| {
        sample.sampled_at.as_ref().is_some_and(is_untimely)
            || [sample.cpu, sample.memory, sample.queue]
                .into_iter()
                .any(is_negative)
    };
    let mut totals = observation.metrics().iter();
    if !observation.nodes().iter().any(is_invalid)
        && !totals.any(|(name, metric)| is_negative_work(name, *metric))
    {
        return Cow::Borrowed(observation);
    }
    let mut screened = observation.clone();
    let (samples, totals) = screened.values_mut();
    for sample in samples {
        let age = sample
            .sampled_at
            .filter(is_untimely)
            .map(|at| now.since(at));
        for metric in [&mut sample.cpu, &mut sample.memory, &mut sample.queue] {
            if age.is_some() || is_negative(*metric) {
                *metric = metric.into_stale(age.unwrap_or_default());
            }
        }
        if let Some(age) = age {
            for metric in sample.custom.values_mut() {
                *metric = metric.into_stale(age);
            }
        }
    }
    for (name, metric) in totals {
        if is_negative_work(name, *metric) {
            *metric = metric.into_stale(Micros::ZERO);
        }
    }
    Cow::Owned(screened)
}

const fn is_negative(metric: Metric) -> bool {
    matches!(metric, Metric::Fresh(..0))
}

fn is_negative_work(name: &MetricName, metric: Metric) -> bool {
    is_negative(metric) && [SERVED, BACKLOG].contains(&name.as_str())
}
