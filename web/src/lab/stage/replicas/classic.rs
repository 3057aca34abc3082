//! Shows the classic OR-Set's replicas below Quorate's, for comparison in the subject Tombstones.

use leptos::prelude::*;
use quorate_base::NodeId;

use super::card::{MAX_ELEMENTS, more, totals};
use super::{colour, use_note};
use crate::format;
use crate::lab::state::LabState;
use crate::protocol::stage::{Gesture, MAX_CHIPS};

/// The heading above Quorate's cards, with the button that forces pruning.
pub(super) fn heading() -> AnyView {
    let state = expect_context::<LabState>();
    view! {
        <header>
            <h2>"Quorate"</h2>
            <button
                class="btn small"
                type="button"
                title="Make both kinds of set drop all tombstones, even those that a node has not seen"
                hidden=move || !state.offers("prune_all")
                disabled=move || !state.notes.read().stage.has_tombstones()
                on:click=move |_| state.gesture(Gesture::PruneAll)
            >
                "Prune anyway"
            </button>
        </header>
    }
    .into_any()
}

/// The classic set's cards for the `shown` nodes, and a note on the size of Quorate's version vectors.
pub(super) fn comparison(shown: Memo<Vec<NodeId>>) -> AnyView {
    let state = expect_context::<LabState>();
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
        let sizes = snapshot
            .sets
            .replicas
            .iter()
            .map(|replica| replica.bytes.context);
        let vectors = format::bytes(sizes.max()?);
        Some(format!(
            "To keep deleted elements out, a Quorate replica pays {vectors} for version vectors."
        ))
    });
    view! {
        <section class="classic" aria-label="Classic OR-Set">
            <header>
                <h2>"Classic OR-Set"</h2>
                <span class="sub">"same edits, its own sync"</span>
            </header>
            <div class="per-card replica-cards">
                <For each=move || shown.get() key=|node| *node children=move |node| replica(state, node) />
            </div>
            <p class="sub" hidden=move || state.is_guided()>{cost}</p>
        </section>
    }
    .into_any()
}

/// The contents of one node's classic set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Contents {
    elements: Vec<String>,
    /// The elements that were removed and have reappeared.
    resurrected: Vec<String>,
    tombstones: Vec<String>,
}

/// The read-only card of one node's classic set.
fn replica(state: LabState, node: NodeId) -> AnyView {
    let contents = Memo::new(move |_| {
        let notes = state.notes.read();
        let report = notes.tombstones.as_ref()?;
        let of_node = |by_node: &[(NodeId, Vec<String>)]| {
            by_node
                .iter()
                .find(|(owner, _)| *owner == node)
                .map(|(_, names)| names.clone())
        };
        Some(Contents {
            elements: of_node(&notes.classic)?,
            resurrected: of_node(&report.resurrected).unwrap_or_default(),
            tombstones: of_node(&report.classic_tombstones)?,
        })
    });
    let details = use_note(state, node);
    let is_offline = Memo::new(move |_| {
        details
            .read()
            .as_ref()
            .is_some_and(|details| details.is_offline)
    });
    // The note has the contents of the disk only while the node is crashed.
    let is_down = Memo::new(move |_| {
        details
            .read()
            .as_ref()
            .is_some_and(|details| details.stored.is_some())
    });
    let card = move || {
        let status = match (is_down.get(), is_offline.get()) {
            (true, _) => Some("Down"),
            (false, true) => Some("Offline"),
            (false, false) => None,
        };
        let Contents {
            elements,
            resurrected,
            tombstones,
        } = contents.get().unwrap_or_default();
        let row = |name: &String| {
            let is_resurrected = resurrected.contains(name);
            view! {
                <li class:back=is_resurrected data-part=format!("classic.{name}")>
                    <span class="name">{name.clone()}</span>{is_resurrected.then_some(" is back")}
                </li>
            }
        };
        let omitted = elements.len().saturating_sub(MAX_ELEMENTS);
        let chips = tombstones
            .iter()
            .take(MAX_CHIPS)
            .map(|name| view! { <s class="tomb">{name.clone()}</s> });
        view! {
            <header>
                <b class=format!("avatar {}", colour(node))>{node.to_string()}</b>
                <small>{totals(elements.len(), tombstones.len())}</small>
                <span>{status}</span>
            </header>
            <ul class="elements" tabindex="0" aria-label=format!("Classic set of {node}")>
                {elements.iter().take(MAX_ELEMENTS).map(row).collect_view()}
                {(omitted > 0).then(|| view! { <li class="sub">{format!("and {omitted} more")}</li> })}
            </ul>
            <dl data-part="classic.tombstones">
                <dt>"Tombstones"</dt>
                <dd>{chips.collect_view()}{more(tombstones.len())}</dd>
            </dl>
            <dl class="seen" hidden=move || state.hides_answer()><dt>"Has seen"</dt><dd>"no record"</dd></dl>
        }
    };
    view! { <div class="replica-card" class:offline=is_offline class:stopped=is_down>{card}</div> }
        .into_any()
}
