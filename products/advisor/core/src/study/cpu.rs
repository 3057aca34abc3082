//! How much CPU a replica can use, and which targets it can therefore reach.

use quorate_autoscale::hpa::HpaSettings;
use quorate_autoscale::{Policy, Strategy};
use quorate_manifests::Pod;
use quorate_manifests::edit::Unit;
use quorate_traces::arithmetic::scaled;

use super::dials::{Dial, Dials};
use super::evidence::Evidence;
use super::{Assumption, Basis, Inputs, StudyError, Subject, Topic};
use crate::Model;
use crate::model::MAX_UTILIZATION;

/// Levels of CPU usage, in thousandths of a replica's request.
#[derive(Clone, Copy, Debug)]
pub(super) struct Levels {
    /// The most that a replica can use.
    pub(super) ceiling: u32,
    /// Above this, the fleet is overloaded.
    pub(super) overload: u32,
    /// Whether either was guessed from the target.
    pub(super) follows_target: bool,
    /// Whether the recording shows a lower ceiling than the manifest.
    pub(super) is_cut_off: bool,
}

impl Levels {
    /// `target` is the autoscaler's CPU target, in thousandths of a percent.
    pub(super) fn of(
        pod: Pod,
        target: Option<u64>,
        evidence: &Evidence,
        inputs: &Inputs,
    ) -> Result<Self, StudyError> {
        let level = |value: u64| {
            u32::try_from(value)
                .unwrap_or(u32::MAX)
                .min(MAX_UTILIZATION)
        };
        // A pod with a sidecar can be full below its request. In other pods, the user replaced only one value.
        let is_half_given = inputs.cpu_request_milli.is_some() != inputs.cpu_limit_milli.is_some();
        let declared = match (pod.cpu_request_milli, pod.cpu_limit_milli) {
            (Some(request), Some(limit))
                if limit < request && is_half_given && pod.containers < 2 =>
            {
                return Err(StudyError::Cpu(
                    "the CPU limit is below the CPU request; give both",
                ));
            }
            (Some(request), Some(limit)) => Some(level(scaled(limit, 1_000, request))),
            _ => None,
        };
        let is_new = |it: &u32| {
            inputs.cpu_limit_milli.is_none() && declared.is_none_or(|limit| *it < limit / 20 * 19)
        };
        let seen = evidence.ceiling.map(level).filter(is_new);
        let limit = seen.or(declared);
        // Only the request is reserved. CPU beyond it counts as available only if the user already relies on it.
        let bursting = target.map(|it| level(it / 100)).filter(|&it| it >= 1_000);
        let usual = Model::default().slo_utilization;
        let usable = limit.unwrap_or(1_000).min(1_000);
        let overload = match (inputs.slo_utilization, bursting, limit) {
            (Some(given), ..) => given.saturating_mul(usable) / 1_000,
            (None, None, _) => (usual * usable / 10_000).max(1) * 10,
            (None, Some(_), Some(limit)) => limit * usual / 1_000,
            (None, Some(target), None) => level(u64::from(target * 1_000 / usual)),
        };
        let can_burst = pod.is_unlimited || bursting.is_some() || overload > 1_000;
        let ceiling = limit.unwrap_or(if can_burst { MAX_UTILIZATION } else { 1_000 });
        if overload > ceiling && seen.is_none() {
            return Err(StudyError::Cpu(
                "the overload level is above the CPU limit; lower it",
            ));
        }
        let is_guess = !pod.is_unlimited || inputs.slo_utilization.is_none();
        Ok(Self {
            ceiling,
            overload: overload.min(evidence.throttled_at.map_or(ceiling, level)),
            is_cut_off: seen.is_some(),
            follows_target: limit.is_none() && (bursting.is_some() || overload > 1_000) && is_guess,
        })
    }

    /// The usage that a replica can count on, and its full capacity. Without a limit, they are the same.
    pub(super) fn capacities(self) -> [u32; 2] {
        let reserved = self.overload.max(1_000).min(self.ceiling);
        let limit = (self.ceiling != MAX_UTILIZATION).then_some(self.ceiling);
        [reserved, limit.unwrap_or(reserved)]
    }

