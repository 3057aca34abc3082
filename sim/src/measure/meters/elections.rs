//! Measures failovers, needless elections and commit latency, by what happens to the leader and not by the cause.

use std::collections::VecDeque;

use quorate_base::{Micros, NodeId};
use quorate_raft::Raft;
use quorate_raft::quorum::majority;

use super::{Meter, Period, Reading, are_linked, is_disturbed, real, seconds};
use crate::measure::planned::PlannedFaults;
use crate::node::Node;
use crate::scenario::Scenario;
use crate::scenario::action::Action;
use crate::world::World;

#[derive(Default)]
pub(super) struct Elections {
    /// The leader of the highest term so far.
    leader: Option<Leader>,
    /// The failover in progress.
    failover: Option<Failover>,
    longest: Option<Period>,
    needless: u64,
    /// The commit latencies before the first fault, since the last election that an action asked for.
    latencies: Vec<Micros>,
    /// The time of the first fault, as far as it is known.
    fault_at: Micros,
    actions_seen: usize,
    disturbances_seen: u64,
    /// When an action last asked for an election, unless a leader has been elected since.
    asked_at: Option<Micros>,
}

struct Leader {
    id: NodeId,
    term: u64,
    /// Whether it and a majority that it is linked to can take steps.
    has_majority: bool,
    /// Whether no crash or cut has taken it from its majority. Replacing such a leader is needless, even in a pause.
    is_healthy: bool,
    last_index: u64,
    /// The entries that it has appended and not yet committed.
    uncommitted: VecDeque<Appended>,
}

struct Appended {
    index: u64,
    at: Micros,
}

struct Failover {
    from: Micros,
    /// The term of the leader at the fault.
    term: u64,
    /// When that leader got its majority back, and its last index then. It may still be deposed.
    regained: Option<Appended>,
}

impl Meter for Elections {
    fn observe(&mut self, world: &mut World) {
        self.follow_actions(world);
        if is_disturbed(world, &mut self.disturbances_seen) {
            self.follow_majority(world);
        }
        if let Some(raft) = world.leader().and_then(|id| world.node(id).raft()) {
            if raft.term() > self.term() {
                self.elected(world, raft);
            }
            if raft.term() == self.term() {
                self.follow_log(world.now(), raft);
                self.follow_failover(world, raft);
            }
        }
    }

    fn is_answered(&self, _: &World) -> bool {
        self.failover.is_none() && !self.latencies.is_empty()
    }

    fn read(&mut self, world: &mut World) -> Reading {
        if !self.is_answered(world) {
            let from = self.failover.as_ref().map(|failover| failover.from);
            Period::unfinished(from.unwrap_or_default()).keep_if_longer(&mut self.longest);
        }
        let length = seconds(world.scenario().until.max(Micros(1)));
        Reading {
            values: vec![
                self.longest.map_or(0.0, Period::seconds),
                real(self.needless * 3_600) / length,
                self.commit_latency().map_or(f64::INFINITY, seconds),
            ],
            period: self.longest,
        }
    }
}

