//! What happened in a run, as a list that a person can follow.

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate_base::{Micros, NodeId};
use quorate_raft::Role;

use crate::fuzz::{Violation, run};
use crate::mutant::Mutant;
use crate::notice::{Notice, NoticeKind, Recording};
use crate::observer::Invariant;
use crate::scenario::{Scenario, ScenarioError};
use crate::world::World;

/// One key event of a simulation run, such as a fault or an election, with its time, as [`story`] lists it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The simulated time of the event.
    pub at: Micros,
    /// A description of the event.
    pub text: String,
}

/// Runs a scenario and lists its key events up to the first violation: faults, elections and the violation.
///
/// The list is limited to `most` lines. User operations are omitted first, then the elections in the middle. Invariants
/// that are checked only at the end of a run require a second run.
///
/// # Errors
///
/// Fails if the scenario is invalid, or if its load needs a trace file.
pub fn story(
    scenario: &Scenario,
    mutant: Mutant,
    most: usize,
) -> Result<Vec<Chapter>, ScenarioError> {
    let mut world = World::with_mutant(scenario.clone(), None, Recording::On, mutant)?;
    let mut chapters: Vec<(Weight, Chapter)> = Vec::new();
    loop {
        // The kernel panics where it finds itself in an impossible state: the story ends there.
        let stepped = catch_unwind(AssertUnwindSafe(|| world.step()));
        for notice in world.take_notices() {
            if let Some((weight, text)) = told(&notice) {
                let at = notice.at;
                chapters.push((weight, Chapter { at, text }));
            }
        }
        if stepped.is_err() {
            let text = "the kernel panics".into();
            let at = world.now();
            chapters.push((Weight::Cause, Chapter { at, text }));
            break;
        }
        if world.is_violated() {
            break;
        }
        if matches!(stepped, Ok(false)) {
            let outcome = run(scenario, mutant)?;
            let broken = outcome
                .violation
                .or(outcome.loss.map(|loss| loss.violation));
            chapters.extend(broken.map(|violation| (Weight::Cause, broke_in_the_end(&violation))));
            break;
        }
    }
    Ok(shortened(chapters, most))
}

fn broke_in_the_end(violation: &Violation) -> Chapter {
    let Violation {
        invariant, witness, ..
    } = violation;
    Chapter {
        at: violation.at,
        text: violated(invariant, witness),
    }
}

fn violated(name: &str, witness: &str) -> String {
    format!("{} is violated: {witness}", Invariant::title_of(name))
}

/// How much a line matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    Use,
    Election,
    Cause,
}

fn told(notice: &Notice) -> Option<(Weight, String)> {
    let who = notice.node.unwrap_or(NodeId(0));
    Some(match &notice.kind {
        NoticeKind::Acted { action } => (Weight::Cause, action.to_string()),
        NoticeKind::Violated { invariant, witness } => {
            (Weight::Cause, violated(invariant, witness))
        }
        NoticeKind::Role {
            to: Role::Leader,
            term,
            ..
        } => (Weight::Election, format!("{who} leads term {term}")),
        NoticeKind::Role {
            from: Role::Leader,
            term,
            ..
        } => (Weight::Election, format!("{who} steps down in term {term}")),
        NoticeKind::Committed { index, command, .. } => (
            Weight::Use,
            format!("{who} commits index {index}: {command}"),
        ),
        NoticeKind::SetChanged { text } => (Weight::Use, format!("{who} {text}")),
        NoticeKind::Pruned { records, .. } => {
            (Weight::Use, format!("{who} prunes {records} tombstones"))
        }
        NoticeKind::Ready => (Weight::Election, format!("{who} is ready")),
        NoticeKind::Draining => (Weight::Election, format!("{who} starts draining")),
        NoticeKind::Stopped => (Weight::Election, format!("{who} is switched off")),
        _ => return None,
    })
}

/// Leaves out the lightest lines, the earliest of them first: what led to the end stands near it.
fn shortened(mut chapters: Vec<(Weight, Chapter)>, most: usize) -> Vec<Chapter> {
    for weight in [Weight::Use, Weight::Election, Weight::Cause] {
        let mut surplus = chapters.len().saturating_sub(most);
        chapters.retain(|(of, _)| {
            let goes = surplus > 0 && *of == weight;
            surplus -= usize::from(goes);
            !goes
        });
    }
    chapters.into_iter().map(|(_, chapter)| chapter).collect()
}

impl fmt::Display for Chapter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let millis = self.at.0 / 1_000;
        write!(
            f,
            "{:>4}.{:03} s  {}",
            millis / 1_000,
            millis % 1_000,
            self.text
        )
    }
}
