//! The stage of Scaling: the load and its controls, the capacity over time, and the nodes that serve the requests.

mod chart;
mod nodes;

use leptos::prelude::*;

use crate::format;
use crate::protocol::RunSource;
use crate::protocol::stage::{Gesture, POLICIES, Score};
use crate::state::LabState;

/// The picture.
#[component]
pub(super) fn Fleet() -> impl IntoView {
    let state = expect_context::<LabState>();
    view! {
        <div class="stage-html fleet-stage">
            <section class="load" aria-label="Load and capacity over time">
                <header>{slider(state)}{policies(state)}</header>
                {chart::chart(state)}
                {scores(state)}
            </section>
            {nodes::nodes(state)}
        </div>
    }
}

/// The slider follows the load, except while the visitor holds it. Letting go is one action.
fn slider(state: LabState) -> AnyView {
    let load = state.view(|snapshot| snapshot.scaling.rate_milli / 1_000);
    let held = RwSignal::new(None::<u64>);
    // It keeps the chosen value until the engine's picture has it too.
    Effect::new(move |_| {
        state.run.track();
        held.set(None);
    });
    let value = Memo::new(move |_| held.get().unwrap_or_else(|| load.get()));
    let range = state.of_run(|run| u64::from(run.fleet.capacity) * (u64::from(run.fleet.most) + 1));
    let most = Memo::new(move |_| range.get().max(load.get()).max(1));
    let step = state.of_run(|run| (run.fleet.capacity / 10).max(1).to_string());
    view! {
        <label class="load-slider">
            <b>"Load"</b>
            <input
                class="range"
                type="range"
                min="0"
                max=move || most.get().to_string()
                step=step
                aria-label="Load in requests a second"
                style=move || format!("--p:{}%", value.get() * 100 / most.get())
                prop:value=move || value.get().to_string()
                on:input:target=move |event| held.set(event.target().value().parse().ok())
                on:change:target=move |event| {
                    if let Ok(rate) = event.target().value().parse() {
                        state.gesture(Gesture::SetLoad(rate));
                    }
                }
                on:blur=move |_| _ = held.try_set(None)
            />
            <span><b>{move || format::exact_rate(value.get() * 1_000)}</b>" requests/s"</span>
        </label>
        <button
            class="btn"
            type="button"
            title="Overload the fleet for two minutes"
            on:click=move |_| state.gesture(Gesture::Spike)
        >
            "Spike"
        </button>
    }
    .into_any()
}

fn policies(state: LabState) -> AnyView {
    let current = Memo::new(move |_| state.notes.read().stage.fleet.policy);
    let button = move |(kind, label): (&'static str, &'static str)| {
        view! {
            <button
                class="btn small"
                type="button"
                title="Replay the same load under this policy"
                aria-pressed=move || (current.get() == kind).to_string()
                on:click=move |_| state.open(RunSource::Policy(kind.into()))
            >
                {label}
            </button>
        }
    };
    view! {
        <div class="field" role="group" aria-label="Policy">
            <span>"Policy"</span>
            <div class="group">{POLICIES.map(button).collect_view()}</div>
        </div>
    }
    .into_any()
}

/// The cost and the overload of each policy that has had this load.
fn scores(state: LabState) -> AnyView {
    let scores = Memo::new(move |_| {
        let fleet = &state.notes.read().stage.fleet;
        let rows: Vec<_> = fleet.scores.iter().map(score).collect();
        (fleet.compared_at, rows)
    });
    let content = move || {
        let (at, rows) = scores.get();
        let until = format::tick(at, quorate::Micros::from_secs(1), state.run.read().end);
        let row = |(name, text): (&'static str, String)| view! { <li><b>{name}</b>" "{text}</li> };
        (!rows.is_empty()).then(|| {
            view! {
                <ul class="scores" aria-label="Policies under the same load">
                    <li>{format!("Same load until {until}:")}</li>
                    {rows.into_iter().map(row).collect_view()}
                </ul>
            }
        })
    };
    content.into_any()
}

fn score(score: &Score) -> (&'static str, String) {
    let tenths = (score.node_seconds + 3) / 6;
    let (minutes, overload) = (
        format::thousands(tenths / 10),
        format::thousands(score.overloaded_seconds),
    );
    let text = format!(
        "cost {minutes}.{} node-minutes, overloaded {overload} s",
        tenths % 10
    );
    (label(score.policy), text)
}

fn label(kind: &'static str) -> &'static str {
    let known = POLICIES.iter().find(|(it, _)| *it == kind);
    known.map_or(kind, |(_, label)| label)
}
