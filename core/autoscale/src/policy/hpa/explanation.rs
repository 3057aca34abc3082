//! Formats an [`HpaRecord`] as a human-readable explanation.
//!
//! An explanation is a list of steps, one for each stage of the evaluation. Each `*_step` function that returns a pair
//! of strings gives the step's description and its resulting size.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;

use super::limit::{LimitReason, Limited};
use super::proposal::{Basis, Usage};
use super::reconcile::Course;
use super::record::{HpaRecord, HpaRule, MetricRecord, Outcome};
use super::settings::HpaMetric;
use crate::fixed::Milli;
use crate::text::{Nodes, explanation_steps, join, side};
use crate::{Step, StepName};

impl HpaRecord {
    /// Returns the steps that explain the decision: proposals, winning metric, stabilization and limits.
    pub fn steps(&self) -> Vec<Step> {
        let mut steps = Vec::with_capacity(4);
        if !self.metrics.is_empty() {
            steps.push((StepName::Proposals, self.proposals_step()));
        }
        steps.push((StepName::Winner, self.winner_step()));
        if let Course::ByMetrics {
            desired,
            stabilized,
            limited,
            ..
        } = self.course
        {
            steps.push((StepName::Stabilized, stabilized_step(desired, stabilized)));
            steps.push((StepName::RateLimited, limited_step(limited)));
        }
        explanation_steps(self.binding_step(), steps)
    }

    /// Describes the metric that determined the size. If no metric did, describes the reason.
    pub fn evidence(&self) -> String {
        match self.course {
            Course::ByMetrics { metric, .. } => {
                self.metric(metric).map_or_default(ToString::to_string)
            }
            Course::Failed => {
                let failed = self
                    .metrics
                    .iter()
                    .filter(|record| matches!(record.outcome, Outcome::Failed(_)));
                join(failed.map(ToString::to_string), "; ")
            }
            Course::Disabled | Course::AboveMaximum { .. } | Course::BelowMinimum { .. } => {
                self.reason_without_metric()
            }
        }
    }

    /// Returns the name of the binding step, which is the step that determined the size.
    fn binding_step(&self) -> StepName {
        match self.rule() {
            HpaRule::ScaleUpWindow | HpaRule::ScaleDownWindow => StepName::Stabilized,
            HpaRule::ScaleUpLimit | HpaRule::ScaleDownLimit => StepName::RateLimited,
            HpaRule::Minimum | HpaRule::Maximum
                if matches!(self.course, Course::ByMetrics { .. }) =>
            {
                StepName::RateLimited
            }
            HpaRule::IncompleteMetric => StepName::Proposals,
            HpaRule::FailedMetric if !self.metrics.is_empty() => StepName::Proposals,
            _ => StepName::Winner,
        }
    }

    fn proposals_step(&self) -> (String, String) {
        let nodes = |record: &MetricRecord| match record.outcome {
            Outcome::Proposed { replicas, .. } => replicas.to_string(),
            Outcome::Failed(_) => String::from("none"),
        };
        let detail = self
            .metrics
            .iter()
            .map(|record| format!("{record} → {}", nodes(record)));
        (
            join(detail, " · "),
            join(self.metrics.iter().map(nodes), " · "),
        )
    }

    fn winner_step(&self) -> (String, String) {
        let Course::ByMetrics {
            metric, desired, ..
        } = self.course
        else {
            return (self.reason_without_metric(), self.nodes.to_string());
        };
        let detail = match self.basis(metric) {
            Some(Basis::Tolerated) => "the metric is within the tolerance: no change",
            Some(Basis::FilledInHolds) => "too many nodes have no usable sample: no change",
            Some(Basis::FilledIn) => {
                "scaled in proportion, with cautious values for nodes without a sample"
            }
            Some(Basis::Total) => "the total divided by the target per node",
            Some(Basis::Proportional) | None => "scaled in proportion to the target",
        };
        let detail = if self.metrics.len() > 1 {
            format!("metric {metric} asks for the most nodes; {detail}")
        } else {
            String::from(detail)
        };
        (detail, desired.to_string())
    }

    /// Describes why the size was not computed from a metric.
    fn reason_without_metric(&self) -> String {
        match self.course {
            Course::Disabled => {
                String::from("autoscaling is off because the fleet was scaled to zero")
            }
            Course::AboveMaximum { max } => format!("the fleet is above the maximum of {max}"),
            Course::BelowMinimum { min } => format!("the fleet is below the minimum of {min}"),
            Course::Failed | Course::ByMetrics { .. } => {
                String::from("a metric is unavailable and might need more nodes: no change")
            }
        }
    }
}

fn stabilized_step(desired: i32, stabilized: i32) -> (String, String) {
    let detail = match stabilized.cmp(&desired) {
        Ordering::Greater => "recent recommendations were higher",
        Ordering::Less => "recent recommendations were lower",
        Ordering::Equal => "no recent recommendation overrides this one",
    };
    (String::from(detail), stabilized.to_string())
}

fn limited_step(limited: Limited) -> (String, String) {
    let detail = match (limited.reason, limited.rate_limit) {
        (LimitReason::ScaleUpLimit | LimitReason::ScaleDownLimit, Some(limit)) => {
            format!("{}: limited to {limit}", limited.reason.message())
        }
        (reason, _) => String::from(reason.message()),
    };
    (detail, limited.replicas.to_string())
}

impl fmt::Display for MetricRecord {
    /// Compares the measurement with its target, as in `CPU is at 91%, above the target of 80%`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.metric {
            HpaMetric::Utilization { resource, .. }
            | HpaMetric::ResourceAverage { resource, .. } => {
                f.write_str(match resource.as_str() {
                    "cpu" => "CPU",
                    other => other,
                })?;
            }
            HpaMetric::NodeAverage { name, .. }
            | HpaMetric::FleetValue { name, .. }
            | HpaMetric::FleetAverage { name, .. } => write!(f, "metric {name}")?,
        }
        let target = self.metric.target();
        // `Milli` displays thousandths as a decimal number, so a percentage must first be multiplied by 1,000.
        let (value, to_milli, unit) = match self.outcome {
            Outcome::Failed(error) => return write!(f, " is unavailable ({error})"),
            Outcome::Proposed { usage, .. } => match usage {
                Usage::Utilization { percent, .. } => (i64::from(percent), 1_000, "%"),
                Usage::Average(average) => (average, 1, " per node"),
                Usage::Total(total) if matches!(self.metric, HpaMetric::FleetAverage { .. }) => {
                    let (total, target) = (Milli(total), Milli(target));
                    return write!(
                        f,
                        " is at {total} with no nodes, and the target is {target} per node"
                    );
                }
                Usage::Total(total) => (total, 1, ""),
            },
        };
        write!(
            f,
            " is at {}{unit}, {} the target of {}{unit}",
            Milli(value.saturating_mul(to_milli)),
            side(value, target),
            Milli(target.saturating_mul(to_milli))
        )?;
        for (nodes, status) in [
            (self.pods.unready, "not ready"),
            (self.pods.missing, "not reporting"),
        ] {
            if nodes > 0 {
                write!(f, ", with {} {status}", Nodes(u64::from(nodes)))?;
            }
        }
        Ok(())
    }
}
