//! The race view, which compares all policies under the same load. Each policy has a row, and all rows share their
//! axes.

use leptos::html::Div;
use leptos::prelude::*;

use super::orders;
use super::plot::{Gaps, Plot};
use super::policies::{self, Policy};
use crate::format;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::stage::{OWN_RULE, Score, policy_name};
use crate::shared::width;

/// The legend, the rows and the time axis.
pub(super) fn view(state: LabState, plot: Memo<Option<Plot>>) -> AnyView {
    let policies = policies::available(state);
    let load = state.view(|snapshot| format::exact_rate(snapshot.scaling.rate_milli));
    let times = move || {
        let plot = plot.read();
        let plot = plot.as_ref()?;
        let time =
            |quarter| view! { <i style=format!("left:{}%", 25 * quarter)>{plot.tick(quarter)}</i> };
        Some((0..=4).map(time).collect_view())
    };
    view! {
        <section class="race" aria-label="Policies under the same load" data-part="race">
            <header aria-hidden="true">
                <p class="swatches">
                    <b data-part="load">"Load "{load}</b>
                    <b data-part="capacity">"Capacity"</b>
                    <span><i data-wait="overload"></i>"Overload"</span>
                    <span><i data-wait="unused"></i>"Unused"</span>
                    <b data-part="paid">"Nodes paid for"</b>
                </p>
                <span>"Overloaded"</span>
                <span>"Node-minutes"</span>
            </header>
            <For each=move || policies.get() key=|policy| policy.kind children=move |policy| row(state, plot, policy) />
            <footer aria-hidden="true"><p>{times}</p></footer>
        </section>
    }
    .into_any()
}

/// One policy's name, chart and scores. The button with the name covers the whole row, behind the decision buttons.
fn row(state: LabState, plot: Memo<Option<Plot>>, Policy { kind, about }: Policy) -> AnyView {
    let container = NodeRef::<Div>::new();
    let width = width::observed(move || container.get().map(Into::into));
    let is_selected = Memo::new(move |_| state.notes.read().stage.fleet.policy == kind);
    // Do not highlight the selected policy while it is the answer to the story's open question.
    let is_highlighted = move || is_selected.get() && !state.hides_answer();
    // Turns a drawing function into a reactive view of this policy's score.
    let render = move |draw: fn(&Plot, &Score) -> AnyView| {
        move || {
            let plot = plot.read();
            let plot = plot.as_ref()?;
            let score = plot.note.scores.iter().find(|score| score.policy == kind)?;
            Some(draw(plot, score))
        }
    };
    view! {
        <div class="row" class:selected=is_highlighted>
            <button
                type="button"
                disabled=move || !state.offers(crate::protocol::exercise::POLICY)
                aria-pressed=move || is_selected.get().to_string()
                on:click=move |_| state.open(RunSource::Policy(kind.into()))
            >
                <b data-part=format!("race.names race.{kind}")>{policy_name(kind)}</b>
                " "<span>{about}</span>
                " "<span>{render(|plot, score| policies::size(score, plot.now).into_any())}</span>
            </button>
            <div class="plot" node_ref=container>
                {render(lines)}
                {move || is_selected.get().then(|| orders::view(state, plot, width))}
            </div>
            {render(scores)}
        </div>
    }
    .into_any()
}

/// A policy's chart: the load, the capacity, and the areas between them.
fn lines(plot: &Plot, score: &Score) -> AnyView {
    let Gaps { overload, unused } = plot.gaps(score);
    view! {
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label=plot.description(score)>
            <path class="unused" d=unused />
            <path class="overload" d=overload />
            <path class="demand" d=plot.load() />
            <path class="paid" d=plot.capacity(score, &score.paid) />
            <path class="capacity" d=plot.capacity(score, &score.ready) />
        </svg>
    }
    .into_any()
}

/// The time overloaded and the cost. The bars of a column share a scale that starts at zero.
fn scores(plot: &Plot, score: &Score) -> AnyView {
    let bar = |class: &'static str,
               value: fn(&Score) -> u64,
               text: fn(u64) -> String,
               unit: &'static str| {
        let values = || plot.note.scores.iter().map(value);
        let own = value(score);
        // Answers that were recorded for another run say nothing about the rule, so they cannot win.
        let competes = |score: &&Score| score.policy != OWN_RULE || plot.note.rule_notice.is_none();
        let lowest = plot
            .note
            .scores
            .iter()
            .filter(competes)
            .map(value)
            .min()
            .unwrap_or(0);
        let highest = values().max().unwrap_or(0);
        // A policy whose simulation is still catching up has only part of its score, so it would win unfairly.
        let are_all_current = plot.note.scores.iter().all(|other| other.behind.is_none());
        let is_best = own == lowest && lowest < highest && are_all_current && competes(&score);
        view! {
            <p class=class style=format!("--share:{}%", own * 100 / highest.max(1))>
                <b class:best=is_best>{text(own)}</b>" "<span>{unit}</span>
            </p>
        }
    };
    let overloaded = bar(
        "overloaded",
        |score| score.overloaded_seconds,
        |seconds| format::thousands(seconds) + " s",
        "overloaded",
    );
    let cost = bar(
        "cost",
        Score::cost_in_tenths,
        format::tenths,
        "node-minutes",
    );
    (overloaded, cost).into_any()
}
