//! The controls on an exercise's card: one for everything that the exercise allows, whichever subject is shown.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_sim::{Action, NodeView, ProcessState, Snapshot};

use crate::lab::builder::allowed_settings;
use crate::lab::panel::{Seed, sliders};
use crate::lab::stage::fault_menu::{FaultMenu, link_choices, node_choices};
use crate::lab::stage::strip::LOSS_PERMILLE;
use crate::lab::state::{LabState, Selection};
use crate::notice::Notice;
use crate::protocol::RunSource;
use crate::protocol::exercise::{ExerciseView, POLICY};
use crate::protocol::stage::Gesture;

/// A button's label, and its action for a node.
type NodeButton = (&'static str, fn(NodeId) -> Action);

const NODE_BUTTONS: [NodeButton; 10] = [
    ("Write a value", |node| Action::Write { node }),
    ("Campaign", |node| Action::Campaign { node }),
    ("Transfer leadership", |node| Action::Transfer { node }),
    ("Crash", |node| Action::Crash { node }),
    ("Kill", |node| Action::Kill { node }),
    ("Restart", |node| Action::Restart { node }),
    ("Pause the node", |node| Action::Pause { node }),
    ("Resume the node", |node| Action::Resume { node }),
    ("Isolate", |node| Action::Isolate { node }),
    ("Prune", |node| Action::Prune { node }),
];

/// The further kinds of action for a node: edits, and the faults of its menu, which only a file can allow.
const OTHER_NODE_ACTIONS: [&str; 8] = [
    "add",
    "remove",
    "restart_empty",
    "disk",
    "mend_disk",
    "lose_disk",
    "drift",
    "jump",
];
const LINK_ACTIONS: [&str; 5] = ["cut", "mend", "lossy", "cut_one_way", "link"];

/// Each node with its label in a list.
type Nodes = Memo<Vec<(NodeId, String)>>;

/// Draws the rows of actions, and then the settings.
pub(super) fn view(state: LabState, exercise: Memo<ExerciseView>) -> AnyView {
    let nodes = state.view(|snapshot| {
        let entry = |node: &NodeView| (node.id, label(snapshot, node));
        snapshot.nodes.iter().map(entry).collect()
    });
    view! {
        <div class="allowed" role="group" aria-label="What you may do">
            <p class="sub" hidden=move || !exercise.read().offers.is_empty()>"This exercise allows no change."</p>
            {node_row(state, nodes)}
            {link_row(state, nodes)}
            {partition_row(state, nodes)}
            <div class="row" hidden=move || !state.offers("prune_all")>
                {button(state, "Prune anyway", "prune_all", move || state.gesture(Gesture::PruneAll))}
                <span class="sub">"Drops all tombstones on every node."</span>
            </div>
            {load_row(state)}
            {policy_row(state, exercise)}
            {sliders(state)}
            {allowed_settings(state)}
            <Show when=move || state.offers("/seed")><Seed /></Show>
        </div>
    }
    .into_any()
}

fn label(snapshot: &Snapshot, node: &NodeView) -> String {
    let state = match node.process {
        ProcessState::Crashed => " (down)",
        ProcessState::Paused => " (paused)",
        _ if snapshot.leader == Some(node.id) => " (leader)",
        _ => "",
    };
    format!("{}{state}", node.id)
}

/// A button that is shown if the exercise allows this kind of action.
fn button(
    state: LabState,
    label: &'static str,
    kind: &'static str,
    press: impl Fn() + 'static,
) -> AnyView {
    let is_hidden = move || !state.offers(kind);
    view! { <button class="btn small" type="button" hidden=is_hidden on:click=move |_| press()>{label}</button> }
        .into_any()
}

/// A list from which to choose a node.
fn picker(label: &'static str, nodes: Nodes, chosen: RwSignal<NodeId>) -> AnyView {
    let ids = move || nodes.get().into_iter().map(|(id, _)| id);
    let option = move |id: NodeId| {
        let text = move || Some(nodes.get().into_iter().find(|it| it.0 == id)?.1);
        view! { <option value=id.0.to_string() prop:selected=move || chosen.get() == id>{text}</option> }
    };
    // The list shows its first node once the chosen one has left the fleet.
    Effect::new(move |_| {
        if ids().all(|id| id != chosen.get_untracked()) {
            chosen.set(NodeId(1));
        }
    });
    let choose = move |event| {
        if let Ok(id) = event_target_value(&event).parse() {
            chosen.set(NodeId(id));
        }
    };
    view! {
        <select class="select" aria-label=label on:change=choose>
            <For each=ids key=|id| *id children=option />
        </select>
    }
    .into_any()
}

/// The actions for one node, which the visitor chooses here or on the stage.
fn node_row(state: LabState, nodes: Nodes) -> AnyView {
    let node = RwSignal::new(NodeId(1));
    Effect::new(move |_| {
        if let Selection::Node(selected) = state.selection.get() {
            node.set(selected);
        }
    });
    let kinds = NODE_BUTTONS.map(|(_, action)| action(NodeId(1)).kind());
    let is_hidden = move || !(kinds.iter().chain(&OTHER_NODE_ACTIONS)).any(|it| state.offers(it));
    let buttons = NODE_BUTTONS.into_iter().zip(kinds);
    let buttons = buttons.map(|((label, action), kind)| {
        button(state, label, kind, move || {
            state.act(action(node.get_untracked()));
        })
    });
    let choices = Memo::new(move |_| {
        let snapshot = state.reading.read();
        let view = snapshot.nodes.iter().find(|view| view.id == node.get());
        let choices = view.map_or_default(node_choices).into_iter();
        let others = choices.filter(|(_, action)| !kinds.contains(&action.kind()));
        let owned = others.map(|(label, action)| (label.to_owned(), action));
        owned.collect::<Vec<_>>()
    });
    view! {
        <div class="row" hidden=is_hidden>
            <span>"At"</span>
            {picker("Node", nodes, node)}
            {edits(state, node)}
            {buttons.collect_view()}
            <FaultMenu label="Further faults of the node".into() choices />
        </div>
    }
    .into_any()
}

fn edits(state: LabState, node: RwSignal<NodeId>) -> AnyView {
    let element = RwSignal::new(String::new());
    let edit = move |action: fn(NodeId, String) -> Action| {
        move || match element.get_untracked().trim() {
            "" => refuse(state, "The element has no name.", "Type one, such as milk."),
            name => state.act(action(node.get_untracked(), name.into())),
        }
    };
    view! {
        <input
            class="input"
            aria-label="Element"
            placeholder="element"
            autocapitalize="off"
            hidden=move || !state.offers("add") && !state.offers("remove")
            on:input:target=move |event| element.set(event.target().value())
        />
        {button(state, "Add", "add", edit(|node, element| Action::Add { node, element }))}
        {button(state, "Remove", "remove", edit(|node, element| Action::Remove { node, element }))}
    }
    .into_any()
}

fn link_row(state: LabState, nodes: Nodes) -> AnyView {
    let (first, second) = (RwSignal::new(NodeId(1)), RwSignal::new(NodeId(2)));
    let on_link = move |action: fn(NodeId, NodeId) -> Action| {
        move || state.act(action(first.get_untracked(), second.get_untracked()))
    };
    let lossy = |a, b| Action::Lossy {
        a,
        b,
        permille: LOSS_PERMILLE,
    };
    let choices = Memo::new(move |_| link_choices(first.get(), second.get()));
    view! {
        <div class="row" hidden=move || !LINK_ACTIONS.iter().any(|kind| state.offers(kind))>
            <span>"Link"</span>
            {picker("One end of the link", nodes, first)}
            {picker("The other end of the link", nodes, second)}
            {button(state, "Cut", "cut", on_link(|a, b| Action::Cut { a, b }))}
            {button(state, "Restore", "mend", on_link(|a, b| Action::Mend { a, b }))}
            {button(state, "Drop 30%", "lossy", on_link(lossy))}
            <FaultMenu label="Further faults of the link".into() choices />
        </div>
    }
    .into_any()
}

fn partition_row(state: LabState, nodes: Nodes) -> AnyView {
    let ids = move || nodes.get().into_iter().map(|(id, _)| id);
    let ticked = StoredValue::new(Vec::new());
    let side = move |id: NodeId| {
        let toggle = move |is_ticked: bool| {
            ticked.update_value(|all| {
                all.retain(|other| *other != id);
                all.extend(is_ticked.then_some(id));
            });
        };
        view! {
            <label>
                <input type="checkbox" on:change:target=move |event| toggle(event.target().checked()) />
                {id.to_string()}
            </label>
        }
    };
    let partition = move || {
        let is_ticked = |id: &NodeId| ticked.read_value().contains(id);
        let (apart, rest): (Vec<_>, Vec<_>) = untrack(ids).partition(is_ticked);
        if apart.is_empty() || rest.is_empty() {
            let remedy = "Tick the nodes to cut off, and leave at least one unticked.";
            return refuse(state, "A partition needs two sides.", remedy);
        }
        let groups = vec![rest, apart];
        state.act(Action::Partition { groups });
    };
    view! {
        <div class="row" hidden=move || !state.offers("heal")>
            <div class="sides" role="group" aria-label="Nodes to cut off" hidden=move || !state.offers("partition")>
                <For each=ids key=|id| *id children=side />
            </div>
            {button(state, "Cut these off", "partition", partition)}
            {button(state, "Heal the network", "heal", move || state.act(Action::Heal))}
        </div>
    }
    .into_any()
}

fn load_row(state: LabState) -> AnyView {
    let typed = RwSignal::new(String::new());
    let set_load = move || {
        let Ok(rate) = typed.get_untracked().trim().parse() else {
            let remedy = "Enter a whole number of requests a second, such as 300.";
            return refuse(state, "The load was not changed.", remedy);
        };
        state.gesture(Gesture::SetLoad(rate));
    };
    view! {
        <div class="row" hidden=move || !state.offers("set_load")>
            <input
                class="input num"
                inputmode="numeric"
                aria-label="Requests a second"
                placeholder="requests/s"
                on:input:target=move |event| typed.set(event.target().value())
            />
            {button(state, "Set the load", "set_load", set_load)}
            {button(state, "Send a spike", "spike", move || state.gesture(Gesture::Spike))}
        </div>
    }
    .into_any()
}

fn policy_row(state: LabState, exercise: Memo<ExerciseView>) -> AnyView {
    let option = move |(kind, name): (String, String)| {
        let value = kind.clone();
        view! { <option value=value prop:selected=move || exercise.read().policy == kind>{name}</option> }
    };
    view! {
        <label class="row" hidden=move || !state.offers(POLICY)>
            <span>"Policy"</span>
            <select class="select" on:change:target=move |event| state.open(RunSource::Policy(event.target().value()))>
                <For each=move || exercise.get().policies key=|(kind, _)| kind.clone() children=option />
            </select>
        </label>
    }
    .into_any()
}

fn refuse(state: LabState, title: &str, remedy: &str) {
    state.notice.set(Some(Notice::error(title, remedy)));
}
