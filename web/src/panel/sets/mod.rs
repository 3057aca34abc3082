//! The subject Merges: a card with the latest merge, and a panel with every replica's copy of the set.

mod merge;
mod replicas;
mod view;

use leptos::prelude::*;

use crate::protocol::merges::Merges;
use crate::state::LabState;

use merge::MergeInspector;
use replicas::Replicas;

/// The latest merge.
#[component]
pub(super) fn MergeCard() -> impl IntoView {
    view! { <MergeInspector details=details() /> }
}

/// Every replica.
#[component]
pub(super) fn SetsPanel() -> impl IntoView {
    view! { <Replicas details=details() /> }
}

fn details() -> Memo<Merges> {
    let notes = expect_context::<LabState>().notes;
    Memo::new(move |_| notes.read().merges.clone().unwrap_or_default())
}
