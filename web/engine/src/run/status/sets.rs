//! The captions of the subjects Merges and Tombstones.

use quorate::Micros;
use quorate_sim::sets::{Edit, Prune};
use quorate_sim::{Lab, MarkKind, Snapshot};

use super::{dated, past_marks};
use crate::format;
use crate::run::agreement::Agreement;
use crate::run::merges;
use crate::tombstone::Status;

/// For this long a prune stays in the caption, although other tombstones remain.
const READING_TIME: Micros = Micros::from_secs(2);

/// The merge of this instant, for a run that stands still at it.
#[inline(never)]
pub(super) fn paused_at_merge(lab: &Lab) -> Option<String> {
    let merge = merges::current(lab)?;
    let conflict = merge.conflict().map(|it| format!(", and {it} survives"));
    let (node, summary) = (merge.node, merge.summary());
    Some(format!(
        "Paused at a merge: {node} merged {summary}{}.",
        conflict.unwrap_or_default()
    ))
}

/// The latest edit, merge, convergence or fault.
#[inline(never)]
pub(super) fn merges(lab: &Lab, snapshot: &Snapshot) -> String {
    let activity = lab.world().set_activity();
    let edit = activity.and_then(|it| it.edit.as_ref());
    let edited_at = edit.map(|edit| edit.at);
    let merged_at = activity.and_then(|it| Some(it.merge.as_ref()?.at));
    if let Some(text) = fault_since(lab, edited_at.max(merged_at)) {
        return text;
    }
    let Some(merge) = merges::shown(lab).filter(|_| merged_at > edited_at) else {
        let empty = || "The set is empty. Add an element to any replica.".into();
        return edit.map_or_else(empty, |edit| edited(lab, edit));
    };
    let agreement = Agreement::of(snapshot);
    if agreement.is_converged() {
        return agreement.describe(lab) + ".";
    }
    let at = format::moment(merge.at, lab.end());
    format!("{} merged {} at {at}.", merge.node, merge.summary())
}

/// The latest prune, or the stage of the newest tombstone.
#[inline(never)]
pub(super) fn tombstones(lab: &Lab, snapshot: &Snapshot) -> String {
    let replicas = snapshot.sets.replicas.iter();
    let newest = replicas.filter_map(|replica| replica.tombstones.first());
    let newest = newest.min_by_key(|tombstone| tombstone.age);
    let activity = lab.world().set_activity();
    let removal = activity.and_then(|it| it.removal.as_ref());
    let prune = activity.and_then(|it| it.prune).filter(|prune| {
        let is_latest = removal.is_none_or(|removal| removal.at <= prune.at);
        let is_recent = lab.now().since(prune.at) < READING_TIME;
        is_recent || (is_latest && newest.is_none())
    });
    match (prune, newest, removal) {
        (Some(prune), ..) => pruned(lab, prune),
        (None, Some(tombstone), _) => format!(
            "{} removed {}. Its tombstone is {}.",
            tombstone.dot.replica.node,
            tombstone.name,
            Status::of(snapshot, tombstone.dot)
        ),
        (None, None, Some(removal)) => edited(lab, removal),
        (None, None, None) => {
            "There are no tombstones yet. Remove an element to create one.".into()
        }
    }
}

/// The latest fault or violation, if it is later than `since`.
fn fault_since(lab: &Lab, since: Option<Micros>) -> Option<String> {
    let mut later = past_marks(lab).take_while(|mark| Some(mark.at) > since);
    let mark = later.find(|mark| matches!(mark.kind, MarkKind::Action | MarkKind::Violation))?;
    Some(dated(lab, mark) + ".")
}

fn edited(lab: &Lab, edit: &Edit) -> String {
    let verb = if edit.is_removal { "removed" } else { "added" };
    let at = format::moment(edit.at, lab.end());
    format!("{} {verb} {} at {at}.", edit.node, edit.element)
}

fn pruned(lab: &Lab, prune: Prune) -> String {
    // One removal leaves a tombstone on every node. Their sum would read as several removals.
    let tombstones = match (prune.replicas, prune.tombstones) {
        (1, count) => format::count(count, "tombstone", "tombstones"),
        (nodes, count) if nodes == count => "1 tombstone each".into(),
        (_, count) => format::count(count, "tombstone", "tombstones") + " in total",
    };
    format!(
        "{} pruned {tombstones} and freed {} bytes at {}.",
        format::count(prune.replicas, "node", "nodes"),
        format::thousands(prune.bytes as u64),
        format::moment(prune.at, lab.end())
    )
}
