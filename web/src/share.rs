//! Passing a moment on: the link with its caption, and the caption where a link brought one.

use leptos::prelude::*;

use crate::icon::{Icon, IconName};
use crate::moment::LONGEST_CAPTION;
use crate::notice::Notice;
use crate::state::LabState;
use crate::url::{self, Entry};

/// Whether the caption is being written.
#[derive(Clone, Copy, Debug)]
pub struct Writing(pub RwSignal<bool>);

/// Copies the link to this moment, and offers to say something about it.
#[component]
pub fn ShareButton() -> impl IntoView {
    let state = expect_context::<LabState>();
    let writing = expect_context::<Writing>();
    let share = move |_| {
        copy(state);
        writing.0.set(true);
    };
    view! {
        <button
            class="btn share"
            type="button"
            title="Copy a link to this exact moment"
            on:click=share
        >
            <Icon name=IconName::Share />
            "Share"
        </button>
    }
}

fn copy(state: LabState) {
    state.write_url(Entry::Same);
    let (title, text) = match state.caption.get_untracked().trim() {
        "" => ("Link copied.", url::link()),
        caption => (
            "Caption and link copied.",
            format!("{caption}\n{}", url::link()),
        ),
    };
    let detail = state.run.with_untracked(|run| match (&run.trace, &run.linked_load) {
        (None, _) => "It opens this very moment: the run, your actions, and what is selected.",
        (_, Some(_)) => "It opens this very moment, and holds the name, times and counts of your recorded load.",
        (_, None) => "The recorded load is too large for a link: send its file, too.",
    });
    leptos::task::spawn_local(async move {
        state.notice.set(Some(if url::copy(&text).await {
            Notice::info(title, detail)
        } else {
            Notice::info(
                "Copy the link from the address bar.",
                "The browser lets no page copy here.",
            )
        }));
    });
}

/// The line about the moment: as text where a link brought it, as a field while it is being written.
#[component]
pub fn Caption() -> impl IntoView {
    let state = expect_context::<LabState>();
    let writing = expect_context::<Writing>();
    let caption = state.caption;
    let field = move || {
        let write = move |event: web_sys::Event| {
            caption.set(event_target_value(&event));
            state.write_url(Entry::Same);
        };
        let done = move |event: web_sys::SubmitEvent| {
            event.prevent_default();
            copy(state);
            writing.0.set(false);
        };
        view! {
            <form class="caption" on:submit=done>
                <label class="field">
                    <span>"Caption"</span>
                    <input
                        class="input"
                        maxlength=LONGEST_CAPTION.to_string()
                        placeholder="What should they see here?"
                        prop:value=caption
                        on:input=write
                    />
                </label>
                <button class="btn primary small" type="submit">
                    "Copy link with caption"
                </button>
                <button
                    class="btn ghost icon small"
                    type="button"
                    aria-label="Close"
                    on:click=move |_| writing.0.set(false)
                >
                    <Icon name=IconName::Cross />
                </button>
            </form>
        }
    };
    let text = move || {
        let words = caption.get();
        (!words.is_empty()).then(|| view! { <p class="caption">{words}</p> })
    };
    move || {
        if writing.0.get() {
            field().into_any()
        } else {
            text().into_any()
        }
    }
}
