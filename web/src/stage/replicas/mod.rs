//! The stage of Merges and Tombstones: a card for each replica, and the network between them.

mod card;
mod classic;
mod wire;

use leptos::prelude::*;
use quorate::NodeId;

use super::facts::node_button;
use crate::arrows::move_focus;
use crate::equation::equation;
use crate::protocol::stage::ReplicaNote;
use crate::protocol::stories::Phase;
use crate::state::{LabState, Selection};
use crate::subject::Subject;

/// Up to this many nodes, each has a card.
const MOST_CARDS: usize = 5;
/// The number of cards in a larger cluster.
const CARDS_OF_MANY: usize = 3;

/// The picture.
#[component]
pub(super) fn Replicas() -> impl IntoView {
    let state = expect_context::<LabState>();
    let nodes = state.view(|snapshot| snapshot.nodes.iter().map(|it| it.id).collect::<Vec<_>>());
    let shown = Memo::new(move |before: Option<&Vec<NodeId>>| {
        let selected = match state.selection.get() {
            Selection::Node(node) => Some(node),
            _ => None,
        };
        with_cards(&nodes.read(), before.map_or(&[], Vec::as_slice), selected)
    });
    let are_many = Memo::new(move |_| nodes.read().len() > MOST_CARDS);
    let has_classic = Memo::new(move |_| state.subject.get() == Subject::Tombstones);
    let merge = Memo::new(move |_| {
        let story = state.story.get().filter(|it| it.phase == Phase::Waiting)?;
        story
            .is_about("merge")
            .then(|| state.notes.read().merge.clone())?
    });
    view! {
        <div class="stage-html replica-stage" style=move || format!("--cards:{}", shown.read().len())>
            {move || has_classic.get().then(classic::heading)}
            <div class="replica-nodes" role="group" aria-label="Nodes">
                {move || are_many.get().then(|| roster(nodes, shown))}
                <div class="per-card replica-cards">
                    <For each=move || shown.get() key=|node| *node let:node>
                        {card::card(node, are_many)}
                    </For>
                </div>
            </div>
            {wire::wire(shown)}
            {move || merge.get().map(|it| equation(it.operands))}
            {move || has_classic.get().then(|| classic::comparison(shown))}
        </div>
    }
}

/// The nodes that have a card: those that had one `before`, of which the last gives way to the `selected` node.
fn with_cards(nodes: &[NodeId], before: &[NodeId], selected: Option<NodeId>) -> Vec<NodeId> {
    if nodes.len() <= MOST_CARDS {
        return nodes.to_vec();
    }
    let mut shown = Vec::new();
    for node in before.iter().chain(nodes).filter(|it| nodes.contains(it)) {
        if shown.len() < CARDS_OF_MANY && !shown.contains(node) {
            shown.push(*node);
        }
    }
    if let Some(node) = selected.filter(|it| nodes.contains(it) && !shown.contains(it)) {
        shown[CARDS_OF_MANY - 1] = node;
    }
    shown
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
            <span class="sub">"Dashed: offline. Select a node to open its card."</span>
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

/// The class that gives a node, and the dots that it made, their colour.
fn colour(node: NodeId) -> &'static str {
    const COLOURS: [&str; 5] = ["t5", "t1", "t3", "t4", "t2"];
    COLOURS[(node.0 % 5) as usize]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_a_large_cluster_the_selected_node_takes_the_last_card() {
        let ids = |ids: &[u64]| ids.iter().copied().map(NodeId).collect::<Vec<_>>();
        let nodes = ids(&[1, 2, 3, 4, 5, 6, 7]);
        assert_eq!(with_cards(&nodes[..5], &[], None), nodes[..5]);
        assert_eq!(
            with_cards(&nodes, &nodes[..5], Some(NodeId(7))),
            ids(&[1, 2, 7])
        );
        assert_eq!(with_cards(&nodes, &ids(&[1, 2, 7]), None), ids(&[1, 2, 7]));
        assert_eq!(
            with_cards(&nodes, &ids(&[1, 9, 7]), Some(NodeId(8))),
            ids(&[1, 7, 2])
        );
    }
}
