//! Whether the cluster gets on, and what keeps it from that.
//!
//! A cluster without a leader violates nothing: for an hour every invariant may hold while nothing is
//! committed. So the world looks once in a while whether the group gets on. What stands in its way is read
//! from the settings and from what was measured; where neither explains it, no reason is given.

use quorate_base::{Micros, NodeId};

use super::clients::Clients;
use super::nodes::Nodes;
use super::outage::{Outage, OutageCause};
use crate::environment::Environment;
use crate::scenario::NetworkSpec;

/// When the group last got on, and what was seen since.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Activity {
    since: Micros,
    committed: u64,
    answered: usize,
    /// How often the world has looked since, and how often there was a majority.
    looks: u32,
    together: u32,
}

/// A cluster that has worked is out of work after so many election timeouts.
const PATIENCE: u64 = 20;
/// With fewer losses a leader is elected sooner or later.
const HEAVY_LOSS: u32 = 200;

impl Activity {
    /// Looks whether the group gets on. To be called once a second.
    pub(super) fn look(&mut self, env: &Environment, nodes: &Nodes, clients: &Clients) {
        if self.is_seen(env, nodes, clients) {
            *self = Self {
                since: env.now,
                committed: env.observer.consensus.committed_index(),
                answered: clients.operations.len(),
                ..Self::default()
            };
        } else {
            self.looks += 1;
            self.together += u32::from(Voters::of(env, nodes).have_majority());
        }
    }

    /// What the cluster has failed to do up to now.
    pub(super) fn outage(
        &self,
        env: &Environment,
        nodes: &Nodes,
        clients: &Clients,
    ) -> Option<Outage> {
        let lasted = env.now.since(self.since);
        let timeout = env.scenario.raft.election_timeout;
        let has_worked = self.committed > 0;
        let is_short = has_worked && lasted.0 < timeout.0.saturating_mul(PATIENCE);
        if self.is_seen(env, nodes, clients) || is_short {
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

    /// Whether something was committed or answered since, or nothing is asked for.
    fn is_seen(&self, env: &Environment, nodes: &Nodes, clients: &Clients) -> bool {
        env.observer.consensus.committed_index() > self.committed
            || clients.operations.len() > self.answered
            || nodes.leader().is_some() && clients.waiting() == 0
    }

    fn cause(&self, voters: &Voters<'_>) -> Option<OutageCause> {
        let election_timeout = voters.env.scenario.raft.election_timeout;
        if self.committed == 0 && voters.env.now.0 <= election_timeout.0.saturating_mul(4) {
            return Some(OutageCause::ShortRun { election_timeout });
        }
        if 2 * self.together <= self.looks && (self.looks > 0 || !voters.have_majority()) {
            let is_down = |id: &NodeId| !voters.nodes[*id].can_step();
            return Some(OutageCause::NoMajority {
                voters: voters.ids.len(),
                down: voters.ids.iter().copied().filter(is_down).collect(),
                together_s: self.together,
            });
        }
        let cause = voters.slow_elections().or_else(|| voters.heavy_loss());
        cause
            .or_else(|| voters.congestion())
            .or_else(|| voters.busy_disks())
    }
}

/// The voters, by the newest membership that any node has applied, and what lies between them.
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

    /// Whether some voter and others that run and reach it are a majority.
    fn have_majority(&self) -> bool {
        self.to_majority(|_, _| ()).is_some()
    }

    fn slow_elections(&self) -> Option<OutageCause> {
        let election_timeout = self.env.scenario.raft.election_timeout;
        let (longest, shortest) = self.to_majority(|a, b| {
            let (there, back) = (self.env.network.link(a, b), self.env.network.link(b, a));
            let [there, back] = [there, back].map(latency);
            (there.1 + back.1, there.0 + back.0)
        })?;
        let disks = |id: NodeId| self.nodes[id].disk;
        let (sync_max, sync_min) =
            self.to_majority(|a, b| (disks(a).sync_max.max(disks(b).sync_max), disks(b).sync_min))?;
        let takes = longest + sync_max + sync_max;
        (takes >= election_timeout).then_some(OutageCause::SlowElections {
            round_trip: (shortest, longest),
            sync: (sync_min, sync_max),
            election_timeout,
        })
    }

    fn heavy_loss(&self) -> Option<OutageCause> {
        let permille = self.to_majority(|a, b| {
            let (there, back) = (self.env.network.link(a, b), self.env.network.link(b, a));
            there.loss_permille.max(back.loss_permille)
        })?;
        (permille >= HEAVY_LOSS).then_some(OutageCause::Loss { permille })
    }

    fn congestion(&self) -> Option<OutageCause> {
        let (waiting, bytes_per_second) = self.to_majority(|a, b| {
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
        let waiting = self.to_majority(|a, b| queue(a).max(queue(b)))?;
        let is_long = waiting >= self.env.scenario.raft.election_timeout;
        is_long.then_some(OutageCause::BusyDisks { waiting })
    }

    /// What separates the best placed voter from a majority: the worst of the best links to others. `None`
    /// if none reaches a majority.
    fn to_majority<T: Ord>(&self, distance: impl Fn(NodeId, NodeId) -> T) -> Option<T> {
        let others = self.ids.len() / 2;
        let runs = |id: &&NodeId| self.nodes[**id].can_step();
        let far = |&from: &NodeId| {
            let is_linked = |to: &&NodeId| {
                **to != from
                    && !self.env.network.is_cut(from, **to)
                    && !self.env.network.is_cut(**to, from)
            };
            let reached = self.ids.iter().filter(runs).filter(is_linked);
            let mut distances: Vec<T> = reached.map(|&to| distance(from, to)).collect();
            distances.sort_unstable();
            distances.into_iter().nth(others.checked_sub(1)?)
        };
        self.ids.iter().filter(runs).filter_map(far).min()
    }
}

/// The shortest and the longest time that most messages take.
fn latency(link: &NetworkSpec) -> (Micros, Micros) {
    let late = if link.tail_permille >= 500 {
        link.tail_mean
    } else {
        Micros::ZERO
    };
    (link.latency_min + late, link.latency_max + late)
}
