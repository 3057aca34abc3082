//! The digest of a run: equal digests mean equal runs.
//!
//! The digest is updated for every event, also in WebAssembly, where hashes that need a 128-bit multiplication are
//! slow. It only has to tell runs apart, and need not resist an attacker, so one 64-bit multiplication per word is
//! enough.

use quorate_base::Micros;

/// A hash of every event so far, each with the state it left behind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Digest(u64);

/// The fractional part of the golden ratio. It is odd, so multiplying by it is a bijection.
const GOLDEN: u64 = 0x9e37_79b9_7f4a_7c15;

impl Digest {
    /// Adds one event to the digest: its time, and the `words` that identify the event and the resulting state.
    pub(crate) fn absorb(&mut self, at: Micros, words: [u64; 6]) {
        self.0 = words.into_iter().fold(mix(self.0, at.0), mix);
    }

    /// Returns the digest of all events so far.
    pub(crate) fn value(self) -> u64 {
        self.0
    }
}

/// Mixes one word into the digest. The function is a bijection in each argument, so a difference between two runs
/// persists unless a later difference happens to cancel it.
fn mix(digest: u64, word: u64) -> u64 {
    (digest.rotate_left(23) ^ word).wrapping_mul(GOLDEN)
}
