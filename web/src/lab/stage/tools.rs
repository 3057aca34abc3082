//! The toolbar buttons that inject faults: Partition, Crash, Kill and Link.
//!
//! They act on the selected node. If nothing is selected, they act on the leader, because that is the fault that a
//! visitor wants to see first. Each button's tooltip names its target.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_sim::{Action, ProcessState, Snapshot};

use crate::lab::state::{LabState, Selection};
use crate::partition;
use crate::shared::icon::{Icon, IconName};
use crate::subject::Subject;

/// The node that the tools act on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Target {
    node: NodeId,
    is_down: bool,
}

/// Chooses the target. In order of preference, it is the selected node, the first of the visitor's `victims` that is
/// down, the leader, or the first node.
fn target(snapshot: &Snapshot, selection: Selection, victims: &[NodeId]) -> Option<Target> {
    let is_down = |node: &NodeId| {
        let mut nodes = snapshot.nodes.iter();
        nodes.any(|view| view.id == *node && view.process == ProcessState::Crashed)
    };
    let wanted = match selection {
        Selection::Node(node) | Selection::Link(node, _) => Some(node),
        // Stay on the crashed node, so that a second click restarts it instead of crashing the next leader.
        _ => victims.iter().copied().find(is_down).or(snapshot.leader),
    };
    let nodes = &snapshot.nodes;
    let view = nodes
        .iter()
        .find(|view| Some(view.id) == wanted)
        .or_else(|| nodes.first())?;
    Some(Target {
        node: view.id,
        is_down: view.process == ProcessState::Crashed,
    })
}

/// The link that the link tool selects: from the target to the leader, or to the next node.
fn link_of(snapshot: &Snapshot, target: NodeId) -> Option<(NodeId, NodeId)> {
    let others = || {
        snapshot
            .nodes
            .iter()
            .map(|view| view.id)
            .filter(|id| *id != target)
    };
    let other = snapshot
        .leader
        .filter(|leader| *leader != target)
        .or_else(|| others().find(|id| *id > target))
        .or_else(|| others().next())?;
    Some((target.min(other), target.max(other)))
}

/// The group of fault buttons. An exercise has its own, on its card.
#[component]
pub(super) fn Tools() -> impl IntoView {
    let state = expect_context::<LabState>();
    let target = Memo::new(move |_| {
        target(
            &state.reading.read(),
            state.selection.get(),
            &state.run.read().victims,
        )
    });
    view! {
        <div class="faults" role="group" aria-label="Faults" data-part="faults">
            <PartitionTool state target />
            <CrashTool state target />
            <KillTool state target />
            <LinkTool state target />
        </div>
    }
}

/// The name of the target, for tooltips.
fn name(target: Memo<Option<Target>>) -> String {
    target
        .get()
        .map_or_else(String::new, |target| target.node.to_string())
}

/// Partitions the target into a minority, or heals the network if any link is cut.
#[component]
fn PartitionTool(state: LabState, target: Memo<Option<Target>>) -> impl IntoView {
    let is_cut = state.view(|snapshot| snapshot.links.iter().any(|link| link.state.is_cut()));
    let tip = move || {
        if is_cut.get() {
            "Restore all network links (P)".to_owned()
        } else {
            format!("Partition {} into a minority (P)", name(target))
        }
    };
    let split = move |_| {
        if is_cut.get_untracked() {
            state.act(Action::Heal);
        } else if let Some(Target { node, .. }) = target.get_untracked() {
            let groups = partition::around(&state.frame.read_untracked(), node);
            state.act(Action::Partition { groups });
        }
    };
    // Outside Elections, this button counts as advanced, except when the visitor needs it to heal the network.
    view! {
        <button
            class="btn small"
            class:advanced=move || state.subject.get() != Subject::Elections && (!is_cut.get() || state.is_guided())
            type="button"
            title=tip
            on:click=split
        >
            <Icon name=IconName::Cut />
            {move || if is_cut.get() { "Heal" } else { "Partition" }}
        </button>
    }
}

