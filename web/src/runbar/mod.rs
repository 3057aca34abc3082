//! The bar that runs the run: which scenario, where in time, how fast, with which seed, and
//! whether everything still holds.
//!
//! On a narrow page the tools that are needed less often move into a sheet behind one button.
//! They are the same elements, moved by the style sheet, so that nothing exists twice.

mod summary;
mod tools;
mod transport;

use leptos::prelude::*;

use crate::icon::{Icon, IconName};
use crate::protocol::RunSource;
use crate::share::ShareButton;
use crate::state::LabState;

use summary::{Badge, Totals};
use tools::{BuildButton, FileButton, Seed, SpeedScale};
use transport::{Clock, Transport};

/// The run bar.
#[component]
pub fn RunBar() -> impl IntoView {
    let open = RwSignal::new(false);
    view! {
        <section class="runbar" aria-label="Run">
            <ScenarioSelect />
            <Transport />
            <Clock />
            <button
                class="btn icon more"
                type="button"
                aria-label="Speed, seed and files"
                aria-controls="run-tools"
                aria-expanded=move || open.get().to_string()
                on:click=move |_| open.update(|open| *open = !*open)
            >
                <Icon name=IconName::Dots />
            </button>
            <div class="tools" id="run-tools" data-open=move || open.get().to_string()>
                <SpeedScale />
                <Seed />
                <Totals />
                <BuildButton />
                <FileButton />
            </div>
            <Badge />
            <ShareButton />
        </section>
    }
}

/// The scenarios that come with the page, and the one that came with a link.
#[component]
fn ScenarioSelect() -> impl IntoView {
    let state = expect_context::<LabState>();
    let name = state.of_run(|run| run.name.clone());
    // The value of the select: a preset's slug, or nothing for a run from elsewhere.
    let slug = state.of_run(|run| run.slug);
    let presets = state.of_run(|run| run.presets.clone());
    let options = move || {
        let option = |(slug, title)| view! { <option value=slug>{title}</option> };
        presets.get().into_iter().map(option).collect_view()
    };
    view! {
        <select
            class="select scenario"
            aria-label="Scenario"
            prop:value=move || slug.get()
            on:change:target=move |event| state.open(RunSource::Preset(event.target().value()))
        >
            {options}
            {move || slug.get().is_empty().then(|| view! { <option value="">{name}</option> })}
        </select>
    }
}
