//! The column beside the stage: a card that explains the current decision, and panels behind disclosures.
//!
//! Only the open panel is mounted. Closed panels compute nothing, so the cost of a frame does not grow with the number
//! of panels.

mod broken;
mod bugs;
mod events;
mod injected;
mod invariants;
mod merge;
mod raft;
mod scaling;
mod scenario;
mod story;
mod tombstones;

use leptos::html::{Div, Section};
use leptos::prelude::*;
use quorate_sim::observer::Invariant;

use crate::format;
use crate::lab::state::LabState;
use crate::lab::turns::{self, soon};
use crate::shared::address::Entry;
use crate::shared::preferences;
use crate::subject::Subject;
use crate::tab::Tab;
use bugs::BugsPanel;
use events::EventsPanel;
use invariants::InvariantsPanel;
use merge::MergeCard;
use raft::RaftPanel;
use scaling::ScalingPanel;
pub(super) use scaling::sliders::view as sliders;
use scenario::ScenarioPanel;
pub(super) use scenario::Seed;
pub use story::Completed;
pub(super) use story::Story;
use tombstones::{TombstoneCard, TombstonesPanel};

/// The panels that every subject has, after its own.
const COMMON_TABS: [Tab; 4] = [Tab::Invariants, Tab::Events, Tab::Bugs, Tab::Scenario];

/// The card and the disclosures.
#[component]
pub fn Side() -> impl IntoView {
    let state = expect_context::<LabState>();
    let (subject, side) = (state.subject, NodeRef::<Section>::new());
    // Scroll to the top when a new story starts or the panel closes. If a panel has changed the run, that panel stays
    // in view.
    let is_closed = Memo::new(move |_| state.tab.get().is_none());
    Effect::new(move |previous_epoch: Option<u32>| {
        let run = state.run_epoch.get();
        let is_new_story = previous_epoch != Some(run) && untrack(|| state.is_guided());
        if (is_closed.get() || is_new_story)
            && let Some(side) = side.get_untracked()
        {
            side.set_scroll_top(0);
        }
        run
    });
    // Close the subject's panel while it could reveal the answer to the story's question. Links from earlier releases
    // open it at that point.
    let hides_answer = Memo::new(move |_| state.hides_answer());
    Effect::new(move |_| {
        if hides_answer.get() && state.tab.get_untracked().and_then(Subject::of).is_some() {
            state.tab.set(None);
        }
    });
    let toggle = move |_| {
        let is_on = !state.is_advanced.get_untracked();
        preferences::set_advanced(is_on);
        state.is_advanced.set(is_on);
        state.tab.set(None);
    };
    let is_advanced = Memo::new(move |_| state.is_advanced.get());
    // An injected bug opens a run of its own, which would replace an exercise.
    let is_exercise = Memo::new(move |_| state.is_exercise());
    let common = move |tab| {
        let is_offered = Memo::new(move |_| tab != Tab::Bugs || !is_exercise.get());
        move || is_offered.get().then(|| fold(state, tab))
    };
    let folds = move || {
        view! {
            {move || subject.get().tab().map(|tab| fold(state, tab))}
            {COMMON_TABS.map(common).collect_view()}
        }
    };
    // An exercise has its faults on its card.
    let contents = move || {
        if state.is_exercise() {
            "speed, events, scenarios"
        } else {
            "faults, speed, events, scenarios"
        }
    };
    view! {
        <section class="side" aria-label="Explanation" node_ref=side>
            {card(state)}
            <div class="fold">
                <button type="button" aria-expanded=move || is_advanced.get().to_string() on:click=toggle>
                    "Advanced "<span class="sub">{contents}</span>
                </button>
            </div>
            {move || is_advanced.get().then(folds)}
        </section>
    }
}

/// Draws the subject's card, unless a story replaces it. Elections has no card, because its stage shows everything.
fn card(state: LabState) -> AnyView {
    let subject = Memo::new(move |_| (!state.is_guided()).then(|| state.subject.get()));
    let is_exercise = Memo::new(move |_| state.is_exercise());
    let card = move || {
        let content = match subject.get()? {
            Subject::Merges => MergeCard().into_any(),
            Subject::Tombstones => TombstoneCard().into_any(),
            // The card of an exercise has the sliders that it allows.
            Subject::Scaling if is_exercise.get() => return None,
            Subject::Scaling => scaling::card(state),
            Subject::Elections => return None,
        };
        Some(view! { <div class="card">{content}</div> })
    };
    card.into_any()
}

