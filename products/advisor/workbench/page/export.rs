//! The selected policy as a manifest.

use leptos::prelude::*;
use quorate_web::shared::download;
use quorate_web::shared::icon::IconName;

use super::controls::{button, notes, selection_menu};
use super::state::{State, send};
use crate::protocol::{Format, Request};

const FORMATS: [(Format, &str); 4] = [
    (Format::Hpa, "HPA"),
    (Format::Ec2, "EC2"),
    (Format::Azure, "Azure"),
    (Format::Json, "JSON"),
];

pub fn card(state: State) -> impl IntoView {
    let (selected, format) = (
        state.setting(|settings| settings.selected.clone()),
        state.format,
    );
    let is_advised = move || !state.exports_without_advice.get();
    let set_advised = move |event| {
        state
            .exports_without_advice
            .set(!event_target_checked(&event));
    };
    Effect::new(move || {
        state.scores.track();
        state.tuned.track();
        send(&Request::Export(selected.get(), format.get(), is_advised()));
    });
    let choice = move |(own, label): (Format, &'static str)| {
        let is_chosen = move || (format.get() == own).to_string();
        view! {
            <button class="btn small" type="button" aria-pressed=is_chosen on:click=move |_| format.set(own)>
                {label}
            </button>
        }
    };
    // The comments repeat the notes, which are listed below.
    let preview = move || {
        state
            .export
            .read()
            .text
            .split_inclusive('\n')
            .skip_while(|line| line.starts_with('#'))
            .collect::<String>()
    };
    let save = move || {
        state
            .export
            .with_untracked(|it| download::text(&it.file, &it.text));
    };
    view! {
        <section class="card export" aria-label="Export">
            <header>
                <h2>"Export"</h2>
                {selection_menu(state, "Policy")}
                <label class="field" hidden=move || selected.get() != state.settings.read().own>
                    <input type="checkbox" prop:checked=is_advised on:change=set_advised />
                    "Apply any advice"
                </label>
                <div class="group end" role="group" aria-label="Format">{FORMATS.map(choice).collect_view()}</div>
            </header>
            <pre class="mono" tabindex="0" role="group" aria-label="Manifest">{preview}</pre>
            <details hidden=move || state.export.read().notes.is_empty()>
                <summary class="sub u-warn">"This export may behave differently. See why."</summary>
                {move || notes(&state.export.read().notes)}
            </details>
            <div class="row">
                {button(IconName::Down, "Download", save)}
                {button(IconName::File, "Copy", move || state.copy(state.export.get_untracked().text, "Copied."))}
                <span class="sub">
                    {move || state.export.read().file.clone()}
                    " has only the autoscaler. Do not replace your file with it."
                </span>
            </div>
        </section>
    }
}
