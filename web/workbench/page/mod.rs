//! The workbench's page: the inputs on the left, and the results on the right.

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
mod state;
mod sweep;
mod tuning;
mod verdict;

use leptos::prelude::*;
use quorate_engine::failure;
use quorate_web::icon::IconName;
use quorate_web::masthead::masthead;
use quorate_web::url;

use controls::button;
use state::State;

pub fn start() {
    failure::install_hook(failure::show);
    mount_to_body(|| page(State::start()));
}

fn page(state: State) -> impl IntoView {
    let has_scores = Memo::new(move |_| {
        state
            .scores
            .read()
            .as_ref()
            .is_some_and(|it| !it.policies.is_empty())
    });
    let is_stale = move || state.error.read().is_some();
    let has_result = Memo::new(move |_| state.scores.read().is_some());
    view! {
        {masthead(None)}
        <main class="workbench">
            {heading(state)}
            {files::problems(state)}
            <div class="inputs">
                {files::drop_zone(state)}
                {files::reading(state)}
                {assumptions::settings(state)}
                {policies::list(state)}
            </div>
            <div class="results" class:stale=is_stale>
                {verdict::card(state)}
                {metrics::card(state)}
                <Show when=move || has_scores.get()>
                    {advice::card(state)}
                    {chart::card(state)}
                    {decisions::card(state)}
                </Show>
                {verdict::caveats(state)}
                <Show when=move || has_scores.get()>
                    {scores::card(state)}
                    {scatter::card(state)}
                    {sweep::card(state)}
                </Show>
                {assumptions::model(state)}
                <Show when=move || has_result.get()>{export::card(state)}</Show>
            </div>
        </main>
        <p class="toast" role="status">{move || state.toast.get()}</p>
    }
}

fn heading(state: State) -> impl IntoView {
    let share = move || {
        state.write_link();
        state.copy(
            url::link(),
            "Link copied. It contains your settings and policies, but not your files.",
        );
    };
    view! {
        <header class="top">
            <h1>"Scaling workbench"</h1>
            <p class="sub">"Replay your traffic under your autoscaler, and see which settings to change."</p>
            <div class="end">
                {button(IconName::Share, "Copy link", share)}
                {button(IconName::Down, "Save report", move || tuning::save_report(state))}
            </div>
        </header>
    }
}
