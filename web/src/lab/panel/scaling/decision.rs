//! Shows the outcome and the steps of a scaling decision, and the buttons that go to the previous and next decision.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::lab::first_pause::DECISIONS;
use crate::lab::state::LabState;
use crate::protocol::scaling::{Status, StepText};
use crate::protocol::{DecisionMark, DecisionText, Request};
use crate::shared::icon::{Icon, IconName};

/// The controls that step through the decisions.
pub(super) fn controls(state: LabState) -> AnyView {
    view! {
        <div class="controls">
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
    }
    .into_any()
}

/// Draws the decision's status as a badge, followed by its outcome.
fn outcome(decision: &DecisionText) -> impl IntoView + use<> {
    let (class, icon, status) = match decision.status {
        Status::NoChange => ("badge", IconName::Minus, "No change"),
        Status::Proposed => ("badge accent", IconName::Clock, "Proposed"),
        Status::InProgress => ("badge accent", IconName::Clock, "In progress"),
        Status::Completed => ("badge ok", IconName::Check, "Completed"),
        Status::NotCarriedOut => ("badge warn", IconName::Warn, "Not carried out"),
    };
    view! {
        <p class="outcome">
            <span class=class><Icon name=icon />{status}</span>
            " "
            {decision.outcome.clone()}
        </p>
    }
}

fn previous(decisions: &[DecisionMark], shown: Micros) -> Option<&DecisionMark> {
    decisions.iter().rfind(|mark| mark.at < shown)
}

fn next(decisions: &[DecisionMark], shown: Micros) -> Option<&DecisionMark> {
    decisions.iter().find(|mark| mark.at > shown)
}

/// Draws a button that shows the decision that `neighbour` finds. It is disabled if there is none.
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

/// Lists the steps by which the autoscaler reached the decision that is shown.
#[component]
pub(super) fn Chain() -> impl IntoView {
    let state = expect_context::<LabState>();
    let steps = Memo::new(move |_| {
        let notes = state.notes.read();
        let steps = notes
            .decision
            .as_ref()
            .map(|decision| decision.steps.clone());
        steps.unwrap_or_default()
    });
    let row = |step: StepText| {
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
            {move || state.notes.read().decision.as_ref().map(outcome)}
            <ol class="chain">{move || steps.get().into_iter().map(row).collect_view()}</ol>
        </section>
    }
}
