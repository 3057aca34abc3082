//! The sentences of the page: the answer, the line about a run, and the note on the invariants.

use quorate_sim::measure::{Row, Run, Subject, best_row};

use super::comparison::{Comparison, FAILURE, Failure, LOSS, VOTERS};
use crate::shared::format::{self, sentence};

/// What all runs of a comparison show.
#[derive(Debug)]
pub(super) struct Answer {
    pub headline: String,
    pub detail: String,
    /// The row with the lowest percentile.
    pub lowest: usize,
    /// Whether that row leads all others by more than the noise.
    pub is_clear: bool,
}

/// A comparison whose runs have all finished.
struct Finished<'a> {
    comparison: &'a Comparison,
    rows: &'a [Row],
}

pub(super) fn answer(comparison: &Comparison, rows: &[Row]) -> Answer {
    let finished = Finished { comparison, rows };
    let all: Vec<usize> = (0..rows.len()).collect();
    let lowest = highest(&all, |row| -finished.tail(row));
    let is_level = |row: &usize| {
        *row == lowest || best_row(&[rows[lowest].clone(), rows[*row].clone()]).is_none()
    };
    let tied: Vec<usize> = all.iter().copied().filter(is_level).collect();
    let recovers = finished.tail(lowest).is_finite();
    let (headline, detail) = if !recovers {
        finished.no_recovery()
    } else if tied.len() > 1 {
        finished.tie(&tied)
    } else {
        finished.winner(lowest)
    };
    Answer {
        headline: sentence(&headline),
        detail: sentence(&detail),
        lowest,
        is_clear: recovers && tied.len() == 1,
    }
}

/// The price of a row that has runs.
pub(super) fn price(row: &Row) -> f64 {
    row.typical(row.subject().price()).unwrap_or_default()
}

/// Returns the first of the rows with the highest key.
fn highest(rows: &[usize], key: impl Fn(usize) -> f64) -> usize {
    let rows = rows.iter().copied().rev();
    rows.max_by(|left, right| key(*left).total_cmp(&key(*right)))
        .unwrap_or_default()
}

