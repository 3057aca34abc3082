//! One row per replica: its elements, its removals, and a form to add and remove.

use leptos::html::{Div, Input};
use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::Action;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::view::{Chip, Row, added};
use crate::arrows::move_focus;
use crate::format;
use crate::icon::{Icon, IconName};
use crate::seen::Seen;
use crate::state::LabState;
use crate::turns;

/// The rows that are made in one turn.
const ROWS_AT_ONCE: usize = 5;

/// The replicas and what they hold.
#[component]
pub(super) fn Replicas() -> impl IntoView {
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
    let caption = state.view(|snapshot| {
        let live = snapshot
            .sets
            .replicas
            .iter()
            .map(|replica| replica.elements.len())
            .max();
        let live = format::count(live.unwrap_or(0), "live element", "live elements");
        format!("{live} at most, with dots; struck through: removals, filling as they age")
    });
    view! {
        <section class="sect">
            <header>
                <h2>"Replicas"</h2>
                <span class="sub">{caption}</span>
            </header>
            <div class="replicas">
                <For each=nodes key=|node| *node let:node>
                    <ReplicaRow node />
                </For>
            </div>
        </section>
    }
}

#[component]
fn ReplicaRow(node: NodeId) -> impl IntoView {
    let state = expect_context::<LabState>();
    let (seen, frame) = (Seen::new(), NodeRef::<Div>::new());
    seen.watch(move || frame.get().map(Element::from));
    let row = seen.view(state, move |snapshot| {
        let sets = &snapshot.sets;
        let replica = sets.replicas.iter().find(|replica| replica.node == node);
        replica.map_or_else(Row::default, |replica| {
            Row::new(replica, sets.stability_threshold)
        })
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
                <small title="The value at this replica of a counter that is replicated beside the set">
                    {move || row.read().counter.clone()}
                </small>
                <small>{move || row.read().merged.clone()}</small>
            </div>
            <Chips row input />
            <ElementForm node input />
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
                style=format!("--age:{}%", chip.age_percent)
                tabindex=if at == 0 { "0" } else { "-1" }
                title=title
                data-tip
                data-at=at.to_string()
            >
                <span class="name">{chip.name}</span>
                <span class="dot">{chip.note}</span>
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
fn ElementForm(node: NodeId, input: NodeRef<Input>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let act = move |make: fn(NodeId, String) -> Action| {
        let Some(input) = input.get_untracked() else {
            return;
        };
        let element = input.value().trim().to_owned();
        if element.is_empty() {
            // The empty field is where the user has to go; nothing else can be done about it.
            let _ = input.focus();
            return;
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
                maxlength="40"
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
