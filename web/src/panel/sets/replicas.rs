//! One row per replica: its elements, its removals, and a form to add and remove.

use leptos::html::{Div, Input};
use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::Action;
use web_sys::Element;

use super::view::{Chip, Row, added};
use crate::arrows::move_focus;
use crate::format;
use crate::icon::{Icon, IconName};
use crate::seen::Seen;
use crate::state::LabState;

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
                <For each=move || nodes.get() key=|node| *node let:node>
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
    let count = Memo::new(move |_| row.read().chips.len());
    let more = Memo::new(move |_| row.read().hidden);
    let hidden = move || {
        let hidden = more.get();
        (hidden > 0).then(|| view! { <span class="sub">{format!("and {hidden} more")}</span> })
    };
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
            <div class="elems" on:keydown=move |event| move_focus(&event)>
                <For each=move || 0..count.get() key=|at| *at let:at>
                    <ChipAt row at input />
                </For>
                {hidden}
            </div>
            <ElementForm node input />
        </div>
    }
}

/// The chip at a place of a row. Its button stays, and so keeps the focus while the element ages.
#[component]
fn ChipAt(row: Memo<Row>, at: usize, input: NodeRef<Input>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let chip = Memo::new(move |_| row.read().chips.get(at).cloned().unwrap_or_default());
    let is_looked_at = RwSignal::new(false);
    // It searches the history, which is too much work for all elements all the time.
    let title = move || {
        let Chip { name, title, .. } = &*chip.read();
        let now = state.frame.read_untracked().now;
        let end = state.run.read_untracked().end;
        let added = || state.with_history(|history| added(history, name, now, end));
        let added = is_looked_at.get().then(added).flatten();
        added.map_or_else(|| title.clone(), |added| format!("{title} {added}"))
    };
    // So removing needs no typing.
    let take_name = move |_| {
        if let Some(input) = input.get_untracked() {
            input.set_value(&chip.read_untracked().name);
        }
    };
    view! {
        <button
            type="button"
            class=move || chip.read().class
            style:--age=move || format!("{}%", chip.read().age_percent)
            tabindex=if at == 0 { "0" } else { "-1" }
            title=title
            data-tip
            on:click=take_name
            on:mouseenter=move |_| is_looked_at.set(true)
            on:mouseleave=move |_| is_looked_at.set(false)
            on:focus=move |_| is_looked_at.set(true)
            on:blur=move |_| _ = is_looked_at.try_set(false)
        >
            <span class="name">{move || chip.read().name.clone()}</span>
            <span class="dot">{move || chip.read().note.clone()}</span>
        </button>
    }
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
