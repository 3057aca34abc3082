//! The table of contents, with the completed chapters marked.

use leptos::prelude::*;

use super::Completed;
use crate::protocol::RunSource;
use crate::protocol::stories::Listing;
use crate::state::LabState;
use crate::subject::Subject;

/// The chapters of all subjects.
#[component]
pub fn ChaptersPanel() -> impl IntoView {
    let section = |subject: Subject| view! { <h3>{subject.title()}</h3>{chapters(subject)} };
    view! { <section class="sect contents">{Subject::ALL.map(section).collect_view()}</section> }
}

/// The title of the open chapter, as a menu of its subject's chapters.
pub(super) fn menu(open: Listing) -> AnyView {
    let state = expect_context::<LabState>();
    let mut all = state.run.read_untracked().chapters.clone();
    all.retain(|it| it.subject == open.subject);
    let option =
        |it: &Listing| view! { <option value=it.slug selected={*it == open}>{it.title}</option> };
    let options = all.iter().map(option).collect_view();
    let choose = move |event| {
        if let Some(it) = all.iter().find(|it| it.slug == event_target_value(&event)) {
            state.open(RunSource::Chapter((it.slug, 0)));
        }
    };
    view! { <select class="input" aria-label="Chapter" on:change=choose>{options}</select> }
        .into_any()
}

/// A button for each chapter of a subject.
fn chapters(subject: Subject) -> AnyView {
    let state = expect_context::<LabState>();
    let completed = expect_context::<Completed>();
    let button = move |&Listing { slug, title, .. }: &Listing| {
        view! {
            <button class="text-button" type="button" on:click=move |_| state.open(RunSource::Chapter((slug, 0)))>
                {title}{move || completed.contains(slug).then_some(" (done)")}
            </button>
        }
    };
    let run = state.run.read_untracked();
    let listed = run.chapters.iter().filter(|it| it.subject == subject);
    view! { <span class="chapters">{listed.map(button).collect_view()}</span> }.into_any()
}
