//! The stage, which shows the current state of the cluster and has the tools that inject faults.
//!
//! Each subject has its own view: `replicas` for Merges and Tombstones, `fleet` for Scaling, and `ring_view` beside
//! `logs` for Elections. `tables` shows the same state as text.
//!
//! The ring uses two canvases, because most of it rarely changes. The lower canvas is redrawn after an event, and the
//! upper one in every frame. HTML buttons lie over both, so that the keyboard can reach everything that the pointer
//! can: the nodes, the links of the selected node, and the messages of a paused run.

#![expect(
    unreachable_pub,
    reason = "`#[component]` makes the properties of components public that are not"
)]

mod arrows;
mod density;
mod division;
mod edits;
mod ellipse;
mod facts;
pub(super) mod fault_menu;
mod figure;
mod fleet;
mod hit;
mod hover;
mod legend;
mod logs;
mod message_hit;
mod motion;
mod pick;
mod regions;
mod replicas;
mod ring;
mod ring_view;
mod scene;
mod size;
mod start_over;
mod static_layer;
pub(super) mod strip;
mod tables;
mod tools;
mod trip;

use leptos::prelude::*;

use crate::lab::bug_badge::bug_badge;
use crate::lab::deferred::Step;
use crate::lab::share::ShareButton;
use crate::lab::state::LabState;
use crate::shared::icon::{Icon, IconName};
use crate::subject::Subject;

/// The stage, its toolbar, and the details of the selection.
#[component]
pub fn Stage() -> impl IntoView {
    let state = expect_context::<LabState>();
    let as_table = state.shows_table;
    // Treat Merges and Tombstones as one subject here, so that switching between them keeps the text typed into the
    // cards.
    let view_subject = Memo::new(move |_| match state.subject.get() {
        Subject::Tombstones => Subject::Merges,
        other => other,
    });
    let subject_view = move || match view_subject.get() {
        Subject::Elections => Step::Nodes.makes(move || {
            view! { <div class="election-stage"><ring_view::RingView />{logs::table(state)}</div> }
        }),
        Subject::Scaling => Step::Nodes.makes(fleet::Fleet),
        Subject::Merges | Subject::Tombstones => Step::Nodes.makes(replicas::Replicas),
    };
    view! {
        <section class="stage" aria-label="Stage">
            <Show when=move || as_table.get() fallback=move || subject_view>
                <tables::Tables />
            </Show>
            {regions::line(state)}
            <strip::Strip />
        </section>
        <div class="stage-tools" role="group" aria-label="Tools">
            {bug_badge(state)}
            <Show when=move || !state.is_exercise()><tools::Tools /></Show>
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
            {start_over::button(state)}
            <ShareButton />
        </div>
    }
}
