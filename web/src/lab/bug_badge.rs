//! The mark of a run with an injected bug, in the tools and in the bar of an embed.

use leptos::prelude::*;

use crate::lab::state::LabState;

/// A badge that marks a run with an injected bug, also while no panel explains it.
pub fn bug_badge(state: LabState) -> AnyView {
    let name = state.of_run(|run| run.broken.clone());
    let badge = |name: String| view! { <b class="badge bad" title=name>"Injected bug"</b> };
    (move || name.get().map(badge)).into_any()
}
