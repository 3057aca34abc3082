//! Fixed-point numbers: arithmetic that cannot overflow, and decimal text.
//!
//! Demand is in micro-nodes (millionths of one node's capacity) and time is in microseconds, so their product overflows
//! 64 bits with only a few thousand nodes. Wrapping would give a fleet size of the wrong sign, and failing on overflow
//! would stop the autoscaler during a load spike. In this module, intermediate products are exact, and results
//! saturate.

use core::fmt;

use crate::Micros;

/// Micro-nodes in one milli-node.
pub(crate) const MICRO_PER_MILLI: i64 = 1_000;

/// Returns `value · numerator / denominator`, truncated toward zero. The intermediate product cannot overflow.
pub(crate) const fn scaled(value: i64, numerator: i64, denominator: i64) -> i64 {
    if value == 0 || numerator == 0 {
        // Skip the slow division. Zero is common: for example, a steady fleet has no backlog and no trend in demand.
        return 0;
    }
    if CHECKED_MUL_IS_SLOW && is_small(value) && is_small(numerator) {
        return value * numerator / denominator;
    }
    match value.checked_mul(numerator) {
        Some(product) => product / denominator,
        None => saturated(value as i128 * numerator as i128 / denominator as i128),
    }
}

/// Converts milli-nodes to micro-nodes, saturating on overflow.
pub(crate) const fn micro(milli: i64) -> i64 {
    if CHECKED_MUL_IS_SLOW && is_small(milli) {
        return milli * MICRO_PER_MILLI;
    }
    milli.saturating_mul(MICRO_PER_MILLI)
}

/// Whether an overflow-checked multiplication is a slow library call, as in WebAssembly. On such targets, small
/// operands take an unchecked fast path. Other targets omit that path, because testing the operands would cost more
/// than the checked multiplication.
const CHECKED_MUL_IS_SLOW: bool = cfg!(target_family = "wasm");

/// Returns whether `value` is small enough that the product of two such values fits in an `i64`.
const fn is_small(value: i64) -> bool {
    value.unsigned_abs() < 1 << 31
}

/// Returns `value · thousandths / 1000`, truncated toward zero.
pub(crate) const fn per_mille(value: i64, thousandths: i64) -> i64 {
    scaled(value, thousandths, 1_000)
}

/// Performs one step of exponential smoothing: moves `average` toward `sample` by `dt / (tau + dt)` of the distance.
///
/// `tau` is the time constant, and `dt` is the time since the previous step, at least one microsecond.
///
/// The weight is the backward Euler approximation of the usual `1 - exp(-dt / tau)`. It needs no floating point, and
/// stays between 0 and 1 for any `dt`.
pub(crate) const fn smoothed(average: i64, sample: i64, tau: i64, dt: i64) -> i64 {
    let distance = sample.saturating_sub(average);
    average.saturating_add(scaled(distance, dt, tau.saturating_add(dt)))
}

/// Returns `value / divisor`, rounded up, as a number of nodes. A negative result becomes zero.
pub(crate) fn ceil_nodes(value: i64, divisor: i64) -> u32 {
    let whole = value / divisor + i64::from(value % divisor > 0);
    u32::try_from(whole.max(0)).unwrap_or(u32::MAX)
}

/// Converts a duration to signed microseconds, saturating on overflow.
pub(crate) fn signed(span: Micros) -> i64 {
    i64::try_from(span.0).unwrap_or(i64::MAX)
}

/// Converts `value` to an `i64`, saturating on overflow.
#[allow(
    clippy::cast_possible_truncation,
    reason = "both ends are checked before the cast"
)]
pub(crate) const fn saturated(value: i128) -> i64 {
    if value > i64::MAX as i128 {
        i64::MAX
    } else if value < i64::MIN as i128 {
        i64::MIN
    } else {
        value as i64
    }
}

/// Displays thousandths as a decimal number without trailing zeros: `7.412`, `0.5`, `3`.
pub(crate) struct Milli(pub(crate) i64);

