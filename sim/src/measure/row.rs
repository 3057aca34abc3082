//! The statistics of the runs for one value of a setting, and the comparison of such rows.

use super::measures::real;
use super::{Change, Measure, Run, Subject};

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

    /// Returns the lowest value that `percent` of the runs do not exceed, or `None` with fewer runs than [`seeds_for`]
    /// requires.
    pub fn percentile(&self, measure: Measure, percent: u32) -> Option<f64> {
        let runs = Some(&self.runs).filter(|runs| runs.len() >= seeds_for(percent))?;
        nearest_rank(runs, self.column(measure)?, percent)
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

    /// Returns the run with the highest value, and the lowest seed among equal ones.
    pub fn worst(&self, measure: Measure) -> Option<&Run> {
        let column = self.column(measure)?;
        // `max_by` returns the last maximum.
        let runs = self.runs.iter().rev();
        runs.max_by(|a, b| a.values[column].total_cmp(&b.values[column]))
    }

    /// Returns the number of runs that have an infinite value.
    pub fn unrecovered(&self) -> usize {
        let has_infinity = |run: &&Run| run.values.iter().any(|value| value.is_infinite());
        self.runs.iter().filter(has_infinity).count()
    }

    fn column(&self, measure: Measure) -> Option<usize> {
        let measures = self.subject.measures();
        measures.iter().position(|other| *other == measure)
    }

    /// Returns a percentile of the first measure in each half of the seeds.
    fn halves(&self, percent: u32) -> Option<Halves> {
        let (first, second) = self.runs.split_at(self.runs.len() / 2);
        let first = nearest_rank(first, 0, percent)?;
        let second = nearest_rank(second, 0, percent)?;
        Some(Halves {
            better: first.min(second),
            noise: (first - second).abs(),
        })
    }
}

/// A percentile in the two halves of a row's seeds.
struct Halves {
    /// The lower of the two values.
    better: f64,
    /// Their difference.
    noise: f64,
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

/// Returns the index of the row with the lowest [highest percentile](highest_percentile) of the first measure.
///
/// Returns `None` for a tie: unless it leads each other row by more than the noise in both, or leads even that row's
/// better half by more than its own noise. A row's noise is the difference of that percentile between the two halves of
/// its seeds.
pub fn best_row(rows: &[Row]) -> Option<usize> {
    let percent = highest_percentile(rows.iter().map(|row| row.runs.len()).min()?);
    let values = rows.iter().map(|row| nearest_rank(&row.runs, 0, percent));
    let values: Vec<f64> = values.collect::<Option<_>>()?;
    let best = (0..rows.len()).min_by(|&a, &b| values[a].total_cmp(&values[b]))?;
    for other in (0..rows.len()).filter(|&other| other != best) {
        let (own, others) = (rows[best].halves(percent)?, rows[other].halves(percent)?);
        let lead = values[other] - values[best];
        let exceeds_noise = lead > own.noise && lead > others.noise;
        // A row that is bad in one half and far worse in the other is noisy, but that does not make it a rival.
        let least_lead = others.better - values[best];
        let leads_both_halves = least_lead > own.noise || least_lead == f64::INFINITY;
        if !exceeds_noise && !leads_both_halves {
            return None;
        }
    }
    Some(best)
}

fn nearest_rank(runs: &[Run], column: usize, percent: u32) -> Option<f64> {
    let mut values: Vec<f64> = runs.iter().map(|run| run.values[column]).collect();
    values.sort_unstable_by(f64::total_cmp);
    let rank = (values.len() * percent.min(100) as usize).div_ceil(100);
    values.get(rank.saturating_sub(1)).copied()
}
