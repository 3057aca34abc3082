//! `quorate scale` and `quorate advise`: a recorded load against autoscaling policies.

mod advice;
mod json;
mod namespace;
mod options;
mod overview;
mod sensors;
mod study;
mod table;
mod words;

pub(crate) use advice::advise;
pub(crate) use options::{AdviseArguments, ScaleArguments};

use std::fs;
use std::path::Path;
use std::process::ExitCode;

use quorate::autoscale::Strategy;
use quorate_advisor::comparison::{Comparison, ComparisonOptions, compare};
use quorate_advisor::report::Report;
use quorate_advisor::study::{Findings, Warning, WarningKind};
use quorate_advisor::sweep::{Sweep, sweep};

use self::options::StudyArguments;
use self::study::Prepared;
use crate::failure::Failure;
use crate::progress::Progress;

/// The progress bar of a long replay.
const TICKS: &str = "{bar:32} {percent:>3} %  {pos}/{len} {msg}, {eta} left";

/// The results of either command.
struct Outcome<'a> {
    prepared: &'a Prepared,
    findings: Findings,
    comparison: Comparison,
    sweep: Option<Sweep>,
}

/// Replays the trace under every policy, prints the scores and writes the reports.
pub(crate) fn run(arguments: &ScaleArguments) -> Result<ExitCode, Failure> {
    let common = &arguments.study;
    let subjects = match &common.policy[..] {
        [] => study::subjects(&Strategy::KINDS)?,
        named => study::subjects(named)?,
    };
    let own = subjects.iter().find(|it| it.manifest.is_some());
    let prepared = Prepared::new(
        common,
        &arguments.trace,
        &subjects,
        own.map(|it| &it.policy),
    )?;
    if prepared.study.contenders().is_empty() || !arguments.sweep.is_empty() {
        prepared.require_first()?;
    }
    let mut findings = prepared.study.findings().clone();
    if prepared.is_relative {
        let text = "The load may be CPU usage, but its unit or the CPU request is unknown. It is replayed as requests, \
                    by default relative to its peak.";
        findings
            .warnings
            .push(Warning::new(WarningKind::UnknownUnit, text.to_owned()));
    }
    let outcome = Outcome {
        prepared: &prepared,
        findings,
        comparison: compare_all(common, &prepared)?,
        sweep: search(arguments, &prepared)?,
    };
    if let Some(path) = &arguments.svg {
        write(
            path,
            &outcome
                .report(&command_line(std::env::args().skip(1)))
                .to_svg(),
        )?;
    }
    if let (Some(path), Some(sweep)) = (&arguments.csv, &outcome.sweep) {
        write(path, &sweep.to_csv())?;
    }
    outcome.publish(common, &outcome)
}

impl Outcome<'_> {
    fn report<'a>(&'a self, command: &'a str) -> Report<'a> {
        Report {
            comparison: &self.comparison,
            sweep: self.sweep.as_ref(),
            command,
        }
    }

    /// Writes the HTML report, and prints the JSON or `text`.
    fn publish(
        &self,
        arguments: &StudyArguments,
        text: &dyn std::fmt::Display,
    ) -> Result<ExitCode, Failure> {
        if let Some(path) = &arguments.html {
            let command = command_line(std::env::args().skip(1));
            write(path, &self.report(&command).to_html(Some(&self.findings)))?;
        }
        if arguments.json {
            println!("{}", json::of(self));
        } else {
            print!("{text}");
        }
        Ok(ExitCode::SUCCESS)
    }
}

fn compare_all(arguments: &StudyArguments, prepared: &Prepared) -> Result<Comparison, Failure> {
    let (study, recording) = (&prepared.study, prepared.recording()?);
    let options = ComparisonOptions {
        model: study.model(),
        ..ComparisonOptions::default()
    };
    let progress = Progress::new(TICKS, "ticks");
    let mut comparison = compare(&recording, &study.contenders(), options, |now| {
        progress.show(now.done, now.total);
    })
    .map_err(Failure::Comparison)?;
    if arguments.html.is_some() {
        let progress = Progress::new(TICKS, "policies explained");
        comparison
            .add_explanations(&recording, |now| progress.show(now.done, now.total))
            .map_err(Failure::Comparison)?;
    }
    Ok(comparison)
}

/// The sweep that was asked for, around the first policy.
fn search(arguments: &ScaleArguments, prepared: &Prepared) -> Result<Option<Sweep>, Failure> {
    let contenders = prepared.study.contenders();
    let (settings @ [_, ..], [base, ..]) = (&arguments.sweep[..], &contenders[..]) else {
        return Ok(None);
    };
    let progress = Progress::new(TICKS, "sweep ticks");
    sweep(
        &prepared.recording()?,
        &base.policy,
        settings,
        arguments.search(prepared.study.model()),
        |now| progress.show(now.done, now.total),
    )
    .map(Some)
    .map_err(Failure::Sweep)
}

fn write(path: &Path, content: &str) -> Result<(), Failure> {
    fs::write(path, content).map_err(|error| Failure::Unwritable(path.into(), error))
}

/// The command as it can be typed again.
fn command_line(arguments: impl Iterator<Item = String>) -> String {
    let words: Vec<_> = std::iter::once("quorate".to_owned())
        .chain(arguments)
        .collect();
    shlex::try_join(words.iter().map(String::as_str)).expect("an argument has no NUL")
}

#[cfg(test)]
mod tests {
    use super::command_line;

    #[test]
    fn a_command_can_be_typed_again() {
        let typed = ["scale", "a b.csv", "--series", "code=200", "it's"];
        assert_eq!(
            command_line(typed.map(str::to_owned).into_iter()),
            r#"quorate scale 'a b.csv' --series 'code=200' "it's""#
        );
    }
}
