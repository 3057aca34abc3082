//! Measures failovers, needless elections and commit latency.

use std::collections::VecDeque;

use quorate_base::{Micros, NodeId};
use quorate_raft::Raft;
use quorate_raft::quorum::majority;

use super::{Meter, Period, Reading, are_linked, is_disturbed, per_second, seconds};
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
    latencies: Vec<Micros>,
    actions_seen: usize,
    disturbances_seen: u64,
    /// When an action last asked for an election, unless a leader has been elected since.
    asked_at: Option<Micros>,
}

struct Leader {
    id: NodeId,
    term: u64,
    /// Whether it has been running and linked to a running majority ever since its election.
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
    /// The term of the last leader before the crash. A leader of that term or an earlier one is deposed.
    term: u64,
}

impl Meter for Elections {
    fn observe(&mut self, world: &mut World) {
        self.follow_actions(world);
        if is_disturbed(world, &mut self.disturbances_seen)
            && let Some(leader) = &mut self.leader
        {
            leader.is_healthy &= is_healthy(world, leader.id);
        }
        if let Some(raft) = world.leader().and_then(|id| world.node(id).raft()) {
            if raft.term() > self.term() {
                self.elected(world, raft);
            }
            if raft.term() == self.term() {
                self.follow_log(world.now(), raft);
            }
        }
    }

    fn read(&mut self, world: &mut World) -> Reading {
        if let Some(failover) = &self.failover {
            Period::unfinished(failover.from).keep_if_longer(&mut self.longest);
        }
        self.latencies.sort_unstable();
        let middle = self.latencies.len().saturating_sub(1) / 2;
        let latency = self.latencies.get(middle).copied();
        Reading {
            values: vec![
                self.longest.map_or(0.0, Period::seconds),
                per_second(self.needless * 3_600, world),
                latency.map_or(f64::INFINITY, seconds),
            ],
            period: self.longest,
        }
    }
}

impl Elections {
    fn term(&self) -> u64 {
        self.leader.as_ref().map_or(0, |leader| leader.term)
    }

    fn follow_actions(&mut self, world: &World) {
        let taken = &world.scenario().actions[self.actions_seen..world.next_action()];
        self.actions_seen = world.next_action();
        for timed in taken {
            // Without a leader, nothing crashes. The wait for one still counts, or the worst runs would be dropped.
            if timed.takes_down_leader() {
                let (from, term) = (timed.at, self.term());
                self.failover.get_or_insert(Failover { from, term });
            }
            if matches!(
                timed.action,
                Action::Campaign { .. } | Action::Transfer { .. }
            ) {
                self.asked_at = Some(timed.at);
            }
        }
    }

    fn elected(&mut self, world: &World, raft: &Raft) {
        // A request that has not led to an election within this time has failed, and explains no later one.
        let patience = Micros(4 * world.scenario().raft.election_timeout.0);
        let asked_at = self.asked_at.take();
        let is_asked = asked_at.is_some_and(|at| world.now().since(at) <= patience);
        let was_healthy = self.leader.as_ref().is_some_and(|old| old.is_healthy);
        self.needless += u64::from(was_healthy && !is_asked);
        self.leader = Some(Leader {
            id: raft.id(),
            term: raft.term(),
            is_healthy: is_healthy(world, raft.id()),
            // The leader has just appended the first entry of its term.
            last_index: raft.last_index() - 1,
            uncommitted: VecDeque::new(),
        });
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
            self.latencies.push(now.since(entry.at));
            leader.uncommitted.pop_front();
            if let Some(failover) = self
                .failover
                .take_if(|failover| leader.term > failover.term)
            {
                Period::between(failover.from, now).keep_if_longer(&mut self.longest);
            }
        }
    }
}

/// Returns whether a node runs, and is linked to a running majority of the voters.
fn is_healthy(world: &World, id: NodeId) -> bool {
    let node = world.node(id);
    node.raft().filter(|_| node.can_step()).is_some_and(|raft| {
        let voters = raft.membership().incoming();
        let is_reached =
            |voter: &&NodeId| world.node(**voter).can_step() && are_linked(world, id, **voter);
        voters.iter().filter(is_reached).count() >= majority(voters.len())
    })
}
