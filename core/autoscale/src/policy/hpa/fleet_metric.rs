//! Proposes a size from a fleet-wide metric, which has one total instead of a value per node.
//!
//! The total is usually measured. The KEDA strategy, which runs an HPA internally, can supply its own total instead.

use super::limit::to_replicas;
use super::proposal::{MetricError, Proposal, Usage, propose_average_of_total, propose_total};
use super::record::{MetricRecord, PodCounts};
use super::settings::{Hpa, HpaMetric};
use super::tolerance::Tolerance;
use crate::policy::Input;

impl Hpa {
    /// Evaluates a fleet-wide `metric` as if its value were `total`. If `tolerance` is `None`, the HPA's own tolerance
    /// applies.
    pub(crate) fn evaluate_total(
        &self,
        metric: &HpaMetric,
        total: i64,
        tolerance: Option<Tolerance>,
        input: &Input<'_>,
    ) -> MetricRecord {
        let proposal = propose_for_fleet(
            metric,
            total,
            tolerance.unwrap_or(self.spec.tolerance),
            input,
        );
        MetricRecord::new(metric, PodCounts::default(), proposal)
    }
}

/// Returns the size that a fleet-wide `metric` proposes when its value is `total`.
///
/// The target of a `FleetValue` metric applies to the total. The target of a `FleetAverage` metric applies to the total
/// per node.
pub(super) fn propose_for_fleet(
    metric: &HpaMetric,
    total: i64,
    tolerance: Tolerance,
    input: &Input<'_>,
) -> Result<Proposal, MetricError> {
    let (current, target) = (to_replicas(input.current), metric.target());
    if matches!(metric, HpaMetric::FleetValue { .. }) {
        let is_empty = input.observation.nodes().is_empty();
        let ready = (!is_empty).then_some(input.fleet.ready);
        return propose_total(total, target, current, ready, tolerance);
    }
    let mut proposal = propose_average_of_total(total, target, current, tolerance)?;
    if current == 0 {
        // An empty fleet has no average per node, so report the total instead.
        proposal.usage = Usage::Total(total);
    }
    Ok(proposal)
}
