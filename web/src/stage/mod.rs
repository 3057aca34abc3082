//! The stage: the cluster as it stands now, and the tools to break it.
//!
//! The picture is drawn on two canvases, because most of it stands still most of the time: the
//! lower one is drawn when something happened, the upper one with every frame. Over both lie real
//! buttons, one per node, per link of the selected node and per message of a paused run, so that
//! everything a pointer can reach a keyboard can reach too, and a table says the same in words.

#![expect(
    unreachable_pub,
    reason = "`#[component]` makes the properties of components public that are not"
)]

mod density;
mod details;
mod edits;
mod ellipse;
mod figure;
mod ground;
mod hit;
mod hover;
mod key;
mod message_hit;
mod more;
mod motion;
mod pick;
mod picture;
mod ring;
mod scene;
mod side;
mod strip;
mod tools;
mod trip;
mod twin;
mod votes;

use leptos::prelude::*;

use crate::deferred::Step;
use crate::icon::{Icon, IconName};

/// The stage, its tools, and the facts of what is selected.
#[component]
pub fn Stage() -> impl IntoView {
    let as_table = RwSignal::new(false);
    view! {
        <section class="stage" aria-label="Stage">
            <Show when=move || as_table.get() fallback=|| Step::Nodes.makes(picture::Picture)>
                <twin::Twin />
            </Show>
            <strip::Strip />
            <div class="stage-tools">
                <tools::Tools />
                <edits::Edits />
                <button
                    class="btn small"
                    type="button"
                    aria-pressed=move || as_table.get().to_string()
                    on:click=move |_| as_table.update(|shown| *shown = !*shown)
                >
                    <Icon name=IconName::Table />
                    "Table"
                </button>
            </div>
        </section>
    }
}
