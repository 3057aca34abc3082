//! The column beside the chart: what is compared, on which cluster, and how often.

use leptos::prelude::*;
use quorate_engine::measure::protocol::{Edit, MenuKind};
use quorate_sim::Scenario;
use wasm_bindgen::JsCast as _;
use web_sys::{Event, HtmlElement, HtmlInputElement, HtmlSelectElement};

use super::state::MeasureState;
use super::{alert, description, exports, focus};

const FILE_INPUT: &str = "scenario-file";
const NEW_VALUE: &str = "new-value";
const SUGGESTIONS: &str = "suggestions";

pub(super) fn view(state: MeasureState) -> AnyView {
    let problem = state.part(|view| view.problem.clone());
    view! {
        <section class="settings" aria-label="Settings">
            <h2>"Compare"</h2>
            {menu(state, MenuKind::Setting, "Setting to compare")}
            {values(state)}
            {held(state)}
            {menu(state, MenuKind::Hold, "Set another setting")}
            {alert(problem)}
            <h2>"Cluster"</h2>
            {menu(state, MenuKind::Cluster, "Cluster")}
            {menu(state, MenuKind::Loss, "Lost messages")}
            {menu(state, MenuKind::Failure, "Leader’s failure")}
            {menu(state, MenuKind::Metrics, "Metrics")}
            {description::summary(state)}
            <h2>"Runs"</h2>
            {menu(state, MenuKind::Runs, "Runs")}
            <p class="sub">{state.text(|view| view.note.clone())}</p>
            {exports::view(state)}
            <input
                id=FILE_INPUT
                type="file"
                accept=".json,application/json"
                aria-label="Scenario file"
                hidden
                on:change=move |event| read_file(state, &event_target(&event))
            />
        </section>
    }
    .into_any()
}

/// A drop-down. The last option of the cluster's menu opens the file dialog.
fn menu(state: MeasureState, kind: MenuKind, label: &'static str) -> AnyView {
    let menu = Memo::new(move |_| {
        state
            .view
            .read()
            .menus
            .iter()
            .find(|menu| menu.kind == kind)
            .cloned()
    });
    let options = move || {
        let menu = menu.get()?;
        let option =
            |(index, text)| view! { <option prop:selected=index == menu.chosen>{text}</option> };
        Some(
            menu.options
                .into_iter()
                .enumerate()
                .map(option)
                .collect_view(),
        )
    };
    let on_change = move |event: Event| {
        let select = event_target::<HtmlSelectElement>(&event);
        let (Ok(option), Some(shown)) = (usize::try_from(select.selected_index()), menu.get())
        else {
            return;
        };
        // The engine may refuse the option, so the menu shows it only once the view does.
        select.set_selected_index(i32::try_from(shown.chosen).unwrap_or_default());
        if kind != MenuKind::Cluster || option + 1 < shown.options.len() {
            state.edit(Edit::Choose { menu: kind, option });
        } else if let Some(input) = document().get_element_by_id(FILE_INPUT) {
            input.unchecked_into::<HtmlElement>().click();
        }
    };
    view! {
        <select class="select" aria-label=label hidden=move || menu.read().is_none() on:change=on_change>
            {options}
        </select>
    }
    .into_any()
}

fn read_file(state: MeasureState, input: &HtmlInputElement) {
    let Some(file) = input.files().and_then(|files| files.get(0)) else {
        return;
    };
    // The input is cleared, so that choosing the same file again fires `change`.
    input.set_value("");
    // One byte past the limit is enough for the engine to refuse a file.
    let end = i32::try_from(Scenario::MAX_BYTES + 1).unwrap_or(i32::MAX);
    let Ok(start) = file.slice_with_i32_and_i32(0, end) else {
        return;
    };
    js_sys::futures::spawn_local(async move {
        let text = js_sys::futures::JsFuture::from(start.text()).await;
        // The engine refuses an unreadable file as an empty one.
        let text = text
            .ok()
            .and_then(|text| text.as_string())
            .unwrap_or_default();
        state.edit(Edit::UseFile {
            name: file.name(),
            text,
        });
    });
}

/// The values as chips, and the field that adds one.
fn values(state: MeasureState) -> AnyView {
    let can_add = state.part(|view| view.can_add);
    let suggestions = state.part(|view| view.suggestions.clone());
    let options = move || {
        let option = |text| view! { <option value=text></option> };
        suggestions.get().into_iter().map(option).collect_view()
    };
    // A refused value stays in the field, so that the visitor can correct it.
    let field = NodeRef::<leptos::html::Input>::new();
    let row_count = state.part(|view| view.rows.len());
    Effect::new(move |_| {
        row_count.track();
        if let Some(field) = field.get_untracked() {
            field.set_value("");
        }
    });
    let add = move |event: Event| {
        let (row, text) = (usize::MAX, event_target_value(&event));
        if !text.trim().is_empty() {
            state.edit(Edit::SetValue { row, text });
        }
    };
    view! {
        <div class="chips">
            {state.each_row(chip)}
            <input
                class="chip"
                id=NEW_VALUE
                list=SUGGESTIONS
                placeholder="Add a value"
                aria-label="Add a value"
                autocomplete="off"
                hidden=move || !can_add.get()
                node_ref=field
                on:change=add
            />
            <datalist id=SUGGESTIONS>{options}</datalist>
        </div>
    }
    .into_any()
}

fn chip(state: MeasureState, index: usize) -> AnyView {
    let row = state.row(index);
    let label = Memo::new(move |_| row.read().label.clone());
    let is_last = state.part(|view| view.rows.len() == 1);
    let remove = move |_| {
        state.edit(Edit::RemoveValue(index));
        // The button is about to disappear.
        focus(NEW_VALUE);
    };
    let on_change = move |event| {
        let text = take_typed(&event, &label.read());
        state.edit(Edit::SetValue { row: index, text });
    };
    view! {
        <span class="chip">
            <label data-text=label>
                <input
                    size="1"
                    aria-label=format!("Value {}", index + 1)
                    autocomplete="off"
                    prop:value=label
                    on:change=on_change
                />
            </label>
            <button type="button" aria-label=move || format!("Remove {}", label.read()) hidden=is_last on:click=remove>
                "×"
            </button>
        </span>
    }
    .into_any()
}

/// The other settings to which the visitor has given one value for all rows.
fn held(state: MeasureState) -> AnyView {
    let count = state.part(|view| view.held.len());
    let setting = move |index: usize| {
        let held = Memo::new(move |_| {
            state
                .view
                .read()
                .held
                .get(index)
                .cloned()
                .unwrap_or_default()
        });
        let (title, value) = (move || held.get().0, move || held.get().1);
        let on_change = move |event| {
            let text = take_typed(&event, &value());
            state.edit(Edit::SetHeld { index, text });
        };
        let remove = move |_| {
            state.edit(Edit::RemoveHeld(index));
            // The button is about to disappear.
            focus(NEW_VALUE);
        };
        view! {
            <div>
                <label>{title}<input class="input" autocomplete="off" prop:value=value on:change=on_change /></label>
                <button
                    class="btn ghost icon small"
                    type="button"
                    aria-label=move || format!("Reset {}", title())
                    on:click=remove
                >
                    "×"
                </button>
            </div>
        }
    };
    view! { <div class="held">{move || (0..count.get()).map(setting).collect_view()}</div> }
        .into_any()
}

/// Returns what was typed. The engine may refuse it, so the field returns to `shown` until the view changes.
fn take_typed(event: &Event, shown: &str) -> String {
    let input = event_target::<HtmlInputElement>(event);
    let text = input.value();
    input.set_value(shown);
    text
}
