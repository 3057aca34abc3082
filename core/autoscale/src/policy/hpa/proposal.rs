//! Computes the replica count that a single metric proposes.
//!
//! The simple formula `replicas * usage / target` has three flaws. It mistakes starting pods for idle or busy ones, it
//! lets a pod whose metrics exporter has failed shrink the fleet, and it reacts to every fluctuation.
//!
//! This module therefore applies a tolerance, and computes the usage ratio twice when pods are missing or unready. The
//! first ratio uses only the usable samples. The second also *fills in* the missing and unready pods, with assumed
//! values that work against the change. If the two ratios point in opposite directions, the replica count stays the
//! same.
//!
//! The arithmetic follows `replica_calculator.go` in Kubernetes: sums and averages are integers (rounded towards zero),
//! ratios are doubles, and replica counts are rounded up. Where Kubernetes' integers wrap around on overflow, these
//! functions saturate.

use libm::ceil;

use super::sums::PodSums;
use super::tolerance::Tolerance;
use crate::fixed::saturated;
use crate::policy::double::{from_i64, to_i32, to_i64};

/// The replica count that one metric proposes, with the measurement behind it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Proposal {
    /// The size of the fleet that would bring the metric to its target.
    pub(crate) replicas: i32,
    /// The measured usage.
    pub(crate) usage: Usage,
    /// The ratio of usage to target, before missing and unready pods are filled in.
    ///
    /// [`propose_average_of_total`] reports zero if there are no pods.
    pub(crate) ratio: f64,
    /// The rule by which `replicas` was computed.
    pub(crate) basis: Basis,
}

/// The measured value of a metric, in the same form as its target: a utilization, a per-pod average or a total.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Usage {
    /// Usage relative to the pods' resource requests.
    Utilization {
        /// The usage in percent of the requests, rounded down.
        percent: i32,
        /// The average usage per pod in milli-units, rounded down.
        average: i64,
    },
    /// The average value per pod, in milli-units.
    Average(i64),
    /// The total value, in milli-units.
    Total(i64),
}

/// The rule that turned one metric into a proposed replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Basis {
    /// The usage ratio is within the tolerance, so the replica count is unchanged.
    Tolerated,
    /// The proposal is the usage ratio times the number of ready pods.
    Proportional,
    /// The proposal is proportional to the usage ratio after assuming cautious values for missing and unready pods.
    FilledIn,
    /// The replica count is unchanged, because assuming cautious values for missing and unready pods cancels the
    /// change.
    ///
    /// This happens in three cases:
    ///
    /// - The adjusted ratio is within the tolerance.
    /// - The adjusted ratio and the measured ratio are on opposite sides of 1.
    /// - The adjusted ratio asks for a scale-up but yields fewer replicas than the current count, or vice versa.
    FilledInHolds,
    /// The proposal is the total divided by the target, regardless of the current replica count.
    Total,
}

/// The reason why no replica count can be computed from a metric, such as missing samples.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum MetricError {
    /// The metric source returned no value.
    #[error("the source of the metric gave no answer")]
    Unavailable,
    /// The metric's source type is unknown.
    #[error("unknown metric source type")]
    UnknownSource,
    /// No pod reported a sample.
    #[error("no metrics returned from the metrics source")]
    NoSamples,
    /// The workload has no pods.
    #[error("no pods returned by selector while calculating replica count")]
    NoPods,
    /// All samples came from pods that are starting or terminating.
    #[error("did not receive metrics for targeted pods (pods might be unready)")]
    NoUsableSamples,
    /// All usable samples come from pods that are not in the workload's pod list, or the requests of the ready pods add
    /// up to zero.
    #[error("no metrics returned matched known pods")]
    NoSamplesOfKnownPods,
    /// A pod has no resource request, so its utilization cannot be computed.
    #[error("missing request of a pod")]
    MissingRequest,
    /// The target is zero or negative.
    #[error("the target must be above zero")]
    TargetNotPositive,
}

/// Proposes a replica count that brings resource usage to `target_percent` of the pods' requests.
///
/// Use it for both resource and container resource metrics.
///
/// `sums` must come from [`PodSums::for_utilization`] with the same target. O(1).
///
/// # Errors
///
/// Fails if the target is not positive, there are no pods or no usable samples, a pod has no request, or the requests
/// of the ready pods add up to zero.
pub(crate) fn propose_utilization(
    sums: &PodSums,
    target_percent: i32,
    current: i32,
    tolerance: Tolerance,
) -> Result<Proposal, MetricError> {
    if target_percent <= 0 {
        return Err(MetricError::TargetNotPositive);
    }
    check_samples(sums)?;
    if sums.without_request > 0 {
        return Err(MetricError::MissingRequest);
    }
    let target = f64::from(target_percent);
    let ratio_of = |load: Load| {
        let percent = percent_of(load.usage, load.request)?;
        Some((percent, f64::from(percent) / target))
    };
    let measured = Load::measured(sums);
    let (percent, ratio) = ratio_of(measured).ok_or(MetricError::NoSamplesOfKnownPods)?;
    let average = average(sums.ready.usage, sums.ready.pods);
    let (replicas, basis) = match measured.filled_in(sums, ratio, sums.assumed_missing_usage) {
        None => replicas_for_ratio(ratio, sums.ready.pods, current, tolerance),
        Some(load) => {
            let filled_ratio = ratio_of(load).map_or(ratio, |(_, ratio)| ratio);
            replicas_for_filled_ratio(ratio, filled_ratio, load.pods, current, tolerance)
        }
    };
    Ok(Proposal {
        replicas,
        usage: Usage::Utilization { percent, average },
        ratio,
        basis,
    })
}

