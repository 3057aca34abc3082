//! `quorate scale`: a recorded load against policies, side by side.

mod json;
mod options;
mod words;

pub(crate) use options::ScaleArguments;

use std::fs;
use std::path::Path;
use std::process::ExitCode;

use quorate_replay::cloud::hpa::NodeSize;
use quorate_replay::comparison::{Comparison, ComparisonOptions, Contender, Recording, compare};
use quorate_replay::load::{Opened, ReadReport, Refinement, Trace};
use quorate_replay::report::Report;
use quorate_replay::sweep::{Sweep, sweep};
use quorate_replay::{MEASURED, reads_metric, unmeasured};

use crate::failure::Failure;
use crate::policy::{self, Named};
use crate::progress::Progress;

/// What is said of a long comparison.
const TICKS: &str = "{bar:32} {percent:>3} %  {pos}/{len} {msg}, {eta} left";

/// Everything that came out.
struct Outcome<'a> {
    trace: &'a Trace,
    /// How it was read.
    opened: &'a Opened,
    /// What was met on the way.
    read: &'a ReadReport,
    refinement: Refinement,
    comparison: Comparison,
    sweep: Option<Sweep>,
}

/// Replays the trace under every policy, prints the scores and writes the reports.
pub(crate) fn run(arguments: &ScaleArguments) -> Result<ExitCode, Failure> {
    let contenders = contenders(arguments)?;
    let opened = arguments.reading.open(&arguments.trace)?;
    let trace = &opened.trace;
    let refinement = arguments.refinement();
    let recording = Recording::new(trace, refinement).map_err(Failure::Ticks)?;
    let comparison = compare_all(arguments, &recording, &contenders)?;
    note_mismatches(&comparison);
    let outcome = Outcome {
        trace,
        opened: &opened,
        read: &opened.report,
        refinement,
        comparison,
        sweep: search(arguments, &recording, &contenders)?,
    };
    write_reports(arguments, &outcome)?;
    if arguments.json {
        println!("{}", json::of(&outcome));
    } else {
        print!("{outcome}");
    }
    Ok(ExitCode::SUCCESS)
}

fn contenders(arguments: &ScaleArguments) -> Result<Vec<Contender>, Failure> {
    let mut contenders = Vec::new();
    for text in arguments.policies() {
        let Named {
            name,
            policy,
            notes,
            ..
        } = policy::find(text, NodeSize::default())?;
        for note in notes {
            eprintln!("note: {name}: {note}");
        }
        for metric in unmeasured(&policy) {
            eprintln!(
                "note: {name}: a replay does not provide the metric {metric}, so the policy treats it \
                 as unavailable; a replay provides {MEASURED}"
            );
        }
        contenders.push(Contender { name, policy });
    }
    Ok(contenders)
}

/// Warns about policies whose absolute numbers may not fit the scaled load.
fn note_mismatches(comparison: &Comparison) {
    let model = &comparison.model;
    let needed = comparison.demand.max.iter().copied().max().unwrap_or(0);
    let per_node = comparison.peak_milli / u64::from(model.peak_nodes).max(1);
    for run in &comparison.policies {
        let (name, max) = (&run.name, run.policy.bounds().max_nodes());
        if max < needed {
            eprintln!(
                "note: {name}: the policy's maximum is {max}, but the load is scaled to need {needed} \
                 nodes at its peak; set --peak-nodes to match your fleet"
            );
        }
        if ["requests", "concurrency"]
            .iter()
            .any(|metric| reads_metric(&run.policy, metric))
        {
            eprintln!(
                "note: {name}: a replay counts requests and concurrency per tick, and one node serves \
                 {}.{} requests in a tick of {} s; check that the policy's target fits",
                per_node / 1_000,
                per_node % 1_000 / 100,
                json::seconds(comparison.interval)
            );
        }
    }
}

fn compare_all(
    arguments: &ScaleArguments,
    recording: &Recording<'_>,
    contenders: &[Contender],
) -> Result<Comparison, Failure> {
    let options = ComparisonOptions {
        model: arguments.model()?,
        ..ComparisonOptions::default()
    };
    let progress = Progress::new(TICKS, "ticks");
    let mut comparison = compare(recording, contenders, options, |now| {
        progress.show(now.done, now.total);
    })
    .map_err(Failure::Comparison)?;
    if arguments.html.is_some() {
        let progress = Progress::new(TICKS, "policies explained");
        comparison
            .give_words(recording, |now| progress.show(now.done, now.total))
            .map_err(Failure::Comparison)?;
    }
    Ok(comparison)
}

/// The search that was asked for, around the first policy.
fn search(
    arguments: &ScaleArguments,
    recording: &Recording<'_>,
    contenders: &[Contender],
) -> Result<Option<Sweep>, Failure> {
    let (settings, [base, ..]) = (&arguments.sweep, contenders) else {
        return Ok(None);
    };
    if settings.is_empty() {
        return Ok(None);
    }
    let progress = Progress::new(TICKS, "sweep ticks");
    sweep(
        recording,
        &base.policy,
        settings,
        arguments.search()?,
        |now| progress.show(now.done, now.total),
    )
    .map(Some)
    .map_err(Failure::Sweep)
}

fn write_reports(arguments: &ScaleArguments, outcome: &Outcome<'_>) -> Result<(), Failure> {
    let report = Report {
        comparison: &outcome.comparison,
        sweep: outcome.sweep.as_ref(),
        command: &command_line(std::env::args().skip(1)),
    };
    if let Some(path) = &arguments.html {
        write(path, &report.to_html())?;
    }
    if let Some(path) = &arguments.svg {
        write(path, &report.to_svg())?;
    }
    if let (Some(path), Some(sweep)) = (&arguments.csv, &outcome.sweep) {
        write(path, &sweep.to_csv())?;
    }
    Ok(())
}

fn write(path: &Path, content: &str) -> Result<(), Failure> {
    fs::write(path, content).map_err(|error| Failure::Unwritable(path.into(), error))
}

/// The command as it can be typed again.
fn command_line(arguments: impl Iterator<Item = String>) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_./=,:".contains(c);
    let quoted = arguments.map(|argument| {
        if !argument.is_empty() && argument.chars().all(plain) {
            argument
        } else {
            format!("'{}'", argument.replace('\'', "'\\''"))
        }
    });
    std::iter::once("quorate".to_owned())
        .chain(quoted)
        .collect::<Vec<_>>()
        .join(" ")
}

#[cfg(test)]
mod tests {
    use super::command_line;

    #[test]
    fn a_command_can_be_typed_again() {
        let typed = ["scale", "a b.csv", "--series", "code=200", "it's"];
        assert_eq!(
            command_line(typed.map(str::to_owned).into_iter()),
            r"quorate scale 'a b.csv' --series code=200 'it'\''s'"
        );
    }
}
