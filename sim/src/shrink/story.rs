//! Summarizes a run as a short list of its key events.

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
    let mut chapters: Vec<Candidate> = Vec::new();
    loop {
        // The kernel panics when it reaches an impossible state, which ends the story.
        let stepped = catch_unwind(AssertUnwindSafe(|| world.step()));
        for notice in world.take_notices() {
            chapters.extend(describe(&notice));
        }
        if stepped.is_err() {
            chapters.push(Candidate::new(
                Importance::Cause,
                world.now(),
                "the kernel panics".into(),
            ));
            break;
        }
        if world.is_violated() {
            break;
        }
        if matches!(stepped, Ok(false)) {
            // The run ended without a violation. Repeat it with the fuzzer's final checks, which may find one.
            let outcome = run(scenario, mutant)?;
            let broken = outcome
                .violation
                .or(outcome.loss.map(|loss| loss.violation));
            chapters.extend(broken.as_ref().map(final_violation));
            break;
        }
    }
    Ok(shortened(chapters, most))
}

fn final_violation(violation: &Violation) -> Candidate {
    let text = describe_violation(&violation.invariant, &violation.witness);
    Candidate::new(Importance::Cause, violation.at, text)
}

fn describe_violation(name: &str, witness: &str) -> String {
    format!("{} is violated: {witness}", Invariant::title_of(name))
}

/// The importance of a chapter. The least important are omitted first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    /// A commit, a change to the set or a prune.
    Operation,
    /// A change of leader or of the fleet.
    ClusterChange,
    /// An action, a violation or a panic.
    Cause,
}

/// A chapter that may be omitted if the story is too long.
struct Candidate {
    importance: Importance,
    chapter: Chapter,
}

impl Candidate {
    fn new(importance: Importance, at: Micros, text: String) -> Self {
        Self {
            importance,
            chapter: Chapter { at, text },
        }
    }
}

/// Describes a notice, or returns `None` if it is not a key event.
fn describe(notice: &Notice) -> Option<Candidate> {
    // Every notice whose text uses `who` has a node, so the placeholder is never shown.
    let who = notice.node.unwrap_or(NodeId(0));
    let (importance, text) = match &notice.kind {
        NoticeKind::Acted { action } => (Importance::Cause, action.to_string()),
        NoticeKind::Violated { invariant, witness } => {
            (Importance::Cause, describe_violation(invariant, witness))
        }
        NoticeKind::Role {
            to: Role::Leader,
            term,
            ..
        } => (
            Importance::ClusterChange,
            format!("{who} leads term {term}"),
        ),
        NoticeKind::Role {
            from: Role::Leader,
            term,
            ..
        } => (
            Importance::ClusterChange,
            format!("{who} steps down in term {term}"),
        ),
        NoticeKind::Committed { index, command, .. } => (
            Importance::Operation,
            format!("{who} commits index {index}: {command}"),
        ),
        NoticeKind::SetChanged { text } => (Importance::Operation, format!("{who} {text}")),
        NoticeKind::Pruned { records, .. } => (
            Importance::Operation,
            format!("{who} prunes {records} tombstones"),
        ),
        NoticeKind::Ready => (Importance::ClusterChange, format!("{who} is ready")),
        NoticeKind::Draining => (Importance::ClusterChange, format!("{who} starts draining")),
        NoticeKind::Stopped => (Importance::ClusterChange, format!("{who} is switched off")),
        _ => return None,
    };
    Some(Candidate::new(importance, notice.at, text))
}

/// Keeps at most `most` chapters. Omits the least important first, and among those the earliest, because the cause of a
/// violation is usually close to it.
fn shortened(mut chapters: Vec<Candidate>, most: usize) -> Vec<Chapter> {
    for importance in [
        Importance::Operation,
        Importance::ClusterChange,
        Importance::Cause,
    ] {
        let mut surplus = chapters.len().saturating_sub(most);
        chapters.retain(|candidate| {
            let is_omitted = surplus > 0 && candidate.importance == importance;
            if is_omitted {
                surplus -= 1;
            }
            !is_omitted
        });
    }
    chapters
        .into_iter()
        .map(|candidate| candidate.chapter)
        .collect()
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
