//! Applies the adjustment of a scaling step to a capacity, which is a number of instances.

use crate::fixed::saturated;

/// How an EC2 step scaling policy interprets the value of an adjustment: as a number of instances to add, as the new
/// instance count, or as a percentage to add.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
pub enum AdjustmentType {
    /// Adds the value to the capacity. A negative value removes instances.
    #[default]
    ChangeInCapacity,
    /// Sets the capacity to the value.
    ExactCapacity,
    /// Changes the capacity by this percentage. A negative value removes instances.
    PercentChangeInCapacity,
}

/// A capacity adjustment: a relative change, an exact capacity or a percentage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[expect(
    clippy::struct_field_names,
    reason = "these are the names in the API of AWS"
)]
pub(crate) struct Adjustment {
    /// Whether `value` is relative, absolute or a percentage.
    pub(crate) adjustment_type: AdjustmentType,
    /// The size of the adjustment, in instances or percent.
    pub(crate) value: i64,
    /// The minimum number of instances that a non-zero percentage adds or removes.
    pub(crate) min_adjustment_magnitude: u32,
}

/// The result of applying an adjustment: the new capacity, and the change before and after rounding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Adjusted {
    /// The change before rounding, in thousandths of an instance.
    pub change_milli: i64,
    /// The change after rounding, in whole instances.
    pub change: i64,
    /// The capacity after the adjustment, which is never below zero.
    pub capacity: u32,
}

impl Adjustment {
    /// Applies the adjustment to `current` instances. Takes O(1) time, and saturates instead of overflowing.
    pub(crate) fn apply(&self, current: u32) -> Adjusted {
        let exact = match self.adjustment_type {
            AdjustmentType::ChangeInCapacity => i128::from(self.value) * 1_000,
            AdjustmentType::ExactCapacity => (i128::from(self.value) - i128::from(current)) * 1_000,
            AdjustmentType::PercentChangeInCapacity => {
                // One percent of one instance is 10 thousandths of an instance.
                i128::from(self.value) * i128::from(current) * 10
            }
        };
        let change_milli = saturated(exact);
        let change = self.with_min_magnitude(round_change(change_milli));
        let capacity = i64::from(current).saturating_add(change);
        Adjusted {
            change_milli,
            change,
            capacity: u32::try_from(capacity.max(0)).unwrap_or(u32::MAX),
        }
    }

    /// Enlarges a percentage change to at least `min_adjustment_magnitude` instances.
    fn with_min_magnitude(&self, change: i64) -> i64 {
        let min_magnitude = i64::from(self.min_adjustment_magnitude);
        match self.adjustment_type {
            AdjustmentType::PercentChangeInCapacity if change.abs() < min_magnitude => {
                self.value.signum() * min_magnitude
            }
            _ => change,
        }
    }
}

/// Rounds a change in thousandths of an instance to whole instances, as EC2 Auto Scaling does.
///
/// The change is rounded towards zero, except that a non-zero change of less than one instance becomes 1 or -1.
pub(crate) const fn round_change(milli: i64) -> i64 {
    let toward_zero = milli / 1_000;
    if toward_zero == 0 {
        milli.signum()
    } else {
        toward_zero
    }
}
