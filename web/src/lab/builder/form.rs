//! The settings form: one generic row for each field that the engine describes.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::builder::{Field, Form, Intent, Submission};

/// The text that the user has entered, as pairs of a field's label and its text.
type Entries = RwSignal<Vec<(&'static str, String)>>;

/// Draws the form and its footer, which are everything below the dialog's title.
pub(super) fn content() -> AnyView {
    let state = expect_context::<LabState>();
    let entries = Entries::default();
    let submit = move |intent| {
        let entries = entries.get_untracked();
        state.ask(&Request::Build(Submission { entries, intent }));
    };
    // The entries apply to one scenario. Another run starts with a clean form.
    Effect::new(move |previous_epoch: Option<u32>| {
        let run = state.run_epoch.get();
        if previous_epoch.is_some_and(|previous_epoch| previous_epoch != run) {
            entries.set(Vec::new());
        }
        run
    });
    // While the dialog is open, the engine validates every edit.
    Effect::new(move |_| {
        entries.track();
        if state.is_builder_open.get() {
            submit(Intent::Review);
        }
    });
    // After "Run this cluster", focus the first invalid field, or close the dialog if the form is valid.
    Effect::new(move |_| {
        let form = state.form.get();
        match (form.intent, &form.error) {
            (Intent::Review, _) => {}
            (_, Some(_)) => request_animation_frame(focus_first_error),
            (Intent::Run, None) => state.is_builder_open.set(false),
        }
    });

    // The engine lists the fields group by group, so removing adjacent duplicates leaves each group once.
    let groups = Memo::new(move |_| {
        let mut groups: Vec<_> = state
            .form
            .read()
            .fields
            .iter()
            .map(|field| field.group)
            .collect();
        groups.dedup();
        groups
    });
    let fieldsets = move || {
        groups
            .get()
            .into_iter()
            .map(|group| fieldset(state, entries, group))
            .collect_view()
    };
    let run = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        submit(Intent::Run);
    };
    view! {
        <div class="builder-body">
            <form id="builder-settings" on:submit=run>{fieldsets}</form>
        </div>
        <footer>
            <div role="status" aria-label="Adjustments" tabindex="0">{move || notes(&state.form.read())}</div>
            <button class="btn" type="button" on:click=move |_| entries.set(Vec::new())>"Reset"</button>
            <button class="btn primary" type="submit" form="builder-settings">"Run this cluster"</button>
        </footer>
    }
    .into_any()
}

/// Draws the fields that an exercise allows, for its card. The engine hides all others.
pub(in crate::lab) fn allowed_settings(state: LabState) -> AnyView {
    let entries = Entries::default();
    let submit = move |intent| {
        let entries = entries.get_untracked();
        state.ask(&Request::Build(Submission { entries, intent }));
    };
    Effect::new(move |_| {
        state.run_epoch.track();
        entries.set(Vec::new());
    });
    Effect::new(move |_| {
        entries.track();
        submit(Intent::Review);
    });
    let shown = Memo::new(move |_| {
        let fields = &state.form.read().fields;
        let indices = 0..fields.len();
        indices
            .filter(|index| !fields[*index].is_hidden)
            .collect::<Vec<_>>()
    });
    let field = move |index: usize| {
        let initial = state.form.read_untracked().fields[index].clone();
        row(state, entries, "allowed", index, &initial)
    };
    // An error of a field is shown below that field.
    let remark = move || {
        let form = state.form.read();
        let is_general = |_: &String| form.fields.iter().all(|field| field.error.is_none());
        (form.error.clone().filter(is_general)).unwrap_or_else(|| form.notes.join(" "))
    };
    let apply = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        submit(Intent::Run);
    };
    view! {
        <form class="allowed-settings" hidden=move || shown.read().is_empty() on:submit=apply>
            <For each=move || shown.get() key=|index| *index children=field />
            <p class="sub" aria-live="polite">{remark}</p>
            <button class="btn small" type="submit">"Replay with these settings"</button>
        </form>
    }
    .into_any()
}

/// Draws the form's error, or else the automatic adjustments, or else a hint.
fn notes(form: &Form) -> AnyView {
    let (class, text) = match &form.error {
        Some(error) => ("u-bad", error.clone()),
        None if form.notes.is_empty() => (
            "sub",
            String::from(
                "The form starts from the current scenario. Dependent settings adjust automatically.",
            ),
        ),
        None => ("adjusted", form.notes.join(" ")),
    };
    view! { <p class=class>{text}</p> }.into_any()
}

fn focus_first_error() {
    let field = document().query_selector(".builder [aria-invalid=true]");
    if let Ok(Some(field)) = field {
        // It fails only for an element that cannot have the focus.
        let _ = field.unchecked_ref::<HtmlElement>().focus();
    }
}

fn fieldset(state: LabState, entries: Entries, group: &'static str) -> AnyView {
    let fields = state.form.read_untracked().fields.clone();
    let members = fields
        .iter()
        .enumerate()
        .filter(|(_, field)| field.group == group);
    let rows = members.map(|(index, field)| row(state, entries, "builder", index, field));
    view! {
        <fieldset>
            <legend>{group}</legend>
            {rows.collect_view()}
        </fieldset>
    }
    .into_any()
}

/// Draws one field. The row is built once from `initial` and then updated in place, so the input keeps the focus and
/// the caret. `form` keeps the IDs of two forms apart.
fn row(state: LabState, entries: Entries, form: &str, index: usize, initial: &Field) -> AnyView {
    let Field { label, unit, .. } = *initial;
    let field = Memo::new(move |_| state.form.read().fields[index].clone());
    let text = Memo::new(move |_| {
        let entries = entries.read();
        let entry = entries.iter().find(|(key, _)| *key == label);
        entry.map_or_else(|| field.read().text.clone(), |(_, text)| text.clone())
    });
    let store_entry = move |event: web_sys::Event| {
        entries.update(|entries| {
            entries.retain(|(key, _)| *key != label);
            entries.push((label, event_target_value(&event)));
        });
    };
    let error_id = format!("{form}-error-{index}");
    let control = if initial.choices.is_empty() {
        view! {
            <input
                class="input num"
                inputmode="decimal"
                autocomplete="off"
                aria-invalid=move || field.read().error.is_some().to_string()
                aria-describedby=error_id.clone()
                prop:value=text
                on:input=store_entry
            />
            <span class="unit">{unit}</span>
        }
        .into_any()
    } else {
        let choices = Memo::new(move |_| field.read().choices.clone());
        let option = move |choice: &'static str| {
            view! { <option prop:selected=move || text.get() == choice>{choice}</option> }
        };
        let options = move || choices.get().into_iter().map(option).collect_view();
        view! { <select class="select" on:change=store_entry>{options}</select> }.into_any()
    };
    view! {
        <label class:adjusted=move || field.read().is_adjusted hidden=move || field.read().is_hidden>
            <span>{label}</span>
            {control}
        </label>
        <p class="u-bad" id=error_id>{move || field.read().error.clone()}</p>
    }
    .into_any()
}
