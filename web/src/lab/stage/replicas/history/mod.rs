//! The History diagram: a lane for each replica card, with the replica's edits, merges, prunings and offline periods.
//!
//! The events are HTML buttons, which a screen reader reads in order. Only the arrows are SVG.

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

/// The SVG definitions of the arrowheads. They stop short of the dot that they point at.
const ARROWHEADS: &str = "\
    <marker id=tip markerUnits=userSpaceOnUse markerWidth=8 markerHeight=8 refX=12 refY=4 orient=auto>\
    <path d='M0 0L8 4L0 8z'/></marker>\
    <marker id=latest-tip markerUnits=userSpaceOnUse markerWidth=11 markerHeight=11 refX=15 refY=5.5 orient=auto>\
    <path d='M0 0L11 5.5L0 11z'/></marker>";

/// Identifies an event across updates. A message in flight has no number, so the other fields tell those apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct EventKey {
    number: Option<u64>,
    at: Micros,
    node: NodeId,
    /// The sender of the event's message, and the time when it was sent.
    departure: Option<(NodeId, Micros)>,
}

impl EventKey {
    fn of(event: &Event) -> Self {
        Self {
            number: event.number,
            at: event.at,
            node: event.node,
            departure: transfer(event).map(|message| (message.from, message.sent)),
        }
    }
}

/// The whole diagram, with its heading.
pub(super) fn history(state: LabState) -> AnyView {
    let container = NodeRef::<Section>::new();
    let width = width::observed(move || container.get().map(Into::into));
    let lanes = Memo::new(move |_| state.notes.read().stage.lanes.clone());
    let layout = Memo::new(move |_| {
        // A wider diagram spreads its events further apart.
        let step = (width.get() / 32.0).clamp(0.75, 2.0);
        Layout::new(&lanes.read(), step)
    });
    let latest = Memo::new(move |_| latest_arrow(&layout.read(), state.is_about("merge")));
    let names = move || {
        let name = |node: NodeId| view! { <b class=colour(node)>{node.to_string()}</b> };
        layout.read().nodes.iter().copied().map(name).collect_view()
    };
    let delivered =
        Memo::new(move |_| arrows(&layout.read(), latest.get(), &delivered_share) + ARROWHEADS);
    let reduced_motion = ReducedMotion::query();
    let in_flight = Memo::new(move |_| {
        arrows(&layout.read(), latest.get(), &|event| {
            undelivered_share(state, event, reduced_motion)
        })
    });
    let tab_stop = Memo::new(move |_| {
        layout
            .read()
            .marks
            .iter()
            .rposition(|mark| is_button(&mark.event))
    });
    // The marks are keyed by event, so a button keeps the keyboard focus while it moves to the left.
    let keys = move || {
        layout
            .read()
            .marks
            .iter()
            .map(|mark| EventKey::of(&mark.event))
            .collect::<Vec<_>>()
    };
    let keyed_mark = move |key: EventKey| {
        let found = Memo::new(move |_| {
            let layout = layout.read();
            let index = layout
                .marks
                .iter()
                .position(|mark| EventKey::of(&mark.event) == key)?;
            let is_latest = latest.get() == Some(index);
            let is_tab_stop = tab_stop.get() == Some(index);
            Some((layout.marks[index].clone(), is_latest, is_tab_stop))
        });
        move || {
            let (mark, is_latest, is_tab_stop) = found.get()?;
            Some(mark_view(state, &mark, is_latest, is_tab_stop))
        }
    };
    let size = move || {
        let layout = layout.read();
        format!(
            "--lanes:{};--width:{:.2}em",
            layout.nodes.len(),
            layout.width
        )
    };
    view! {
        <section class="history" aria-label="History" node_ref=container style=size>
            {heading(state)}
            <div class="lane-names" aria-hidden="true">{names}</div>
            <div class="lane-window">
                <div class="lanes" on:keydown=move |event| move_focus(&event)>
                    {move || layout.read().absences.iter().map(absence).collect_view()}
                    <svg aria-hidden="true" inner_html=delivered></svg>
                    <svg aria-hidden="true" inner_html=in_flight></svg>
                    <For each=keys key=|key| *key children=keyed_mark />
                </div>
            </div>
        </section>
    }
    .into_any()
}

/// The title, and the buttons that switch to the other branch and return to the latest time.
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
                on:click=move |_| state.ask(&Request::SwapBranches)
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

