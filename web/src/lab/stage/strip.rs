//! The strip below the stage. It shows the details and actions of the selection, or the legend if nothing is selected.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_raft::Role;
use quorate_sim::{Action, LinkState, NodeView, ProcessState, Snapshot};

use super::facts::{self, find};
use super::fault_menu::{FaultMenu, link_choices, node_choices};
use super::figure::{log_summary, role_and_term};
use super::hover::describe_link;
use super::legend::Legend;
use crate::format;
use crate::lab::state::{LabState, Selection};
use crate::protocol::stage::Gesture;
use crate::shared::icon::{Icon, IconName};
use crate::subject::Subject;

/// The share of messages that the "Drop" button makes a link lose, in thousandths.
pub(in crate::lab) const LOSS_PERMILLE: u32 = 300;

/// The strip, with the contents for the current selection.
#[component]
pub(super) fn Strip() -> impl IntoView {
    let state = expect_context::<LabState>();
    let content = move || match state.selection.get() {
        Selection::Node(node) => view! { <NodeStrip node /> }.into_any(),
        Selection::Link(a, b) => view! { <LinkStrip a b /> }.into_any(),
        Selection::None => view! { <Legend /> }.into_any(),
        selection => view! { <p>{move || describe_selection(state, selection)}</p> }.into_any(),
    };
    view! {
        <div class="inspect" role="region" aria-label="Selection" tabindex="0">
            {content}
        </div>
    }
}

/// Describes the selected log entry or event. If it is no longer known, returns a hint instead.
fn describe_selection(state: LabState, selection: Selection) -> String {
    let hint = || "Select a node or a link to inspect it or inject a fault.".to_owned();
    match selection {
        Selection::Entry(index) => {
            let snapshot = state.reading.read();
            let entry = snapshot
                .log
                .selected
                .as_ref()
                .filter(|entry| entry.index == index);
            entry.map_or_else(hint, |entry| {
                format!("Entry {index} of term {}: {}", entry.term, entry.command)
            })
        }
        Selection::Event(event) => state.with_history(|history| {
            let end = state.run.read().end;
            let row = history.events().rfind(|row| row.event == event);
            // The history keeps marks for longer than event rows, so fall back on the mark.
            let mark = || history.marks().iter().rfind(|mark| mark.event == event);
            let known = row
                .map(|row| (row.at, &row.text))
                .or_else(|| mark().map(|mark| (mark.at, &mark.text)));
            known.map_or_else(hint, |(at, text)| {
                format!("{}: {text}", format::moment(at, end))
            })
        }),
        _ => hint(),
    }
}

/// The facts that determine which actions apply to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct NodeStatus {
    is_down: bool,
    is_voter: bool,
    is_leader: bool,
}

impl NodeStatus {
    fn of(snapshot: &Snapshot, view: &NodeView) -> Self {
        let role = view.raft.as_ref().map(|raft| raft.role);
        Self {
            is_down: view.process == ProcessState::Crashed,
            is_voter: snapshot.log.voters.contains(&view.id),
            is_leader: role == Some(Role::Leader),
        }
    }
}

/// A node's role and details, and the actions that apply to it.
#[component]
fn NodeStrip(node: NodeId) -> impl IntoView {
    let state = expect_context::<LabState>();
    let role = Memo::new(move |_| {
        let snapshot = state.reading.read();
        find(&snapshot, node).map_or_else(
            || "has left the cluster".to_owned(),
            |view| role_and_term(&snapshot, view),
        )
    });
    let details = Memo::new(move |_| {
        let snapshot = state.reading.read();
        find(&snapshot, node).map(|view| match state.subject.get() {
            Subject::Elections => log_summary(view),
            _ => facts::line(&snapshot, view, state),
        })
    });
    let status =
        state.view(move |snapshot| find(snapshot, node).map(|view| NodeStatus::of(snapshot, view)));
    let choices = Memo::new(move |_| {
        let snapshot = state.reading.read();
        let choices = find(&snapshot, node).map_or_default(node_choices);
        choices
            .into_iter()
            .map(|(label, action)| (label.to_owned(), action))
            .collect::<Vec<_>>()
    });
    let actions = move || {
        let NodeStatus {
            is_down,
            is_voter,
            is_leader,
        } = status.get()?;
        let isolate = action_button(
            state,
            IconName::Isolate,
            "Isolate",
            Action::Isolate { node },
        );
        let campaign = (is_voter && !is_leader && !is_down)
            .then(|| action_button(state, IconName::Vote, "Campaign", Action::Campaign { node }));
        let more = view! { <FaultMenu label=format!("More faults for {node}") choices /> };
        let subject = state.subject.get();
        let prune = (!is_down && subject.shows_sets())
            .then(|| action_button(state, IconName::Cross, "Prune", Action::Prune { node }));
        let write = (is_leader && !is_down && subject == Subject::Elections).then(|| {
            let write = move |_| state.gesture(Gesture::Write(Some(node)));
            let is_hidden = move || !state.offers("write");
            view! { <button class="btn small" type="button" hidden=is_hidden on:click=write>"Write here"</button> }
        });
        Some(view! { {write} {isolate} {campaign} {more} {prune} })
    };
    view! {
        <div class="who">
            <span><b>{node.to_string()}</b>" "{role}</span>
            <span>{details}</span>
        </div>
        <div class="acts">{actions}</div>
    }
}

