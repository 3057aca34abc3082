//! The column beside the stage: a card that explains the current decision, and panels behind disclosures.
//!
//! Only the open panel exists. What is not shown computes nothing, which is what keeps a frame
//! cheap however many panels there are.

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
use crate::shared::preferences;
use crate::shared::url::Entry;
use crate::subject::Subject;
use crate::tab::Tab;
use bugs::BugsPanel;
use events::EventsPanel;
use invariants::InvariantsPanel;
use merge::MergeCard;
use raft::RaftPanel;
use scaling::ScalingPanel;
use scenario::ScenarioPanel;
pub use story::{Completed, Story};
use tombstones::{TombstoneCard, TombstonesPanel};

/// The panels that every subject has, after its own.
const COMMON: [Tab; 4] = [Tab::Invariants, Tab::Events, Tab::Bugs, Tab::Scenario];

/// The card and the disclosures.
#[component]
pub fn Side() -> impl IntoView {
    let state = expect_context::<LabState>();
    let (subject, side) = (state.subject, NodeRef::<Section>::new());
    // A new story begins with its card, and so does closing a panel. A run that was changed from within a panel leaves
    // that panel in view.
    let is_closed = Memo::new(move |_| state.tab.get().is_none());
    Effect::new(move |before: Option<u32>| {
        let run = state.run_epoch.get();
        if (is_closed.get() || before != Some(run) && untrack(|| state.is_guided()))
            && let Some(side) = side.get_untracked()
        {
            side.set_scroll_top(0);
        }
        run
    });
    // Links of earlier releases open the subject's panel beside the question.
    let keeps_secret = Memo::new(move |_| state.keeps_secret());
    Effect::new(move |_| {
        if keeps_secret.get() && state.tab.get_untracked().and_then(Subject::of).is_some() {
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
    let folds = move || {
        view! {
            {move || subject.get().tab().map(|tab| fold(state, tab))}
            {COMMON.map(|tab| fold(state, tab)).collect_view()}
        }
    };
    view! {
        <section class="side" aria-label="Explanation" node_ref=side>
            {card(state)}
            <div class="fold">
                <button type="button" aria-expanded=move || is_advanced.get().to_string() on:click=toggle>
                    "Advanced "<span class="sub">"faults, speed, events, scenarios"</span>
                </button>
            </div>
            {move || is_advanced.get().then(folds)}
        </section>
    }
}

/// The subject's card, unless a story is in its place. Elections has everything on the stage.
fn card(state: LabState) -> AnyView {
    let subject = Memo::new(move |_| Some(state.subject.get()).filter(|_| !state.is_guided()));
    let card = move || {
        let content = match subject.get()? {
            Subject::Merges => MergeCard().into_any(),
            Subject::Tombstones => TombstoneCard().into_any(),
            Subject::Scaling => scaling::card(state),
            Subject::Elections => return None,
        };
        Some(view! { <div class="card">{content}</div> })
    };
    card.into_any()
}

fn panel(tab: Tab) -> AnyView {
    // Taking one panel apart and making the next are a task each.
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

/// A disclosure, and its panel while it is open.
fn fold(state: LabState, tab: Tab) -> AnyView {
    let is_open = Memo::new(move |_| state.tab.get() == Some(tab));
    let node = NodeRef::<Div>::new();
    let reveal = move || {
        turns::take(move || {
            let fold = node.try_get_untracked().flatten();
            let fold = fold.filter(|_| is_open.get_untracked());
            fold.inspect(|fold| fold.scroll_into_view()).is_some()
        });
    };
    // When a link opens the subject's own panel, the card above it stays in view.
    Effect::new(move |_| {
        if state.tab.get() == Some(tab) && Subject::of(tab).is_none() {
            reveal();
        }
    });
    let toggle = move |_| {
        let opens = !is_open.get_untracked();
        state.tab.set(opens.then_some(tab));
        state.write_url(Entry::Same);
        // The card above stays in view if the window has room for the start of the panel too.
        if opens
            && Subject::of(tab).is_some()
            && node.get_untracked().is_some_and(|it| is_near_the_end(&it))
        {
            reveal();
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
                <span class=move || summary.read().0>{move || summary.read().1.clone()}</span>
            </button>
            {turns::when(is_open.into(), body.into())}
        </div>
    }
    .into_any()
}

/// Whether less than a few rows of the side column are visible below the top of this disclosure.
fn is_near_the_end(fold: &web_sys::Element) -> bool {
    const LEAST_ROOM_PX: f64 = 180.0;
    let window = window().inner_height().ok().and_then(|it| it.as_f64());
    let side = fold
        .parent_element()
        .map(|it| it.get_bounding_client_rect().bottom());
    let bottom = side.unwrap_or_default().min(window.unwrap_or_default());
    bottom - fold.get_bounding_client_rect().top() < LEAST_ROOM_PX
}

/// The class and the text of what a disclosure says beside its title.
fn note(state: LabState, tab: Tab) -> (&'static str, String) {
    let text = match tab {
        Tab::Invariants => return verdict(state),
        Tab::Events => format::thousands(state.reading.read().events),
        Tab::Scenario => state
            .run
            .with(|run| format!("{}, seed {}", run.name, run.seed)),
        _ => String::new(),
    };
    ("sub", text)
}

/// Says whether an invariant was violated, and which one.
fn verdict(state: LabState) -> (&'static str, String) {
    let snapshot = state.reading.read();
    let mut broken = snapshot
        .invariants
        .iter()
        .filter(|row| row.witness.is_some());
    let Some(first) = broken.next() else {
        return ("sub", "no violations".into());
    };
    let (class, verdict) = match state.notes.read().excuse {
        Some(_) => ("sub u-warn", "Expected loss"),
        None => ("sub u-bad", "Violated"),
    };
    let title = Invariant::title_of(first.name);
    match broken.count() {
        0 => (class, format!("{verdict}: {title}")),
        more => (class, format!("{verdict}: {title} and {more} more")),
    }
}
