//! Repeats a simulated run with a real state machine.

pub(crate) mod failure;
mod replay;
mod shrink;

use quorate_base::{Micros, NodeId, Random};
use quorate_host::Context;

pub use self::failure::{Failure, Problem};
use self::replay::Script;
use crate::faults::Setup;
use crate::run::{Instance, Step};
use crate::world::simulate;

const LONG_RUN: usize = 5_000;
/// The long run compares states only this often, because they may grow with every command.
const LONG_STRIDE: usize = 250;
const START_TIME: Micros = Micros::from_secs(1_800_000_000);

/// An instance that no run has, and the step that restores it from the reference.
const SPARE: Instance = Instance::MAX;
const COPY: Step = Step::Restore {
    instance: SPARE,
    node: NodeId(1),
    from: SPARE,
};

/// A state machine under test, in any language. For one in Rust, use `Group` instead.
///
/// An error describes an exception or a panic in the state machine, or a value that cannot be encoded.
#[expect(async_fn_in_trait, reason = "the futures never change threads")]
#[expect(clippy::missing_errors_doc, reason = "the trait documents them")]
pub trait Subject {
    /// One copy of the state machine.
    type Instance;
    /// A command.
    type Command;

    /// Generates a command.
    fn generate(&mut self, random: &mut Random) -> Result<Self::Command, String>;

    /// Generates a command that may depend on the current state. By default, it does not.
    fn generate_for(
        &mut self,
        _instance: &Self::Instance,
        random: &mut Random,
    ) -> Result<Self::Command, String> {
        self.generate(random)
    }

    /// Creates an instance in the initial state.
    fn start(&mut self) -> Result<Self::Instance, String>;

    /// Executes a command, and returns the encoded reply.
    fn apply(
        &mut self,
        instance: &mut Self::Instance,
        command: &Self::Command,
    ) -> Result<Vec<u8>, String>;

    /// Executes a command with its index and time. By default, it ignores them.
    fn apply_in(
        &mut self,
        instance: &mut Self::Instance,
        command: &Self::Command,
        _context: Context,
    ) -> Result<Vec<u8>, String> {
        self.apply(instance, command)
    }

    /// Takes a snapshot of an instance, and restores a new instance from it.
    async fn copy(&mut self, instance: &mut Self::Instance) -> Result<Self::Instance, String>;

    /// Returns descriptions of both states if they differ.
    async fn compare(
        &mut self,
        instances: [&Self::Instance; 2],
    ) -> Result<Option<[String; 2]>, String>;

    /// Describes a command for a report.
    fn describe_command(&self, command: &Self::Command) -> String;

    /// Describes an encoded reply for a report.
    fn describe_reply(&self, reply: &[u8]) -> String;
}

/// Simulates one seed, and checks that `subject` behaves alike on every node. Returns the number of commands.
///
/// # Errors
///
/// If the replicas differ, a snapshot loses a part of the state, or the state machine fails.
pub async fn check<S: Subject>(subject: &mut S, setup: Setup, seed: u64) -> Result<usize, Failure> {
    let run = simulate(setup, seed)
        .map_err(|violation| Failure::without_steps(seed, Problem::Node, &violation.to_string()))?;
    let mut steps = Vec::new();
    for step in run.steps {
        steps.push(step);
        // The nodes of a run restore too rarely to catch a state that lasts for one command.
        if let Step::Command(_) = step {
            steps.extend([COPY, Step::End(SPARE)]);
        }
    }
    check_steps(subject, seed, steps, 1).await
}

/// Runs 5,000 commands on a few instances without a network, to reach limits that no seed of [`check`] reaches.
///
/// # Errors
///
/// As for [`check`].
pub async fn check_long<S: Subject>(subject: &mut S, seed: u64) -> Result<(), Failure> {
    let mut steps = vec![Step::Start {
        instance: 0,
        node: NodeId(2),
    }];
    for number in 0..LONG_RUN {
        steps.push(Step::Command(number));
        if number % LONG_STRIDE == 0 {
            steps.extend([Step::End(SPARE), COPY]);
        }
    }
    check_steps(subject, seed, steps, LONG_STRIDE)
        .await
        .map(drop)
}

async fn check_steps<S: Subject>(
    subject: &mut S,
    seed: u64,
    steps: Vec<Step>,
    stride: usize,
) -> Result<usize, Failure> {
    let commands = generate(subject, seed, count_commands(&steps))?;
    let script = Script { commands, stride };
    let Err(found) = replay::replay(subject, &script, &steps).await else {
        return Ok(script.commands.len());
    };
    let original = count_commands(&found.steps);
    let found = shrink::shrink(subject, &script, found).await;
    Err(Failure::new(seed, &found, original, |number| {
        subject.describe_command(&script.commands[number].0)
    }))
}

/// Generates each command from the state that the earlier ones have produced.
pub(crate) fn generate<S: Subject>(
    subject: &mut S,
    seed: u64,
    count: usize,
) -> Result<Vec<(S::Command, Context)>, Failure> {
    let failed = |problem| move |error: String| Failure::without_steps(seed, problem, &error);
    let mut instance = subject.start().map_err(failed(Problem::Error))?;
    let (mut random, mut timing) = (Random::new(!seed), Random::new(seed));
    let (mut context, mut commands) = (Context::default(), Vec::new());
    (context.index, context.time) = (1, START_TIME);
    let mut has_failed = false;
    for _ in 0..count {
        if timing.chance(200) {
            context.position += 1;
        } else {
            let longest = Micros::from_secs(if timing.chance(20) { 3_600 } else { 1 });
            (context.index, context.position) = (context.index + 1 + timing.below(2), 0);
            context.time = context.time + timing.span(Micros::ZERO, longest);
        }
        let command = subject
            .generate_for(&instance, &mut random)
            .map_err(failed(Problem::Command))?;
        // The replay finds the failure again, and shrinks it. The generator must not see the broken state.
        if !has_failed && subject.apply_in(&mut instance, &command, context).is_err() {
            has_failed = true;
            instance = subject.start().map_err(failed(Problem::Error))?;
        }
        commands.push((command, context));
    }
    Ok(commands)
}

fn count_commands(steps: &[Step]) -> usize {
    steps
        .iter()
        .filter(|step| matches!(step, Step::Command(_)))
        .count()
}
