//! Reads the state of the cluster into [`Facts`]. The dashboard derives all of its text from such a reading.

use quorate_base::{Micros, NodeId};
use quorate_crdt::Dot;
use quorate_sim::sets::{Edit, Prune, Rule};
use quorate_sim::watch::Cluster;
use quorate_sim::{DecisionView, Focus, Lab, LoadPoint, NodeView, ScalingDecision, Snapshot};

use super::node::Node;
use super::protocol::Element;
use super::tally::{self, Tally};
use super::tombstones::{self, Tombstone};
use crate::shared::offline;

/// The cluster at one moment.
#[derive(Clone, Debug)]
pub(super) struct Facts {
    pub(super) now: Micros,
    pub(super) nodes: Vec<Node>,
    /// The tombstones of the running, admitted replicas, oldest first.
    pub(super) tombstones: Vec<Tombstone>,
    pub(super) latest_edit: Option<Edit>,
    /// What the replicas reported for the latest instant at which any of them pruned.
    pub(super) latest_prune: Option<Prune>,
    /// The add that won against a concurrent removal in the latest burst of merges, if any.
    pub(super) conflict: Option<Conflict>,
    /// The leader of the highest term.
    pub(super) leader: Option<Leader>,
    /// The nodes of which the leader has no fresh report. A report stays fresh for a while after its sender has left.
    pub(super) silent: Vec<NodeId>,
    /// The ballot that the leader won, or else the open ones of all connected nodes, ordered by candidate.
    pub(super) ballots: Vec<Tally>,
    /// The nodes that have yielded to the candidate of one of those ballots, with that candidate.
    pub(super) yields: Option<(Vec<NodeId>, NodeId)>,
    /// The term whose vote was split, if any.
    pub(super) split_term: Option<u64>,
    /// The load of the latest second in requests per second, or the one that the visitor has set since.
    pub(super) demand: u32,
    /// The recent samples of the load, oldest first.
    pub(super) points: Vec<LoadPoint>,
    /// The autoscaler's latest evaluation.
    pub(super) latest_check: Option<DecisionView>,
    /// The latest decision to resize the fleet that has not failed.
    pub(super) order: Option<ScalingDecision>,
    /// The decisions after `order`, none of which was carried out, newest first.
    pub(super) failures: Vec<ScalingDecision>,
    /// Whether the evaluation before `order` was skipped although the CPU usage was high.
    pub(super) is_order_late: bool,
    pub(super) settings: Settings,
}

/// A leader and its term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Leader {
    pub(super) node: NodeId,
    pub(super) term: u64,
}

/// The settings of the autoscaler and of the service.
#[derive(Clone, Copy, Debug)]
pub(super) struct Settings {
    pub(super) min_nodes: usize,
    pub(super) max_nodes: usize,
    /// The CPU usage at which nodes are added, in thousandths.
    pub(super) cpu_up: u32,
    /// The CPU usage at which nodes are removed, in thousandths.
    pub(super) cpu_down: u32,
    /// The requests that one node serves in a second.
    pub(super) capacity: u32,
}

/// An add that has won against a concurrent removal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Conflict {
    pub(super) element: Element,
    pub(super) add: Dot,
    pub(super) removal: Dot,
}

