//! The headline of the subject Merges.

use quorate_sim::sets::{Edit, Merge, Outcome, Rule};
use quorate_sim::{Lab, Snapshot};

use super::{event, fault_since};
use crate::format;
use crate::run::agreement::Agreement;
use crate::run::merges;
use crate::subject::Subject;

/// The merge of this instant, for a run that stands still at it.
pub(super) fn paused_at_merge(lab: &Lab, subject: Subject) -> Option<String> {
    let merge = merges::current(lab)?;
    if subject == Subject::Merges {
        return merged(merge);
    }
    let (node, summary) = (merge.node, merge.summary());
    Some(format!("Paused at a merge.\n{node} merged {summary}."))
}

/// The latest edit, merge or fault.
pub(super) fn merges(lab: &Lab, snapshot: &Snapshot) -> String {
    let activity = lab.world().set_activity();
    let edit = activity.and_then(|it| it.edit.as_ref());
    let edited_at = edit.map(|edit| edit.at);
    let merged_at = activity.and_then(|it| Some(it.merge.as_ref()?.at));
    let is_partitioned = snapshot.sides.len() > 1;
    if let Some(mark) = fault_since(lab, edited_at.max(merged_at)) {
        let consequence = if is_partitioned {
            "Each side accepts edits on its own".into()
        } else {
            Agreement::of(snapshot).describe(lab)
        };
        return format!("{}.\n{consequence}.", format::sentence(&event(mark)));
    }
    let merge = merges::shown(lab).filter(|_| merged_at > edited_at);
    merge
        .and_then(merged)
        .or_else(|| edit.map(|edit| edited(edit, is_partitioned)))
        .unwrap_or_else(|| "The set is empty.\nAdd an element to any replica.".into())
}

fn edited(edit: &Edit, is_partitioned: bool) -> String {
    let verb = if edit.is_removal { "removed" } else { "added" };
    let why = if is_partitioned {
        "The other side learns of it when the partition heals."
    } else {
        "It does not wait for the other replicas."
    };
    format!("{} {verb} “{}”.\n{why}", edit.node, edit.element)
}

/// The most informative outcome of a merge.
fn merged(merge: &Merge) -> Option<String> {
    let (
        Merge { node, from, .. },
        Outcome {
            element, add, rule, ..
        },
    ) = (merge, merge.outcomes.first()?);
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
            removal.map_or_else(
                || format!("{from} has seen {adder}'s add, but no longer holds it"),
                |it| format!("{} removed it after seeing {adder}'s add", it.replica.node),
            ),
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
