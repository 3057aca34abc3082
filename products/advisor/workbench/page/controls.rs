//! Buttons, fields and labels that several cards use.

use leptos::html::Input;
use leptos::prelude::*;
use quorate_advisor::study::Basis;
use quorate_web::shared::icon::{Icon, IconName};
use quorate_web::shared::number_field;

use super::state::State;
use crate::parameters::Scale;
use crate::protocol::Fact;
use crate::settings::{Entry, Settings};

/// The largest number that a field accepts.
const MAX_INPUT: f64 = 1e12;

pub fn button(icon: IconName, label: &str, action: impl Fn() + Send + Sync + 'static) -> AnyView {
    any_button(Some(icon), label.into(), Box::new(action))
}

pub fn text_button(label: &str, action: impl Fn() + Send + Sync + 'static) -> AnyView {
    any_button(None, label.into(), Box::new(action))
}

/// Not generic, so that its view is compiled once.
fn any_button(
    icon: Option<IconName>,
    label: String,
    action: Box<dyn Fn() + Send + Sync>,
) -> AnyView {
    let icon = icon.map(|name| view! { <Icon name /> });
    view! { <button class="btn small" type="button" on:click=move |_| action()>{icon}{label}</button> }.into_any()
}

pub fn icon_button(name: IconName, label: &'static str, action: impl Fn() + 'static) -> AnyView {
    view! {
        <button class="btn small icon" type="button" aria-label=label title=label on:click=move |_| action()>
            <Icon name />
        </button>
    }
    .into_any()
}

/// A labelled number with a slider.
pub fn slider(label: &str, scale: Scale, value: Memo<f64>, set: Callback<f64>) -> AnyView {
    let filled = move || {
        format!(
            "--p:{}%",
            (value.get() - scale.min) / (scale.max - scale.min) * 100.0
        )
    };
    view! {
        <div class="slider">
            {number(label, scale.unit, value, set)}
            <input
                class="range"
                type="range"
                aria-label=label.to_owned()
                min=scale.min.to_string()
                max=scale.max.to_string()
                step=scale.step.to_string()
                style=filled
                prop:value=move || value.get().max(scale.min)
                on:input:target=move |event| set.run(event.target().value_as_number())
            />
        </div>
    }
    .into_any()
}

/// A labelled number. After an edit it shows the value that took effect. It is blank while the value is NaN.
pub fn number(label: &str, unit: &'static str, value: Memo<f64>, set: Callback<f64>) -> AnyView {
    // A result that arrives while the user types must not replace the digits.
    let draft = RwSignal::new(false);
    let element = NodeRef::<Input>::new();
    Effect::new(move || {
        if let (Some(input), value, false) = (element.get(), value.get(), draft.get()) {
            if value.is_nan() {
                input.set_value("");
            } else {
                input.set_value(&value.to_string());
            }
        }
    });
    // Returns the field if its text was refused. That text stays, so that the user can correct it.
    let commit = move || {
        // A browser fires `change` when it removes an edited field, which its own edit can have caused.
        let input = element.try_get_untracked().flatten()?;
        if !input.value().trim().is_empty() {
            let Some(typed) = number_field::read(&input, MAX_INPUT) else {
                return Some(input);
            };
            set.run(typed);
        }
        draft.set(false);
        None
    };
    let submit = move || {
        if let Some(refused) = commit() {
            refused.report_validity();
        }
    };
    // A reload fires no `change`, and neither does a field that ends with the digits that it had. The user may still
    // want to confirm the value that the page assumed.
    let leave = move || {
        if draft.try_get_untracked() == Some(true) {
            commit();
        }
    };
    let confirm = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Enter" {
            submit();
        }
    };
    let on_leave = window_event_listener(leptos::ev::pagehide, move |_| leave());
    on_cleanup(move || on_leave.remove());
    view! {
        <label class="number">
            <span>{label.to_owned()}</span>
            <input class="input num" inputmode="decimal" autocomplete="off" node_ref=element
                on:input:target=move |event| {
                    event.target().set_custom_validity("");
                    draft.set(true);
                }
                on:change=move |_| submit()
                on:keydown=confirm on:blur=move |_| leave() />
            <span class="sub">{unit}</span>
        </label>
    }
    .into_any()
}

