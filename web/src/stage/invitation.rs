//! The suggested next action: one button and its promise. The engine chooses it to fit the current subject.
//!
//! It takes the place of a selection's details, so it is never in the way.

use leptos::prelude::*;

use crate::icon::{Icon, IconName};
use crate::protocol::Request;
use crate::state::LabState;
use crate::tab::Tab;

/// The key in local storage that says that suggestions are turned off.
const STORAGE_KEY: &str = "quorate.invited";

/// The suggestion, or `hint` while there is none.
#[component]
pub(super) fn Invitation(
    /// Whether suggestions are turned off. The caller owns it, because every selection replaces this component.
    is_dismissed: RwSignal<bool>,
    hint: Signal<String>,
) -> impl IntoView {
    let state = expect_context::<LabState>();
    // A lesson has its own tasks.
    let is_lesson = move || state.is_in_lesson() || state.tab.get() == Tab::Lessons;
    let is_shown = Memo::new(move |_| {
        state.suggestion.read().is_some() && !is_dismissed.get() && !is_lesson()
    });
    let label = move || Some(state.suggestion.get()?.label);
    let promise = move || Some(state.suggestion.get()?.promise);
    let follow = move |_| {
        if let Some(suggestion) = state.suggestion.get_untracked() {
            state.ask(&Request::Follow(suggestion.label));
        }
    };
    let dismiss = move |_| {
        is_dismissed.set(true);
        if let Ok(Some(storage)) = window().local_storage() {
            // Without storage, the suggestions return on the next visit.
            let _ = storage.set_item(STORAGE_KEY, "dismissed");
        }
    };
    move || {
        if !is_shown.get() {
            return view! { <p>{hint}</p> }.into_any();
        }
        view! {
            <div class="invitation" role="group" aria-label="Try this">
                <button class="btn primary" type="button" on:click=follow>
                    {label}
                </button>
                <span class="sub">{promise}</span>
                <button
                    class="btn ghost icon small"
                    type="button"
                    aria-label="No more suggestions"
                    title="No more suggestions"
                    on:click=dismiss
                >
                    <Icon name=IconName::Cross />
                </button>
            </div>
        }
        .into_any()
    }
}

/// Whether suggestions were turned off on an earlier visit.
pub(super) fn was_dismissed() -> bool {
    let storage = window().local_storage().ok().flatten();
    storage.is_some_and(|storage| matches!(storage.get_item(STORAGE_KEY), Ok(Some(_))))
}
