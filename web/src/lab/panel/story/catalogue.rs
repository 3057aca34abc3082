//! The table of contents, with the completed chapters marked.

use leptos::prelude::*;

use super::Completed;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::stories::Listing;

/// Draws a menu of all chapters with the `open` one selected, and that chapter's number.
pub(super) fn menu(open: Memo<Listing>) -> AnyView {
    let state = expect_context::<LabState>();
    let completed = expect_context::<Completed>();
    let chapters = state.of_run(|run| run.chapters.clone());
    let option = move |chapter: Listing| {
        view! {
            <option value=chapter.slug prop:selected=move || open.get() == chapter>
                {chapter.title}{move || completed.contains(chapter.slug).then_some(" ✓")}
            </option>
        }
    };
    let choose = move |event| {
        let slug = event_target_value(&event);
        if let Some(chapter) = chapters
            .get_untracked()
            .iter()
            .find(|chapter| chapter.slug == slug)
        {
            state.open(RunSource::Chapter((chapter.slug, 0)));
        }
    };
    let number = move || {
        let chapters = chapters.read();
        let index = chapters.iter().position(|chapter| *chapter == open.get())?;
        Some(format!("Chapter {} of {}", index + 1, chapters.len()))
    };
    view! {
        <select class="input" aria-label="Chapter" on:change=choose>
            {move || chapters.get().into_iter().map(option).collect_view()}
        </select>
        <span class="sub">{number}</span>
    }
    .into_any()
}