impl fmt::Display for Milli {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.0 < 0 { "-" } else { "" };
        let (whole, rest) = (self.0.unsigned_abs() / 1_000, self.0.unsigned_abs() % 1_000);
        match rest {
            0 => write!(f, "{sign}{whole}"),
            rest if rest % 100 == 0 => write!(f, "{sign}{whole}.{}", rest / 100),
            rest if rest % 10 == 0 => write!(f, "{sign}{whole}.{:02}", rest / 10),
            rest => write!(f, "{sign}{whole}.{rest:03}"),
        }
    }
}

/// Displays a fixed-point number, truncated toward zero: `7.41`, or `+7.41` with `{:+}`.
#[derive(Clone, Copy)]
pub(crate) struct Decimal {
    /// The number as an integer, such as 7412 for 7.412.
    units: i128,
    /// The number of decimal places in `units`: the value is `units / 10^places`.
    places: u32,
    /// The number of decimal places to display, from 1 to `places`.
    shown_places: u32,
}

impl Decimal {
    pub(crate) fn new(units: impl Into<i128>, places: u32, shown_places: u32) -> Self {
        Self {
            units: units.into(),
            places,
            shown_places,
        }
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = match (self.units < 0, f.sign_plus()) {
            (true, _) => "-",
            (false, true) => "+",
            (false, false) => "",
        };
        let (units, units_per_one) = (self.units.unsigned_abs(), 10_u128.pow(self.places));
        let decimals = units % units_per_one / 10_u128.pow(self.places - self.shown_places);
        let width = self.shown_places as usize;
        write!(f, "{sign}{}.{decimals:0width$}", units / units_per_one)
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;
    use alloc::string::ToString;

    use super::*;

    #[test]
    fn products_are_exact_and_results_saturate() {
        assert_eq!(scaled(7, 3, 2), 10);
        assert_eq!(scaled(-7, 3, 2), -10);
        assert_eq!(scaled(i64::MAX, 3, 4), 6_917_529_027_641_081_855);
        assert_eq!(scaled(i64::MIN, 3, 4), -6_917_529_027_641_081_856);
        assert_eq!(scaled(i64::MAX, 3, 2), i64::MAX);
        assert_eq!(scaled(i64::MIN, 3, 2), i64::MIN);
    }

    #[test]
    fn smoothing_never_passes_the_sample() {
        for (average, sample) in [(0, 1_000), (1_000, 0), (i64::MIN, i64::MAX)] {
            for dt in [1, 60, i64::MAX] {
                let next = smoothed(average, sample, 100, dt);
                assert!((average.min(sample)..=average.max(sample)).contains(&next));
            }
        }
        assert_eq!(smoothed(0, 1_000, 0, 60), 1_000);
    }

    #[test]
    fn sizes_are_rounded_up_and_never_negative() {
        assert_eq!(ceil_nodes(800_001, 800_000), 2);
        assert_eq!(ceil_nodes(800_000, 800_000), 1);
        assert_eq!(ceil_nodes(0, 800_000), 0);
        assert_eq!(ceil_nodes(-1, 800_000), 0);
        assert_eq!(ceil_nodes(i64::MAX, 1), u32::MAX);
    }

    #[test]
    fn decimals_are_cut_off_and_not_rounded() {
        assert_eq!(Decimal::new(7_419_999, 6, 2).to_string(), "7.41");
        assert_eq!(format!("{:+}", Decimal::new(20_000, 6, 2)), "+0.02");
        assert_eq!(format!("{:+}", Decimal::new(-1_302_857, 6, 6)), "-1.302857");
        let largest = Decimal::new(u64::MAX, 3, 2);
        assert_eq!(largest.to_string(), "18446744073709551.61");
    }

    #[test]
    fn thousandths_are_written_without_zeros_at_the_end() {
        let written = [
            (0, "0"),
            (7_412, "7.412"),
            (500, "0.5"),
            (-20, "-0.02"),
            (3_000, "3"),
            (i64::MIN, "-9223372036854775.808"),
        ];
        for (milli, expected) in written {
            assert_eq!(Milli(milli).to_string(), expected);
        }
    }
}
