//! The metrics that a policy needs and a recording lacks.
//!
//! To a policy such a metric is one whose source is down, and most then keep every node that there is. The score
//! says that the policy is expensive; the recording is the reason.

use quorate_autoscale::hpa::{HpaMetric, ResourceName};
use quorate_autoscale::quorate::{BACKLOG, SERVED};
use quorate_autoscale::{MetricName, Policy, Signal, Strategy};

/// The metrics of the whole fleet: work that waits (milli-nodes), requests in flight and requests that arrived
/// (thousandths), and work that was done (milli-nodes).
pub const FLEET_METRICS: [&str; 4] = [BACKLOG, "concurrency", "requests", SERVED];

/// Requests per second. It costs a division on every tick, so only a policy that reads it gets it.
pub const RPS: &str = "rps";

/// A human-readable list of the metrics that a replay provides.
pub const MEASURED: &str = "cpu and queue per node, and requests, rps, concurrency, served and backlog for the \
     fleet";

/// Returns the metrics that an autoscaling `policy` needs but that a load replay with a
/// `PolicyScaler` does not provide.
///
/// # Examples
///
/// ```
/// let policy = serde_json::from_str(
///     r#"{"strategy": {"kind": "hpa", "metrics": [
///         {"type": "fleet_average", "name": "requests", "target": 50000},
///         {"type": "fleet_average", "name": "parcels_waiting", "target": 12000}]}}"#,
/// )?;
/// let missing = quorate_manifests::unmeasured::unmeasured(&policy);
/// assert_eq!(missing[0].as_str(), "parcels_waiting");
/// assert_eq!(missing.len(), 1);
/// # Ok::<(), serde_json::Error>(())
/// ```
pub fn unmeasured(policy: &Policy) -> Vec<MetricName> {
    let mut missing = Vec::new();
    for signal in signals(policy.strategy()) {
        let name = match signal {
            Signal::Fleet(name) if name.as_str() == RPS => continue,
            Signal::Fleet(name) if !FLEET_METRICS.contains(&name.as_str()) => name,
            Signal::Node(name) => name,
            Signal::Memory => MetricName::new("memory").expect("the name is valid"),
            _ => continue,
        };
        if !missing.contains(&name) {
            missing.push(name);
        }
    }
    missing
}

/// Returns whether `policy` reads the fleet metric called `name`.
pub fn reads_metric(policy: &Policy, name: &str) -> bool {
    signals(policy.strategy())
        .iter()
        .any(|signal| matches!(signal, Signal::Fleet(own) if own.as_str() == name))
}

/// Returns the signals that a strategy's settings name.
pub fn signals(strategy: &Strategy) -> Vec<Signal> {
    match strategy {
        Strategy::Hpa(hpa) => hpa.settings().metrics.iter().map(of_metric).collect(),
        Strategy::Kpa(kpa) => vec![kpa.settings().signal.clone()],
        Strategy::Nomad(nomad) => {
            let checks = nomad.settings().checks.iter();
            checks.map(|check| check.signal.clone()).collect()
        }
        Strategy::Wpa(wpa) => {
            let metrics = wpa.settings().metrics.iter();
            metrics.map(|metric| metric.signal.clone()).collect()
        }
        Strategy::StepScaling(steps) => {
            let policies = steps.settings().policies.iter();
            policies.map(|policy| policy.signal.clone()).collect()
        }
        Strategy::Keda(keda) => keda.settings().metrics.iter().map(of_metric).collect(),
        Strategy::ApplicationScaling(scaling) => scaling.signals().cloned().collect(),
        _ => Vec::new(),
    }
}

fn of_metric(metric: &HpaMetric) -> Signal {
    match metric {
        HpaMetric::Utilization { resource, .. } | HpaMetric::ResourceAverage { resource, .. } => {
            match resource {
                ResourceName::Cpu => Signal::Cpu,
                ResourceName::Memory => Signal::Memory,
            }
        }
        HpaMetric::NodeAverage { name, .. } if name.as_str() == "queue" => Signal::Queue,
        HpaMetric::NodeAverage { name, .. } => Signal::Node(name.clone()),
        HpaMetric::FleetValue { name, .. } | HpaMetric::FleetAverage { name, .. } => {
            Signal::Fleet(name.clone())
        }
    }
}
