//! Detects outages, in which the cluster makes no progress, and finds their likely cause.
//!
//! A cluster without a leader violates no invariant, even if it commits nothing for an hour. So the world checks for
//! progress once a second. The cause of an outage is derived from the settings and from measurements. If neither
//! explains the outage, no cause is reported.

use quorate_base::{Micros, NodeId};

use super::clients::Clients;
use super::nodes::Nodes;
use super::outage::{Outage, OutageCause};
use crate::environment::Environment;
use crate::network::Network;

/// The cluster's last progress, and the checks made since then.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Activity {
    /// The time of the last check that found progress.
    since: Micros,
    /// The commit index at that time.
    committed: u64,
    /// The number of finished client operations at that time.
    answered: u64,
    /// The number of checks since that time.
    checks: u32,
    /// How many of those checks found a running and connected majority.
    checks_with_majority: u32,
}

/// Once a cluster has committed something, an outage is reported only after this many election timeouts.
const OUTAGE_TIMEOUTS: u64 = 20;
/// The message loss, in thousandths, that explains an outage. With less, a leader is elected eventually.
const HEAVY_LOSS: u32 = 200;

impl Activity {
    /// Checks whether the cluster has made progress. Call it once a second.
    pub(super) fn check(&mut self, env: &Environment, nodes: &Nodes, clients: &Clients) {
        if self.has_progressed(env, nodes, clients) {
            *self = Self {
                since: env.now,
                committed: env.observer.consensus.committed_index(),
                answered: clients.operations.finished(),
                ..Self::default()
            };
        } else {
            self.checks += 1;
            self.checks_with_majority += u32::from(Voters::of(env, nodes).have_majority());
        }
    }

    /// Returns the current outage, if there is one.
    pub(super) fn outage(
        &self,
        env: &Environment,
        nodes: &Nodes,
        clients: &Clients,
    ) -> Option<Outage> {
        let lasted = env.now.since(self.since);
        let timeout = env.scenario.raft.election_timeout;
        let has_worked = self.committed > 0;
        let is_short = has_worked && lasted.0 < timeout.0.saturating_mul(OUTAGE_TIMEOUTS);
        if self.has_progressed(env, nodes, clients) || is_short {
            return None;
        }
        Some(Outage {
            since: self.since,
            lasted,
            is_led: nodes.leader().is_some(),
            waiting: clients.waiting(),
            cause: self.cause(&Voters::of(env, nodes)),
        })
    }

    /// Returns whether an entry was committed or a client was answered since the last progress. A cluster that has a
    /// leader and no waiting client also counts as making progress.
    fn has_progressed(&self, env: &Environment, nodes: &Nodes, clients: &Clients) -> bool {
        env.observer.consensus.committed_index() > self.committed
            || clients.operations.finished() > self.answered
            || nodes.leader().is_some() && clients.waiting() == 0
    }

    fn cause(&self, voters: &Voters<'_>) -> Option<OutageCause> {
        let election_timeout = voters.env.scenario.raft.election_timeout;
        if self.committed == 0 && voters.env.now.0 <= election_timeout.0.saturating_mul(4) {
            return Some(OutageCause::ShortRun { election_timeout });
        }
        let lacked_majority = if self.checks == 0 {
            !voters.have_majority()
        } else {
            2 * self.checks_with_majority <= self.checks
        };
        if lacked_majority {
            let is_down = |id: &NodeId| !voters.nodes[*id].can_step();
            return Some(OutageCause::NoMajority {
                voters: voters.ids.len(),
                down: voters.ids.iter().copied().filter(is_down).collect(),
                together_s: self.checks_with_majority,
            });
        }
        voters
            .slow_elections()
            .or_else(|| voters.heavy_loss())
            .or_else(|| voters.congestion())
            .or_else(|| voters.busy_disks())
    }
}

/// The voters of the newest membership that any node has applied, with access to their links and disks.
struct Voters<'a> {
    ids: Vec<NodeId>,
    env: &'a Environment,
    nodes: &'a Nodes,
}

