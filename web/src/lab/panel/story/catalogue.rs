//! The table of contents, with the completed chapters marked.

use leptos::prelude::*;

use super::Completed;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::stories::Listing;

/// The title of the `open` chapter, as a menu of the whole course, and its number.
pub(super) fn menu(open: Memo<Listing>) -> AnyView {
    let state = expect_context::<LabState>();
    let completed = expect_context::<Completed>();
    let all = state.of_run(|run| run.chapters.clone());
    let option = move |it: Listing| {
        view! {
            <option value=it.slug prop:selected=move || open.get() == it>
                {it.title}{move || completed.contains(it.slug).then_some(" ✓")}
            </option>
        }
    };
    let choose = move |event| {
        let slug = event_target_value(&event);
        if let Some(it) = all.get_untracked().iter().find(|it| it.slug == slug) {
            state.open(RunSource::Chapter((it.slug, 0)));
        }
    };
    let number = move || {
        let all = all.read();
        let index = all.iter().position(|it| *it == open.get())?;
        Some(format!("Chapter {} of {}", index + 1, all.len()))
    };
    view! {
        <select class="input" aria-label="Chapter" on:change=choose>
            {move || all.get().into_iter().map(option).collect_view()}
        </select>
        <span class="sub">{number}</span>
    }
    .into_any()
}
