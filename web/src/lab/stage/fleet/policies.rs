//! A tab for each policy, with its time overloaded and its cost under the same load.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::format::{self, thousands};
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::stage::{POLICIES, Score, policy_name};

/// The kind of each policy, and what it does.
pub(super) fn kinds(state: LabState) -> Memo<Vec<(&'static str, &'static str)>> {
    Memo::new(move |_| {
        let mut kinds = POLICIES.map(|(kind, _, about)| (kind, about)).to_vec();
        // A scenario may have a policy of a further kind.
        for score in &state.notes.read().stage.fleet.scores {
            if kinds.iter().all(|(kind, _)| *kind != score.policy) {
                kinds.push((score.policy, "From this scenario"));
            }
        }
        kinds
    })
}

/// The size of a policy's fleet, or how far its simulation has come if that is clearly behind the run.
pub(super) fn size(score: &Score, now: Micros) -> Option<String> {
    Some(
        match score.behind.filter(|at| now.since(*at).as_secs() > 2) {
            Some(at) => format!("as of {}", format::tick(at, Micros::from_secs(1), at)),
            None => format::count(score.ready.last()?.1.try_into().ok()?, "node", "nodes"),
        },
    )
}

pub(super) fn policies(state: LabState) -> AnyView {
    let kinds = kinds(state);
    view! {
        <div class="policies" role="group" aria-label="Policies under the same load">
            <For each=move || kinds.get() key=|it| it.0 children=move |(kind, about)| tab(state, kind, about) />
        </div>
    }
    .into_any()
}

fn tab(state: LabState, kind: &'static str, about: &'static str) -> AnyView {
    let figures = state.view(move |snapshot| {
        let note = &state.notes.read_untracked().stage.fleet;
        let score = note.scores.iter().find(|it| it.policy == kind)?;
        let cost = format::tenths(score.cost_in_tenths());
        Some([
            size(score, snapshot.now)?,
            thousands(score.overloaded_seconds),
            cost,
        ])
    });
    let figure = move |at: usize| move || figures.get().map(|it| it[at].clone());
    view! {
        <button
            type="button"
            title=about
            aria-pressed=move || (state.notes.read().stage.fleet.policy == kind).to_string()
            on:click=move |_| state.open(RunSource::Policy(kind.into()))
        >
            <p><b>{policy_name(kind)}</b>" "<span>{figure(0)}</span></p>
            <p class="overloaded"><b>{figure(1)}" s"</b>" overloaded"</p>
            <p><b>{figure(2)}</b>" node-minutes"</p>
        </button>
    }
    .into_any()
}
