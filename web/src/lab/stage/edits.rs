//! Undo and redo of what was done by hand.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::shared::icon::{Icon, IconName};

/// Both buttons, and after an action in the past one that compares it with the future that it replaced.
#[component]
pub(super) fn Edits() -> impl IntoView {
    let state = expect_context::<LabState>();
    let undo = state.of_run(|run| run.undo.clone());
    let has_other = state.of_run(|run| run.other.is_some());
    let redo = state.of_run(|run| run.redo.clone());
    let button =
        move |word: &'static str, keys, icon, what: Memo<Option<String>>, request: Request| {
            let title = move || match what.get() {
                Some(action) => format!("{word}: {action} ({keys})"),
                None => format!("{word} ({keys})"),
            };
            view! {
                <button
                    class="btn icon small"
                    type="button"
                    aria-label=word
                    title=title
                    disabled=move || what.read().is_none()
                    on:click=move |_| state.ask(&request)
                >
                    <Icon name=icon />
                </button>
            }
        };
    view! {
        <div class="group advanced" role="group" aria-label="Your actions">
            {button("Undo", "Ctrl Z", IconName::Undo, undo, Request::Undo)}
            {button("Redo", "Ctrl Shift Z", IconName::Redo, redo, Request::Redo)}
            {move || has_other.get().then(|| comparison(state))}
        </div>
    }
}

fn comparison(state: LabState) -> impl IntoView {
    view! {
        <button
            class="btn small"
            type="button"
            title="Show where the two branches diverge and how they differ now"
            on:click=move |_| state.ask(&Request::CompareFutures)
        >
            "Compare"
        </button>
    }
}
