//! The recent peaks of an amount, such as the demand, in a few buckets.
//!
//! Times are ages, as the module `demand` defines them, so the last measurements before a gap still count as recent.

use alloc::collections::VecDeque;

use crate::Micros;

/// The number of buckets that cover a window. A peak stays in the window for up to one bucket longer than it should.
const BUCKETS_PER_WINDOW: u64 = 8;
/// The buckets of a window, the one that reaches into it, and the one that is still open.
const MAX_BUCKETS: usize = 10;

/// Consecutive buckets, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(transparent))]
pub(super) struct Peaks(VecDeque<Bucket>);

/// The measurements from one age until the next bucket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Bucket {
    pub(super) from: Micros,
    /// The highest amount.
    pub(super) peak: i64,
}

impl Peaks {
    /// Records the `amount` that was measured at `age`, and keeps enough buckets to look back by `window`.
    pub(super) fn record(&mut self, age: Micros, amount: i64, window: Micros) {
        let length = Micros(window.0.div_ceil(BUCKETS_PER_WINDOW));
        match self.0.back_mut() {
            Some(open) if age < open.from + length => open.peak = open.peak.max(amount),
            _ => self.0.push_back(Bucket {
                from: age,
                peak: amount,
            }),
        }
        while self.0.len() > MAX_BUCKETS {
            self.0.pop_front();
        }
    }

    /// Returns the highest amount within the `window` that ends at `age`. If evaluations are rare, it reaches back to
    /// the previous one, so a single low measurement never lowers the result.
    pub(super) fn within(&self, window: Micros, age: Micros) -> i64 {
        let start = self
            .before(window, age)
            .map_or(Micros::ZERO, |bucket| bucket.from);
        let buckets = self.0.iter().filter(|bucket| bucket.from >= start);
        buckets.map(|bucket| bucket.peak).max().unwrap_or(0)
    }

    /// Returns the highest amount in the buckets that began at least `span` before `age`.
    pub(super) fn earlier_than(&self, span: Micros, age: Micros) -> Option<i64> {
        let buckets = self.0.iter().filter(|bucket| bucket.from + span <= age);
        buckets.map(|bucket| bucket.peak).max()
    }

    /// Returns the newest bucket that began at least `span` before `age`.
    pub(super) fn before(&self, span: Micros, age: Micros) -> Option<Bucket> {
        self.0
            .iter()
            .rfind(|bucket| bucket.from + span <= age)
            .copied()
    }
}
