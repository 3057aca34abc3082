//! Turns a condition that comes and goes into one beginning and one end.

use crate::Micros;

/// Occurrences with a shorter gap belong to one series.
const CALM: Micros = Micros::from_secs(60);
/// A series of this many occurrences is reported as a whole.
const FLAPS: u64 = 5;

/// How long a condition must hold, or be gone, before that is reported.
#[derive(Clone, Copy, Debug, Default)]
pub struct Timing {
    /// How long it must last.
    pub patience: Micros,
    /// How long it must be gone. A shorter gap does not end an occurrence.
    pub settling: Micros,
    /// The earliest time of a beginning. An occurrence that ends before is expected, and starts no series.
    pub not_before: Micros,
}

/// The beginning or the end of a trouble.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// It has lasted for long enough.
    Began {
        /// How long ago it began.
        duration: Micros,
    },
    /// It has occurred too often.
    Flaps {
        /// How long ago the first occurrence began that no earlier report covers.
        duration: Micros,
        /// The number of occurrences in the series.
        count: u64,
    },
    /// It is over.
    Ended {
        /// The time from its beginning to the end of its last occurrence.
        duration: Micros,
        /// How long ago that was.
        ago: Micros,
        /// The number of its occurrences.
        count: u64,
    },
}

/// The history of one condition.
#[derive(Clone, Copy, Debug, Default)]
pub struct Trouble {
    /// The start of the occurrence in progress, and the end of the last one.
    since: Option<Micros>,
    ended: Micros,
    /// The number of occurrences in the series.
    series: u64,
    /// The start and the number of the occurrences since the last reported end.
    start: Micros,
    count: u64,
    is_reported: bool,
}

impl Trouble {
    /// Records since when the condition has held, or that it does not, and returns what to report.
    pub fn update(&mut self, now: Micros, since: Option<Micros>, timing: Timing) -> Option<Change> {
        match (self.since, since) {
            (None, Some(since)) => self.occur(since.max(self.ended), timing),
            (Some(_), None) if now < timing.not_before && !self.is_reported => {
                *self = Self::default();
            }
            (Some(_), None) => (self.since, self.ended) = (None, now),
            _ => {}
        }
        let is_flapping = self.series >= FLAPS;
        let Some(since) = self.since else {
            let wait = if is_flapping { CALM } else { timing.settling };
            return (now.since(self.ended) >= wait).then(|| self.end(now))?;
        };
        let is_due = is_flapping || now.since(since) >= timing.patience;
        if self.is_reported || !is_due || now < timing.not_before {
            return None;
        }
        self.is_reported = true;
        if is_flapping {
            let (duration, count) = (now.since(self.start), self.series);
            return Some(Change::Flaps { duration, count });
        }
        (self.start, self.count) = (since, 1);
        let duration = now.since(since);
        Some(Change::Began { duration })
    }

    /// Ends the trouble at once, and returns that if its beginning was reported.
    pub fn end(&mut self, now: Micros) -> Option<Change> {
        if self.since.take().is_some() {
            self.ended = now;
        }
        core::mem::take(&mut self.is_reported).then(|| Change::Ended {
            duration: self.ended.since(self.start),
            ago: now.since(self.ended),
            count: core::mem::take(&mut self.count),
        })
    }

    /// Returns the start of the occurrence in progress.
    pub fn since(&self) -> Option<Micros> {
        self.since
    }

    /// Returns whether its beginning was reported, and its end was not.
    pub fn is_reported(&self) -> bool {
        self.is_reported
    }

    fn occur(&mut self, since: Micros, timing: Timing) {
        self.since = Some(since);
        let gap = since.since(self.ended);
        if gap >= CALM && !self.is_reported {
            (self.series, self.count) = (0, 0);
        }
        if self.count == 0 {
            self.start = since;
        }
        if self.count == 0 || gap >= timing.settling {
            self.series += 1;
            self.count += 1;
        }
    }
}

