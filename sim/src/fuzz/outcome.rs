//! Runs a fuzzing scenario, reports its outcome, and groups failures by their signature.

use std::any::Any;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_base::Micros;
use quorate_lincheck::{Register, Verdict as CheckerVerdict};
use serde::{Deserialize, Serialize};

use super::recovery::RecoveryPhase;
use crate::fault_model::{Breach, Loss, Verdict};
use crate::mutant::Mutant;
use crate::notice::Recording;
use crate::observer::Invariant;
use crate::scenario::{Scenario, ScenarioError};
use crate::situation::Situations;
use crate::world::World;

/// The result of simulating one scenario: its length, the hash of its events, and the first invariant violation, if
/// any. The same scenario has the same outcome on every platform.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The number of events processed.
    pub events: u64,
    /// The simulated time that the run covered.
    pub simulated: Micros,
    /// The digest of the run.
    pub digest: u64,
    /// The first violation, unless it was an expected loss.
    pub violation: Option<Violation>,
    /// The first violation, if it followed a broken assumption that the invariant depends on.
    pub loss: Option<ExpectedLoss>,
}

/// An invariant violation caused by a fault outside the fault model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpectedLoss {
    /// The broken assumption, with the node and the time.
    pub breach: Breach,
    /// The violation that followed the broken assumption.
    pub violation: Violation,
}

/// A violation of an invariant during a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Violation {
    /// The invariant's name.
    pub invariant: String,
    /// A description of how the invariant was violated.
    pub witness: String,
    /// The simulated time of the violation.
    pub at: Micros,
    /// The number of the event in which the violation occurred.
    pub event: u64,
}

/// The key that groups failures with the same cause: the invariant, and the violation's description without its
/// numbers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Signature {
    /// The invariant's name.
    pub invariant: String,
    /// The violation's description, with `#` in place of every number.
    pub witness: String,
}

/// The invariant name under which a panic is reported.
const PANIC: &str = "No panic";
/// The invariant name under which a message storm is reported: messages that cause ever more messages.
const STORM: &str = "No message storm";
/// A run with more events per simulated second than this, on average, is a message storm. Seven busy voters have fewer
/// than a thousand. Without a limit, a storm would block the search forever.
const EVENTS_PER_SECOND: u64 = 5_000;
/// The additional events that are allowed for the start of a run.
const STARTUP_EVENTS: u64 = 50_000;

/// The number of steps that the linearizability checker may spend on one key.
const CHECKER_STEPS: u64 = 20_000;
/// One seed in this many is run twice, to check that the simulation is deterministic.
const REPEATED_ONE_IN: u64 = 64;

/// Runs a scenario to its end or to the first violation.
///
/// # Errors
///
/// Fails if the scenario is invalid, or if its load needs a trace file.
pub fn run(scenario: &Scenario, mutant: Mutant) -> Result<Outcome, ScenarioError> {
    explore(scenario, mutant).map(|(outcome, _)| outcome)
}

/// Simulates a scenario with an injected bug like [`run`], and also returns the rare situations that the run
/// reached, to measure fuzzing coverage.
///
/// # Errors
///
/// Fails if the scenario is invalid, or if its load needs a trace file.
pub fn explore(
    scenario: &Scenario,
    mutant: Mutant,
) -> Result<(Outcome, Situations), ScenarioError> {
    let mut world = World::with_mutant(scenario.clone(), None, Recording::Off, mutant)?;
    let outcome = outcome_of(&mut world, mutant);
    Ok((outcome, world.situations()))
}

/// Runs a scenario like [`run`], while the specification of a Raft node judges every step.
///
/// # Errors
///
/// Fails if the scenario is invalid, or if its load needs a trace file.
#[cfg(feature = "checking")]
#[doc(hidden)]
pub fn run_with_specification(
    scenario: &Scenario,
) -> Result<(Outcome, quorate_testkit::Specs), ScenarioError> {
    let mut world = World::with_mutant(scenario.clone(), None, Recording::Off, Mutant::NONE)?;
    // The nodes have started, but have not written anything.
    let mut specs = quorate_testkit::Specs::default();
    for raft in world.nodes.iter().filter_map(|node| node.raft()) {
        specs.started(raft);
    }
    world.env.observer.specs = Some(specs);
    let outcome = outcome_of(&mut world, Mutant::NONE);
    Ok((outcome, world.env.observer.specs.take().unwrap_or_default()))
}

