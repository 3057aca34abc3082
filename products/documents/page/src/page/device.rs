//! One device: its switch, its text and its rows.

use leptos::html::{Div, Input, Textarea};
use leptos::prelude::*;
use web_sys::{KeyboardEvent, SubmitEvent};

use super::client::{State, act, edit, with_field};
use super::{COLOURS, button, colour, item, keyed, label_if, text};
use crate::protocol::{Action, Control, DEVICES, Device, Edit, Row, Screen};

pub(super) fn view(state: State, device: Device) -> AnyView {
    let screen = Memo::new(move |_| state.view.read().screens[device].clone());
    let name = DEVICES[device];
    let is_loading = move || *screen.read() == Screen::default();
    let class = text(move || {
        let offline = label_if(!screen.read().is_online && !is_loading(), " offline");
        format!(
            "device {} {}{offline}",
            name.to_ascii_lowercase(),
            COLOURS[device]
        )
    });
    let status = text(move || {
        if is_loading() {
            "Loading…"
        } else if screen.read().is_online {
            "Online"
        } else {
            "Offline"
        }
        .into()
    });
    let back = text(move || label_if(screen.read().can_leave, "Back"));
    view! {
        <section class=class aria-label=name>
            <header>
                <span class="initial" aria-hidden="true">{&name[..1]}</span>
                <h2>{name}</h2>
                <label class="switch">
                    <span>{status}</span>
                    <input
                        type="checkbox"
                        role="switch"
                        aria-label=format!("{name} is online")
                        prop:checked=move || screen.read().is_online
                        on:change=move |event| act(Action::Connect(device, event_target_checked(&event)))
                    />
                </label>
            </header>
            <div class="screen">
                <header>
                    {button("btn small", back, Box::new(|| act(Action::Leave)))}
                    <h3>{text(move || screen.read().title.clone())}</h3>
                    <button
                        class="btn ghost icon undo"
                        type="button"
                        title="Undo"
                        aria-label=format!("Undo on {name}")
                        aria-disabled=text(move || (!screen.read().can_undo).to_string())
                        on:click=move |_| edit(device, Edit::Undo)
                    ></button>
                </header>
                {note(screen, device)}
                {list(screen, device)}
            </div>
        </section>
    }
    .into_any()
}

/// A transparent text field above a copy of its text, which shows who typed what.
fn note(screen: Memo<Screen>, device: Device) -> AnyView {
    let (field, marks) = (NodeRef::<Textarea>::new(), NodeRef::<Div>::new());
    field.on_load(move |element| with_field(device, &|it| it.element = Some(element.clone())));
    let runs = move || {
        let runs = screen.read().text.clone().unwrap_or_default().into_iter();
        runs.map(|run| view! { <span class=colour(run.writer)>{run.text}</span> })
            .collect::<Vec<_>>()
    };
    let follow_scroll = move |_| {
        if let (Some(field), Some(marks)) = (field.get_untracked(), marks.get_untracked()) {
            marks.set_scroll_top(field.scroll_top());
        }
    };
    // The browser's own undo knows nothing of other devices' edits.
    let undo = move |event: KeyboardEvent| {
        let edit_of_key = match event.key().to_ascii_lowercase().as_str() {
            "z" if !event.shift_key() => Edit::Undo,
            "z" | "y" => Edit::Redo,
            _ => return,
        };
        if (event.ctrl_key() || event.meta_key()) && !event.alt_key() && !event.is_composing() {
            event.prevent_default();
            edit(device, edit_of_key);
        }
    };
    let compose = move |_| {
        with_field(device, &|it| it.is_composing = true);
        // This step gives an untouched page a value, without which a reload would play the script and drop the word.
        act(Action::Deliver);
    };
    view! {
        <div class="note" hidden=move || screen.read().text.is_none()>
            <div aria-hidden="true" node_ref=marks>{runs}</div>
            <textarea
                node_ref=field
                aria-label=format!("Text on {}", DEVICES[device])
                spellcheck="false"
                on:input=move |_| with_field(device, &|_| ())
                on:compositionstart=compose
                on:compositionend=move |_| with_field(device, &|it| it.is_composing = false)
                on:keydown=undo
                on:scroll=follow_scroll
            ></textarea>
        </div>
    }
    .into_any()
}

