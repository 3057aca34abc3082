//! Shares a moment of a run: copies its link, with an optional caption, or the HTML that embeds it.

use js_sys::Promise;
use leptos::prelude::*;
use wasm_bindgen::JsValue;

use crate::lab::state::LabState;
use crate::lab::{embed, exercise};
use crate::notice::Notice;
use crate::protocol::Request;
use crate::shared::address::{self, Entry};
use crate::shared::icon::{Icon, IconName};
use crate::shared::moment::LONGEST_CAPTION;
use crate::shared::url;

/// Whether the form for the caption and the embed code is open.
#[derive(Clone, Copy, Debug)]
pub struct IsShareFormOpen(pub RwSignal<bool>);

/// Copies the link to this moment, and opens the form.
#[component]
pub fn ShareButton() -> impl IntoView {
    let state = expect_context::<LabState>();
    let IsShareFormOpen(is_form_open) = expect_context();
    let share = move |_| {
        pause_and_copy_link(state);
        is_form_open.set(true);
    };
    view! {
        <button
            class="btn small share"
            type="button"
            title="Copy a link to this exact moment, or embed it"
            on:click=share
        >
            <Icon name=IconName::Share />
            "Share"
        </button>
    }
}

/// Pauses, so that the link, the caption and the embed code all describe the same moment, and copies the link.
pub fn pause_and_copy_link(state: LabState) {
    if !state.running.get_untracked() {
        return copy_link(state, link_text(state).into());
    }
    state.ask(&Request::ToggleRunning);
    // The engine may be working on one more turn, so the moment is known only when it has confirmed the pause.
    let text = Promise::new(&mut |resolve, _| {
        Effect::new(move |is_resolved: Option<bool>| {
            if is_resolved == Some(true) {
                return true;
            }
            let is_paused = !state.running.get();
            if is_paused {
                // Resolving a promise does not throw.
                let _ = resolve.call1(&JsValue::NULL, &untrack(|| link_text(state)).into());
            }
            is_paused
        });
    });
    copy_link(state, text.into());
}

/// Writes this moment to the address, and returns its link, after the caption if there is one.
fn link_text(state: LabState) -> String {
    state.write_url(Entry::Same);
    // The browser may have refused to change the address, so the link does not come from there.
    let link = address::link(&state.fragment().unwrap_or_default());
    match state.caption.get_untracked().trim() {
        "" => link,
        caption => format!("{caption}\n{link}"),
    }
}

/// Copies the result of [`link_text`], or a promise of it.
fn copy_link(state: LabState, text: JsValue) {
    let title = match state.caption.get_untracked().trim() {
        "" => "Link copied.",
        _ => "Caption and link copied.",
    };
    copy(state, text, title, "It opens this exact moment.");
}

fn copy_embed_code(state: LabState) {
    let fragment = state.fragment().unwrap_or_default();
    let subject = state.subject.get_untracked().title();
    let code = embed::code(&url::page(), &fragment, subject);
    let detail = "Paste it into your page's HTML to show this moment with a play button.";
    copy(state, code.into(), "Embed code copied.", detail);
}

/// Copies a string or a promised one to the clipboard, and shows a notice that says whether that worked.
fn copy(state: LabState, text: JsValue, title: &'static str, detail: &'static str) {
    let trace_note = state
        .run
        .with_untracked(|run| match (&run.trace, &run.linked_load) {
            (None, _) => "",
            (_, Some(_)) => " It includes the name, times and counts of your traffic trace.",
            (_, None) => " Your traffic trace is too large for a link, so share its file too.",
        });
    leptos::task::spawn_local(async move {
        state.notice.set(Some(if url::copy_promised(&text).await {
            Notice::info(title, format!("{detail}{trace_note}"))
        } else {
            let remedy =
                "Copy the link from the address bar. To embed it, insert ?embed before the #.";
            Notice::told("The browser blocked the clipboard.", remedy)
        }));
    });
}

/// Shows the share form while it is open, and otherwise the caption from the link.
#[component]
pub fn Caption() -> impl IntoView {
    let state = expect_context::<LabState>();
    let IsShareFormOpen(is_form_open) = expect_context();
    move || {
        if is_form_open.get() {
            return ShareForm().into_any();
        }
        let caption = state.caption.get();
        (!caption.is_empty())
            .then(|| view! { <p class="caption">{caption}</p> })
            .into_any()
    }
}

#[component]
fn ShareForm() -> impl IntoView {
    let state = expect_context::<LabState>();
    let IsShareFormOpen(is_form_open) = expect_context();
    let set_caption = move |event: web_sys::Event| {
        state.caption.set(event_target_value(&event));
        state.write_url(Entry::Same);
    };
    let exercise::IsFormOpen(is_exercise_form_open) = expect_context();
    let set_exercise = move |_| is_exercise_form_open.set(true);
    let submit = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        pause_and_copy_link(state);
        is_form_open.set(false);
    };
    view! {
        <form class="caption" on:submit=submit>
            <label class="field">
                <span>"Caption"</span>
                <input
                    class="input"
                    maxlength=LONGEST_CAPTION.to_string()
                    placeholder="Say what to look at"
                    prop:value=state.caption
                    on:input=set_caption
                />
            </label>
            <button class="btn primary small" type="submit">
                "Copy link with caption"
            </button>
            <button class="btn small" type="button" on:click=move |_| copy_embed_code(state)>
                "Copy embed code"
            </button>
            <button class="btn small" type="button" on:click=set_exercise>"Set an exercise…"</button>
            <button
                class="btn ghost icon small"
                type="button"
                aria-label="Close"
                on:click=move |_| is_form_open.set(false)
            >
                <Icon name=IconName::Cross />
            </button>
        </form>
    }
}