/// Proposes a replica count that brings the average value per pod to `target`, in milli-units.
///
/// Use it for a custom metric, or for a resource with an average value. `sums` must come from [`PodSums::for_average`].
/// O(1).
///
/// # Errors
///
/// Fails if the target is not positive, or if there are no pods or no usable samples.
pub(crate) fn propose_average(
    sums: &PodSums,
    target: i64,
    current: i32,
    tolerance: Tolerance,
) -> Result<Proposal, MetricError> {
    if target <= 0 {
        return Err(MetricError::TargetNotPositive);
    }
    check_samples(sums)?;
    let ratio_of = |load: Load| {
        let usage = average(load.usage, load.pods);
        (usage, from_i64(usage) / from_i64(target))
    };
    let mut measured = Load::measured(sums);
    // Unlike a utilization, an average includes the usage of foreign pods, which are not in the workload's pod list.
    measured.usage = measured.usage.saturating_add(sums.foreign.usage);
    let (usage, ratio) = ratio_of(measured);
    // When checking a scale-down, assume that each missing pod is exactly at the target.
    let assumed_usage = i128::from(sums.missing.pods) * i128::from(target);
    let (replicas, basis) = match measured.filled_in(sums, ratio, assumed_usage) {
        None => replicas_for_ratio(ratio, sums.ready.pods, current, tolerance),
        Some(load) => {
            let (_, filled_ratio) = ratio_of(load);
            replicas_for_filled_ratio(ratio, filled_ratio, load.pods, current, tolerance)
        }
    };
    Ok(Proposal {
        replicas,
        usage: Usage::Average(usage),
        ratio,
        basis,
    })
}

/// Proposes a replica count by multiplying the number of ready pods by `total / target`.
///
/// `total` is the value of an `Object` metric, or the sum of an `External` metric's values. `total` and `target` are in
/// milli-units.
///
/// Pass `None` as `ready_pods` if there are no pods at all.
///
/// If `current` is zero, the proposal is `total / target`, rounded up, and the tolerance does not apply. Multiplying by
/// zero pods would keep an empty fleet from ever scaling up.
///
/// # Errors
///
/// Fails if the target is not positive. Also fails if `ready_pods` is `None` but is needed, that is, when `current` is
/// not zero and the ratio is outside the tolerance.
pub(crate) fn propose_total(
    total: i64,
    target: i64,
    current: i32,
    ready_pods: Option<u32>,
    tolerance: Tolerance,
) -> Result<Proposal, MetricError> {
    if target <= 0 {
        return Err(MetricError::TargetNotPositive);
    }
    let ratio = from_i64(total) / from_i64(target);
    let (replicas, basis) = if current == 0 {
        (to_i32(ceil(ratio)), Basis::Total)
    } else if tolerance.contains(ratio) {
        (current, Basis::Tolerated)
    } else {
        let pods = ready_pods.ok_or(MetricError::NoPods)?;
        (to_i32(ceil(ratio * f64::from(pods))), Basis::Proportional)
    };
    Ok(Proposal {
        replicas,
        usage: Usage::Total(total),
        ratio,
        basis,
    })
}

/// Proposes a replica count by dividing `total` by the per-pod `target`, both in milli-units.
///
/// `status_replicas` is the number of pods that exist, not the number requested. If the total per existing pod is
/// within the tolerance of `target`, the proposal is `status_replicas`.
///
/// # Errors
///
/// Fails if the target is not positive.
pub(crate) fn propose_average_of_total(
    total: i64,
    target: i64,
    status_replicas: i32,
    tolerance: Tolerance,
) -> Result<Proposal, MetricError> {
    if target <= 0 {
        return Err(MetricError::TargetNotPositive);
    }
    // Without pods, Kubernetes divides by zero and gets infinity or NaN, which is never within the tolerance. This code
    // reports a ratio of zero instead, and skips the tolerance check to get the same replica count.
    let ratio = if status_replicas == 0 {
        0.0
    } else {
        from_i64(total) / (from_i64(target) * f64::from(status_replicas))
    };
    let (replicas, basis) = if status_replicas != 0 && tolerance.contains(ratio) {
        (status_replicas, Basis::Tolerated)
    } else {
        let replicas = to_i32(ceil(from_i64(total) / from_i64(target)));
        (replicas, Basis::Total)
    };
    Ok(Proposal {
        replicas,
        usage: Usage::Average(per_pod(total, status_replicas)),
        ratio,
        basis,
    })
}