/// The time for which a node has run. It leaves out pauses of the process, so that a node blames them on no peer.
#[derive(Clone, Copy, Debug, Default)]
pub struct Uptime {
    last: Option<Micros>,
    total: Micros,
}

impl Uptime {
    /// Follows the node's clock, by at most `longest_step`, and returns the uptime.
    pub fn advance(&mut self, now: Micros, longest_step: Micros) -> Micros {
        let elapsed = now.since(self.last.replace(now).unwrap_or(now));
        self.total = self.total + elapsed.min(longest_step);
        self.total
    }

    /// Returns the uptime at the last call of `advance`.
    pub fn get(&self) -> Micros {
        self.total
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;
    use core::assert_matches;

    use super::*;
    use crate::Random;

    const TIMING: Timing = Timing {
        patience: Micros::from_secs(5),
        settling: Micros::ZERO,
        not_before: Micros::ZERO,
    };

    /// Watches a condition once a second. The phases say for how long it holds, and then for how long it does not.
    fn watch(phases: &[(u64, u64)]) -> Vec<(u64, Change)> {
        let (mut trouble, mut second, mut changes) = (Trouble::default(), 0, Vec::new());
        for &(present, absent) in phases {
            let since = Micros::from_secs(second);
            for step in 0..present + absent {
                let since = (step < present).then_some(since);
                let change = trouble.update(Micros::from_secs(second), since, TIMING);
                changes.extend(change.map(|change| (second, change)));
                second += 1;
            }
        }
        changes
    }

    fn ended(duration: u64, ago: u64, count: u64) -> Change {
        let [duration, ago] = [duration, ago].map(Micros::from_secs);
        Change::Ended {
            duration,
            ago,
            count,
        }
    }

    #[test]
    fn only_a_condition_that_lasts_is_reported() {
        let duration = Micros::from_secs(5);
        assert_eq!(
            watch(&[(4, 10), (250, 10)]),
            [(19, Change::Began { duration }), (264, ended(250, 0, 1))]
        );
    }

    #[test]
    fn short_occurrences_are_reported_as_one_series_unless_a_minute_separates_them() {
        assert_eq!(watch(&[(1, 60); 20]), []);
        let (duration, count) = (Micros::from_secs(40), 5);
        let mut phases = [(1, 9); 100];
        phases[99].1 = 100;
        assert_eq!(
            watch(&phases),
            [
                (40, Change::Flaps { duration, count }),
                (1_051, ended(991, 60, 100))
            ]
        );
    }

    #[test]
    fn any_history_has_few_reports_that_alternate_and_cover_each_long_occurrence() {
        for seed in 0..200 {
            let mut random = Random::new(seed);
            let longest = [3, 10, 100][random.index(3)];
            let mut draw = || 1 + random.below(longest);
            let mut phases: Vec<_> = (0..50).map(|_| (draw(), draw())).collect();
            phases[49].1 = 61;
            let changes = watch(&phases);
            let (pairs, rest) = changes.as_chunks::<2>();
            assert_eq!(rest, []);
            for [(_, first), (_, second)] in pairs {
                assert!(!matches!(first, Change::Ended { .. }));
                assert_matches!(second, Change::Ended { .. });
            }
            for window in changes.windows(11) {
                assert!(window[10].0 - window[0].0 >= 60, "seed {seed}: {window:?}");
            }
            let mut start = 0;
            for (present, absent) in phases {
                let covers = |[(from, _), (to, _)]: &[(u64, Change); 2]| {
                    *from <= start + 5 && start + present <= *to
                };
                assert!(present <= 5 || pairs.iter().any(covers), "seed {seed}");
                start += present + absent;
            }
        }
    }

    #[test]
    fn uptime_leaves_out_a_pause_and_a_step_back() {
        let mut uptime = Uptime::default();
        let totals = [70, 73, 500, 20, 21].map(|now| uptime.advance(Micros(now), Micros(10)).0);
        assert_eq!(totals, [0, 3, 13, 13, 14]);
    }
}
