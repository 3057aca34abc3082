//! The one measurement by which Threshold or the HPA decided.

use std::cmp::Ordering;

use quorate_autoscale::Resource;
use quorate_autoscale::hpa::{Course, HpaMetric, HpaRecord, Outcome, ResourceName, Usage};
use quorate_autoscale::threshold::{ThresholdRecord, ThresholdRule, Verdict};

use crate::format;

/// A measurement and the limit that it was compared with. Usages are in thousandths, and queues in requests.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reading {
    pub(super) resource: Resource,
    pub(super) level: i64,
    pub(super) limit: i64,
}

impl Reading {
    pub(super) fn of_threshold(record: &ThresholdRecord) -> Option<Self> {
        let verdict = match record.winner.rule {
            ThresholdRule::UpThreshold(_) => Verdict::High,
            ThresholdRule::DownThresholds => Verdict::Low,
            ThresholdRule::WithinRange => Verdict::Between,
            _ => return None,
        };
        let proposal = record.proposals.iter().find(|it| it.verdict == verdict)?;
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

    pub(super) fn of_hpa(record: &HpaRecord) -> Option<Self> {
        let Course::ByMetrics { metric, .. } = record.course else {
            return None;
        };
        let winner = record.metrics.get(metric as usize)?;
        let (
            HpaMetric::Utilization {
                resource,
                target_percent,
            },
            Outcome::Proposed {
                usage: Usage::Utilization { percent, .. },
                ..
            },
        ) = (&winner.metric, &winner.outcome)
        else {
            return None;
        };
        Some(Self {
            resource: match resource {
                ResourceName::Cpu => Resource::Cpu,
                ResourceName::Memory => Resource::Memory,
            },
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

    /// `above`, `at` or `below`.
    pub(super) fn side(self) -> &'static str {
        match self.level.cmp(&self.limit) {
            Ordering::Greater => "above",
            Ordering::Equal => "at",
            Ordering::Less => "below",
        }
    }

    /// `CPU was 91% at 1:30, above 80%.`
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
