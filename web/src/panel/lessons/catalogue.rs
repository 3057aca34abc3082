//! The Lessons panel: every lesson by chapter, with the completed ones marked.

use leptos::prelude::*;

use super::Completed;
use crate::icon::{Icon, IconName};
use crate::protocol::RunSource;
use crate::protocol::lessons::Listing;
use crate::state::LabState;

/// The catalogue.
#[component]
pub fn LessonsPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    let completed = expect_context::<Completed>();
    let catalogue = state.of_run(|run| run.course.catalogue.clone());
    let row = move |&Listing { slug, title, .. }: &Listing| {
        let badge = move || {
            view! {
                <span class="badge ok">
                    <Icon name=IconName::Check />
                    "done"
                </span>
            }
        };
        view! {
            <li>
                <button
                    class="btn ghost"
                    type="button"
                    on:click=move |_| state.open(RunSource::Lesson(slug.into()))
                >
                    {title}
                </button>
                {move || completed.contains(slug).then(badge)}
            </li>
        }
    };
    let chapter = move |lessons: &[Listing]| {
        view! {
            <div>
                <h3>{lessons[0].chapter.title()}</h3>
                <ol>{lessons.iter().map(row).collect_view()}</ol>
            </div>
        }
    };
    let chapters = move || {
        let catalogue = catalogue.read();
        let chapters = catalogue.chunk_by(|a, b| a.chapter == b.chapter);
        chapters.map(chapter).collect_view()
    };
    view! {
        <section class="sect">
            <header>
                <h2>"Lessons"</h2>
                <span class="sub">"Predict what a cluster will do, then watch it. About a minute each."</span>
            </header>
            <div class="chapters">{chapters}</div>
        </section>
    }
}
