//! The classic OR-Set under each card, and what Quorate's set pays to do better.

use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::BytesView;

use crate::format;
use crate::protocol::stage::Gesture;
use crate::stage::facts;
use crate::state::LabState;

/// The comparison for the nodes that have a card.
pub(super) fn comparison(shown: Memo<Vec<NodeId>>) -> AnyView {
    let state = expect_context::<LabState>();
    let has_none = state.view(|snapshot| {
        snapshot
            .sets
            .replicas
            .iter()
            .all(|it| it.tombstones.is_empty())
    });
    let cost = state.view(move |snapshot| {
        let sample = *state
            .notes
            .read_untracked()
            .tombstones
            .as_ref()?
            .samples
            .last()?;
        if sample.classic.is_none() {
            return Some(
                "The classic set has grown too large, so it is no longer simulated.".into(),
            );
        }
        let most = |bytes: fn(&BytesView) -> usize| {
            snapshot
                .sets
                .replicas
                .iter()
                .map(|it| bytes(&it.bytes))
                .max()
        };
        let vectors = format::bytes(most(|it| it.context)?);
        let tombstones = match most(|it| it.journal)? {
            0 => "It has no tombstones now".into(),
            bytes => format!("Its tombstones take up to {}", format::bytes(bytes)),
        };
        Some(format!("To keep deleted elements out, a Quorate replica pays {vectors} for version vectors. {tombstones}."))
    });
    view! {
        <section class="classic" aria-label="Classic OR-Set">
            <header>
                <h2>"A classic OR-Set, given the same steps"</h2>
                <button
                    class="btn small"
                    type="button"
                    title="Make both kinds of set drop all tombstones, even those that a node has not seen"
                    disabled=has_none
                    on:click=move |_| state.gesture(Gesture::PruneAll)
                >
                    "Prune anyway"
                </button>
            </header>
            <ul class="per-card">
                <For each=move || shown.get() key=|node| *node children=move |node| replica(state, node) />
            </ul>
            <p class="sub">{cost}</p>
        </section>
    }
    .into_any()
}

fn replica(state: LabState, node: NodeId) -> AnyView {
    let contents = Memo::new(move |_| {
        let notes = state.notes.read();
        let (_, all) = notes.classic.iter().find(|(it, _)| *it == node)?;
        let back = notes
            .tombstones
            .as_ref()?
            .resurrected
            .iter()
            .find(|(it, _)| *it == node);
        let names = |names: &[String]| facts::list(names.iter().map(String::as_str));
        let back = back.map(|(_, back)| match back.len() {
            1 => format!("{} is back", names(back)),
            count => format!("{count} are back"),
        });
        Some((names(all), back))
    });
    let back = move || Some(view! { <b class="badge bad">{contents.get()?.1?}</b> });
    view! {
        <li>
            <b>{node.to_string()}</b>
            <span>{move || contents.get().map_or_else(|| "not running".into(), |it| it.0)}</span>
            {back}
        </li>
    }
    .into_any()
}
