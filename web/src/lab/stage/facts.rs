//! A node in words, under the subjects that do not draw the ring. Its button, the strip and the table share them.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_sim::{NodeView, ProcessState, ReplicaView, Snapshot};

use super::figure::title;
use crate::format::{percent, thousands};
use crate::lab::state::{LabState, Selection};
use crate::subject::Subject;

/// The most elements that a cell names.
const MOST_NAMES: usize = 8;

/// The names of the cells of [`cells`].
pub(super) const fn columns(subject: Subject) -> &'static [&'static str] {
    if subject.shows_sets() {
        &["elements", "tombstones"]
    } else {
        &["status", "CPU", "own queue"]
    }
}

/// The facts of a node. One that is not running has fewer cells than there are columns.
pub(super) fn cells(snapshot: &Snapshot, node: &NodeView, state: LabState) -> Vec<String> {
    let status = status(snapshot, node).to_owned();
    match (replica(snapshot, node.id), state.subject.get().shows_sets()) {
        (None, _) => vec![status],
        (Some(replica), true) => vec![
            list(
                replica.elements.iter().map(|it| it.name.as_str()),
                replica.elements.len(),
            ),
            tombstones(state, node.id),
        ],
        (Some(_), false) => vec![status, percent(node.cpu_permille), thousands(node.queue)],
    }
}

/// The cells with their names, as one line.
pub(super) fn line(snapshot: &Snapshot, node: &NodeView, state: LabState) -> String {
    if replica(snapshot, node.id).is_none() {
        return "not running".into();
    }
    let named = columns(state.subject.get())
        .iter()
        .zip(cells(snapshot, node, state));
    let named: Vec<_> = named
        .map(|(name, cell)| format!("{name}: {cell}"))
        .collect();
    named.join("; ")
}

/// What a node's process is doing, in a word or two.
pub(super) fn status(snapshot: &Snapshot, node: &NodeView) -> &'static str {
    match node.process {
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
    let hub = snapshot
        .sides
        .first()
        .map(|side| side[0])
        .or(snapshot.leader);
    hub.is_some_and(|hub| {
        let mut links = snapshot.links.iter();
        links.any(|link| (link.a, link.b) == (hub.min(node), hub.max(node)) && link.state.is_cut())
    })
}

pub(super) fn find(snapshot: &Snapshot, node: NodeId) -> Option<&NodeView> {
    snapshot.nodes.iter().find(|view| view.id == node)
}

pub(super) fn replica(snapshot: &Snapshot, node: NodeId) -> Option<&ReplicaView> {
    snapshot.sets.replicas.iter().find(|it| it.node == node)
}

fn tombstones(state: LabState, node: NodeId) -> String {
    let all = &state.notes.read_untracked().stage.replicas;
    let details = all.iter().find(|it| it.node == node);
    let names = details
        .iter()
        .flat_map(|it| &it.tombstones)
        .map(|((name, _), _)| name.as_str());
    list(names, details.map_or(0, |it| it.tombstone_count))
}

/// The first of `count` names, and the number of the others.
fn list<'a>(names: impl Iterator<Item = &'a str>, count: usize) -> String {
    let first: Vec<_> = names.take(MOST_NAMES).collect();
    match count - first.len() {
        _ if first.is_empty() => "none".into(),
        0 => first.join(", "),
        more => format!("{} and {more} more", first.join(", ")),
    }
}

/// The button that selects a node. Of the buttons in one group, only one is a tab stop.
pub(super) fn node_button(node: NodeId, is_first: Signal<bool>, content: AnyView) -> AnyView {
    let state = expect_context::<LabState>();
    let label = state.view(move |snapshot| {
        let view = find(snapshot, node)?;
        let facts = line(snapshot, view, state);
        Some(format!("{node}, {}, {facts}", title(snapshot, view)))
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
