//! The alarm that invokes a policy. It fires when a metric breaches a threshold in enough consecutive evaluations.

/// The comparison of a metric with its threshold that triggers an alarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Comparison {
    /// The metric is at or above the threshold (`GreaterThanOrEqualToThreshold`).
    AtOrAbove,
    /// The metric is above the threshold (`GreaterThanThreshold`).
    Above,
    /// The metric is at or below the threshold (`LessThanOrEqualToThreshold`).
    AtOrBelow,
    /// The metric is below the threshold (`LessThanThreshold`).
    Below,
}

/// An alarm that triggers an EC2 step scaling policy when a metric breaches a threshold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct Alarm {
    /// The threshold, in thousandths of the metric's unit.
    pub threshold: i64,
    /// The comparison that counts as a breach of the threshold.
    pub comparison: Comparison,
    /// The number of consecutive breaching evaluations that triggers the alarm. Zero counts as one.
    #[cfg_attr(feature = "serde", serde(default = "default_periods"))]
    pub evaluation_periods: u32,
}

/// The state that an alarm keeps between evaluations: its count of consecutive breaches.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct AlarmState {
    /// The number of consecutive breaching evaluations, capped at the number that triggers the alarm.
    breaches: u32,
}

impl AlarmState {
    /// Returns the number of consecutive breaching evaluations, up to the number that triggers the alarm.
    pub(crate) const fn breaches(self) -> u32 {
        self.breaches
    }
}

impl Alarm {
    /// Returns whether `metric` breaches the alarm's threshold.
    pub(crate) const fn is_breached_by(&self, metric: i64) -> bool {
        match self.comparison {
            Comparison::AtOrAbove => metric >= self.threshold,
            Comparison::Above => metric > self.threshold,
            Comparison::AtOrBelow => metric <= self.threshold,
            Comparison::Below => metric < self.threshold,
        }
    }

    /// Returns `metric` minus the threshold, which is negative if the metric is below the threshold.
    pub(crate) const fn breach(&self, metric: i64) -> i64 {
        metric.saturating_sub(self.threshold)
    }

    /// Records one evaluation and returns whether the alarm is firing.
    ///
    /// A missing metric counts as insufficient data and resets the breach count.
    pub(crate) fn observe(&self, state: &mut AlarmState, metric: Option<i64>) -> bool {
        let needed = self.evaluation_periods.max(1);
        state.breaches = match metric {
            Some(metric) if self.is_breached_by(metric) => {
                state.breaches.saturating_add(1).min(needed)
            }
            _ => 0,
        };
        state.breaches >= needed
    }
}

#[cfg(feature = "serde")]
const fn default_periods() -> u32 {
    1
}
