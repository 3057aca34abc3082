//! The policy tabs. Each shows a policy's fleet size, time overloaded and cost under the same load.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::format::{self, thousands};
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::stage::{OWN_RULE, POLICIES, Score, policy_name};

/// A policy that the visitor can select.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Policy {
    /// The kind of its strategy, such as `hpa`.
    pub(super) kind: &'static str,
    /// A short description of what it does.
    pub(super) about: &'static str,
}

/// The formatted results on a policy's tab.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Results {
    size: String,
    overloaded_seconds: String,
    cost: String,
}

/// The standard policies, followed by the scenario's own policy if it is of another kind.
pub(super) fn available(state: LabState) -> Memo<Vec<Policy>> {
    Memo::new(move |_| {
        let mut policies = POLICIES
            .map(|(kind, _, about)| Policy { kind, about })
            .to_vec();
        for score in &state.notes.read().stage.fleet.scores {
            if policies.iter().all(|policy| policy.kind != score.policy) {
                policies.push(Policy {
                    kind: score.policy,
                    about: if score.policy == OWN_RULE {
                        "Recorded answers"
                    } else {
                        "From this scenario"
                    },
                });
            }
        }
        policies
    })
}

/// The size of a policy's fleet. If its simulation lags the run by more than two seconds, this is the time that the
/// simulation has reached instead.
pub(super) fn size(score: &Score, now: Micros) -> Option<String> {
    if let Some(at) = score.behind.filter(|at| now.since(*at).as_secs() > 2) {
        return Some(format!(
            "as of {}",
            format::tick(at, Micros::from_secs(1), at)
        ));
    }
    let &(_, nodes) = score.ready.last()?;
    Some(format::count(nodes.try_into().ok()?, "node", "nodes"))
}

/// Says that the recorded answers of a user's rule do not apply, for as long as that is so.
pub(super) fn rule_notice(state: LabState) -> AnyView {
    let notice = Memo::new(move |_| state.notes.read().stage.fleet.rule_notice.clone());
    let text = |(headline, detail)| view! { <b>{headline}</b>" "{detail} };
    view! { <p class="rule-notice" role="status">{move || notice.get().map(text)}</p> }.into_any()
}

/// The row of tabs.
pub(super) fn policies(state: LabState) -> AnyView {
    let policies = available(state);
    view! {
        <div class="policies" role="group" aria-label="Policies under the same load">
            <For each=move || policies.get() key=|policy| policy.kind children=move |policy| tab(state, policy) />
        </div>
    }
    .into_any()
}

/// A button that shows a policy's results and switches the run to that policy.
fn tab(state: LabState, Policy { kind, about }: Policy) -> AnyView {
    let results = state.view(move |snapshot| {
        let note = &state.notes.read_untracked().stage.fleet;
        let score = note.scores.iter().find(|score| score.policy == kind)?;
        Some(Results {
            size: size(score, snapshot.now)?,
            overloaded_seconds: thousands(score.overloaded_seconds),
            cost: format::tenths(score.cost_in_tenths()),
        })
    });
    let fleet_size = move || Some(results.get()?.size);
    let overloaded_seconds = move || Some(results.get()?.overloaded_seconds);
    let cost = move || Some(results.get()?.cost);
    view! {
        <button
            type="button"
            title=about
            disabled=move || !state.offers(crate::protocol::exercise::POLICY)
            aria-pressed=move || (state.notes.read().stage.fleet.policy == kind).to_string()
            on:click=move |_| state.open(RunSource::Policy(kind.into()))
        >
            <p><b>{policy_name(kind)}</b>" "<span>{fleet_size}</span></p>
            <p class="overloaded"><b>{overloaded_seconds}" s"</b>" overloaded"</p>
            <p><b>{cost}</b>" node-minutes"</p>
        </button>
    }
    .into_any()
}
