//! The settings to change in the user's autoscaler.

use js_sys::{Array, Uint8Array};
use leptos::prelude::*;
use quorate_advisor::study::Outcome;
use quorate_engine::format::thousands;
use quorate_web::download;
use quorate_web::icon::IconName;
use web_sys::Blob;

use super::controls::{button, live, row, table};
use super::state::State;
use super::tuning::Phase;
use crate::protocol::{Advice, Suggestion};
use crate::text;

pub fn card(state: State) -> impl IntoView {
    let is_absent = move || {
        let is_scored = state
            .scores
            .read()
            .as_ref()
            .is_some_and(|it| it.of(&state.settings.read().own).is_some());
        let is_empty = state.phase.get() == Phase::Done
            && state
                .tuned
                .read()
                .advice
                .as_ref()
                .is_none_or(|it| it.suggestions.is_empty());
        is_empty
            || !is_scored
            || state.phase.get() == Phase::Stopped
            || state.error.read().is_some()
    };
    let price = state.setting(|it| it.price);
    let content = move || {
        let tuned = state.tuned.read();
        let advice = tuned.advice.as_ref()?;
        let offers = advice.suggestions.iter().map(|it| offer(state, it.clone()));
        let view = view! {
            {outcomes(advice, price.get())}
            <p class="sub">{advice.method.clone()}</p>
            {offers.collect_view()}
        };
        Some(view.into_any())
    };
    // Outdated advice is invisible but keeps its space, so that the controls below do not move during a drag.
    let is_outdated = move || state.phase.get() != Phase::Done;
    view! {
        <section class="card advice" aria-label="Advice" hidden=is_absent>
            <p class="sub waiting" hidden=move || !is_outdated()>"The advice appears here when the tuning ends."</p>
            <div class="offers" class:outdated=is_outdated>{live(Box::new(content))}</div>
        </section>
    }
}

/// One table of today and the proposals.
fn outcomes(advice: &Advice, price: f64) -> AnyView {
    let numbers = |class, heading: &str, outcome: Outcome| {
        let cells = [
            text::decimal(outcome.under_provisioned_min, 1),
            text::decimal(outcome.billed_node_hours, 1),
            text::cost(outcome.billed_node_hours, price),
            thousands(outcome.flips),
            text::decimal(outcome.above_capacity_percent, 2) + "%",
        ];
        row(class, heading.to_owned().into_any(), &cells, None)
    };
    let mut rows = vec![numbers("", "Today", advice.today)];
    rows.extend(
        advice
            .suggestions
            .iter()
            .map(|it| numbers("better", &it.kind, it.tested)),
    );
    let titles = [
        &advice.period,
        "Minutes overloaded",
        "Replica-hours",
        "Cost",
        "Flips",
        "Work above capacity",
    ];
    table("Before and after", &titles, rows)
}

fn offer(state: State, suggestion: Suggestion) -> AnyView {
    let Suggestion {
        kind,
        entry,
        diff,
        file,
        ..
    } = suggestion;
    let title = format!("{kind}: {}", entry.description);
    let mut buttons = Vec::new();
    if let Some((name, bytes)) = file {
        buttons.push(button(IconName::Down, &format!("Save {name}"), move || {
            save(&name, &bytes)
        }));
    }
    buttons.push(button(IconName::Plus, "Compare", move || {
        state.adopt(&entry)
    }));
    view! {
        <div class="offer" role="group" aria-label=kind>
            <header><h2>{title}</h2><div class="end">{buttons}</div></header>
            {listing(&diff)}
        </div>
    }
    .into_any()
}

/// A unified diff, or a list of changes.
fn listing(text: &str) -> AnyView {
    let line = |(index, line): (usize, &str)| {
        let class = match line.as_bytes().first() {
            Some(b'+' | b'-') if index < 2 => "sub",
            Some(b'@') => "sub",
            Some(b'+') => "added",
            Some(b'-') => "removed",
            _ => "",
        };
        view! { <span class=class>{format!("{line}\n")}</span> }
    };
    let lines = text.lines().enumerate().map(line).collect_view();
    view! { <pre class="mono" tabindex="0" role="group" aria-label="Changes">{lines}</pre> }
        .into_any()
}

fn save(name: &str, bytes: &[u8]) {
    if let Ok(content) = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(bytes))) {
        download::blob(name, &content);
    }
}
