//! The searches: every mutant through its generator, and no mutant through all generators.

use std::io::{IsTerminal, stderr};
use std::ops::ControlFlow;

use indicatif::{ProgressBar, ProgressStyle};
use quorate_sim::Mutant;
use quorate_sim::mutation::{Case, Search, cases, generators, observe, search};

use crate::failure::Failure;
use crate::mutant::Named;
use crate::{interrupt, shrink};

/// What came of all searches.
pub(super) struct Found {
    /// Every mutant, and what came of it.
    pub(super) rows: Vec<(Case, Search)>,
    /// What the program without a bug violates.
    pub(super) alarms: Vec<FalseAlarm>,
    /// The search was interrupted.
    pub(super) is_interrupted: bool,
}

/// Something that the program without a bug violates.
pub(super) struct FalseAlarm {
    pub(super) generator: &'static str,
    pub(super) seed: u64,
    pub(super) words: String,
}

impl Found {
    /// Whether all mutants are dead, and nothing else is.
    pub(super) fn is_as_it_should_be(&self) -> bool {
        let all_dead = self.rows.iter().all(|(_, search)| search.kill.is_some());
        all_dead && self.alarms.is_empty() && !self.is_interrupted
    }
}

/// Searches for the mutants that were named, or all and then none.
pub(super) fn search_all(only: &[Named], seeds: u64) -> Result<Found, Failure> {
    let is_chosen = |case: &Case| {
        let mut names = only.iter();
        only.is_empty() || names.any(|Named(mutant)| *mutant == case.mutant)
    };
    let chosen: Vec<Case> = cases().into_iter().filter(is_chosen).collect();
    interrupt::listen();
    let progress = progress(chosen.len());
    let found = shrink::quiet_panics(|| {
        let mut rows = Vec::new();
        for case in chosen {
            if interrupt::happened() {
                break;
            }
            progress.set_message(case.mutant.name());
            let searched = search(&case, seeds, &mut |_| go_on()).map_err(Failure::SetUp)?;
            rows.push((case, searched));
            progress.inc(1);
        }
        progress.set_message("control runs without a mutant");
        let alarms = if only.is_empty() {
            false_alarms(seeds)?
        } else {
            Vec::new()
        };
        Ok(Found {
            rows,
            alarms,
            is_interrupted: interrupt::happened(),
        })
    });
    progress.finish_and_clear();
    found
}

fn go_on() -> ControlFlow<()> {
    if interrupt::happened() {
        ControlFlow::Break(())
    } else {
        ControlFlow::Continue(())
    }
}

fn progress(length: usize) -> ProgressBar {
    if !stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template("{bar:30} {pos}/{len} {elapsed} {msg}")
        .unwrap_or_else(|_| ProgressStyle::default_bar());
    ProgressBar::new(length as u64).with_style(style)
}

/// What the program without a bug violates in any generator.
fn false_alarms(seeds: u64) -> Result<Vec<FalseAlarm>, Failure> {
    let mut alarms = Vec::new();
    let mut controls: Vec<_> = generators().iter().map(|it| (*it, Mutant::NONE)).collect();
    // Some mutants change more than their rule, and need a control of their own.
    for case in cases() {
        let control = case.mutant.control();
        if !controls
            .iter()
            .any(|(it, other)| it.name == case.generator.name && *other == control)
        {
            controls.push((case.generator, control));
        }
    }
    for (generator, control) in controls {
        for seed in 0..seeds {
            if interrupt::happened() {
                return Ok(alarms);
            }
            let seen = observe(&generator, seed, control, None).map_err(Failure::SetUp)?;
            let violations = seen.violations.iter();
            let words = violations.map(|it| format!("{}: {}", it.invariant, it.words));
            alarms.extend(words.chain(seen.panic).map(|words| FalseAlarm {
                generator: generator.name,
                seed,
                words,
            }));
        }
    }
    Ok(alarms)
}