/// The total usage and requests of the pods that are included in a usage ratio.
#[derive(Clone, Copy)]
struct Load {
    usage: i128,
    request: i128,
    pods: u32,
}

impl Load {
    /// Returns the load of the ready pods.
    ///
    /// A foreign pod, which sent a sample but is not in the workload's pod list, adds to the pod count but not to the
    /// usage.
    fn measured(sums: &PodSums) -> Self {
        Self {
            usage: sums.ready.usage,
            request: sums.ready.request,
            pods: sums.ready.pods.saturating_add(sums.foreign.pods),
        }
    }

    /// Adds the missing and unready pods, with assumed values that work against the change that `ratio` asks for.
    ///
    /// For a scale-down, the missing pods together use `assumed_usage`. For a scale-up, the missing and the unready
    /// pods use nothing. Returns `None` if there are no pods to fill in.
    fn filled_in(self, sums: &PodSums, ratio: f64, assumed_usage: i128) -> Option<Self> {
        let fills_in_unready = sums.unready.pods > 0 && ratio > 1.0;
        if !fills_in_unready && sums.missing.pods == 0 {
            return None;
        }
        let mut load = self;
        if ratio < 1.0 {
            load.add_pods(sums.missing.pods, assumed_usage, sums.missing.request);
        } else if ratio > 1.0 {
            load.add_pods(sums.missing.pods, 0, sums.missing.request);
        }
        if fills_in_unready {
            load.add_pods(sums.unready.pods, 0, sums.unready.request);
        }
        Some(load)
    }

    fn add_pods(&mut self, pods: u32, usage: i128, request: i128) {
        self.pods = self.pods.saturating_add(pods);
        self.usage = self.usage.saturating_add(usage);
        self.request = self.request.saturating_add(request);
    }
}

fn check_samples(sums: &PodSums) -> Result<(), MetricError> {
    if sums.samples == 0 {
        return Err(MetricError::NoSamples);
    }
    if sums.listed == 0 {
        return Err(MetricError::NoPods);
    }
    if sums.ready.pods == 0 && sums.foreign.pods == 0 {
        return Err(MetricError::NoUsableSamples);
    }
    Ok(())
}

/// Returns the proposed replica count when no pods had to be filled in.
fn replicas_for_ratio(ratio: f64, pods: u32, current: i32, tolerance: Tolerance) -> (i32, Basis) {
    if tolerance.contains(ratio) {
        (current, Basis::Tolerated)
    } else {
        (to_i32(ceil(ratio * f64::from(pods))), Basis::Proportional)
    }
}

/// Returns the proposed replica count when filling in pods has changed the usage ratio from `ratio` to `filled_ratio`.
fn replicas_for_filled_ratio(
    ratio: f64,
    filled_ratio: f64,
    pods: u32,
    current: i32,
    tolerance: Tolerance,
) -> (i32, Basis) {
    let reverses_direction =
        (ratio < 1.0 && filled_ratio > 1.0) || (ratio > 1.0 && filled_ratio < 1.0);
    if reverses_direction || tolerance.contains(filled_ratio) {
        return (current, Basis::FilledInHolds);
    }
    let replicas = to_i32(ceil(filled_ratio * f64::from(pods)));
    let count_contradicts_ratio =
        (filled_ratio < 1.0 && replicas > current) || (filled_ratio > 1.0 && replicas < current);
    if count_contradicts_ratio {
        (current, Basis::FilledInHolds)
    } else {
        (replicas, Basis::FilledIn)
    }
}

/// Returns `usage` as a percentage of `request`, rounded towards zero, or `None` if `request` is zero.
fn percent_of(usage: i128, request: i128) -> Option<i32> {
    let percent = quotient(usage.saturating_mul(100), request)?;
    Some(i32::try_from(percent).unwrap_or(if percent > 0 { i32::MAX } else { i32::MIN }))
}

/// Returns `total` per pod in milli-units, rounded up.
///
/// If `total` has saturated at `i64::MAX`, so does the result. Otherwise the result is zero if there are no pods.
fn per_pod(total: i64, status_replicas: i32) -> i64 {
    if from_i64(total) >= from_i64(i64::MAX) {
        i64::MAX
    } else if status_replicas == 0 {
        0
    } else {
        to_i64(ceil(from_i64(total) / f64::from(status_replicas)))
    }
}

/// Returns `usage` per pod in milli-units, rounded towards zero.
fn average(usage: i128, pods: u32) -> i64 {
    saturated(quotient(usage, i128::from(pods.max(1))).unwrap_or(0))
}

/// Returns `dividend / divisor` rounded towards zero, or `None` on division by zero or overflow.
///
/// Uses a 64-bit division when both operands fit, as nearly all do, because a 128-bit division takes ten times as long.
fn quotient(dividend: i128, divisor: i128) -> Option<i128> {
    match (i64::try_from(dividend), i64::try_from(divisor)) {
        (Ok(dividend), Ok(divisor)) if divisor > 0 => Some(i128::from(dividend / divisor)),
        _ => dividend.checked_div(divisor),
    }
}
