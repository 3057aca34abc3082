//! Repeats a simulated run with a real state machine.

mod failure;
mod replay;
mod shrink;

use quorate_base::Random;

pub use self::failure::{Failure, Problem};
use crate::faults::Setup;
use crate::world::simulate;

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

    /// Creates an instance in the initial state.
    fn start(&mut self) -> Result<Self::Instance, String>;

    /// Executes a command, and returns the encoded reply.
    fn apply(
        &mut self,
        instance: &mut Self::Instance,
        command: &Self::Command,
    ) -> Result<Vec<u8>, String>;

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
    let mut random = Random::new(!seed);
    let commands = (0..run.coverage.commands).map(|_| subject.generate(&mut random));
    let commands: Result<Vec<_>, _> = commands.collect();
    let commands =
        commands.map_err(|error| Failure::without_steps(seed, Problem::Command, &error))?;
    match replay::replay(subject, &commands, &run.steps).await {
        Ok(()) => Ok(commands.len()),
        Err(found) => {
            let original = found.commands();
            let found = shrink::shrink(subject, &commands, found).await;
            Err(Failure::new(seed, &found, original, |number| {
                subject.describe_command(&commands[number])
            }))
        }
    }
}
