//! Runs a mutant on the scenarios of its generator until the expected invariant detects it.

use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_base::Micros;

use super::generators::Intervention;
use super::{Case, Generator};
use crate::fuzz::{RecoveryPhase, panic_message};
use crate::mutant::Mutant;
use crate::notice::Recording;
use crate::observer::{Invariant, Violation};
use crate::scenario::ScenarioError;
use crate::world::World;

/// The result of searching random seeds for a simulation run that detects an injected bug: one row of the mutation
/// suite's kill matrix.
#[derive(Clone, Debug)]
pub struct Search {
    /// The number of scenarios that were run.
    pub seeds: u64,
    /// The total number of events in all runs.
    pub events: u64,
    /// The total simulated time of all runs.
    pub simulated: Micros,
    /// The invariants that were violated, in display order, each with the first seed that violated it.
    pub noticed: Vec<(Invariant, u64)>,
    /// The run in which the expected invariant detected the mutant, or `None` if the mutant survived.
    pub kill: Option<Kill>,
}

/// The detection of an injected bug in mutation testing: the random seed of the run, and the violation of the invariant
/// that was expected to catch it.
#[derive(Clone, Debug)]
pub struct Kill {
    /// The seed of the scenario.
    pub seed: u64,
    /// The violation of the expected invariant.
    pub violation: Violation,
}

/// The invariant violations, event count and simulated time of one run of a mutation-testing scenario.
#[derive(Clone, Debug)]
pub struct Observed {
    /// The number of events processed.
    pub events: u64,
    /// The simulated time that the run covered.
    pub simulated: Micros,
    /// The first violation of every invariant that broke.
    pub violations: Vec<Violation>,
    /// The panic message, if a simulated node panicked during the run because an internal assertion failed.
    pub panic: Option<String>,
}

/// A run with more events per simulated second than this is a message storm, and is stopped.
const EVENTS_PER_SECOND: u64 = 20_000;

/// The event limit includes this many additional seconds, to allow for the start of a run.
const STARTUP_SECONDS: u64 = 10;

/// Searches for a run that exposes an injected bug, by simulating its scenario with up to `limit` random seeds until
/// the expected invariant is violated.
///
/// `control` receives the number of finished seeds, and may stop the search.
///
/// # Errors
///
/// Fails if the generator makes an invalid scenario.
pub fn search(
    case: &Case,
    limit: u64,
    control: &mut dyn FnMut(u64) -> ControlFlow<()>,
) -> Result<Search, ScenarioError> {
    let mut search = Search {
        seeds: 0,
        events: 0,
        simulated: Micros::ZERO,
        noticed: Vec::new(),
        kill: None,
    };
    for seed in 0..limit {
        let observed = observe(&case.generator, seed, case.mutant, Some(case.owner))?;
        search.add(case.owner, seed, observed);
        if search.kill.is_some() || control(search.seeds).is_break() {
            break;
        }
    }
    Ok(search)
}

/// Simulates the scenario of one seed until it ends, the invariant `until` is violated, or the
/// code under test panics.
///
/// # Errors
///
/// Fails if the generator makes an invalid scenario.
pub fn observe(
    generator: &Generator,
    seed: u64,
    mutant: Mutant,
    until: Option<Invariant>,
) -> Result<Observed, ScenarioError> {
    let scenario = generator.scenario(seed);
    let intervention = generator.intervention;
    let mut world = World::with_mutant(scenario, None, Recording::Off, mutant)?;
    // After a panic, only the world's counters and violations are read.
    let ended = catch_unwind(AssertUnwindSafe(|| run(&mut world, intervention, until)));
    let panic = ended.err().map(|panic| panic_message(&*panic).to_owned());
    Ok(Observed {
        events: world.events(),
        simulated: world.now(),
        violations: world.env.observer.violations().cloned().collect(),
        panic,
    })
}

/// Runs to the end, a message storm or a violation of `until`. Checks the recovery phase if the scenario has one.
fn run(world: &mut World, intervention: Intervention, until: Option<Invariant>) {
    let mut recovery = RecoveryPhase::of(world.scenario());
    let mut known_violations = 0;
    let mut next_action = world.next_action();
    while world.step() {
        if intervention == Intervention::ProbeFromOldestEntry && world.next_action() != next_action
        {
            next_action = world.next_action();
            world.probe_from_log_start();
        }
        let is_storm =
            world.events() > EVENTS_PER_SECOND * (STARTUP_SECONDS + world.now().as_secs());
        if is_storm {
            return;
        }
        if let Some(recovery) = &mut recovery {
            recovery.watch(world);
        }
        let violations = world.env.observer.violations().count();
        if violations > known_violations {
            known_violations = violations;
            let is_awaited = |violation: &Violation| Some(violation.invariant) == until;
            if world.env.observer.violations().any(is_awaited) {
                return;
            }
        }
    }
    if let Some(recovery) = recovery {
        recovery.end(world);
    }
}

impl Search {
    /// Adds the run of `seed`. It kills the mutant if it violated `owner`.
    fn add(&mut self, owner: Invariant, seed: u64, run: Observed) {
        self.seeds += 1;
        self.events += run.events;
        self.simulated = self.simulated + run.simulated;
        for violation in run.violations {
            let invariant = violation.invariant;
            if let Err(index) = self
                .noticed
                .binary_search_by_key(&invariant, |(name, _)| *name)
            {
                self.noticed.insert(index, (invariant, seed));
            }
            if invariant == owner && self.kill.is_none() {
                self.kill = Some(Kill { seed, violation });
            }
        }
    }
}