fn outcome_of(world: &mut World, mutant: Mutant) -> Outcome {
    // The kernel panics when it reaches an impossible state, which counts as a failure like any other. After a panic,
    // only the world's counters and records are read.
    let ended = catch_unwind(AssertUnwindSafe(|| run_to_end(world, mutant)));
    let found = ended.unwrap_or_else(|panic| {
        let message = panic_message(&*panic).to_owned();
        Some(Finding::outside_invariants(world, PANIC, message))
    });
    let (violation, loss) = match found {
        None => (None, None),
        Some(Finding { violation, breach }) => match breach {
            None => (Some(violation), None),
            Some(breach) => (None, Some(ExpectedLoss { breach, violation })),
        },
    };
    Outcome {
        events: world.events(),
        simulated: world.now(),
        digest: world.digest(),
        violation,
        loss,
    }
}

/// Returns the message of a caught panic.
pub(crate) fn panic_message(panic: &(dyn Any + Send)) -> &str {
    panic
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("a panic with no message")
}

/// The first violation of a run, and the broken assumption that explains it, if any.
struct Finding {
    violation: Violation,
    breach: Option<Breach>,
}

impl Finding {
    /// Converts the world's verdict. Returns `None` if no invariant was violated.
    fn from_verdict(world: &World) -> Option<Self> {
        let (invariant, witness, breach) = match world.verdict() {
            Verdict::Clean => return None,
            Verdict::Violated { invariant, witness } => (invariant, witness, None),
            Verdict::ExpectedLoss {
                breach,
                invariant,
                witness,
            } => (invariant, witness, Some(breach)),
        };
        let violation = violation(world, invariant.name(), witness);
        Some(Self { violation, breach })
    }

    /// Reports a panic or a message storm. Any breach that lost state explains it, but a clock fault does not.
    fn outside_invariants(world: &World, name: &str, witness: String) -> Self {
        let lost_state = |breach: &&Breach| breach.loss != Loss::Time;
        Self {
            violation: violation(world, name, witness),
            breach: world.breaches().iter().find(lost_state).cloned(),
        }
    }
}

/// Runs to the end or to the first violation, then applies the final checks: linearizability, progress in the recovery
/// phase if there is one, and for some seeds determinism.
fn run_to_end(world: &mut World, mutant: Mutant) -> Option<Finding> {
    let mut recovery = RecoveryPhase::of(world.scenario());
    while world.step() {
        if world.is_violated() {
            return Finding::from_verdict(world);
        }
        if world.events() > STARTUP_EVENTS + EVENTS_PER_SECOND * world.now().as_secs() {
            let witness = format!("{} events in the first {} s", world.events(), world.now());
            return Some(Finding::outside_invariants(world, STORM, witness));
        }
        if let Some(recovery) = &mut recovery {
            recovery.watch(world);
        }
    }
    let history_error = check_linearizability(world);
    world.record_check(Invariant::Linearizability, history_error);
    if let Some(recovery) = recovery {
        recovery.end(world);
    }
    if world.scenario().seed.is_multiple_of(REPEATED_ONE_IN) && !world.is_violated() {
        check_determinism(world, mutant);
    }
    Finding::from_verdict(world)
}

/// Repeats the run from the start, and checks that the digest is the same.
fn check_determinism(world: &mut World, mutant: Mutant) {
    let scenario = world.scenario().clone();
    let mut again = World::with_mutant(scenario, None, Recording::Off, mutant)
        .expect("a scenario that was run can be run again");
    while again.events() < world.events() && again.step() {}
    world.check_repeated(again.digest());
}

/// Checks the clients' history with the independent linearizability checker, and describes any violation. A history
/// that it cannot decide within its budget passes, because the observer has already checked it against the log.
fn check_linearizability(world: &World) -> Option<String> {
    let history = world.client_history();
    let report = quorate_lincheck::check(&Register::default(), &history, CHECKER_STEPS);
    match report.verdict {
        CheckerVerdict::NotLinearizable(witness) => {
            Some(format!("in the client history, {witness}"))
        }
        CheckerVerdict::Linearizable | CheckerVerdict::Undecided { .. } => None,
    }
}

fn violation(world: &World, invariant: &str, witness: String) -> Violation {
    Violation {
        invariant: invariant.into(),
        witness,
        at: world.now(),
        event: world.events(),
    }
}

impl Violation {
    /// Returns the signature that this violation shares with others of the same cause.
    pub fn signature(&self) -> Signature {
        let mut witness = String::new();
        for character in self.witness.chars() {
            if !character.is_ascii_digit() {
                witness.push(character);
            } else if !witness.ends_with('#') {
                witness.push('#');
            }
        }
        Signature {
            invariant: self.invariant.clone(),
            witness,
        }
    }
}

impl Signature {
    /// Returns the ID of this group of fuzzing failures with the same cause: 16 hexadecimal digits that are the same on
    /// every machine.
    pub fn id(&self) -> String {
        let text = format!("{}\n{}", self.invariant, self.witness);
        format!("{:016x}", xxhash_rust::xxh3::xxh3_64(text.as_bytes()))
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} at {} s, event {}: {}",
            Invariant::title_of(&self.invariant),
            self.at,
            self.event,
            self.witness
        )
    }
}
