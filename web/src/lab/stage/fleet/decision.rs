//! The decision card: one check of the autoscaler, from the measurement to the order.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::format;
use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::scaling::{Columns, Gauge};
use crate::protocol::stage::policy_name;

/// The card for the decision that the visitor selected, or else for the latest one.
pub(super) fn card(state: LabState) -> AnyView {
    let shown_columns = Memo::new(move |_| {
        let notes = state.notes.read();
        notes
            .decision
            .as_ref()
            .map(|decision| decision.columns.clone())
    });
    let title = Memo::new(move |_| {
        let policy = policy_name(state.notes.read().stage.fleet.policy);
        match state.shown_decision() {
            Some(at) => format!(
                "{policy}’s decision at {}",
                format::tick(at, Micros::from_secs(1), at)
            ),
            None => "No decision yet".into(),
        }
    });
    let countdown = state.view(move |snapshot| {
        let next_check = state.notes.read_untracked().stage.fleet.next_check;
        let wait = next_check.since(snapshot.now);
        match snapshot.leader {
            Some(_) => format!("Next check in {} s", wait.0.div_ceil(1_000_000)),
            None => "No leader, so no checks".into(),
        }
    });
    // The heading gives the age of the measurement, because the nodes above the card may have changed since.
    let measured_heading = state.view(move |snapshot| {
        let at = state.shown_decision().unwrap_or(snapshot.now);
        match snapshot.now.since(at).as_secs() {
            0 => "Measured".to_owned(),
            seconds => format!("Measured {seconds} s ago"),
        }
    });
    let counterfactual = Memo::new(move |_| {
        let notes = state.notes.read();
        Some(notes.decision.as_ref()?.what_would_change_it.clone())
    });
    // The title names the selected policy, which is the answer to the story's question about the race.
    let would_reveal_answer = move || state.is_about("race") && state.hides_answer();
    let is_chosen = Memo::new(move |_| state.chosen_decision().is_some());
    view! {
        <section class="decision" aria-label="Decision" data-part="decision" hidden=would_reveal_answer>
            <header>
                <h2>{title}</h2>
                <span class="sub" hidden=is_chosen>{countdown}</span>
                <button
                    class="text-button"
                    type="button"
                    hidden=move || !is_chosen.get()
                    on:click=move |_| state.ask(&Request::SetDecision(None))
                >
                    "Show the latest"
                </button>
            </header>
            <ol>{move || shown_columns.get().map(|shown| columns(shown, measured_heading))}</ol>
            <p class="otherwise" hidden=move || state.is_guided() || counterfactual.read().is_none()>
                <b>"What would change it: "</b>{counterfactual}
            </p>
        </section>
    }
    .into_any()
}

/// The four steps of a decision. The step that determined the outcome is outlined: the limits if one of them changed
/// the size, and otherwise the measurement.
fn columns(decision: Columns, heading: Memo<String>) -> AnyView {
    let is_limited = decision.limits.iter().any(|(_, refuses)| *refuses);
    let limit = |(text, refuses): (String, bool)| {
        let (sign, verdict) = if refuses {
            ("✗", "Refuses:")
        } else {
            ("✓", "Allows:")
        };
        view! { <p class:refuses=refuses><i role="img" aria-label=verdict>{sign}</i>" "{text}</p> }
    };
    view! {
        <li class:settled=!is_limited data-part="measured">
            <h3>{heading}</h3>{decision.gauge.map(gauge)}<p>{decision.measured}</p>
        </li>
        <li>
            <h3>"The policy wants"</h3>
            <b>{format::count(decision.wanted as usize, "node", "nodes")}</b>
            <p>{decision.rule}</p>
        </li>
        <li class:settled=is_limited data-part="limits">
            <h3>"Limits"</h3>{decision.limits.into_iter().map(limit).collect_view()}
        </li>
        <li data-part="order"><h3>"Order"</h3><b>{decision.order}</b><p>{decision.effect}</p></li>
    }
    .into_any()
}

/// A bar that shows the measurement against the level at which the policy acts.
fn gauge(gauge: Gauge) -> AnyView {
    let Gauge {
        name,
        value,
        fill,
        mark,
    } = gauge;
    let class = if fill >= mark { "gauge high" } else { "gauge" };
    view! { <div class=class style=format!("--fill:{fill}%;--mark:{mark}%")>{name}" "<b>{value}</b></div> }.into_any()
}
