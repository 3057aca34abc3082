//! The navigation bar at the top of the laboratory, Measure and the workbench.

use leptos::prelude::*;

use crate::shared::icon::{Icon, IconName};
use crate::shared::theme;
use crate::subject::Subject;

/// The page that shows the masthead.
#[derive(Clone, Copy, Debug)]
pub enum Page {
    /// The laboratory.
    Laboratory {
        /// The subject that it shows.
        subject: ReadSignal<Subject>,
        /// Called after the button has switched the theme.
        on_theme_switch: Callback<()>,
    },
    /// The page that compares many runs.
    Measure,
    /// The workbench.
    Workbench,
}

/// The masthead, with `page` marked as the current one.
pub fn masthead(page: Page) -> impl IntoView {
    // Within the laboratory a link changes only the fragment, so the page does not reload.
    let (laboratory_url, current) = match page {
        Page::Laboratory { subject, .. } => ("", Some(subject)),
        Page::Measure | Page::Workbench => ("lab.html", None),
    };
    let link = move |subject: Subject| {
        let is_current = move || current.is_some_and(|current| current.get() == subject);
        view! {
            <a href=format!("{laboratory_url}#{}", subject.slug()) aria-current=move || is_current().then_some("page")>
                {subject.title()}
            </a>
        }
    };
    let switch_theme = move || {
        theme::switch();
        if let Page::Laboratory {
            on_theme_switch, ..
        } = page
        {
            on_theme_switch.run(());
        }
    };
    view! {
        <header class="masthead">
            <div class="page">
                <a class="brand" href="./"><Emblem />"Quorate"</a>
                <nav aria-label="Laboratory">
                    <a class="home" href="./">"Dashboard"</a>
                    {Subject::ALL.map(link).collect_view()}
                    <a href="measure.html" aria-current=matches!(page, Page::Measure).then_some("page")>"Measure"</a>
                    <a href="workbench.html" aria-current=matches!(page, Page::Workbench).then_some("page")>
                        "Workbench"
                    </a>
                </nav>
                <div class="end">
                    <a class="manual" href="manual/index.html">"Manual"</a>
                    <button
                        type="button"
                        aria-label="Switch between light and dark"
                        title="Switch between light and dark"
                        on:click=move |_| switch_theme()
                    >
                        <Icon name=IconName::Theme />
                    </button>
                </div>
            </div>
        </header>
    }
}

/// The logo: five nodes on a ring, of which three form a quorum.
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
