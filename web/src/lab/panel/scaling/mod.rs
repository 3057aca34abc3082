//! The card and the panel of the Scaling subject: the autoscaler's decision, the load, and the limits of the fleet.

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
                <span class="end" hidden=move || state.is_exercise()><LoadButtons /></span>
            </header>
            <TraceForm />
        </section>
        <Chain />
        <FleetForm />
    }
}

/// The buttons that choose the load. Choosing another load restarts the run.
#[component]
fn LoadButtons() -> impl IntoView {
    let state = expect_context::<LabState>();
    let current_kind = state.of_run(|run| run.load);
    let button = move |kind: LoadKind, label: &'static str, choose: fn(LabState)| {
        view! {
            <button
                class="btn small"
                type="button"
                aria-pressed=move || (current_kind.get() == kind).to_string()
                on:click=move |_| choose(state)
            >
                {label}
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

/// The form for the start time and the replay speed of a traffic trace. It is shown only while a trace drives the run.
#[component]
fn TraceForm() -> impl IntoView {
    let state = expect_context::<LabState>();
    let play = state.of_run(|run| run.trace.clone().filter(|_| run.exercise.is_none()));
    let open = move |from, speed| state.open(RunSource::Trace(TracePlay { from, speed }));
    let non_empty = move |text: &str| {
        let text = text.trim();
        (!text.is_empty()).then(|| text.to_owned())
    };
    let form = move || {
        let play = play.get()?;
        let (current_from, current_speed) = (play.from.clone(), play.speed);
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
                            open(non_empty(&event.target().value()), current_speed);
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
                                open(current_from.clone(), speed);
                            }
                        }
                    />
                    <span>"times as fast as recorded"</span>
                </label>
                <p class="sub" hidden=current_speed == 1>
                    "Start-up times and cooldowns are not sped up. To judge a policy, use the "
                    <a href="workbench.html">"workbench"</a> "."
                </p>
            </div>
        })
    };
    view! { {form} }
}
