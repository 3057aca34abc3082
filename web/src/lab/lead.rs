//! The headline, under a line that introduces the subject.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::subject::Subject;

/// Shows the subject's introduction and the headline. The status has two lines: what has just happened, and why.
#[component]
pub fn Lead() -> impl IntoView {
    let state = expect_context::<LabState>();
    let status = state.view(|snapshot| snapshot.status.clone());
    let line = move |index: usize| move || status.read().lines().nth(index).map(str::to_owned);
    view! {
        <div class="lead">
            <p class="gloss">
                {move || introduction(state.subject.get())}" "
                <a href=move || format!("measure.html#{}", state.subject.get().slug())>"Measure it"</a>
            </p>
            <h1 id="headline">{line(0)}" "<span>{line(1)}</span></h1>
        </div>
    }
}

/// Introduces a subject in one line.
const fn introduction(subject: Subject) -> &'static str {
    match subject {
        Subject::Merges => {
            "A CRDT (conflict-free replicated data type) is data that servers edit separately, and then merge."
        }
        Subject::Tombstones => {
            "A tombstone records a removal. Pruning deletes tombstones to save space."
        }
        Subject::Elections => {
            "Raft is an algorithm by which servers elect a leader, and agree on one order of writes."
        }
        Subject::Scaling => "An autoscaler adds and removes nodes to follow the load.",
    }
}
