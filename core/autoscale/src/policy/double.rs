//! Conversions between integers and doubles.
//!
//! Several strategies reproduce other autoscalers, such as the Kubernetes HPA. Some of those compute with IEEE 754
//! doubles, and their results depend on the last bit: a pod count of 7.000000000000001 is rounded up to 8. The
//! strategies round with `libm`, which is exact for every input. The conversions in this module saturate, so an
//! infinite or out-of-range value cannot cause an overflow.

/// Converts `x` to the nearest double. Ties round to even, as in every IEEE 754 conversion.
#[expect(
    clippy::cast_precision_loss,
    reason = "the copied systems convert their integers to doubles in the same way"
)]
pub(crate) const fn from_i64(x: i64) -> f64 {
    x as f64
}

/// Truncates `x` toward zero, saturating if it is out of range. NaN becomes zero.
#[expect(
    clippy::cast_possible_truncation,
    reason = "truncation and saturation are what is asked for"
)]
pub(crate) const fn to_i64(x: f64) -> i64 {
    x as i64
}

/// Truncates `x` toward zero, saturating if it is out of range. NaN becomes zero.
#[expect(
    clippy::cast_possible_truncation,
    reason = "truncation and saturation are what is asked for"
)]
pub(crate) const fn to_i32(x: f64) -> i32 {
    x as i32
}

/// Converts `x` to a pod count from 0 to `i32::MAX`, because the reproduced autoscalers count pods in an `i32`.
pub(crate) fn to_pods(x: f64) -> u32 {
    to_i32(x).max(0).unsigned_abs()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conversions_saturate() {
        assert_eq!(to_i32(f64::INFINITY), i32::MAX);
        assert_eq!(to_i32(-1e300), i32::MIN);
        assert_eq!(to_i64(9.3e18), i64::MAX);
        assert_eq!(to_i64(f64::NAN), 0);
    }
}
