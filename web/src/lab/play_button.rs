//! The button that runs and pauses, in the run bar and in an embedded page.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::shared::icon::{Icon, IconName};

/// Runs or pauses.
#[component]
pub fn PlayButton() -> impl IntoView {
    let state = expect_context::<LabState>();
    let run_icon = Signal::derive(move || {
        if state.running.get() {
            IconName::Pause
        } else {
            IconName::Play
        }
    });
    let run_label = move || if state.running.get() { "Pause" } else { "Run" };
    view! {
        <button
            class="btn icon run"
            type="button"
            aria-label=run_label
            title="Run or pause (Space)"
            on:click=move |_| state.toggle_running()
        >
            <Icon name=run_icon />
        </button>
    }
}
