//! The subject Scaling: the autoscaler's decision, the load that led to it, and the limits of the fleet.

mod decision;
mod fleet;
pub(super) mod sliders;

use leptos::prelude::*;

use crate::lab::files;
use crate::lab::state::LabState;
use crate::protocol::{LoadKind, RunSource, TracePlay};
use decision::Chain;
use fleet::FleetForm;

/// The card beside the stage: the autoscaler's settings, and the controls that step through its decisions.
pub(super) fn card(state: LabState) -> AnyView {
    view! {
        <section class="sect" aria-label="Settings">
            <header><h2>"Settings"</h2><span class="sub">"A change replays the same load up to now."</span></header>
            {sliders::view(state)}
            {decision::controls(state)}
        </section>
    }
    .into_any()
}

/// The Scaling panel.
#[component]
pub(super) fn ScalingPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    let source = state.view(|snapshot| snapshot.scaling.source.clone());
    view! {
        <section class="sect">
            <header>
                <h2>"Load"</h2>
                <span class="sub source">{source}</span>
                <span class="end"><LoadButtons /></span>
            </header>
            <TraceForm />
        </section>
        <Chain />
        <FleetForm />
    }
}

/// Which load drives the run. Choosing another one restarts the run.
#[component]
fn LoadButtons() -> impl IntoView {
    let state = expect_context::<LabState>();
    let kind = state.of_run(|run| run.load);
    let button = move |of: LoadKind, words: &'static str, choose: fn(LabState)| {
        view! {
            <button
                class="btn small"
                type="button"
                aria-pressed=move || (kind.get() == of).to_string()
                on:click=move |_| choose(state)
            >
                {words}
            </button>
        }
    };
    view! {
        <div class="group" role="group" aria-label="Load">
            {button(LoadKind::Diurnal, "Daily cycle", |state| state.open(RunSource::Load(LoadKind::Diurnal)))}
            {button(
                LoadKind::FlashCrowd,
                "Flash crowd",
                |state| state.open(RunSource::Load(LoadKind::FlashCrowd)),
            )}
            {button(LoadKind::Trace, "Trace…", |_| files::choose())}
        </div>
    }
}

/// Where a trace begins and how fast it is played, while one drives the run.
#[component]
fn TraceForm() -> impl IntoView {
    let state = expect_context::<LabState>();
    let play = state.of_run(|run| run.trace.clone());
    let open = move |from, speed| state.open(RunSource::Trace(TracePlay { from, speed }));
    let from = move |text: &str| {
        let text = text.trim();
        (!text.is_empty()).then(|| text.to_owned())
    };
    let form = move || {
        let play = play.get()?;
        let (kept_from, kept_speed) = (play.from.clone(), play.speed);
        Some(view! {
            <div class="trace">
                <label class="field">
                    <span>"Start at"</span>
                    <input
                        class="input date"
                        placeholder="first row"
                        title="A date such as 1998-07-07 or 1998-07-07 18:30:00"
                        value=play.from.clone().unwrap_or_default()
                        on:change:target=move |event| {
                            open(from(&event.target().value()), kept_speed);
                        }
                    />
                </label>
                <label class="field">
                    <span>"Replay"</span>
                    <input
                        class="input num"
                        type="number"
                        min="1"
                        max="86400"
                        value=play.speed.to_string()
                        on:change:target=move |event| {
                            if let Ok(speed) = event.target().value().parse() {
                                open(kept_from.clone(), speed);
                            }
                        }
                    />
                    <span>"times as fast as recorded"</span>
                </label>
                <p class="sub" hidden=kept_speed == 1>
                    "Start-up times and cooldowns are not sped up. To judge a policy, use the "
                    <a href="workbench.html">"workbench"</a> "."
                </p>
            </div>
        })
    };
    view! { {form} }
}
