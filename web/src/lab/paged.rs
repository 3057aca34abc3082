//! Limits a long table to its first rows, with a button that shows more.
//!
//! The limit keeps updates cheap, because a browser lays out all rows of a table again when one changes.

use leptos::prelude::*;

/// The number of rows shown at first, and added by each click.
const PAGE_SIZE: usize = 25;

/// How many rows a table may show.
#[derive(Clone, Copy, Debug)]
pub struct Paged(RwSignal<usize>);

impl Paged {
    /// Starts with one page of rows.
    pub fn new() -> Self {
        Self(RwSignal::new(PAGE_SIZE))
    }

    /// Returns the maximum number of rows to show.
    pub fn most(self) -> usize {
        self.0.get()
    }

    /// Draws the button that adds a page. It is visible while `has_more` is true.
    pub fn button(self, label: &'static str, has_more: Signal<bool>) -> impl IntoView {
        view! {
            <button
                class="btn small more-rows"
                type="button"
                hidden=move || !has_more.get()
                on:click=move |_| self.0.update(|limit| *limit += PAGE_SIZE)
            >
                {label}
            </button>
        }
    }
}

impl Default for Paged {
    fn default() -> Self {
        Self::new()
    }
}
