//! The top of the page: what it is, its four subjects, and what the scenario shows.

use leptos::prelude::*;

use crate::icon::{Icon, IconName};
use crate::protocol::RunSource;
use crate::save::SaveMenu;
use crate::state::LabState;
use crate::subject::Subject;
use crate::theme::{self, Theme};

/// The top of the page.
#[component]
pub fn Masthead(
    /// Opens the table of keys.
    on_help: impl Fn() + 'static,
) -> impl IntoView {
    let state = expect_context::<LabState>();
    let about = state.of_run(|run| run.about);
    let theme_icon = Signal::derive(move || {
        state.theme_epoch.track();
        match Theme::current() {
            Theme::Light => IconName::Moon,
            Theme::Dark => IconName::Sun,
        }
    });
    let subject_button = move |subject: Subject| {
        view! {
            <button
                class="btn"
                type="button"
                aria-pressed=move || (state.subject.get() == subject).to_string()
                on:click=move |_| state.open(RunSource::Preset(subject.preset().into()))
            >
                {subject.title()}
            </button>
        }
    };
    view! {
        <header class="masthead">
            <h1 class="brand">
                <Emblem />
                "Quorate"
            </h1>
            <p class="tagline">"Break a simulated cluster to see how CRDTs, Raft and autoscaling work."</p>
            <nav class="group" aria-label="Subjects">
                {Subject::ALL.map(subject_button).collect_view()}
            </nav>
            <p class="about">{about}</p>
            <div class="end">
                <a class="btn" href="workbench.html">"Workbench"</a>
                <SaveMenu />
                <button
                    class="btn ghost icon"
                    type="button"
                    aria-label="Switch between light and dark"
                    title="Switch between light and dark (T)"
                    on:click=move |_| theme::toggle(state)
                >
                    <Icon name=theme_icon />
                </button>
                <button
                    class="btn ghost icon"
                    type="button"
                    aria-label="Keyboard shortcuts"
                    title="Keyboard shortcuts (?)"
                    on:click=move |_| on_help()
                >
                    <Icon name=IconName::Help />
                </button>
            </div>
        </header>
    }
}

/// Five nodes on a ring, three of them in agreement.
#[component]
pub fn Emblem() -> impl IntoView {
    view! {
        <svg class="emblem" viewBox="0 0 24 24" aria-hidden="true" focusable="false">
            <circle class="ring" cx="12" cy="12" r="8" />
            <circle class="yes" cx="12" cy="4" r="3.5" />
            <circle class="yes" cx="19.6" cy="9.5" r="3.5" />
            <circle class="no" cx="16.7" cy="18.5" r="3.5" />
            <circle class="no" cx="7.3" cy="18.5" r="3.5" />
            <circle class="yes" cx="4.4" cy="9.5" r="3.5" />
        </svg>
    }
}
