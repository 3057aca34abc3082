//! Puts the report together: the timeline, the notes on its reliability, and the summary.

use std::collections::BTreeSet;

use super::elections::{self, Election};
use super::event::Source;
use super::group::Group;
use super::log::Log;
use super::summary::{self, Outlook};
use super::timeline::{self, Line, Precision};
use super::words::nodes;
use super::{clocks, controller, incidents, notices, trouble_lines};

/// Returns the lines of the report. They contain text from the logs, which is not escaped yet.
pub(super) fn lines(logs: Vec<Log>) -> Vec<String> {
    let (events, orders) = logs.into_iter().map(|log| (log.events, log.orders)).unzip();
    let mut group = Group::new(events);
    let repeated_term = elections::repeated_term(&elections::all(&group));
    let mut notes = match repeated_term {
        None => clocks::correct(&mut group),
        Some(term) => vec![format!(
            "Term {term} was won twice, so the logs are from several groups, or from one that was created again. \
             They are ordered only by their clocks."
        )],
    };

    let mut outlook = Outlook::default();
    let elections = elections::all(&group);
    let incidents = incidents::all(&group);
    incidents::judge(&incidents, &group, &mut outlook);
    let mut lines = notices::lines(&group, &mut outlook);
    lines.extend(trouble_lines::lines(&incidents, &group));
    lines.extend(controller::lines(orders, &mut outlook));
    let lines = if repeated_term.is_some() {
        timeline::by_clocks(&elections, lines)
    } else {
        let lines = timeline::by_terms(&elections, lines);
        notes.extend(note_on_order(&elections, &lines));
        lines
    };
    if lines.iter().any(|it| it.precision == Precision::NotBefore) {
        notes.push(
            "A line with + has no time of its own. It happened at that time or later.".into(),
        );
    }
    notes.extend(notes_on_logs(&group));

    let mut timeline = timeline::text(&lines);
    if timeline.is_empty() {
        timeline.push("The controller evaluated its policy, but gave no order.".into());
    }
    let has_raft = (group.histories.keys()).any(|member| member.source == Source::Raft);
    let mut summary = Vec::new();
    if has_raft {
        summary = summary::of_elections(&elections);
    }
    summary.extend(outlook.lines());
    let mut sections = vec![timeline, notes, summary];
    sections.retain(|section| !section.is_empty());
    sections.join(&String::new())
}

fn note_on_order(elections: &[Election], lines: &[Line]) -> Option<String> {
    let order = "The clocks disagree, so Raft's events are ordered by their terms.";
    if (lines.iter()).any(|line| line.precision == Precision::Contradicted) {
        return Some(format!(
            "{order} A line with * happened after an election that has a later time."
        ));
    }
    let early = elections.iter().find(|election| election.is_heard_early)?;
    Some(format!(
        "{order} By its clock, a node heard from the leader of term {} before the election.",
        early.term
    ))
}

fn notes_on_logs(group: &Group) -> Vec<String> {
    let mut notes = Vec::new();
    for node in &group.set_back {
        notes.push(format!(
            "The times in n{node}'s log go back. Its earlier events are moved back too, which keeps their order."
        ));
    }
    let present: BTreeSet<_> = group.histories.keys().map(|member| member.node).collect();
    let missing = group.missing().into_iter();
    let (partly, wholly): (Vec<_>, Vec<_>) = missing.partition(|it| present.contains(&it.node));
    if !wholly.is_empty() {
        let names = nodes(wholly.iter().map(|member| member.node));
        notes.push(format!("No log of {names} was given, or it has no events."));
    }
    for member in partly {
        let source = member.source.name();
        notes.push(format!(
            "The log of n{} has no events of {source}.",
            member.node
        ));
    }
    notes
}
