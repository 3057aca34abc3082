//! The network below the cards, on which each delta travels from its sender to its receiver.

use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::{FlightKind, FlightView, Snapshot};

use super::use_note;
use crate::canvas::{ReducedMotion, real};
use crate::stage::trip::Motion;
use crate::state::LabState;

/// Each delta has a lane of its own. Further ones are not drawn.
const LANES: usize = 3;

/// A delta on the wire.
#[derive(Clone, Debug, PartialEq)]
struct Parcel {
    id: u64,
    label: String,
    is_lost: bool,
    /// From the left edge, in percent.
    x: f64,
    lane: usize,
}

/// The wire under the cards of these nodes.
pub(super) fn wire(shown: Memo<Vec<NodeId>>) -> AnyView {
    let state = expect_context::<LabState>();
    let reduced = ReducedMotion::query();
    let parcels = Memo::new(move |before: Option<&Vec<Parcel>>| {
        let all = parcels(&state.frame.read(), &shown.read(), Motion::of(reduced));
        in_lanes(all, before.map_or(&[], Vec::as_slice))
    });
    let parcel = move |Parcel {
                           id, label, is_lost, ..
                       }| {
        let place = move || {
            let parcels = parcels.read();
            let parcel = parcels.iter().find(|it| it.id == id)?;
            Some(format!("--x:{:.1}%;--lane:{}", parcel.x, parcel.lane))
        };
        view! { <span class="parcel" data-part="delta" class:lost=is_lost style=place>{label}</span> }
    };
    let plug = move |node: NodeId| {
        let note = use_note(state, node);
        view! { <i class:cut=move || note.read().as_ref().is_some_and(|it| it.is_offline)></i> }
    };
    view! {
        <div class="wire per-card" aria-hidden="true">
            <For each=move || shown.get() key=|node| *node children=plug />
            <For each=move || parcels.get() key=|it| (it.id, it.is_lost) children=parcel />
        </div>
    }
    .into_any()
}

/// A delta keeps the lane that it had `before`, and a new one takes the first free lane.
fn in_lanes(all: Vec<Parcel>, before: &[Parcel]) -> Vec<Parcel> {
    let kept: Vec<_> = before
        .iter()
        .filter(|old| all.iter().any(|it| it.id == old.id))
        .collect();
    let mut free = (0..LANES).filter(|lane| kept.iter().all(|it| it.lane != *lane));
    let place = |parcel: Parcel| {
        let old = kept.iter().find(|it| it.id == parcel.id);
        let lane = old.map(|it| it.lane).or_else(|| free.next())?;
        Some(Parcel { lane, ..parcel })
    };
    all.into_iter().filter_map(place).collect()
}

/// The deltas between the shown nodes.
fn parcels(snapshot: &Snapshot, shown: &[NodeId], motion: Motion) -> Vec<Parcel> {
    let place = |node: NodeId| {
        let column = shown.iter().position(|it| *it == node)?;
        Some((real(column as u64) + 0.5) * 100.0 / real(shown.len() as u64))
    };
    let parcel = |flight: &FlightView| {
        let from = place(flight.from).filter(|_| flight.kind == FlightKind::SetDelta)?;
        let to = place(flight.to)?;
        let trip = flight.arrives.since(flight.sent).0.max(1);
        let done = match motion {
            Motion::Smooth => real(snapshot.now.since(flight.sent).0) / real(trip),
            Motion::Stepwise => 0.5,
        };
        // A delta that will be lost gets only part of the way.
        let share = done.min(if flight.lost { 0.3 } else { 1.0 });
        Some(Parcel {
            id: flight.id,
            label: format!("{} → {}: {}", flight.from, flight.to, flight.label),
            is_lost: flight.lost,
            x: from + (to - from) * share,
            lane: 0,
        })
    };
    snapshot.flights.iter().filter_map(parcel).collect()
}
