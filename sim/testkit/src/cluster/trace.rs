//! The record of a cluster's steps, for tests that check each of them.

use quorate_base::Micros;
use quorate_raft::{Effects, Input, Raft, StepError};

/// The start of a node, or one of its inputs.
#[derive(Clone, Debug)]
pub struct Step {
    /// The time on the node's clock.
    pub now: Micros,
    /// The input, or `None` for a start.
    pub input: Option<Input>,
    /// Why the node rejected the input.
    pub error: Option<StepError>,
    /// The node afterwards, with its effects.
    pub raft: Raft,
}

impl Step {
    pub(super) fn start(now: Micros, raft: &Raft) -> Self {
        Self {
            now,
            input: None,
            error: None,
            raft: raft.clone(),
        }
    }
}

/// Passes an input to a node, and adds the step to `trace`.
pub(super) fn step(
    raft: &mut Raft,
    now: Micros,
    input: Input,
    trace: Option<&mut Vec<Step>>,
) -> Result<Effects, StepError> {
    let Some(trace) = trace else {
        return raft.step(now, input).cloned();
    };
    let result = raft.step(now, input.clone()).cloned();
    trace.push(Step {
        input: Some(input),
        error: result.as_ref().err().cloned(),
        ..Step::start(now, raft)
    });
    result
}
