//! Measures how fast the queue grows.
//!
//! The queued work is often scraped less often than the strategy is evaluated. It then stands still, and jumps at each
//! scrape. Taken for the growth of one interval, such a jump would be several times the work that arrived.

use crate::Micros;
use crate::evidence::SETTLE_TIME;
use crate::fixed::{micro, scaled, signed};

/// The recent changes of the queued work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Changes {
    /// The time for which the value has been the same.
    unchanged: Micros,
    /// The time between two scrapes, as the last changes of a waiting queue have shown it.
    spacings: [Micros; 2],
    /// The growth in each interval that the last change showed, in micro-nodes.
    growth: i64,
    /// The demand when the queue last grew, in micro-nodes.
    arrivals: i64,
    /// The time for which the served work may still include the queued work.
    draining_for: Micros,
}

impl Changes {
    /// Records the queued work, `elapsed` after `previous`. Returns its growth in one `interval`, in micro-nodes.
    pub(super) fn growth(
        &mut self,
        previous: i64,
        queue: i64,
        elapsed: Micros,
        interval: Micros,
    ) -> i64 {
        self.unchanged = self.unchanged + elapsed;
        if queue == previous {
            let is_repeated = queue > 0 && self.unchanged < self.spacing();
            return if is_repeated { self.growth } else { 0 };
        }
        // An empty queue is the same at every scrape, and so is one that has stood still for long.
        if previous > 0 && self.unchanged <= SETTLE_TIME {
            self.spacings = [self.unchanged, self.spacings[0]];
        }
        // After a gap, the growth is that of several intervals.
        let span = elapsed.max(interval).max(self.spacing());
        let change = micro(queue.saturating_sub(previous));
        self.growth = scaled(change, signed(interval), signed(span));
        self.unchanged = Micros::ZERO;
        self.growth
    }

    /// Returns `demand`, without the queued work that it may include.
    ///
    /// The served work is often a mean over minutes. It then stays high after the queue is empty, and would look like a
    /// further rise. But a queue shrinks only while the fleet keeps up, so no more arrives than while it grew.
    pub(super) fn limit(&mut self, demand: i64, growth: i64, elapsed: Micros) -> i64 {
        self.draining_for = match growth {
            ..0 => SETTLE_TIME - elapsed,
            0 => self.draining_for.min(SETTLE_TIME) - elapsed,
            1.. => Micros::ZERO,
        };
        if self.draining_for == Micros::ZERO {
            self.arrivals = demand;
        }
        demand.min(self.arrivals)
    }

    /// The shorter of two, because a queue can also keep its length by chance.
    fn spacing(&self) -> Micros {
        self.spacings[0].min(self.spacings[1])
    }
}
