//! Selects the few events that led to an invariant violation, or to the harm that an injected bug caused.
//!
//! Most events before a violation are heartbeats and the work of other nodes. So the steps are a selection: the last
//! faults and elections, and the last events of the invariant's kind at the nodes that its witness names.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_sim::observer::Invariant;
use quorate_sim::{History, InvariantView, Mark, MarkKind};

use crate::shared::subject::Subject;

/// The maximum number of steps that are listed before a violation.
const MAX_VIOLATION_STEPS: usize = 5;
/// How many of those steps are reserved for faults and elections.
const RESERVED_FOR_CAUSES: usize = 3;
/// How many rows are searched for events at the nodes that the witness names.
const MAX_ROWS_SEARCHED: usize = 200;

/// At most this many steps lead to the harm of a bug.
const MAX_HARM_STEPS: usize = 12;

/// The time and the description of an event.
pub type Step = (Micros, String);

/// An event that may become a step, from the event log or from a mark.
struct Candidate<'a> {
    event: u64,
    at: Micros,
    kind: &'a str,
    node: Option<NodeId>,
    text: &'a str,
}

impl Candidate<'_> {
    /// Returns the event's number, and its step with the name of its node.
    fn numbered_step(&self) -> (u64, Step) {
        let text = match self.node {
            Some(node) => format!("{node}: {}", self.text),
            None => self.text.to_owned(),
        };
        (self.event, (self.at, text))
    }
}

/// Returns the steps that led to a violation, oldest first, followed by the violation itself.
pub fn of(history: &History, violation: &Mark, invariants: &[InvariantView]) -> Vec<Step> {
    let title = violation
        .text
        .split(" is violated")
        .next()
        .unwrap_or_default();
    let violated = invariants
        .iter()
        .find(|row| Invariant::title_of(row.name) == title);
    let kinds = kinds_of(violated.map_or("", |row| row.group));
    let all_marks = history.marks();
    let marks = &all_marks[..all_marks.partition_point(|mark| mark.event <= violation.event)];
    let is_cause = |mark: &&Mark| {
        matches!(
            mark.kind,
            MarkKind::Action | MarkKind::Election | MarkKind::SplitVote
        )
    };
    let causes = marks
        .iter()
        .rev()
        .filter(is_cause)
        .map(|mark| (mark.event, (mark.at, mark.text.clone())));

    let candidates = related_events(history, violation, marks, kinds);
    let related = candidates.iter().map(Candidate::numbered_step);

    let by_priority = causes
        .clone()
        .take(RESERVED_FOR_CAUSES)
        .chain(related)
        .chain(causes);
    let mut steps = BTreeMap::new();
    for (event, step) in by_priority {
        if steps.len() == MAX_VIOLATION_STEPS {
            break;
        }
        steps.entry(event).or_insert(step);
    }
    let end = (violation.at, format!("violated: {title}"));
    steps.into_values().chain([end]).collect()
}

/// Returns the events of these `kinds` up to the violation, newest first, starting with those at the nodes that its
/// witness names. `marks` are the marks up to the violation.
fn related_events<'a>(
    history: &'a History,
    violation: &Mark,
    marks: &'a [Mark],
    kinds: &[&str],
) -> Vec<Candidate<'a>> {
    // The event log holds only the recent past, so marks stand in for older events.
    let recent = history
        .events()
        .rev()
        .skip_while(|row| row.event > violation.event)
        .map(|row| Candidate {
            event: row.event,
            at: row.at,
            kind: row.kind,
            node: row.node,
            text: &row.text,
        });
    let older = marks.iter().rev().map(|mark| Candidate {
        event: mark.event,
        at: mark.at,
        kind: mark.kind.name(),
        node: mark.node,
        text: &mark.text,
    });
    let (at_named_nodes, elsewhere): (Vec<_>, Vec<_>) = recent
        .chain(older)
        .filter(|candidate| kinds.contains(&candidate.kind))
        .take(MAX_ROWS_SEARCHED)
        .partition(|candidate| {
            candidate
                .node
                .is_some_and(|node| mentions(&violation.text, node))
        });
    at_named_nodes.into_iter().chain(elsewhere).collect()
}

/// Returns the last actions up to `until`, and the elections or resizes that matter to `subject`, oldest first.
pub fn before(history: &History, until: Micros, subject: Subject) -> Vec<Step> {
    let first_elected_at = history
        .leaders()
        .first()
        .map_or(Micros::ZERO, |leader| leader.from);
    let is_step = |mark: &&Mark| match mark.kind {
        // What led to the first election matters only to Raft.
        MarkKind::Action => subject == Subject::Elections || mark.at > first_elected_at,
        MarkKind::Election => subject == Subject::Elections,
        MarkKind::ScaleOut | MarkKind::ScaleIn => subject == Subject::Scaling,
        _ => false,
    };
    let marks = history.marks().iter().filter(|mark| mark.at <= until);
    let last = marks.filter(is_step).rev().take(MAX_HARM_STEPS);
    let mut steps: Vec<Step> = last.map(|mark| (mark.at, mark.text.clone())).collect();
    steps.reverse();
    steps
}

/// The kinds of rows that a group of invariants is about.
fn kinds_of(group: &str) -> &'static [&'static str] {
    match group {
        "Clients" => &["client", "commit"],
        "Sets" => &["set", "merge", "prune"],
        "Scaling" => &["scale", "fleet"],
        _ => &["role", "commit"],
    }
}

/// Whether `text` contains the name of `node` as a whole word.
fn mentions(text: &str, node: NodeId) -> bool {
    let name = node.to_string();
    let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    words.any(|word| word == name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_a_whole_word() {
        assert!(mentions("n1 and n12 (n3:4)", NodeId(3)));
        assert!(!mentions("n12 leads", NodeId(1)));
    }
}
