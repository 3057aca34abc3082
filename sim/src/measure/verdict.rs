//! What the rows of a comparison show, in words that the page and the command line share.
//!
//! A row is lower than another only if their confidence intervals do not overlap. [`Row::interval`] makes all intervals
//! of a comparison hold together, so the chance that any statement of a verdict is due to the seeds is at most 5%.

use super::row::TAIL;
use super::units::listed;
use super::{Change, Interval, Measure, Row, Run, knobs, shared_percentile};

/// The numbers of seeds that a verdict offers first.
const SEED_STEPS: [u64; 3] = [20, 200, 1_000];
/// The share of a value up to which a difference does not matter.
const NEGLIGIBLE: f64 = 0.02;

/// The answer of a comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// How the rows differ in the median of the subject's first measure.
    pub outcome: Outcome,
    /// The outcome, and every clear difference in another measure.
    pub headline: String,
    /// Sentences on the other rows, the tail, the other measures, and runs without a result.
    pub details: Vec<String>,
    /// A number of seeds that may tell the rows apart, if these cannot.
    pub more_seeds: Option<u64>,
    /// The length of the headline's first sentence, in bytes. A region's name may have a period in it.
    first_sentence: usize,
}

/// How the rows of a comparison differ. Rows are named by their index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// There is nothing to compare.
    Single,
    /// This row is lower than all others. Several rows share that place only if they differ by at most 2%.
    Better(Vec<usize>),
    /// These seeds cannot tell which of these rows is the lowest. Any other row is higher than one of them.
    CannotTell(Vec<usize>),
    /// Each seed gave the same value in all rows, or the intervals show that the rows differ by at most 2%.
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
            let outcome = Outcome::CannotTell((0..rows.len()).collect());
            return Self::new(
                outcome,
                "Some values have no finished run.".into(),
                Vec::new(),
            );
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
        verdict.add_cut_off_overloads(rows);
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

    /// Returns the first sentence of the headline, and the others, which qualify it.
    pub fn split_headline(&self) -> (&str, &str) {
        let parts = self.headline.split_at_checked(self.first_sentence);
        parts.map_or((&self.headline, ""), |(first, others)| {
            (first, others.trim_start())
        })
    }

    fn new(outcome: Outcome, sentence: String, details: Vec<String>) -> Self {
        Self {
            outcome,
            first_sentence: sentence.len(),
            headline: sentence,
            details,
            more_seeds: None,
        }
    }

    /// Says in which runs the fleet never caught up. That is part of the headline if it decides a median.
    fn add_cut_off_overloads(&mut self, rows: &[Row]) {
        let Some(shares) = shares(rows, &|run| run.never_caught_up) else {
            return;
        };
        let sentence = format!(
            "The fleet never caught up in {shares}: the overload ended only when the load fell."
        );
        if rows.iter().any(Row::is_cut_off) {
            self.headline = format!("{} {sentence}", self.headline);
        } else {
            self.details.push(sentence);
        }
    }

    fn add_other_results(&mut self, median: &Ranking, tail: &Ranking, prices: &[Ranking]) {
        // The tail is worth a sentence only if it differs from what the medians suggest.
        let is_known = shared_percentile(median.rows) >= TAIL;
        let tail =
            Some(tail).filter(|tail| is_known && tail.separates() && tail.lowest != median.lowest);
        let is_better = matches!(self.outcome, Outcome::Better(_));
        let (mut costs, mut contrasts) = (Vec::new(), Vec::new());
        for ranking in tail.into_iter().chain(prices) {
            self.details.push(ranking.sentence());
            if is_better && !median.lowest.iter().any(|row| ranking.lowest.contains(row)) {
                costs.push(ranking.title());
            } else if ranking.percent.is_none() || !median.separates() {
                contrasts.extend(ranking.contrast());
            }
        }
        // A reader who stops at the headline must not take a row for the best in every respect.
        let mut drawbacks = Vec::new();
        if !costs.is_empty() {
            drawbacks.push(format!("it is worse in its {}", listed(&costs)));
        }
        if is_better && (median.lowest.iter()).any(|row| median.rows[*row].unrecovered() > 0) {
            drawbacks.push("not all of its runs recover".into());
        }
        let mut sentences = vec![std::mem::take(&mut self.headline)];
        sentences.extend((!drawbacks.is_empty()).then(|| format!("But {}.", listed(&drawbacks))));
        if matches!(self.outcome, Outcome::CannotTell(_)) {
            // What the runs do show comes before what they do not.
            sentences.splice(..0, median.contrast().into_iter().chain(contrasts));
        } else {
            // Nobody chooses a fault, so the worst one matters more than the mildest.
            let is_fault = |it: &Change| it.path == knobs::FAULT.path || it.path.ends_with("/do");
            if median.rows[0].changes().iter().any(is_fault) {
                sentences.splice(..0, median.contrast());
            }
            sentences.extend(contrasts);
        }
        self.first_sentence = sentences[0].len();
        self.headline = sentences.join(" ");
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
    /// The rows that no other row is higher than. It is empty if one of the lowest rows could be among them.
    highest: Vec<usize>,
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
            let pair = intervals[a].zip(intervals[b]);
            pair.is_some_and(|(a, b)| a.high < b.low && !is_negligible(a.low, b.high))
                && measure.format(values[a]) != measure.format(values[b])
        };
        let all = || 0..rows.len();
        let (higher, lowest): (Vec<usize>, Vec<usize>) =
            all().partition(|&row| all().any(|other| is_lower(other, row)));
        let is_highest = |&row: &usize| !all().any(|other| is_lower(row, other));
        let mut highest: Vec<usize> = all().filter(is_highest).collect();
        if highest.iter().any(|row| lowest.contains(row)) {
            highest.clear();
        }
        Self {
            rows,
            measure,
            percent,
            values,
            intervals,
            lowest,
            higher,
            highest,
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

    /// Returns the figure that the lowest rows share, if they differ by nothing that matters.
    fn shared_figure(&self) -> Option<String> {
        let figure = self.figure(self.lowest[0]);
        if self.are_lowest_identical() {
            return Some(figure);
        }
        self.span().filter(|it| is_negligible(it.low, it.high))?;
        let is_exact = self.lowest.iter().all(|&row| self.figure(row) == figure);
        Some(if is_exact {
            figure
        } else {
            format!("about {figure}")
        })
    }

    /// Returns the range that holds the intervals of all the lowest rows.
    fn span(&self) -> Option<Interval> {
        let (mut low, mut high) = (f64::INFINITY, 0.0_f64);
        for &row in &self.lowest {
            let interval = self.intervals[row]?;
            (low, high) = (low.min(interval.low), high.max(interval.high));
        }
        Some(Interval { low, high })
    }

    /// Says why there is no time to state, if no row has a failover, or every row typically does not recover.
    fn without_figure(&self) -> Option<String> {
        if self.measure == Measure::Failover && self.rows.iter().all(Row::lacks_failover) {
            return Some("No run had a failover, because the leader kept its majority.".into());
        }
        let is_total = (self.rows.iter()).all(|row| row.values(self.measure).all(f64::is_infinite));
        let share = if is_total { "every run" } else { "most runs" };
        let scope = if self.rows.len() > 1 {
            " with every value"
        } else {
            ""
        };
        let is_typical = self.values.iter().all(|value| value.is_infinite());
        is_typical.then(|| format!("In {share}{scope}, the cluster never recovers."))
    }

    fn single(&self) -> Verdict {
        let (title, reason) = (self.title(), self.without_figure());
        let interval = self.intervals[0].filter(|_| reason.is_none());
        let interval = interval.map(|interval| {
            let range = self.measure.format_interval(interval);
            format!("The confidence interval of the {title} is {range}.")
        });
        let headline = reason.unwrap_or_else(|| format!("The {title} is {}.", self.figure(0)));
        Verdict::new(Outcome::Single, headline, interval.into_iter().collect())
    }

    fn verdict(&self) -> Verdict {
        let (title, names) = (self.title(), self.names(&self.lowest));
        let seeds = self.rows.iter().map(|row| row.runs().len() as u64).min();
        let seeds = seeds.unwrap_or_default();
        let (mut details, mut more_seeds) = (Vec::new(), None);
        let (outcome, mut headline) = match self.shared_figure() {
            None => {
                let step = SEED_STEPS.into_iter().find(|step| *step > seeds);
                more_seeds = Some(step.unwrap_or(seeds.saturating_mul(5)));
                details.push(self.close_figures());
                let headline = format!("These runs cannot tell {names} apart in their {title}.");
                (Outcome::CannotTell(self.lowest.clone()), headline)
            }
            Some(figure) if self.separates() => {
                let headline = format!("The {title} is lowest with {names}: {figure}.");
                (Outcome::Better(self.lowest.clone()), headline)
            }
            // Such rows are equal because they have the same load. Under a longer one, they could differ by any amount.
            Some(figure) if self.rows.iter().any(Row::is_cut_off) => {
                details.push("To compare these values, measure a longer rise of the load.".into());
                let headline = format!(
                    "These runs cannot tell the values apart in their {title}, which is {figure}."
                );
                (Outcome::CannotTell(self.lowest.clone()), headline)
            }
            Some(figure) => {
                let effect = if self.are_lowest_identical() {
                    let noun = self.measure.noun();
                    details.push(format!(
                        "Run by run, the {noun} is the same with every value."
                    ));
                    "no effect"
                } else {
                    details.push(self.close_figures());
                    "no noticeable effect"
                };
                let headline =
                    format!("This setting had {effect} on the {title}, which is {figure}.");
                (Outcome::NoEffect, headline)
            }
        };
        if self.separates() {
            details.push(format!("The {title} is {}.", self.rise()));
        }
        if let Some(sentence) = self.without_figure() {
            (headline, details, more_seeds) = (sentence, Vec::new(), None);
        }
        Verdict {
            more_seeds,
            ..Verdict::new(outcome, headline, details)
        }
    }

    /// States the lowest rows and how far apart they can be, which tells close rows from too few seeds.
    fn close_figures(&self) -> String {
        let difference = self.span().map(|it| it.high - it.low);
        let difference = difference.filter(|it| it.is_finite() && *it > 0.0);
        let bound = difference.map_or_default(|difference| {
            format!(
                ", a difference of at most {}",
                self.measure.format(difference)
            )
        });
        format!(
            "The {} is {}{bound}.",
            self.title(),
            self.figures(&self.lowest)
        )
    }

    /// Lists the higher rows, with the worst last: `higher at 2 s with 5 nodes, and highest at 3 s with 7 nodes`.
    fn rise(&self) -> String {
        let infinite = self.infinite();
        let finite = self.higher.iter().filter(|row| !infinite.contains(row));
        let (highest, between): (Vec<usize>, Vec<usize>) =
            finite.partition(|row| infinite.is_empty() && self.highest.contains(row));
        let groups = [("higher", &between), ("highest", &highest)].into_iter();
        let mut clauses: Vec<String> = (groups.filter(|(_, rows)| !rows.is_empty()))
            .map(|(word, rows)| format!("{word} at {}", self.figures(rows)))
            .collect();
        if !infinite.is_empty() {
            clauses.push(format!("infinite with {}", self.names(&infinite)));
        }
        clauses.join(", and ")
    }

    /// Returns the higher rows whose value is that of a run which never recovers.
    fn infinite(&self) -> Vec<usize> {
        let higher = self.higher.iter().copied();
        higher
            .filter(|row| self.values[*row].is_infinite())
            .collect()
    }

    /// States a clear difference briefly, for the headline.
    fn contrast(&self) -> Option<String> {
        let infinite = self.infinite();
        if !infinite.is_empty() {
            let (title, names) = (self.title(), self.names(&infinite));
            let low = self.figure(self.sorted(&self.lowest)[0]);
            return Some(format!(
                "The {title} is infinite with {names}, against {low}."
            ));
        }
        let (word, rows) = match self.highest.as_slice() {
            [] => ("higher", self.sorted(&self.higher)),
            highest => ("highest", self.sorted(highest)),
        };
        let [high, low] = [*rows.last()?, self.sorted(&self.lowest)[0]].map(|row| self.figure(row));
        let bound = if self.figure(rows[0]) == high {
            ""
        } else {
            "up to "
        };
        let (title, names) = (self.title(), self.names(&rows));
        Some(format!(
            "The {title} is {word} with {names}: {bound}{high}, against {low}."
        ))
    }

    /// States the result for a statistic that does not decide the outcome.
    fn sentence(&self) -> String {
        let (title, lowest) = (self.title(), self.figures(&self.lowest));
        if self.separates() {
            format!("The {title} is lowest at {lowest}, but {}.", self.rise())
        } else if let Some(figure) = self.shared_figure() {
            format!("The {title} is {figure} with every value.")
        } else {
            format!("These runs cannot tell the values apart in the {title}, which is {lowest}.")
        }
    }

    fn sorted(&self, rows: &[usize]) -> Vec<usize> {
        let mut rows = rows.to_vec();
        rows.sort_by(|&a, &b| self.values[a].total_cmp(&self.values[b]));
        rows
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
        // A table has “never” for this, which does not fit into a sentence.
        if self.values[row].is_infinite() {
            return "infinite".into();
        }
        self.rows[row].format(self.measure, self.values[row])
    }

    /// Lists rows with their values, from the lowest: `566 ms with 3 nodes and 713 ms with 5 nodes`.
    fn figures(&self, rows: &[usize]) -> String {
        let figure = |&row: &usize| format!("{} with {}", self.figure(row), name(&self.rows[row]));
        listed(&self.sorted(rows).iter().map(figure).collect::<Vec<_>>())
    }

    fn names(&self, rows: &[usize]) -> String {
        let names = rows.iter().map(|&row| name(&self.rows[row]));
        listed(&names.collect::<Vec<_>>())
    }
}

fn is_negligible(low: f64, high: f64) -> bool {
    high - low <= NEGLIGIBLE * low
}

/// Counts the runs that have no ordinary value, in a sentence for each cause.
fn missing_results(rows: &[Row]) -> Vec<String> {
    let sentence = |counts: &dyn Fn(&Run) -> bool, start: &str, end: &str| {
        shares(rows, counts).map(|shares| format!("{start} in {shares}.{end}"))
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
            " Those runs have no failover, so the failover time leaves them out.",
        ),
    ];
    sentences.into_iter().flatten().collect()
}

/// Lists how many runs of each row count, if any does: `3 of 200 runs with 5 nodes`.
fn shares(rows: &[Row], counts: &dyn Fn(&Run) -> bool) -> Option<String> {
    let share = |row: &Row| {
        let count = row.runs().iter().filter(|run| counts(run)).count();
        let share = format!("{count} of {} runs", row.runs().len());
        (count > 0).then(|| match row.changes() {
            [] => share,
            _ => format!("{share} with {}", name(row)),
        })
    };
    let shares: Vec<String> = rows.iter().filter_map(share).collect();
    (!shares.is_empty()).then(|| listed(&shares))
}

fn name(row: &Row) -> String {
    Change::phrase_all(row.changes())
}
