//! The strip under the stage: the facts of what is selected, and what can be done to it, or else the key.

use leptos::prelude::*;
use quorate_base::NodeId;
use quorate_raft::Role;
use quorate_sim::{Action, LinkState, NodeView, ProcessState, Snapshot};

use super::facts::{self, find};
use super::figure::{facts, standing};
use super::hover::link_words;
use super::key::Key;
use super::more::{More, link_choices, node_choices};
use crate::format;
use crate::lab::state::{LabState, Selection};
use crate::protocol::stage::Gesture;
use crate::shared::icon::{Icon, IconName};
use crate::subject::Subject;

/// How much a lossy link loses, in thousandths.
const LOSS_PERMILLE: u32 = 300;

/// The strip.
#[component]
pub(super) fn Strip() -> impl IntoView {
    let state = expect_context::<LabState>();
    let content = move || match state.selection.get() {
        Selection::Node(node) => view! { <NodeStrip node /> }.into_any(),
        Selection::Link(a, b) => view! { <LinkStrip a b /> }.into_any(),
        Selection::None => view! { <Key /> }.into_any(),
        selection => view! { <p>{move || idle_words(state, selection)}</p> }.into_any(),
    };
    view! {
        <div class="inspect" role="region" aria-label="Selection" tabindex="0">
            {content}
        </div>
    }
}

/// What is said when neither a node nor a link is selected.
fn idle_words(state: LabState, selection: Selection) -> String {
    let hint = || "Select a node or a link to inspect it or inject a fault.".to_owned();
    match selection {
        Selection::Entry(index) => {
            let picture = state.reading.read();
            let entry = picture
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
            // Marks are kept for longer than rows.
            let mark = || history.marks().iter().rfind(|mark| mark.event == event);
            let known = row.map(|row| (row.at, &row.text));
            let known = known.or_else(|| mark().map(|mark| (mark.at, &mark.text)));
            known.map_or_else(hint, |(at, text)| {
                format!("{}: {text}", format::moment(at, end))
            })
        }),
        _ => hint(),
    }
}

/// What decides which actions apply to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Standing {
    is_down: bool,
    votes: bool,
    leads: bool,
}

impl Standing {
    fn of(snapshot: &Snapshot, view: &NodeView) -> Self {
        let role = view.raft.as_ref().map(|raft| raft.role);
        Self {
            is_down: view.process == ProcessState::Crashed,
            votes: snapshot.log.voters.contains(&view.id),
            leads: role == Some(Role::Leader),
        }
    }
}

#[component]
fn NodeStrip(node: NodeId) -> impl IntoView {
    let state = expect_context::<LabState>();
    let role = Memo::new(move |_| {
        let picture = state.reading.read();
        find(&picture, node).map_or_else(
            || "has left the cluster".to_owned(),
            |view| standing(&picture, view),
        )
    });
    let words = Memo::new(move |_| {
        let picture = state.reading.read();
        find(&picture, node).map(|view| match state.subject.get() {
            Subject::Elections => facts(view),
            _ => facts::line(&picture, view, state),
        })
    });
    let applies =
        state.view(move |picture| find(picture, node).map(|view| Standing::of(picture, view)));
    let choices = Memo::new(move |_| {
        let picture = state.reading.read();
        let choices = find(&picture, node).map(node_choices).unwrap_or_default();
        let named = choices
            .into_iter()
            .map(|(word, action)| (word.to_owned(), action));
        named.collect::<Vec<_>>()
    });
    let actions = move || {
        let Standing {
            is_down,
            votes,
            leads,
        } = applies.get()?;
        let isolate = action_button(
            state,
            IconName::Isolate,
            "Isolate",
            Action::Isolate { node },
        );
        let campaign = (votes && !leads && !is_down)
            .then(|| action_button(state, IconName::Vote, "Campaign", Action::Campaign { node }));
        let more = view! { <More label=format!("More faults for {node}") choices /> };
        let subject = state.subject.get();
        let prune = (!is_down && subject.shows_sets())
            .then(|| action_button(state, IconName::Cross, "Prune", Action::Prune { node }));
        let write = (leads && !is_down && subject == Subject::Elections).then(|| {
            let write = move |_| state.gesture(Gesture::Write(Some(node)));
            view! { <button class="btn small" type="button" on:click=write>"Write here"</button> }
        });
        Some(view! { {write} {isolate} {campaign} {more} {prune} })
    };
    view! {
        <div class="who">
            <span><b>{node.to_string()}</b>" "{role}</span>
            <span>{words}</span>
        </div>
        <div class="acts">{actions}</div>
    }
}

#[component]
fn LinkStrip(a: NodeId, b: NodeId) -> impl IntoView {
    let state = expect_context::<LabState>();
    let condition = Memo::new(move |_| link_words(&state.reading.read(), (a, b)));
    let in_flight = Memo::new(move |_| {
        let picture = state.reading.read();
        let on_link = |from, to| (from, to) == (a, b) || (from, to) == (b, a);
        picture
            .flights
            .iter()
            .filter(|flight| on_link(flight.from, flight.to))
            .count()
    });
    let fault = state.view(move |picture| {
        let link = picture.links.iter().find(|link| (link.a, link.b) == (a, b));
        link.map(|link| link.state)
    });
    let lossy = Action::Lossy {
        a,
        b,
        permille: LOSS_PERMILLE,
    };
    let lossy_word = format!("Drop {}%", LOSS_PERMILLE / 10);
    view! {
        <div class="who">
            <span><b>{format!("{a}–{b}")}</b>" link"</span>
            <span>{condition}" · "{in_flight}" in flight"</span>
        </div>
        <div class="acts">
            <button
                class="btn small"
                type="button"
                disabled=move || fault.get() == Some(LinkState::Cut)
                on:click=move |_| state.act(Action::Cut { a, b })
            >
                <Icon name=IconName::Cut />
                "Cut"
            </button>
            <button
                class="btn small"
                type="button"
                disabled=move || fault.get().is_none()
                on:click=move |_| state.act(Action::Mend { a, b })
            >
                <Icon name=IconName::Mend />
                "Restore"
            </button>
            <button
                class="btn small"
                type="button"
                on:click=move |_| state.act(lossy.clone())
            >
                <Icon name=IconName::Lossy />
                {lossy_word}
            </button>
            <More label=format!("More faults for link {a}–{b}") choices=link_choices(a, b) />
        </div>
    }
}

/// A button that does one thing to the cluster.
fn action_button(
    state: LabState,
    icon: IconName,
    word: &'static str,
    action: Action,
) -> impl IntoView + use<> {
    view! {
        <button class="btn small" type="button" on:click=move |_| state.act(action.clone())>
            <Icon name=icon />
            {word}
        </button>
    }
}
