//! The limits with which a strategy compares a custom metric. They show whether that metric can be negative.

use super::hpa::HpaMetric;
use super::nomad::Check;
use super::step_scaling::StepPolicy;
use super::{Signal, Strategy};
use crate::MetricName;

impl Strategy {
    /// Returns whether the strategy reads the custom metric `name`, and compares it with no limit of zero or less.
    pub(crate) fn expects_positive(&self, name: &MetricName) -> bool {
        let mut limits = Limits {
            name,
            are_positive: None,
        };
        match self {
            Self::Quorate(_) | Self::Threshold(_) => {}
            // The limits of a user's rule are unknown, and an exporter's failure must not look like a low load.
            Self::Custom(_) => return true,
            Self::Hpa(hpa) => limits.add_targets(&hpa.settings().metrics),
            Self::Keda(keda) => {
                limits.add_targets(&keda.settings().metrics);
                // Zero is KEDA's default activation value, so it says nothing about the metric.
                if let Some(activation) = keda.settings().activation.get(name) {
                    limits.add(name, *activation >= 0);
                }
            }
            // A node's capacity is always positive.
            Self::Kpa(kpa) => limits.add_signal(&kpa.settings().signal, true),
            Self::Nomad(nomad) => {
                for check in &nomad.settings().checks {
                    limits.add_signal(&check.signal, has_positive_limits(&check.strategy));
                }
            }
            Self::Wpa(wpa) => {
                for metric in &wpa.settings().metrics {
                    limits.add_signal(&metric.signal, metric.watermarks.low > 0);
                }
            }
            Self::StepScaling(scaling) => limits.add_steps(&scaling.settings().policies),
            Self::ApplicationScaling(scaling) => {
                for tracking in &scaling.settings().targets {
                    limits.add_signal(&tracking.signal, tracking.target > 0);
                }
                for steps in &scaling.settings().steps {
                    limits.add_steps(&steps.alarms);
                }
            }
        }
        limits.are_positive == Some(true)
    }
}

/// What the limits of the metric `name` have in common.
struct Limits<'a> {
    name: &'a MetricName,
    /// `None` until a setting names the metric.
    are_positive: Option<bool>,
}

impl Limits<'_> {
    fn add(&mut self, name: &MetricName, is_positive: bool) {
        if name == self.name {
            *self.are_positive.get_or_insert(true) &= is_positive;
        }
    }

    fn add_signal(&mut self, signal: &Signal, is_positive: bool) {
        if let Signal::Node(name) | Signal::Fleet(name) = signal {
            self.add(name, is_positive);
        }
    }

    fn add_targets(&mut self, metrics: &[HpaMetric]) {
        for metric in metrics {
            if let HpaMetric::NodeAverage { name, target }
            | HpaMetric::FleetValue { name, target }
            | HpaMetric::FleetAverage { name, target } = metric
            {
                self.add(name, *target > 0);
            }
        }
    }

    fn add_steps(&mut self, policies: &[StepPolicy]) {
        for policy in policies {
            // The bounds of a band are offsets from the alarm's threshold.
            let bands = policy.bands.as_slice().iter();
            let offsets = bands.flat_map(|band| [band.lower_bound, band.upper_bound]);
            let lowest = offsets.flatten().fold(0, i64::min);
            let limit = policy.alarm.threshold.saturating_add(lowest);
            self.add_signal(&policy.signal, limit > 0);
        }
    }
}

fn has_positive_limits(check: &Check) -> bool {
    match check {
        Check::TargetValue(strategy) => strategy.target > 0.0,
        Check::Threshold(tier) => {
            let bounds = [tier.lower_bound, tier.upper_bound];
            bounds.into_iter().flatten().all(|bound| bound > 0.0)
        }
        Check::FixedValue(_) | Check::PassThrough(_) => true,
    }
}
