//! One decision of the autoscaler: its reason, its outcome, and the steps that led to it.

use leptos::prelude::*;
use quorate::Micros;

use super::overview::Overview;
use crate::first_pause::DECISIONS;
use crate::format;
use crate::icon::{Icon, IconName};
use crate::protocol::scaling::{Status, StepWords};
use crate::protocol::stage::policy_name;
use crate::protocol::{DecisionMark, DecisionWords, Request};
use crate::state::LabState;

/// The last decision that resized the fleet, or the one that the user has stepped to.
#[component]
pub fn DecisionCard() -> impl IntoView {
    let state = expect_context::<LabState>();
    let words = Memo::new(move |_| state.notes.read().decision.clone());
    let moment = move |at| format::tick(at, Micros::from_secs(1), state.run.read().end);
    let title = move || match words.read().as_ref().map(|words| words.mark) {
        Some(mark) if mark.current == mark.target => format!("Evaluation at {}", moment(mark.at)),
        Some(mark) => format!("Decision at {}", moment(mark.at)),
        None => String::from("No decision yet"),
    };
    let body = move || {
        match &*words.read() {
        Some(words) => summary(words).into_any(),
        None => view! {
            <p class="sub">
                "The leader evaluates the load at regular intervals. Its decisions appear here, with their reasons."
            </p>
        }
        .into_any(),
    }
    };
    let later = Memo::new(move |_| words.read().as_ref()?.later_evaluation);
    let show_later = move |_| state.ask(&Request::SetDecision(later.get_untracked()));
    view! {
        <section class="sect decision" aria-label="Decision">
            <header>
                <h2>{title}</h2>
                <span class="sub">{move || policy_name(state.notes.read().stage.fleet.policy)}</span>
            </header>
            <div class="advanced"><Overview /></div>
            {body}
            <p class="sub later">
                {move || later.get().map(|at| format!("Latest evaluation, at {}: no change. ", moment(at)))}
                <button type="button" hidden=move || later.get().is_none() on:click=show_later>
                    "Show why"
                </button>
            </p>
            <div class="controls advanced">
                <label class="field">
                    <input
                        type="checkbox"
                        role="switch"
                        prop:checked=move || state.pause_on.read().contains(&DECISIONS[0])
                        on:change:target=move |event| {
                            state.set_pause_on(&DECISIONS, event.target().checked());
                        }
                    />
                    <span>"Pause at each decision"</span>
                </label>
                {step_button("Previous decision", IconName::Prev, previous)}
                {step_button("Next decision", IconName::Next, next)}
            </div>
        </section>
    }
}

fn summary(words: &DecisionWords) -> impl IntoView + use<> {
    let (class, icon, status) = match words.status {
        Status::NoChange => ("badge", IconName::Minus, "No change"),
        Status::Proposed => ("badge accent", IconName::Clock, "Proposed"),
        Status::InProgress => ("badge accent", IconName::Clock, "In progress"),
        Status::Completed => ("badge ok", IconName::Check, "Completed"),
        Status::NotCarriedOut => ("badge warn", IconName::Warn, "Not carried out"),
    };
    view! {
        <p class="reason">{words.reason.clone()}</p>
        <p class="outcome">
            <span class=class><Icon name=icon />{status}</span>
            " "
            <span class:advanced={words.status != Status::NotCarriedOut}>{words.outcome.clone()}</span>
        </p>
        <div class="callout accent">
            <Icon name=IconName::Help />
            <p><b>"What would change it: "</b>{words.what_would_change_it.clone()}</p>
        </div>
    }
}

fn previous(decisions: &[DecisionMark], shown: Micros) -> Option<&DecisionMark> {
    decisions.iter().rfind(|mark| mark.at < shown)
}

fn next(decisions: &[DecisionMark], shown: Micros) -> Option<&DecisionMark> {
    decisions.iter().find(|mark| mark.at > shown)
}

fn step_button(
    label: &'static str,
    icon: IconName,
    neighbour: fn(&[DecisionMark], Micros) -> Option<&DecisionMark>,
) -> impl IntoView {
    let state = expect_context::<LabState>();
    let request = Memo::new(move |_| {
        let notes = state.notes.read();
        let mark = neighbour(&notes.decisions, notes.decision.as_ref()?.mark.at)?;
        // Stepping to the last decision makes the card follow the run again.
        let is_last = notes.decisions.last() == Some(mark);
        Some(Request::SetDecision((!is_last).then_some(mark.at)))
    });
    let step = move |_| {
        if let Some(request) = request.get_untracked() {
            state.ask(&request);
        }
    };
    view! {
        <button
            class="btn icon small"
            type="button"
            aria-label=label
            disabled=move || request.read().is_none()
            on:click=step
        >
            <Icon name=icon />
        </button>
    }
}

/// The numbered steps of that decision.
#[component]
pub(super) fn Chain() -> impl IntoView {
    let state = expect_context::<LabState>();
    let steps = Memo::new(move |_| {
        let notes = state.notes.read();
        let steps = notes.decision.as_ref().map(|words| words.steps.clone());
        steps.unwrap_or_default()
    });
    let row = |step: StepWords| {
        view! {
            <li class:binding=step.binding>
                <b>{step.name}</b>
                <span class="why">{step.detail}</span>
                <span class="to">{step.value}</span>
            </li>
        }
    };
    view! {
        <section class="sect" hidden=move || steps.read().is_empty()>
            <header>
                <h2>"Steps of the decision"</h2>
                <span class="sub">"It uses the nodes' last reports. The highlighted step determined the result."</span>
            </header>
            <ol class="chain">{move || steps.get().into_iter().map(row).collect_view()}</ol>
        </section>
    }
}
