//! The report and the exit code of a campaign, whether it was run or merged.

use std::process::ExitCode;
use std::time::Duration;

use clap::Args;
use quorate_sim::fuzz::{Campaign, Coverage, Failure as Known, LossTally, Signature};
use quorate_sim::observer::Invariant;
use quorate_sim::shrink::DEFAULT_RUNS;
use serde_json::{Value, json};

use super::coverage;
use super::findings::{Found, describe, failure_json};
use super::gaps::Gap;
use super::journal::BUILD;
use super::plan::Plan;
use crate::interrupt;
use crate::output::count;

/// The options that `fuzz` and `fuzz-merge` share.
#[derive(Debug, Args)]
pub(super) struct ReportArguments {
    /// The maximum number of runs spent on shrinking each failure; 0 disables shrinking.
    #[arg(long, value_name = "N", default_value_t = DEFAULT_RUNS)]
    pub(super) shrink_runs: u64,
    /// Print the result as one JSON object.
    #[arg(long)]
    json: bool,
}

/// The result of a command.
pub(super) struct Report {
    pub(super) plan: Plan,
    pub(super) campaign: Campaign,
    pub(super) coverage: Coverage,
    /// The number of seeds that this command ran.
    pub(super) ran: u64,
    pub(super) took: Duration,
    pub(super) found: Vec<Found>,
    pub(super) fixed: Vec<(Signature, Known)>,
    /// The incomplete shards and seeds, if this is a merge.
    pub(super) gaps: Option<Vec<Gap>>,
}

impl Report {
    /// Prints the report and returns the exit code.
    pub(super) fn finish(&self, arguments: &ReportArguments) -> ExitCode {
        if arguments.json {
            println!("{}", self.to_json());
        } else {
            self.print_progress();
            self.print_results();
        }
        let gaps = self.gaps.as_deref().unwrap_or_default();
        if !gaps.is_empty() {
            eprintln!(
                "error: the campaign is incomplete; run or resume the following, then merge again"
            );
            for gap in gaps {
                eprintln!("{gap}");
            }
        }
        match (self.campaign.failures.is_empty(), gaps.is_empty()) {
            (true, true) => ExitCode::SUCCESS,
            (false, _) => ExitCode::from(1),
            (true, false) => ExitCode::from(2),
        }
    }

    fn print_progress(&self) {
        let (seeds, done) = (self.plan.seeds, &self.campaign.done);
        if done.is_empty() {
            println!("seeds      {seeds} requested, none done");
        } else {
            println!("seeds      {seeds} requested, {done} done");
        }
        if let Some(shard) = self.plan.shard {
            println!(
                "shard      {shard}: seeds {:?}, build {BUILD}",
                self.plan.range()
            );
        }
        if self.gaps.is_none() {
            let seconds = self.took.as_secs_f64().max(1e-9);
            #[expect(clippy::cast_precision_loss, reason = "for people")]
            let rate = self.ran as f64 / seconds;
            let ran = count(self.ran, "run");
            println!("speed      {ran} in {seconds:.1} s, {rate:.1} per second");
        }
    }

    fn print_results(&self) {
        let campaign = &self.campaign;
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
        for (_, failure) in &self.fixed {
            println!("fixed      {}", describe(failure));
        }
        coverage::print(&self.coverage, campaign.done.len());
        for found in &self.found {
            print!("\n{}", found.text);
        }
    }

    fn to_json(&self) -> Value {
        let campaign = &self.campaign;
        let mut object = json!({
            "seeds": self.plan.seeds,
            "shard": self.plan.shard,
            "build": BUILD,
            "mutant": campaign.mutant,
            "done": campaign.done.len(),
            "ran": self.ran,
            "wall_s": self.took.as_secs_f64(),
            "events": campaign.events,
            "simulated_micros": campaign.simulated.0,
            "failed": campaign.failed,
            "model": campaign.model,
            "lost": campaign.lost,
            "losses": campaign.losses,
            "interrupted": interrupt::happened(),
            "failures": self.found.iter().map(|found| &found.object).collect::<Vec<_>>(),
            "mended": self.fixed.iter().map(failure_json).collect::<Value>(),
            "coverage": coverage::to_json(&self.coverage),
        });
        if let Some(gaps) = &self.gaps {
            object["missing"] = json!(gaps);
        }
        object
    }
}
