//! The choice of the cluster's size.

use leptos::html::Select;
use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::RunSource;

const SIZES: [u32; 5] = [3, 5, 9, 25, 50];

/// The run's own size is among the options.
pub(super) fn menu(state: LabState) -> AnyView {
    let current = state.of_run(|run| run.fleet.most);
    let grows = state.of_run(|run| run.fleet.most > run.fleet.least);
    // The size that waits for the visitor's confirmation.
    let asked = RwSignal::new(None);
    let menu = NodeRef::<Select>::new();
    Effect::new(move |_| {
        state.run_epoch.track();
        asked.set(None);
    });
    let choose = move |event| {
        let count = event_target_value(&event).parse().unwrap_or(SIZES[0]);
        if untrack(|| state.is_guided() && !state.is_turn() || !state.run.read().is_edited) {
            return state.open(RunSource::Nodes(count));
        }
        let size = current.get_untracked().to_string();
        event_target::<web_sys::HtmlSelectElement>(&event).set_value(&size);
        asked.set(Some(count));
    };
    let close = move || {
        asked.set(None);
        // The pressed button is about to vanish. If the menu cannot take the focus, the page does.
        let _ = menu.get_untracked().map(|it| it.focus());
    };
    let question = move |count: u32| {
        let start = move |_| {
            close();
            state.open(RunSource::Nodes(count));
        };
        view! {
            <div role="alert">
                <p><b>"Another size starts a new run, without your edits and faults."</b></p>
                <p>"Share keeps a link to them."</p>
                <button class="btn small" type="button" on:click=start>{format!("Start with {count} nodes")}</button>
                <button class="btn small" type="button" on:click=move |_| close()>"Keep this run"</button>
            </div>
        }
    };
    let option = move |count: u32| {
        let text = format!("{}{count} nodes", if grows.get() { "Up to " } else { "" });
        view! { <option value=count.to_string() prop:selected={count == current.get()}>{text}</option> }
    };
    let sizes = move || {
        (1..=current.get().max(50)).filter(move |it| SIZES.contains(it) || *it == current.get())
    };
    view! {
        <div class="size">
            <select class="input small" aria-label="Cluster size" node_ref=menu on:change=choose>
                {move || sizes().map(option).collect_view()}
            </select>
            {move || asked.get().map(question)}
        </div>
    }
    .into_any()
}