    /// Whether replicas at their limit exceed `target` by more than the tolerance. If not, the policy never scales up.
    pub(super) fn can_exceed(self, target: u64, policy: &Policy) -> bool {
        scale_up_percent(target, policy) <= u64::from(self.ceiling / 10)
    }

    pub(super) fn assumption(self, pod: Pod, inputs: &Inputs) -> Option<Assumption> {
        let known = if inputs.cpu_limit_milli.is_some() {
            Basis::Given
        } else {
            Basis::Derived
        };
        let (basis, text) = match (pod.cpu_request_milli, pod.cpu_limit_milli) {
            (Some(request), Some(limit)) if pod.is_limit_assumed && known != Basis::Given => (
                Basis::Assumed,
                format!(
                    "A replica requests {request}m of CPU. Its main container does all the work, up to {limit}m."
                ),
            ),
            (Some(request), Some(limit)) if limit < request => (
                known,
                format!(
                    "A replica requests {request}m of CPU. At {limit}m, one of its containers is at its limit."
                ),
            ),
            (Some(request), Some(limit)) => (
                known,
                format!("A replica requests {request}m of CPU, and is limited to {limit}m."),
            ),
            (Some(request), None) if pod.is_unlimited => (
                known,
                format!("A replica requests {request}m of CPU, and has no limit."),
            ),
            _ if self.ceiling > 1_000 => (Basis::Assumed, "A replica has no CPU limit.".to_owned()),
            (Some(_), None) => (
                Basis::Assumed,
                "A replica's CPU limit equals its request.".to_owned(),
            ),
            (None, _) => return None,
        };
        Some(Assumption::new(Topic::CpuLimit, basis, text))
    }
}

/// The lowest utilization at which a policy with this CPU target scales up.
pub(super) fn scale_up_percent(target: u64, policy: &Policy) -> u64 {
    let tolerance = u64::from(scale_up_tolerance(policy.strategy()));
    // Kubernetes rounds the utilization down to a whole percentage.
    scaled(target, 1_000_000 + tolerance, 1_000_000) / 1_000 + 1
}

/// How far the usage must exceed the target before a strategy scales up, in millionths.
fn scale_up_tolerance(strategy: &Strategy) -> u32 {
    let of_controller = HpaSettings::default().tolerance_millionths;
    let (behavior, general) = match strategy {
        Strategy::Hpa(hpa) => (
            &hpa.settings().behavior,
            hpa.settings().tolerance_millionths,
        ),
        Strategy::Keda(keda) => (&keda.settings().behavior, of_controller),
        // The others have no such setting, but need some margin above their target too.
        _ => (&None, of_controller),
    };
    let own = behavior
        .as_ref()
        .and_then(|it| it.scale_up.tolerance_millionths);
    own.unwrap_or(general)
}

/// Whether the user has said how much a replica can serve: as CPU, or as a capacity if the load is not CPU usage.
pub(super) const fn is_declared(pod: Pod, inputs: &Inputs, is_cpu: bool) -> bool {
    pod.is_ceiling_declared
        || inputs.cpu_limit_milli.is_some()
        || inputs.capacity.is_some() && !is_cpu
}

/// The pod with the user's values in place of the manifest's.
pub(super) fn overridden(mut pod: Pod, inputs: &Inputs) -> Pod {
    pod.cpu_request_milli = inputs
        .cpu_request_milli
        .or(pod.cpu_request_milli)
        .or(inputs.cpu_limit_milli);
    pod.cpu_limit_milli = inputs.cpu_limit_milli.or(pod.cpu_limit_milli);
    pod
}

/// The CPU request in millicores, if a CPU target of the policy is an `averageValue`. From one core on, a utilization
/// per mille is coarser than a millicore already.
pub(super) fn request_for_average_value(subject: &Subject) -> Option<u64> {
    let is_average_value = |dial: &Dial| dial.is_cpu() && dial.unit == Unit::Quantity;
    subject
        .pod
        .cpu_request_milli
        .filter(|request| (1..1_000).contains(request))
        .filter(|_| Dials::of(subject).all.iter().any(is_average_value))
}
