//! The playback buttons and the clock.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::format;
use crate::lab::play_button::PlayButton;
use crate::lab::state::LabState;
use crate::protocol::{Direction, Request};
use crate::shared::icon::{Icon, IconName};

/// The playback buttons: to the start, one event back, run or pause, one event forward, and to the end.
#[component]
pub(super) fn Transport() -> impl IntoView {
    let state = expect_context::<LabState>();
    view! {
        <div class="transport" role="group" aria-label="Playback">
            <Button
                label="To the start"
                title="Go to the start (Home)"
                icon=IconName::First
                on_press=move || state.seek(Micros::ZERO)
            />
            <Button
                label="One event back"
                title="One event back (,)"
                icon=IconName::Back
                on_press=move || state.ask(&Request::Step(Direction::Back))
            />
            <PlayButton />
            <Button
                label="One event forward"
                title="One event forward (.)"
                icon=IconName::Forward
                on_press=move || state.ask(&Request::Step(Direction::Forward))
            />
            <Button
                label="To the end"
                title="Go to the end (End)"
                icon=IconName::Last
                on_press=move || state.ask(&Request::ToTheEnd)
            />
        </div>
    }
}

#[component]
fn Button(
    label: &'static str,
    title: &'static str,
    icon: IconName,
    on_press: impl Fn() + 'static,
) -> impl IntoView {
    view! {
        <button
            class="btn ghost icon advanced"
            type="button"
            aria-label=label
            title=title
            on:click=move |_| on_press()
        >
            <Icon name=icon />
        </button>
    }
}

/// Shows the simulated time, and a progress bar during a seek.
#[component]
pub(super) fn Clock() -> impl IntoView {
    let state = expect_context::<LabState>();
    let end = state.of_run(|run| run.end);
    let time = move || format::moment(state.frame.read().now, end.get());
    view! {
        // `<output>` is a live region by default. A screen reader would announce the time on every frame.
        <output class="clock" aria-label="Simulated time" aria-live="off">
            {time}
            <progress
                class="seek"
                aria-label="Seek"
                max="1000"
                hidden=move || state.seeking.get().is_none()
                prop:value=move || f64::from(state.seeking.get().unwrap_or(0))
            ></progress>
        </output>
    }
}
