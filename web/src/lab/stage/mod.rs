//! The stage: the cluster as it stands now, and the tools to break it.
//!
//! Each subject has its own picture: `replicas` for Merges and Tombstones, `fleet` for Scaling, and a ring beside
//! `logs` for Elections. A table says the same in words.
//!
//! The ring is drawn on two canvases, because most of it stands still most of the time: the lower one is drawn when
//! something happened, the upper one with every frame. Over both lie real buttons, one per node, per link of the
//! selected node and per message of a paused run, so that a keyboard can reach everything that a pointer can.

#![expect(
    unreachable_pub,
    reason = "`#[component]` makes the properties of components public that are not"
)]

mod arrows;
mod density;
mod edits;
mod ellipse;
mod facts;
mod figure;
mod fleet;
mod ground;
mod hit;
mod hover;
mod key;
mod logs;
mod message_hit;
mod more;
mod motion;
mod pick;
mod picture;
mod replicas;
mod ring;
mod scene;
mod side;
mod size;
mod strip;
mod tools;
mod trip;
mod twin;

use leptos::prelude::*;

use crate::lab::deferred::Step;
use crate::lab::share::ShareButton;
use crate::lab::state::LabState;
use crate::shared::icon::{Icon, IconName};
use crate::subject::Subject;

/// The stage, its tools, and the facts of what is selected.
#[component]
pub fn Stage() -> impl IntoView {
    let state = expect_context::<LabState>();
    let as_table = RwSignal::new(false);
    // Merges and Tombstones share their cards, with whatever has been typed into them.
    let kind = Memo::new(move |_| match state.subject.get() {
        Subject::Tombstones => Subject::Merges,
        other => other,
    });
    let picture = move || match kind.get() {
        Subject::Elections => Step::Nodes.makes(move || {
            view! { <div class="election-stage"><picture::Picture />{logs::table(state)}</div> }
        }),
        Subject::Scaling => Step::Nodes.makes(fleet::Fleet),
        Subject::Merges | Subject::Tombstones => Step::Nodes.makes(replicas::Replicas),
    };
    view! {
        <section class="stage" aria-label="Stage">
            <Show when=move || as_table.get() fallback=move || picture>
                <twin::Twin />
            </Show>
            <strip::Strip />
        </section>
        <div class="stage-tools" role="group" aria-label="Tools">
            <tools::Tools />
            <edits::Edits />
            <button
                class="btn small"
                class:advanced=move || !as_table.get()
                type="button"
                aria-pressed=move || as_table.get().to_string()
                on:click=move |_| as_table.update(|shown| *shown = !*shown)
            >
                <Icon name=IconName::Table />
                "Table"
            </button>
            {size::menu(state)}
            <button class="btn small" type="button" on:click=move |_| state.start_over()>"Start over"</button>
            <ShareButton />
        </div>
    }
}
