//! The picture History: a lane for each card, with its edits, merges, prunings and offline periods.
//!
//! The events are a list of buttons, which a screen reader reads in order. Only the arrows are drawn.

mod layout;

use leptos::html::Section;
use leptos::prelude::*;
use quorate_base::{Micros, NodeId};
use quorate_sim::History;

use super::colour;
use crate::format;
use crate::lab::arrows::move_focus;
use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::lanes::{Event, Kind, Presence};
use crate::shared::canvas::{ReducedMotion, real};
use crate::shared::width;
use layout::{Absence, Layout, Mark, Spot, transfer};

/// Arrowheads, which stop short of the dot that they point at.
const TIPS: &str = "\
    <marker id=tip markerUnits=userSpaceOnUse markerWidth=8 markerHeight=8 refX=12 refY=4 orient=auto>\
    <path d='M0 0L8 4L0 8z'/></marker>\
    <marker id=latest-tip markerUnits=userSpaceOnUse markerWidth=11 markerHeight=11 refX=15 refY=5.5 orient=auto>\
    <path d='M0 0L11 5.5L0 11z'/></marker>";

/// The number of an event, and for a message without one: when it is due, and where from and to.
type Key = (Option<u64>, Micros, NodeId, Option<(NodeId, Micros)>);

fn key(event: &Event) -> Key {
    (
        event.number,
        event.at,
        event.node,
        transfer(event).map(|it| (it.from, it.sent)),
    )
}

pub(super) fn history(state: LabState) -> AnyView {
    let frame = NodeRef::<Section>::new();
    let width = width::observed(move || frame.get().map(Into::into));
    let lanes = Memo::new(move |_| state.notes.read().stage.lanes.clone());
    let layout =
        Memo::new(move |_| Layout::new(&lanes.read(), (width.get() / 32.0).clamp(0.75, 2.0)));
    let latest = Memo::new(move |_| latest_arrow(&layout.read(), state.is_about("merge")));
    let names = move || {
        let name = |node: NodeId| view! { <b class=colour(node)>{node.to_string()}</b> };
        layout.read().nodes.iter().copied().map(name).collect_view()
    };
    let delivered = Memo::new(move |_| {
        arrows(&layout.read(), latest.get(), &|event| {
            matches!(event.kind, Kind::Merge(_)).then_some(1.0)
        }) + TIPS
    });
    let reduced = ReducedMotion::query();
    let in_flight = Memo::new(move |_| {
        arrows(&layout.read(), latest.get(), &|event| match &event.kind {
            Kind::Ignored(_) => Some(1.0),
            Kind::InFlight(_) if reduced.is_wanted() => Some(0.5),
            Kind::InFlight(message) => {
                let elapsed = state.frame.read().now.since(message.sent);
                Some((real(elapsed.0) / real(event.at.since(message.sent).0.max(1))).min(1.0))
            }
            _ => None,
        })
    });
    let tab_stop = Memo::new(move |_| {
        layout
            .read()
            .marks
            .iter()
            .rposition(|it| is_button(&it.event))
    });
    // An event keeps its element while it moves to the left, so that it keeps the focus too.
    let keys =
        move || layout.with(|it| it.marks.iter().map(|it| key(&it.event)).collect::<Vec<_>>());
    let keyed_mark = move |wanted: Key| {
        let found = Memo::new(move |_| {
            let layout = layout.read();
            let index = layout
                .marks
                .iter()
                .position(|it| key(&it.event) == wanted)?;
            let is = |other: Memo<Option<usize>>| other.get() == Some(index);
            Some((layout.marks[index].clone(), is(latest), is(tab_stop)))
        });
        move || {
            found
                .get()
                .map(|(it, is_latest, is_tab_stop)| mark(state, &it, is_latest, is_tab_stop))
        }
    };
    let size =
        move || layout.with(|it| format!("--lanes:{};--width:{:.2}em", it.nodes.len(), it.width));
    view! {
        <section class="history" aria-label="History" node_ref=frame style=size>
            {heading(state)}
            <div class="lane-names" aria-hidden="true">{names}</div>
            <div class="lane-window">
                <div class="lanes" on:keydown=move |event| move_focus(&event)>
                    {move || layout.read().absences.iter().map(absence).collect_view()}
                    <svg aria-hidden="true" inner_html=delivered></svg>
                    <svg aria-hidden="true" inner_html=in_flight></svg>
                    <For each=keys key=|it| *it children=keyed_mark />
                </div>
            </div>
        </section>
    }
    .into_any()
}

fn heading(state: LabState) -> AnyView {
    let reached = move || state.with_history(History::end);
    let is_rewound = state.view(move |snapshot| snapshot.now < reached());
    view! {
        <header>
            <h2>"History"</h2>
            <span class="sub">"An arrow is a merge. Select an event to rewind."</span>
            <button
                class="text-button"
                type="button"
                title="Switch to the branch that your action replaced. The current branch is kept."
                hidden=state.of_run(|run| run.other.is_none())
                on:click=move |_| state.ask(&Request::SwapFutures)
            >
                "Other branch"
            </button>
            <button
                class="text-button"
                type="button"
                hidden=move || !is_rewound.get()
                on:click=move |_| state.visit(reached())
            >
                "Go to the latest"
            </button>
            <span aria-hidden="true">"Now"</span>
        </header>
    }
    .into_any()
}

