//! The dialog "Build your own cluster".
//!
//! The engine owns the fields, their validation and the automatic adjustments. The page holds only what was typed.

mod form;

pub(super) use form::allowed_settings;

use leptos::html::Dialog;
use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::lab::turns;
use crate::shared::icon::{Icon, IconName};

/// The dialog. Its content loads when it first opens, and then stays, so closing it loses nothing.
pub fn dialog() -> AnyView {
    let is_open = expect_context::<LabState>().is_builder_open;
    let was_opened = Memo::new(move |before| is_open.get() || before == Some(&true));
    let node = NodeRef::<Dialog>::new();
    Effect::new(move |_| match (is_open.get(), node.get()) {
        // `show_modal` fails only for a dialog that is not in the document.
        (true, Some(dialog)) => _ = dialog.show_modal(),
        (false, Some(dialog)) => dialog.close(),
        (_, None) => {}
    });
    let content = || untrack(form::content);
    view! {
        <dialog
            class="builder"
            node_ref=node
            aria-labelledby="builder-title"
            on:close=move |_: web_sys::Event| is_open.set(false)
        >
            <header>
                <h2 id="builder-title">"Build your own cluster"</h2>
                <button
                    class="btn ghost icon small"
                    type="button"
                    aria-label="Close"
                    on:click=move |_| is_open.set(false)
                >
                    <Icon name=IconName::Cross />
                </button>
            </header>
            {turns::when(was_opened.into(), content.into())}
        </dialog>
    }
    .into_any()
}
