//! The Sets tab: the latest merge in detail, and every replica's copy of the set.

mod merge;
mod replicas;
mod view;

use leptos::prelude::*;

use crate::state::LabState;

use merge::MergeInspector;
use replicas::Replicas;

/// The Sets panel.
#[component]
pub(super) fn SetsPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    // The notes change with every frame, but text follows the slower pace of `state.reading`.
    let details = state.view(move |_| {
        state
            .notes
            .read_untracked()
            .merges
            .clone()
            .unwrap_or_default()
    });
    view! {
        <MergeInspector details />
        <Replicas details />
    }
}
