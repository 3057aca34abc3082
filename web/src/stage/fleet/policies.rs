//! The policies side by side: capacity against load over the whole run, the time overloaded, and the cost.

use std::fmt::Write as _;

use leptos::prelude::*;
use quorate::Micros;

use crate::canvas::real;
use crate::format;
use crate::protocol::stage::{FleetNote, POLICIES, Score, policy_name};
use crate::protocol::{Run, RunSource};
use crate::state::LabState;

/// What is drawn of one policy. The charts share their scales, and their coordinates are percentages.
#[derive(Clone, Debug, Default, PartialEq)]
struct Lane {
    load: String,
    capacity: String,
    size: String,
    overload: Figure,
    cost: Figure,
}

/// A total, compared with those of the other policies.
#[derive(Clone, Debug, Default, PartialEq)]
struct Figure {
    text: String,
    /// Its share of the largest, in percent.
    share: u64,
    is_least: bool,
}

impl Lane {
    fn new(note: &FleetNote, score: &Score, run: &Run, now: Micros) -> Self {
        let per_node = u64::from(run.fleet.capacity) * 1_000;
        let capacities = note
            .scores
            .iter()
            .flat_map(|it| &it.ready)
            .map(|(_, nodes)| nodes * per_node);
        let highest = note
            .load
            .iter()
            .map(|(_, rate)| *rate)
            .chain(capacities)
            .max();
        let top = real(
            highest
                .unwrap_or(0)
                .max(2 * per_node * u64::from(run.fleet.least))
                .max(1),
        );
        let end = score.behind.unwrap_or(now);
        let x = |at: Micros| real(at.0) * 100.0 / real(note.span.0);
        let line = |samples: &[(Micros, u64)], unit: u64| {
            let mut path = String::new();
            for &(at, value) in samples.iter().take_while(|(at, _)| *at <= end) {
                let y = 100.0 - real(value * unit) * 100.0 / top;
                // Writing to a string cannot fail.
                let _ = if path.is_empty() {
                    write!(path, "M0 {y:.1}")
                } else {
                    write!(path, "H{:.1}V{y:.1}", x(at))
                };
            }
            format!("{path}H{:.1}", x(end))
        };
        let figure = |total: fn(&Score) -> u64, text| {
            let all = || note.scores.iter().map(total);
            let most = all().max().unwrap_or(0);
            // Totals of different periods cannot be ranked.
            let is_level = note.scores.iter().all(|it| it.behind.is_none());
            Figure {
                text,
                share: total(score) * 100 / most.max(1),
                is_least: is_level && total(score) < most && Some(total(score)) == all().min(),
            }
        };
        let tenths = (score.node_seconds + 3) / 6;
        Self {
            load: line(&note.load, 1),
            capacity: line(&score.ready, per_node),
            size: match score.behind.filter(|at| now.since(*at).as_secs() > 2) {
                Some(at) => format!("as of {}", format::tick(at, Micros::from_secs(1), run.end)),
                None => format!(
                    "{} ready",
                    score.ready.last().map_or(0, |(_, nodes)| *nodes)
                ),
            },
            overload: figure(
                |it| it.overloaded_seconds,
                format!("{} s", format::thousands(score.overloaded_seconds)),
            ),
            cost: figure(
                |it| it.node_seconds,
                format!("{}.{}", format::thousands(tenths / 10), tenths % 10),
            ),
        }
    }
}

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
    let span = Memo::new(move |_| state.notes.read().stage.fleet.span);
    let ticks = move || {
        let tick = |quarter| {
            format::tick(
                Micros(span.get().0 / 4 * quarter),
                Micros::from_secs(1),
                state.run.read().end,
            )
        };
        (0..=4)
            .map(|quarter| view! { <span>{tick(quarter)}</span> })
            .collect_view()
    };
    view! {
        <div class="policies" role="table" aria-label="Policies under the same load">
            <div class="heads" role="row">
                <b role="columnheader">"Policy"</b>
                <span class="lines" role="columnheader">
                    <span class="demand">"Load"</span>
                    <span class="capacity">"Capacity"</span>
                    <span class="overload">"Overload"</span>
                </span>
                <b role="columnheader">"Overloaded"</b>
                <b role="columnheader">"Cost "<small>"node-minutes"</small></b>
            </div>
            <For each=move || kinds.get() key=|it| it.0 children=move |(kind, about)| lane(state, kind, about) />
            <div class="ticks" aria-hidden="true"><p>{ticks}</p></div>
        </div>
    }
    .into_any()
}

fn lane(state: LabState, kind: &'static str, about: &'static str) -> AnyView {
    let lane = state.view(move |snapshot| {
        let note = &state.notes.read_untracked().stage.fleet;
        let score = note.scores.iter().find(|it| it.policy == kind);
        // In whole seconds, so that the chart changes no more often than its samples.
        let now = Micros::from_secs(snapshot.now.as_secs());
        score.map_or_else(Lane::default, |score| {
            Lane::new(note, score, &state.run.read(), now)
        })
    });
    let is_selected = Memo::new(move |_| state.notes.read().stage.fleet.policy == kind);
    let cells = move || {
        let Lane {
            load,
            capacity,
            size,
            overload,
            cost,
        } = lane.get();
        let area = |line: &str| (!line.is_empty()).then(|| format!("{line}V100H0"));
        // The area under the capacity covers that under the load, so only the overload stays red.
        let (under_load, under_capacity) = (area(&load), area(&capacity));
        view! {
            <div class="plot" role="cell">
                <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
                    <path class="overload" d=under_load />
                    <path class="room" d=under_capacity />
                    <path class="demand" d=load />
                    <path class="capacity" d=capacity />
                </svg>
                <b>{size}</b>
            </div>
            {total("total overloaded", overload)}
            {total("total", cost)}
        }
    };
    view! {
        <div class="lane" role="row" class:selected=is_selected>
            <div role="rowheader">
                <button
                    type="button"
                    title=about
                    aria-pressed=move || is_selected.get().to_string()
                    on:click=move |_| state.open(RunSource::Policy(kind.into()))
                >
                    {policy_name(kind)}
                </button>
                <small>{about}</small>
            </div>
            {cells}
        </div>
    }
    .into_any()
}

fn total(class: &'static str, figure: Figure) -> AnyView {
    view! {
        <p class=class role="cell" style=format!("--share:{}%", figure.share)>
            <b>{figure.text}</b>" "<span class="badge ok" hidden=!figure.is_least>"least"</span>
        </p>
    }
    .into_any()
}
