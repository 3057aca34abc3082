//! Pauses between the attempts at something that keeps failing.

use std::time::Duration;

use crate::system::random;

/// All times are in milliseconds.
#[derive(Debug)]
pub(crate) struct Backoff {
    first: u64,
    longest: u64,
    next: u64,
}

impl Backoff {
    pub(crate) const fn new(first: u64, longest: u64) -> Self {
        Self {
            first,
            longest,
            next: first,
        }
    }

    /// Pauses double. Each varies by half in either direction, so that clients do not all return together.
    pub(crate) fn next_pause(&mut self) -> Duration {
        let mean = self.next;
        self.next = (mean * 2).min(self.longest);
        Duration::from_millis(mean / 2 + random() % mean)
    }

    pub(crate) fn reset(&mut self) {
        self.next = self.first;
    }
}
