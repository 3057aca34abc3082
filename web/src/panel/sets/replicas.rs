//! One row per replica: its elements and its tombstones.

use leptos::html::Div;
use leptos::prelude::*;
use quorate::NodeId;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event};

use super::view::{Chip, Row, added};
use crate::arrows::move_focus;
use crate::seen::Seen;
use crate::state::LabState;
use crate::{tombstone, turns};

/// The rows that are made in one turn.
const ROWS_AT_ONCE: usize = 5;

const KEY: &str = "The set is a CRDT: each replica accepts edits on its own, and merging always leads to the same \
                   result. A dot such as n3·2 identifies an edit: the second one made on n3. A number after ~ \
                   identifies a session, which a node starts when it restarts. A version vector \
                   counts the edits seen from each replica.";

/// The replicas and what they hold.
#[component]
pub fn SetsPanel() -> impl IntoView {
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
    let rule = state.view(|snapshot| tombstone::rule(&snapshot.sets));
    view! {
        <section class="sect copies">
            <header>
                <h2>"CRDT replicas"</h2>
                <span class="sub">"Crossed out: a tombstone, the record of a removal"</span>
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
            <Chips row />
        </div>
    }
}

/// The chips of a row. A button stays at its place, and so keeps the focus while its element ages. Events are handled
/// once for all of them.
#[component]
fn Chips(row: Memo<Row>) -> impl IntoView {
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
    view! {
        <div
            class="elems"
            on:keydown=move |event| move_focus(&event)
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
