//! The Scenario panel: which run is shown, its seed, and ways to build, load and save it.

use leptos::prelude::*;

use crate::format;
use crate::lab::files;
use crate::lab::state::LabState;
use crate::notice::Notice;
use crate::protocol::RunSource;
use crate::shared::address::Entry;
use crate::shared::icon::{Icon, IconName};
use crate::subject::Subject;

/// The Scenario panel.
#[component]
pub(super) fn ScenarioPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    let digest = move || state.reading.read().digest;
    view! {
        <div class="settings">
            <Show when=move || !state.is_exercise()><ScenarioSelect /></Show>
            <SubjectSelect />
            <Show when=move || !state.is_exercise()><Seed /></Show>
        </div>
        <p class="sub">{state.of_run(|run| run.about)}</p>
        <div class="settings">
            <Show when=move || !state.is_exercise()><BuildButton /><FileButton /></Show>
            <button class="btn" type="button" on:click=move |_| state.save()>"Save as JSON"</button>
            <span class="sub" title=move || format!("Digest {:016x}: identical runs have the same digest", digest())>
                "Digest "<span class="mono">{move || format::digest(digest())}</span>
            </span>
        </div>
    }
}

/// A menu that switches the subject and keeps the run.
#[component]
fn SubjectSelect() -> impl IntoView {
    let state = expect_context::<LabState>();
    let option = move |subject: Subject| {
        view! {
            <option value=subject.slug() prop:selected=move || state.subject.get() == subject>
                {subject.title()}
            </option>
        }
    };
    let choose = move |slug: String| {
        state.set_subject(Subject::named(&slug).unwrap_or_default());
        state.write_url(Entry::Same);
    };
    view! {
        <label class="field">
            <span>"Explain"</span>
            <select class="select" on:change:target=move |event| choose(event.target().value())>
                {Subject::ALL.map(option).collect_view()}
            </select>
        </label>
    }
}

/// A menu of the preset scenarios. It also lists the current scenario if that is not a preset.
#[component]
fn ScenarioSelect() -> impl IntoView {
    let state = expect_context::<LabState>();
    let name = state.of_run(|run| run.name.clone());
    // The preset's slug, which is empty if the run is not a preset.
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

/// The input for the seed. A new seed starts another run of the same scenario.
#[component]
pub(in crate::lab) fn Seed() -> impl IntoView {
    let state = expect_context::<LabState>();
    let seed = state.of_run(|run| run.seed);
    let change = move |input: web_sys::HtmlInputElement| {
        if let Ok(chosen) = input.value().trim().parse() {
            state.open(RunSource::Seed(chosen));
        } else {
            let detail = format!(
                "Enter a whole number from 0 to 2^64 - 1 instead of {:?}.",
                input.value()
            );
            let notice = Notice::error("Invalid seed.", detail);
            state.notice.set(Some(notice));
            input.set_value(&seed.get_untracked().to_string());
        }
    };
    view! {
        <label class="field seed">
            <span>"Seed"</span>
            <input
                class="input num"
                inputmode="numeric"
                autocomplete="off"
                spellcheck="false"
                prop:value=move || seed.get().to_string()
                on:change:target=move |event| change(event.target())
            />
        </label>
    }
}

/// Opens the cluster builder.
#[component]
fn BuildButton() -> impl IntoView {
    let is_builder_open = expect_context::<LabState>().is_builder_open;
    let open = move |_| is_builder_open.set(true);
    view! {
        <button class="btn" type="button" aria-label="Build your own cluster" on:click=open>
            "Build…"
        </button>
    }
}

/// Opens the file dialog.
#[component]
fn FileButton() -> impl IntoView {
    view! {
        <button
            class="btn"
            type="button"
            title="Open a traffic trace (CSV) or a scenario (JSON). You can also drop the file on the page"
            on:click=move |_| files::choose()
        >
            <Icon name=IconName::File />
            "Load…"
        </button>
    }
}