/// The mark whose arrow has a label: the last, unless a story is about the merge before those in flight.
fn latest_arrow(layout: &Layout, is_about_merge: bool) -> Option<usize> {
    let is_wanted = |it: &Mark| !is_about_merge || matches!(it.event.kind, Kind::Merge(_));
    let index = layout.marks.iter().rposition(is_wanted)?;
    layout.marks[index].origin.map(|_| index)
}

/// The markup of the arrows for which `progress` says how far they have grown. It holds only numbers and constants.
fn arrows(
    layout: &Layout,
    latest: Option<usize>,
    progress: &dyn Fn(&Event) -> Option<f64>,
) -> String {
    let y = |spot: Spot| (real(spot.lane as u64) + 0.5) * 100.0 / real(layout.nodes.len() as u64);
    let arrow = |(index, mark): (usize, &Mark)| {
        let (from, to, done) = (mark.origin?, mark.center, progress(&mark.event)?);
        let line = |class: &str, share: f64| {
            let (x1, y1) = (from.x, y(from));
            let (x2, y2) = (x1 + (to.x - x1) * share, y1 + (y(to) - y1) * share);
            format!("<line class={class} x1={x1:.2}em y1={y1:.1}% x2={x2:.2}em y2={y2:.1}% />")
        };
        let route = if done < 1.0 {
            line("route", 1.0)
        } else {
            String::new()
        };
        Some(
            route
                + &line(
                    if latest == Some(index) {
                        "latest"
                    } else {
                        "earlier"
                    },
                    done,
                ),
        )
    };
    layout.marks.iter().enumerate().filter_map(arrow).collect()
}

fn absence(absence: &Absence) -> AnyView {
    let Spot { x, lane } = absence.start;
    let end = absence
        .end
        .map_or("100%".into(), |end| format!("{end:.2}em"));
    let name = if absence.presence == Presence::Down {
        "Down"
    } else {
        "Offline"
    };
    let style = format!("--lane:{lane};left:{x:.2}em;width:calc({end} - {x:.2}em)");
    view! { <p class="absence" aria-hidden="true" style=style><span>{name}</span></p> }.into_any()
}

const fn is_button(event: &Event) -> bool {
    !matches!(event.kind, Kind::InFlight(_) | Kind::Becomes(_))
}

fn mark(state: LabState, mark: &Mark, is_latest: bool, is_tab_stop: bool) -> AnyView {
    let Mark {
        event,
        center,
        width,
        text,
        origin,
    } = mark;
    let (kind, part) = match &event.kind {
        Kind::Add(edit) => ("added", format!("add.{}", edit.adds)),
        Kind::Remove(edit) => ("removed", format!("removal.{}", edit.adds)),
        Kind::Prune => ("pruned", "pruned".into()),
        Kind::Merge(_) if origin.is_none() => ("received", String::new()),
        Kind::Merge(_) => ("merged", String::new()),
        Kind::Ignored(_) => ("merged due", "ignored".into()),
        Kind::InFlight(_) => ("merged due", "delta".into()),
        Kind::Becomes(_) => return view! { <span class="sr">{describe(event)}</span> }.into_any(),
    };
    // The label goes on the side that the arrow does not come from.
    let side = if origin.is_some_and(|it| it.lane < center.lane) {
        "below"
    } else {
        "above"
    };
    let class = format!("event {kind} {side} {}", colour(event.node));
    let style = format!(
        "--lane:{};left:{:.2}em;width:{width:.2}em",
        center.lane, center.x
    );
    let label = transfer(event)
        .filter(|_| is_latest)
        .map(|it| it.label.clone());
    let (at, description) = (event.at, describe(event));
    if !is_button(event) {
        return view! {
            <i class=class style=style data-part=part data-label=label role="img" aria-label=description></i>
        }
            .into_any();
    }
    let name = format!("{description}. Rewind to {}", format::moment(at, at));
    view! {
        <button
            class=class
            style=style
            type="button"
            data-part=part
            data-label=label
            tabindex=if is_tab_stop { "0" } else { "-1" }
            title=name.clone()
            aria-label=name
            on:click=move |_| state.visit(at)
        >
            <span>{text.clone()}</span>
        </button>
    }
    .into_any()
}

/// An event as a sentence, which contains the text of its box.
fn describe(Event { node, kind, .. }: &Event) -> String {
    match kind {
        Kind::Add(edit) => format!("{node} adds {} {}", edit.element, edit.adds),
        Kind::Remove(edit) => format!("{node} removes {} {}", edit.element, edit.adds),
        Kind::Merge(it) => format!("{node} merges {} from {}", it.label, it.from),
        Kind::InFlight(it) => format!("In flight from {} to {node}: {}", it.from, it.label),
        Kind::Ignored(it) => format!("{node} has ignored a delta from {}", it.from),
        Kind::Prune => format!("{node} has pruned tombstones"),
        Kind::Becomes(Presence::Online) => format!("{node} is back online."),
        Kind::Becomes(Presence::Offline) => format!("{node} goes offline."),
        Kind::Becomes(Presence::Down) => format!("{node} goes down."),
    }
}
