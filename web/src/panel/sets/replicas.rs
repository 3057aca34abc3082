//! One row per replica: its elements, its tombstones, and a form to add and remove elements.

use leptos::html::{Div, Input};
use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::Action;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::view::{Chip, Row, added};
use crate::arrows::move_focus;
use crate::icon::{Icon, IconName};
use crate::notice::Notice;
use crate::protocol::merges::Merges;
use crate::seen::Seen;
use crate::state::LabState;
use crate::{tombstone, turns};

/// The rows that are made in one turn.
const ROWS_AT_ONCE: usize = 5;
/// The most characters of an element that is typed in.
const LONGEST_ELEMENT: usize = 40;

const KEY: &str = "The set is a CRDT: each replica accepts edits on its own, and merging always leads to the same \
                   result. A dot such as n3·2 identifies an edit: the second one made on n3. A version vector \
                   counts the edits seen from each replica.";

/// The replicas and what they hold.
#[component]
pub(super) fn Replicas(details: Memo<Merges>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let nodes = state.view(|snapshot| {
        snapshot
            .sets
            .replicas
            .iter()
            .map(|replica| replica.node)
            .collect::<Vec<_>>()
    });
    let made = turns::growing(Memo::new(move |_| nodes.read().len()), ROWS_AT_ONCE);
    let nodes = move || nodes.get().into_iter().take(made.get());
    let agreement = Memo::new(move |_| details.read().agreement.clone());
    let is_converged = Memo::new(move |_| details.read().is_converged);
    let rule = state.view(|snapshot| tombstone::rule(&snapshot.sets));
    view! {
        <section class="sect copies">
            <header>
                <h2>"CRDT replicas"</h2>
                <span class="sub">"Crossed out: a tombstone, the record of a removal"</span>
                <div class="end">
                    <span class="badge" class:ok=is_converged>{agreement}</span>
                </div>
            </header>
            <div class="replicas">
                <For each=nodes key=|node| *node let:node>
                    <ReplicaRow node />
                </For>
            </div>
            <p class="sub sets-key">
                "A replica keeps a tombstone so that it can send the removal to nodes that missed it. " {rule}
            </p>
            <p class="sub sets-key">{KEY}</p>
        </section>
    }
}

#[component]
fn ReplicaRow(node: NodeId) -> impl IntoView {
    let state = expect_context::<LabState>();
    let (seen, frame) = (Seen::new(), NodeRef::<Div>::new());
    seen.watch(move || frame.get().map(Element::from));
    let row = seen.view(state, move |snapshot| {
        let mut replicas = snapshot.sets.replicas.iter();
        let replica = replicas.find(|replica| replica.node == node);
        replica.map_or_else(Row::default, |replica| Row::new(replica, snapshot))
    });
    let input = NodeRef::<Input>::new();
    view! {
        <div
            class="replica"
            node_ref=frame
            role="group"
            aria-label=format!("Replica {node}")
            on:contentvisibilityautostatechange=move |event: web_sys::Event| seen.follow(&event)
        >
            <div class="rep">
                <b>{node.to_string()}</b>
                <small>{move || row.read().counter.clone()}</small>
                <small>{move || row.read().merged.clone()}</small>
            </div>
            <Chips row input />
            <ElementForm node row input />
        </div>
    }
}

/// The chips of a row. A button stays at its place, and so keeps the focus while its element ages. Events are handled
/// once for all of them.
#[component]
fn Chips(row: Memo<Row>, input: NodeRef<Input>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let (pointed_at, focused) = (RwSignal::new(None), RwSignal::new(None));
    // It searches the history, which is too much work for all elements all the time.
    let last_add = move |name: &str| {
        let now = state.frame.read_untracked().now;
        let end = state.run.read_untracked().end;
        state.with_history(|history| added(history, name, now, end))
    };
    let button = move |(at, chip): (usize, Chip)| {
        let is_looked_at = [pointed_at.get(), focused.get()].contains(&Some(at));
        let title = match is_looked_at.then(|| last_add(&chip.name)).flatten() {
            Some(added) => format!("{} {added}", chip.title),
            None => chip.title,
        };
        view! {
            <button
                type="button"
                class=chip.class
                tabindex=if at == 0 { "0" } else { "-1" }
                title=title
                data-tip
                data-at=at.to_string()
            >
                <span class="name">{chip.name}</span>
                <span class="dot">{chip.dots}</span>
                <span class="status">{chip.status}</span>
            </button>
        }
    };
    let buttons = move || {
        let chips = row.read().chips.clone();
        chips.into_iter().enumerate().map(button).collect_view()
    };
    let hidden = move || {
        let hidden = row.read().hidden;
        (hidden > 0).then(|| view! { <span class="sub">{format!("and {hidden} more")}</span> })
    };
    // So removing needs no typing.
    let take_name = move |event: &Event| {
        let row = row.read_untracked();
        let chip = place_of(event).and_then(|at| row.chips.get(at));
        if let Some((input, chip)) = input.get_untracked().zip(chip) {
            input.set_value(&chip.name);
        }
    };
    view! {
        <div
            class="elems"
            on:keydown=move |event| move_focus(&event)
            on:click=move |event| take_name(&event)
            on:mouseover=move |event| pointed_at.set(place_of(&event))
            on:mouseleave=move |_| pointed_at.set(None)
            on:focusin=move |event| focused.set(place_of(&event))
            on:focusout=move |_| _ = focused.try_set(None)
        >
            {buttons}
            {hidden}
        </div>
    }
}

/// The place in its row of the chip that an event is about.
fn place_of(event: &Event) -> Option<usize> {
    let target: Element = event.target()?.dyn_into().ok()?;
    let chip = target.closest("[data-at]").ok()??;
    chip.get_attribute("data-at")?.parse().ok()
}

#[component]
fn ElementForm(node: NodeId, row: Memo<Row>, input: NodeRef<Input>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let act = move |make: fn(NodeId, String) -> Action| {
        let Some(input) = input.get_untracked() else {
            return;
        };
        let mut element = input.value().trim().to_owned();
        if element.is_empty() {
            // The empty field is where the user has to go; nothing else can be done about it.
            let _ = input.focus();
            return;
        }
        // A scenario file may have put a longer element into the set, and it must stay removable.
        let is_known = row
            .read_untracked()
            .chips
            .iter()
            .any(|chip| chip.name == element);
        if !is_known && let Some((end, _)) = element.char_indices().nth(LONGEST_ELEMENT) {
            element.truncate(end);
            let title = format!("The element was shortened to {LONGEST_ELEMENT} characters.");
            state
                .notice
                .set(Some(Notice::info(title, format!("It is now “{element}”."))));
        }
        state.act(make(node, element));
        input.set_value("");
    };
    let add = move || act(|node, element| Action::Add { node, element });
    let remove = move || act(|node, element| Action::Remove { node, element });
    view! {
        <form
            class="edit"
            on:submit=move |event| {
                event.prevent_default();
                add();
            }
        >
            <input
                class="input"
                node_ref=input
                placeholder="element"
                autocomplete="off"
                autocapitalize="off"
                aria-label=format!("Element at {node}")
            />
            <button class="btn icon small" aria-label=format!("Add at {node}") title="Add (Enter)">
                <Icon name=IconName::Plus />
            </button>
            <button
                class="btn icon small"
                type="button"
                aria-label=format!("Remove at {node}")
                title="Remove"
                on:click=move |_| remove()
            >
                <Icon name=IconName::Minus />
            </button>
        </form>
    }
}
