//! `quorate run --seeds`: runs many seeds in parallel for each value of a setting, and reports the worst cases.

mod case;
mod limit;
mod overview;
mod question;
mod table;

use std::ops::RangeInclusive;
use std::panic::resume_unwind;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use quorate_sim::measure::{Row, Run, Subject, Verdict, assumptions, csv, run_world};
use quorate_sim::seeds::{Measurement, measure};
use quorate_sim::{Mutant, Recording, Scenario, ScenarioError, World};
use quorate_traces::Trace;
use serde_json::{Value, json};

pub(crate) use question::{Question, QuestionArguments};

use crate::failure::Failure;
use crate::output::count;
use crate::progress::Progress;
use crate::summary::seconds;
use crate::{atomic, interrupt};
use case::Case;
use limit::Limit;

/// A question, and the seeds to run it with.
pub(crate) struct Sweep<'a> {
    pub(crate) question: Question,
    pub(crate) trace: Option<&'a Arc<Trace>>,
    pub(crate) seeds: RangeInclusive<u64>,
}

/// The result of one run.
enum Outcome {
    Checked(Measurement),
    Measured(Run),
}

impl Sweep<'_> {
    /// Runs the seeds on `jobs` threads and prints the report. Ctrl-C reports the seeds that have finished.
    pub(crate) fn run(&self, jobs: usize, as_json: bool) -> Result<ExitCode, Failure> {
        let limits = self.question.limits(self.total())?;
        let mut cases = self.question.cases()?;
        self.run_all(&mut cases, jobs)?;
        let rows: Vec<Row> = cases
            .iter_mut()
            .filter_map(|case| case.row.take())
            .collect();
        let exceeded: Vec<String> = limits
            .iter()
            .flat_map(|limit| limit.exceeded(&rows))
            .collect();
        if as_json {
            println!("{}", self.to_json(&cases, &rows, &exceeded));
        } else {
            self.print(&cases, &rows);
            if finished(&cases) == self.total() {
                Limit::print(&limits, &exceeded);
            }
        }
        if let Some(path) = self.question.csv() {
            atomic::write(path, &csv(&rows))?;
        }
        let is_violated = |case: &Case| !case.summary.violations().is_empty();
        Ok(if cases.iter().any(is_violated) {
            ExitCode::from(1)
        } else if finished(&cases) < self.total() {
            ExitCode::from(2)
        } else {
            ExitCode::from(u8::from(!exceeded.is_empty()))
        })
    }

    fn total(&self) -> u64 {
        self.seeds.end() - self.seeds.start() + 1
    }

    fn run_all(&self, cases: &mut [Case], jobs: usize) -> Result<(), Failure> {
        interrupt::listen();
        let scenarios = cases.iter().map(|case| case.prepared.scenario.clone());
        // The cases advance side by side, so that they can be compared after Ctrl-C.
        let count = cases.len();
        let runs =
            (self.seeds.clone()).flat_map(move |seed| (0..count).map(move |index| (index, seed)));
        let threads = runs.clone().take(jobs).count();
        let work = Arc::new(Work {
            subject: self.question.subject,
            trace: self.trace.cloned(),
            scenarios: scenarios.collect(),
            queue: Mutex::new(Box::new(runs)),
            simulated: AtomicU64::new(0),
        });
        let (sender, receiver) = channel();
        let spawn = |_| {
            let (sender, work) = (sender.clone(), Arc::clone(&work));
            thread::spawn(move || {
                while let Some((index, seed)) = work.next()
                    && sender.send((index, work.run(index, seed))).is_ok()
                {}
            })
        };
        let threads: Vec<_> = (0..threads).map(spawn).collect();
        drop(sender);
        let progress = Progress::new("{bar:32} {percent:>3} % {msg}, {eta} left", "of the runs");
        let lengths = work
            .scenarios
            .iter()
            .map(|scenario| scenario.until.as_secs());
        let total_seconds = lengths.sum::<u64>().saturating_mul(self.total());
        // One run can take minutes. After Ctrl-C, the threads are not joined, and end with the program.
        while !interrupt::happened() {
            match receiver.recv_timeout(Duration::from_millis(100)) {
                Ok((index, outcome)) => cases[index].add(outcome.map_err(Failure::SetUp)?),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => {
                    for thread in threads {
                        thread.join().unwrap_or_else(|panic| resume_unwind(panic));
                    }
                    break;
                }
            }
            progress.show(work.simulated.load(Ordering::Relaxed), total_seconds);
        }
        Ok(())
    }

    /// Compares the rows, with the reasons that their scenarios give.
    fn verdict(cases: &[Case], rows: &[Row]) -> Verdict {
        let scenarios: Vec<_> = cases.iter().map(|case| &case.prepared.scenario).collect();
        Verdict::explained(rows, &scenarios)
    }

    fn print(&self, cases: &[Case], rows: &[Row]) {
        let Scenario { name, until, .. } = &cases[0].prepared.scenario;
        let (first, last) = (self.seeds.start(), self.seeds.end());
        let is_as_long = |case: &Case| case.prepared.scenario.until == *until;
        let length = if cases.iter().all(is_as_long) {
            format!(", {until} s each")
        } else {
            String::new()
        };
        println!("scenario      {name}, seeds {first} to {last}{length}");
        self.question.print(&cases[0]);
        table::print_paragraph("assumed", &assumed(cases));
        if finished(cases) < self.total() {
            println!("interrupted   after {}", count(finished(cases), "seed"));
        }
        overview::print_findings(cases);
        if rows.is_empty() {
            overview::print_times(&cases[0]);
        } else {
            table::print(cases, rows, &Self::verdict(cases, rows));
        }
    }

    fn to_json(&self, cases: &[Case], rows: &[Row], exceeded: &[String]) -> Value {
        let mut report = json!({
            "scenario": cases[0].prepared.scenario.name,
            "first_seed": self.seeds.start(),
            "seeds": self.total(),
            "finished": finished(cases),
            "simulated_s": seconds(cases[0].prepared.scenario.until),
        });
        for (name, value) in overview::fields(cases) {
            report[name] = value;
        }
        if let Some(subject) = self.question.subject {
            let row_json = |(case, row)| table::row_json(case, row, rows.len());
            let verdict = Self::verdict(cases, rows);
            report["subject"] = subject.name().into();
            report["rows"] = cases.iter().zip(rows).map(row_json).collect();
            let only_row = (rows.len() == 1).then_some(0);
            report["best_row"] = only_row.or(verdict.best()).into();
            report["verdict"] = table::verdict_json(&verdict);
            report["assumptions"] = assumed(cases).into();
            report["exceeded_limits"] = exceeded.into();
        }
        report
    }
}

