//! One combination of the swept values: its scenario, its results, and the command that repeats one of its runs.

use std::env;

use quorate::Micros;
use quorate_sim::measure::{Change, Prepared, Row};
use quorate_sim::seeds::Summary;

use super::Outcome;

/// The options with a value that the command for one run leaves out or replaces.
const MANY_RUNS: [&str; 6] = ["--seeds", "--jobs", "--seed", "--sweep", "--limit", "--csv"];

/// A scenario, and its runs so far.
pub(super) struct Case {
    pub(super) prepared: Prepared,
    /// The values that distinguish this case.
    pub(super) swept: Vec<Change>,
    /// Whether the planned end is among `selection`, in place of `--until`.
    pub(super) is_measured: bool,
    /// The arguments that select this case in the command for one run.
    pub(super) selection: Vec<String>,
    pub(super) summary: Summary,
    /// `None` if no subject is measured.
    pub(super) row: Option<Row>,
}

impl Case {
    pub(super) fn add(&mut self, outcome: Outcome) {
        match outcome {
            Outcome::Checked(measurement) => self.summary.add(measurement),
            Outcome::Measured(run) => {
                self.summary.add(run.overview.clone());
                if let Some(row) = &mut self.row {
                    row.add(run);
                }
            }
        }
    }

    /// Returns the command that runs one seed, to its end or up to a moment. It keeps this command's other options.
    pub(super) fn command(&self, seed: u64, until: Option<Micros>) -> String {
        let is_replaced = |name: &str| {
            MANY_RUNS.contains(&name) || (self.is_measured || until.is_some()) && name == "--until"
        };
        let mut words = vec![String::from("quorate")];
        let mut arguments = env::args_os().skip(1);
        while let Some(argument) = arguments.next() {
            let argument = argument.to_string_lossy();
            let name = argument.split('=').next().unwrap_or_default();
            if is_replaced(&argument) {
                arguments.next();
            } else if !is_replaced(name) && argument != "--json" {
                words.push(argument.into_owned());
            }
        }
        words.extend(self.selection.iter().cloned());
        words.extend(["--seed".into(), seed.to_string()]);
        if let Some(until) = until {
            // `--until` does not accept zero.
            let micros = until.0.max(1);
            let (whole, fraction) = (micros / 1_000_000, micros % 1_000_000);
            words.extend(["--until".into(), format!("{whole}.{fraction:06}s")]);
        }
        shlex::try_join(words.iter().map(String::as_str)).expect("an argument has no NUL")
    }
}
