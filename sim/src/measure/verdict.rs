//! What the rows of a comparison show, in words that the page and the command line share.
//!
//! A row is lower than another only if their confidence intervals do not overlap. [`Row::interval`] makes all intervals
//! of a comparison hold together, so the chance that any statement of a verdict is due to the seeds is at most 5%.

use super::row::TAIL;
use super::{Change, Interval, Measure, Row, Run};

/// The numbers of seeds that a verdict offers first.
const SEED_STEPS: [u64; 3] = [20, 200, 1_000];

/// The answer of a comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// How the rows differ in the median of the subject's first measure.
    pub outcome: Outcome,
    /// One sentence that states the outcome.
    pub headline: String,
    /// Sentences on the other rows, the tail, the other measures, and runs without a result.
    pub details: Vec<String>,
    /// A number of seeds that may tell the rows apart, if these cannot.
    pub more_seeds: Option<u64>,
}

/// How the rows of a comparison differ. Rows are named by their index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// There is nothing to compare.
    Single,
    /// This row is lower than all others. Several rows share that place only if all their values are the same.
    Better(Vec<usize>),
    /// These seeds cannot tell which of these rows is the lowest. Any other row is higher than one of them.
    CannotTell(Vec<usize>),
    /// Each seed gave the same value in all rows.
    NoEffect,
}

impl Outcome {
    /// Returns the outcome's name in JSON.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Single => "single",
            Self::Better(_) => "better",
            Self::CannotTell(_) => "cannot_tell",
            Self::NoEffect => "no_effect",
        }
    }
}

impl Verdict {
    /// Compares rows of the same subject and the same seeds.
    pub fn of(rows: &[Row]) -> Self {
        if rows.is_empty() || rows.iter().any(|row| row.runs().is_empty()) {
            return Self {
                outcome: Outcome::CannotTell((0..rows.len()).collect()),
                headline: "No seed has finished for every value.".into(),
                details: Vec::new(),
                more_seeds: None,
            };
        }
        let subject = rows[0].subject();
        let typical = |measure: &Measure| Ranking::of(rows, *measure, None);
        let rankings: Vec<Ranking<'_>> = subject.measures().iter().map(typical).collect();
        let (median, prices) = rankings.split_first().expect("a subject has measures");
        let mut verdict = match rows {
            [_] => median.single(),
            _ => median.verdict(),
        };
        if rows.len() > 1 {
            let tail = Ranking::of(rows, median.measure, Some(TAIL));
            verdict.add_other_results(median, &tail, prices);
        }
        verdict.details.extend(missing_results(rows));
        verdict
    }

    /// Returns the row that is lower than all others.
    pub fn best(&self) -> Option<usize> {
        match &self.outcome {
            Outcome::Better(rows) if rows.len() == 1 => Some(rows[0]),
            _ => None,
        }
    }

    fn add_other_results(&mut self, median: &Ranking, tail: &Ranking, prices: &[Ranking]) {
        // The tail is worth a sentence only if it differs from what the medians suggest.
        let tail = Some(tail).filter(|tail| tail.separates() && tail.lowest != median.lowest);
        let mut costs = Vec::new();
        for ranking in tail.into_iter().chain(prices) {
            self.details.push(ranking.sentence());
            if !median.lowest.iter().any(|row| ranking.lowest.contains(row)) {
                costs.push(ranking.title());
            }
        }
        let unrecovered = |row: &usize| median.rows[*row].unrecovered();
        let has_unrecovered = median.lowest.iter().any(|row| unrecovered(row) > 0);
        // A reader who stops at the headline must not take the row for the best in every respect.
        if matches!(self.outcome, Outcome::Better(_)) {
            let mut drawbacks = Vec::new();
            if !costs.is_empty() {
                drawbacks.push(format!("it is worse in its {}", listed(&costs)));
            }
            if has_unrecovered {
                drawbacks.push("not all of its runs recover".into());
            }
            if !drawbacks.is_empty() {
                self.headline = format!("{} But {}.", self.headline, listed(&drawbacks));
            }
        }
    }
}

/// The rows, judged by one statistic of one measure.
struct Ranking<'a> {
    rows: &'a [Row],
    measure: Measure,
    /// The percentile, or `None` for the typical value.
    percent: Option<u32>,
    values: Vec<f64>,
    intervals: Vec<Option<Interval>>,
    /// The rows that no other row is lower than. There is at least one.
    lowest: Vec<usize>,
    higher: Vec<usize>,
}

impl<'a> Ranking<'a> {
    fn of(rows: &'a [Row], measure: Measure, percent: Option<u32>) -> Self {
        let estimate = |row: &Row| {
            let (value, interval) = match percent {
                None => (row.typical(measure), row.interval(measure, rows.len())),
                Some(percent) => (
                    row.percentile(measure, percent),
                    row.percentile_interval(measure, percent, rows.len()),
                ),
            };
            (value.unwrap_or_default(), interval)
        };
        let (values, intervals): (Vec<f64>, Vec<Option<Interval>>) =
            rows.iter().map(estimate).unzip();
        // A difference that the figures do not show is too small to decide anything.
        let is_lower = |a: usize, b: usize| {
            (intervals[a].zip(intervals[b])).is_some_and(|(a, b)| a.high < b.low)
                && measure.format(values[a]) != measure.format(values[b])
        };
        let all = || 0..rows.len();
        let (higher, lowest) = all().partition(|&row| all().any(|other| is_lower(other, row)));
        Self {
            rows,
            measure,
            percent,
            values,
            intervals,
            lowest,
            higher,
        }
    }

    fn separates(&self) -> bool {
        !self.higher.is_empty()
    }