/// Crashes the target, or restarts it if it is down.
#[component]
fn CrashTool(state: LabState, target: Memo<Option<Target>>) -> impl IntoView {
    let is_down = Memo::new(move |_| target.get().is_some_and(|target| target.is_down));
    let label = move || if is_down.get() { "Restart" } else { "Crash" };
    let tip = move || {
        if is_down.get() {
            format!("Restart {} (R)", name(target))
        } else {
            format!("Crash {}: its machine goes silent (C)", name(target))
        }
    };
    let crash = move |_| {
        if let Some(Target { node, is_down }) = target.get_untracked() {
            let action = if is_down {
                Action::Restart { node }
            } else {
                Action::Crash { node }
            };
            state.act(action);
        }
    };
    view! {
        <button
            class="btn small"
            type="button"
            title=tip
            on:click=crash
        >
            <Icon name=IconName::Bolt />
            {label}
        </button>
    }
}

/// Kills the target's process. [`CrashTool`] then restarts it.
#[component]
fn KillTool(state: LabState, target: Memo<Option<Target>>) -> impl IntoView {
    let running = move || target.get().filter(|target| !target.is_down);
    let kill = move |_| {
        if let Some(Target { node, .. }) = untrack(running) {
            state.act(Action::Kill { node });
        }
    };
    // Only an election shows the difference from a crash. `disabled` would drop the keyboard focus after a click.
    view! {
        <button
            class="btn small"
            class:advanced=move || state.subject.get() != Subject::Elections || state.is_guided()
            type="button"
            aria-disabled=move || running().is_none().then_some("true")
            title=move || format!("Kill {}: its process ends, and its connections close (K)", name(target))
            on:click=kill
        >
            <Icon name=IconName::Cross />
            "Kill"
        </button>
    }
}

/// Selects one of the target's links, so that the strip shows the link's fault buttons.
#[component]
fn LinkTool(state: LabState, target: Memo<Option<Target>>) -> impl IntoView {
    let is_link_selected = Memo::new(move |_| matches!(state.selection.get(), Selection::Link(..)));
    let select_link = move |_| {
        let snapshot = state.frame.get_untracked();
        let link = target
            .get_untracked()
            .and_then(|target| link_of(&snapshot, target.node));
        if let Some((a, b)) = link {
            state.selection.set(Selection::Link(a, b));
        }
    };
    view! {
        <button
            class="btn small advanced"
            type="button"
            aria-pressed=move || is_link_selected.get().to_string()
            title=move || format!("Select one of {}'s links to cut it or make it drop messages", name(target))
            on:click=select_link
        >
            <Icon name=IconName::Lossy />
            "Link…"
        </button>
    }
}

#[cfg(test)]
mod tests {
    use super::super::figure::tests::fresh;
    use super::*;

    #[test]
    fn tools_act_on_the_selection_else_on_the_leader() {
        let mut snapshot = fresh();
        snapshot.leader = Some(NodeId(4));
        let node = |selection| target(&snapshot, selection, &[]).unwrap().node;
        assert_eq!(node(Selection::None), NodeId(4));
        assert_eq!(node(Selection::Node(NodeId(2))), NodeId(2));
        assert_eq!(
            node(Selection::Node(NodeId(99))),
            NodeId(1),
            "it has left the stage"
        );
    }

    #[test]
    fn the_crash_button_keeps_its_victim_until_that_runs_again() {
        let mut snapshot = fresh();
        snapshot.leader = Some(NodeId(4));
        let (victim, none) = (&[NodeId(2)], Selection::None);
        assert_eq!(target(&snapshot, none, victim).unwrap().node, NodeId(4));
        snapshot.nodes[1].process = ProcessState::Crashed;
        let kept = target(&snapshot, none, victim).unwrap();
        assert_eq!((kept.node, kept.is_down), (NodeId(2), true));
    }

    #[test]
    fn the_link_tool_starts_with_the_link_to_the_leader() {
        let mut snapshot = fresh();
        snapshot.leader = Some(NodeId(4));
        assert_eq!(link_of(&snapshot, NodeId(5)), Some((NodeId(4), NodeId(5))));
        assert_eq!(link_of(&snapshot, NodeId(4)), Some((NodeId(4), NodeId(5))));
        snapshot.leader = Some(NodeId(5));
        assert_eq!(link_of(&snapshot, NodeId(5)), Some((NodeId(1), NodeId(5))));
    }
}
