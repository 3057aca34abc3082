//! The stories: guided chapters in which the reader follows a real run, predicts its result and reads the explanation.
//!
//! The engine holds the text and the reader's position. The page holds the reader's guess, which is stored in the URL,
//! and the list of completed chapters, which is stored in the browser.

mod card;
mod catalogue;
mod goal;
mod parts;

use leptos::prelude::*;

use crate::shared::preferences;

pub(in crate::lab) use card::Story;

const STORAGE_KEY: &str = "quorate.lessons";

/// The slugs of the completed chapters, separated by spaces.
#[derive(Clone, Copy, Debug)]
pub struct Completed(RwSignal<String>);

impl Completed {
    /// Reads the list from the browser's storage.
    pub fn load() -> Self {
        Self(RwSignal::new(
            preferences::read(STORAGE_KEY).unwrap_or_default(),
        ))
    }

    fn contains(self, slug: &str) -> bool {
        self.0.read().split(' ').any(|completed| completed == slug)
    }

    fn insert(self, slug: &str) {
        if untrack(|| self.contains(slug)) {
            return;
        }
        let slugs = format!("{} {slug}", self.0.get_untracked());
        preferences::write(STORAGE_KEY, Some(&slugs));
        self.0.set(slugs);
    }
}
