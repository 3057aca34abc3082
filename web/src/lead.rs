//! The headline, and the one or two actions beside it. The engine chooses both to fit the current subject.

use leptos::prelude::*;

use crate::protocol::Request;
use crate::protocol::suggestion::RESUME;
use crate::state::LabState;
use crate::subject::Subject;

/// The key in local storage that says that suggestions are turned off.
const STORAGE_KEY: &str = "quorate.invited";
/// A headline with a line of more characters is set in smaller type.
const LONGEST_LINE: usize = 62;

/// What has just happened, why, and what to try next.
#[component]
pub fn Lead() -> impl IntoView {
    let state = expect_context::<LabState>();
    let status = state.view(|snapshot| snapshot.status.clone());
    let line = move |index: usize| move || status.read().lines().nth(index).map(str::to_owned);
    let is_long = move || {
        status
            .read()
            .lines()
            .any(|line| line.chars().count() > LONGEST_LINE)
    };
    // A lesson has its own tasks.
    let offer = move || {
        let is_wanted = state.suggests.get() && !state.is_in_lesson();
        state.suggestion.get().filter(|_| is_wanted)
    };
    let label = Memo::new(move |_| offer().map(|it| it.label).unwrap_or_default());
    view! {
        <div class="lead">
            <p class="gloss">{move || gloss(state.subject.get())}</p>
            <h1 id="headline" class:long=is_long>{line(0)}" "<span>{line(1)}</span></h1>
            <div class="actions" role="group" aria-label="Try this" hidden=move || label.read().is_empty()>
                <button
                    class="btn"
                    type="button"
                    hidden=move || state.running.get() || *label.read() == RESUME
                    on:click=move |_| state.ask(&Request::Run)
                >
                    {RESUME}
                </button>
                <button
                    class="btn primary"
                    type="button"
                    aria-describedby="promise"
                    on:click=move |_| state.ask(&Request::Follow(label.get_untracked()))
                >
                    {label}
                </button>
                <p class="sub" id="promise">{move || offer().map(|it| it.promise)}</p>
            </div>
        </div>
    }
}

/// Introduces a subject in one line.
const fn gloss(subject: Subject) -> &'static str {
    match subject {
        Subject::Merges => {
            "Each node edits its own copy of a set. For a conflict, take one offline, remove an element there, \
             and add it again elsewhere."
        }
        Subject::Tombstones => {
            "A tombstone records a removal, so that a node can catch up without a copy of the whole set."
        }
        Subject::Elections => {
            "In Raft, the elected leader commits a write once a majority has it. To lose a write, partition the \
             leader first."
        }
        Subject::Scaling => {
            "An autoscaler adds and removes nodes to follow the load. Change the load to see it decide."
        }
    }
}

/// Whether the user has left suggestions on in earlier visits.
pub fn were_suggestions_on() -> bool {
    let storage = window().local_storage().ok().flatten();
    !storage.is_some_and(|storage| matches!(storage.get_item(STORAGE_KEY), Ok(Some(_))))
}

/// Turns suggestions on or off, for later visits too.
pub fn set_suggestions(state: LabState, are_on: bool) {
    state.suggests.set(are_on);
    if let Ok(Some(storage)) = window().local_storage() {
        // Without storage, the choice lasts as long as the page.
        let _ = if are_on {
            storage.remove_item(STORAGE_KEY)
        } else {
            storage.set_item(STORAGE_KEY, "dismissed")
        };
    }
}
