//! Whether everything still holds, and the numbers that make a run comparable.

use leptos::prelude::*;
use quorate_sim::observer::Invariant;

use crate::format;
use crate::icon::{Icon, IconName};
use crate::state::LabState;
use crate::tab::Tab;

/// Says whether an invariant was violated, and which one. Opens the Invariants tab.
#[component]
pub(super) fn Badge() -> impl IntoView {
    let state = expect_context::<LabState>();
    let broken = state.view(|snapshot| {
        let broken = snapshot
            .invariants
            .iter()
            .filter(|row| row.witness.is_some());
        broken.map(|row| row.name).collect::<Vec<_>>()
    });
    let excused = move || state.notes.read().excuse.is_some();
    let words = move || match broken.read().as_slice() {
        // A narrow page leaves the noun out.
        [] => view! { <span>"No "<span class="noun">"invariant "</span>"violations"</span> }
            .into_any(),
        [name, others @ ..] => {
            let verdict = if excused() {
                "Expected loss"
            } else {
                "Violated"
            };
            let title = Invariant::title_of(name);
            let text = match others.len() {
                0 => format!("{verdict}: {title}"),
                more => format!("{verdict}: {title} and {more} more"),
            };
            view! { <span class="words">{text}</span> }.into_any()
        }
    };
    let holds = move || broken.read().is_empty();
    view! {
        <button
            type="button"
            class=move || match (holds(), excused()) {
                (true, _) => "badge ok",
                (false, true) => "badge warn",
                (false, false) => "badge bad",
            }
            title="Invariants are checked throughout the run. Click to list them"
            on:click=move |_| state.choose_tab(Tab::Invariants)
        >
            <Icon name=Signal::derive(move || {
                if holds() { IconName::Check } else { IconName::Warn }
            }) />
            {words}
        </button>
    }
}

/// Events so far and the run's digest.
#[component]
pub(super) fn Totals() -> impl IntoView {
    let state = expect_context::<LabState>();
    let events = move || format::thousands(state.reading.read().events);
    let digest = move || format::digest(state.reading.read().digest);
    let whole = move || {
        format!(
            "Digest {:016x}: identical runs have the same digest",
            state.reading.read().digest
        )
    };
    view! {
        <span class="digest sub nowrap" title=whole>
            <span>{events}" events"</span>
            <span>"· digest "<span class="mono">{digest}</span></span>
        </span>
    }
}
