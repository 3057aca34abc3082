//! The messages about injected bugs: their list, and the comparison of a run with and without its bug.

use quorate_base::Micros;
use quorate_sim::wire_struct;

use crate::lab::story::Step;
use crate::shared::subject::Subject;

/// A bug that can be injected into every node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bug {
    /// Its name in links: the name of the rule that it breaks.
    pub name: &'static str,
    /// The harm that its run shows. `None` if an invariant catches the bug before any harm.
    pub title: Option<&'static str>,
    /// The subject that it belongs to.
    pub subject: Subject,
    /// What the code does wrong.
    pub mistake: &'static str,
    /// A real system that had it, and one sentence about that.
    pub precedent: Option<(&'static str, &'static str)>,
}

/// A bug's demonstration run with and without the bug, at the moment that the page shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The name of the bug.
    pub bug: &'static str,
    /// What a user sees in both runs.
    pub rows: Vec<Row>,
    /// When the harm occurs. `None` if it does not, after a change to the run.
    pub harm_at: Option<Micros>,
    /// The harm in one sentence, once it has occurred.
    pub harm: Option<String>,
    /// Why the harm occurs. It is known from the start of the run.
    pub cause: Option<Cause>,
    /// The steps towards the harm so far.
    pub steps: Vec<Step>,
}

/// The step at which the broken rule acted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// The time of the step.
    pub at: Micros,
    /// What a node did wrong.
    pub mistake: String,
    /// What the correct rule does there.
    pub correct: String,
    /// What a user loses through this bug.
    pub loss: String,
}

/// One thing that a user can see.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// What it is, such as `n3` or `Last read`.
    pub label: String,
    /// Its state with the bug.
    pub with: String,
    /// Its state without the bug.
    pub without: String,
}

wire_struct!(Bug {
    name,
    title,
    subject,
    mistake,
    precedent
});
wire_struct!(Comparison {
    bug,
    rows,
    harm_at,
    harm,
    cause,
    steps
});
wire_struct!(Cause {
    at,
    mistake,
    correct,
    loss
});
wire_struct!(Row {
    label,
    with,
    without
});
