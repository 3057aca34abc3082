//! The stage for the subjects Merges and Tombstones: a card for each replica, and the History diagram.

mod card;
mod classic;
mod history;

use leptos::prelude::*;
use quorate_base::NodeId;

use super::facts::node_button;
use crate::lab::arrows::move_focus;
use crate::lab::costs;
use crate::lab::merge_table::{self, colour};
use crate::lab::state::{LabState, Selection};
use crate::protocol::Request;
use crate::protocol::merges::{MergeTable, MergeView};
use crate::protocol::stage::ReplicaNote;
use crate::protocol::stories::Phase;
use crate::subject::Subject;

/// The cards and the history. In a large cluster only some nodes have a card, and a roster lists all of them.
#[component]
pub(super) fn Replicas() -> impl IntoView {
    let state = expect_context::<LabState>();
    let nodes = state.view(|snapshot| {
        snapshot
            .nodes
            .iter()
            .map(|node| node.id)
            .collect::<Vec<_>>()
    });
    let shown = Memo::new(move |_| {
        let lanes = &state.notes.read().stage.lanes;
        lanes
            .nodes
            .iter()
            .map(|(node, _)| *node)
            .collect::<Vec<_>>()
    });
    let has_roster = Memo::new(move |_| {
        let (node_count, card_count) = (nodes.read().len(), shown.read().len());
        card_count > 0 && card_count < node_count
    });
    let (hovered, focused) = (RwSignal::new(None), RwSignal::new(None));
    // Ask the engine to keep the cards that the visitor is using, so that they are not swapped for other nodes' cards.
    Effect::new(move |_| {
        let selected = match state.selection.get() {
            Selection::Node(node) => Some(node),
            _ => None,
        };
        if has_roster.get() {
            let held = [selected, focused.get(), hovered.get()];
            state.ask(&Request::HoldCards(held.into_iter().flatten().collect()));
        }
    });
    let card = move |node| {
        view! {
            <div
                on:pointerenter=move |_| hovered.set(Some(node))
                on:pointerleave=move |_| _ = hovered.try_set(None)
                on:focusin=move |_| focused.set(Some(node))
                on:focusout=move |_| _ = focused.try_set(None)
            >
                {card::card(node, has_roster)}
            </div>
        }
    };
    let has_costs = Memo::new(move |_| state.is_about("cost"));
    let has_classic = Memo::new(move |_| state.subject.get() == Subject::Tombstones);
    let merge = Memo::new(move |_| {
        let story = state.story.get().filter(|story| !story.is_seeking)?;
        // While a story plays towards a merge, the previous merge would be mistaken for its result.
        let is_shown = story.phase != Phase::Playing && story.is_about("merge");
        if is_shown {
            state.notes.read().merge.clone()
        } else {
            None
        }
    });
    view! {
        <div class="stage-html replica-stage" style=move || format!("--cards:{}", shown.read().len())>
            {move || has_classic.get().then(classic::heading)}
            <div class="replica-nodes" role="group" aria-label="Nodes">
                {move || has_roster.get().then(|| roster(nodes, shown))}
                <div class="per-card replica-cards">
                    <For each=move || shown.get() key=|node| *node children=card />
                </div>
            </div>
            {history::history(state)}
            {move || has_costs.get().then(|| costs::with_and_without_pruning(state))}
            {move || merge.get().map(|merge| tables(&merge))}
            {move || has_classic.get().then(|| classic::comparison(shown))}
        </div>
    }
}

/// A chip for every node of a large cluster. Nodes with equal replicas share a colour. Selecting a chip gives the node
/// a card.
fn roster(nodes: Memo<Vec<NodeId>>, shown: Memo<Vec<NodeId>>) -> AnyView {
    let state = expect_context::<LabState>();
    let chip = move |node: NodeId| {
        let note = use_note(state, node);
        let group = move || note.read().as_ref().and_then(|note| note.group);
        let content = view! {
            <span
                data-group=move || group().map_or("down".into(), |index| index.to_string())
                class:offline=move || note.read().as_ref().is_some_and(|note| note.is_offline)
                class:shown=move || shown.read().contains(&node)
            >
                {node.to_string()}
            </span>
        };
        let is_first = Signal::derive(move || nodes.read().first() == Some(&node));
        node_button(node, is_first, content.into_any())
    };
    let groups = Memo::new(move |_| state.notes.read().stage.groups.clone());
    let entry = |(index, text): (usize, String)| view! { <span><i data-group=index.to_string()></i>{text}</span> };
    view! {
        <div class="roster" on:keydown=move |event| move_focus(&event)>
            <For each=move || nodes.get() key=|node| *node children=chip />
        </div>
        <p class="swatches">
            {move || groups.get().into_iter().enumerate().map(entry).collect_view()}
            <span class="sub">"Dashed: offline. Underlined: has a card. Select a node to keep its card open."</span>
        </p>
    }
    .into_any()
}

/// The engine's details about a node's replica.
fn use_note(state: LabState, node: NodeId) -> Memo<Option<ReplicaNote>> {
    Memo::new(move |_| {
        let notes = state.notes.read();
        notes
            .stage
            .replicas
            .iter()
            .find(|note| note.node == node)
            .cloned()
    })
}

/// The table of the merge that a story discusses. If the story compares both sets, the classic set's table is beside
/// it.
fn tables(merge: &MergeView) -> AnyView {
    let section =
        |title: &'static str, about: &'static str, table: &MergeTable, part: &'static str| {
            view! {
                <section aria-label=format!("Merge in {title}") data-part=part>
                    <header><h2>{title}</h2><span class="sub">{about}</span></header>
                    {merge_table::view(merge, table)}
                </section>
            }
        };
    let classic = |table| {
        section(
            "Classic OR-Set",
            "Remembers only tombstones",
            table,
            "merge.classic",
        )
    };
    view! {
        <div class="merge-tables">
            {section("Quorate", "Remembers which edits it has seen", &merge.ours, "merge")}
            {merge.classic.as_ref().map(classic)}
        </div>
    }
    .into_any()
}
