//! `quorate fuzz`: random scenarios on all cores, until something breaks or the seeds are through.
//!
//! A failure is on the disk before the next seed is reported, so whatever ends the program, nothing
//! that was found is lost; and the folder says which seeds are done, so the same command goes on
//! where it was. What is found does not depend on how many threads look for it.

mod coverage;
mod findings;
mod folder;
mod gaps;
mod journal;
mod merge;
mod plan;
mod report;
mod results;
mod retrial;
mod seeds;
mod shard;
mod workers;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

use clap::Args;
use quorate_sim::fuzz::{Campaign, Coverage, Model};

use crate::failure::Failure;
use crate::mutant::{self, Named};
use crate::{interrupt, shrink};
use folder::Folder;
pub(crate) use merge::{MergeArguments, merge};
use plan::Plan;
use report::{Report, ReportArguments};
use retrial::Retrial;
use seeds::Seeds;
use shard::Shard;
pub(crate) use workers::cores;

/// Which seeds, and what becomes of failures.
#[derive(Debug, Args)]
pub(crate) struct FuzzArguments {
    /// The seeds to run, from A up to but not including B.
    #[arg(long, value_name = "A..B", default_value = "0..1000")]
    seeds: Seeds,
    /// Run only part I of N equal parts of the seeds, counting from 1. Combine the --out folders
    /// with `quorate fuzz-merge`.
    #[arg(long, value_name = "I/N")]
    shard: Option<Shard>,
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
    #[command(flatten)]
    report: ReportArguments,
}

/// Runs the seeds, makes what fails smaller, and says what was found.
pub(crate) fn run(arguments: &FuzzArguments) -> Result<ExitCode, Failure> {
    let mutant = mutant::chosen(arguments.mutant);
    let model = if arguments.outside {
        Model::Outside
    } else {
        Model::Inside
    };
    let plan = Plan {
        seeds: arguments.seeds,
        shard: arguments.shard,
    };
    let mut folder = arguments.out.as_deref().map(Folder::open).transpose()?;
    let mut campaign = Campaign::new(&mutant.name(), model);
    let mut coverage = Coverage::default();
    let mut retrial = Retrial::default();
    interrupt::listen();
    if let Some(folder) = &mut folder {
        campaign = folder.campaign(mutant, model)?;
        coverage = folder.coverage()?;
        if plan.shard.is_some() {
            folder.warn_of_other_build();
        }
        // Saved now, so that a merge can name a shard that was killed during its first run.
        folder.write_plan(plan)?;
        folder.write(&campaign, &coverage)?;
        retrial = shrink::quiet_panics(|| Retrial::of(folder, &mut campaign, mutant))?;
    }
    let started = Instant::now();
    let before = campaign.done.len();
    let jobs = arguments.jobs.map_or_else(cores, std::num::NonZero::get);
    shrink::quiet_panics(|| {
        workers::run_all(
            plan.range(),
            jobs,
            mutant,
            &mut campaign,
            &mut coverage,
            folder.as_mut(),
        )
    })?;
    let took = started.elapsed();
    let budget = arguments.report.shrink_runs;
    let report = Report {
        plan,
        ran: campaign.done.len() - before,
        took,
        found: findings::shrink_all(budget, mutant, &campaign, &retrial, folder.as_ref())?,
        campaign,
        coverage,
        fixed: retrial.fixed,
        gaps: None,
    };
    Ok(report.finish(&arguments.report))
}
