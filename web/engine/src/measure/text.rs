//! The sentences about single runs and the invariants. The simulator's `Verdict` writes the answer.

use quorate_sim::measure::{Change, Row, Run, Subject};

use super::comparison::Comparison;
use crate::shared::format;

/// Names a row briefly: `at 400 ms`, or `with 3 nodes` if its label alone would be unclear.
fn place(comparison: &Comparison, row: usize) -> String {
    let label = comparison.label(row);
    let is_digit = |next: char| next.is_ascii_digit();
    if label.starts_with(is_digit) && !label.ends_with(is_digit) {
        format!("at {label}")
    } else {
        let change = Change::new(comparison.knob.path, &comparison.values[row]);
        format!("with {}", change.phrase())
    }
}

/// Describes a run, after the words `Seed N`.
pub(super) fn run(comparison: &Comparison, row: usize, result: &Row, run: &Run) -> String {
    let (place, subject) = (place(comparison, row), comparison.subject());
    if let Some(finding) = &run.overview.finding {
        return match &finding.cause {
            None => format!("{place} violated the invariant {}.", finding.invariant),
            Some(cause) => format!("{place} ended with an expected loss: {cause}."),
        };
    }
    if run.value().is_infinite() {
        return format!("{place} never recovered.");
    }
    if subject == Subject::Elections && run.value() <= 0.0 {
        return format!("{place} had no failover, because the leader kept its majority.");
    }
    let measure = subject.measures()[0];
    let value = measure.format(run.value());
    let (superlative, outcome) = match subject {
        Subject::Merges => ("slowest", format!("{value} until all replicas had an edit")),
        Subject::Tombstones => ("largest", format!("{value} tombstones on one replica")),
        Subject::Elections => (
            "slowest",
            format!("{value} from the fault to the next commit"),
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

/// Says whether the invariants held.
pub(super) fn note(rows: &[Row], is_complete: bool) -> String {
    let runs = || rows.iter().flat_map(Row::runs);
    let total = format::thousands(runs().count() as u64);
    let violations = runs().filter(|run| run.is_violated()).count();
    let stopped = runs().filter(|run| run.overview.finding.is_some()).count();
    match (violations, stopped) {
        (0, 0) if is_complete => format!("Every invariant held in all {total} runs."),
        (0, 0) => "Every invariant has held so far.".into(),
        (0, _) => format!("{stopped} of {total} runs ended with an expected loss."),
        _ => format!("{violations} of {total} runs violated an invariant."),
    }
}
