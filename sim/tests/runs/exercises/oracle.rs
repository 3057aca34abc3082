//! Decides goals from their JSON and from the snapshots that the page draws, without the judge's code.

use std::collections::BTreeSet;

use quorate_base::Micros;
use quorate_raft::Role;
use quorate_sim::{Focus, Lab, NodeView, ProcessState, Safety, Snapshot};
use serde_json::Value;

use super::read;

/// What a run showed at a moment, and in the two seconds that would follow without a further action.
pub(super) struct Oracle {
    looks: Vec<Look>,
}

struct Look {
    snapshot: Snapshot,
    /// The index and the term of each write.
    writes: Vec<(u64, u64)>,
    /// The index and the term of each entry that any node has shown as committed.
    committed: BTreeSet<(u64, u64)>,
}

impl Oracle {
    pub(super) fn watch(answer: &Value, moment: Micros) -> Self {
        let mut scenario = read(answer);
        scenario.actions.retain(|timed| timed.at <= moment);
        scenario.until = Micros::from_secs(60);
        let mut lab = Lab::new(scenario, None).unwrap();
        let focus = Focus {
            selected_index: None,
            log_columns: 100,
        };
        let (mut committed, mut looks) = (BTreeSet::new(), Vec::new());
        for at in (0..=40).map(|look| moment + Micros::from_millis(50 * look)) {
            loop {
                let known = lab.world().commit_index();
                if lab.world().next_time().is_none_or(|next| next > at) {
                    break;
                }
                lab.advance(at, 1);
                if lab.world().commit_index() > known {
                    let cells = lab
                        .snapshot(&focus)
                        .log
                        .rows
                        .into_iter()
                        .flat_map(|row| row.cells);
                    let cells = cells.filter(|cell| cell.safety == Safety::Committed);
                    committed.extend(cells.map(|cell| (cell.index, cell.term)));
                }
            }
            looks.push(Look {
                snapshot: lab.snapshot(&focus),
                writes: lab.world().written_entries().to_vec(),
                committed: committed.clone(),
            });
        }
        Self { looks }
    }

    pub(super) fn holds_at_first(&self, condition: &Value) -> bool {
        self.looks[0].holds(condition)
    }

    pub(super) fn is_met(&self, condition: &Value) -> bool {
        self.looks.iter().all(|look| {
            let is_clean = look
                .snapshot
                .invariants
                .iter()
                .all(|row| row.witness.is_none());
            is_clean && look.holds(condition)
        })
    }
}

impl Look {
    fn holds(&self, condition: &Value) -> bool {
        let nodes = &self.snapshot.nodes;
        if let Some(id) = condition["leader"].as_u64() {
            return nodes.iter().any(|node| node.id.0 == id && self.leads(node));
        }
        if let Some(letter) = condition["committed"].as_str() {
            return self
                .write(letter)
                .is_some_and(|entry| self.committed.contains(&entry));
        }
        if let Some(letter) = condition["lost"].as_str() {
            return self.write(letter).is_some_and(|(index, term)| {
                (self.committed.iter()).any(|entry| entry.0 <= index && entry.1 > term)
            });
        }
        if condition["fleet"].is_object() {
            let serving = nodes.iter().filter(|node| runs(node)).count();
            return is_within(&condition["fleet"], serving, nodes.len());
        }
        let is_named = |node: &&NodeView| {
            let named = condition["nodes"].as_array();
            named.is_none_or(|ids| ids.contains(&node.id.0.into()))
        };
        (nodes.iter().filter(is_named)).all(|node| runs(node) && self.set_fits(node, condition))
    }

    fn write(&self, letter: &str) -> Option<(u64, u64)> {
        self.writes.get("ABC".find(letter)?).copied()
    }

    fn leads(&self, node: &NodeView) -> bool {
        let term_of = |node: &NodeView| node.raft.as_ref().unwrap().term;
        let raft = node.raft.as_ref().unwrap();
        let is_cut_off = |other: &NodeView| {
            let ends = (node.id.min(other.id), node.id.max(other.id));
            self.snapshot
                .links
                .iter()
                .any(|link| (link.a, link.b) == ends)
        };
        let follows =
            |other: &&NodeView| runs(other) && !is_cut_off(other) && term_of(other) == raft.term;
        let followers = self.snapshot.nodes.iter().filter(follows).count();
        runs(node)
            && raft.role == Role::Leader
            && self.snapshot.leader == Some(node.id)
            && followers >= 3
            && self.committed.contains(&(raft.commit_index, raft.term))
    }

    fn set_fits(&self, node: &NodeView, condition: &Value) -> bool {
        let mut replicas = self.snapshot.sets.replicas.iter();
        let replica = replicas.find(|replica| replica.node == node.id).unwrap();
        let has = |name: &str| replica.elements.iter().any(|element| element.name == name);
        match (condition["holds"].as_str(), condition["lacks"].as_str()) {
            (Some(name), _) => has(name),
            (_, Some(name)) => !has(name),
            _ => {
                let count = replica.tombstones.len();
                is_within(&condition["tombstones"], count, count)
            }
        }
    }
}

fn runs(node: &NodeView) -> bool {
    node.process == ProcessState::Running
}

fn is_within(bound: &Value, lower: usize, upper: usize) -> bool {
    bound["at_least"].as_u64().unwrap_or(0) <= lower as u64
        && upper as u64 <= bound["at_most"].as_u64().unwrap_or(u64::MAX)
}