impl Facts {
    pub(super) fn read(lab: &Lab) -> Self {
        let snapshot = lab.snapshot(&Focus::default());
        let cut_off = offline::nodes(lab, &snapshot);
        let read_node = |view: &NodeView| Node::read(lab, view, cut_off.contains(&view.id));
        let nodes: Vec<_> = snapshot.nodes.iter().map(read_node).collect();
        let leader = leader(&snapshot);
        let is_silent = |node: &&Node| {
            let has_report =
                |leader: Leader| Cluster(lab.world()).has_fresh_report(leader.node, node.id);
            !leader.is_some_and(has_report)
        };
        let silent = nodes.iter().filter(is_silent).map(|node| node.id).collect();
        let activity = lab.world().set_activity();
        let mut ballots: Vec<_> = match leader {
            Some(Leader { term, .. }) => tally::won_in(lab, term).into_iter().collect(),
            None => tally::open(lab).collect(),
        };
        ballots.retain(|ballot| leader.is_some() || !cut_off.contains(&ballot.candidate));
        ballots.sort_unstable_by_key(|ballot| ballot.candidate);
        let yields = (ballots.iter())
            .map(|ballot| (tally::yielded_to(lab, ballot.candidate), ballot.candidate))
            .find(|(nodes, _)| !nodes.is_empty());
        let mut scaling = snapshot.scaling;
        let mut past = lab.world().past_actions().iter();
        let is_load_set = past.any(|(_, action)| action.changes_load());
        let rate_milli = match scaling.points.last() {
            Some(point) if !is_load_set => point.rate_milli,
            _ => scaling.rate_milli,
        };
        let (cpu_up, cpu_down) = scaling.cpu_thresholds.expect("the tour has thresholds");
        let mut decisions = lab.world().orders().decisions();
        let order = decisions.rfind(|decision| decision.outcome.failure().is_none());
        let newest_first = lab.world().orders().decisions().rev();
        let failures = newest_first.take_while(|decision| decision.outcome.failure().is_some());
        let interval = lab.scenario().autoscale.evaluation_interval();
        let is_order_late = order.is_some_and(|order| {
            let previous_due = order.view.at.since(interval);
            let was_skipped = scaling
                .decisions
                .iter()
                .all(|check| check.at != previous_due);
            let was_busy =
                |point: &LoadPoint| point.at == previous_due && point.cpu_permille >= cpu_up;
            was_skipped && scaling.points.iter().any(was_busy)
        });
        let (min_nodes, max_nodes) = scaling.bounds;
        Self {
            now: snapshot.now,
            tombstones: tombstones::read(lab, &nodes),
            nodes,
            latest_edit: activity.and_then(|activity| activity.edit.clone()),
            latest_prune: activity.and_then(|activity| activity.prune),
            conflict: conflict(lab),
            leader,
            silent,
            ballots,
            yields,
            split_term: tally::split_term(lab),
            demand: per_second(rate_milli),
            latest_check: scaling.decisions.pop(),
            order: order.cloned(),
            failures: failures.cloned().collect(),
            is_order_late,
            points: scaling.points,
            settings: Settings {
                min_nodes: min_nodes as usize,
                max_nodes: max_nodes as usize,
                cpu_up,
                cpu_down,
                capacity: lab.scenario().service.capacity_per_node,
            },
        }
    }

    pub(super) fn node(&self, id: NodeId) -> Option<&Node> {
        self.nodes.iter().find(|node| node.id == id)
    }

    /// The IDs of the nodes that meet a condition.
    pub(super) fn ids(&self, condition: impl Fn(&Node) -> bool) -> Vec<NodeId> {
        self.select(&condition)
    }

    /// Implements [`Self::ids`] without generics, so that the wasm binary has only one copy of this code.
    #[inline(never)]
    fn select(&self, condition: &dyn Fn(&Node) -> bool) -> Vec<NodeId> {
        self.nodes
            .iter()
            .filter(|node| condition(node))
            .map(|node| node.id)
            .collect()
    }

    pub(super) fn voters(&self) -> usize {
        self.ids(|node| node.is_voter).len()
    }

    pub(super) fn majority(&self) -> usize {
        self.voters() / 2 + 1
    }

    pub(super) fn has_quorum(&self) -> bool {
        self.ids(|node| node.is_voter && node.is_connected()).len() >= self.majority()
    }

    /// Whether a leader reaches the connected nodes. A leader that is cut off takes some seconds to step down.
    pub(super) fn has_connected_leader(&self) -> bool {
        let leader = self.leader.and_then(|leader| self.node(leader.node));
        leader.is_some_and(Node::is_connected)
    }

    /// Whether a leader can get an order committed.
    pub(super) fn can_scale(&self) -> bool {
        self.has_connected_leader() && self.has_quorum()
    }

    /// The other connected nodes with which this one merges now, or will once a leader has told it the epoch.
    pub(super) fn peers_of(&self, node: &Node) -> Vec<NodeId> {
        let will_catch_up = self.has_connected_leader() && self.has_quorum();
        let shares_epoch = |other: &Node| node.epoch.is_some() && other.epoch == node.epoch;
        self.ids(|other| {
            other.id != node.id
                && node.is_connected()
                && other.is_connected()
                && (will_catch_up || shares_epoch(other))
        })
    }
}

/// Rounds thousandths of a request to whole requests.
pub(super) fn per_second(rate_milli: u64) -> u32 {
    u32::try_from((rate_milli + 500) / 1_000).unwrap_or(u32::MAX)
}

fn leader(snapshot: &Snapshot) -> Option<Leader> {
    let mut nodes = snapshot.nodes.iter();
    let node = nodes.find(|node| Some(node.id) == snapshot.leader)?;
    Some(Leader {
        node: node.id,
        term: node.raft.as_ref()?.term,
    })
}

fn conflict(lab: &Lab) -> Option<Conflict> {
    let merge = lab.world().set_activity()?.featured_merge.as_ref()?;
    let outcome = merge.outcomes.first()?;
    let Rule::AddWins { removal, .. } = outcome.rule else {
        return None;
    };
    Some(Conflict {
        element: Element::named(outcome.element.as_bytes())?,
        add: outcome.add,
        removal,
    })
}
