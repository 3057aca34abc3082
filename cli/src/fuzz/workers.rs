//! Threads that run seeds, and one that takes in what comes of them.

use std::io::{IsTerminal, stderr};
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::thread;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressStyle};
use quorate_sim::Mutant;
use quorate_sim::fuzz::{
    Campaign, Coverage, Discovery, Model, Ranges, RunRecord, campaign_scenario, explore,
};

use super::folder::Folder;
use crate::failure::Failure;
use crate::interrupt;

/// How many threads can run at once.
pub(crate) fn cores() -> usize {
    thread::available_parallelism().map_or(1, std::num::NonZero::get)
}

/// Runs all seeds that are not done, and writes down what is found when it is found.
pub(super) fn run_all(
    seeds: Range<u64>,
    jobs: usize,
    mutant: Mutant,
    campaign: &mut Campaign,
    coverage: &mut Coverage,
    mut folder: Option<&mut Folder>,
) -> Result<(), Failure> {
    let progress = progress_bar(seeds.end - seeds.start);
    let (model, done) = (campaign.model, campaign.done.clone());
    let next = AtomicU64::new(seeds.start);
    let mut outcome = Ok(());
    thread::scope(|scope| {
        let (sender, receiver) = channel();
        for _ in 0..jobs {
            let (sender, next, done) = (sender.clone(), &next, &done);
            scope.spawn(move || run_some(seeds.end, next, done, (mutant, model), &sender));
        }
        drop(sender);
        for run in receiver {
            let written = record(&run, campaign, coverage, folder.as_deref_mut());
            if written.is_err() {
                // Who cannot write what is found should not go on looking for it.
                next.store(seeds.end, Ordering::Relaxed);
                outcome = written;
                break;
            }
            progress.inc(1);
            progress.set_message(format!(
                "{} failed ({} distinct)",
                campaign.failed,
                campaign.failures.len()
            ));
        }
    });
    progress.finish_and_clear();
    outcome?;
    folder.map_or(Ok(()), |folder| folder.write(campaign, coverage))
}

/// Counts a run and saves it. A new failure is saved at once.
fn record(
    run: &RunRecord,
    campaign: &mut Campaign,
    coverage: &mut Coverage,
    folder: Option<&mut Folder>,
) -> Result<(), Failure> {
    coverage.record(run.seed, run.situations);
    let is_new = campaign.add(run) == Discovery::Failure;
    let Some(folder) = folder else {
        return Ok(());
    };
    folder.append(run)?;
    match &run.violation {
        Some(violation) if is_new => {
            let scenario = campaign_scenario(campaign.model, run.seed);
            folder.write_failure(&violation.signature(), &scenario)?;
            folder.write(campaign, coverage)
        }
        _ => folder.write_now_and_then(campaign, coverage),
    }
}

/// Takes the next seed until there is none, or it is interrupted.
fn run_some(
    end: u64,
    next: &AtomicU64,
    done: &Ranges,
    (mutant, model): (Mutant, Model),
    sender: &Sender<RunRecord>,
) {
    while !interrupt::happened() {
        let advance = |seed| (seed < end).then(|| seed + 1);
        let Ok(seed) = next.try_update(Ordering::Relaxed, Ordering::Relaxed, advance) else {
            return;
        };
        if done.contains(seed) {
            continue;
        }
        let explored = explore(&campaign_scenario(model, seed), mutant);
        let (outcome, situations) = explored.expect("a generated scenario is valid");
        let run = RunRecord::new(seed, &outcome, situations);
        if sender.send(run).is_err() {
            return;
        }
    }
}

fn progress_bar(seeds: u64) -> ProgressBar {
    if !stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let template = "{bar:32} {pos}/{len} seeds, {per_sec}  {msg}, {eta} left";
    let style = ProgressStyle::with_template(template).expect("the template is written here");
    let bar = ProgressBar::new(seeds).with_style(style);
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}
