//! The dialog "Describe your cluster", and its summary among the settings. The engine checks what is typed.

use leptos::html::Dialog;
use leptos::prelude::*;
use quorate_engine::measure::protocol::form::{Describe, Form, Input};
use quorate_sim::measure::Field;
use web_sys::{Event, SubmitEvent};

use super::focus;
use super::state::MeasureState;
use crate::shared::icon::{Icon, IconName};

const ADD_REGION: &str = "add-region";

/// The described settings that the question uses, and the button that opens the dialog.
pub(super) fn summary(state: MeasureState) -> AnyView {
    let lines = state.part(|view| view.summary.clone().unwrap_or_default());
    let is_described = state.part(|view| view.summary.is_some());
    let line = |(label, value)| view! { <div><dt>{label}</dt><dd>{value}</dd></div> };
    view! {
        <dl class="summary">{move || lines.get().into_iter().map(line).collect_view()}</dl>
        <button class="btn describe" type="button" on:click=move |_| state.describe(Describe::Open)>
            {move || if is_described.get() { "Edit your cluster…" } else { "Describe your cluster…" }}
        </button>
    }
    .into_any()
}

pub(super) fn dialog(state: MeasureState) -> AnyView {
    let is_open = state.part(|view| view.form.is_some());
    let form = state.part(|view| view.form.clone().unwrap_or_default());
    let problems = Memo::new(move |_| form.read().problems.clone());
    let node = NodeRef::<Dialog>::new();
    Effect::new(move |_| match (is_open.get(), node.get()) {
        // `show_modal` fails only for a dialog that is not in the document.
        (true, Some(dialog)) => _ = dialog.show_modal(),
        (false, Some(dialog)) => dialog.close(),
        (_, None) => {}
    });
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        state.describe(Describe::Submit);
    };
    let close = move || state.describe(Describe::Close);
    let callout = |text| view! { <div class="callout bad"><p>{text}</p></div> };
    view! {
        <dialog class="description" node_ref=node aria-labelledby="description-title" on:close=move |_: Event| close()>
            <form on:submit=submit>
                <header>
                    <h2 id="description-title">"Describe your cluster"</h2>
                    <button class="btn ghost icon small" type="button" aria-label="Close" on:click=move |_| close()>
                        <Icon name=IconName::Cross />
                    </button>
                </header>
                <div class="fields">{regions(state, form)}{settings(state, form)}</div>
                <footer>
                    <div role="alert">{move || problems.get().into_iter().map(callout).collect_view()}</div>
                    <button class="btn primary" type="submit">"Measure"</button>
                </footer>
            </form>
        </dialog>
    }
    .into_any()
}

/// The table of regions. Each row has the ping times to the regions above it.
fn regions(state: MeasureState, form: Memo<Form>) -> AnyView {
    let count = Memo::new(move |_| form.read().regions.len());
    let column = move |region| {
        let name = input(form, Field::Name(region), |input| input.text.clone());
        view! { <th scope="col">"Ping to "{name}</th> }
    };
    view! {
        <p class="sub">"A ping time is the round trip between two regions, as " <code>"ping"</code> " prints it."</p>
        <div class="scroll-x">
            <table class="regions">
                <thead>
                    <tr>
                        <th scope="col">"Region"</th>
                        <th scope="col">"Voters"</th>
                        {move || (0..count.get().saturating_sub(1)).map(column).collect_view()}
                    </tr>
                </thead>
                <tbody>{move || (0..count.get()).map(|index| region(state, form, index)).collect_view()}</tbody>
            </table>
        </div>
        <button class="btn small" id=ADD_REGION type="button" on:click=move |_| state.describe(Describe::AddRegion)>
            "Add a region"
        </button>
    }
    .into_any()
}

fn region(state: MeasureState, form: Memo<Form>, index: usize) -> AnyView {
    let count = form.read_untracked().regions.len();
    let name = input(form, Field::Name(index), |input| input.text.clone());
    let ping = |other| {
        let field = (other < index).then(|| text_field(state, form, Field::Ping(other, index)));
        view! { <td>{field}</td> }
    };
    let remove = move |_| {
        state.describe(Describe::RemoveRegion(index));
        // The button is about to disappear.
        focus(ADD_REGION);
    };
    view! {
        <tr>
            <td>
                <div>
                    <button
                        class="btn ghost icon small"
                        type="button"
                        aria-label=move || format!("Remove {}", name.read())
                        disabled=count == 1
                        on:click=remove
                    >
                        <Icon name=IconName::Cross />
                    </button>
                    {text_field(state, form, Field::Name(index))}
                </div>
            </td>
            <td>{text_field(state, form, Field::Voters(index))}</td>
            {(0..count.saturating_sub(1)).map(ping).collect_view()}
        </tr>
    }
    .into_any()
}

/// The fields below the table. The choice of a fault adds and removes some, and the others keep their focus.
fn settings(state: MeasureState, form: Memo<Form>) -> AnyView {
    let setting = move |Input { field, options, .. }| {
        let control = if options.is_empty() {
            text_field(state, form, field)
        } else {
            menu(state, form, field)
        };
        view! { <label><span>{input(form, field, |input| input.label.clone())}</span>{control}</label> }
    };
    view! {
        <div class="others">
            <For each=move || form.get().settings key=|input| input.label.clone() children=setting />
            <p class="sub">
                "Elections and Tombstones use the fault. For Tombstones, it ends after the length of the absence."
            </p>
        </div>
    }
    .into_any()
}

/// A part of a field, which notifies only when that part changes. So a reply never overwrites what is being typed.
fn input<T: Default + PartialEq + Send + Sync + 'static>(
    form: Memo<Form>,
    field: Field,
    get: fn(&Input) -> T,
) -> Memo<T> {
    Memo::new(move |_| form.read().input(field).map_or_default(get))
}

fn text_field(state: MeasureState, form: Memo<Form>, field: Field) -> AnyView {
    let is_invalid = input(form, field, |input| input.is_invalid);
    view! {
        <input
            class="input"
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            aria-label=input(form, field, |input| input.label.clone())
            aria-invalid=move || is_invalid.get().to_string()
            prop:value=input(form, field, |input| input.text.clone())
            on:change=move |event| set(state, field, &event)
        />
    }
    .into_any()
}

fn menu(state: MeasureState, form: Memo<Form>, field: Field) -> AnyView {
    let content = input(form, field, |input| {
        (input.options.clone(), input.text.clone())
    });
    let options = move || {
        let (options, chosen) = content.get();
        let option = |(value, label): (String, String)| {
            let is_chosen = value == chosen;
            view! { <option value=value prop:selected=is_chosen>{label}</option> }
        };
        options.into_iter().map(option).collect_view()
    };
    view! {
        <select
            class="select"
            aria-label=input(form, field, |input| input.label.clone())
            on:change=move |event| set(state, field, &event)
        >
            {options}
        </select>
    }
    .into_any()
}

fn set(state: MeasureState, field: Field, event: &Event) {
    let text = event_target_value(event);
    state.describe(Describe::Set { field, text });
}
