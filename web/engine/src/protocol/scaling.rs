//! The autoscaler's decisions, as the page shows them.

use quorate::Micros;
use quorate_sim::{wire_enum, wire_struct};

/// A decision as a mark on a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DecisionMark {
    /// When it was made.
    pub at: Micros,
    /// The size of the fleet at that time.
    pub current: u32,
    /// The size that was chosen.
    pub target: u32,
    /// Whether it was not carried out.
    pub is_dropped: bool,
}

/// A decision as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecisionWords {
    /// Its time and sizes.
    pub mark: DecisionMark,
    /// Why it was made, as a sentence.
    pub reason: String,
    /// The one measurement that caused it, with its time, as a sentence.
    pub cause: String,
    /// How far it has come.
    pub status: Status,
    /// The details of that status: the log entry, the times, or the reason for a failure.
    pub outcome: String,
    /// The steps from the samples to the target.
    pub steps: Vec<StepWords>,
    /// The smallest change that would have led to another target, as a sentence.
    pub what_would_change_it: String,
    /// The time of the latest evaluation, if that is a later one and changed nothing.
    pub later_evaluation: Option<Micros>,
}

/// How far a decision has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// It keeps the size of the fleet.
    NoChange,
    /// Its order is not committed yet.
    Proposed,
    /// Its order is committed, and nodes are booting or leaving.
    InProgress,
    /// The fleet has the new size.
    Completed,
    /// It was dropped or abandoned.
    NotCarriedOut,
}

/// One step of a decision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepWords {
    /// Its name.
    pub name: String,
    /// What it found.
    pub detail: String,
    /// Its result.
    pub value: String,
    /// Whether it determined the target.
    pub binding: bool,
}

wire_struct!(DecisionMark {
    at,
    current,
    target,
    is_dropped
});
wire_struct!(DecisionWords {
    mark,
    reason,
    cause,
    status,
    outcome,
    steps,
    what_would_change_it,
    later_evaluation,
});
wire_enum!(Status {
    0 NoChange,
    1 Proposed,
    2 InProgress,
    3 Completed,
    4 NotCarriedOut,
});
wire_struct!(StepWords {
    name,
    detail,
    value,
    binding
});
