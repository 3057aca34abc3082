//! Decides which nodes and orders must make progress, and checks them against their deadlines.
//!
//! Nothing is expected of a node while a fault can explain its lag. It gets a deadline once it runs, can reach the
//! others and has a leader that commits. A fault or a change of leader cancels that deadline, and the node gets a new
//! one later.

use quorate_autoscale::controller::ControllerSettings;
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Store, VersionVector};
use quorate_raft::{Raft, Standing};
use quorate_testkit::Finding;

use super::nodes::Nodes;
use super::reach;
use crate::environment::Environment;
use crate::machine::WorkerState;
use crate::node::Node;
use crate::observer::{CATCH_UP_LIMIT, Deadlines, LogPosition};
use crate::orders::{Orders, Stage};
use crate::scenario::Scenario;

/// The deadlines of a run, and the state of the cluster that they depend on.
#[derive(Clone, Debug)]
pub(super) struct Progress {
    deadlines: Deadlines,
    /// The leader's log at the previous check.
    previous: LeaderLog,
    /// The time since which one leader has been committing.
    led_since: Micros,
    /// The time since which every replica has been connected as well.
    all_connected_since: Micros,
}

/// The state of the leader's log at one check.
#[derive(Clone, Copy, Debug, Default)]
struct LeaderLog {
    term: u64,
    commit_index: u64,
    last_index: u64,
}

/// The part of the cluster that must make progress.
struct Healthy<'a> {
    leader: &'a Node,
    raft: &'a Raft,
    /// The nodes that can reach the others, without the workers that are leaving.
    connected: Vec<&'a Node>,
    /// Whether every active replica is connected. Replicas join and leave only when all others have reported.
    is_fully_connected: bool,
}

impl Progress {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            deadlines: Deadlines::new(limit(scenario)),
            previous: LeaderLog::default(),
            led_since: Micros::ZERO,
            all_connected_since: Micros::ZERO,
        }
    }

    /// Checks every deadline. Call it once a second.
    pub(super) fn check(&mut self, env: &mut Environment, nodes: &Nodes, orders: &Orders) {
        let healthy = Healthy::of(env, nodes).filter(|healthy| self.keeps_committing(healthy.raft));
        self.cancel_excused_deadlines(env, healthy.as_ref());
        let Some(healthy) = healthy else { return };
        let ledger = &mut env.observer.ledger;
        let leader = (healthy.leader.id, healthy.raft.commit_index());
        for node in healthy.logs(&env.scenario) {
            self.deadlines.check_log(ledger, node, leader);
        }
        let mut all = VersionVector::new();
        for replica in healthy.replicas().filter_map(|node| node.replica.as_ref()) {
            all.join(&replica.table().expand(replica.durable()));
        }
        for node in healthy.replicas() {
            if let Some(store) = store(node) {
                let seen = store.table().expand(store.context());
                self.deadlines.check_sets(ledger, (node.id, &seen), &all);
            }
        }
        self.check_orders(env, orders);
    }

    /// Cancels the deadlines that a fault affects. Call it after every fault, which may be over by the next check.
    pub(super) fn note_fault(&mut self, env: &Environment, nodes: &Nodes) {
        self.cancel_excused_deadlines(env, Healthy::of(env, nodes).as_ref());
    }

    /// Returns whether the term is unchanged since the previous check, and the leader has committed something if it had
    /// uncommitted entries.
    fn keeps_committing(&mut self, leader: &Raft) -> bool {
        let current = LeaderLog {
            term: leader.term(),
            commit_index: leader.commit_index(),
            last_index: leader.last_index(),
        };
        let previous = std::mem::replace(&mut self.previous, current);
        let was_idle = previous.commit_index == previous.last_index;
        previous.term == current.term && (was_idle || previous.commit_index < current.commit_index)
    }

    /// Keeps only the deadlines of the `healthy` nodes. The orders' deadlines count from now if a fault holds them up.
    fn cancel_excused_deadlines(&mut self, env: &Environment, healthy: Option<&Healthy<'_>>) {
        let Some(healthy) = healthy else {
            (self.led_since, self.all_connected_since) = (env.now, env.now);
            return self.deadlines.watch_only(&[], &[]);
        };
        if !healthy.is_fully_connected {
            self.all_connected_since = env.now;
        }
        let logs: Vec<NodeId> = healthy.logs(&env.scenario).map(|(id, _)| id).collect();
        let mut sets: Vec<NodeId> = healthy.replicas().map(|node| node.id).collect();
        // Without sync rounds, a lost delta is not sent again, and a worker that leaves is not closed.
        if healthy.replicas().any(|node| node.no_sync_before > env.now) {
            sets.clear();
            self.all_connected_since = env.now;
        }
        self.deadlines.watch_only(&logs, &sets);
    }

    /// Checks that no open order stays in one stage for too long.
    fn check_orders(&self, env: &mut Environment, orders: &Orders) {
        for order in orders.open() {
            let drain_timeout = ControllerSettings::default()
                .drain_timeout
                .unwrap_or_default();
            // Each stage has a time from which no fault excuses a delay, a regular duration, and a name.
            let (since, allowed, state) = match order.stage {
                Stage::Waiting(_) => (
                    self.all_connected_since,
                    Micros::ZERO,
                    "waiting for a machine",
                ),
                Stage::Booting => {
                    let service = &env.scenario.service;
                    (
                        Micros::ZERO,
                        service.startup + service.startup_jitter,
                        "booting",
                    )
                }
                Stage::Draining => (self.led_since, drain_timeout, "draining"),
                Stage::Cancelling(_) => (self.led_since, Micros::ZERO, "being cancelled"),
                Stage::Leaving => (self.all_connected_since, Micros::ZERO, "leaving"),
            };
            let waited = env.now.since(since.max(order.since));
            self.deadlines.check_order(&mut env.observer.ledger, waited.since(allowed), || Finding {
                nodes: order.nodes.clone(),
                words: format!(
                    "the order to {order} is neither completed nor abandoned: it has been {state} for {waited} s"
                ),
            });
        }
    }
}

