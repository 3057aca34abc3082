//! The workbench's page: the inputs on the left, and the results on the right.

mod assumptions;
mod chart;
mod controls;
mod decisions;
mod export;
mod files;
mod policies;
mod scores;
mod state;
mod sweep;
mod verdict;

use leptos::prelude::*;
use quorate_engine::failure;
use quorate_web::icon::IconName;
use quorate_web::masthead::Emblem;
use quorate_web::{theme, url};

use crate::protocol::Request;
use controls::{button, icon_button};
use state::{State, send};

pub fn start() {
    failure::install_hook(failure::show);
    mount_to_body(|| page(State::start()));
}

fn page(state: State) -> impl IntoView {
    let has_scores = Memo::new(move |_| state.scores.read().is_some());
    let is_stale = move || !has_scores.get() || state.error.read().is_some();
    view! {
        {masthead(state)}
        <main class="workbench">
            {files::problems(state)}
            <div class="inputs">
                {files::drop_zone(state)}
                {files::reading(state)}
                {policies::list(state)}
            </div>
            <div class="results" class:stale=is_stale>
                {verdict::card(state)}
                <Show when=move || has_scores.get()>
                    {chart::card(state)}
                    {decisions::card(state)}
                    {scores::card(state)}
                </Show>
                {assumptions::settings(state)}
                <Show when=move || has_scores.get()>
                    {sweep::card(state)}
                    {export::card(state)}
                </Show>
                {assumptions::model(state)}
            </div>
        </main>
        <p class="toast" role="status">{move || state.toast.get()}</p>
    }
}

fn masthead(state: State) -> impl IntoView {
    let share = move || {
        state.write_link();
        state.copy(
            url::link(),
            "Link copied. It contains your settings and policies, but not your recording.",
        );
    };
    view! {
        <header class="top">
            <a class="brand" href="./"><Emblem />"Quorate"</a>
            <h1>"Scaling workbench"</h1>
            <p class="sub">"Replay your traffic under each autoscaling policy, and see what it would have cost."</p>
            <div class="end">
                <a class="btn small ghost" href="./">"Laboratory"</a>
                {button(IconName::Share, "Copy link", share)}
                {button(IconName::Down, "Save report", || send(&Request::Report))}
                {icon_button(IconName::Moon, "Switch between light and dark", theme::switch)}
            </div>
        </header>
    }
}
