//! The stage of Merges and Tombstones: a card for each replica, and their history.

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

/// The picture.
#[component]
pub(super) fn Replicas() -> impl IntoView {
    let state = expect_context::<LabState>();
    let nodes = state.view(|snapshot| snapshot.nodes.iter().map(|it| it.id).collect::<Vec<_>>());
    let shown = Memo::new(move |_| {
        let lanes = &state.notes.read().stage.lanes;
        lanes
            .nodes
            .iter()
            .map(|(node, _)| *node)
            .collect::<Vec<_>>()
    });
    let are_many = Memo::new(move |_| (1..nodes.read().len()).contains(&shown.read().len()));
    let (pointed, focused) = (RwSignal::new(None), RwSignal::new(None));
    Effect::new(move |_| {
        let selected = match state.selection.get() {
            Selection::Node(node) => Some(node),
            _ => None,
        };
        if are_many.get() {
            let held = [selected, focused.get(), pointed.get()];
            state.ask(&Request::HoldCards(held.into_iter().flatten().collect()));
        }
    });
    let card = move |node| {
        view! {
            <div
                on:pointerenter=move |_| pointed.set(Some(node))
                on:pointerleave=move |_| _ = pointed.try_set(None)
                on:focusin=move |_| focused.set(Some(node))
                on:focusout=move |_| _ = focused.try_set(None)
            >
                {card::card(node, are_many)}
            </div>
        }
    };
    let has_costs = Memo::new(move |_| state.is_about("cost"));
    let has_classic = Memo::new(move |_| state.subject.get() == Subject::Tombstones);
    let merge = Memo::new(move |_| {
        let story = state.story.get().filter(|it| !it.is_seeking)?;
        // On the way to a merge, the one before it would look like its result.
        let is_shown = story.phase != Phase::Playing && story.is_about("merge");
        is_shown.then(|| state.notes.read().merge.clone())?
    });
    view! {
        <div class="stage-html replica-stage" style=move || format!("--cards:{}", shown.read().len())>
            {move || has_classic.get().then(classic::heading)}
            <div class="replica-nodes" role="group" aria-label="Nodes">
                {move || are_many.get().then(|| roster(nodes, shown))}
                <div class="per-card replica-cards">
                    <For each=move || shown.get() key=|node| *node children=card />
                </div>
            </div>
            {history::history(state)}
            {move || has_costs.get().then(|| costs::with_and_without_pruning(state))}
            {move || merge.get().map(|it| tables(&it))}
            {move || has_classic.get().then(|| classic::comparison(shown))}
        </div>
    }
}

/// A mark for every node of a large cluster, in the colour of what it holds. It gives that node a card.
fn roster(nodes: Memo<Vec<NodeId>>, shown: Memo<Vec<NodeId>>) -> AnyView {
    let state = expect_context::<LabState>();
    let chip = move |node: NodeId| {
        let note = use_note(state, node);
        let group = move || note.read().as_ref().and_then(|it| it.group);
        let content = view! {
            <span
                data-group=move || group().map_or("down".into(), |it| it.to_string())
                class:offline=move || note.read().as_ref().is_some_and(|it| it.is_offline)
                class:shown=move || shown.read().contains(&node)
            >
                {node.to_string()}
            </span>
        };
        let is_first = Signal::derive(move || nodes.read().first() == Some(&node));
        node_button(node, is_first, content.into_any())
    };
    let groups = Memo::new(move |_| state.notes.read().stage.groups.clone());
    let entry = |(at, text): (usize, String)| view! { <span><i data-group=at.to_string()></i>{text}</span> };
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

fn use_note(state: LabState, node: NodeId) -> Memo<Option<ReplicaNote>> {
    Memo::new(move |_| {
        let notes = state.notes.read();
        notes
            .stage
            .replicas
            .iter()
            .find(|it| it.node == node)
            .cloned()
    })
}

/// The merge that a story talks about, beside the same one in the classic set if the story compares them.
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
