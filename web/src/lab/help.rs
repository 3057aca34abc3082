//! The dialog that lists the keyboard shortcuts. It reads [`SHORTCUTS`], which also defines the key bindings.

use leptos::html::Dialog;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlDialogElement;

use crate::lab::keys::{SHORTCUTS, Shortcut};
use crate::shared::icon::{Icon, IconName};

/// Opens the dialog.
pub fn open() {
    let dialog = document().get_element_by_id("help");
    if let Some(dialog) = dialog.map(JsCast::unchecked_into::<HtmlDialogElement>) {
        // `show_modal` fails only for a dialog that is already open.
        let _ = dialog.show_modal();
    }
}

/// The dialog that the `?` key opens.
#[component]
pub fn HelpDialog() -> impl IntoView {
    let node_ref = NodeRef::<Dialog>::new();
    let close = move |_| {
        if let Some(dialog) = node_ref.get_untracked() {
            dialog.close();
        }
    };
    view! {
        <dialog class="help" id="help" node_ref=node_ref aria-labelledby="help-title">
            <header>
                <h2 id="help-title">"Keyboard shortcuts"</h2>
                <button
                    class="btn ghost icon small"
                    type="button"
                    aria-label="Close"
                    on:click=close
                >
                    <Icon name=IconName::Cross />
                </button>
            </header>
            <table class="table tight">
                <thead>
                    <tr>
                        <th scope="col">"key"</th>
                        <th scope="col">"action"</th>
                    </tr>
                </thead>
                <tbody>{SHORTCUTS.iter().map(row).collect_view()}</tbody>
            </table>
            <p class="sub">
                "The arrow keys move between nodes, log entries and set elements. While the run is paused,
                they also move between messages. A tooltip describes the focused item."
            </p>
        </dialog>
    }
}

fn row(shortcut: &'static Shortcut) -> impl IntoView {
    view! {
        <tr>
            <th scope="row" class="keys">
                {shortcut.shown.iter().map(|key| view! { <kbd>{*key}</kbd> }).collect_view()}
            </th>
            <td>{shortcut.help}</td>
        </tr>
    }
}
