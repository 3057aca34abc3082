//! Light and dark.
//!
//! A page follows the system until the user chooses. Each page's script applies the stored choice before the first
//! paint, and this module changes it.

use leptos::prelude::*;

/// The key under which the choice is stored; `lab.html` reads it too.
const STORAGE_KEY: &str = "quorate.theme";

/// One of the two looks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    /// Ink on paper.
    Light,
    /// The same, by night.
    Dark,
}

impl Theme {
    /// The look in force: the user's choice, or else the system's.
    pub fn current() -> Self {
        let chosen = document()
            .document_element()
            .and_then(|root| root.get_attribute("data-theme"));
        let is_dark = chosen.map_or_else(system_is_dark, |chosen| chosen == Self::Dark.name());
        if is_dark { Self::Dark } else { Self::Light }
    }

    /// The other one.
    #[must_use]
    pub const fn other(self) -> Self {
        match self {
            Self::Light => Self::Dark,
            Self::Dark => Self::Light,
        }
    }

    /// As written in the document and in the storage.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }
}

/// Switches to the other theme and remembers it.
pub fn switch() {
    let theme = Theme::current().other();
    if let Some(root) = document().document_element() {
        // Setting an attribute with a constant, valid name cannot fail.
        let _ = root.set_attribute("data-theme", theme.name());
    }
    // A browser that stores nothing forgets the choice with the page; it still works until then.
    if let Ok(Some(storage)) = window().local_storage() {
        let _ = storage.set_item(STORAGE_KEY, theme.name());
    }
}

fn system_is_dark() -> bool {
    let query = window().match_media("(prefers-color-scheme: dark)");
    query.is_ok_and(|query| query.is_some_and(|query| query.matches()))
}
