//! The choice of the cluster's size.

use leptos::prelude::*;

use crate::notice::{Notice, Offer};
use crate::protocol::RunSource;
use crate::state::LabState;

const SIZES: [u32; 5] = [3, 5, 9, 25, 50];

/// The run's own size is among the options.
pub(super) fn menu(state: LabState) -> AnyView {
    let current = state.of_run(|run| run.fleet.most);
    let grows = state.of_run(|run| run.fleet.most > run.fleet.least);
    let choose = move |event| {
        let count = event_target_value(&event).parse().unwrap_or(SIZES[0]);
        if untrack(|| state.is_guided() || !state.run.read().is_edited) {
            return state.open(RunSource::Nodes(count));
        }
        let size = current.get_untracked().to_string();
        event_target::<web_sys::HtmlSelectElement>(&event).set_value(&size);
        let title = "Another size starts a new run, without your edits and faults.";
        let warning = Notice::wanted(title, "Share keeps a link to them.", Offer::Nodes(count));
        state.notice.set(Some(warning));
    };
    let option = move |count: u32| {
        let text = format!("{}{count} nodes", if grows.get() { "Up to " } else { "" });
        view! { <option value=count.to_string() prop:selected={count == current.get()}>{text}</option> }
    };
    let sizes = move || {
        (1..=current.get().max(50)).filter(move |it| SIZES.contains(it) || *it == current.get())
    };
    view! {
        <select class="input small" aria-label="Cluster size" on:change=choose>
            {move || sizes().map(option).collect_view()}
        </select>
    }
    .into_any()
}