impl Elections {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let planned = PlannedFaults::of(scenario).time(scenario);
        Self {
            fault_at: planned.unwrap_or(Micros::MAX),
            ..Self::default()
        }
    }

    fn term(&self) -> u64 {
        self.leader.as_ref().map_or(0, |leader| leader.term)
    }

    fn commit_latency(&mut self) -> Option<Micros> {
        self.latencies.sort_unstable();
        let middle = self.latencies.len().saturating_sub(1) / 2;
        self.latencies.get(middle).copied()
    }

    fn begin_failover(&mut self, from: Micros) {
        let (term, regained) = (self.term(), None);
        let failover = self.failover.get_or_insert(Failover {
            from,
            term,
            regained,
        });
        failover.regained = None;
        self.fault_at = self.fault_at.min(from);
    }

    fn follow_actions(&mut self, world: &World) {
        let taken = &world.scenario().actions[self.actions_seen..world.next_action()];
        self.actions_seen = world.next_action();
        for timed in taken {
            // Without a leader, nothing crashes. The wait for one still counts, or the worst runs would be dropped.
            if timed.takes_down_leader() {
                self.begin_failover(timed.at);
            }
            if let Action::Campaign { node } | Action::Transfer { node } = timed.action
                && node.id() != self.leader.as_ref().map(|leader| leader.id)
            {
                self.asked_at = Some(timed.at);
            }
        }
    }

    /// Notes whether a fault or a repair has changed the leader's contact with its majority.
    fn follow_majority(&mut self, world: &World) {
        let Some(leader) = &mut self.leader else {
            return;
        };
        leader.is_healthy &= has_majority(world, leader.id, Node::is_up);
        let after = has_majority(world, leader.id, Node::can_step);
        let before = std::mem::replace(&mut leader.has_majority, after);
        if before && !after {
            self.begin_failover(world.now());
        } else if let Some(failover) = self.failover.as_mut().filter(|_| after && !before) {
            let (index, at) = (leader.last_index, world.now());
            failover.regained = Some(Appended { index, at });
        }
    }

    fn elected(&mut self, world: &World, raft: &Raft) {
        // A request that has not led to an election within this time has failed, and explains no later one.
        let patience = world.scenario().raft.election_timeout.times(4);
        let asked_at = self.asked_at.take();
        let is_asked = asked_at.is_some_and(|at| world.now().since(at) <= patience);
        let was_healthy = self.leader.as_ref().is_some_and(|old| old.is_healthy);
        self.needless += u64::from(was_healthy && !is_asked);
        // The scenario has chosen this leader, so the latency of the earlier ones is not what it asks about.
        if is_asked && world.now() < self.fault_at {
            self.latencies.clear();
        }
        self.leader = Some(Leader {
            id: raft.id(),
            term: raft.term(),
            has_majority: true,
            is_healthy: true,
            // The leader has just appended the first entry of its term.
            last_index: raft.last_index() - 1,
            uncommitted: VecDeque::new(),
        });
        // The last votes may have been in flight when their senders failed.
        self.follow_majority(world);
    }

    fn follow_log(&mut self, now: Micros, raft: &Raft) {
        let Some(leader) = &mut self.leader else {
            return;
        };
        for index in leader.last_index + 1..=raft.last_index() {
            leader.uncommitted.push_back(Appended { index, at: now });
        }
        leader.last_index = raft.last_index();
        // A leader that the autoscaler removes from the group must be replaced.
        leader.is_healthy &= raft.membership().incoming().contains(&leader.id);
        while let Some(entry) = leader.uncommitted.front()
            && entry.index <= raft.commit_index()
        {
            if now < self.fault_at || self.latencies.is_empty() {
                self.latencies.push(now.since(entry.at));
            }
            leader.uncommitted.pop_front();
        }
    }

    /// Ends the failover once the leader `raft` has shown that it can commit.
    fn follow_failover(&mut self, world: &World, raft: &Raft) {
        let (Some(failover), Some(leader)) = (&self.failover, &mut self.leader) else {
            return;
        };
        let (from, now) = (failover.from, world.now());
        let has_own_commit = raft.log().term_at(raft.commit_index()) == Some(leader.term);
        let to = if !leader.has_majority || !has_own_commit {
            return;
        } else if leader.term > failover.term {
            now
        } else if let Some(Appended { index, at }) = failover.regained
            && (raft.commit_index() > index || now >= at + deposal_time(world.scenario()))
        {
            leader.is_healthy = true;
            // A write that had waited would have been committed then. The wait for the next client is not an outage.
            now.min(at + self.commit_latency().unwrap_or_default())
        } else {
            return;
        };
        self.failover = None;
        Period::between(from, to).keep_if_longer(&mut self.longest);
    }
}

/// Returns the time after which a leader that has returned would have learned of an election during its absence.
fn deposal_time(scenario: &Scenario) -> Micros {
    (scenario.raft.election_timeout + scenario.longest_latency()).times(2)
}

/// Returns whether a node is linked to a majority of the voters, and `works` holds for it and for them.
fn has_majority(world: &World, id: NodeId, works: fn(&Node) -> bool) -> bool {
    let node = world.node(id);
    node.raft().filter(|_| works(node)).is_some_and(|raft| {
        let voters = raft.membership().incoming();
        let is_reached =
            |voter: &&NodeId| works(world.node(**voter)) && is_usable(world, id, **voter);
        voters.iter().filter(is_reached).count() >= majority(voters.len())
    })
}

/// Returns whether messages can pass between two nodes. A link that loses all of them is as good as cut.
fn is_usable(world: &World, a: NodeId, b: NodeId) -> bool {
    let passes = |from, to| world.env.network.link(from, to).loss_permille < 1_000;
    a == b || are_linked(world, a, b) && passes(a, b) && passes(b, a)
}
