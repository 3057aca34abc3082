//! The race: a row for each policy, on shared axes.

use leptos::html::Div;
use leptos::prelude::*;

use super::plot::Plot;
use super::{orders, policies};
use crate::format;
use crate::lab::state::LabState;
use crate::protocol::RunSource;
use crate::protocol::stage::{Score, policy_name};
use crate::shared::width;

pub(super) fn view(state: LabState, plot: Memo<Option<Plot>>) -> AnyView {
    let kinds = policies::kinds(state);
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
            <For each=move || kinds.get() key=|it| it.0 children=move |(kind, about)| row(state, plot, kind, about) />
            <footer aria-hidden="true"><p>{times}</p></footer>
        </section>
    }
    .into_any()
}

/// The button with the policy's name reaches over the whole row, below the buttons of the decisions.
fn row(
    state: LabState,
    plot: Memo<Option<Plot>>,
    kind: &'static str,
    about: &'static str,
) -> AnyView {
    let frame = NodeRef::<Div>::new();
    let width = width::observed(move || frame.get().map(Into::into));
    let is_selected = Memo::new(move |_| state.notes.read().stage.fleet.policy == kind);
    // The selected policy is also the answer to the story's question.
    let is_marked = move || is_selected.get() && !state.keeps_secret();
    let drawn = move |draw: fn(&Plot, &Score) -> AnyView| {
        move || {
            let plot = plot.read();
            let plot = plot.as_ref()?;
            Some(draw(
                plot,
                plot.note.scores.iter().find(|it| it.policy == kind)?,
            ))
        }
    };
    view! {
        <div class="row" class:selected=is_marked>
            <button
                type="button"
                aria-pressed=move || is_selected.get().to_string()
                on:click=move |_| state.open(RunSource::Policy(kind.into()))
            >
                <b data-part=format!("race.names race.{kind}")>{policy_name(kind)}</b>
                " "<span>{about}</span>
                " "<span>{drawn(|plot, it| policies::size(it, plot.now).into_any())}</span>
            </button>
            <div class="plot" node_ref=frame>
                {drawn(lines)}
                {move || is_selected.get().then(|| orders::view(state, plot, width))}
            </div>
            {drawn(scores)}
        </div>
    }
    .into_any()
}

fn lines(plot: &Plot, score: &Score) -> AnyView {
    let (overload, unused) = plot.gaps(score);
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
    let figure = |class: &'static str,
                  value: fn(&Score) -> u64,
                  text: fn(u64) -> String,
                  unit: &'static str| {
        let all = || plot.note.scores.iter().map(value);
        let (own, least, most) = (
            value(score),
            all().min().unwrap_or(0),
            all().max().unwrap_or(0),
        );
        // A policy that is still catching up has only a part of its score.
        let is_best =
            own == least && least < most && plot.note.scores.iter().all(|it| it.behind.is_none());
        view! {
            <p class=class style=format!("--share:{}%", own * 100 / most.max(1))>
                <b class:best=is_best>{text(own)}</b>" "<span>{unit}</span>
            </p>
        }
    };
    let overloaded = figure(
        "overloaded",
        |it| it.overloaded_seconds,
        |it| format::thousands(it) + " s",
        "overloaded",
    );
    (
        overloaded,
        figure(
            "cost",
            Score::cost_in_tenths,
            format::tenths,
            "node-minutes",
        ),
    )
        .into_any()
}
