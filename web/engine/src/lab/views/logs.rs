//! Annotates the table "Logs and votes" with the number of copies and the outcome of the latest writes.

use quorate_base::NodeId;
use quorate_raft::EntryKind;
use quorate_sim::writes::{Write, letter};
use quorate_sim::{Action, CellView, Lab, LogView, Safety};

use super::ballots;
use crate::lab::protocol::logs::{LogNote, Meter, Verdict};

/// How many writes have a meter.
const METERS: usize = 2;

/// Builds the annotations for the current state of the logs.
pub(crate) fn note(lab: &Lab, log: &LogView) -> LogNote {
    let (scenario, writes) = (lab.scenario(), lab.world().writes());
    let mut actions = scenario.actions.iter();
    let is_scripted = actions.any(|timed| matches!(timed.action, Action::Put { .. }));
    let meters = if writes.is_empty() && is_scripted {
        last_commands(log)
    } else {
        let last = &writes[writes.len().saturating_sub(METERS)..];
        last.iter()
            .map(|write| copies(write, &log.voters))
            .collect()
    };
    LogNote {
        has_clients: is_scripted || scenario.workload.client_operations_per_second_milli > 0,
        order: None,
        written: lab.world().written_entries().to_vec(),
        overwritten: writes
            .last()
            .map_or_else(Vec::new, |write| overwritten(write, lab, log)),
        meters,
        appends: ballots::latest_appends(lab),
    }
}

/// Builds the meter that counts the voters that hold one of the visitor's writes.
fn copies(write: &Write, voters: &[NodeId]) -> Meter {
    Meter {
        label: format!("Copies of {}", letter(write.value)),
        count: write
            .holders
            .iter()
            .filter(|holder| voters.contains(holder))
            .count(),
        voters: voters.len(),
        verdict: if write.is_superseded || write.holders.is_empty() {
            Verdict::Lost
        } else if write.is_committed {
            Verdict::Committed
        } else {
            Verdict::NotCommitted
        },
    }
}

/// Builds meters for the latest scripted writes, such as those that demonstrate an injected bug. Unlike the visitor's
/// writes they have no letter, so they are identified by index and term.
fn last_commands(log: &LogView) -> Vec<Meter> {
    let rows = log.rows.iter().filter(|row| log.voters.contains(&row.node));
    let cells = rows.flat_map(|row| &row.cells);
    let commands = cells.clone().filter(|cell| cell.kind == EntryKind::Command);
    let mut entries: Vec<_> = commands
        .clone()
        .map(|cell| (cell.index, cell.term))
        .collect();
    entries.sort_unstable();
    entries.dedup();
    let meter = |&(index, term): &(u64, u64)| {
        let is_copy = |cell: &&CellView| (cell.index, cell.term) == (index, term);
        let replaces = |cell: &CellView| {
            cell.index == index && cell.term != term && cell.safety == Safety::Committed
        };
        let copies = || commands.clone().filter(is_copy);
        let verdict = if cells.clone().any(replaces) {
            Verdict::Lost
        } else if copies().any(|cell| cell.safety == Safety::Committed) {
            Verdict::Committed
        } else {
            Verdict::NotCommitted
        };
        Meter {
            label: format!("Entry {index}, term {term}"),
            count: copies().count(),
            voters: log.voters.len(),
            verdict,
        }
    };
    let last = &entries[entries.len().saturating_sub(METERS)..];
    last.iter().map(meter).collect()
}

/// The nodes that have dropped a write, each with the entry that took its place.
fn overwritten(write: &Write, lab: &Lab, log: &LogView) -> Vec<(NodeId, String)> {
    let cause = |node: NodeId| {
        let row = log.rows.iter().find(|row| row.node == node)?;
        let entry = row.cells.iter().rfind(|cell| cell.index <= write.index)?;
        let leader = lab
            .history()
            .leaders()
            .iter()
            .find(|leader| leader.term == entry.term)?;
        Some(format!("by {}'s entry {}", leader.node, entry.index))
    };
    let nodes = write.overwritten_on.iter();
    nodes
        .map(|node| (*node, cause(*node).unwrap_or("by a later leader".into())))
        .collect()
}
