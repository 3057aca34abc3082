//! The ways to take a comparison along: its link, its figures, its command and the visitor's cluster.

use leptos::prelude::*;
use quorate_engine::measure::protocol::{Export, Request};
use web_sys::{HtmlElement, MouseEvent};

use super::state::{Copyable, MeasureState};

pub(super) fn view(state: MeasureState) -> AnyView {
    let is_table = state.part(|view| view.is_table);
    let laboratory = state.part(|view| view.laboratory.clone());
    let share = on_click(state, |state| state.take_along(Copyable::Link));
    let copy_command = on_click(state, |state| state.take_along(Copyable::Command));
    let save_csv = on_click(state, |state| state.ask(&Request::Export(Export::Csv)));
    let save_cluster = on_click(state, |state| state.ask(&Request::Export(Export::Cluster)));
    let copied = move || {
        let copied = state.copied.read();
        let (title, text) = copied.split_once('\n')?;
        Some(view! { {title.to_owned()}" "<code>{text.to_owned()}</code> })
    };
    view! {
        <h2>"Take it with you"</h2>
        // A typed value that is submitted on the press could move the button away before its release.
        <div class="exports" on:mousedown=|event| event.prevent_default()>
            <button class="btn" type="button" on:click=share>"Share"</button>
            <button
                class="btn"
                type="button"
                aria-pressed=move || is_table.get().to_string()
                on:click=on_click(state, toggle_table)
            >
                "Table"
            </button>
            <button class="btn" type="button" on:click=save_csv>"CSV"</button>
            <button class="btn" type="button" on:click=copy_command>"Copy the command"</button>
            <button class="btn" type="button" hidden=move || laboratory.read().is_none() on:click=save_cluster>
                "Save the cluster"
            </button>
            {move || laboratory.get().map(|href| view! { <a class="btn" href=href>"Open in the laboratory"</a> })}
        </div>
        <p class="sub copied" role="status">{copied}</p>
        <p class="sub copied" aria-live="polite">{state.part(|view| view.csv_note.clone())}</p>
    }
    .into_any()
}

/// Handles a button's click. It takes the focus first, which submits a value that was typed without Enter.
fn on_click(state: MeasureState, act: fn(MeasureState)) -> impl Fn(MouseEvent) {
    move |event| {
        // If this fails, the focus stays where it is.
        let _ = event_target::<HtmlElement>(&event).focus();
        act(state);
    }
}

/// In a narrow window the results are above the settings, so this also brings them into view.
fn toggle_table(state: MeasureState) {
    state.ask(&Request::ToggleTable);
    if let Ok(Some(results)) = document().query_selector(".results")
        && results.get_bounding_client_rect().top() < 0.0
    {
        results.scroll_into_view();
    }
}
