//! Draws exponentially distributed durations, for tail latencies and the intervals between random faults.
//!
//! A few real messages take a hundred times longer than the rest, because of a retransmission or a garbage collection.
//! Uniform latencies never show how these affect timeouts. The logarithm uses only integer arithmetic, so the result is
//! the same on every platform.

use quorate_base::{Micros, Random};

/// The natural logarithm of two, in units of 2^-32.
const LN_2: u128 = 2_977_044_472;
/// The number of fractional bits in a logarithm. This gives a precision of about a millionth of the mean.
const FRACTION_BITS: u32 = 20;

/// Draws an exponentially distributed duration with this mean. The result is at most about 44 times the mean.
pub(crate) fn exponential(random: &mut Random, mean: Micros) -> Micros {
    // -ln(u) for u = draw / 2^64 in (0, 1]: 64 minus the binary logarithm, times ln 2.
    let draw = u128::from(random.next_u64()) + 1;
    let negative_ln = ((64_u128 << FRACTION_BITS) - binary_logarithm(draw)) * LN_2;
    let span = (u128::from(mean.0) * negative_ln) >> (32 + FRACTION_BITS);
    Micros(u64::try_from(span).unwrap_or(u64::MAX))
}

/// Returns the binary logarithm of a number from 1 to 2^64, rounded down, with [`FRACTION_BITS`] fractional bits.
///
/// Squaring a number between one and two doubles its logarithm, so each squaring yields the next fractional bit.
fn binary_logarithm(number: u128) -> u128 {
    let exponent = u128::BITS - 1 - number.leading_zeros();
    // The mantissa is a fixed-point number from one to two, in which 2^63 stands for one.
    let mut mantissa = if exponent == 64 {
        1 << 63
    } else {
        number << (63 - exponent)
    };
    let mut logarithm = u128::from(exponent);
    for _ in 0..FRACTION_BITS {
        mantissa = (mantissa * mantissa) >> 63;
        let bit = mantissa >> 64;
        mantissa >>= bit;
        logarithm = logarithm << 1 | bit;
    }
    logarithm
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logarithms_of_powers_are_exact_and_others_close() {
        for power in 0..=64_u8 {
            assert_eq!(
                binary_logarithm(1 << power),
                u128::from(power) << FRACTION_BITS
            );
        }
        // log2(10) = 3.3219280948…, and 0.3219280948 · 2^20 = 337566.07.
        assert_eq!(binary_logarithm(10), (3 << FRACTION_BITS) + 337_566);
    }

    #[test]
    fn the_tail_has_its_mean_and_its_quantiles() {
        let mut random = Random::new(7);
        let mean = Micros(10_000);
        let mut draws: Vec<u64> = (0..20_000)
            .map(|_| exponential(&mut random, mean).0)
            .collect();
        draws.sort_unstable();
        let average = draws.iter().sum::<u64>() / 20_000;
        assert!((9_800..10_200).contains(&average), "{average}");
        // Half are below ln 2 means, one in a hundred above ln 100.
        assert!((6_700..7_150).contains(&draws[10_000]), "{}", draws[10_000]);
        assert!(
            (44_000..48_500).contains(&draws[19_800]),
            "{}",
            draws[19_800]
        );
        assert_eq!(exponential(&mut random, Micros::ZERO), Micros::ZERO);
    }
}
