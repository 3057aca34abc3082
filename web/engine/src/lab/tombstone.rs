//! Describes the status of a tombstone and the pruning rule, in the same terms for the whole page.

use std::fmt;

use quorate_base::NodeId;
use quorate_crdt::Dot;
use quorate_sim::{ProcessState, SetsView, Snapshot};

use crate::lab::protocol::tombstones::{Life, Reason};
use crate::shared::format::{self, names};

/// How far a tombstone has spread. `Display` formats it for the page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// The stage.
    pub stage: Stage,
    /// The nodes that have received the removal, including those that have pruned its tombstone since.
    pub have: Vec<NodeId>,
    /// The nodes that have not received it, and those that are down.
    pub waiting_for: Vec<NodeId>,
    /// Once a node has pruned it: why, and which nodes still hold it.
    pub pruned: Option<(Reason, Vec<NodeId>)>,
}

/// A stage in the life of a tombstone that some node still holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// Only the node that removed the element has it.
    Created,
    /// Several nodes have it, but not all have confirmed that.
    Spreading,
    /// Every active replica has confirmed that it is on disk.
    Safe,
}

impl Status {
    /// Returns the status of the tombstone with this dot. The snapshot does not show whether a node has already pruned
    /// it, so that comes from the tombstone histories in `lives`.
    ///
    /// Takes time linear in the number of nodes and histories.
    pub fn of(snapshot: &Snapshot, lives: &[Life], dot: Dot) -> Self {
        let sets = &snapshot.sets;
        let (mut have, mut waiting_for) = (Vec::new(), Vec::new());
        for replica in &sets.replicas {
            if replica.context.contains(dot) {
                have.push(replica.node);
            } else {
                waiting_for.push(replica.node);
            }
        }
        // A crashed node has no replica in the snapshot, but the others still wait for it.
        let crashed = snapshot
            .nodes
            .iter()
            .filter(|node| node.process == ProcessState::Crashed);
        waiting_for.extend(crashed.map(|node| node.id));
        let is_confirmed_by_all = sets.frontier.contains(dot);
        let stage = if is_confirmed_by_all {
            Stage::Safe
        } else if have.len() > 1 {
            Stage::Spreading
        } else {
            Stage::Created
        };
        let life = lives.iter().find(|life| life.dot == dot);
        Self {
            stage,
            have,
            waiting_for,
            pruned: life.and_then(|life| Some((life.pruned?.reason, life.holders.clone()))),
        }
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some((reason, holders)) = &self.pruned {
            f.write_str(match reason {
                Reason::Stable => "pruned once confirmed",
                Reason::Age => "pruned by age",
                Reason::Count => "pruned by count",
                Reason::Forced => "pruned by you",
            })?;
            return match (holders.as_slice(), self.waiting_for.as_slice()) {
                ([], []) => Ok(()),
                ([], unaware) => write!(f, ", not yet received by {}", names(unaware)),
                (holders, _) => write!(f, ", still on {}", names(holders)),
            };
        }
        if self.stage == Stage::Safe {
            return f.write_str("confirmed by all");
        }
        let nodes = format::count(self.have.len() + self.waiting_for.len(), "node", "nodes");
        write!(f, "on {} of {nodes}, waiting for ", self.have.len())?;
        match self.waiting_for.as_slice() {
            [] => f.write_str("confirmation"),
            nodes => f.write_str(&names(nodes)),
        }
    }
}

/// The pruning rule with the current settings, in one sentence.
pub fn rule(sets: &SetsView) -> String {
    format!(
        "A tombstone is pruned when any one of these is true: every node has confirmed it, it is {} old, \
         or it is among the oldest on a node that holds more than {}.",
        format::setting(sets.stability_threshold),
        format::thousands(sets.max_tombstones as u64),
    )
}

/// Why pruning is safe, even before every node has the tombstone.
pub const WHY_SAFE: &str = "In Quorate, removed elements cannot come back, because each node's version vector records the adds it has seen.";

#[cfg(test)]
mod tests {
    use super::*;

    fn text(stage: Stage, have: u64, of: u64) -> String {
        let status = Status {
            stage,
            have: (1..=have).map(NodeId).collect(),
            waiting_for: (have + 1..=of).map(NodeId).collect(),
            pruned: None,
        };
        status.to_string()
    }

    #[test]
    fn the_text_stays_short_with_many_nodes() {
        let spreading = |have, of| text(Stage::Spreading, have, of);
        assert_eq!(spreading(2, 3), "on 2 of 3 nodes, waiting for n3");
        assert_eq!(spreading(3, 3), "on 3 of 3 nodes, waiting for confirmation");
        assert_eq!(
            spreading(2, 50),
            "on 2 of 50 nodes, waiting for n3 and 47 others"
        );
        assert_eq!(text(Stage::Safe, 3, 3), "confirmed by all");
    }
}
