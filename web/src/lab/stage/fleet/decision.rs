//! The decision card: one check of the autoscaler, from the measurement to the order.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::format;
use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::scaling::{Columns, Gauge};
use crate::protocol::stage::policy_name;

pub(super) fn card(state: LabState) -> AnyView {
    let shown = Memo::new(move |_| {
        state
            .notes
            .read()
            .decision
            .as_ref()
            .map(|it| it.columns.clone())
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
    let next = state.view(move |snapshot| {
        let wait = state
            .notes
            .read_untracked()
            .stage
            .fleet
            .next_check
            .since(snapshot.now);
        match snapshot.leader {
            Some(_) => format!("Next check in {} s", wait.0.div_ceil(1_000_000)),
            None => "No leader, so no checks".into(),
        }
    });
    // The nodes above the card show the present, which can differ from this measurement.
    let measured = state.view(move |snapshot| {
        let at = state.shown_decision().unwrap_or(snapshot.now);
        match snapshot.now.since(at).as_secs() {
            0 => "Measured".to_owned(),
            seconds => format!("Measured {seconds} s ago"),
        }
    });
    let otherwise = Memo::new(move |_| {
        Some(
            state
                .notes
                .read()
                .decision
                .as_ref()?
                .what_would_change_it
                .clone(),
        )
    });
    // Its title names the selected policy, which wins the race.
    let is_secret = move || state.is_about("race") && state.keeps_secret();
    let is_chosen = Memo::new(move |_| state.chosen_decision().is_some());
    view! {
        <section class="decision" aria-label="Decision" data-part="decision" hidden=is_secret>
            <header>
                <h2>{title}</h2>
                <span class="sub" hidden=is_chosen>{next}</span>
                <button
                    class="text-button"
                    type="button"
                    hidden=move || !is_chosen.get()
                    on:click=move |_| state.ask(&Request::SetDecision(None))
                >
                    "Show the latest"
                </button>
            </header>
            <ol>{move || shown.get().map(|it| columns(it, measured))}</ol>
            <p class="otherwise" hidden=move || state.is_guided() || otherwise.read().is_none()>
                <b>"What would change it: "</b>{otherwise}
            </p>
        </section>
    }
    .into_any()
}

/// The column that settled the outcome is outlined: a limit if one changed it, and otherwise the measurement.
fn columns(it: Columns, heading: Memo<String>) -> AnyView {
    let is_limited = it.limits.iter().any(|(_, refuses)| *refuses);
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
            <h3>{heading}</h3>{it.gauge.map(gauge)}<p>{it.measured}</p>
        </li>
        <li><h3>"The policy wants"</h3><b>{format::count(it.wanted as usize, "node", "nodes")}</b><p>{it.rule}</p></li>
        <li class:settled=is_limited data-part="limits">
            <h3>"Limits"</h3>{it.limits.into_iter().map(limit).collect_view()}
        </li>
        <li data-part="order"><h3>"Order"</h3><b>{it.order}</b><p>{it.effect}</p></li>
    }
    .into_any()
}

fn gauge(
    Gauge {
        name,
        value,
        fill,
        mark,
    }: Gauge,
) -> AnyView {
    let class = if fill >= mark { "gauge high" } else { "gauge" };
    view! { <div class=class style=format!("--fill:{fill}%;--mark:{mark}%")>{name}" "<b>{value}</b></div> }.into_any()
}