/// The index of the mark whose arrow is highlighted and labelled.
///
/// This is the last mark, or the last completed merge while a story discusses one. Returns `None` if it has no arrow.
fn latest_arrow(layout: &Layout, is_about_merge: bool) -> Option<usize> {
    let is_wanted = |mark: &Mark| !is_about_merge || matches!(mark.event.kind, Kind::Merge(_));
    let index = layout.marks.iter().rposition(is_wanted)?;
    layout.marks[index].origin.map(|_| index)
}

/// The share of its arrow to draw for a completed merge, which is all of it. Returns `None` for other events.
fn delivered_share(event: &Event) -> Option<f64> {
    matches!(event.kind, Kind::Merge(_)).then_some(1.0)
}

/// The share of its arrow to draw for a message that is in flight or was ignored. Returns `None` for other events.
fn undelivered_share(state: LabState, event: &Event, reduced_motion: ReducedMotion) -> Option<f64> {
    match &event.kind {
        Kind::Ignored(_) => Some(1.0),
        // Without animation, the arrow stays halfway.
        Kind::InFlight(_) if reduced_motion.is_wanted() => Some(0.5),
        Kind::InFlight(message) => {
            let elapsed = state.frame.read().now.since(message.sent);
            let flight_time = event.at.since(message.sent);
            Some((real(elapsed.0) / real(flight_time.0.max(1))).min(1.0))
        }
        _ => None,
    }
}

/// The SVG markup of the arrows. `progress` gives the share of an event's arrow to draw, or `None` to omit it.
///
/// The markup contains only numbers and constants, so it is safe for `inner_html`.
fn arrows(
    layout: &Layout,
    latest: Option<usize>,
    progress: &dyn Fn(&Event) -> Option<f64>,
) -> String {
    let y = |spot: Spot| (real(spot.lane as u64) + 0.5) * 100.0 / real(layout.nodes.len() as u64);
    let arrow = |(index, mark): (usize, &Mark)| {
        let (from, to) = (mark.origin?, mark.center);
        let travelled = progress(&mark.event)?;
        let line = |class: &str, share: f64| {
            let (x1, y1) = (from.x, y(from));
            let (x2, y2) = (x1 + (to.x - x1) * share, y1 + (y(to) - y1) * share);
            format!("<line class={class} x1={x1:.2}em y1={y1:.1}% x2={x2:.2}em y2={y2:.1}% />")
        };
        // An unfinished arrow also shows the route that lies ahead of it.
        let route = if travelled < 1.0 {
            line("route", 1.0)
        } else {
            String::new()
        };
        let class = if latest == Some(index) {
            "latest"
        } else {
            "earlier"
        };
        Some(route + &line(class, travelled))
    };
    layout.marks.iter().enumerate().filter_map(arrow).collect()
}

/// The band for a period in which a node is offline or down.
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

/// Whether the visitor can select an event to rewind to it.
const fn is_button(event: &Event) -> bool {
    !matches!(event.kind, Kind::InFlight(_) | Kind::Becomes(_))
}

/// The element for one event. A change of presence is text for screen readers only, because its band shows it.
fn mark_view(state: LabState, mark: &Mark, is_latest: bool, is_tab_stop: bool) -> AnyView {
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
    let side = if origin.is_some_and(|origin| origin.lane < center.lane) {
        "below"
    } else {
        "above"
    };
    let class = format!("event {kind} {side} {}", colour(event.node));
    let style = format!(
        "--lane:{};left:{:.2}em;width:{width:.2}em",
        center.lane, center.x
    );
    let label = match transfer(event) {
        Some(message) if is_latest => Some(message.label.clone()),
        _ => None,
    };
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

/// Describes an event in a sentence, for its tooltip and for screen readers.
fn describe(Event { node, kind, .. }: &Event) -> String {
    match kind {
        Kind::Add(edit) => format!("{node} adds {} {}", edit.element, edit.adds),
        Kind::Remove(edit) => format!("{node} removes {} {}", edit.element, edit.adds),
        Kind::Merge(message) => format!("{node} merges {} from {}", message.label, message.from),
        Kind::InFlight(message) => format!(
            "In flight from {} to {node}: {}",
            message.from, message.label
        ),
        Kind::Ignored(message) => format!("{node} has ignored a delta from {}", message.from),
        Kind::Prune => format!("{node} has pruned tombstones"),
        Kind::Becomes(Presence::Online) => format!("{node} is back online."),
        Kind::Becomes(Presence::Offline) => format!("{node} goes offline."),
        Kind::Becomes(Presence::Down) => format!("{node} goes down."),
    }
}
