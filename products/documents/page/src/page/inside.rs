//! The inside of one device's copy: its events, its tombstones, and who holds back pruning.

use leptos::prelude::*;

use super::client::{State, act};
use super::{button, colour, label_if, sentence, text};
use crate::protocol::{Action, Cell, DEVICES, Device, Inside};

pub(super) fn view(state: State) -> AnyView {
    let inside = Memo::new(move |_| state.view.read().inside.clone());
    let title = text(move || {
        let what = if state.view.read().is_example {
            "note"
        } else {
            "document"
        };
        format!("Inside the {what} on ")
    });
    let select = |event| {
        let name = event_target_value(&event);
        act(Action::Inspect(
            DEVICES.iter().position(|it| *it == name).unwrap_or(0),
        ));
    };
    let prune = text(move || {
        let inside = inside.read();
        let label = if inside.is_behind.contains(&true) {
            "Prune anyway"
        } else {
            "Prune"
        };
        label_if(inside.tombstones > 0, label)
    });
    let on_prune = move || act(Action::Prune(inside.read_untracked().device));
    view! {
        <div>
            <header>
                <h2>
                    <label>
                        {title}
                        <select prop:value=text(move || DEVICES[inside.read().device].into()) on:change=select>
                            {Vec::from(DEVICES.map(|name| view! { <option>{name}</option> }))}
                        </select>
                    </label>
                </h2>
                <span class="sub size">{text(move || inside.read().size.clone())}</span>
            </header>
            <ol class="characters" tabindex="0" aria-label="Events and tombstones">
                {move || inside.read().cells.iter().map(cell).collect::<Vec<_>>()}
            </ol>
            <p class="sub key">
                "Each edit has an ID: the initial of its device and a sequence number. "
                "Deleting or overwriting leaves a tombstone, which tells the other devices what to remove."
            </p>
        </div>
        <div class="pruning">
            <header><h2>"Pruning"</h2>{button("btn", prune, Box::new(on_prune))}</header>
            <ul>{(0..3).map(|device| progress(inside, device)).collect::<Vec<_>>()}</ul>
            <p role="status">{sentence(move || inside.read().pruning.clone())}</p>
        </div>
    }
    .into_any()
}

fn cell(cell: &Cell) -> AnyView {
    let class = if cell.is_tombstone {
        "tombstone"
    } else {
        colour(cell.writer)
    };
    view! { <li class=class><span>{cell.text.clone()}</span><small>{cell.id.clone()}</small></li> }
        .into_any()
}

fn progress(inside: Memo<Inside>, device: Device) -> AnyView {
    let is_behind = move || inside.read().is_behind[device];
    let state = text(move || {
        if is_behind() {
            " is behind"
        } else {
            " has seen every tombstone"
        }
        .into()
    });
    view! {
        <li class=text(move || label_if(is_behind(), "behind"))>{DEVICES[device]}<span class="sr">{state}</span></li>
    }
    .into_any()
}
