//! The Table view of the stage: nodes, links and messages.

use leptos::prelude::*;
use quorate_base::{Micros, NodeId};
use quorate_sim::{FlightView, NodeView, Snapshot};

use super::facts;
use super::figure::{safety_word, title};
use super::hover::link_state;
use super::motion::glyph;
use crate::format::{count, moment, percent};
use crate::lab::paged::Paged;
use crate::lab::state::LabState;
use crate::lab::turns::{self, soon};
use crate::subject::Subject;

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

/// The columns for Elections.
const RAFT_COLUMNS: &[&str] = &[
    "role",
    "term",
    "commit index",
    "on disk",
    "last index",
    "newest entry",
    "timer",
    "votes",
];

/// The nodes under the current subject.
#[derive(Clone, Debug, Default, PartialEq)]
struct Nodes {
    columns: &'static [&'static str],
    rows: Vec<(NodeId, Vec<String>)>,
}

impl Nodes {
    fn new(state: LabState, picture: &Snapshot, most: usize) -> Self {
        let subject = state.subject.get();
        let row = |node: &NodeView| match subject {
            Subject::Elections => (node.id, cells(picture, node)),
            _ => (node.id, facts::cells(picture, node, state)),
        };
        Self {
            columns: if subject == Subject::Elections {
                RAFT_COLUMNS
            } else {
                facts::columns(subject)
            },
            rows: picture.nodes.iter().take(most).map(row).collect(),
        }
    }
}

#[component]
fn NodeTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let paged = Paged::new();
    let nodes = turns::view(state, false.into(), move |picture| {
        Nodes::new(state, picture, paged.most())
    });
    let is_cut = state.view(move |picture| picture.nodes.len() > paged.most());
    let head = move || {
        let columns = nodes.read().columns.iter();
        columns
            .map(|name| view! { <th scope="col">{*name}</th> })
            .collect_view()
    };
    let rows = move || {
        let Nodes { columns, rows } = nodes.get();
        rows.into_iter()
            .map(|row| node_row(row, columns.len()))
            .collect_view()
    };
    view! {
        <table class="table tight">
            <caption>"Nodes"</caption>
            <thead>
                <tr>
                    <th scope="col">"node"</th>
                    {head}
                </tr>
            </thead>
            <tbody>{rows}</tbody>
        </table>
        {paged.button("More nodes", is_cut.into())}
    }
}

/// The cells under [`RAFT_COLUMNS`]. A worker has only a role.
fn cells(snapshot: &Snapshot, node: &NodeView) -> Vec<String> {
    let role = title(snapshot, node).to_owned();
    let Some(raft) = &node.raft else {
        return vec![role];
    };
    let newest = raft.tail.last();
    let newest = newest.map(|cell| format!("term {}, {}", cell.term, safety_word(cell.safety)));
    vec![
        role,
        raft.term.to_string(),
        raft.commit_index.to_string(),
        raft.stable_index.to_string(),
        raft.last_index.to_string(),
        newest.unwrap_or_default(),
        raft.timer_permille.map(percent).unwrap_or_default(),
        raft.votes
            .map(|votes| votes.to_string())
            .unwrap_or_default(),
    ]
}

/// Empty and missing cells show a dash.
fn node_row((node, mut cells): (NodeId, Vec<String>), columns: usize) -> impl IntoView {
    cells.resize(columns, String::new());
    let cell = |text: String| {
        let text = if text.is_empty() {
            "–".to_owned()
        } else {
            text
        };
        view! { <td>{text}</td> }
    };
    view! {
        <tr>
            <th scope="row">{node.to_string()}</th>
            {cells.into_iter().map(cell).collect_view()}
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
        sides if sides.is_empty() => "All running voters can reach each other.".to_owned(),
        sides => format!("The network is partitioned: {sides}."),
    };
    view! {
        <p>{sides_words}</p>
        <table class="table tight" hidden=move || links.read().is_empty()>
            <caption>"Faulty links"</caption>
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
            "message in flight",
            "messages in flight",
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
                    <th scope="col">"content"</th>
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
