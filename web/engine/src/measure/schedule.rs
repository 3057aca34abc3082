//! Keeps the finished runs, and decides which seeds each runner does next.

use std::collections::BTreeMap;

use quorate_sim::measure::{Row, Run, Subject};

use super::plan::{Plan, PlannedRow};
use super::protocol::{Assignment, Batch, Job};

/// A job has this many seeds, or more in a large comparison, because each answer makes the engine describe all runs.
const SEEDS_PER_JOB: usize = 10;
/// The results of this many rows are kept, so that Back and a changed value repeat no other run.
const KEPT_ROWS: usize = 40;

#[derive(Debug, Default)]
pub(super) struct Schedule {
    /// The most recently used come last.
    results: Vec<Results>,
    /// The job of each runner.
    jobs: Vec<Option<Job>>,
    job_count: u64,
}

/// The finished runs of one scenario, by seed.
#[derive(Debug)]
struct Results {
    subject: Subject,
    scenario: String,
    runs: BTreeMap<u64, Run>,
}

impl Results {
    fn is_of(&self, subject: Subject, scenario: &str) -> bool {
        self.subject == subject && self.scenario == scenario
    }
}

impl Schedule {
    pub(super) fn use_runners(&mut self, count: usize) {
        self.jobs.resize(count.max(self.jobs.len()), None);
    }

    /// Stores a runner's answer, unless its job was withdrawn. Fails with the reason if the scenario cannot run.
    pub(super) fn record(&mut self, batch: Batch) -> Result<(), String> {
        let mut jobs = self.jobs.iter_mut();
        let Some(job) = jobs.find_map(|slot| slot.take_if(|job| job.number == batch.number)) else {
            return Ok(());
        };
        let known = self
            .results
            .iter()
            .position(|results| results.is_of(job.subject, &job.scenario));
        if let Some(index) = known {
            let runs = batch.runs.into_iter().map(|run| (run.seed(), run));
            self.results[index].runs.extend(runs);
        }
        batch.error.map_or(Ok(()), Err)
    }

    /// Withdraws the jobs that the plan no longer needs, and gives each idle runner a new one.
    pub(super) fn assign(&mut self, plan: &Plan, is_stopped: bool) -> Vec<Assignment> {
        self.make_room(plan);
        let is_needed = |job: &Job| {
            let is_planned = plan.rows.iter().any(|row| row.json == job.scenario);
            !is_stopped && is_planned && job.subject == plan.comparison.subject()
        };
        let mut assignments = Vec::new();
        for runner in 0..self.jobs.len() {
            let is_withdrawn = self.jobs[runner].take_if(|job| !is_needed(job)).is_some();
            if self.jobs[runner].is_some() {
                continue;
            }
            let job = if is_stopped {
                None
            } else {
                self.next_job(plan)
            };
            if job.is_some() || is_withdrawn {
                self.jobs[runner].clone_from(&job);
                assignments.push(Assignment { runner, job });
            }
        }
        assignments
    }

    /// Returns the finished runs of each row of the plan.
    pub(super) fn rows(&self, plan: &Plan) -> Vec<Row> {
        let comparison = &plan.comparison;
        let collect = |(planned, change)| {
            let mut row = Row::new(comparison.subject(), vec![change]);
            let finished = self.finished(comparison.subject(), planned).into_iter();
            for (_, run) in finished.flat_map(|runs| runs.range(..=comparison.runs)) {
                row.add(run.clone());
            }
            row
        };
        plan.rows
            .iter()
            .zip(comparison.compared())
            .map(collect)
            .collect()
    }

    fn finished(&self, subject: Subject, row: &PlannedRow) -> Option<&BTreeMap<u64, Run>> {
        let results = self
            .results
            .iter()
            .find(|results| results.is_of(subject, &row.json))?;
        Some(&results.runs)
    }

    /// Moves the plan's rows to the end of the results, and forgets the oldest others.
    fn make_room(&mut self, plan: &Plan) {
        let subject = plan.comparison.subject();
        for row in &plan.rows {
            let results = match self
                .results
                .iter()
                .position(|results| results.is_of(subject, &row.json))
            {
                Some(index) => self.results.remove(index),
                None => Results {
                    subject,
                    scenario: row.json.clone(),
                    runs: BTreeMap::new(),
                },
            };
            self.results.push(results);
        }
        self.results
            .drain(..self.results.len().saturating_sub(KEPT_ROWS));
    }

    /// Takes seeds from the row that lacks the most, so that the rows fill side by side.
    fn next_job(&mut self, plan: &Plan) -> Option<Job> {
        let missing = (0..plan.rows.len())
            .rev()
            .map(|row| (row, self.missing_seeds(plan, row)));
        let (row, mut seeds) = missing.max_by_key(|(_, seeds)| seeds.len())?;
        seeds.truncate(SEEDS_PER_JOB.max(seeds.len() / 20));
        if seeds.is_empty() {
            return None;
        }
        self.job_count += 1;
        Some(Job {
            number: self.job_count,
            subject: plan.comparison.subject(),
            scenario: plan.rows[row].json.clone(),
            seeds,
        })
    }

    /// The seeds of a row that are neither finished nor in a job. A link's selected seed comes first.
    fn missing_seeds(&self, plan: &Plan, row: usize) -> Vec<u64> {
        let (comparison, planned) = (&plan.comparison, &plan.rows[row]);
        let finished = self.finished(comparison.subject(), planned);
        let jobs = self
            .jobs
            .iter()
            .flatten()
            .filter(|job| job.scenario == planned.json);
        let running: Vec<u64> = jobs.flat_map(|job| job.seeds.clone()).collect();
        let selected = comparison.selection.map(|dot| dot.seed);
        let others = (1..=comparison.runs).filter(|seed| Some(*seed) != selected);
        (selected.into_iter().chain(others))
            .filter(|seed| {
                !running.contains(seed) && finished.is_none_or(|runs| !runs.contains_key(seed))
            })
            .collect()
    }
}
