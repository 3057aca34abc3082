//! `quorate fuzz-merge`: combines campaign folders into the result of one campaign over all their seeds.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::Args;
use quorate_sim::fuzz::{Campaign, Coverage, campaign_scenario};

use super::folder::Folder;
use super::plan::Plan;
use super::report::{Report, ReportArguments};
use super::results::Results;
use super::retrial::Retrial;
use super::{findings, gaps};
use crate::failure::Failure;
use crate::interrupt;

/// The folders to merge, and where the result goes.
#[derive(Debug, Args)]
pub(crate) struct MergeArguments {
    /// Folders written by `quorate fuzz --out`. They may overlap.
    #[arg(value_name = "FOLDER", required = true)]
    folders: Vec<PathBuf>,
    /// Save the merged campaign in this folder. A campaign that is already there is merged too.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    #[command(flatten)]
    report: ReportArguments,
}

/// Merges the folders, shrinks each distinct failure, and prints the report.
pub(crate) fn merge(arguments: &MergeArguments) -> Result<ExitCode, Failure> {
    let mut results = Results::read(&arguments.folders[0])?;
    for path in &arguments.folders[1..] {
        results.add(path)?;
    }
    let mut out = None;
    if let Some(path) = &arguments.out {
        let folder = out.insert(Folder::open(path)?);
        if folder.has_campaign() {
            results.add(path)?;
        }
    }
    let mut campaign = Campaign::new(&results.mutant.name(), results.model);
    let mut coverage = Coverage::default();
    for run in results.runs.values() {
        campaign.add(run);
        coverage.record(run.seed, run.situations);
    }
    if let Some(folder) = &mut out {
        save(folder, &results, &campaign, &coverage)?;
    }
    interrupt::listen();
    let (budget, retrial) = (arguments.report.shrink_runs, Retrial::default());
    let report = Report {
        plan: Plan::whole(results.seeds),
        found: findings::shrink_all(budget, results.mutant, &campaign, &retrial, out.as_ref())?,
        gaps: Some(gaps::find(results.seeds, &campaign.done, &results.folders)),
        campaign,
        coverage,
        ran: 0,
        took: Duration::ZERO,
        fixed: Vec::new(),
    };
    Ok(report.finish(&arguments.report))
}

/// Writes the folder that one campaign over all seeds would have written.
fn save(
    folder: &mut Folder,
    results: &Results,
    campaign: &Campaign,
    coverage: &Coverage,
) -> Result<(), Failure> {
    let saved = folder.campaign(results.mutant, results.model)?.done;
    folder.write_plan(Plan::whole(results.seeds))?;
    for run in results
        .runs
        .values()
        .filter(|run| !saved.contains(run.seed))
    {
        folder.append(run)?;
    }
    for (signature, failure) in campaign.by_seed() {
        folder.write_failure(&signature, &campaign_scenario(campaign.model, failure.seed))?;
    }
    folder.write(campaign, coverage)
}
