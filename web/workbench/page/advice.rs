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
        let (first, others) = advice.suggestions.split_first()?;
        let show = |suggestion| offer(state, advice, suggestion, price.get());
        let view = view! {
            {show(first)}
            <p class="sub">{advice.method.clone()}</p>
            <details hidden=others.is_empty()>
                <summary>"Other options"</summary>
                {others.iter().map(show).collect_view()}
            </details>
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

/// The table of today and a proposal. Its last column is the figure that the chart and the scores show.
fn outcomes(advice: &Advice, suggestion: &Suggestion, price: f64) -> AnyView {
    let numbers = |class, heading: &str, [tested, whole]: [Outcome; 2]| {
        let cells = [
            text::minutes(tested.under_provisioned_min),
            text::decimal(tested.billed_node_hours, 1),
            text::cost(tested.billed_node_hours, price),
            thousands(tested.flips),
            text::decimal(tested.above_capacity_percent, 2) + "%",
            text::minutes(whole.under_provisioned_min),
        ];
        row(class, heading.to_owned().into_any(), &cells, None)
    };
    let rows = vec![
        numbers("", "Today", advice.today),
        numbers("better", "After the change", suggestion.outcomes),
    ];
    let titles = [
        &advice.period,
        "Minutes overloaded",
        "Billed replica-hours",
        "Cost",
        "Flips",
        "Work above capacity",
        "Whole recording: minutes overloaded",
    ];
    table("Before and after", &titles, rows)
}

fn offer(state: State, advice: &Advice, suggestion: &Suggestion, price: f64) -> AnyView {
    let Suggestion {
        kind,
        entry,
        diff,
        file,
        ..
    } = suggestion.clone();
    let title = format!("{kind}: {}", entry.description);
    let mut buttons = Vec::new();
    if let Some((name, bytes)) = file {
        buttons.push(button(IconName::Down, &format!("Save {name}"), move || {
            save(&name, &bytes);
        }));
    }
    buttons.push(button(IconName::Plus, "Compare", move || {
        state.adopt(&entry);
    }));
    view! {
        <div class="offer" role="group" aria-label=kind>
            <header><h2>{title}</h2><div class="end">{buttons}</div></header>
            {outcomes(advice, suggestion, price)}
            {(!diff.is_empty()).then(|| listing(&diff))}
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
