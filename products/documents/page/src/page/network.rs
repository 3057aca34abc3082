//! The wires between the devices, the messages on them, and what their arrival did.

use leptos::prelude::*;

use super::client::{State, act};
use super::{COLOURS, button, item, keyed, label_if, sentence, start_over, text};
use crate::protocol::{Action, DEVICES, Device, MOST_CONFLICTS, Message};

/// The device that the main button disconnects.
const TABLET: Device = 2;

pub(super) fn view(state: State) -> AnyView {
    let offline = move || {
        state
            .view
            .read()
            .screens
            .iter()
            .position(|it| !it.is_online)
    };
    let next = text(move || match offline() {
        _ if state.view.read().epoch == 0 => String::new(),
        Some(device) => format!("Reconnect {}", DEVICES[device]),
        None => format!("Disconnect {}", DEVICES[TABLET]),
    });
    let toggle = move || {
        let offline = untrack(offline);
        act(Action::Connect(
            offline.unwrap_or(TABLET),
            offline.is_some(),
        ));
    };
    let notice = move |index: usize| state.view.read().notices.get(index).cloned();
    let paragraph = |index| view! { <p>{sentence(move || notice(index).unwrap_or_default())}</p> };
    let entry = |it: Message| item([it.id, 0], move || message(it));
    // `devices.css` moves notices that are too long for a phone's fixed bar into the page, where a button leads.
    let hint_class = text(move || match &state.view.read().notices[..] {
        [_, _, ..] => "hint several".into(),
        [only] if !only.rest.is_empty() => "hint explained".into(),
        _ => "hint".into(),
    });
    let show_merge = || {
        if let Some(merge) = document().get_element_by_id("merge") {
            merge.scroll_into_view();
        }
    };
    view! {
        <div class="network" aria-hidden="true">
            {(0..3).map(|device| wire(state, device)).collect::<Vec<_>>()}
            {keyed(Box::new(move || state.view.read().messages.iter().cloned().map(entry).collect()))}
        </div>
        <div class=hint_class>
            <div id="merge" role="status">{(0..MOST_CONFLICTS).map(paragraph).collect::<Vec<_>>()}</div>
            <p class="next">
                <span>{text(move || state.view.read().status.clone())}</span>
                {button("btn to-merge", text(|| "Last merge".into()), Box::new(show_merge))}
                {button("btn", next, Box::new(toggle))}
                {button("btn", text(|| "Start over".into()), Box::new(start_over))}
            </p>
        </div>
    }
    .into_any()
}

fn wire(state: State, device: Device) -> AnyView {
    let class = text(move || {
        let cut = label_if(!state.view.read().screens[device].is_online, " cut");
        format!("wire at{device}{cut}")
    });
    let is_hidden = move || !state.view.read().screens[device].is_waiting;
    view! {
        <div class=class>
            <span class="held" hidden=is_hidden>{format!("Updates wait for {}", DEVICES[device])}</span>
        </div>
    }
    .into_any()
}

fn message(message: Message) -> AnyView {
    let class = format!(
        "message {} from{} to{}",
        COLOURS[message.from], message.from, message.to
    );
    view! {
        <div class=class>
            <s>{message.deleted}</s>
            <span>{message.label}</span>
            <small>{format!("{} B", message.bytes)}</small>
        </div>
    }
    .into_any()
}
