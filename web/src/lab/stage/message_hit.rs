//! The buttons over the messages on the ring, which let keyboard users inspect them.
//!
//! The buttons share one tab stop, and the arrow keys move between them.

use leptos::ev::MouseEvent;
use leptos::prelude::*;
use quorate_sim::FlightView;

use super::hit::position;
use super::hover::{message, message_position};
use super::scene::SizedScene;
use super::trip::Motion;
use crate::lab::arrows::move_focus;
use crate::lab::state::{LabState, Selection};
use crate::shared::canvas::ReducedMotion;

/// A button for each message in flight. They exist only while the run is paused, because a moving message cannot be
/// read.
#[component]
pub(super) fn MessageButtons(sized_scene: Memo<Option<SizedScene>>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let reduced_motion = ReducedMotion::query();
    let flights = Memo::new(move |_| {
        if state.running.get() {
            return Vec::new();
        }
        state.frame.read().flights.clone()
    });
    let button = move |index: usize| {
        let flight = Memo::new(move |_| flights.read().get(index).cloned());
        let style = move || {
            let (sized_scene, now) = (sized_scene.read(), state.frame.read().now);
            let SizedScene { scene, extent } = sized_scene.as_ref()?;
            let place = message_position(
                scene,
                flight.read().as_ref()?,
                now,
                Motion::of(reduced_motion),
            )?;
            Some(position(place, extent.unit))
        };
        let tooltip = move || Some(message(flight.read().as_ref()?, state.frame.read().now));
        let name = move || {
            let FlightView { from, to, .. } = *flight.read().as_ref()?;
            Some(format!("Message from {from} to {to}"))
        };
        let select_link = move |event: MouseEvent| {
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
                tabindex=if index == 0 { "0" } else { "-1" }
                aria-label=name
                title=tooltip
                data-tip
                on:click=select_link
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
            <For each=move || 0..count.get() key=|index| *index children=button />
        </div>
    }
}
