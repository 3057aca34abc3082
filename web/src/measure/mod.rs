//! Measure, `measure.html`: runs many seeds for each value of a setting, and shows the results beside their price.
//!
//! The engine decides every figure and sentence, and these views only draw them.
//!
//! - `state` talks to the engine, the runners and the address bar.
//! - `chart` and `table` show the results, and `settings` the column beside them, with its `exports`.
//! - `description` is the dialog for the visitor's own cluster.
//! - `runners.js` keeps the workers that run the seeds.

mod chart;
mod description;
mod exports;
mod settings;
mod state;
mod table;

use std::cell::Cell;

use leptos::prelude::*;
use quorate_engine::measure::protocol::{Edit, Reply, Request};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use crate::format;
use crate::shared::connection::Connection;
use crate::shared::masthead::{Page, masthead};
use crate::subject::Subject;
use state::MeasureState;

/// Whether the module was loaded by `measure.html`.
pub(crate) fn is_this_page() -> bool {
    document().get_element_by_id("measure").is_some()
}

/// Opens the comparison that the address names, and mounts the page when the engine's first view arrives.
pub(crate) fn start(engine: &Connection) {
    let state = MeasureState::new(engine.clone());
    let is_mounted = Cell::new(false);
    engine.listen(move |reply: Reply, _| {
        state.apply(reply);
        if !is_mounted.replace(true) {
            if let Some(loading) = document().get_element_by_id("loading") {
                loading.remove();
            }
            leptos::mount::mount_to_body(move || page(state));
        }
    });
    state.open_address();
}

/// Moves the keyboard's focus to the element `id`, if it exists.
fn focus(id: &str) {
    if let Some(element) = document().get_element_by_id(id) {
        // If this fails, the focus stays where it is.
        let _ = element.unchecked_into::<HtmlElement>().focus();
    }
}

fn page(state: MeasureState) -> AnyView {
    let is_table = state.part(|view| view.is_table);
    let results = move || {
        if is_table.get() {
            table::view(state)
        } else {
            chart::view(state)
        }
    };
    view! {
        {masthead(Page::Measure)}
        <main class="page measure">
            {lead(state)}
            <section class="results" aria-label="Results">
                {questions(state)}
                {results}
                {selected_run(state)}
                {findings(state)}
            </section>
            {settings::view(state)}
        </main>
        {description::dialog(state)}
    }
    .into_any()
}

/// The headline. While runs are missing, their count and the Stop button take the place of the text below it.
fn lead(state: MeasureState) -> AnyView {
    let is_running = state.part(|view| view.progress.is_some());
    let label = state.text(|view| if view.is_stopped { "Continue" } else { "Stop" }.to_owned());
    let progress = state.text(|view| view.progress.clone().unwrap_or_default());
    let detail = state.text(|view| view.details.first().cloned().unwrap_or_default());
    let more_runs = state.part(|view| view.more_runs);
    let offer = move |runs| {
        view! {
            <button class="btn small" type="button" on:click=move |_| state.edit(Edit::SetRuns(runs))>
                {format!("Try {} runs for each value", format::thousands(runs))}
            </button>
        }
    };
    view! {
        <div class="lead">
            <div aria-live="polite" aria-atomic="true">
                <h1>{state.text(|view| view.headline.clone())}</h1>
                <p class="detail">{detail}</p>
            </div>
            <p class="progress" hidden=move || !is_running.get()>
                <button class="btn small" type="button" on:click=move |_| state.ask(&Request::ToggleStopped)>
                    {label}
                </button>
                {progress}
            </p>
            {move || more_runs.get().map(offer)}
            {alert(state.part(|view| view.link_problem.clone()))}
        </div>
    }
    .into_any()
}

fn alert(problem: Memo<Option<String>>) -> AnyView {
    let callout = |text| view! { <div class="callout bad"><p>{text}</p></div> };
    view! { <div role="alert">{move || problem.get().map(callout)}</div> }.into_any()
}

fn questions(state: MeasureState) -> AnyView {
    let current = state.part(|view| view.subject);
    let button = move |subject: Subject| {
        let question = state.view.read_untracked().questions[subject as usize].clone();
        view! {
            <button
                type="button"
                aria-pressed=move || (current.get() == subject).to_string()
                on:click=move |_| state.edit(Edit::Ask(subject))
            >
                <b>{subject.title()}</b>" "<span>{question}</span>
            </button>
        }
    };
    view! {
        <div class="questions" role="group" aria-label="Question">{Subject::ALL.map(button).collect_view()}</div>
    }
    .into_any()
}

/// The line about the selected dot.
fn selected_run(state: MeasureState) -> AnyView {
    let selected = state.part(|view| view.selected.clone());
    let content = move || match selected.get() {
        Some(run) => view! {
            <p><b>{format!("Seed {}", run.seed)}</b>" "{run.text}</p>
            <a class="btn primary" href=run.watch>"Watch this run"</a>
        }
        .into_any(),
        None => view! { <p class="hint">"Each dot is one run. Select a dot to watch its run."</p> }
            .into_any(),
    };
    view! { <div class="selected-run">{content}</div> }.into_any()
}

/// The rest of the answer, and the assumptions that it rests on.
fn findings(state: MeasureState) -> AnyView {
    let details = state.part(|view| view.details.iter().skip(1).cloned().collect::<Vec<_>>());
    let assumptions = state.part(|view| view.assumptions.clone());
    let list = |sentences: Vec<String>| {
        let item = |text| view! { <li>{text}</li> };
        sentences.into_iter().map(item).collect_view()
    };
    view! {
        <div class="findings">
            <ul hidden=move || details.read().is_empty()>{move || list(details.get())}</ul>
            <details>
                <summary>"Assumptions"</summary>
                <ul>{move || list(assumptions.get())}</ul>
            </details>
        </div>
    }
    .into_any()
}
