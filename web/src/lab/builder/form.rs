//! The settings form: one generic row for each field that the engine describes.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::builder::{Field, Form, Intent, Submission};

/// What the user has typed, by label.
type Entries = RwSignal<Vec<(&'static str, String)>>;

/// Everything below the dialog's title.
pub(super) fn content() -> AnyView {
    let state = expect_context::<LabState>();
    let entries = Entries::default();
    let submit = move |intent| {
        let entries = entries.get_untracked();
        state.ask(&Request::Build(Submission { entries, intent }));
    };
    // The entries apply to one scenario. Another run starts with a clean form.
    Effect::new(move |before: Option<u32>| {
        let run = state.run_epoch.get();
        if before.is_some_and(|before| before != run) {
            entries.set(Vec::new());
        }
        run
    });
    Effect::new(move |_| {
        entries.track();
        if state.is_building.get() {
            submit(Intent::Review);
        }
    });
    Effect::new(move |_| {
        let form = state.form.get();
        match (form.intent, &form.error) {
            (Intent::Review, _) => {}
            (_, Some(_)) => request_animation_frame(focus_first_error),
            (Intent::Run, None) => state.is_building.set(false),
        }
    });

    let groups = Memo::new(move |_| {
        let mut groups: Vec<_> = state.form.read().fields.iter().map(|it| it.group).collect();
        groups.dedup();
        groups
    });
    let fieldsets = move || {
        let groups = groups.get().into_iter();
        groups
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
    let members = fields.iter().enumerate().filter(|it| it.1.group == group);
    let rows = members.map(|(index, field)| row(state, entries, index, field));
    view! {
        <fieldset>
            <legend>{group}</legend>
            {rows.collect_view()}
        </fieldset>
    }
    .into_any()
}

/// The row is built once and then updated in place, so the field keeps the focus and the caret.
fn row(state: LabState, entries: Entries, index: usize, first: &Field) -> AnyView {
    let Field { label, unit, .. } = *first;
    let field = Memo::new(move |_| state.form.read().fields[index].clone());
    let text = Memo::new(move |_| {
        let entries = entries.read();
        let entry = entries.iter().find(|entry| entry.0 == label);
        entry.map_or_else(|| field.read().text.clone(), |entry| entry.1.clone())
    });
    let enter = move |event: web_sys::Event| {
        entries.update(|entries| {
            entries.retain(|entry| entry.0 != label);
            entries.push((label, event_target_value(&event)));
        });
    };
    let error_id = format!("builder-error-{index}");
    let control = if first.choices.is_empty() {
        view! {
            <input
                class="input num"
                inputmode="decimal"
                autocomplete="off"
                aria-invalid=move || field.read().error.is_some().to_string()
                aria-describedby=error_id.clone()
                prop:value=text
                on:input=enter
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
        view! { <select class="select" on:change=enter>{options}</select> }.into_any()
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
