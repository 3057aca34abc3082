//! Views whose code is in a later [part](crate::part) of the program.

use leptos::prelude::*;

use crate::part::{MISSING, Part, REMEDY};
use crate::turns;

/// The view, as soon as its part is here. Until then the page says that it is loading, or that it could not.
pub fn loaded(part: Part, view: impl Into<ViewFn>) -> AnyView {
    show(part, view.into())
}

/// The view, as soon as the rest of the program is here, and nothing in its place until then.
pub fn with_rest(view: impl Into<ViewFn>) -> AnyView {
    show_with_rest(view.into())
}

fn show_with_rest(view: ViewFn) -> AnyView {
    let has_arrived = RwSignal::new(false);
    Part::Rest.watch(Box::new(move |is_here| _ = has_arrived.try_set(is_here)));
    turns::when(has_arrived.into(), view)
}

fn show(part: Part, view: ViewFn) -> AnyView {
    let has_arrived = RwSignal::new(None);
    let ask = move || {
        has_arrived.set(None);
        part.then(Box::new(move |is_here| {
            // The user may have gone elsewhere meanwhile.
            has_arrived.try_set(Some(is_here));
        }));
    };
    ask();
    let content = move || match has_arrived.get() {
        Some(true) => untrack(|| view.run()),
        Some(false) => view! {
            <p class="pending" role="alert">
                {format!("{MISSING} {REMEDY}")}
                <button class="btn small" type="button" on:click=move |_| ask()>
                    "Try again"
                </button>
            </p>
        }
        .into_any(),
        None => view! { <p class="pending">"Loading…"</p> }.into_any(),
    };
    content.into_any()
}
