//! The options that turn a run into a question: its subject, the changed and the swept settings, and the limits.

use std::num::NonZero;
use std::path::{Path, PathBuf};

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use quorate::Micros;
use quorate_sim::measure::{self, Change, Cluster, Prepared, Row, Saved, Setup, Source, Subject};
use quorate_sim::seeds::Summary;
use quorate_sim::{Scenario, TimedAction};
use quorate_traces::LoadSpec;

use super::{Case, Limit, table};
use crate::failure::Failure;

/// The most combinations of swept values.
const MAX_CASES: usize = 100;

/// What to measure, and for which settings.
#[derive(Clone, Debug, Args)]
pub(crate) struct QuestionArguments {
    /// Measure this subject, and add its fault if the scenario lacks it
    /// [default: that of a built-in question, or of the swept setting]
    #[arg(long, value_name = "SUBJECT", value_parser = subjects())]
    measure: Option<Subject>,
    /// Ask a built-in question about your cluster: the voters in each region, the ping times between them in ms, and
    /// further parts, as in `paris:2,oslo:2,ohio:1/ping:30,90,110/fault:region`.
    #[arg(long, value_name = "DESCRIPTION", conflicts_with = "load")]
    cluster: Option<Cluster>,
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

impl QuestionArguments {
    /// Adds the settings of a saved comparison, so that the options override them. Returns the added options.
    fn add_saved(
        &mut self,
        setup: Setup,
        subject: Option<Subject>,
        is_one_run: bool,
    ) -> Vec<String> {
        let Setup {
            mut fixed,
            compared,
            ..
        } = setup;
        let is_same_subject = subject == Some(setup.subject);
        let is_set = self
            .set
            .iter()
            .any(|change| change.path == compared[0].path);
        let mut added = Vec::new();
        if is_same_subject && !is_one_run && !is_set && self.sweep.is_empty() {
            let values: Vec<&str> = compared.iter().map(|change| &*change.value).collect();
            added.push(format!("--sweep {}={}", compared[0].path, values.join(",")));
            self.sweep.push(Swept(compared));
        } else if compared.len() == 1 {
            fixed.extend(compared);
        }
        // Another question has other actions.
        fixed.retain(|change| is_same_subject || !change.path.starts_with("/actions/"));
        let is_given = |change: &Change| {
            let swept = self.sweep.iter().map(|Swept(values)| &values[0]);
            self.set
                .iter()
                .chain(swept)
                .any(|it| it.path == change.path)
        };
        fixed.retain(|change| !is_given(change));
        added.splice(..0, fixed.iter().map(|change| format!("--set {change}")));
        self.set.splice(..0, fixed);
        added
    }
}

/// A scenario, and what the options ask about it.
pub(crate) struct Question {
    arguments: QuestionArguments,
    /// The options that the file's saved comparison has added.
    from_file: Vec<String>,
    /// The number of seeds of that comparison, if it applies.
    saved_seeds: Option<u64>,
    pub(crate) subject: Option<Subject>,
    /// Whether only options that the command for one run leaves out determine the subject.
    is_inferred: bool,
    own: Scenario,
    source: Source,
    until: Option<Micros>,
}

impl Question {
    /// Chooses the subject for the scenario `own`, which the command line calls `name`. `saved` is what Measure has
    /// saved in its file. With `is_one_run`, that adds no further runs.
    pub(crate) fn new(
        arguments: &QuestionArguments,
        name: &str,
        (own, saved): (Scenario, Option<Saved>),
        until: Option<Micros>,
        is_one_run: bool,
    ) -> Result<Self, Failure> {
        let has_trace = matches!(own.load, LoadSpec::Trace(_));
        let built_in = Subject::of_slug(name);
        // A trace replaces the spike, so one run of it has nothing to measure.
        let stated = (arguments.measure)
            .or(built_in.filter(|subject| !has_trace || *subject != Subject::Scaling));
        if arguments.cluster.is_some() && built_in.is_none() {
            let names = Subject::ALL.map(Subject::slug).join(", ");
            let what = format!("--cluster replaces the scenario; name a question instead: {names}");
            return Err(Failure::Options(what));
        }
        let of_limit = arguments
            .limit
            .iter()
            .find_map(|limit| Limit::subject(limit));
        let of_sweep =
            (arguments.sweep.first()).map(|Swept(values)| Subject::of_setting(&values[0].path));
        let (source, setup) = match (saved, &arguments.cluster) {
            _ if has_trace => (own.clone().into(), None),
            (_, Some(cluster)) => (Source::Cluster(cluster.clone()), None),
            (
                Some(Saved {
                    source: source @ Source::Cluster(_),
                    setup,
                }),
                None,
            ) => (source, setup),
            (saved, None) if built_in.is_none() || built_in != stated => {
                (own.clone().into(), saved.and_then(|it| it.setup))
            }
            (_, None) => (Source::BuiltIn, None),
        };
        let of_file = setup.as_ref().map(|setup| setup.subject);
        // A swept setting selects another subject only if the saved one does not compare it.
        let fits_sweep = |subject: &Subject| {
            let (subject, source) = (*subject, source.clone());
            let knobs = measure::Question { subject, source }.knobs();
            let swept = arguments.sweep.first();
            swept.is_none_or(|Swept(values)| knobs.iter().any(|knob| knob.path == values[0].path))
        };
        let subject = stated
            .or(of_limit)
            .or(of_file.filter(fits_sweep))
            .or(of_sweep);
        if subject.is_none() && (arguments.csv.is_some() || !arguments.limit.is_empty()) {
            let names = Subject::ALL.map(Subject::name).join(", ");
            let what =
                format!("--csv and --limit need a subject; add --measure with one of {names}");
            return Err(Failure::Options(what));
        }
        let mut arguments = arguments.clone();
        let saved_seeds = setup.as_ref().map(|setup| setup.seeds);
        Ok(Self {
            from_file: setup
                .map_or_default(|setup| arguments.add_saved(setup, subject, is_one_run)),
            saved_seeds: saved_seeds.filter(|_| subject == of_file && !is_one_run),
            arguments,
            subject,
            is_inferred: subject != stated,
            own,
            source,
            until,
        })
    }

