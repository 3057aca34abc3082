//! Reports what every run records, whatever its question: violations, the time without a leader, and convergence.

use quorate::Micros;
use quorate_sim::observer::Invariant;
use quorate_sim::seeds::{Failures, Statistic, Summary};
use serde_json::{Value, json};

use super::Case;
use crate::output::count;
use crate::summary::seconds;

/// Prints the violations, and then the expected losses.
pub(super) fn print_findings(cases: &[Case]) {
    if findings(cases, Summary::violations).is_empty() {
        println!("violations    none");
    }
    for select in [Summary::violations, Summary::expected_losses] {
        for (case, failures) in findings(cases, select) {
            print_failures(case, &failures);
        }
    }
}

/// Prints the time without a leader, and the time to converge.
pub(super) fn print_times(case: &Case) {
    if let Some(time) = case.summary.time_without_leader() {
        print_statistic("no leader", "in total per run", case, time);
    }
    if let Some(time) = case.summary.time_to_converge() {
        let meaning = "for the longest period per run with differing sets";
        print_statistic("convergence", meaning, case, time);
    }
}

/// Returns the JSON fields. With several cases, each time is that of the case with the worst run.
pub(super) fn fields(cases: &[Case]) -> [(&'static str, Value); 4] {
    let list = |select| {
        let all = findings(cases, select).into_iter();
        all.map(|(case, failures)| failures_json(case, &failures))
            .collect()
    };
    let worst = |select: fn(&Summary) -> Option<Statistic>| {
        let times = (cases.iter()).filter_map(|case| Some((case, select(&case.summary)?)));
        let worst = times.max_by_key(|(_, time)| time.worst);
        worst.map_or(Value::Null, |(case, time)| statistic_json(case, time))
    };
    [
        ("violations", list(Summary::violations)),
        ("expected_losses", list(Summary::expected_losses)),
        ("time_without_leader", worst(Summary::time_without_leader)),
        ("time_to_converge", worst(Summary::time_to_converge)),
    ]
}

fn findings(cases: &[Case], select: fn(&Summary) -> Vec<Failures>) -> Vec<(&Case, Failures)> {
    let mut all = Vec::new();
    for case in cases {
        all.extend(
            select(&case.summary)
                .into_iter()
                .map(|failures| (case, failures)),
        );
    }
    all
}

fn print_failures(case: &Case, failures: &Failures) {
    let Failures { seed, finding, .. } = failures;
    let (invariant, at) = (Invariant::title_of(finding.invariant), finding.at);
    let heading = if finding.cause.is_some() {
        "expected loss"
    } else {
        "VIOLATION"
    };
    println!(
        "{heading:<13} {invariant}, in {}",
        count(failures.count, "seed")
    );
    println!("              seed {seed} at {at} s: {}", finding.witness);
    if let Some(cause) = &finding.cause {
        println!("              cause: {cause}");
    }
    println!("              {}", case.command(*seed, Some(at)));
}

fn print_statistic(heading: &str, meaning: &str, case: &Case, time: Statistic) {
    let Statistic {
        median,
        worst,
        seed,
        period,
        ..
    } = time;
    println!("{heading:<13} median {median} s, worst {worst} s ({meaning})");
    if worst > Micros::ZERO {
        let (from, to) = (period.from, period.to);
        let ending = if period.is_unfinished {
            ", when the run ended"
        } else {
            ""
        };
        println!("              seed {seed}, longest from {from} s to {to} s{ending}");
        println!(
            "              {}",
            case.command(seed, Some(period.last_event))
        );
    }
}

fn failures_json(case: &Case, failures: &Failures) -> Value {
    let Failures { seed, finding, .. } = failures;
    json!({
        "invariant": finding.invariant,
        "count": failures.count,
        "seed": seed,
        "at_s": seconds(finding.at),
        "witness": finding.witness,
        "cause": finding.cause,
        "command": case.command(*seed, Some(finding.at)),
    })
}

fn statistic_json(case: &Case, time: Statistic) -> Value {
    let Statistic { seed, period, .. } = time;
    json!({
        "median_s": seconds(time.median),
        "worst_s": seconds(time.worst),
        "seed": seed,
        "from_s": seconds(period.from),
        "to_s": seconds(period.to),
        "is_unfinished": period.is_unfinished,
        "command": case.command(seed, Some(period.last_event)),
    })
}
