//! Describes a node in text for the subjects without a ring: Merges, Tombstones and Scaling.
//!
//! The node's button, the selection strip and the Table view all use these descriptions.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_sim::{NodeView, ProcessState, ReplicaView, Snapshot};

use super::figure::title;
use crate::format::{percent, thousands};
use crate::lab::state::{LabState, Selection};
use crate::subject::Subject;

/// The maximum number of elements that a cell lists by name.
const MAX_NAMES: usize = 8;

/// The column names for the values that [`cells`] returns.
pub(super) const fn columns(subject: Subject) -> &'static [&'static str] {
    if subject.shows_sets() {
        &["elements", "tombstones"]
    } else {
        &["status", "CPU", "own queue"]
    }
}

/// A node's value for each of the [`columns`]. A node that is not running has only its status.
pub(super) fn cells(snapshot: &Snapshot, node: &NodeView, state: LabState) -> Vec<String> {
    let status = status(snapshot, node).to_owned();
    match (replica(snapshot, node.id), state.subject.get().shows_sets()) {
        (None, _) => vec![status],
        (Some(replica), true) => vec![
            list(
                replica.elements.iter().map(|element| element.name.as_str()),
                replica.elements.len(),
            ),
            tombstones(state, node.id),
        ],
        (Some(_), false) => vec![status, percent(node.cpu_permille), thousands(node.queue)],
    }
}

/// All of a node's values on one line, each after its column name.
pub(super) fn line(snapshot: &Snapshot, node: &NodeView, state: LabState) -> String {
    if replica(snapshot, node.id).is_none() {
        return "not running".into();
    }
    let pairs: Vec<_> = columns(state.subject.get())
        .iter()
        .zip(cells(snapshot, node, state))
        .map(|(name, cell)| format!("{name}: {cell}"))
        .collect();
    pairs.join("; ")
}

/// The state of a node's process, as a short label.
pub(super) fn status(snapshot: &Snapshot, node: &NodeView) -> &'static str {
    match node.process {
        ProcessState::Crashed if node.is_killed => "killed",
        ProcessState::Crashed => "crashed",
        ProcessState::Paused => "paused",
        ProcessState::Starting { .. } => "booting",
        ProcessState::Draining => "draining",
        ProcessState::Running if is_cut_off(snapshot, node.id) => "cut off",
        ProcessState::Running => "ready",
    }
}

/// Whether a node cannot reach the larger side of a partition.
fn is_cut_off(snapshot: &Snapshot, node: NodeId) -> bool {
    // Test the link to one node of the largest side, or to the leader if the voters are not partitioned.
    let reference = snapshot
        .sides
        .first()
        .map(|side| side[0])
        .or(snapshot.leader);
    let Some(reference) = reference else {
        return false;
    };
    let ends = (reference.min(node), reference.max(node));
    snapshot
        .links
        .iter()
        .any(|link| (link.a, link.b) == ends && link.state.is_cut())
}

/// Looks up a node in the snapshot.
pub(super) fn find(snapshot: &Snapshot, node: NodeId) -> Option<&NodeView> {
    snapshot.nodes.iter().find(|view| view.id == node)
}

/// Looks up a node's set replica. A node that is not running has none.
pub(super) fn replica(snapshot: &Snapshot, node: NodeId) -> Option<&ReplicaView> {
    snapshot
        .sets
        .replicas
        .iter()
        .find(|replica| replica.node == node)
}

/// Lists the elements for which a node has tombstones.
fn tombstones(state: LabState, node: NodeId) -> String {
    let replicas = &state.notes.read_untracked().stage.replicas;
    let replica = replicas.iter().find(|replica| replica.node == node);
    let names = replica
        .iter()
        .flat_map(|replica| &replica.tombstones)
        .map(|((name, _dot), _is_confirmed)| name.as_str());
    list(names, replica.map_or(0, |replica| replica.tombstone_count))
}

/// Joins the first [`MAX_NAMES`] of `count` names, and says how many are omitted.
fn list<'a>(names: impl Iterator<Item = &'a str>, count: usize) -> String {
    let first: Vec<_> = names.take(MAX_NAMES).collect();
    if first.is_empty() {
        return "none".into();
    }
    match count - first.len() {
        0 => first.join(", "),
        more => format!("{} and {more} more", first.join(", ")),
    }
}

/// A button that selects or deselects a node. Only the first button of a group is a tab stop.
pub(super) fn node_button(node: NodeId, is_first: Signal<bool>, content: AnyView) -> AnyView {
    let state = expect_context::<LabState>();
    let label = state.view(move |snapshot| {
        let view = find(snapshot, node)?;
        let values = line(snapshot, view, state);
        Some(format!("{node}, {}, {values}", title(snapshot, view)))
    });
    let is_selected = Memo::new(move |_| state.selection.get() == Selection::Node(node));
    let toggle = move |_| {
        let is_selected = is_selected.get_untracked();
        state.selection.set(if is_selected {
            Selection::None
        } else {
            Selection::Node(node)
        });
    };
    view! {
        <button
            class="node-button"
            type="button"
            tabindex=move || if is_first.get() { "0" } else { "-1" }
            aria-pressed=move || is_selected.get().to_string()
            aria-label=label
            on:click=toggle
        >
            {content}
        </button>
    }
    .into_any()
}