/// The runs of a sweep, which its threads share.
struct Work {
    subject: Option<Subject>,
    trace: Option<Arc<Trace>>,
    scenarios: Vec<Scenario>,
    /// The index of the scenario and the seed of each run that has not started.
    queue: Mutex<Box<dyn Iterator<Item = (usize, u64)> + Send>>,
    /// The planned seconds that have been simulated.
    simulated: AtomicU64,
}

impl Work {
    fn next(&self) -> Option<(usize, u64)> {
        self.queue.lock().ok()?.next()
    }

    fn run(&self, index: usize, seed: u64) -> Result<Outcome, ScenarioError> {
        let scenario = Scenario {
            seed,
            ..self.scenarios[index].clone()
        };
        let end = scenario.until.as_secs();
        let mut counted = 0;
        let mut advance = |to: u64| {
            if to > counted {
                self.simulated.fetch_add(to - counted, Ordering::Relaxed);
                counted = to;
            }
        };
        let outcome = if let Some(subject) = self.subject {
            let patience = subject.patience(&scenario);
            let mut world = World::new(scenario, self.trace.as_ref(), Recording::Off)?;
            world.keep_operations(0);
            let observe = &mut |world: &World| advance(world.now().as_secs().min(end));
            Outcome::Measured(run_world(subject, &mut world, patience, observe))
        } else {
            Outcome::Checked(measure(scenario, self.trace.as_ref(), Mutant::NONE)?)
        };
        advance(end);
        Ok(outcome)
    }
}

/// Returns the assumptions of all cases.
fn assumed(cases: &[Case]) -> Vec<String> {
    let rows = cases.iter().map(|case| (&case.swept[..], &case.prepared));
    assumptions(&rows.collect::<Vec<_>>())
}

/// Returns how many seeds have finished in every case.
fn finished(cases: &[Case]) -> u64 {
    let counts = cases.iter().map(|case| case.summary.measurements().len());
    counts.min().unwrap_or(0) as u64
}
