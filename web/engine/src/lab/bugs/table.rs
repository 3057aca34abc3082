//! Builds the table that compares what a user sees with and without a bug. Each run is one column.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_raft::Role;
use quorate_sim::mutation::stored_value;
use quorate_sim::observer::Invariant;
use quorate_sim::{Lab, NodeView, Operation, ProcessState, Reply, Snapshot};

use super::cards::Card;
use super::harm::{self, Harm};
use super::scripts::KEY;
use crate::lab::protocol::bugs::Row;
use crate::shared::subject::Subject;

/// In a cluster with more nodes than this, nodes in the same state share a row.
const MOST_NODE_ROWS: usize = 5;
/// How many of the latest fleet sizes are listed.
const LISTED_SIZES: usize = 6;
const NONE: &str = "none yet";

/// The state of one run: first that of the whole cluster, then that of each node.
#[derive(Debug, Default)]
pub(super) struct Column {
    /// The label and the text of each row about the whole cluster.
    cluster: Vec<(&'static str, String)>,
    nodes: BTreeMap<NodeId, String>,
}

/// Describes the part of a run in which the card's harm shows.
pub(super) fn column(card: &Card, lab: &Lab, snapshot: &Snapshot) -> Column {
    let has_client = matches!(card.harm, Harm::OldValueRead | Harm::Unanswered);
    let describe = |node: &NodeView| match node.process {
        ProcessState::Crashed => "down".into(),
        ProcessState::Starting { .. } => "booting".into(),
        ProcessState::Draining => "draining".into(),
        _ if card.subject.shows_sets() => harm::set_of(snapshot, node.id),
        _ if card.subject == Subject::Scaling => backlog(node, lab),
        _ if has_client => {
            let stored = describe_value(stored_value(lab.world(), node.id, KEY));
            format!("{}, {stored}", role(node))
        }
        _ => role(node),
    };
    let cluster = match card.subject {
        // No user sees a difference yet, so the nodes' rows may be equal.
        _ if card.harm == Harm::Caught => vec![("Invariants", verdict(snapshot))],
        Subject::Scaling => fleet_rows(snapshot),
        _ if has_client => client_rows(lab),
        _ => Vec::new(),
    };
    let nodes = snapshot.nodes.iter().map(|node| (node.id, describe(node)));
    Column {
        cluster,
        nodes: nodes.collect(),
    }
}

/// Puts two columns side by side.
pub(super) fn rows(with: &Column, without: &Column) -> Vec<Row> {
    let cluster = with
        .cluster
        .iter()
        .zip(&without.cluster)
        .map(|((label, with), (_, without))| Row {
            label: (*label).into(),
            with: with.clone(),
            without: without.clone(),
        });
    let mut ids: Vec<&NodeId> = with.nodes.keys().collect();
    ids.extend(
        without
            .nodes
            .keys()
            .filter(|id| !with.nodes.contains_key(id)),
    );
    let mut nodes: Vec<Row> = Vec::new();
    for id in &ids {
        let cell = |column: &Column| {
            column
                .nodes
                .get(id)
                .map_or("off", String::as_str)
                .to_owned()
        };
        let (with, without) = (cell(with), cell(without));
        let is_same = |row: &&mut Row| row.with == with && row.without == without;
        match nodes.iter_mut().find(is_same) {
            Some(row) if ids.len() > MOST_NODE_ROWS => row.label = format!("{} {id}", row.label),
            _ => nodes.push(Row {
                label: id.to_string(),
                with,
                without,
            }),
        }
    }
    cluster.chain(nodes).collect()
}

/// Names the first invariant that is violated.
fn verdict(snapshot: &Snapshot) -> String {
    match snapshot.invariants.iter().find(|row| row.witness.is_some()) {
        Some(row) => format!("“{}” is violated", Invariant::title_of(row.name)),
        None => "all hold".into(),
    }
}

fn role(node: &NodeView) -> String {
    let Some(raft) = &node.raft else {
        return "worker".into();
    };
    let role = match raft.role {
        Role::Leader => "leader",
        Role::Follower => "follower",
        _ => "candidate",
    };
    format!("{role} in term {}", raft.term)
}

/// Describes how far a serving node is behind the committed log.
fn backlog(node: &NodeView, lab: &Lab) -> String {
    /// A node that lacks fewer entries than this is only waiting for the next message.
    const IN_FLIGHT: u64 = 10;
    let committed = node.raft.as_ref().map(|raft| raft.commit_index);
    match committed.map(|index| lab.world().commit_index().saturating_sub(index)) {
        Some(lag) if lag > IN_FLIGHT => format!("serving, {lag} log entries behind"),
        Some(_) => "serving".into(),
        None => "serving, without the log".into(),
    }
}

/// Describes the value of the scripts' key: `k1 = 2`, or `no k1`.
fn describe_value(value: Option<u64>) -> String {
    match value {
        Some(value) => format!("k{KEY} = {value}"),
        None => format!("no k{KEY}"),
    }
}

/// The last answers that the scripted client got.
fn client_rows(lab: &Lab) -> Vec<(&'static str, String)> {
    let (mut written, mut read) = (NONE.to_owned(), NONE.to_owned());
    for performed in lab.world().operations().iter() {
        match (performed.operation, performed.outcome) {
            (Operation::Put { key: KEY, value }, Some(_)) => written = describe_value(Some(value)),
            (Operation::Get { key: KEY }, Some((Reply::Value(value), _))) => {
                read = describe_value(value);
            }
            _ => {}
        }
    }
    vec![("Last confirmed write", written), ("Last read", read)]
}

/// The latest sizes of the fleet, and the last scaling order.
fn fleet_rows(snapshot: &Snapshot) -> Vec<(&'static str, String)> {
    let sizes = harm::fleet_sizes(snapshot);
    let latest: Vec<String> = sizes[sizes.len().saturating_sub(LISTED_SIZES)..]
        .iter()
        .map(|size| size.nodes.to_string())
        .collect();
    let order = harm::orders(snapshot).pop().map(|view| {
        let decision = &view.decision;
        format!("from {} to {} nodes", decision.current, decision.target)
    });
    vec![
        ("Fleet size", latest.join(" → ")),
        ("Last order", order.unwrap_or(NONE.into())),
    ]
}