/// A link's state, and the buttons that cut, restore or degrade it.
#[component]
fn LinkStrip(a: NodeId, b: NodeId) -> impl IntoView {
    let state = expect_context::<LabState>();
    let condition = Memo::new(move |_| describe_link(&state.reading.read(), (a, b)));
    let in_flight =
        Memo::new(move |_| messages_on_link(&state.reading.read(), (a, b), state.running.get()));
    let fault = state.view(move |snapshot| {
        let link = snapshot
            .links
            .iter()
            .find(|link| (link.a, link.b) == (a, b));
        link.map(|link| link.state)
    });
    let lossy = Action::Lossy {
        a,
        b,
        permille: LOSS_PERMILLE,
    };
    let lossy_label = format!("Drop {}%", LOSS_PERMILLE / 10);
    view! {
        <div class="who">
            <span><b>{format!("{a}–{b}")}</b>" link"</span>
            <span>{condition}" · "{in_flight}</span>
        </div>
        <div class="acts">
            <button
                class="btn small"
                type="button"
                hidden=move || !state.offers("cut")
                disabled=move || fault.get() == Some(LinkState::Cut)
                on:click=move |_| state.act(Action::Cut { a, b })
            >
                <Icon name=IconName::Cut />
                "Cut"
            </button>
            <button
                class="btn small"
                type="button"
                hidden=move || !state.offers("mend")
                disabled=move || fault.get().is_none()
                on:click=move |_| state.act(Action::Mend { a, b })
            >
                <Icon name=IconName::Heal />
                "Restore"
            </button>
            <button
                class="btn small"
                type="button"
                hidden=move || !state.offers("lossy")
                on:click=move |_| state.act(lossy.clone())
            >
                <Icon name=IconName::Lossy />
                {lossy_label}
            </button>
            <FaultMenu label=format!("More faults for link {a}–{b}") choices=link_choices(a, b) />
        </div>
    }
}

/// Counts the messages on a link. In a paused run, it also names the first ones, because a finger gets no tooltip.
fn messages_on_link(snapshot: &Snapshot, (a, b): (NodeId, NodeId), is_running: bool) -> String {
    const MOST_NAMED: usize = 2;
    let names: Vec<_> = snapshot
        .flights
        .iter()
        .filter(|flight| [(a, b), (b, a)].contains(&(flight.from, flight.to)))
        .map(|flight| format!("{} to {}", flight.label, flight.to))
        .collect();
    let count = format!("{} in flight", names.len());
    match names.len() {
        _ if is_running => count,
        0 => count,
        1..=MOST_NAMED => format!("{count}: {}", names.join(", ")),
        _ => format!("{count}: {}, …", names[..MOST_NAMED].join(", ")),
    }
}

/// A button that applies `action` to the cluster.
fn action_button(
    state: LabState,
    icon: IconName,
    label: &'static str,
    action: Action,
) -> impl IntoView + use<> {
    let kind = action.kind();
    let is_hidden = move || !state.offers(kind);
    view! {
        <button class="btn small" type="button" hidden=is_hidden on:click=move |_| state.act(action.clone())>
            <Icon name=icon />
            {label}
        </button>
    }
}
