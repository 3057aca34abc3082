//! Explains the Raft logs: the fate of the visitor's write, and why an entry may be lost.

use quorate::NodeId;
use quorate_sim::intervention::{Write, letter};
use quorate_sim::{CellView, Lab, LogRow, Safety, Snapshot};

use crate::protocol::stage::LogNote;
use crate::tombstone::names;

const RULE: &str = "A leader commits its own entry, and all before it, once a majority has it.";

/// The note beside the logs.
pub(in crate::run) fn note(lab: &Lab, snapshot: &Snapshot) -> LogNote {
    let write = lab.world().latest_write();
    let text = write.map(|write| {
        let (what, why) = fate(write, snapshot);
        format!("{what} {why}")
    });
    LogNote {
        text: text
            .or_else(|| doomed(snapshot))
            .unwrap_or_else(|| RULE.into()),
        has_clients: lab.scenario().workload.client_operations_per_second_milli > 0,
        write: write.filter(|it| !it.holders.is_empty()).map(|it| it.index),
        written: lab.world().written_entries().to_vec(),
    }
}

/// Whether the write is neither committed nor lost.
pub(super) fn is_pending(write: &Write) -> bool {
    !write.is_committed && !write.is_superseded && !write.holders.is_empty()
}

/// What has become of a write, and why, as two sentences.
pub(super) fn fate(write: &Write, snapshot: &Snapshot) -> (String, String) {
    let Write {
        value,
        index,
        leader,
        holders,
        ..
    } = write;
    let voters = &snapshot.log.voters;
    let copies = holders.iter().filter(|node| voters.contains(node)).count();
    let (all, needed) = (voters.len(), voters.len() / 2 + 1);
    // Copies alone commit no entry of an earlier term: see figure 8 of the Raft paper.
    let author = snapshot.nodes.iter().find(|it| it.id == *leader);
    let term = author.and_then(|it| Some(it.raft.as_ref()?.term));
    let is_inherited = snapshot.leader != Some(*leader) || term != Some(write.term);
    let (what, why) = if write.is_committed && is_inherited {
        let why = "A leader's own entry reached a majority, which commits the log up to it";
        ("is committed", why.into())
    } else if write.is_committed {
        (
            "is committed",
            format!("A majority has entry {index}, so every future leader will too"),
        )
    } else if holders.is_empty() {
        (
            "is lost",
            "It was never committed, and no log has it any more".into(),
        )
    } else if write.is_superseded {
        (
            "is lost",
            format!(
                "A new leader was elected without it. Only {} had it",
                names(holders)
            ),
        )
    } else if copies < needed && !reaches_majority(snapshot, *leader, needed) {
        (
            "cannot commit",
            format!("It is on {copies} of {all} nodes, and {leader} reaches no majority"),
        )
    } else if is_inherited {
        let why = "A new leader must first commit an entry of its own";
        ("is not committed yet", why.into())
    } else if copies < needed {
        (
            "is not committed yet",
            format!("Entry {index} is on {copies} of {all} nodes, and needs {needed}"),
        )
    } else {
        (
            "is not committed yet",
            format!("{copies} of {all} nodes have it. The leader awaits their replies"),
        )
    };
    (
        format!("Your write {} {what}.", letter(*value)),
        format!("{why}."),
    )
}

fn reaches_majority(snapshot: &Snapshot, leader: NodeId, needed: usize) -> bool {
    let side = snapshot.sides.iter().find(|side| side.contains(&leader));
    let running = snapshot.log.rows.iter().filter(|row| row.role.is_some());
    let mut reached: Vec<_> = running.map(|row| row.node).collect();
    reached.retain(|node| side.unwrap_or(&snapshot.log.voters).contains(node));
    reached.contains(&leader) && reached.len() >= needed
}

/// Explains the entries of earlier terms that the leader does not have.
fn doomed(snapshot: &Snapshot) -> Option<String> {
    let (leader, rows) = (snapshot.leader?, &snapshot.log.rows);
    let own = rows.iter().find(|row| row.node == leader)?;
    let is_doomed = |cell: &CellView| {
        let is_shared = own
            .cells
            .iter()
            .any(|it| (it.index, it.term) == (cell.index, cell.term));
        // The leader may have compacted an entry that it has.
        let is_compacted = own
            .cells
            .first()
            .is_none_or(|first| cell.index < first.index);
        cell.safety != Safety::Committed && !is_shared && !is_compacted
    };
    let holders = rows
        .iter()
        .filter(|row: &&LogRow| row.cells.iter().any(is_doomed));
    let cells = holders
        .clone()
        .flat_map(|row| &row.cells)
        .filter(|cell| is_doomed(cell));
    let indexes = cells.map(|cell| cell.index);
    let entries = match (indexes.clone().min()?, indexes.max()?) {
        (first, last) if first == last => format!("Entry {first}"),
        (first, last) if first + 1 == last => format!("Entries {first} and {last}"),
        (first, last) => format!("Entries {first} to {last}"),
    };
    let holders = names(&holders.map(|row| row.node).collect::<Vec<_>>());
    Some(format!(
        "{entries} on {holders} will be lost. Raft commits only what a majority has, and the new leader, {leader}, \
         overwrites whatever else differs from its log."
    ))
}
