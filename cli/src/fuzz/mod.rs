//! `quorate fuzz`: random scenarios on all cores, until something breaks or the seeds are through.
//!
//! A failure is on the disk before the next seed is reported, so whatever ends the program, nothing
//! that was found is lost; and the folder says which seeds are done, so the same command goes on
//! where it was. What is found does not depend on how many threads look for it.

mod coverage;
mod folder;
mod retrial;
mod seeds;
mod workers;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Args;
use quorate_sim::Mutant;
use quorate_sim::fuzz::{Campaign, Coverage, Failure as Known, LossTally, Model, Signature};
use quorate_sim::observer::Invariant;
use quorate_sim::shrink::{DEFAULT_RUNS, NotFailing, story};
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::mutant::{self, Named};
use crate::output::count;
use crate::{interrupt, shrink};
use folder::Folder;
use retrial::Retrial;
use seeds::Seeds;
pub(crate) use workers::cores;

/// Which seeds, and what becomes of failures.
#[derive(Debug, Args)]
pub(crate) struct FuzzArguments {
    /// The seeds to run, from A up to but not including B.
    #[arg(long, value_name = "A..B", default_value = "0..1000")]
    seeds: Seeds,
    /// The number of threads [default: one per core]
    #[arg(long, value_name = "N")]
    jobs: Option<std::num::NonZero<usize>>,
    /// Inject this bug (requires a build with `--features mutants`).
    #[arg(long, value_name = "NAME")]
    mutant: Option<Named>,
    /// Also inject faults outside the fault model: skipped fsyncs, lost disks and clock jumps.
    /// The violations they cause count as expected losses, not as failures.
    #[arg(long)]
    outside: bool,
    /// Save progress and failing scenarios in this folder. An existing campaign is resumed.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// The maximum number of runs spent on shrinking each failure; 0 disables shrinking.
    #[arg(long, value_name = "N", default_value_t = DEFAULT_RUNS)]
    shrink_runs: u64,
    /// Print the result as one JSON object.
    #[arg(long)]
    json: bool,
}

/// The most lines of a story.
const STORY: usize = 24;

/// Runs the seeds, makes what fails smaller, and says what was found.
pub(crate) fn run(arguments: &FuzzArguments) -> Result<ExitCode, Failure> {
    let mutant = mutant::chosen(arguments.mutant);
    let model = if arguments.outside {
        Model::Outside
    } else {
        Model::Inside
    };
    let mut folder = match &arguments.out {
        Some(path) => Some(Folder::open(path)?),
        None => None,
    };
    let mut campaign = match &mut folder {
        Some(folder) => folder.campaign(mutant, model)?,
        None => Campaign::new(&mutant.name(), model),
    };
    let mut reached = folder
        .as_ref()
        .map_or_else(|| Ok(Coverage::default()), Folder::coverage)?;
    interrupt::listen();
    let retrial = match &folder {
        Some(folder) => shrink::quiet_panics(|| Retrial::of(folder, &mut campaign, mutant))?,
        None => Retrial::default(),
    };
    let started = Instant::now();
    let before = campaign.done.len();
    let jobs = arguments.jobs.map_or_else(cores, std::num::NonZero::get);
    shrink::quiet_panics(|| {
        workers::run_all(
            arguments.seeds,
            jobs,
            mutant,
            &mut campaign,
            &mut reached,
            folder.as_mut(),
        )
    })?;
    let took = started.elapsed();
    let ran = campaign.done.len() - before;
    let found = shrink_all(arguments, mutant, &campaign, &retrial, folder.as_ref())?;
    if arguments.json {
        let mut object = to_json(arguments, &campaign, ran, took, &found);
        object["mended"] = retrial.mended.iter().map(failure_json).collect();
        object["coverage"] = coverage::to_json(&reached);
        println!("{object}");
    } else {
        print(arguments, &campaign, ran, took, &retrial);
        coverage::print(&reached, campaign.done.len());
        for found in found {
            print!("\n{}", found.words);
        }
    }
    Ok(ExitCode::from(u8::from(!campaign.failures.is_empty())))
}

