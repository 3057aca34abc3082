//! The options that turn a run into a question: its subject, the changed and the swept settings, and the limits.

use std::num::NonZero;
use std::path::{Path, PathBuf};

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use quorate::Micros;
use quorate_sim::Scenario;
use quorate_sim::measure::{Change, Row, Subject};
use quorate_sim::seeds::Summary;

use super::{Case, Limit};
use crate::failure::Failure;

/// The most combinations of swept values.
const MAX_CASES: usize = 100;

/// What to measure, and for which settings.
#[derive(Debug, Args)]
pub(crate) struct QuestionArguments {
    /// Measure this subject, and add its fault if the scenario lacks it
    /// [default: that of a built-in question, or of the swept setting]
    #[arg(long, value_name = "SUBJECT", value_parser = subjects())]
    measure: Option<Subject>,
    /// Change a setting of the scenario, such as `/network/loss_permille=5%`. Can be repeated.
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<Change>,
    /// Print a row for each value of a setting, given as a list (`/raft/election_timeout=400ms,1s`) or a range with a
    /// step (`/voters=3..7/2`). Can be repeated.
    #[arg(long, value_name = "PATH=VALUES", group = "many", value_parser = swept)]
    sweep: Vec<Swept>,
    /// Exit with 1 if a row exceeds this limit, such as `p99=2s` or `commit_latency_s.worst=300ms`. Can be repeated.
    #[arg(long, value_name = "STATISTIC=VALUE", group = "many")]
    limit: Vec<String>,
    /// Write the measurements of each run to this CSV file.
    #[arg(long, value_name = "FILE", group = "many")]
    csv: Option<PathBuf>,
}

/// The values of one setting. There is at least one.
#[derive(Clone, Debug)]
struct Swept(Vec<Change>);

fn swept(text: &str) -> Result<Swept, String> {
    Change::sweep(text).map(Swept)
}

fn subjects() -> impl TypedValueParser<Value = Subject> {
    let names = PossibleValuesParser::new(Subject::ALL.map(Subject::name));
    names.map(|name| Subject::named(&name).expect("the parser accepts only these names"))
}

/// A scenario, and what the options ask about it.
pub(crate) struct Question<'a> {
    arguments: &'a QuestionArguments,
    pub(crate) subject: Option<Subject>,
    /// Whether only options that the command for one run leaves out determine the subject.
    is_inferred: bool,
    own: Scenario,
    until: Option<Micros>,
}

impl<'a> Question<'a> {
    /// Chooses the subject for the scenario `own`, which the command line calls `name`.
    pub(crate) fn new(
        arguments: &'a QuestionArguments,
        name: &str,
        own: Scenario,
        until: Option<Micros>,
    ) -> Result<Self, Failure> {
        let stated = arguments.measure.or(Subject::of_slug(name));
        let of_limit = arguments
            .limit
            .iter()
            .find_map(|limit| Limit::subject(limit));
        let of_sweep =
            (arguments.sweep.first()).map(|Swept(values)| Subject::of_setting(&values[0].path));
        let subject = stated.or(of_limit).or(of_sweep);
        if subject.is_none() && (arguments.csv.is_some() || !arguments.limit.is_empty()) {
            let names = Subject::ALL.map(Subject::name).join(", ");
            let what =
                format!("--csv and --limit need a subject; add --measure with one of {names}");
            return Err(Failure::Options(what));
        }
        Ok(Self {
            arguments,
            subject,
            is_inferred: subject != stated,
            own,
            until,
        })
    }

    /// Returns the number of seeds if an option needs many runs.
    pub(crate) fn default_seeds(&self) -> Option<NonZero<u64>> {
        let QuestionArguments {
            sweep, limit, csv, ..
        } = self.arguments;
        let needs_many = !sweep.is_empty() || !limit.is_empty() || csv.is_some();
        NonZero::new(self.subject.filter(|_| needs_many)?.seeds())
    }

    /// Returns the scenario with its fault, the values of `--set`, then `swept`, and `--until`.
    pub(crate) fn scenario(&self, swept: &[Change]) -> Result<Scenario, Failure> {
        Change::apply_all(&self.changes(swept), &self.posed()).map_err(Failure::SetUp)
    }

    fn posed(&self) -> Scenario {
        match self.subject {
            Some(subject) => subject.pose(self.own.clone()),
            None => self.own.clone(),
        }
    }

    fn changes(&self, swept: &[Change]) -> Vec<Change> {
        let until = self
            .until
            .map(|until| Change::new("/until", &until.0.to_string()));
        let changes = self.arguments.set.iter().chain(swept).cloned();
        changes.chain(until).collect()
    }

    pub(super) fn csv(&self) -> Option<&Path> {
        self.arguments.csv.as_deref()
    }

    pub(super) fn limits(&self, seeds: u64) -> Result<Vec<Limit>, Failure> {
        let Some(subject) = self.subject else {
            return Ok(Vec::new());
        };
        let read = |text: &String| {
            Limit::read(text, subject, seeds)
                .map_err(|what| Failure::Options(format!("--limit {text}: {what}")))
        };
        self.arguments.limit.iter().map(read).collect()
    }

    /// Returns a case for each combination of the swept values. All are validated before any runs.
    pub(super) fn cases(&self) -> Result<Vec<Case>, Failure> {
        let mut combinations: Vec<Vec<Change>> = vec![Vec::new()];
        for Swept(values) in &self.arguments.sweep {
            let path = &values[0].path;
            if combinations[0].iter().any(|change| change.path == *path) {
                return Err(Failure::Options(format!(
                    "{path} is swept twice; list its values once"
                )));
            }
            if combinations.len() * values.len() > MAX_CASES {
                let what =
                    format!("--sweep may give at most {MAX_CASES} combinations; try fewer values");
                return Err(Failure::Options(what));
            }
            let extend = |start: Vec<Change>| {
                (values.iter()).map(move |value| start.iter().chain([value]).cloned().collect())
            };
            combinations = combinations.into_iter().flat_map(extend).collect();
        }
        combinations
            .into_iter()
            .map(|swept| self.case(swept))
            .collect()
    }

    fn case(&self, swept: Vec<Change>) -> Result<Case, Failure> {
        let scenario = match self.subject {
            Some(subject) => subject
                .prepare(&self.own, &self.changes(&swept))
                .map_err(Failure::SetUp)?,
            None => self.scenario(&swept)?,
        };
        let mut selection = Vec::new();
        if let Some(subject) = self.subject.filter(|_| self.is_inferred) {
            selection.extend(["--measure".into(), subject.name().into()]);
        }
        for change in &swept {
            selection.extend(["--set".into(), change.to_string()]);
        }
        Ok(Case {
            scenario,
            selection,
            summary: Summary::default(),
            row: self.subject.map(|subject| Row::new(subject, swept)),
        })
    }

    /// Prints the question, and what was added to the scenario for it.
    pub(super) fn print(&self) {
        let Some(subject) = self.subject else { return };
        println!("question      {}", subject.question());
        let posed = self.posed();
        for (index, timed) in posed
            .actions
            .iter()
            .enumerate()
            .skip(self.own.actions.len())
        {
            println!(
                "added         /actions/{index}: {} at {} s",
                timed.action, timed.at
            );
        }
        if posed.workload != self.own.workload {
            println!("added         edits until {} s", posed.workload.until);
        }
    }
}
