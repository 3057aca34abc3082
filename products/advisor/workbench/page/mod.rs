//! The workbench's page: the advice, its chart and its diff, and every other tool under "Advanced".

mod advice;
mod assumptions;
mod chart;
mod controls;
mod decisions;
mod export;
mod files;
mod metrics;
mod policies;
mod scatter;
mod scores;
mod sensors;
mod state;
mod sweep;
mod tuning;
mod verdict;

use leptos::prelude::*;
use quorate_engine::shared::failure;
use quorate_web::shared::address;
use quorate_web::shared::icon::IconName;
use quorate_web::shared::masthead::{self, masthead};

use controls::button;
use state::State;

use crate::protocol::Field;

/// The key in local storage, which the laboratory shares.
const ADVANCED: &str = "quorate.advanced";

pub fn start() {
    failure::install_hook(failure::show);
    mount_to_body(|| page(State::start()));
}

fn page(state: State) -> impl IntoView {
    let storage = || window().local_storage().ok().flatten();
    let stored = storage().and_then(|it| it.get_item(ADVANCED).ok()?);
    let is_advanced = RwSignal::new(stored.as_deref() == Some("on"));
    // The field that can correct an error has to be visible.
    Effect::new(move || {
        let is_needed = state
            .error
            .read()
            .as_ref()
            .is_some_and(|error| error.field != Field::Details);
        if is_needed && !is_advanced.get_untracked() {
            is_advanced.set(true);
        }
    });
    let toggle = move |_| {
        is_advanced.update(|it| *it = !*it);
        // Without storage, the choice lasts until the page closes.
        let _ = match storage() {
            Some(storage) if is_advanced.get() => storage.set_item(ADVANCED, "on"),
            Some(storage) => storage.remove_item(ADVANCED),
            None => Ok(()),
        };
    };
    view! {
        {masthead(masthead::Page::Workbench)}
        <main class="workbench page">
            <h1 class="sr">"Scaling workbench"</h1>
            <p class="intro">
                "Replay your traffic under your autoscaler, and see which settings to change. "
                "Your files stay on your machine. "<a href="manual/guides/workbench.html">"Read the guide"</a>
            </p>
            {files::problems(state)}
            {verdict::card(state)}
            {files::card(state, is_advanced.get_untracked())}
            <div class="answer">{chart::overview(state)}{advice::card(state)}</div>
            {verdict::caveats(state)}
            <button class="btn ghost more" type="button" aria-expanded=move || is_advanced.get().to_string()
                on:click=toggle>
                "Advanced"<span class="sub">"Assumptions, other policies, report"</span>
            </button>
            {move || is_advanced.get().then(|| untrack(|| advanced(state)))}
        </main>
        <p class="toast" role="status">{move || state.toast.get()}</p>
    }
}

fn advanced(state: State) -> AnyView {
    let has_scores = Memo::new(move |_| {
        state
            .scores
            .read()
            .as_ref()
            .is_some_and(|it| !it.policies.is_empty())
    });
    let has_result = Memo::new(move |_| state.scores.read().is_some());
    let share = move || {
        state.copy(
            address::link(&state.fragment()),
            "Link copied. It contains your settings and policies, and only the names and hashes of your files.",
        );
    };
    view! {
        <div class="advanced">
            <div class="inputs">
                <div class="row">
                    {button(IconName::Share, "Copy link", share)}
                    {button(IconName::Down, "Save report", move || tuning::save_report(state))}
                </div>
                {assumptions::settings(state)}
                {policies::list(state)}
            </div>
            <div class="results">
                <Show when=move || has_scores.get()>
                    {chart::card(state)}
                    {decisions::card(state)}
                    {scores::card(state)}
                    {scatter::card(state)}
                    {sweep::card(state)}
                    {advice::options(state)}
                </Show>
                <Show when=move || has_result.get()>{export::card(state)}</Show>
                {assumptions::model(state)}
            </div>
        </div>
    }
    .into_any()
}
