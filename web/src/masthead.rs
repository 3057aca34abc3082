//! The one navigation, which the laboratory shares with every other page.

use leptos::prelude::*;

use crate::icon::{Icon, IconName};
use crate::state::LabState;
use crate::subject::Subject;
use crate::theme::{self, Theme};

/// The masthead of the laboratory with this state, or else that of the workbench.
pub fn masthead(lab: Option<LabState>) -> impl IntoView {
    // Within the laboratory a link changes only the fragment, so the page does not reload.
    let page = if lab.is_some() { "" } else { "lab.html" };
    let link = move |subject: Subject| {
        let is_current = move || lab.is_some_and(|lab| lab.subject.get() == subject);
        view! {
            <a href=format!("{page}#{}", subject.slug()) aria-current=move || is_current().then_some("page")>
                {subject.title()}
            </a>
        }
    };
    let switches = RwSignal::new(0_u32);
    let switch_theme = move || {
        lab.map_or_else(theme::switch, theme::toggle);
        switches.update(|count| *count += 1);
    };
    let theme_icon = Signal::derive(move || {
        switches.track();
        if let Some(lab) = lab {
            lab.theme_epoch.track();
        }
        match Theme::current() {
            Theme::Light => IconName::Moon,
            Theme::Dark => IconName::Sun,
        }
    });
    view! {
        <header class="masthead">
            <div class="page">
                <a class="brand" href="./"><Emblem />"Quorate"</a>
                <nav aria-label="Laboratory">
                    <a class="home" href="./">"Dashboard"</a>
                    {Subject::ALL.map(link).collect_view()}
                    <a href="workbench.html" aria-current=lab.is_none().then_some("page")>"Workbench"</a>
                </nav>
                <div class="end">
                    <a class="manual" href="manual/index.html">"Manual"</a>
                    <button
                        type="button"
                        aria-label="Switch between light and dark"
                        title="Switch between light and dark"
                        on:click=move |_| switch_theme()
                    >
                        <Icon name=theme_icon />
                    </button>
                </div>
            </div>
        </header>
    }
}

/// Five nodes on a ring, three of them in agreement.
#[component]
fn Emblem() -> impl IntoView {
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
