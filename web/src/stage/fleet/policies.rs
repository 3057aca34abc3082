//! A tab for each policy, with its time overloaded and its cost under the same load.

use leptos::prelude::*;
use quorate::Micros;

use crate::format::{self, thousands};
use crate::protocol::RunSource;
use crate::protocol::stage::{POLICIES, policy_name};
use crate::state::LabState;

pub(super) fn policies(state: LabState) -> AnyView {
    // A scenario may have a policy of a further kind.
    let kinds = Memo::new(move |_| {
        let mut kinds = POLICIES.map(|(kind, _, about)| (kind, about)).to_vec();
        for score in &state.notes.read().stage.fleet.scores {
            if kinds.iter().all(|(kind, _)| *kind != score.policy) {
                kinds.push((score.policy, "The policy of this scenario."));
            }
        }
        kinds
    });
    view! {
        <div class="policies" role="group" aria-label="Policies under the same load" data-part="policies">
            {move || kinds.get().into_iter().map(|(kind, about)| tab(state, kind, about)).collect_view()}
        </div>
        <p class="sub caveat" hidden=move || state.notes.read().stage.fleet.counts_requests>
            "This scenario has an older version, in which Knative sees only CPU. A real Knative counts requests."
        </p>
    }
    .into_any()
}

fn tab(state: LabState, kind: &'static str, about: &'static str) -> AnyView {
    let figures = state.view(move |snapshot| {
        let note = &state.notes.read_untracked().stage.fleet;
        let score = note.scores.iter().find(|it| it.policy == kind)?;
        let size = match score
            .behind
            .filter(|at| snapshot.now.since(*at).as_secs() > 2)
        {
            Some(at) => format!("as of {}", format::tick(at, Micros::from_secs(1), at)),
            None => format::count(score.ready.last()?.1.try_into().ok()?, "node", "nodes"),
        };
        let tenths = (score.node_seconds + 3) / 6;
        let cost = format!("{}.{}", thousands(tenths / 10), tenths % 10);
        Some([size, thousands(score.overloaded_seconds), cost])
    });
    let figure = move |at: usize| move || figures.get().map(|it| it[at].clone());
    view! {
        <button
            type="button"
            title=about
            data-part=format!("policies.{kind}")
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