fn panel(tab: Tab) -> AnyView {
    // Build the panel in a later task than the one that removes the previous panel.
    soon(move || match tab {
        Tab::Raft => RaftPanel().into_any(),
        Tab::Tombstones => TombstonesPanel().into_any(),
        Tab::Scaling => ScalingPanel().into_any(),
        Tab::Invariants => InvariantsPanel().into_any(),
        Tab::Events => EventsPanel().into_any(),
        Tab::Bugs => BugsPanel().into_any(),
        Tab::Scenario => ScenarioPanel().into_any(),
    })
}

/// Draws the button that opens a panel, and the panel while it is open.
fn fold(state: LabState, tab: Tab) -> AnyView {
    let is_open = Memo::new(move |_| state.tab.get() == Some(tab));
    let node = NodeRef::<Div>::new();
    let scroll_into_view_later = move || {
        turns::take(move || {
            let open_fold = node
                .try_get_untracked()
                .flatten()
                .filter(|_| is_open.get_untracked());
            if let Some(fold) = &open_fold {
                fold.scroll_into_view();
            }
            open_fold.is_some()
        });
    };
    // Scroll to a common panel when it opens. A subject's own panel does not scroll, so that the card above it stays in
    // view.
    Effect::new(move |_| {
        if state.tab.get() == Some(tab) && Subject::of(tab).is_none() {
            scroll_into_view_later();
        }
    });
    let toggle = move |_| {
        let opens = !is_open.get_untracked();
        state.tab.set(opens.then_some(tab));
        state.write_url(Entry::Same);
        // After a click, scroll to the subject's own panel only if the window has no room for its first rows.
        if opens
            && Subject::of(tab).is_some()
            && node
                .get_untracked()
                .is_some_and(|fold| is_near_bottom(&fold))
        {
            scroll_into_view_later();
        }
    };
    let summary = Memo::new(move |_| note(state, tab));
    let body = move || {
        let class = format!("panel {}-panel", tab.slug());
        view! { <section class=class id="panel" aria-label=tab.title() tabindex="-1">{panel(tab)}</section> }
    };
    view! {
        <div class="fold" node_ref=node>
            <button type="button" aria-expanded=move || is_open.get().to_string() on:click=toggle>
                {tab.title()}
                " "
                <span class=move || summary.read().class>{move || summary.read().text.clone()}</span>
            </button>
            {turns::when(is_open.into(), body.into())}
        </div>
    }
    .into_any()
}

/// Whether less than a few rows of the side column are visible below the top of this disclosure.
fn is_near_bottom(fold: &web_sys::Element) -> bool {
    const MIN_ROOM_PX: f64 = 180.0;
    let window_bottom = window()
        .inner_height()
        .ok()
        .and_then(|height| height.as_f64());
    let column_bottom = fold
        .parent_element()
        .map(|column| column.get_bounding_client_rect().bottom());
    let bottom = column_bottom
        .unwrap_or_default()
        .min(window_bottom.unwrap_or_default());
    bottom - fold.get_bounding_client_rect().top() < MIN_ROOM_PX
}

/// The text beside a disclosure's title.
#[derive(PartialEq, Eq)]
struct Note {
    class: &'static str,
    text: String,
}

fn note(state: LabState, tab: Tab) -> Note {
    let text = match tab {
        Tab::Invariants => return verdict(state),
        Tab::Events => format::thousands(state.reading.read().events),
        Tab::Scenario => state
            .run
            .with(|run| format!("{}, seed {}", run.name, run.seed)),
        _ => String::new(),
    };
    Note { class: "sub", text }
}

/// Says whether an invariant was violated, and which one.
fn verdict(state: LabState) -> Note {
    let snapshot = state.reading.read();
    let mut broken = snapshot
        .invariants
        .iter()
        .filter(|row| row.witness.is_some());
    let Some(first) = broken.next() else {
        return Note {
            class: "sub",
            text: "no violations".into(),
        };
    };
    let (class, verdict) = match state.notes.read().excuse {
        Some(_) => ("sub u-warn", "Expected loss"),
        None => ("sub u-bad", "Violated"),
    };
    let title = Invariant::title_of(first.name);
    let text = match broken.count() {
        0 => format!("{verdict}: {title}"),
        more => format!("{verdict}: {title} and {more} more"),
    };
    Note { class, text }
}
