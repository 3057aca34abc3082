//! The choice of the cluster's size.

use leptos::prelude::*;

use crate::notice::{Notice, Offer};
use crate::protocol::RunSource;
use crate::state::LabState;

const SIZES: [u32; 5] = [3, 5, 9, 25, 50];

/// The first option names the run's own size, and stays selected.
pub(super) fn menu(state: LabState) -> AnyView {
    let current = state.of_run(|run| match run.fleet.most {
        most if most > run.fleet.least => format!("Up to {most} nodes"),
        most => format!("{most} nodes"),
    });
    let choose = move |event| {
        let count = event_target_value(&event).parse().unwrap_or(SIZES[0]);
        event_target::<web_sys::HtmlSelectElement>(&event).set_value("");
        if untrack(|| state.is_guided() || !state.run.read().is_edited) {
            return state.open(RunSource::Nodes(count));
        }
        let title = "Another size starts a new run, without your edits and faults.";
        let warning = Notice::wanted(title, "Share keeps a link to them.", Offer::Nodes(count));
        state.notice.set(Some(warning));
    };
    let option =
        |count: u32| view! { <option value=count.to_string()>{format!("{count} nodes")}</option> };
    view! {
        <select class="input small" aria-label="Cluster size" on:change=choose>
            <option value="" hidden selected>{current}</option>
            {SIZES.map(option).collect_view()}
        </select>
    }
    .into_any()
}
