//! The warning that the nodes of this run have an injected bug.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::shared::icon::{Icon, IconName};

/// Names the bug and offers to remove it. Shows nothing if the run has no bug.
#[component]
pub(super) fn InjectedBug() -> impl IntoView {
    let state = expect_context::<LabState>();
    let text = state.of_run(|run| {
        let name = run.broken.as_deref()?;
        let bug = run.bugs.iter().find(|bug| bug.name == name);
        let mistake = bug.map_or(name, |bug| bug.mistake);
        let (_system, precedent) = bug.and_then(|bug| bug.precedent).unwrap_or_default();
        Some(format!("{mistake}. {precedent}"))
    });
    move || {
        let text = text.get()?;
        Some(view! {
            <div class="callout warn">
                <Icon name=IconName::Warn />
                <p><b>"Injected bug: "</b>{text}</p>
                {request_button(state, "Run it without the bug", Request::RemoveBug)}
            </div>
        })
    }
}

/// A small button that sends a request to the engine.
pub(super) fn request_button(state: LabState, label: &'static str, request: Request) -> AnyView {
    view! {
        <button class="btn small" type="button" on:click=move |_| state.ask(&request)>
            {label}
        </button>
    }
    .into_any()
}
