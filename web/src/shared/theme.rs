//! The light and dark themes.
//!
//! A page follows the system until the user chooses. Each page's script applies the stored choice before the first
//! paint, and this module changes it.

use leptos::prelude::*;

/// The key under which the choice is stored; `lab.html` reads it too.
const STORAGE_KEY: &str = "quorate.theme";

/// A colour theme.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    /// Dark text on a light background.
    Light,
    /// Light text on a dark background.
    Dark,
}

impl Theme {
    /// Returns the active theme: the user's choice, or else the system's.
    pub fn current() -> Self {
        let chosen = document()
            .document_element()
            .and_then(|root| root.get_attribute("data-theme"));
        let is_dark = chosen.map_or_else(system_is_dark, |chosen| chosen == Self::Dark.name());
        if is_dark { Self::Dark } else { Self::Light }
    }

    /// Returns the opposite theme.
    #[must_use]
    pub const fn other(self) -> Self {
        match self {
            Self::Light => Self::Dark,
            Self::Dark => Self::Light,
        }
    }

    /// Returns the name used in the `data-theme` attribute and in local storage.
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
    // Without local storage, the choice lasts until the page is closed.
    if let Ok(Some(storage)) = window().local_storage() {
        let _ = storage.set_item(STORAGE_KEY, theme.name());
    }
}

fn system_is_dark() -> bool {
    let query = window().match_media("(prefers-color-scheme: dark)");
    query.is_ok_and(|query| query.is_some_and(|query| query.matches()))
}
