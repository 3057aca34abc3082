//! Writes the page's headline, which says what has just happened in the current subject, and why.
//!
//! It is two sentences with a line break between them.

mod elections;
mod logs;
mod scaling;
mod sets;
#[cfg(test)]
mod tests;

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Lab, Mark, MarkKind, Snapshot, Verdict};

use crate::lab::driver::{Driver, Mode};
use crate::shared::subject::Subject;

pub(super) use scaling::Autoscaler;

/// The headline for this moment. `tombstone` is the headline about the featured tombstone, if there is one.
pub(super) fn caption(
    driver: &Driver,
    snapshot: &Snapshot,
    subject: Subject,
    autoscaler: Autoscaler<'_>,
    tombstone: Option<String>,
) -> String {
    let lab = driver.lab();
    // The switch "Pause at each merge" stays on in other subjects, and the user must learn why the run stopped.
    let follows_merges =
        subject == Subject::Merges || driver.breakpoints.marks.contains(&MarkKind::Merge);
    if follows_merges
        && driver.mode() == Mode::Paused
        && let Some(text) = sets::paused_at_merge(lab, subject)
    {
        return text;
    }
    if subject != Subject::Scaling && is_paused_at_decision(driver) {
        return "Paused at a scaling decision.\nThe switch “Pause at each decision” is on.".into();
    }
    match subject {
        Subject::Merges => sets::merges(lab, snapshot),
        Subject::Tombstones => tombstone.unwrap_or_else(|| without_tombstones(lab)),
        Subject::Elections => elections::caption(lab, snapshot, driver.chosen_ballot()),
        Subject::Scaling => scaling::caption(lab, snapshot, autoscaler),
    }
}

/// The headline of the subject Tombstones while there are none. It names a fault that followed the last set change.
fn without_tombstones(lab: &Lab) -> String {
    let changed_at = lab
        .world()
        .set_activity()
        .and_then(|activity| activity.changed_at);
    let latest = match fault_since(lab, changed_at) {
        Some(mark) => describe_fault(lab, mark),
        None => "There are no tombstones yet".into(),
    };
    crate::shared::format::sentence(&latest) + ".\nRemove an element to create a tombstone."
}

/// Whether the switch "Pause at each decision" has stopped the run.
fn is_paused_at_decision(driver: &Driver) -> bool {
    let lab = driver.lab();
    let mut current = past_marks(lab).take_while(|mark| mark.event == lab.events());
    driver.mode() == Mode::Paused
        && current.any(|mark| {
            matches!(mark.kind, MarkKind::ScaleOut | MarkKind::ScaleIn)
                && driver.breakpoints.marks.contains(&mark.kind)
        })
}

/// The timeline's marks up to now, newest first.
fn past_marks(lab: &Lab) -> impl Iterator<Item = &Mark> {
    let marks = lab.history().marks();
    let past = marks.partition_point(|mark| mark.event <= lab.events());
    marks[..past].iter().rev()
}

/// The latest fault or violation, if it is later than `since`.
fn fault_since(lab: &Lab, since: Option<Micros>) -> Option<&Mark> {
    let mut later = past_marks(lab).take_while(|mark| Some(mark.at) > since);
    later.find(|mark| matches!(mark.kind, MarkKind::Action | MarkKind::Violation))
}

/// Describes the fault or the violation at a mark, such as `n3 crashes`.
fn describe_fault(lab: &Lab, mark: &Mark) -> String {
    if mark.kind == MarkKind::Violation
        && let Verdict::Violated { invariant, .. } | Verdict::ExpectedLoss { invariant, .. } =
            lab.world().verdict()
    {
        return format!("“{}” is violated", invariant.title());
    }
    let mut past = lab.world().past_actions().iter();
    match past.rfind(|(at, _)| *at == mark.at) {
        Some((_, Action::Partition { groups })) if groups.iter().all(|group| !group.is_empty()) => {
            cut_off(groups)
        }
        _ => mark.text.clone(),
    }
}

/// Describes a partition by its smaller side.
fn cut_off(sides: &[Vec<NodeId>]) -> String {
    // Reversed, so that the last of two equal sides counts as the one that is cut off.
    match sides.iter().rev().min_by_key(|side| side.len()) {
        Some(minority) if sides.len() <= 2 => {
            format!("{} cut off from the others", nodes_are(minority))
        }
        _ => format!("the network splits into {} parts", sides.len()),
    }
}

/// `n1 is`, `n1, n2 and n3 are`, or `7 nodes are`.
fn nodes_are(nodes: &[NodeId]) -> String {
    match nodes {
        [only] => format!("{only} is"),
        [first, second] => format!("{first} and {second} are"),
        [first, second, third] => format!("{first}, {second} and {third} are"),
        _ => format!("{} nodes are", nodes.len()),
    }
}
