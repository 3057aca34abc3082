//! The buttons on the messages of a paused run, for the keyboard: one tab stop, with arrow keys from one to the next.

use leptos::ev::MouseEvent;
use leptos::prelude::*;
use quorate_sim::FlightView;

use super::hit::position;
use super::hover::{message, place_of};
use super::scene::Laid;
use super::trip::Motion;
use crate::lab::arrows::move_focus;
use crate::lab::state::{LabState, Selection};
use crate::shared::canvas::ReducedMotion;

/// The buttons. A message that moves could not be read.
#[component]
pub(super) fn MessageHits(laid: Memo<Option<Laid>>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let reduced = ReducedMotion::query();
    let flights = Memo::new(move |_| {
        if state.running.get() {
            return Vec::new();
        }
        state.frame.read().flights.clone()
    });
    let hit = move |at: usize| {
        let flight = Memo::new(move |_| flights.read().get(at).cloned());
        let style = move || {
            let (laid, now) = (laid.read(), state.frame.read().now);
            let Laid { scene, extent } = laid.as_ref()?;
            let place = place_of(scene, flight.read().as_ref()?, now, Motion::of(reduced))?;
            Some(position(place, extent.unit))
        };
        let words = move || Some(message(flight.read().as_ref()?, state.frame.read().now));
        let name = move || {
            let FlightView { from, to, .. } = *flight.read().as_ref()?;
            Some(format!("Message from {from} to {to}"))
        };
        let choose_link = move |event: MouseEvent| {
            event.stop_propagation();
            if let Some(FlightView { from, to, .. }) = flight.get_untracked() {
                state
                    .selection
                    .set(Selection::Link(from.min(to), from.max(to)));
            }
        };
        view! {
            <button
                class="message-hit"
                type="button"
                style=style
                tabindex=if at == 0 { "0" } else { "-1" }
                aria-label=name
                title=words
                data-tip
                on:click=choose_link
            ></button>
        }
    };
    let count = Memo::new(move |_| flights.read().len());
    view! {
        <div
            role="group"
            aria-label="Messages"
            hidden=move || count.get() == 0
            on:keydown=move |event| move_focus(&event)
        >
            <For each=move || 0..count.get() key=|at| *at children=hit />
        </div>
    }
}
