//! A long table shows its first rows, and more when they are asked for: a browser lays out all rows of a table again
//! when one changes.

use leptos::prelude::*;

/// The rows at first, and those that are added each time.
const PAGE: usize = 25;

/// How many rows a table may show.
#[derive(Clone, Copy, Debug)]
pub struct Paged(RwSignal<usize>);

impl Paged {
    /// One page.
    pub fn new() -> Self {
        Self(RwSignal::new(PAGE))
    }

    /// The most rows to show.
    pub fn most(self) -> usize {
        self.0.get()
    }

    /// The button that adds a page, which is there while the table `is_cut`.
    pub fn button(self, words: &'static str, is_cut: Signal<bool>) -> impl IntoView {
        view! {
            <button
                class="btn small more-rows"
                type="button"
                hidden=move || !is_cut.get()
                on:click=move |_| self.0.update(|most| *most += PAGE)
            >
                {words}
            </button>
        }
    }
}

impl Default for Paged {
    fn default() -> Self {
        Self::new()
    }
}
