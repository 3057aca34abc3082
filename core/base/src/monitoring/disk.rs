//! Times the writes of a log, and notices when they are slow.

use super::{Change, Histogram, Timing, Trouble};
use crate::Micros;

/// A write of this length is slow.
const SLOW: Micros = Micros::from_millis(250);
/// A timer that is later than this shows a pause of the process.
const LATE: Micros = Micros::from_millis(50);
const TIMING: Timing = Timing {
    patience: Micros::ZERO,
    settling: Micros::from_secs(10),
    not_before: Micros::ZERO,
};

/// Watches a log that has at most one write in flight.
#[derive(Clone, Debug)]
pub struct DiskWatch {
    /// How long the writes have taken.
    pub writes: Histogram,
    slow: Micros,
    /// When the write in flight started, and since when the process has been watching it without a pause.
    write: Option<(Micros, Micros)>,
    /// The start of the previous write, if it was slow.
    previous: Option<Micros>,
    trouble: Trouble,
}

impl DiskWatch {
    /// A write is slow if it takes `limit`, and in any case after 250 ms.
    pub fn new(limit: Micros) -> Self {
        Self {
            writes: Histogram::default(),
            slow: limit.min(SLOW),
            write: None,
            previous: None,
            trouble: Trouble::default(),
        }
    }

    /// Records the start of a write, unless one is in flight.
    pub fn start(&mut self, now: Micros) {
        self.write.get_or_insert((now, now));
    }

    /// Records how late the process is for its timer. The write may have ended during a pause, so it counts from now.
    pub fn excuse(&mut self, now: Micros, lateness: Micros) {
        if let Some((_, watched)) = self.write.as_mut().filter(|_| lateness > LATE) {
            *watched = now;
        }
    }

    /// Records the end of the write in flight, and returns what to report.
    pub fn finish(&mut self, now: Micros) -> Option<Change> {
        let change = self.update(now, false);
        if let Some((started, watched)) = self.write.take() {
            self.writes.record(now.since(started));
            self.previous = (now.since(watched) >= self.slow).then_some(watched);
        }
        // The condition has just ended, which this records. It cannot be reported yet if it has also just begun.
        let next = self.update(now, false);
        change.or(next)
    }

    /// Returns what to report. `is_hung` says that the node has other evidence of a slow disk.
    pub fn update(&mut self, now: Micros, is_hung: bool) -> Option<Change> {
        // A single write that is a little slow happens on healthy disks too.
        let limit = self.slow.times(if self.previous.is_some() { 1 } else { 2 });
        let watched = self.write.map(|(_, watched)| watched);
        let since = watched.filter(|it| now.since(*it) >= limit);
        let is_recent = |previous: &Micros| now.since(*previous) < TIMING.settling;
        let since = since.map(|it| self.previous.filter(is_recent).unwrap_or(it));
        self.trouble
            .update(now, since.or(is_hung.then_some(now)), TIMING)
    }

    /// Returns how long it is until the write in flight becomes slow, or twice as slow.
    pub fn next_check(&self, now: Micros) -> Option<Micros> {
        let (_, watched) = self.write?;
        let checks = [1, 2].map(|count| watched + self.slow.times(count));
        checks.into_iter().find(|at| *at > now).map(|at| at - now)
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    /// Performs writes of these milliseconds, each followed by a rest, and returns the reports with their times.
    fn watch(writes: &[(u64, u64)], lateness: u64) -> Vec<(u64, bool)> {
        let (mut disk, mut now, mut reports) = (DiskWatch::new(Micros::MAX), 0, Vec::new());
        for &(length, rest) in writes {
            disk.start(Micros::from_millis(now));
            now += length;
            disk.excuse(Micros::from_millis(now), Micros::from_millis(lateness));
            reports.extend(disk.finish(Micros::from_millis(now)).map(|it| (now, it)));
            now += rest;
            let change = disk.update(Micros::from_millis(now), false);
            reports.extend(change.map(|it| (now, it)));
        }
        assert_eq!(disk.writes.count(), writes.len() as u64);
        let is_end = |(at, change)| (at, matches!(change, Change::Ended { .. }));
        reports.into_iter().map(is_end).collect()
    }

    #[test]
    fn a_disk_is_slow_after_two_slow_writes_or_a_very_slow_one() {
        assert_eq!(watch(&[(499, 1), (249, 1), (250, 1), (1, 1)], 0), []);
        assert_eq!(watch(&[(250, 0), (250, 9_999)], 0), [(500, false)]);
        assert_eq!(watch(&[(500, 10_000)], 0), [(500, false), (10_500, true)]);
    }

    #[test]
    fn a_disk_that_stays_slow_is_reported_once() {
        assert_eq!(watch(&[(300, 700); 100], 0), [(1_300, false)]);
    }

    #[test]
    fn a_pause_of_the_process_is_not_blamed_on_the_disk() {
        assert_eq!(watch(&[(2_000, 1); 3], 51), []);
    }
}
