//! `quorate run`: one run, watched to its end.

use std::fmt::Display;
use std::io::{IsTerminal, stderr};
use std::iter::once;
use std::num::NonZero;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

use clap::{ArgGroup, Args};
use indicatif::{ProgressBar, ProgressStyle};
use quorate::Micros;
use quorate_sim::exercise::{Answer, Outcome};
use quorate_sim::measure::{Subject, run_world};
use quorate_sim::{Recording, Scenario, Verdict, World};
use quorate_traces::{LoadSpec, TraceSpec};

use crate::failure::Failure;
use crate::fuzz::cores;
use crate::grade;
use crate::input::{self, Span};
use crate::load::{self, Load, LoadArguments};
use crate::seeds::{Question, QuestionArguments, Sweep};
use crate::summary::Summary;

/// What to run, and how.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("many").multiple(true))]
pub(crate) struct RunArguments {
    /// A scenario file, a link from the laboratory, or a name from `quorate scenarios`. With --exercise, an answer or a
    /// folder of answers.
    scenario: String,
    /// Further answers for --exercise.
    #[arg(value_name = "ANSWER", requires = "exercise")]
    answers: Vec<String>,
    /// Grade answers to the exercise in this file or link: each must have its start and goal, and only allowed changes.
    #[arg(long, value_name = "FILE",
          conflicts_with_all = ["many", "jobs", "seed", "until", "set", "measure", "cluster"])]
    exercise: Option<String>,
    /// Replace the scenario's load with a trace: a CSV file, a monitoring export or an access log.
    #[arg(long, value_name = "FILE")]
    load: Option<PathBuf>,
    #[command(flatten)]
    reading: LoadArguments,
    /// Start the trace at this date or time, such as 1998-07-07 or 1998-07-07T18:00.
    #[arg(long, value_name = "TIME", requires = "load")]
    load_from: Option<String>,
    /// Play the trace N times faster than it was recorded [default: 1, or the scenario's speed]
    #[arg(long, value_name = "N", requires = "load",
          value_parser = clap::value_parser!(u32).range(1..))]
    load_speed: Option<u32>,
    /// Override the scenario's random seed.
    #[arg(long)]
    seed: Option<u64>,
    /// Run N seeds, starting at --seed or at 1, and report violations and the worst cases
    /// [default: 200 with --sweep, --limit or --csv]
    #[arg(long, value_name = "N", group = "many")]
    seeds: Option<NonZero<u64>>,
    /// The number of threads for --seeds [default: one per core]
    #[arg(long, value_name = "N", requires = "many")]
    jobs: Option<NonZero<usize>>,
    /// Override the scenario's duration, for example 90s, 5m or 24h.
    #[arg(long, value_name = "TIME")]
    until: Option<Span>,
    #[command(flatten)]
    question: QuestionArguments,
    /// Print the result as one JSON object.
    #[arg(long)]
    json: bool,
}

/// How many events pass between two looks at the progress bar.
const SLICE: u64 = 50_000;

/// Runs the scenario, prints what happened and says whether anything broke.
pub(crate) fn run(arguments: &RunArguments) -> Result<ExitCode, Failure> {
    if let Some(exercise) = &arguments.exercise {
        return grade_answers(exercise, arguments);
    }
    let (answer, saved) = input::described_scenario(&arguments.scenario)?;
    let (scenario, load) = with_load(answer.scenario.clone(), arguments)?;
    let trace = load.as_ref().map(|load| &load.trace);
    let until = arguments.until.map(|Span(until)| until);
    let question = Question::new(
        &arguments.question,
        &arguments.scenario,
        (scenario, saved),
        until,
        arguments.seed.is_some() && arguments.seeds.is_none(),
    )?;
    let seeds = arguments.seeds.or(question.default_seeds());
    if answer.scenario.goal.is_some() && (seeds.is_some() || question.subject.is_some()) {
        eprintln!("note: the goal is not judged, because these options measure other runs");
    }
    if let Some(count) = seeds {
        if let Some(path) = arguments
            .load
            .as_ref()
            .filter(|_| question.subject.is_some())
        {
            let command = question.scale_command(path)?;
            return Err(Failure::Options(format!(
                "a comparison would play only the start of this trace; to play all of it, run: {command}"
            )));
        }
        let first = arguments.seed.unwrap_or(1);
        let last = first.checked_add(count.get() - 1).ok_or_else(|| {
            Failure::Options("the last seed would exceed 2^64 - 1; use a smaller --seed".into())
        })?;
        let sweep = Sweep {
            question,
            trace,
            seeds: first..=last,
        };
        return sweep.run(
            arguments.jobs.map_or_else(cores, NonZero::get),
            arguments.json,
        );
    }
    let scenario = question.single_run(arguments.seed)?;
    if scenario.goal.is_some() {
        return run_to_goal(Answer { scenario, ..answer }, load.as_ref(), arguments.json);
    }
    // A run that `--until` ends before its fault has nothing to measure.
    let subject = (question.subject)
        .filter(|subject| subject.pose(scenario.clone()) == scenario || until.is_none());
    let patience = subject.filter(|_| until.is_none());
    let patience = patience.map_or(Micros::ZERO, |subject| subject.patience(&scenario));
    let mut world = World::new(scenario, trace, Recording::Off).map_err(Failure::SetUp)?;
    let started = Instant::now();
    let (highest_fleet, values) = run_to_the_end(&mut world, subject, patience);
    // A run that `--until` cuts short does not show whether the cluster recovers.
    let subject = subject.filter(|_| until.is_none() || values.iter().all(|it| it.is_finite()));
    let summary = Summary::of(&world, load.as_ref(), highest_fleet, started.elapsed());
    let measures = subject.map_or(&[][..], Subject::measures);
    let summary = summary.with_measures(measures.iter().copied().zip(values));
    if arguments.json {
        println!("{}", summary.to_json());
    } else {
        print!("{summary}");
    }
    // What was to be expected of the faults is no failure of what is tested.
    Ok(match world.verdict() {
        Verdict::Clean | Verdict::ExpectedLoss { .. } => ExitCode::SUCCESS,
        Verdict::Violated { .. } => ExitCode::from(1),
    })
}

