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
    let section = |subject: Subject| view! { <h3>{subject.title()}</h3>{chapters(subject, "")} };
    view! { <section class="sect contents">{Subject::ALL.map(section).collect_view()}</section> }
}

/// A button for each chapter of a subject, except the one with the slug `open`.
pub(super) fn chapters(subject: Subject, open: &str) -> AnyView {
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
    let listed = run
        .chapters
        .iter()
        .filter(|it| it.subject == subject && it.slug != open);
    view! { <span class="chapters">{listed.map(button).collect_view()}</span> }.into_any()
}
