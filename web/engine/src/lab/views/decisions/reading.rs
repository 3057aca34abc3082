//! Extracts and formats the measurement that determined a decision of the Threshold or the HPA policy.

use std::cmp::Ordering;

use quorate_autoscale::Resource;
use quorate_autoscale::hpa::{Course, HpaMetric, HpaRecord, Outcome, ResourceName, Usage};
use quorate_autoscale::threshold::{ThresholdRecord, ThresholdRule, Verdict};

use crate::shared::format;

/// A measurement and the limit that it was compared with. Usages are in thousandths, and queues in requests.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reading {
    pub(super) resource: Resource,
    pub(super) level: i64,
    pub(super) limit: i64,
}

impl Reading {
    /// The first measurement that supports the winning rule, if that rule depends on a measurement.
    pub(super) fn of_threshold(record: &ThresholdRecord) -> Option<Self> {
        let verdict = match record.winner.rule {
            ThresholdRule::UpThreshold(_) => Verdict::High,
            ThresholdRule::DownThresholds => Verdict::Low,
            ThresholdRule::WithinRange => Verdict::Between,
            _ => return None,
        };
        let proposal = record
            .proposals
            .iter()
            .find(|proposal| proposal.verdict == verdict)?;
        Some(Self {
            resource: proposal.resource,
            level: proposal.level.value()?,
            limit: if verdict == Verdict::Low {
                proposal.down
            } else {
                proposal.up
            },
        })
    }

    /// The winning metric, if it is a utilization.
    pub(super) fn of_hpa(record: &HpaRecord) -> Option<Self> {
        let Course::ByMetrics { metric, .. } = record.course else {
            return None;
        };
        let winner = record.metrics.get(metric as usize)?;
        let HpaMetric::Utilization {
            resource,
            target_percent,
        } = &winner.metric
        else {
            return None;
        };
        let Outcome::Proposed {
            usage: Usage::Utilization { percent, .. },
            ..
        } = &winner.outcome
        else {
            return None;
        };
        Some(Self {
            resource: match resource {
                ResourceName::Cpu => Resource::Cpu,
                ResourceName::Memory => Resource::Memory,
            },
            // The HPA records percentages, and a reading is in thousandths.
            level: 10 * i64::from(*percent),
            limit: 10 * i64::from(*target_percent),
        })
    }

    pub(super) const fn name(self) -> &'static str {
        match self.resource {
            Resource::Cpu => "CPU",
            Resource::Memory => "Memory",
            _ => "Mean queue",
        }
    }

    /// A value of this resource, with its unit.
    pub(super) fn amount(self, value: i64) -> String {
        match self.resource {
            Resource::Queue => format::thousands(value.unsigned_abs()),
            _ => format::percent(value.try_into().unwrap_or(0)),
        }
    }

    /// Whether the measurement is `above`, `at` or `below` its limit.
    pub(super) fn side(self) -> &'static str {
        match self.level.cmp(&self.limit) {
            Ordering::Greater => "above",
            Ordering::Equal => "at",
            Ordering::Less => "below",
        }
    }

    /// A sentence such as `CPU was 91% at 1:30, above 80%.`
    pub(super) fn sentence(self, at: &str) -> String {
        let (name, level) = (self.name(), self.amount(self.level));
        if self.level == self.limit {
            return format!("{name} was exactly {level} at {at}.");
        }
        format!(
            "{name} was {level} at {at}, {} {}.",
            self.side(),
            self.amount(self.limit)
        )
    }
}
