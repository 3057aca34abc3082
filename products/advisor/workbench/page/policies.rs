//! The list of policies, each with its settings.

use leptos::prelude::*;
use quorate_manifests::Note;
use quorate_web::shared::icon::IconName;

use super::controls::{button, notes, policy_name, slider};
use super::state::State;
use crate::parameters::{MAX_NODES, Parameter};
use crate::protocol::Field;
use crate::settings::{Entry, Origin};

pub fn list(state: State) -> impl IntoView {
    let entries = move || {
        let mut entries = state.settings.read().policies.clone();
        let is_built_in = |it: &Entry| it.origin == Origin::BuiltIn;
        quorate_traces::arithmetic::sort_by(&mut entries, |a, b| {
            is_built_in(a).cmp(&is_built_in(b))
        });
        entries
    };
    view! {
        <section class="card policies" aria-label="Policies">
            <header><h2>"Policies"</h2></header>
            <For each=entries key=key children=move |entry| item(state, entry) />
        </section>
    }
}

/// All that [`item`] reads only once.
fn key(entry: &Entry) -> String {
    format!("{} {} {}", entry.name, entry.original, entry.notes.concat())
}

fn item(state: State, entry: Entry) -> impl IntoView {
    let name = StoredValue::new(entry.name.clone());
    let holds = |test: fn(&Entry) -> bool| {
        state.setting(move |it| it.entry(&name.read_value()).is_some_and(test))
    };
    let (is_enabled, is_edited) = (holds(|it| it.is_enabled), holds(Entry::is_edited));
    let toggle = move |_| state.edit_policy(&name.get_value(), |it| it.is_enabled = !it.is_enabled);
    let is_open = RwSignal::new(false);
    Effect::new(move || {
        let field = Field::Policy(name.get_value());
        if state
            .error
            .read()
            .as_ref()
            .is_some_and(|error| error.field == field)
            && !is_open.get_untracked()
        {
            is_open.set(true);
        }
    });
    // The notes on unmodelled settings are among the warnings.
    let mut remarks = entry.notes.clone();
    remarks.retain(|it| !Note::from_text(it).is_some_and(|note| note.is_unmodelled()));
    let main = Parameter::all(&entry.original)
        .into_iter()
        .next()
        .filter(|_| entry.origin != Origin::Sweep);
    let description = state.setting(move |settings| {
        let entry = settings.entry(&name.read_value())?;
        let max_nodes = state
            .scores
            .read()
            .as_ref()
            .and_then(|it| Some(it.of(&entry.name)?.max_nodes));
        let limit = max_nodes.filter(|&max| {
            entry.has_default_guards() && entry.policy.pointer(MAX_NODES) != Some(&max.into())
        });
        let parts = [
            Some(entry.description.clone()),
            main.as_ref().map(|it| it.describe(&entry.policy)),
            limit.map(|max| format!("Up to {max} replicas")),
        ];
        Some(parts.into_iter().flatten().collect::<Vec<_>>().join(" · "))
    });
    view! {
        <div class="policy" role="group" aria-label=name.get_value()>
            <div class="row">
                <label>
                    <input type="checkbox" prop:checked=move || is_enabled.get() on:change=toggle />
                    {policy_name(state, &name.get_value())}
                </label>
                <span class="badge" hidden=move || !is_edited.get()>"edited"</span>
                <button
                    class="btn small ghost end"
                    type="button"
                    aria-expanded=move || is_open.get().to_string()
                    on:click=move |_| is_open.update(|it| *it = !*it)
                >
                    "Settings"
                </button>
            </div>
            <p class="sub">{move || description.get()}</p>
            {notes(&remarks)}
            {move || is_open.get().then(|| editor(state, &entry))}
        </div>
    }
}

fn editor(state: State, entry: &Entry) -> AnyView {
    let name = StoredValue::new(entry.name.clone());
    let sliders = Parameter::all(&entry.original)
        .into_iter()
        .map(|parameter| {
            let (read, write) = (parameter.clone(), parameter.clone());
            let value = state.setting(move |it| {
                it.entry(&name.read_value())
                    .map_or(0.0, |it| read.get(&it.policy))
            });
            let set = move |value| {
                state.edit_policy(&name.get_value(), |it| write.set(&mut it.policy, value));
            };
            slider(&parameter.label, parameter.scale, value, Callback::new(set))
        });
    let reset = move || state.undoably(|| state.edit_policy(&name.get_value(), Entry::reset));
    let remove = move || {
        let keeps = |entry: &Entry| entry.name != *name.read_value();
        state.undoably(|| state.edit_list(|policies| policies.retain(keeps)));
    };
    view! {
        <div class="editor">
            {sliders.collect_view()}
            <div class="row">
                {button(IconName::Undo, "Reset", reset)}
                {(entry.origin != Origin::BuiltIn).then(|| button(IconName::Cross, "Remove", remove))}
            </div>
        </div>
    }
    .into_any()
}
