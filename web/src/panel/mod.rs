//! The inspector beside the stage: panels behind tabs.
//!
//! Only the open panel exists. What is not shown computes nothing, which is what keeps a frame
//! cheap however many panels there are.

mod broken;
mod bugs;
mod events;
mod injected;
mod invariants;
mod lessons;
mod raft;
mod scaling;
mod sets;
mod tombstones;

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use crate::format;
use crate::loaded::loaded;
use crate::part::Part;
use crate::state::LabState;
use crate::tab::Tab;
use crate::turns::soon;

use bugs::BugsPanel;
use events::EventsPanel;
use invariants::InvariantsPanel;
use lessons::LessonsPanel;
pub use lessons::{Completed, Lesson};
use raft::RaftPanel;
use scaling::ScalingPanel;
use sets::SetsPanel;
use tombstones::TombstonesPanel;

/// The tabs and the open panel.
#[component]
pub fn Inspector() -> impl IntoView {
    let state = expect_context::<LabState>();
    // A link or a lesson may name the tab that is open already.
    let open = Memo::new(move |_| state.tab.get());
    // Taking one panel apart and making the next are a task each.
    let panel = move || match open.get() {
        Tab::Raft => soon(RaftPanel),
        Tab::Sets => soon(|| loaded(Part::Rest, SetsPanel)),
        Tab::Tombstones => soon(|| loaded(Part::Rest, TombstonesPanel)),
        Tab::Scaling => soon(|| loaded(Part::Rest, ScalingPanel)),
        Tab::Invariants => soon(|| loaded(Part::Rest, InvariantsPanel)),
        Tab::Events => soon(|| loaded(Part::Rest, EventsPanel)),
        Tab::Lessons => soon(|| loaded(Part::Extras, LessonsPanel)),
        Tab::Bugs => soon(|| loaded(Part::Extras, BugsPanel)),
    };
    view! {
        <section class="panel" aria-label="Inspector">
            <div
                class="tabs"
                role="tablist"
                aria-label="Inspector"
                on:keydown=move |event| walk(&event, state)
            >
                {Tab::ALL.map(|tab| view! { <TabButton tab /> }).collect_view()}
            </div>
            <div
                class="tabpanel"
                role="tabpanel"
                id="tabpanel"
                tabindex="0"
                aria-labelledby=move || state.tab.get().id()
            >
                {panel}
            </div>
        </section>
    }
}

#[component]
fn TabButton(tab: Tab) -> impl IntoView {
    let state = expect_context::<LabState>();
    let selected = move || state.tab.get() == tab;
    let note = state.view(move |snapshot| match tab {
        Tab::Invariants => {
            let broken = snapshot
                .invariants
                .iter()
                .filter(|row| row.witness.is_some())
                .count();
            match broken {
                // The run bar says how many hold.
                0 => String::new(),
                _ => format!("{broken} of {}", snapshot.invariants.len()),
            }
        }
        Tab::Events => format::thousands(snapshot.events),
        _ => String::new(),
    });
    view! {
        <button
            type="button"
            role="tab"
            id=tab.id()
            aria-controls="tabpanel"
            aria-selected=move || selected().to_string()
            tabindex=move || if selected() { "0" } else { "-1" }
            on:click=move |_| state.choose_tab(tab)
        >
            {tab.title()}
            <span class="n">{note}</span>
        </button>
    }
}

/// Arrow keys, Home and End move through the tabs and open them.
fn walk(event: &KeyboardEvent, state: LabState) {
    let Some(next) = state.tab.get_untracked().after_key(&event.key()) else {
        return;
    };
    event.prevent_default();
    state.choose_tab(next);
    let button = document().get_element_by_id(next.id());
    if let Some(button) = button.and_then(|button| button.dyn_into::<HtmlElement>().ok()) {
        // Every tab is a button in the document.
        let _ = button.focus();
    }
}
