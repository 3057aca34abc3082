//! The buttons that undo and redo the visitor's actions.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::shared::icon::{Icon, IconName};

/// The Undo and Redo buttons. If an action in the past has started a new branch, a Compare button follows them.
#[component]
pub(super) fn Edits() -> impl IntoView {
    let state = expect_context::<LabState>();
    let undo = state.of_run(|run| run.undo.clone());
    let has_other_branch = state.of_run(|run| run.other.is_some());
    let redo = state.of_run(|run| run.redo.clone());
    let button = move |label: &'static str,
                       shortcut,
                       icon,
                       action_name: Memo<Option<String>>,
                       request: Request| {
        let title = move || match action_name.get() {
            Some(action) => format!("{label}: {action} ({shortcut})"),
            None => format!("{label} ({shortcut})"),
        };
        view! {
            <button
                class="btn icon small"
                type="button"
                aria-label=label
                title=title
                disabled=move || action_name.read().is_none()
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
            {move || has_other_branch.get().then(|| compare_button(state))}
        </div>
    }
}

/// The button that compares the current branch with the one that it replaced.
fn compare_button(state: LabState) -> impl IntoView {
    view! {
        <button
            class="btn small"
            type="button"
            title="Show where the two branches diverge and how they differ now"
            on:click=move |_| state.ask(&Request::CompareBranches)
        >
            "Compare"
        </button>
    }
}
