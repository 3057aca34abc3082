//! Runs the seeds of a job, in a worker of its own.

use quorate_sim::measure::{self, Run};
use quorate_sim::{Scenario, ScenarioError};

use super::protocol::{Batch, Job, Request};

/// After this time a runner starts no further seed, so that the dots of slow runs appear one by one.
const BUDGET_MS: f64 = 150.0;

/// Runs at least one seed of a job, and returns the request that tells the engine.
pub fn run(job: &Job, now_ms: &dyn Fn() -> f64) -> Request {
    let mut runs = Vec::new();
    let error = run_seeds(job, now_ms, &mut runs).err();
    Request::Finished(Batch {
        number: job.number,
        runs,
        error: error.map(|error| error.to_string()),
    })
}

fn run_seeds(
    job: &Job,
    now_ms: &dyn Fn() -> f64,
    runs: &mut Vec<Run>,
) -> Result<(), ScenarioError> {
    let began_ms = now_ms();
    let scenario = Scenario::parse(&job.scenario)?;
    for &seed in &job.seeds {
        runs.push(measure::run(
            job.subject,
            Scenario {
                seed,
                ..scenario.clone()
            },
            None,
        )?);
        if now_ms() - began_ms > BUDGET_MS {
            break;
        }
    }
    Ok(())
}
