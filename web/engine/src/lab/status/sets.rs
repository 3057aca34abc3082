//! The headline of the subject Merges.

use quorate_sim::sets::{Edit, Merge, Outcome, Rule};
use quorate_sim::{Lab, Snapshot};

use super::{describe_fault, fault_since};
use crate::lab::views::agreement::Agreement;
use crate::lab::views::merges;
use crate::shared::format;
use crate::shared::subject::Subject;

/// The headline of a run that is paused at a merge. `None` if no merge happened at this instant.
pub(super) fn paused_at_merge(lab: &Lab, subject: Subject) -> Option<String> {
    let merge = merges::current(lab)?;
    if subject == Subject::Merges {
        return describe_merge(merge);
    }
    let (node, summary) = (merge.node, merge.summary());
    Some(format!("Paused at a merge.\n{node} merged {summary}."))
}

/// Describes the latest edit, merge or fault.
pub(super) fn merges(lab: &Lab, snapshot: &Snapshot) -> String {
    let activity = lab.world().set_activity();
    let edit = activity.and_then(|activity| activity.edit.as_ref());
    let edited_at = edit.map(|edit| edit.at);
    let merged_at = activity.and_then(|activity| Some(activity.merge.as_ref()?.at));
    let is_partitioned = snapshot.sides.len() > 1;
    if let Some(mark) = fault_since(lab, edited_at.max(merged_at)) {
        let consequence = if is_partitioned {
            "Each side accepts edits on its own".into()
        } else {
            Agreement::of(snapshot).describe(lab)
        };
        return format!(
            "{}.\n{consequence}.",
            format::sentence(&describe_fault(lab, mark))
        );
    }
    // A later merge of the same burst can undo the result of the most informative one.
    let latest = activity.and_then(|activity| activity.merge.as_deref());
    let mut candidates = merges::shown(lab).into_iter().chain(latest);
    if merged_at > edited_at
        && let Some(merge) = candidates.find(|merge| !is_undone(merge, snapshot))
        // During a partition, it matters more that the edit cannot reach every replica, unless there was a conflict.
        && (!is_partitioned || merge.conflict().is_some())
    {
        let description = match Agreement::of(snapshot).announcement() {
            Some(announcement) => describe_convergence(&announcement, merge),
            None => describe_merge(merge),
        };
        if let Some(description) = description {
            return description;
        }
    }
    match edit {
        Some(edit) => describe_edit(edit, is_partitioned),
        None => "The set is empty.\nAdd an element to any replica.".into(),
    }
}

/// Whether the node of a merge no longer shows that merge's most informative outcome.
fn is_undone(merge: &Merge, snapshot: &Snapshot) -> bool {
    let mut replicas = snapshot.sets.replicas.iter();
    let replica = replicas.find(|replica| replica.node == merge.node);
    replica
        .zip(merge.outcomes.first())
        .is_some_and(|(replica, outcome)| {
            let held = replica
                .elements
                .iter()
                .find(|it| it.name == outcome.element);
            match outcome.rule {
                Rule::StaysRemoved | Rule::Removed { .. } | Rule::AlreadyAbsent { .. } => {
                    held.is_some()
                }
                _ => held.is_none_or(|element| !element.dots.contains(&outcome.add)),
            }
        })
}

/// Announces that the replicas have converged, and what became of the most informative element.
fn describe_convergence(announcement: &str, merge: &Merge) -> Option<String> {
    let Outcome {
        element, add, rule, ..
    } = merge.outcomes.first()?;
    let adder = add.replica.node;
    let result = match rule {
        Rule::AddWins { removal, .. } => {
            format!(
                "stays: {adder}'s add wins over {}'s concurrent removal",
                removal.replica.node
            )
        }
        Rule::BothAdded { .. } => "was added twice, and is in the set once".into(),
        Rule::Added | Rule::Renewed => format!("is in the set, because {adder} added it"),
        Rule::StaysRemoved | Rule::Removed { .. } | Rule::AlreadyAbsent { .. } => {
            "is gone: no replica added it concurrently".into()
        }
    };
    Some(format!("{announcement}.\n“{element}” {result}."))
}

fn describe_edit(edit: &Edit, is_partitioned: bool) -> String {
    let verb = if edit.is_removal { "removed" } else { "added" };
    let why = if is_partitioned {
        "The other side learns of it when the partition heals."
    } else {
        "It does not wait for the other replicas."
    };
    format!("{} {verb} “{}”.\n{why}", edit.node, edit.element)
}

/// Describes the most informative outcome of a merge.
fn describe_merge(merge: &Merge) -> Option<String> {
    let Merge { node, from, .. } = merge;
    let Outcome {
        element, add, rule, ..
    } = merge.outcomes.first()?;
    let adder = add.replica.node;
    let (what, why) = match *rule {
        Rule::AddWins { removal, .. } => {
            let remover = removal.replica.node;
            (
                format!("survives, although {remover} removed it"),
                format!("{adder} added it concurrently, and {remover} had not seen that add"),
            )
        }
        Rule::StaysRemoved => (
            format!("stays removed on {node}"),
            format!("{from} still has it, but {node} has seen its removal"),
        ),
        Rule::BothAdded { other } => (
            format!("was added twice, and {node} keeps it once"),
            format!(
                "The adds of {adder} and {} were concurrent",
                other.replica.node
            ),
        ),
        Rule::Removed { removal } => (
            format!("is removed on {node}"),
            match removal {
                Some(removal) => {
                    let remover = removal.replica.node;
                    format!("{remover} removed it, and {node} knew of no newer add")
                }
                None => format!("{from} has seen {adder}'s add, but no longer holds it"),
            },
        ),
        Rule::Added => (
            format!("reaches {node}"),
            format!("{adder} added it, and {node} merged that add"),
        ),
        Rule::Renewed => (
            format!("stays on {node}"),
            format!("An earlier add is gone, but {adder}'s add keeps it"),
        ),
        Rule::AlreadyAbsent { removal } => (
            format!("stays absent on {node}"),
            format!(
                "{} removed it, and {node} did not hold it",
                removal.replica.node
            ),
        ),
    };
    Some(format!("“{element}” {what}.\n{why}."))
}
