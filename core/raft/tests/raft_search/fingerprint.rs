//! 64-bit fingerprints of states. A collision would hide a state: the odds are below 1 in 3,000 among 10⁸ states.

#![expect(
    clippy::disallowed_types,
    reason = "these tables are never iterated, and lookups are most of a cluster search"
)]

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasherDefault, Hash, Hasher};
use std::ops::Range;

use quorate_base::Micros;

pub(crate) type Map<K, V> = HashMap<K, V, BuildHasherDefault<Fingerprint>>;
pub(crate) type Set<K> = HashSet<K, BuildHasherDefault<Fingerprint>>;

/// The readings of a search's clock. No term, index or duration is so large, so the hasher can recognize them.
pub(crate) const INSTANTS: Range<u64> = 1 << 40..1 << 41;

/// A fast hasher, which can count times from a *horizon*. All times before the horizon are equal.
#[derive(Default)]
pub(crate) struct Fingerprint {
    state: u64,
    horizon: u64,
}

impl Fingerprint {
    pub(crate) fn of(value: &impl Hash) -> u64 {
        let mut hasher = Self::default();
        value.hash(&mut hasher);
        hasher.finish()
    }

    pub(crate) fn since(horizon: Micros) -> Self {
        Self {
            state: 0,
            horizon: horizon.0,
        }
    }
}

impl Hasher for Fingerprint {
    fn finish(&self) -> u64 {
        self.state
    }

    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.write_u64(u64::from_le_bytes(*word));
        }
        if !rest.is_empty() {
            self.write_u64(
                rest.iter()
                    .fold(1, |word, byte| word << 8 | u64::from(*byte)),
            );
        }
    }

    #[expect(
        clippy::cast_possible_truncation,
        reason = "it folds the two halves of the product"
    )]
    fn write_u64(&mut self, mut word: u64) {
        if INSTANTS.contains(&word) {
            word = word.saturating_sub(self.horizon);
        }
        let mixed = self.state.wrapping_add(0x6a09_e667_f3bc_c909) ^ word;
        let product = u128::from(mixed) * 0x9e37_79b9_7f4a_7c15;
        self.state = product as u64 ^ (product >> 64) as u64;
    }

    fn write_u8(&mut self, value: u8) {
        self.write_u64(value.into());
    }

    fn write_u32(&mut self, value: u32) {
        self.write_u64(value.into());
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }
}