impl<'a> Voters<'a> {
    fn of(env: &'a Environment, nodes: &'a Nodes) -> Self {
        let rafts = nodes.iter().filter_map(|node| node.raft());
        let newest = rafts.max_by_key(|raft| raft.applied_index());
        let ids = newest.map_or_else(
            || env.scenario.voter_ids().collect(),
            |raft| raft.membership().incoming().to_vec(),
        );
        Self { ids, env, nodes }
    }

    /// Returns whether some running voter is connected to enough running voters to form a majority.
    fn have_majority(&self) -> bool {
        self.distance_to_majority(|_, _| ()).is_some()
    }

    fn slow_elections(&self) -> Option<OutageCause> {
        let election_timeout = self.env.scenario.raft.election_timeout;
        let (longest, shortest) = self.distance_to_majority(|a, b| {
            let there = Latency::of(&self.env.network, a, b);
            let back = Latency::of(&self.env.network, b, a);
            (there.longest + back.longest, there.shortest + back.shortest)
        })?;
        let disk = |id: NodeId| self.nodes[id].disk;
        let (sync_max, sync_min) = self.distance_to_majority(|a, b| {
            (disk(a).sync_max.max(disk(b).sync_max), disk(b).sync_min)
        })?;
        // The candidate and the voter each sync their vote.
        let election_time = longest + sync_max + sync_max;
        (election_time >= election_timeout).then_some(OutageCause::SlowElections {
            round_trip: (shortest, longest),
            sync: (sync_min, sync_max),
            election_timeout,
        })
    }

    fn heavy_loss(&self) -> Option<OutageCause> {
        let permille = self.distance_to_majority(|a, b| {
            let (there, back) = (self.env.network.link(a, b), self.env.network.link(b, a));
            there.loss_permille.max(back.loss_permille)
        })?;
        (permille >= HEAVY_LOSS).then_some(OutageCause::Loss { permille })
    }

    fn congestion(&self) -> Option<OutageCause> {
        let (waiting, bytes_per_second) = self.distance_to_majority(|a, b| {
            let queue = |from, to| self.env.network.queue(self.env.now, from, to);
            let link = self.env.network.link(a, b);
            (queue(a, b).max(queue(b, a)), link.bytes_per_second)
        })?;
        let cause = OutageCause::Congestion {
            waiting,
            bytes_per_second,
        };
        (waiting >= self.env.scenario.raft.election_timeout).then_some(cause)
    }

    fn busy_disks(&self) -> Option<OutageCause> {
        let queue = |id: NodeId| self.nodes[id].raft_disk.queue(self.env.now);
        let waiting = self.distance_to_majority(|a, b| queue(a).max(queue(b)))?;
        let is_long = waiting >= self.env.scenario.raft.election_timeout;
        is_long.then_some(OutageCause::BusyDisks { waiting })
    }

    /// Returns the smallest distance within which some running voter reaches a majority, or `None` if no voter reaches
    /// one. `distance` measures the link between two voters.
    fn distance_to_majority<T: Ord>(&self, distance: impl Fn(NodeId, NodeId) -> T) -> Option<T> {
        let peers_needed = self.ids.len() / 2;
        let is_running = |id: &&NodeId| self.nodes[**id].can_step();
        let majority_distance_from = |&from: &NodeId| {
            let is_linked = |to: &&NodeId| {
                **to != from
                    && !self.env.network.is_cut(from, **to)
                    && !self.env.network.is_cut(**to, from)
            };
            let reached = self.ids.iter().filter(is_running).filter(is_linked);
            let mut distances: Vec<T> = reached.map(|&to| distance(from, to)).collect();
            distances.sort_unstable();
            distances.into_iter().nth(peers_needed.checked_sub(1)?)
        };
        self.ids
            .iter()
            .filter(is_running)
            .filter_map(majority_distance_from)
            .min()
    }
}

/// The shortest and the longest time that most messages take.
struct Latency {
    shortest: Micros,
    longest: Micros,
}

impl Latency {
    fn of(network: &Network, from: NodeId, to: NodeId) -> Self {
        let (link, distance) = (network.link(from, to), network.distance(from, to));
        let are_most_delayed = link.tail_permille >= 500;
        let tail = if are_most_delayed {
            link.tail_mean
        } else {
            Micros::ZERO
        };
        Self {
            shortest: link.latency_min + tail + distance,
            longest: link.latency_max + tail + distance,
        }
    }
}
