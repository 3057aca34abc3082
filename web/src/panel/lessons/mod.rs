//! Lessons: guess, try it in a real run, and read why.
//!
//! The engine has the lessons and finds their key moments. The page adds the guess, which travels in the link, and
//! the list of completed lessons, which stays in the browser.

mod card;
mod catalogue;

use leptos::prelude::*;

use crate::state::LabState;

pub(super) use catalogue::LessonsPanel;

const STORAGE_KEY: &str = "quorate.lessons";

/// The slugs of the completed lessons, separated by spaces.
#[derive(Clone, Copy, Debug)]
pub struct Completed(RwSignal<String>);

impl Completed {
    /// Reads the list from the browser's storage.
    pub fn load() -> Self {
        let storage = window().local_storage().ok().flatten();
        let stored = storage.and_then(|storage| storage.get_item(STORAGE_KEY).ok().flatten());
        Self(RwSignal::new(stored.unwrap_or_default()))
    }

    fn contains(self, slug: &str) -> bool {
        self.0.read().split(' ').any(|done| done == slug)
    }

    fn insert(self, slug: &str) {
        if untrack(|| self.contains(slug)) {
            return;
        }
        let slugs = format!("{} {slug}", self.0.get_untracked());
        if let Ok(Some(storage)) = window().local_storage() {
            // Without storage, the list lasts as long as the page.
            let _ = storage.set_item(STORAGE_KEY, &slugs);
        }
        self.0.set(slugs);
    }
}

/// The open lesson, if the run is one. It is outside the disclosures, so that it stays in view.
#[component]
pub fn Lesson() -> impl IntoView {
    let state = expect_context::<LabState>();
    let is_open = Memo::new(move |_| state.is_in_lesson());
    move || {
        is_open.get().then(|| {
            view! {
                <section class="lesson" aria-label="Lesson">
                    <card::Card />
                </section>
            }
        })
    }
}