fn list(screen: Memo<Screen>, device: Device) -> AnyView {
    let input = NodeRef::<Input>::new();
    let placeholder = text(move || screen.read().add.clone());
    let add = move |event: SubmitEvent| {
        event.prevent_default();
        if let Some(input) = input
            .get_untracked()
            .filter(|it| !it.value().trim().is_empty())
        {
            edit(device, Edit::Add(input.value().trim().to_owned()));
            input.set_value("");
        }
    };
    let pager = |side: usize, label: &'static str| {
        let turn =
            move || screen.read_untracked().pages[side].map_or((), |it| act(Action::Page(it)));
        let label = text(move || label_if(screen.read().pages[side].is_some(), label));
        button("btn small", label, Box::new(turn))
    };
    let entry = move |it: Row| {
        item([it.id, it.control as usize], move || {
            row(screen, device, &it)
        })
    };
    let rows = move || screen.read().rows.iter().cloned().map(entry).collect();
    view! {
        <div class="list">
            <ul>
                {keyed(Box::new(rows))}
            </ul>
            <form hidden=move || placeholder.read().is_empty() on:submit=add>
                <input node_ref=input placeholder=placeholder aria-label=placeholder enterkeyhint="done" />
            </form>
            <p class="sub part">
                {text(move || screen.read().part.clone())} {pager(0, "Previous")} {pager(1, "Next")}
            </p>
        </div>
    }
    .into_any()
}

fn row(screen: Memo<Screen>, device: Device, first: &Row) -> AnyView {
    let (id, control) = (first.id, first.control);
    let read = move |part: fn(&Row) -> String| {
        text(move || {
            screen
                .read()
                .rows
                .iter()
                .find(|row| row.id == id)
                .map_or_default(part)
        })
    };
    let (label, value) = (read(|row| row.label.clone()), read(|row| row.value.clone()));
    let action = |on_click| {
        (
            view! { <span>{label}</span> },
            button("btn small", value, on_click),
        )
            .into_any()
    };
    let contents = match control {
        Control::Checkbox => view! {
            <label>
                <input
                    type="checkbox"
                    prop:checked=move || !value.read().is_empty()
                    on:change=move |event| edit(device, Edit::Check(id, event_target_checked(&event)))
                />
                <span>{label}</span>
            </label>
        }
        .into_any(),
        Control::Json => json_field(device, id, label, value),
        Control::Counter => action(Box::new(move || edit(device, Edit::Increment(id)))),
        Control::Container => action(Box::new(move || act(Action::Enter(id)))),
        Control::ReadOnly => view! { <span>{label}</span><span class="sub">{value}</span> }.into_any(),
    };
    view! {
        <li class=read(|row| colour(row.writer).to_owned())>
            {contents}
            <button
                class="btn ghost icon small remove"
                type="button"
                aria-label=read(|row| format!("Delete {}", row.label))
                on:click=move |_| edit(device, Edit::Remove(id))
            ></button>
        </li>
    }
    .into_any()
}

/// A value as JSON. An update from another device does not replace what the visitor is typing.
fn json_field(device: Device, id: usize, label: Memo<String>, value: Memo<String>) -> AnyView {
    let (field, is_typing) = (NodeRef::<Input>::new(), StoredValue::new(false));
    let change = move |event| {
        is_typing.set_value(false);
        edit(device, Edit::Set(id, event_target_value(&event)));
    };
    // Leaving the field without a change shows an update that was held back.
    let leave = move |_| {
        if let (Some(true), Some(field)) = (
            is_typing.try_get_value(),
            field.try_get_untracked().flatten(),
        ) {
            is_typing.set_value(false);
            field.set_value(&value.get_untracked());
        }
    };
    let shown = move || {
        let draft = field.get_untracked().filter(|_| is_typing.get_value());
        let value = value.get();
        draft.map_or(value, |it| it.value())
    };
    view! {
        <label>
            <span>{label}</span>
            <input class="json" node_ref=field prop:value=shown
                on:input=move |_| is_typing.set_value(true) on:change=change on:blur=leave />
        </label>
    }
    .into_any()
}
