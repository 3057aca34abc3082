//! The stage for the subjects Merges, Tombstones and Scaling: a headline, and a card beside each node.
//!
//! Each subject turns a snapshot into a [`Report`]. The canvas, the node buttons, the strip and the table all read
//! that one value, so they cannot disagree.

mod card;
mod merges;
mod paint;
mod recent;
mod scaling;
mod tombstones;

use leptos::prelude::*;
use quorate::{Micros, NodeId};

pub(super) use card::Report;
pub(super) use paint::{DeltaLabel, draw_delta_labels};

use self::card::Space;
use self::recent::Recent;
use super::scene::Laid;
use crate::canvas::{Palette, Sheet};
use crate::state::LabState;
use crate::subject::Subject;

/// How long a merge or a prune stays on the stage, by the wall clock.
const LINGER: Micros = Micros::from_secs(2);

/// The canvas with the nodes and their cards, and the headline for screen readers.
///
/// It places the labels of the deltas that have `arrived`. They are drawn with the messages, so as to lie on top.
pub(super) fn layer(
    laid: Memo<Option<Laid>>,
    palette: Memo<Option<Palette>>,
    arrived: RwSignal<Vec<DeltaLabel>>,
) -> AnyView {
    let state = expect_context::<LabState>();
    let ring = Memo::new(move |_| {
        let laid = laid.read();
        let Laid { scene, extent } = laid.as_ref()?;
        Some((scene.ring.clone(), *extent))
    });
    let report = Memo::new(move |_| {
        let ring = ring.read();
        let space = ring.as_ref().map(|(ring, _)| Space::of(ring.density));
        report_in(state, space.unwrap_or_default())
    });
    let sheet = Sheet::new();
    Effect::new(move |_| {
        let (palette, ring, report) = (palette.read(), ring.read(), report.read());
        if let (Some(palette), Some((ring, extent))) = (&*palette, &*ring) {
            sheet.draw(palette, *extent, palette.page, &|pen| {
                paint::draw(pen, ring, &report);
            });
            let labels = paint::place_labels(ring, &report.deliveries);
            if labels != *arrived.read_untracked() {
                arrived.set(labels);
            }
        }
    });
    view! {
        <canvas class="layer" node_ref=sheet.node() aria-hidden="true"></canvas>
        <p class="sr" role="note" aria-label="Summary of the stage">
            {move || report.read().summary.clone()}
        </p>
    }
    .into_any()
}

/// The current subject in words only. It is empty for Elections.
pub(super) fn report(state: LabState) -> Report {
    report_in(state, Space::default())
}

/// The facts of each node's card, as one line of text per node.
pub(super) fn descriptions(state: LabState) -> Vec<(NodeId, String)> {
    let report = report(state);
    let cards = report.cards.iter();
    cards
        .map(|card| (card.node, card.description(report.columns)))
        .collect()
}

fn report_in(state: LabState, space: Space) -> Report {
    let snapshot = state.reading.read();
    let recent = || {
        let mut span = state.speed.get().simulated(LINGER);
        if !state.running.get() {
            // At 10×, a paused stage would otherwise show deltas from 20 s ago beside the current one.
            span = span.min(LINGER);
        }
        state.with_history(|history| Recent::new(history, &snapshot, span))
    };
    match state.subject.get() {
        Subject::Elections => Report::default(),
        Subject::Merges => merges::report(&snapshot, &recent(), space),
        Subject::Tombstones => {
            let notes = state.notes.read();
            let lives = notes.tombstones.as_ref().map(|it| it.lives.as_slice());
            tombstones::report(&snapshot, lives.unwrap_or_default(), &recent(), space)
        }
        Subject::Scaling => scaling::report(&snapshot, &state.run.read(), space),
    }
}

#[cfg(test)]
mod tests;
