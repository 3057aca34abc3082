//! The menu that changes the size of the cluster.

use leptos::ev::KeyboardEvent;
use leptos::html::Select;
use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::RunSource;

/// The standard cluster sizes.
const SIZES: [u32; 5] = [3, 5, 9, 25, 50];

/// A menu with the standard sizes and the current one.
///
/// Choosing a size starts a new run. If that would discard the visitor's edits, the menu asks for confirmation first.
pub(super) fn menu(state: LabState) -> AnyView {
    let current_size = state.of_run(|run| run.fleet.most);
    let autoscales = state.of_run(|run| run.fleet.most > run.fleet.least);
    // The size that is waiting for the visitor's confirmation.
    let pending_size = RwSignal::new(None);
    let menu = NodeRef::<Select>::new();
    Effect::new(move |_| {
        state.run_epoch.track();
        pending_size.set(None);
    });
    let choose = move |event| {
        let count = event_target_value(&event).parse().unwrap_or(SIZES[0]);
        if !state.has_own_edits() {
            return state.open(RunSource::Nodes(count));
        }
        // Show the current size again until the visitor confirms.
        let size = current_size.get_untracked().to_string();
        event_target::<web_sys::HtmlSelectElement>(&event).set_value(&size);
        pending_size.set(Some(count));
    };
    let close = move || {
        pending_size.set(None);
        // The pressed button is about to disappear, so focus the menu. If that fails, the focus falls back to the page.
        let _ = menu.get_untracked().map(|select| select.focus());
    };
    let confirmation = move |count: u32| {
        let start = move |_| {
            close();
            state.open(RunSource::Nodes(count));
        };
        view! {
            <div role="alert">
                <p><b>"Another size starts a new run, without your settings, edits and faults."</b></p>
                <p>"Share keeps a link to them."</p>
                <button class="btn small" type="button" on:click=start>{format!("Start with {count} nodes")}</button>
                <button class="btn small" type="button" on:click=move |_| close()>"Keep this run"</button>
            </div>
        }
    };
    let option = move |count: u32| {
        let text = format!(
            "{}{count} nodes",
            if autoscales.get() { "Up to " } else { "" }
        );
        view! { <option value=count.to_string() prop:selected={count == current_size.get()}>{text}</option> }
    };
    let sizes = move || {
        (1..=current_size.get().max(50))
            .filter(move |size| SIZES.contains(size) || *size == current_size.get())
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" && pending_size.get_untracked().is_some() {
            close();
        }
    };
    view! {
        <div class="size" on:keydown=on_key>
            <select class="input small" aria-label="Cluster size" node_ref=menu on:change=choose>
                {move || sizes().map(option).collect_view()}
            </select>
            {move || pending_size.get().map(confirmation)}
        </div>
    }
    .into_any()
}
