//! The few steps that led to a violated invariant, or to the harm of a bug.
//!
//! Most events before a violation are heartbeats and the work of other nodes. So the steps are a selection: the last
//! faults and elections, and the last events of the invariant's kind at the nodes that its witness names.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_sim::observer::Invariant;
use quorate_sim::{History, InvariantView, Mark, MarkKind};

use crate::subject::Subject;

/// So many steps lead to a violation.
const MOST: usize = 5;
/// So many of them are left to faults and elections, if there are so many.
const CAUSES: usize = 3;
/// The nodes of a witness are looked for among so many rows.
const LOOKED_AT: usize = 200;

/// At most this many steps lead to the harm of a bug.
const MOST_TO_HARM: usize = 12;

/// Something that happened, and when.
pub type Step = (Micros, String);

/// What led to a violation, oldest first, and then that itself.
pub fn of(history: &History, violation: &Mark, invariants: &[InvariantView]) -> Vec<Step> {
    let title = violation
        .text
        .split(" is violated")
        .next()
        .unwrap_or_default();
    let broken = invariants
        .iter()
        .find(|row| Invariant::title_of(row.name) == title);
    let group = broken.map_or("", |row| row.group);
    let kinds = kinds_of(group);
    let marks = history.marks();
    let marks = &marks[..marks.partition_point(|mark| mark.event <= violation.event)];
    let is_cause = |mark: &&Mark| {
        matches!(
            mark.kind,
            MarkKind::Action | MarkKind::Election | MarkKind::SplitVote
        )
    };
    let causes = marks.iter().rev().filter(is_cause);
    let causes = causes.map(|mark| (mark.event, (mark.at, mark.text.clone())));

    // Rows are kept of the recent past only; marks stand in for older ones.
    let rows = history.events().rev();
    let rows = rows.skip_while(|row| row.event > violation.event);
    let rows = rows.map(|row| (row.event, row.at, row.kind, row.node, &row.text));
    let older = marks.iter().rev();
    let older = older.map(|mark| (mark.event, mark.at, mark.kind.name(), mark.node, &mark.text));
    let work = rows.chain(older).filter(|row| kinds.contains(&row.2));
    let (named, others): (Vec<_>, Vec<_>) = work
        .take(LOOKED_AT)
        .partition(|row| row.3.is_some_and(|node| names(&violation.text, node)));
    let work = named
        .into_iter()
        .chain(others)
        .map(|(event, at, _, node, text)| {
            let text = node.map_or_else(|| text.clone(), |node| format!("{node}: {text}"));
            (event, (at, text))
        });

    let chosen = causes.clone().take(CAUSES).chain(work).chain(causes);
    let mut steps = BTreeMap::new();
    for (event, step) in chosen {
        if steps.len() == MOST {
            break;
        }
        steps.entry(event).or_insert(step);
    }
    let end = (violation.at, format!("violated: {title}"));
    steps.into_values().chain([end]).collect()
}

/// The last actions up to a time, and what came of them in one subject, oldest first.
pub fn before(history: &History, until: Micros, subject: Subject) -> Vec<Step> {
    let started = history.leaders().first().map_or(Micros::ZERO, |it| it.from);
    let is_step = |mark: &&Mark| match mark.kind {
        // What led to the first election matters only to Raft.
        MarkKind::Action => subject == Subject::Elections || mark.at > started,
        MarkKind::Election => subject == Subject::Elections,
        MarkKind::ScaleOut | MarkKind::ScaleIn => subject == Subject::Scaling,
        _ => false,
    };
    let marks = history.marks().iter().filter(|mark| mark.at <= until);
    let last = marks.filter(is_step).rev().take(MOST_TO_HARM);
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

/// Whether a text has the name of a node as a word.
fn names(text: &str, node: NodeId) -> bool {
    let name = node.to_string();
    let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    words.any(|word| word == name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_a_whole_word() {
        assert!(names("n1 and n12 (n3:4)", NodeId(3)));
        assert!(!names("n12 leads", NodeId(1)));
    }
}
