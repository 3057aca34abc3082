//! The stage in words: tables of nodes, links and messages.

use leptos::prelude::*;
use quorate::{Micros, NodeId};
use quorate_sim::{FlightView, NodeView, Snapshot};

use super::figure::{safety_word, title};
use super::hover::link_state;
use super::motion::glyph;
use crate::format::{count, moment, percent};
use crate::paged::Paged;
use crate::state::LabState;
use crate::turns::{self, soon};

/// The tables.
#[component]
pub(super) fn Twin() -> impl IntoView {
    view! {
        <div class="stage-twin" role="region" aria-label="The stage as tables" tabindex="0">
            {soon(NodeTable)}
            {soon(LinkTable)}
            {soon(FlightTable)}
        </div>
    }
}

#[component]
fn NodeTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let paged = Paged::new();
    let nodes = turns::view(state, false.into(), move |picture| {
        let shown = picture.nodes.iter().take(paged.most());
        let rows = shown.map(|node| (node.id, cells(picture, node)));
        rows.collect::<Vec<_>>()
    });
    let is_cut = state.view(move |picture| picture.nodes.len() > paged.most());
    view! {
        <table class="table tight">
            <caption>"Nodes"</caption>
            <thead>
                <tr>
                    <th scope="col">"node"</th>
                    <th scope="col">"role"</th>
                    <th scope="col" class="r">"term"</th>
                    <th scope="col" class="r">"commit"</th>
                    <th scope="col" class="r">"on disk"</th>
                    <th scope="col" class="r">"last"</th>
                    <th scope="col">"newest entry"</th>
                    <th scope="col" class="r">"timer"</th>
                    <th scope="col" class="r">"votes"</th>
                    <th scope="col" class="r">"cpu"</th>
                    <th scope="col" class="r">"queue"</th>
                    <th scope="col" class="r">"live"</th>
                    <th scope="col" class="r">"removed"</th>
                </tr>
            </thead>
            <tbody>{move || nodes.get().into_iter().map(node_row).collect_view()}</tbody>
        </table>
        {paged.button("More nodes", is_cut.into())}
    }
}

/// The cells of a node's row, from its role on. A worker has no part in the consensus.
fn cells(snapshot: &Snapshot, node: &NodeView) -> [String; 12] {
    let raft = node.raft.as_ref();
    let dash = || "–".to_owned();
    let number =
        |of: fn(&quorate_sim::RaftView) -> u64| raft.map_or_else(dash, |raft| of(raft).to_string());
    let newest = raft.and_then(|raft| raft.tail.last());
    [
        title(snapshot, node).to_owned(),
        number(|raft| raft.term),
        number(|raft| raft.commit_index),
        number(|raft| raft.stable_index),
        number(|raft| raft.last_index),
        newest.map_or_else(dash, |cell| {
            format!("term {}, {}", cell.term, safety_word(cell.safety))
        }),
        raft.and_then(|raft| raft.timer_permille)
            .map_or_else(dash, percent),
        raft.and_then(|raft| raft.votes)
            .map_or_else(dash, |votes| votes.to_string()),
        percent(node.cpu_permille),
        node.queue.to_string(),
        node.live.to_string(),
        node.tombstones.to_string(),
    ]
}

fn node_row((node, cells): (NodeId, [String; 12])) -> impl IntoView {
    const NUMERIC: [bool; 12] = [
        false, true, true, true, true, false, true, true, true, true, true, true,
    ];
    let cell = |(words, is_numeric): (String, bool)| {
        view! { <td class=if is_numeric { "r mono" } else { "" }>{words}</td> }
    };
    view! {
        <tr>
            <th scope="row">{node.to_string()}</th>
            {cells.into_iter().zip(NUMERIC).map(cell).collect_view()}
        </tr>
    }
}

#[component]
fn LinkTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let links = Memo::new(move |_| {
        let picture = state.reading.read();
        let exists = |node| picture.nodes.iter().any(|view| view.id == node);
        let links = picture.links.iter().copied();
        links
            .filter(|link| exists(link.a) && exists(link.b))
            .collect::<Vec<_>>()
    });
    let paged = Paged::new();
    let rows = move || {
        let links = links.get().into_iter().take(paged.most());
        let rows = links.map(|link| {
            view! {
                <tr>
                    <th scope="row">{format!("{}–{}", link.a, link.b)}</th>
                    <td>{link_state(link.state)}</td>
                </tr>
            }
        });
        rows.collect_view()
    };
    let is_cut = Signal::derive(move || links.read().len() > paged.most());
    let sides = Memo::new(move |_| {
        let picture = state.reading.read();
        let side = |side: &Vec<NodeId>| {
            side.iter()
                .map(ToString::to_string)
                .collect::<Vec<_>>()
                .join(" ")
        };
        picture
            .sides
            .iter()
            .map(side)
            .collect::<Vec<_>>()
            .join(" | ")
    });
    let sides_words = move || match sides.get() {
        sides if sides.is_empty() => "Every running voter reaches every other.".to_owned(),
        sides => format!("The network is cut: {sides}."),
    };
    view! {
        <p>{sides_words}</p>
        <table class="table tight" hidden=move || links.read().is_empty()>
            <caption>"Links that are not whole"</caption>
            <thead>
                <tr>
                    <th scope="col">"link"</th>
                    <th scope="col">"state"</th>
                </tr>
            </thead>
            <tbody>{rows}</tbody>
        </table>
        {paged.button("More links", is_cut)}
    }
}

#[component]
fn FlightTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let paged = Paged::new();
    let flights = turns::view(state, false.into(), |picture| picture.flights.clone());
    let rows = move || {
        let end = state.run.read().end;
        let flights = flights.get().into_iter().take(paged.most());
        flights.map(|flight| flight_row(flight, end)).collect_view()
    };
    let is_cut = Signal::derive(move || flights.read().len() > paged.most());
    let caption = move || {
        count(
            flights.read().len(),
            "message under way",
            "messages under way",
        )
    };
    view! {
        <table class="table tight">
            <caption>{caption}</caption>
            <thead>
                <tr>
                    <th scope="col">"from"</th>
                    <th scope="col">"to"</th>
                    <th scope="col">"kind"</th>
                    <th scope="col">"says"</th>
                    <th scope="col" class="r">"term"</th>
                    <th scope="col" class="r">"sent"</th>
                    <th scope="col" class="r">"arrives"</th>
                </tr>
            </thead>
            <tbody>{rows}</tbody>
        </table>
        {paged.button("More messages", is_cut)}
    }
}

fn flight_row(flight: FlightView, end: Micros) -> impl IntoView {
    let arrives = if flight.lost {
        "lost".to_owned()
    } else {
        moment(flight.arrives, end)
    };
    view! {
        <tr>
            <th scope="row">{flight.from.to_string()}</th>
            <td>{flight.to.to_string()}</td>
            <td>{glyph(flight.kind).name()}</td>
            <td>{flight.label}</td>
            <td class="r mono">{flight.term}</td>
            <td class="r mono">{moment(flight.sent, end)}</td>
            <td class="r mono">{arrives}</td>
        </tr>
    }
}
