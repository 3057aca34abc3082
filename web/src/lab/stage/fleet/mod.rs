//! The stage of Scaling: the load's controls, the policies, and the nodes, decision and chart of the selected one.

mod chart;
mod decision;
mod nodes;
mod orders;
mod plot;
mod policies;
mod race;

use leptos::prelude::*;

use self::plot::Plot;
use super::logs;
use crate::format;
use crate::lab::state::LabState;
use crate::protocol::stage::Gesture;

/// The picture.
#[component]
pub(super) fn Fleet() -> impl IntoView {
    let state = expect_context::<LabState>();
    let plot = state.view(move |snapshot| Plot::new(state, snapshot));
    let wants_race = RwSignal::new(false);
    // A visitor who leaves a story keeps its picture.
    Effect::new(move |_| {
        if state.is_guided() {
            wants_race.set(state.is_about("race"));
        }
    });
    let is_race = Memo::new(move |_| {
        if state.is_guided() {
            state.is_about("race")
        } else {
            wants_race.get()
        }
    });
    let has_logs = Memo::new(move |_| state.is_about("logs"));
    let choice = move |label: &'static str, shows_race: bool| {
        view! {
            <button
                class="btn small"
                type="button"
                aria-pressed=move || (is_race.get() == shows_race).to_string()
                on:click=move |_| wants_race.set(shows_race)
            >
                {label}
            </button>
        }
    };
    view! {
        <div class="stage-html fleet-stage">
            <section class="load" aria-label="Load and nodes">
                <header>
                    {slider(state)}
                    <div class="group" role="group" aria-label="Policies shown" hidden=move || state.is_guided()>
                        {choice("One policy", false)}{choice("All four", true)}
                    </div>
                </header>
                {move || (!is_race.get()).then(|| (policies::policies(state), nodes::nodes(state)))}
            </section>
            {move || is_race.get().then(|| race::view(state, plot))}
            {move || if has_logs.get() { logs::table(state) } else { decision::card(state) }}
            {move || (!is_race.get() && !has_logs.get()).then(|| chart::chart(state, plot))}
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
            title="Add more requests than the smallest fleet can serve, for two minutes"
            on:click=move |_| state.gesture(Gesture::Spike)
        >
            "Spike"
        </button>
    }
    .into_any()
}
