//! Random numbers from a seed.

use rand_core::{Rng, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use crate::Micros;

/// A seeded, deterministic pseudorandom number generator.
///
/// It uses Xoshiro256++ with fixed-width draws, so the same seed gives the same numbers on x86-64 and on wasm32,
/// whatever the width of `usize`. Do not use it for secrets.
///
/// ```
/// # mod quorate { pub use quorate_base::*; }
/// use quorate::Random;
///
/// let (mut first, mut second) = (Random::new(7), Random::new(7));
/// assert_eq!(first.next_u64(), second.next_u64());
/// assert!(first.below(6) < 6);
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Random(Xoshiro256PlusPlus);

impl Random {
    /// Creates a generator from `seed`.
    pub fn new(seed: u64) -> Self {
        Self(Xoshiro256PlusPlus::seed_from_u64(seed))
    }

    /// Returns the next 64 random bits.
    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a random number in `0..bound`, or zero if `bound` is zero.
    ///
    /// Multiply-shift without rejection (Lemire 2019): the bias is below `bound / 2^64`, far
    /// under anything a simulation can see, and every draw costs exactly one step of the
    /// generator, which keeps runs comparable.
    pub fn below(&mut self, bound: u64) -> u64 {
        upper_half(self.next_u64(), bound)
    }

    /// Returns a random index into a collection of `len` items, or zero if `len` is zero.
    pub fn index(&mut self, len: usize) -> usize {
        // The result is below `len`, so it fits.
        usize::try_from(self.below(len as u64)).unwrap_or(0)
    }

    /// Returns a random duration in `low..=high`, or `low` if `high` is less than `low`.
    pub fn span(&mut self, low: Micros, high: Micros) -> Micros {
        Micros(low.0 + self.below(high.0.saturating_sub(low.0).saturating_add(1)))
    }

    /// Returns `true` with a probability of `permille` in 1,000.
    pub fn chance(&mut self, permille: u32) -> bool {
        self.below(1_000) < u64::from(permille)
    }
}

/// The upper 64 bits of the product. WebAssembly has no wide multiplication: for a factor below 2^32,
/// as nearly all are, two narrow ones give the same number.
fn upper_half(number: u64, factor: u64) -> u64 {
    if factor > u64::from(u32::MAX) {
        let wide = u128::from(number) * u128::from(factor);
        return (wide >> 64) as u64;
    }
    let (high, low) = (number >> 32, number & u64::from(u32::MAX));
    (high * factor + ((low * factor) >> 32)) >> 32
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::upper_half;

    proptest! {
        #[test]
        fn the_narrow_product_is_the_wide_one(number: u64, factor: u64, shift in 0_u32..64) {
            let limit = u64::from(u32::MAX);
            for factor in [factor >> shift, 0, 1, limit, limit + 1] {
                for number in [number, u64::MAX] {
                    let wide = u128::from(number) * u128::from(factor);
                    prop_assert_eq!(u128::from(upper_half(number, factor)), wide >> 64);
                }
            }
        }
    }
}