/// A distinct failure: as an object, and in words.
struct Found {
    object: Value,
    words: String,
}

/// Makes every distinct failure smaller, in order of their seeds.
fn shrink_all(
    arguments: &FuzzArguments,
    mutant: Mutant,
    campaign: &Campaign,
    retrial: &Retrial,
    folder: Option<&Folder>,
) -> Result<Vec<Found>, Failure> {
    let mut all = Vec::new();
    for (signature, failure) in campaign.by_seed() {
        let mut object = failure_json(&(signature.clone(), failure.clone()));
        let mut words = format!("{}\n", in_words(failure));
        if arguments.shrink_runs > 0 && !interrupt::happened() {
            let scenario = retrial.scenario(campaign, &signature, failure.seed);
            let small = match shrink::smallest(&scenario, mutant, arguments.shrink_runs) {
                Ok(small) => small,
                Err(NotFailing::Scenario(error)) => return Err(Failure::SetUp(error)),
                Err(NotFailing::Clean) => {
                    words += "the failure did not occur on a second run, so the simulation is not deterministic\n";
                    all.push(Found { object, words });
                    continue;
                }
            };
            if let Some(folder) = folder {
                folder.write_shrunk(&signature, &small.scenario)?;
            }
            let story = shrink::quiet_panics(|| story(&small.scenario, mutant, STORY));
            let story = story.map_err(Failure::SetUp)?;
            object["shrunk"] = shrink::to_json(&small, &story);
            words += &shrink::in_words(&small, &story);
        }
        all.push(Found { object, words });
    }
    Ok(all)
}

/// A distinct failure as an object, without its smallest scenario.
fn failure_json((signature, failure): &(Signature, Known)) -> Value {
    json!({
        "id": signature.id(),
        "seed": failure.seed,
        "runs": failure.runs,
        "violation": failure.violation,
    })
}

fn in_words(failure: &Known) -> String {
    format!(
        "{}, first with seed {}: {}",
        count(failure.runs, "failing run"),
        failure.seed,
        failure.violation
    )
}

fn print(
    arguments: &FuzzArguments,
    campaign: &Campaign,
    ran: u64,
    took: Duration,
    retrial: &Retrial,
) {
    let seconds = took.as_secs_f64().max(1e-9);
    println!(
        "seeds      {} requested, {} done",
        arguments.seeds, campaign.done
    );
    #[expect(clippy::cast_precision_loss, reason = "for people")]
    let rate = ran as f64 / seconds;
    let ran = count(ran, "run");
    println!("speed      {ran} in {seconds:.1} s, {rate:.1} per second");
    println!(
        "total      {} events in {} s of simulated time; {}, {}",
        campaign.events,
        campaign.simulated,
        count(campaign.failed, "failing run"),
        count(campaign.failures.len(), "distinct failure")
    );
    for LossTally {
        assumption,
        invariant,
        seed,
        runs,
    } in &campaign.losses
    {
        let (runs, invariant) = (count(runs, "run"), Invariant::title_of(invariant));
        println!(
            "expected   {invariant} was violated in {runs}, first with seed {seed}; broken \
             assumption: {assumption}"
        );
    }
    for (_, failure) in &retrial.mended {
        println!("fixed      {}", in_words(failure));
    }
}

fn to_json(
    arguments: &FuzzArguments,
    campaign: &Campaign,
    ran: u64,
    took: Duration,
    found: &[Found],
) -> Value {
    json!({
        "seeds": [arguments.seeds.first, arguments.seeds.end],
        "mutant": campaign.mutant,
        "done": campaign.done.len(),
        "ran": ran,
        "wall_s": took.as_secs_f64(),
        "events": campaign.events,
        "simulated_micros": campaign.simulated.0,
        "failed": campaign.failed,
        "model": campaign.model,
        "lost": campaign.lost,
        "losses": campaign.losses,
        "interrupted": interrupt::happened(),
        "failures": found.iter().map(|found| found.object.clone()).collect::<Vec<_>>(),
    })
}
