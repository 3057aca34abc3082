//! The stage of Scaling: the load's controls, the policies, and the nodes, decision and chart of the selected one.

mod chart;
mod decision;
mod nodes;
mod policies;

use leptos::prelude::*;

use crate::format;
use crate::protocol::stage::Gesture;
use crate::state::LabState;

/// The picture.
#[component]
pub(super) fn Fleet() -> impl IntoView {
    let state = expect_context::<LabState>();
    view! {
        <div class="stage-html fleet-stage">
            <section class="load" aria-label="Load and nodes">
                <header>{slider(state)}</header>
                {policies::policies(state)}
                {nodes::nodes(state)}
            </section>
            {decision::card(state)}
            {chart::chart(state)}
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