/// A labelled menu. Each option is a value and its text.
pub fn select(
    label: &'static str,
    options: Memo<Vec<(String, String)>>,
    value: Signal<String>,
    set: Callback<String>,
) -> AnyView {
    let option = move |(own, text): (String, String)| {
        let key = own.clone();
        view! { <option value=key prop:selected=move || value.get() == own>{text}</option> }
    };
    view! {
        <label class="field">
            <span>{label}</span>
            <select class="select small" on:change:target=move |event| set.run(event.target().value())>
                <For each=move || options.get() key=Clone::clone children=option />
            </select>
        </label>
    }
    .into_any()
}

/// A menu of the enabled policies.
pub fn policy_menu(
    state: State,
    label: &'static str,
    get: fn(&Settings) -> &String,
    set: fn(&mut Settings, &str),
) -> AnyView {
    let option = |entry: &Entry| {
        // Two namespaces can have autoscalers of the same name.
        let namespace = entry.title.as_ref().and_then(|title| title.split_once('/'));
        let text = namespace.map_or_else(
            || entry.name.clone(),
            |(namespace, _)| format!("{} ({namespace})", entry.name),
        );
        (entry.name.clone(), text)
    };
    let names = state.setting(move |settings| settings.enabled().map(option).collect());
    let value = state.setting(move |it| get(it).clone());
    select(
        label,
        names,
        value.into(),
        Callback::new(move |name: String| state.edit(|it| set(it, &name))),
    )
}

/// A menu for the policy that is inspected, swept and exported.
pub fn selection_menu(state: State, label: &'static str) -> AnyView {
    policy_menu(
        state,
        label,
        |it| &it.selected,
        |it, name| it.selected = name.into(),
    )
}

/// A view that is rendered again whenever a signal that it reads changes. Not generic, so that it is compiled once.
pub fn live(render: Box<dyn Fn() -> Option<AnyView> + Send + Sync>) -> AnyView {
    (move || render()).into_any()
}

/// A table with a heading for each column and each row.
pub fn table(label: &'static str, titles: &[&str], rows: Vec<AnyView>) -> AnyView {
    let titles = titles
        .iter()
        .map(|&title| view! { <th scope="col">{title.to_owned()}</th> });
    view! {
        <div class="scroll-x" tabindex="0" role="group" aria-label=label>
            <table class="table">
                <thead><tr>{titles.collect_view()}</tr></thead>
                <tbody>{rows}</tbody>
            </table>
        </div>
    }
    .into_any()
}

/// A row of a [`table`]: its heading, its numbers and perhaps one more cell.
pub fn row(
    class: &'static str,
    heading: AnyView,
    numbers: &[String],
    last: Option<AnyView>,
) -> AnyView {
    let numbers = numbers
        .iter()
        .map(|cell| view! { <td class="mono">{cell.clone()}</td> });
    let last = last.map(|cell| view! { <td class="last">{cell}</td> });
    view! { <tr class=class><th scope="row">{heading}</th>{numbers.collect_view()}{last}</tr> }
        .into_any()
}

/// An assumption, after a badge that says where it comes from.
pub fn fact(Fact { basis, text }: &Fact) -> AnyView {
    match basis {
        Basis::Given => marked("badge", "given", text),
        Basis::Derived => marked("badge ok", "derived", text),
        _ => marked("badge warn", "assumed", text),
    }
}

pub fn marked(class: &'static str, badge: &'static str, text: &str) -> AnyView {
    view! { <p class="fact"><span class=class>{badge}</span>" "{text.to_owned()}</p> }.into_any()
}

/// A policy's name, after a sample of its line.
pub fn policy_name(state: State, name: &str) -> AnyView {
    let key = name.to_owned();
    view! {
        <span class="name">
            <svg viewBox="0 0 24 8" aria-hidden="true"><path class=move || state.style(&key) d="M0 4H24" /></svg>
            <b>{name.to_owned()}</b>
        </span>
    }
    .into_any()
}

/// Text in which backticks enclose code.
pub fn with_code(text: &str) -> AnyView {
    let parts = text
        .split('`')
        .map(str::to_owned)
        .enumerate()
        .map(|(index, part)| match index % 2 {
            0 => part.into_any(),
            _ => view! { <code>{part}</code> }.into_any(),
        });
    parts.collect_view().into_any()
}

pub fn notes(notes: &[String]) -> AnyView {
    let items = notes
        .iter()
        .map(|note| view! { <li>{with_code(note)}</li> })
        .collect_view();
    view! { <ul class="notes" hidden=notes.is_empty()>{items}</ul> }.into_any()
}

/// A label on an axis, at a position from 0 to 1 from the given edge.
pub fn mark(edge: &str, position: f64, label: String) -> AnyView {
    view! { <span style=format!("{edge}:{}%", position * 100.0)>{label}</span> }.into_any()
}
