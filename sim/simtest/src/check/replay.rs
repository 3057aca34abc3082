//! Advances all instances of a state machine together, and compares each with one that never restarts.

use quorate_base::NodeId;
use quorate_host::Context;

use super::Subject;
use crate::run::{Instance, Step};

/// The first difference or error in a list of steps.
pub(super) struct Found {
    /// The steps up to and including the one that failed.
    pub(super) steps: Vec<Step>,
    pub(super) symptom: Symptom,
}

/// The descriptions are those of the reference or the original, and then those of the node.
pub(super) enum Symptom {
    Replies(NodeId, [String; 2]),
    States(NodeId, [String; 2]),
    Restored([String; 2]),
    Error(String),
}

impl From<String> for Symptom {
    fn from(error: String) -> Self {
        Self::Error(error)
    }
}

pub(super) struct Script<Command> {
    pub(super) commands: Vec<(Command, Context)>,
    /// States are compared after every command whose number is a multiple of this, and after the last step.
    pub(super) stride: usize,
}

struct Replicas<S: Subject> {
    reference: S::Instance,
    live: Vec<(Instance, NodeId, S::Instance)>,
}

pub(super) async fn replay<S: Subject>(
    subject: &mut S,
    script: &Script<S::Command>,
    steps: &[Step],
) -> Result<(), Found> {
    let found = |length, symptom| Found {
        steps: steps[..length].to_vec(),
        symptom,
    };
    let mut replicas = Replicas::<S> {
        reference: subject.start().map_err(|error| found(0, error.into()))?,
        live: Vec::new(),
    };
    for (at, step) in steps.iter().enumerate() {
        let result = replicas
            .advance(subject, script, *step, at + 1 == steps.len())
            .await;
        result.map_err(|symptom| found(at + 1, symptom))?;
    }
    Ok(())
}

impl<S: Subject> Replicas<S> {
    async fn advance(
        &mut self,
        subject: &mut S,
        script: &Script<S::Command>,
        step: Step,
        is_last: bool,
    ) -> Result<(), Symptom> {
        match step {
            Step::Command(number) => {
                let (command, context) = &script.commands[number];
                let expected = subject.apply_in(&mut self.reference, command, *context)?;
                for (_, node, state) in &mut self.live {
                    let reply = subject.apply_in(state, command, *context)?;
                    if reply != expected {
                        let replies = [&expected, &reply].map(|it| subject.describe_reply(it));
                        return Err(Symptom::Replies(*node, replies));
                    }
                    if (is_last || number % script.stride == 0)
                        && let Some(states) = subject.compare([&self.reference, state]).await?
                    {
                        return Err(Symptom::States(*node, states));
                    }
                }
            }
            Step::Start { instance, node } => {
                let state = subject.start()?;
                if let Some(states) = subject.compare([&self.reference, &state]).await? {
                    return Err(Symptom::States(node, states));
                }
                self.live.push((instance, node, state));
            }
            Step::Restore {
                instance,
                node,
                from,
            } => {
                // Shrinking may have removed the instance that took the snapshot.
                let original = self.live.iter_mut().find(|(other, ..)| *other == from);
                let original = original.map_or(&mut self.reference, |(.., state)| state);
                let state = subject.copy(original).await?;
                if let Some(states) = subject.compare([original, &state]).await? {
                    return Err(Symptom::Restored(states));
                }
                self.live.push((instance, node, state));
            }
            Step::End(instance) => self.live.retain(|(other, ..)| *other != instance),
        }
        Ok(())
    }
}
