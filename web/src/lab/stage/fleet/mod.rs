//! The stage for the subject Scaling: the load controls, the policies, and the selected policy's nodes, decision and
//! chart.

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

/// The Scaling stage. It shows either one policy in detail or the race, which compares all policies.
#[component]
pub(super) fn Fleet() -> impl IntoView {
    let state = expect_context::<LabState>();
    let plot = state.view(move |snapshot| Plot::new(state, snapshot));
    let wants_race = state.shows_race;
    // Copy the story's choice of view, so that the view stays when the visitor leaves the story.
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
    let compared = policies::available(state);
    let view_button = move |shows_race: bool| {
        let label = move || match (shows_race, compared.read().len()) {
            (false, _) => "One policy",
            (true, 4) => "All four",
            (true, _) => "All policies",
        };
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
                        {view_button(false)}{view_button(true)}
                    </div>
                </header>
                {policies::rule_notice(state)}
                {move || (!is_race.get()).then(|| (policies::policies(state), nodes::nodes(state)))}
            </section>
            {move || is_race.get().then(|| race::view(state, plot))}
            {move || if has_logs.get() { logs::table(state) } else { decision::card(state) }}
            {move || (!is_race.get() && !has_logs.get()).then(|| chart::chart(state, plot))}
        </div>
    }
}

/// The load slider and the Spike button. The slider follows the load, except while the visitor drags it. Releasing it
/// sets the load, as one undoable action.
fn slider(state: LabState) -> AnyView {
    let load = state.view(|snapshot| snapshot.scaling.rate_milli / 1_000);
    let dragged_value = RwSignal::new(None::<u64>);
    // Keep showing the dragged value until the engine reports the changed run.
    Effect::new(move |_| {
        state.run.track();
        dragged_value.set(None);
    });
    let value = Memo::new(move |_| dragged_value.get().unwrap_or_else(|| load.get()));
    // The slider goes one node beyond the capacity of the largest fleet, so that any fleet can be overloaded.
    let overload_rate =
        state.of_run(|run| u64::from(run.fleet.capacity) * (u64::from(run.fleet.most) + 1));
    let max_load = Memo::new(move |_| overload_rate.get().max(load.get()).max(1));
    let step = state.of_run(|run| (run.fleet.capacity / 10).max(1).to_string());
    view! {
        <label class="load-slider">
            <b>"Load"</b>
            <input
                class="range"
                type="range"
                min="0"
                max=move || max_load.get().to_string()
                step=step
                hidden=move || !state.offers("set_load")
                aria-label="Load in requests a second"
                style=move || format!("--p:{}%", value.get() * 100 / max_load.get())
                prop:value=move || value.get().to_string()
                on:input:target=move |event| dragged_value.set(event.target().value().parse().ok())
                on:change:target=move |event| {
                    if let Ok(rate) = event.target().value().parse() {
                        state.gesture(Gesture::SetLoad(rate));
                    }
                }
                on:blur=move |_| _ = dragged_value.try_set(None)
            />
            <span><b>{move || format::exact_rate(value.get() * 1_000)}</b>" requests/s"</span>
        </label>
        <button
            class="btn"
            type="button"
            hidden=move || !state.offers("spike")
            title="Add more requests than the smallest fleet can serve, for two minutes"
            on:click=move |_| state.gesture(Gesture::Spike)
        >
            "Spike"
        </button>
    }
    .into_any()
}