/// Runs a scenario up to the moment at which its goal is judged. Only the goal decides the exit code.
fn run_to_goal(answer: Answer, load: Option<&Load>, as_json: bool) -> Result<ExitCode, Failure> {
    let trace = load.map(|load| &load.trace);
    let exercise = answer.exercise().map_err(Failure::SetUp)?;
    let mut scenario = answer.scenario.clone();
    let grade = grade::grade(&exercise, answer, trace)?;
    scenario.until = grade.at;
    let mut world = World::new(scenario, trace, Recording::Off).map_err(Failure::SetUp)?;
    let started = Instant::now();
    let (highest_fleet, _) = run_to_the_end(&mut world, None, Micros::ZERO);
    let summary = Summary::of(&world, load, highest_fleet, started.elapsed());
    if as_json {
        println!("{}", summary.with_goal((&grade).into()).to_json());
    } else {
        if grade.outcome != Outcome::Rejected {
            print!("{summary}");
        }
        grade::print(&exercise, &grade);
    }
    Ok(ExitCode::from(u8::from(grade.outcome != Outcome::Met)))
}

/// Grades the answers to the exercise in the file or link `name`.
fn grade_answers(name: &str, arguments: &RunArguments) -> Result<ExitCode, Failure> {
    let invalid = |what: &dyn Display| Failure::Options(format!("--exercise: {what}"));
    let set = input::answer(name).map_err(|failure| invalid(&failure))?;
    let exercise = set.exercise().map_err(|error| invalid(&error))?;
    let (scenario, load) = with_load(exercise.scenario().clone(), arguments)?;
    if scenario != *exercise.scenario() {
        return Err(invalid(
            &"the options would change its load; leave them out",
        ));
    }
    let trace = load.as_ref().map(|load| &load.trace);
    let names: Vec<_> = once(&arguments.scenario)
        .chain(&arguments.answers)
        .collect();
    grade::grade_all(&exercise, &names, trace, arguments.json)
}

/// Gives the scenario the trace of `--load`.
fn with_load(
    mut scenario: Scenario,
    arguments: &RunArguments,
) -> Result<(Scenario, Option<Load>), Failure> {
    let Some(path) = &arguments.load else {
        if let LoadSpec::Trace(wanted) = &scenario.load {
            let what = format!(
                "this scenario needs the load trace {}; pass the file with --load",
                wanted.name
            );
            return Err(Failure::Options(what));
        }
        return Ok((scenario, None));
    };
    let opened = if let LoadSpec::Trace(_) = scenario.load {
        load::open_again(&arguments.reading, path)?
    } else {
        arguments.reading.open(path)?
    };
    let (trace, read_as) = (Arc::new(opened.trace), opened.form.to_string());
    // A scenario that was recorded with a trace takes that trace and no other.
    let mut spec = match scenario.load {
        LoadSpec::Trace(wanted) => wanted,
        _ => TraceSpec::of(&trace),
    };
    spec.from = arguments.load_from.clone().or(spec.from);
    spec.speed = arguments.load_speed.unwrap_or(spec.speed);
    scenario.load = LoadSpec::Trace(spec);
    Ok((scenario, Some(Load { trace, read_as })))
}

/// Runs to the end or to the first violation. Returns the most nodes that ever ran at once, and the subject's values.
fn run_to_the_end(
    world: &mut World,
    subject: Option<Subject>,
    patience: Micros,
) -> (usize, Vec<f64>) {
    let progress = progress_bar(world);
    let mut highest_fleet = world.running();
    let mut observe = |world: &World| {
        // After every event, because a fleet can grow and shrink again within one slice.
        highest_fleet = highest_fleet.max(world.running());
        if world.events().is_multiple_of(SLICE) {
            progress.set_position(world.now().as_secs());
            let (events, nodes) = (world.events(), world.running());
            progress.set_message(format!("{events} events, {nodes} nodes"));
        }
    };
    let values = if let Some(subject) = subject {
        run_world(subject, world, patience, &mut observe).values
    } else {
        while !world.is_violated() && world.step() {
            observe(world);
        }
        Vec::new()
    };
    progress.finish_and_clear();
    (highest_fleet, values)
}

fn progress_bar(world: &World) -> ProgressBar {
    if !stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let template = "{bar:32} {percent:>3} %  {msg}, {eta} left";
    let style = ProgressStyle::with_template(template).expect("the template is written here");
    let bar = ProgressBar::new(world.scenario().until.as_secs()).with_style(style);
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}
