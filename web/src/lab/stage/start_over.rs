//! The button that starts the exercise, the visitor's own run, the chapter or the subject again.

use leptos::ev;
use leptos::html::Button;
use leptos::prelude::*;

use crate::lab::state::LabState;

/// The button. If it would discard the visitor's edits, it asks for confirmation first.
pub(super) fn button(state: LabState) -> AnyView {
    let is_asking = RwSignal::new(false);
    let button = NodeRef::<Button>::new();
    Effect::new(move |_| {
        state.run_epoch.track();
        is_asking.set(false);
    });
    let press = move |_| {
        if state.loses_by_starting_over() {
            is_asking.set(true);
        } else {
            state.start_over();
        }
    };
    let close = move || {
        is_asking.set(false);
        // The pressed button is about to disappear. If this fails, the focus falls back to the page.
        let _ = button.get_untracked().map(|button| button.focus());
    };
    let confirmation = move || {
        let discard = move |_| {
            close();
            state.start_over();
        };
        view! {
            <div role="alert">
                <p><b>"Starting over discards your changes to this run."</b></p>
                <p>"Share keeps a link to them."</p>
                <button class="btn small" type="button" on:click=discard>"Discard them"</button>
                <button class="btn small" type="button" on:click=move |_| close()>"Keep this run"</button>
            </div>
        }
    };
    // The question stays open when the focus moves on, and Safari does not focus a button on a click.
    let listener = window_event_listener(ev::keydown, move |event| {
        if event.key() == "Escape" && is_asking.get_untracked() {
            close();
        }
    });
    on_cleanup(move || listener.remove());
    view! {
        <div class="start-over">
            <button class="btn small" type="button" node_ref=button on:click=press>"Start over"</button>
            {move || is_asking.get().then(confirmation)}
        </div>
    }
    .into_any()
}