impl Finished<'_> {
    fn tail(&self, row: usize) -> f64 {
        let measure = self.comparison.subject.measures()[0];
        self.rows[row]
            .percentile(measure, self.comparison.percentile())
            .unwrap_or_default()
    }

    fn tail_text(&self, row: usize) -> String {
        self.comparison.subject.measures()[0].format(self.tail(row))
    }

    fn price_text(&self, row: usize) -> String {
        self.comparison
            .subject
            .price()
            .format(price(&self.rows[row]))
    }

    fn winner(&self, best: usize) -> (String, String) {
        let headline = format!(
            "with {}, {}.",
            condition(self.comparison, best),
            self.claim(best)
        );
        let mut others: Vec<usize> = (0..self.rows.len()).filter(|row| *row != best).collect();
        if others.is_empty() {
            return (headline, format!("{}.", self.cost(best)));
        }
        // The contrast is the row whose price differs most. At equal prices, it is the worst row.
        let distance = |row: usize| (price(&self.rows[row]) - price(&self.rows[best])).abs();
        let widest = distance(highest(&others, distance));
        others.retain(|row| distance(*row).total_cmp(&widest).is_eq());
        let other = highest(&others, |row| self.tail(row));
        let (place, value) = (place(self.comparison, other), self.tail_text(other));
        if self.tail(other).is_infinite() {
            return (headline, format!("{place}, {}.", self.failures(other)));
        }
        let result = match self.comparison.subject {
            Subject::Merges | Subject::Elections => format!("they take up to {value}"),
            Subject::Tombstones => format!("it holds up to {value}"),
            Subject::Scaling => format!("it is up to {value}"),
        };
        let is_contrast =
            price(&self.rows[best]) > 0.0 && self.price_text(best) != self.price_text(other);
        let instead = is_contrast.then(|| format!(", against {}", self.price_text(best)));
        (
            headline,
            format!(
                "{place} {result}, and {}{}.",
                self.cost(other),
                instead.unwrap_or_default()
            ),
        )
    }

    fn tie(&self, tied: &[usize]) -> (String, String) {
        let labels: Vec<String> = tied.iter().map(|row| self.comparison.label(*row)).collect();
        let names = match labels.as_slice() {
            _ if labels.len() == self.rows.len() => format!("the {} values", labels.len()),
            [others @ .., last] => format!("{} and {last}", others.join(", ")),
            [] => String::new(),
        };
        // The claim must hold for each of them.
        let worst = highest(tied, |row| self.tail(row));
        let headline = format!("{names} tie: {}.", self.claim(worst));
        let costliest = highest(tied, |row| price(&self.rows[row]));
        let cheapest = highest(tied, |row| -price(&self.rows[row]));
        let detail = if self.price_text(costliest) == self.price_text(cheapest) {
            "their difference is within the noise between seeds, and their price is the same."
                .into()
        } else {
            let [high, low] = [costliest, cheapest].map(|row| place(self.comparison, row));
            format!(
                "{high} {}, against {} {low}.",
                self.cost(costliest),
                self.price_text(cheapest)
            )
        };
        (headline, detail)
    }

    fn no_recovery(&self) -> (String, String) {
        let share = 100 - self.comparison.percentile();
        let headline = format!("with each value, more than {share}% of the runs do not recover.");
        (
            headline,
            format!("{}, {}.", place(self.comparison, 0), self.failures(0)),
        )
    }

    fn failures(&self, row: usize) -> String {
        let runs = self.rows[row].runs();
        let count = runs.iter().filter(|run| run.value().is_infinite()).count();
        format!("{count} of {} runs do not recover", runs.len())
    }

    /// States a row's percentile.
    fn claim(&self, row: usize) -> String {
        let (percent, value) = (self.comparison.percentile(), self.tail_text(row));
        match self.comparison.subject {
            _ if self.tail(row).is_infinite() => {
                "too many runs do not recover to tell them apart".into()
            }
            Subject::Merges => format!("all replicas agree within {value} in {percent}% of runs"),
            Subject::Tombstones => {
                format!("a replica holds at most {value} tombstones in {percent}% of runs")
            }
            Subject::Elections => format!("{percent}% of failovers take at most {value}"),
            Subject::Scaling => {
                format!("{percent}% of spikes overload the service for at most {value}")
            }
        }
    }

    /// States a row's price.
    fn cost(&self, row: usize) -> String {
        let (price, text) = (price(&self.rows[row]), self.price_text(row));
        match self.comparison.subject {
            _ if price.is_infinite() => "the price is unknown".into(),
            Subject::Merges => format!("the replicas send {text}"),
            Subject::Tombstones => format!("the returning node receives {text}"),
            Subject::Elections if price <= 0.0 => "these runs replaced no healthy leader".into(),
            Subject::Elections => format!(
                "healthy leaders are replaced {}",
                text.replace(" an ", " times an ")
            ),
            Subject::Scaling => format!("the fleet uses {text} node-minutes"),
        }
    }
}

/// Names a row's value with its setting: `a timeout of 400 ms`.
fn condition(comparison: &Comparison, row: usize) -> String {
    let label = comparison.label(row);
    let plural = if label == "1" { "" } else { "s" };
    match comparison.knob.path {
        VOTERS => format!("{label} node{plural}"),
        LOSS => format!("{label} of messages lost"),
        FAILURE => format!("a {}", label.to_ascii_lowercase()),
        "/raft/election_timeout" => format!("a timeout of {label}"),
        "/raft/pre_vote" if comparison.values[row] == "true" => "pre-vote".into(),
        "/raft/pre_vote" => "no pre-vote".into(),
        "/sets/fanout" => format!("{label} peer{plural} in each round"),
        "/sets/prune/stability_threshold" => format!("pruning {}", label.to_ascii_lowercase()),
        "/actions/1/at" => format!("a return at {label}"),
        "/workload/replacements_per_second_milli" => format!("replacements at {label}"),
        "/autoscale/strategy" => format!("the {label} strategy"),
        "/autoscale/guards/bounds/min_nodes" => format!("at least {label} node{plural}"),
        _ => format!(
            "a {} of {label}",
            comparison.knob.title.to_ascii_lowercase()
        ),
    }
}

