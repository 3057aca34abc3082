//! `quorate run --seeds`: runs one scenario with many seeds in parallel, and reports the worst cases.

use std::env;
use std::ops::RangeInclusive;
use std::process::ExitCode;
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex};
use std::thread;

use quorate::Micros;
use quorate_sim::observer::Invariant;
use quorate_sim::seeds::{Failures, Statistic, Summary, measure};
use quorate_sim::{Mutant, Scenario};
use quorate_traces::Trace;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::interrupt;
use crate::output::count;
use crate::progress::Progress;
use crate::summary::seconds;

/// The options with a value that a command to reproduce one seed leaves out or replaces.
const SWEEP_OPTIONS: [&str; 4] = ["--seeds", "--jobs", "--seed", "--until"];

/// A scenario, and the seeds to run it with.
pub(crate) struct Sweep<'a> {
    pub(crate) scenario: Scenario,
    pub(crate) trace: Option<&'a Arc<Trace>>,
    pub(crate) seeds: RangeInclusive<u64>,
}

impl Sweep<'_> {
    /// Runs the seeds on `jobs` threads and prints the report. Ctrl-C reports the seeds that have finished.
    pub(crate) fn run(&self, jobs: usize, as_json: bool) -> Result<ExitCode, Failure> {
        let summary = self.measure_all(jobs)?;
        if as_json {
            println!("{}", self.to_json(&summary));
        } else {
            self.print(&summary);
        }
        Ok(match summary.violations().as_slice() {
            [] if self.is_complete(&summary) => ExitCode::SUCCESS,
            [] => ExitCode::from(2),
            _ => ExitCode::from(1),
        })
    }

    fn total(&self) -> u64 {
        self.seeds.end() - self.seeds.start() + 1
    }

    fn is_complete(&self, summary: &Summary) -> bool {
        summary.measurements().len() as u64 == self.total()
    }

    fn measure_all(&self, jobs: usize) -> Result<Summary, Failure> {
        interrupt::listen();
        let progress = Progress::new("{bar:32} {pos}/{len} {msg}, {eta} left", "seeds");
        let queue = Mutex::new(self.seeds.clone());
        let next = || queue.lock().ok()?.next().filter(|_| !interrupt::happened());
        thread::scope(|scope| {
            let (sender, receiver) = channel();
            for _ in self.seeds.clone().take(jobs) {
                let sender = sender.clone();
                scope.spawn(move || {
                    while let Some(seed) = next() {
                        let scenario = Scenario {
                            seed,
                            ..self.scenario.clone()
                        };
                        let measured = measure(scenario, self.trace, Mutant::NONE);
                        if sender.send(measured).is_err() {
                            break;
                        }
                    }
                });
            }
            drop(sender);
            let mut summary = Summary::default();
            for (measured, finished) in receiver.into_iter().zip(1..) {
                summary.add(measured.map_err(Failure::SetUp)?);
                progress.show(finished, self.total());
            }
            Ok(summary)
        })
    }

    fn print(&self, summary: &Summary) {
        let Scenario { name, until, .. } = &self.scenario;
        let (first, last) = (self.seeds.start(), self.seeds.end());
        println!("scenario      {name}, seeds {first} to {last}, {until} s each");
        if !self.is_complete(summary) {
            let finished = count(summary.measurements().len(), "seed");
            println!("interrupted   after {finished}");
        }
        let violations = summary.violations();
        if violations.is_empty() {
            println!("violations    none");
        }
        for failures in violations.iter().chain(&summary.expected_losses()) {
            print_failures(failures);
        }
        if let Some(time) = summary.time_without_leader() {
            print_statistic("no leader", "in total per run", time);
        }
        if let Some(time) = summary.time_to_converge() {
            print_statistic(
                "convergence",
                "for the longest period per run with differing sets",
                time,
            );
        }
    }

    fn to_json(&self, summary: &Summary) -> Value {
        let list = |all: Vec<Failures>| all.iter().map(failures_json).collect::<Value>();
        json!({
            "scenario": self.scenario.name,
            "first_seed": self.seeds.start(),
            "seeds": self.total(),
            "finished": summary.measurements().len(),
            "simulated_s": seconds(self.scenario.until),
            "violations": list(summary.violations()),
            "expected_losses": list(summary.expected_losses()),
            "time_without_leader": summary.time_without_leader().map(statistic_json),
            "time_to_converge": summary.time_to_converge().map(statistic_json),
        })
    }
}

fn print_failures(failures: &Failures) {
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
    println!("              {}", command(*seed, at));
}

fn print_statistic(heading: &str, meaning: &str, time: Statistic) {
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
        println!("              {}", command(seed, period.last_event));
    }
}

fn failures_json(failures: &Failures) -> Value {
    let Failures { seed, finding, .. } = failures;
    json!({
        "invariant": finding.invariant,
        "count": failures.count,
        "seed": seed,
        "at_s": seconds(finding.at),
        "witness": finding.witness,
        "cause": finding.cause,
        "command": command(*seed, finding.at),
    })
}

fn statistic_json(time: Statistic) -> Value {
    let Statistic { seed, period, .. } = time;
    json!({
        "median_s": seconds(time.median),
        "worst_s": seconds(time.worst),
        "seed": seed,
        "from_s": seconds(period.from),
        "to_s": seconds(period.to),
        "is_unfinished": period.is_unfinished,
        "command": command(seed, period.last_event),
    })
}

/// The command that runs one seed up to a moment. It keeps this command's scenario and trace options.
fn command(seed: u64, until: Micros) -> String {
    let mut words = vec![String::from("quorate")];
    let mut arguments = env::args_os().skip(1);
    while let Some(argument) = arguments.next() {
        let argument = argument.to_string_lossy();
        let name = argument.split('=').next().unwrap_or_default();
        if SWEEP_OPTIONS.contains(&&*argument) {
            arguments.next();
        } else if !SWEEP_OPTIONS.contains(&name) && argument != "--json" {
            words.push(argument.into_owned());
        }
    }
    // `--until` does not accept zero.
    let micros = until.0.max(1);
    let (whole, fraction) = (micros / 1_000_000, micros % 1_000_000);
    let command =
        shlex::try_join(words.iter().map(String::as_str)).expect("an argument has no NUL");
    format!("{command} --seed {seed} --until {whole}.{fraction:06}s")
}