    /// Returns the number of seeds if an option or a saved comparison needs many runs.
    pub(crate) fn default_seeds(&self) -> Option<NonZero<u64>> {
        let QuestionArguments {
            sweep, limit, csv, ..
        } = &self.arguments;
        let needs_many = !sweep.is_empty() || !limit.is_empty() || csv.is_some();
        let usual = self.asked().filter(|_| needs_many).map(|it| it.seeds());
        NonZero::new(self.saved_seeds.or(usual)?)
    }

    /// Returns the scenario of a single run. `--until` ends it at exactly that time.
    pub(crate) fn single_run(&self, seed: Option<u64>) -> Result<Scenario, Failure> {
        if !self.from_file.is_empty() {
            eprintln!("note: the file adds {}", self.from_file.join(" "));
        }
        let mut scenario = self.prepare(&self.arguments.set)?.scenario;
        scenario.seed = seed.unwrap_or(scenario.seed);
        let mut scenario = scenario.with_jitter_drawn();
        scenario.until = self.until.unwrap_or(scenario.until);
        if let Some(warning) = scenario.answers_warning(scenario.until) {
            eprintln!("note: {warning}");
        }
        Ok(scenario)
    }

    /// Returns the command that compares policies on the whole `trace`, with this scenario's service and fleet.
    pub(crate) fn scale_command(&self, trace: &Path) -> Result<String, Failure> {
        let scenario = Change::apply_all(&self.arguments.set, &self.own).map_err(Failure::SetUp)?;
        let swept = self.arguments.sweep.iter().flat_map(|Swept(values)| values);
        let strategies = swept.filter(|change| change.path == "/autoscale/strategy");
        let mut words = ["quorate", "scale", &trace.to_string_lossy()]
            .map(String::from)
            .to_vec();
        for change in strategies {
            words.extend(["--policy".into(), change.value.clone()]);
        }
        let (fewest, most) = scenario.fleet_bounds();
        let options = [
            ("--capacity", scenario.service.capacity_per_node.to_string()),
            (
                "--start-up",
                format!("{}s", scenario.service.startup.as_secs()),
            ),
            ("--min-nodes", fewest.to_string()),
            ("--max-nodes", most.to_string()),
        ];
        words.extend(
            options
                .into_iter()
                .flat_map(|(name, value)| [name.into(), value]),
        );
        Ok(shlex::try_join(words.iter().map(String::as_str)).expect("an argument has no NUL"))
    }

    fn asked(&self) -> Option<measure::Question> {
        let (subject, source) = (self.subject?, self.source.clone());
        Some(measure::Question { subject, source })
    }

    fn prepare(&self, changes: &[Change]) -> Result<Prepared, Failure> {
        let prepared = match self.asked() {
            Some(question) => question.prepare(changes),
            None => Change::apply_all(changes, &self.own).map(|scenario| Prepared {
                scenario,
                assumptions: Vec::new(),
            }),
        };
        prepared.map_err(Failure::SetUp)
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
        // A measurement of scaling refuses recorded answers.
        if self.own.autoscale.needs_rule() && self.subject != Some(Subject::Scaling) {
            eprintln!("note: a rule's recorded answers do not apply to other seeds or settings");
        }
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
        let until = (self.until).map(|until| Change::new("/until", &until.0.to_string()));
        let own_changes: Vec<Change> = swept.iter().cloned().chain(until).collect();
        let prepared = self.prepare(&[&self.arguments.set[..], &own_changes].concat())?;
        let mut selection = Vec::new();
        if let Some(subject) = self.subject.filter(|_| self.is_inferred) {
            selection.extend(["--measure".into(), subject.name().into()]);
        }
        // In a measured run, `--until` is the planned end. A single run would take it as the exact one.
        for change in if self.subject.is_some() {
            &own_changes
        } else {
            &swept
        } {
            selection.extend(["--set".into(), change.to_string()]);
        }
        Ok(Case {
            prepared,
            selection,
            summary: Summary::default(),
            row: self.subject.map(|subject| Row::new(subject, swept.clone())),
            is_measured: self.subject.is_some(),
            swept,
        })
    }

    /// Prints the question, and the paths of the actions that were added to the scenario for it.
    pub(super) fn print(&self, first: &Case) {
        let Some(subject) = self.subject else { return };
        println!("question      {}", subject.question());
        table::print_paragraph("from the file", &self.from_file);
        if let Source::Scenario(own) = &self.source {
            let actions = first.prepared.scenario.actions.iter().enumerate();
            for (index, TimedAction { at, action }) in actions.skip(own.actions.len()) {
                println!("added         /actions/{index}: {action} at {at} s");
            }
        }
    }
}
