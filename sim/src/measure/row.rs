//! The statistics of the runs for one value of a setting.

use super::measures::{real, seconds};
use super::{Change, Interval, Measure, Run, Subject};

/// The chance that any interval of a comparison misses its true value.
const RISK: f64 = 0.05;
/// The percentile by which the slow runs are compared. The default seeds cannot bound a higher one.
pub(super) const TAIL: u32 = 90;

/// The runs of one scenario with many seeds. The order in which you add them makes no difference.
///
/// A statistic is `None` for an empty row, and for a measure of another subject.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    subject: Subject,
    changes: Vec<Change>,
    /// Sorted by seed.
    runs: Vec<Run>,
}

impl Row {
    /// Creates an empty row. `changes` are the values that distinguish it from the other rows.
    pub fn new(subject: Subject, changes: Vec<Change>) -> Self {
        let runs = Vec::new();
        Self {
            subject,
            changes,
            runs,
        }
    }

    /// Adds a run that was measured for the row's subject.
    pub fn add(&mut self, run: Run) {
        let index = self.runs.partition_point(|other| other.seed() < run.seed());
        self.runs.insert(index, run);
    }

    /// Returns the subject.
    pub fn subject(&self) -> Subject {
        self.subject
    }

    /// Returns the values that distinguish the row.
    pub fn changes(&self) -> &[Change] {
        &self.changes
    }

    /// Returns the runs, sorted by seed.
    pub fn runs(&self) -> &[Run] {
        &self.runs
    }

    /// Returns the lowest value that `percent` of the runs do not exceed, or `None` if fewer runs
    /// [count](Self::count) than [`seeds_for`] requires.
    pub fn percentile(&self, measure: Measure, percent: u32) -> Option<f64> {
        let sample = self.sample(measure);
        let rank = (sample.len() * percent.min(100) as usize).div_ceil(100);
        let value = sample.get(rank.saturating_sub(1)).copied();
        value.filter(|_| sample.len() >= seeds_for(percent))
    }

    /// Returns the number of runs that the statistics of a measure are taken from. The failover time leaves out the
    /// runs without a failover.
    pub fn count(&self, measure: Measure) -> usize {
        self.sample(measure).len()
    }

    /// Returns the median. For an even number of runs, it is the lower of the two middle values.
    pub fn median(&self, measure: Measure) -> Option<f64> {
        self.percentile(measure, 50)
    }

    /// Returns the median, or the mean for needless elections. Most short runs have none of those, even if there are
    /// many in an hour.
    pub fn typical(&self, measure: Measure) -> Option<f64> {
        if measure != Measure::NeedlessElections || self.runs.is_empty() {
            return self.median(measure);
        }
        let column = self.column(measure)?;
        let sum: f64 = self.runs.iter().map(|run| run.values[column]).sum();
        Some(sum / real(self.runs.len() as u64))
    }

    /// Returns the confidence interval of the [typical](Self::typical) value in a comparison of `rows` rows, or `None`
    /// if the seeds are too few. All intervals of a comparison hold together with a confidence of 95%.
    pub fn interval(&self, measure: Measure, rows: usize) -> Option<Interval> {
        if measure != Measure::NeedlessElections {
            return self.percentile_interval(measure, 50, rows);
        }
        // Taking the shortest run for all of them errs towards a wider interval.
        let hours = seconds(self.runs.iter().map(|run| run.ended_at).min()?) / 3_600.0;
        Interval::of_rate(&self.sample(measure), hours, self.risk(rows))
    }

    /// Like [`interval`](Self::interval), for a percentile.
    pub(super) fn percentile_interval(
        &self,
        measure: Measure,
        percent: u32,
        rows: usize,
    ) -> Option<Interval> {
        let share = f64::from(percent) / 100.0;
        Interval::of_quantile(&self.sample(measure), share, self.risk(rows))
    }

    /// Returns the run with the highest value, and the lowest seed among equal ones.
    pub fn worst(&self, measure: Measure) -> Option<&Run> {
        let column = self.column(measure)?;
        // `max_by` returns the last maximum.
        let runs = self.runs.iter().rev();
        runs.max_by(|a, b| a.values[column].total_cmp(&b.values[column]))
    }

    /// Returns the number of runs that have an infinite value.
    pub fn unrecovered(&self) -> usize {
        self.runs.iter().filter(|run| run.is_unrecovered()).count()
    }

    /// Returns whether the fleet never caught up in the median run, whose overload is then only a lower bound.
    pub(super) fn is_cut_off(&self) -> bool {
        let count = self.runs.iter().filter(|run| run.never_caught_up).count();
        2 * count > self.runs.len()
    }

    /// Returns whether there are runs, and none had a failover. Their value of zero is then no time to show.
    pub fn lacks_failover(&self) -> bool {
        let longest = self.values(Measure::Failover).reduce(f64::max);
        longest.is_some_and(|longest| longest <= 0.0)
    }

    /// Formats a statistic of this row, such as its median, as [`Measure::format`] does, or as `no failover`.
    pub fn format(&self, measure: Measure, value: f64) -> String {
        if measure == Measure::Failover && self.lacks_failover() {
            return "no failover".into();
        }
        measure.format(value)
    }

    fn column(&self, measure: Measure) -> Option<usize> {
        let measures = self.subject.measures();
        measures.iter().position(|other| *other == measure)
    }

    /// Returns the values of a measure, by seed.
    pub(super) fn values(&self, measure: Measure) -> impl Iterator<Item = f64> {
        let column = self.column(measure);
        (self.runs.iter()).filter_map(move |run| Some(run.values[column?]))
    }

    /// Returns the values that the statistics are taken from, sorted.
    fn sample(&self, measure: Measure) -> Vec<f64> {
        let mut values: Vec<f64> = self.values(measure).collect();
        // A fault that misses the leader says nothing about the length of a failover.
        if measure == Measure::Failover && values.iter().any(|value| *value > 0.0) {
            values.retain(|value| *value > 0.0);
        }
        values.sort_unstable_by(f64::total_cmp);
        values
    }

    /// Divides the risk among the intervals of a comparison (Bonferroni): each row has one for each measure, and one
    /// for its tail.
    fn risk(&self, rows: usize) -> f64 {
        RISK / real((rows.max(1) * (self.subject.measures().len() + 1)) as u64)
    }
}

/// Returns the fewest runs that support a percentile: so many that at least one run lies above it. A median needs one.
pub fn seeds_for(percent: u32) -> usize {
    match percent {
        51..100 => 100_usize.div_ceil(100 - percent as usize),
        _ => 1,
    }
}

/// Returns the highest of the 99th, 95th, 90th and 50th percentile that a number of runs supports.
pub fn highest_percentile(seeds: usize) -> u32 {
    let is_supported = |percent: &u32| seeds >= seeds_for(*percent);
    [99, 95, 90].into_iter().find(is_supported).unwrap_or(50)
}

/// Returns the [highest percentile](highest_percentile) of the subject's first measure that all rows support.
pub fn shared_percentile(rows: &[Row]) -> u32 {
    let counts = rows.iter().map(|row| row.count(row.subject.measures()[0]));
    highest_percentile(counts.min().unwrap_or(0))
}
