//! The table of scores.

use leptos::prelude::*;
use quorate_engine::format::thousands;

use super::controls::policy_name;
use super::state::State;
use crate::protocol::Scored;
use crate::text;

const COLUMNS: [&str; 6] = [
    "Minutes overloaded",
    "Node-hours",
    "Cost",
    "Cost vs. baseline",
    "Flaps",
    "Most nodes",
];

pub fn card(state: State) -> impl IntoView {
    view! {
        <section class="card scores" aria-label="Scores">
            <header><h2>"Scores"</h2><span class="sub">"For the whole recording. Lower is better."</span></header>
            <div class="scroll-x" tabindex="0" role="group" aria-label="Table of scores">
                <table class="table">
                    <thead>
                        <tr>
                            <th scope="col">"Policy"</th>
                            {COLUMNS.map(|title| view! { <th scope="col" class="r">{title}</th> }).collect_view()}
                        </tr>
                    </thead>
                    <tbody>{move || rows(state)}</tbody>
                </table>
            </div>
            <p class="sub">"Cost includes nodes that are starting. A flap is a change of direction within 15 minutes."</p>
        </section>
    }
}

fn rows(state: State) -> Option<Vec<AnyView>> {
    let (settings, scores) = (state.settings.read(), state.scores.get()?);
    let change = |billed| {
        let baseline = scores.of(&settings.baseline);
        baseline.map_or_else(String::new, |it| {
            format!("{:+.1}%", text::cost_change(billed, &it.score)).replace('-', "−")
        })
    };
    let policies = scores.policies.iter().map(|Scored { name, score, .. }| {
        let cells = [
            text::minutes(score.under_provisioned),
            text::hours(score.node_seconds),
            text::cost(score.billed_node_seconds, settings.price),
            if *name == settings.baseline {
                "baseline".into()
            } else {
                change(score.billed_node_seconds)
            },
            thousands(score.flips),
            thousands(score.largest_fleet.into()),
        ];
        row(
            if *name == settings.candidate {
                "candidate"
            } else {
                ""
            },
            policy_name(state, name),
            cells,
        )
    });
    let oracle = [
        "0".into(),
        text::hours(scores.oracle.node_seconds),
        text::cost(scores.oracle.billed_node_seconds, settings.price),
        change(scores.oracle.billed_node_seconds),
        "–".into(),
        thousands(scores.oracle.largest_fleet.into()),
    ];
    Some(
        policies
            .chain([row("oracle", "Oracle (ideal)".into_any(), oracle)])
            .collect(),
    )
}

fn row(class: &'static str, name: AnyView, cells: [String; 6]) -> AnyView {
    let cells = cells
        .map(|cell| view! { <td class="r mono">{cell}</td> })
        .collect_view();
    view! { <tr class=class><th scope="row">{name}</th>{cells}</tr> }.into_any()
}
