//! The details behind the logs: the selected entry, and how far the leader has brought its peers.

mod progress;

use leptos::prelude::*;

use crate::format;
use crate::lab::state::LabState;
use progress::ProgressTable;

/// The selected entry, and the leader's progress with each peer.
#[component]
pub(super) fn RaftPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    let selected = Memo::new(move |_| state.selection.get().entry());
    view! { <EntryDetail selected /><ProgressTable /> }
}

/// The selected entry in words.
#[component]
fn EntryDetail(selected: Memo<Option<u64>>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let entry = state.view(|snapshot| snapshot.log.selected.clone());
    let logs = state.view(|snapshot| snapshot.log.rows.len());
    let facts = move || {
        let entry = entry.get()?;
        let nodes: Vec<_> = entry.durable_on.iter().map(ToString::to_string).collect();
        let durable = format!("{} ({} of {})", nodes.join(" "), nodes.len(), logs.get());
        let facts = [
            ("index", format::thousands(entry.index)),
            ("term", entry.term.to_string()),
            ("command", entry.command),
            ("prefix hash", entry.prefix_hash),
            ("durable on", durable),
        ];
        let fact = |(name, value)| view! { <div><dt>{name}</dt><dd>{value}</dd></div> };
        Some(view! { <dl class="detail">{facts.map(fact).collect_view()}</dl> })
    };
    let missing = move || {
        let index = selected.get().filter(|_| entry.read().is_none())?;
        Some(view! { <p class="detail">{format!("No running node has entry {index}.")}</p> })
    };
    view! {
        {facts}
        {missing}
    }
}