    /// Returns whether each seed gave the same value in all of the lowest rows.
    fn are_lowest_identical(&self) -> bool {
        let values = |row: usize| self.rows[row].values(self.measure).collect::<Vec<f64>>();
        (self.lowest.iter()).all(|&row| values(row) == values(self.lowest[0]))
    }

    fn single(&self) -> Verdict {
        let interval = self.intervals[0].map(|interval| {
            let range = self.measure.format_interval(interval);
            format!("Its confidence interval is {range}.")
        });
        let headline = if self.values[0].is_infinite() {
            "Most runs never recover.".into()
        } else {
            format!("The {} is {}.", self.title(), self.figure(0))
        };
        Verdict {
            outcome: Outcome::Single,
            headline,
            details: interval.into_iter().collect(),
            more_seeds: None,
        }
    }

    fn verdict(&self) -> Verdict {
        let (title, names) = (self.title(), self.names(&self.lowest));
        let figure = self.figure(self.lowest[0]);
        let seeds = self.rows.iter().map(|row| row.runs().len() as u64).min();
        let seeds = seeds.unwrap_or_default();
        let (mut details, mut more_seeds) = (Vec::new(), None);
        let (outcome, mut headline) = if !self.are_lowest_identical() {
            let step = SEED_STEPS.into_iter().find(|step| *step > seeds);
            more_seeds = Some(step.unwrap_or(seeds.saturating_mul(5)));
            details.push(format!("It is {}.", self.figures(&self.lowest)));
            details.extend(self.largest_difference());
            let headline = format!("These seeds cannot tell {names} apart in their {title}.");
            (Outcome::CannotTell(self.lowest.clone()), headline)
        } else if self.separates() {
            let headline = format!("The {title} is lowest with {names}: {figure}.");
            (Outcome::Better(self.lowest.clone()), headline)
        } else {
            details.push("Each seed gave the same result with every value.".into());
            let headline = format!("This setting had no effect on the {title}, which is {figure}.");
            (Outcome::NoEffect, headline)
        };
        if self.separates() {
            details.push(format!("It is higher at {}.", self.figures(&self.higher)));
        }
        if self.values.iter().all(|value| value.is_infinite()) {
            headline = "With every value, most runs never recover.".into();
            (details, more_seeds) = (Vec::new(), None);
        }
        Verdict {
            outcome,
            headline,
            details,
            more_seeds,
        }
    }

    /// Says how far apart the lowest rows can be, which tells close rows from too few seeds.
    fn largest_difference(&self) -> Option<String> {
        let (mut low, mut high) = (f64::INFINITY, 0.0_f64);
        for &row in &self.lowest {
            let interval = self.intervals[row]?;
            (low, high) = (low.min(interval.low), high.max(interval.high));
        }
        let difference = Some(high - low).filter(|it| it.is_finite() && *it > 0.0)?;
        let difference = self.measure.format(difference);
        Some(format!("They differ by at most {difference}."))
    }

    /// States the result for a statistic that does not decide the outcome.
    fn sentence(&self) -> String {
        let title = self.title();
        if self.separates() {
            let [lowest, higher] = [&self.lowest, &self.higher].map(|rows| self.figures(rows));
            format!("The {title} is lowest at {lowest}. It is higher at {higher}.")
        } else if self.are_lowest_identical() {
            format!("The {title} is {} with every value.", self.figure(0))
        } else {
            format!("These seeds cannot tell the values apart in the {title}.")
        }
    }

    fn title(&self) -> String {
        let noun = self.measure.noun();
        match self.percent {
            Some(percent) => format!("{percent}th percentile of the {noun}"),
            None if self.measure == self.rows[0].subject().measures()[0] => {
                format!("median {noun}")
            }
            None => noun.into(),
        }
    }

    fn figure(&self, row: usize) -> String {
        self.measure.format(self.values[row])
    }

    /// Lists rows with their values: `566 ms with 3 nodes and 713 ms with 5 nodes`.
    fn figures(&self, rows: &[usize]) -> String {
        let figure = |&row: &usize| format!("{} with {}", self.figure(row), name(&self.rows[row]));
        listed(&rows.iter().map(figure).collect::<Vec<_>>())
    }

    fn names(&self, rows: &[usize]) -> String {
        let names = rows.iter().map(|&row| name(&self.rows[row]));
        listed(&names.collect::<Vec<_>>())
    }
}

/// Counts the runs that have no ordinary value, in a sentence for each cause.
fn missing_results(rows: &[Row]) -> Vec<String> {
    let sentence = |counts: &dyn Fn(&Run) -> bool, start: &str, end: &str| {
        let share = |row: &Row| {
            let count = row.runs().iter().filter(|run| counts(run)).count();
            let share = format!("{count} of {} runs", row.runs().len());
            (count > 0).then(|| match row.changes() {
                [] => share,
                _ => format!("{share} with {}", name(row)),
            })
        };
        let shares: Vec<String> = rows.iter().filter_map(share).collect();
        (!shares.is_empty()).then(|| format!("{start} in {}.{end}", listed(&shares)))
    };
    let is_stopped = |run: &Run| run.overview.finding.is_some();
    let is_failover = rows[0].subject().measures()[0] == Measure::Failover;
    let sentences = [
        sentence(&is_stopped, "An invariant broke", " They count as “never”."),
        sentence(
            &|run| !is_stopped(run) && run.is_unrecovered(),
            "The cluster never recovered",
            "",
        ),
        sentence(
            &|run| is_failover && run.value() <= 0.0,
            "The leader kept its majority",
            " Those runs have no failover, and count only if no run of their row has one.",
        ),
    ];
    sentences.into_iter().flatten().collect()
}

fn name(row: &Row) -> String {
    Change::phrase_all(row.changes())
}

/// Joins items as in `a, b and c`.
pub(super) fn listed(items: &[String]) -> String {
    match items {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    }
}