/// Names a row briefly: `at 400 ms`, or `with 3 nodes` if its label alone would be unclear.
fn place(comparison: &Comparison, row: usize) -> String {
    let label = comparison.label(row);
    let is_digit = |next: char| next.is_ascii_digit();
    if label.starts_with(is_digit) && !label.ends_with(is_digit) {
        format!("at {label}")
    } else {
        format!("with {}", condition(comparison, row))
    }
}

/// Describes a run, after the words `Seed N`.
pub(super) fn run(comparison: &Comparison, row: usize, result: &Row, run: &Run) -> String {
    let (place, subject) = (place(comparison, row), comparison.subject);
    if let Some(finding) = &run.overview.finding {
        return match &finding.cause {
            None => format!("{place} violated the invariant {}.", finding.invariant),
            Some(cause) => format!("{place} ended with an expected loss: {cause}."),
        };
    }
    if run.value().is_infinite() {
        return format!("{place} had not recovered when its run ended.");
    }
    let measure = subject.measures()[0];
    let value = measure.format(run.value());
    let (superlative, outcome) = match subject {
        Subject::Merges => ("slowest", format!("{value} until all replicas had an edit")),
        Subject::Tombstones => ("largest", format!("{value} tombstones on one replica")),
        Subject::Elections => (
            "slowest",
            format!("{value} from the crash to the next commit"),
        ),
        Subject::Scaling => ("worst", format!("{value} overloaded")),
    };
    let is_complete = result.runs().len() as u64 == comparison.runs;
    if is_complete
        && result
            .worst(measure)
            .is_some_and(|worst| worst.seed() == run.seed())
    {
        format!("was the {superlative} {place}: {outcome}.")
    } else {
        format!("{place}: {outcome}.")
    }
}

/// Counts the runs at the right edge of a row, with a line for each kind.
pub(super) fn edge(beyond: usize, never: usize) -> String {
    let line = |count: usize, what: &str| (count > 0).then(|| format!("{count} {what}"));
    let lines: Vec<String> = line(beyond, "beyond")
        .into_iter()
        .chain(line(never, "never"))
        .collect();
    lines.join(",\n")
}

/// Says what happens in each run, and whether the invariants held.
pub(super) fn note(comparison: &Comparison, rows: &[Row], is_complete: bool) -> String {
    let fault = match comparison.own {
        None if comparison.knob.path == FAILURE => {
            "In each run, the leader fails once. Only a killed process closes its connections."
        }
        None if comparison.failure == Some(Failure::Kill) => {
            "In each run, the leader is killed once, and its connections close."
        }
        None => comparison.subject.fault(),
        Some(_) => "Each run plays your scenario, and adds the question's fault if it is missing.",
    };
    let runs = || rows.iter().flat_map(Row::runs);
    let total = format::thousands(runs().count() as u64);
    let violations = runs().filter(|run| run.is_violated()).count();
    let stopped = runs().filter(|run| run.overview.finding.is_some()).count();
    let verdict = match (violations, stopped) {
        (0, 0) if is_complete => format!("Every invariant held in all {total} runs."),
        (0, 0) => "Every invariant has held so far.".into(),
        (0, _) => format!("{stopped} of {total} runs ended with an expected loss."),
        _ => format!("{violations} of {total} runs violated an invariant."),
    };
    let has_never = stopped == 0 && rows.iter().any(|row| row.unrecovered() > 0);
    let never = if has_never {
        " “Never” means not before the run ended."
    } else {
        ""
    };
    format!("{fault}{never} {verdict}")
}