impl<'a> Healthy<'a> {
    /// Returns `None` if there is no working leader, or if an assumption of the fault model was broken.
    fn of(env: &Environment, nodes: &'a Nodes) -> Option<Self> {
        let leader = &nodes[nodes.leader()?];
        let raft = leader.raft()?;
        let mut connected = reach::connected(env, nodes, leader);
        let is_connected = |id: NodeId| connected.iter().any(|node| node.id == id);
        if !is_connected(leader.id) || !env.faults.breaches().is_empty() {
            return None;
        }
        // A new replica knows only the first voters.
        let is_fully_connected = env.scenario.voter_ids().any(is_connected)
            && leader
                .machine
                .table()
                .active()
                .all(|replica| is_connected(replica.node));
        let fleet = leader.machine.fleet();
        connected.retain(|node| !matches!(fleet.state(node.id), Some(WorkerState::Leaving { .. })));
        Some(Self {
            leader,
            raft,
            connected,
            is_fully_connected,
        })
    }

    /// Returns the nodes that must have the log: the members of the group, and workers for which it has room.
    fn logs(&self, scenario: &Scenario) -> impl Iterator<Item = (NodeId, LogPosition)> {
        let group = self.raft.membership();
        let (voters, learners) = (group.incoming().len(), group.learners().len());
        let has_room = learners < scenario.raft.max_learners as usize
            || learners == 0 && voters < scenario.raft.max_voters as usize;
        self.connected.iter().filter_map(move |node| {
            let position = if group.standing(node.id) == Standing::Outsider {
                let serves =
                    self.leader.machine.fleet().state(node.id) == Some(WorkerState::Active);
                let members = (voters + learners) as u64;
                (has_room && serves && self.is_fully_connected)
                    .then_some(LogPosition::Waiting { members })?
            } else {
                let applied = node.raft().map_or(0, Raft::applied_index);
                LogPosition::Member { applied }
            };
            Some((node.id, position))
        })
    }

    /// Returns the nodes that must have each other's set events.
    fn replicas(&self) -> impl Iterator<Item = &'a Node> {
        let table = self.leader.machine.table();
        let is_admitted = |node: &Node| {
            table.is_active(node.replica_id())
                && store(node).is_some_and(|store| store.retired().is_none())
        };
        let connected = self.connected.iter().copied();
        connected.filter(move |node| self.is_fully_connected || is_admitted(node))
    }
}

fn store(node: &Node) -> Option<&Store> {
    node.replica.as_ref().map(quorate_replica::Replica::store)
}

/// The time allowed without progress: [`CATCH_UP_LIMIT`], or more if the scenario's timers are slow.
fn limit(scenario: &Scenario) -> Micros {
    let fleet = u64::from(scenario.fleet_bounds().1);
    let timers = [
        (scenario.raft.election_timeout, 30),
        (scenario.service.report_interval, 10),
        // A replica picks its peers at random.
        (scenario.sets.sync_interval, 10 * fleet.max(4)),
        (scenario.longest_latency() + scenario.disk.sync_max, 100),
    ];
    let spans = timers.map(|(interval, times)| Micros(interval.0.saturating_mul(times)));
    spans.into_iter().fold(CATCH_UP_LIMIT, Micros::max)
}
