//! The settings to change in the user's autoscaler.

use js_sys::{Array, Uint8Array};
use leptos::prelude::*;
use quorate_advisor::study::Outcome;
use quorate_engine::shared::format::thousands;
use quorate_web::shared::download;
use quorate_web::shared::icon::IconName;
use web_sys::Blob;

use super::controls::{button, live, row, table, with_code};
use super::state::State;
use super::tuning::Phase;
use crate::protocol::{Advice, Doubt, Suggestion};
use crate::text;

/// The diff of the advice in the headline, and its download.
pub fn card(state: State) -> AnyView {
    let content = move || {
        let tuned = state.tuned.read();
        let advice = tuned.advice.as_ref()?;
        let first = advice.suggestions.first()?;
        let view = view! {
            <h2>"What to change"</h2>
            {listing(&first.diff)}
            {download_button(first, "Download the new")}
            {advice.caveats.iter().map(|it| view! { <p>{with_code(it)}</p> }).collect_view()}
            <p class="sub">{advice.method.clone()}</p>
        };
        Some(view.into_any())
    };
    section(state, "card advice", "Advice", live(Box::new(content)))
}

/// Every proposal, with its figures.
pub fn options(state: State) -> AnyView {
    let content = move || {
        let tuned = state.tuned.read();
        let advice = tuned.advice.as_ref()?;
        let offers = advice.suggestions.iter().map(|it| offer(state, advice, it));
        Some(offers.collect_view().into_any())
    };
    section(state, "card offers", "Options", live(Box::new(content)))
}

/// Outdated advice is invisible but keeps its space, so that the controls below do not move during a drag.
fn section(state: State, class: &'static str, label: &'static str, content: AnyView) -> AnyView {
    let is_outdated = move || state.phase.get() != Phase::Done;
    view! { <section class=class class:outdated=is_outdated aria-label=label>{content}</section> }
        .into_any()
}

/// The table of today and a proposal.
fn outcomes(state: State, advice: &Advice, suggestion: &Suggestion) -> AnyView {
    let price = state.settings.read().price;
    let numbers = |class, heading: &str, outcome: Outcome, is_untested: bool| {
        let measured = |figure: String| {
            if is_untested {
                "untested".into()
            } else {
                figure
            }
        };
        let cells = [
            measured(text::minutes(outcome.under_provisioned_min)),
            text::decimal(outcome.billed_node_hours, 1),
            text::cost(outcome.billed_node_hours, price),
            thousands(outcome.flips),
            measured(text::decimal(outcome.above_capacity_percent, 2) + "%"),
        ];
        row(class, heading.to_owned().into_any(), &cells, None)
    };
    let rows = vec![
        numbers("", "Today", advice.today, false),
        numbers(
            "better",
            "After the change",
            suggestion.outcome,
            suggestion.doubt.is_some(),
        ),
    ];
    let titles: [&str; 6] = [
        &advice.period,
        &state.measure(),
        "Billed replica-hours",
        "Cost",
        "Flips",
        "Work above capacity",
    ];
    table("Before and after", &titles, rows)
}

fn offer(state: State, advice: &Advice, suggestion: &Suggestion) -> AnyView {
    let Suggestion { kind, entry, .. } = suggestion.clone();
    let title = format!("{kind}: {}", entry.description);
    let has_figures = suggestion.doubt != Some(Doubt::UnknownDemand);
    let compare = button(IconName::Plus, "Compare", move || state.adopt(&entry));
    view! {
        <div class="offer" role="group" aria-label=kind>
            <header><h2>{title}</h2><div class="end">{download_button(suggestion, "Save")}{compare}</div></header>
            {has_figures.then(|| outcomes(state, advice, suggestion))}
            {listing(&suggestion.diff)}
        </div>
    }
    .into_any()
}

fn download_button(suggestion: &Suggestion, verb: &str) -> Option<AnyView> {
    let (name, bytes) = suggestion.file.clone()?;
    let label = format!("{verb} {name}");
    Some(button(IconName::Down, &label, move || save(&name, &bytes)))
}

/// A unified diff, or a list of changes.
fn listing(text: &str) -> AnyView {
    let line = |line: &str| {
        let (class, line) = match line.as_bytes().first() {
            Some(b'@') => ("sub", " …"),
            Some(b'+') => ("added", line),
            Some(b'-') => ("removed", line),
            _ => ("", line),
        };
        view! { <span class=class>{format!("{line}\n")}</span> }
    };
    let header = if text.starts_with("---") { 2 } else { 0 };
    let lines = text.lines().skip(header).map(line).collect_view();
    view! { <pre class="mono diff" role="group" aria-label="Changes">{lines}</pre> }.into_any()
}

fn save(name: &str, bytes: &[u8]) {
    if let Ok(content) = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(bytes))) {
        download::blob(name, &content);
    }
}
