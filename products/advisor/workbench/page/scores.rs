//! The table of scores.

use leptos::prelude::*;
use quorate_engine::shared::format::thousands;

use super::controls::{live, policy_name, row, table};
use super::state::State;
use crate::protocol::Scored;
use crate::text;

pub fn card(state: State) -> impl IntoView {
    view! {
        <section class="card scores" aria-label="Scores">
            <header>
                <h2>"Scores"</h2><span class="sub">"Each policy as it is set, on the whole recording."</span>
            </header>
            {live(Box::new(move || scores(state)))}
            <p class="sub">"Starting replicas are billed too. A flip is a change of direction within 15 minutes."</p>
        </section>
    }
}

fn scores(state: State) -> Option<AnyView> {
    let (settings, scores) = (state.settings.read(), state.scores.get()?);
    let own = scores
        .of(&settings.own)
        .map_or(0, |it| it.score.billed_node_seconds);
    let cells = |minutes, ready, billed, flaps, largest: u32| {
        [
            minutes,
            text::decimal(text::hours(billed), 1),
            text::cost(text::hours(billed), settings.price),
            text::change(billed as f64, own as f64),
            flaps,
            thousands(largest.into()),
            text::decimal(text::hours(ready), 1),
        ]
    };
    let mut rows = Vec::new();
    for Scored { name, score, .. } in &scores.policies {
        let (minutes, flaps) = (
            text::minutes(score.under_provisioned.0 as f64 / 60e6),
            thousands(score.flips),
        );
        let mut cells = cells(
            minutes,
            score.node_seconds,
            score.billed_node_seconds,
            flaps,
            score.largest_fleet,
        );
        let class = if *name == settings.own {
            cells[3] = "yours".into();
            "own"
        } else {
            ""
        };
        rows.push(row(class, policy_name(state, name), &cells, None));
    }
    let oracle = scores.oracle?;
    let cells = cells(
        "0".into(),
        oracle.node_seconds,
        oracle.billed_node_seconds,
        "–".into(),
        oracle.largest_fleet,
    );
    rows.push(row("oracle", "Oracle (ideal)".into_any(), &cells, None));
    let titles = [
        "Policy",
        &state.measure(),
        "Billed replica-hours",
        "Cost",
        "Cost vs. yours",
        "Flips",
        "Most replicas",
        "Ready replica-hours",
    ];
    Some(table("Table of scores", &titles, rows))
}
