//! The Raft panel: the details of the selected log entry, and the leader's replication progress.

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

/// Shows the fields of the selected log entry, or says that no running node has it.
#[component]
fn EntryDetail(selected: Memo<Option<u64>>) -> impl IntoView {
    let state = expect_context::<LabState>();
    let entry = state.view(|snapshot| snapshot.log.selected.clone());
    let log_count = state.view(|snapshot| snapshot.log.rows.len());
    let details = move || {
        let entry = entry.get()?;
        let nodes: Vec<_> = entry.durable_on.iter().map(ToString::to_string).collect();
        let durable = format!(
            "{} ({} of {})",
            nodes.join(" "),
            nodes.len(),
            log_count.get()
        );
        let fields = [
            ("index", format::thousands(entry.index)),
            ("term", entry.term.to_string()),
            ("command", entry.command),
            ("prefix hash", entry.prefix_hash),
            ("durable on", durable),
        ];
        let field_view = |(name, value)| view! { <div><dt>{name}</dt><dd>{value}</dd></div> };
        Some(view! { <dl class="detail">{fields.map(field_view).collect_view()}</dl> })
    };
    let missing = move || {
        let index = selected.get().filter(|_| entry.read().is_none())?;
        Some(view! { <p class="detail">{format!("No running node has entry {index}.")}</p> })
    };
    view! {
        {details}
        {missing}
    }
}
