//! The Table view, which shows the nodes, links and messages of the stage as text.

use leptos::prelude::*;
use quorate_base::{Micros, NodeId};
use quorate_sim::{FlightView, NodeView, Snapshot};

use super::facts;
use super::figure::{safety_label, title};
use super::hover::link_state;
use super::motion::glyph;
use crate::format::{count, moment, percent};
use crate::lab::paged::Paged;
use crate::lab::state::LabState;
use crate::lab::turns::{self, soon};
use crate::subject::Subject;

/// The three tables. Each is rendered in a task of its own, so that a large cluster does not block a frame.
#[component]
pub(super) fn Tables() -> impl IntoView {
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

/// The contents of the node table. The columns depend on the subject.
#[derive(Clone, Debug, Default, PartialEq)]
struct Nodes {
    columns: &'static [&'static str],
    rows: Vec<(NodeId, Vec<String>)>,
}

impl Nodes {
    fn new(state: LabState, snapshot: &Snapshot, max_rows: usize) -> Self {
        let subject = state.subject.get();
        let row = |node: &NodeView| match subject {
            Subject::Elections => (node.id, cells(snapshot, node)),
            _ => (node.id, facts::cells(snapshot, node, state)),
        };
        Self {
            columns: if subject == Subject::Elections {
                RAFT_COLUMNS
            } else {
                facts::columns(subject)
            },
            rows: snapshot.nodes.iter().take(max_rows).map(row).collect(),
        }
    }
}

#[component]
fn NodeTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let paged = Paged::new();
    let is_suspended = Signal::stored(false);
    let nodes = turns::view(state, is_suspended, move |snapshot| {
        Nodes::new(state, snapshot, paged.most())
    });
    let has_more = state.view(move |snapshot| snapshot.nodes.len() > paged.most());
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
        {paged.button("More nodes", has_more.into())}
    }
}

/// The cells under [`RAFT_COLUMNS`]. A worker has only a role.
fn cells(snapshot: &Snapshot, node: &NodeView) -> Vec<String> {
    let role = title(snapshot, node).to_owned();
    let Some(raft) = &node.raft else {
        return vec![role];
    };
    let newest = raft
        .tail
        .last()
        .map(|cell| format!("term {}, {}", cell.term, safety_label(cell.safety)));
    vec![
        role,
        raft.term.to_string(),
        raft.commit_index.to_string(),
        raft.stable_index.to_string(),
        raft.last_index.to_string(),
        newest.unwrap_or_default(),
        raft.timer_permille.map_or_default(percent),
        raft.votes.map_or_default(|votes| votes.to_string()),
    ]
}

/// One row of the node table. Empty and missing cells show a dash.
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

/// The sides of the partition, and a table of the faulty links.
#[component]
fn LinkTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let links = Memo::new(move |_| {
        let snapshot = state.reading.read();
        let exists = |node| snapshot.nodes.iter().any(|view| view.id == node);
        snapshot
            .links
            .iter()
            .copied()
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
    let has_more = Signal::derive(move || links.read().len() > paged.most());
    let sides = Memo::new(move |_| {
        let snapshot = state.reading.read();
        let side = |side: &Vec<NodeId>| {
            side.iter()
                .map(ToString::to_string)
                .collect::<Vec<_>>()
                .join(" ")
        };
        snapshot
            .sides
            .iter()
            .map(side)
            .collect::<Vec<_>>()
            .join(" | ")
    });
    let partition_text = move || match sides.get() {
        sides if sides.is_empty() => "All running voters can reach each other.".to_owned(),
        sides => format!("The network is partitioned: {sides}."),
    };
    view! {
        <p>{partition_text}</p>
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
        {paged.button("More links", has_more)}
    }
}

/// A table of the messages in flight.
#[component]
fn FlightTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let paged = Paged::new();
    let is_suspended = Signal::stored(false);
    let flights = turns::view(state, is_suspended, |snapshot| snapshot.flights.clone());
    let rows = move || {
        let end = state.run.read().end;
        let flights = flights.get().into_iter().take(paged.most());
        flights.map(|flight| flight_row(flight, end)).collect_view()
    };
    let has_more = Signal::derive(move || flights.read().len() > paged.most());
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
        {paged.button("More messages", has_more)}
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
