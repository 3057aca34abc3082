//! The ways between whole numbers and doubles.
//!
//! Some of the systems that the policies copy compute in IEEE 754 doubles, and their answers hang
//! on the last bit: 7.000000000000001 rounds up to 8. Rounding is `libm`'s, which is exact for every
//! input; the conversions saturate, so that no infinity and no overflow gets past them.

/// The nearest double; a tie goes to the even one, as in every IEEE conversion.
#[expect(
    clippy::cast_precision_loss,
    reason = "the copied systems convert their integers to doubles in the same way"
)]
pub(crate) const fn from_i64(x: i64) -> f64 {
    x as f64
}

/// `x` without its fraction, at the nearest end of the range if it lies outside; NaN is zero.
#[expect(
    clippy::cast_possible_truncation,
    reason = "truncation and saturation are what is asked for"
)]
pub(crate) const fn to_i64(x: f64) -> i64 {
    x as i64
}

/// `x` without its fraction, at the nearest end of the range if it lies outside; NaN is zero.
#[expect(
    clippy::cast_possible_truncation,
    reason = "truncation and saturation are what is asked for"
)]
pub(crate) const fn to_i32(x: f64) -> i32 {
    x as i32
}

/// A number of pods, which the copied systems count in 32 bits with a sign.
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
