//! The end of a run in which nothing is broken any more, and all must come right.
//!
//! Safety alone is not much: a cluster that never does anything violates nothing. After the last
//! fault it must elect a leader, commit what is written, bring every voter up to date, and every
//! replica to what others had. Once users have fallen silent, too, it must come to rest: one leader,
//! one log, all of it applied everywhere, and in it what clients were told. Whether a scenario has such
//! an end is read from its actions, so a scenario that was made smaller and has lost its end is not
//! blamed for it.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::{Micros, NodeId};
use quorate_crdt::VersionVector;

use crate::node::Node;
use crate::observer::Invariant;
use crate::queue::RandomFault;
use crate::scenario::action::{Action, Target, TimedAction};
use crate::scenario::{RaftSpec, Scenario};
use crate::world::World;

/// How long users go on in a swarm's recovery phase.
pub(super) const USE: Micros = Micros::from_secs(22);
/// Within so long a newcomer can be sent the whole log, over a slow network.
pub(super) const CATCH_UP: Micros = Micros::from_secs(18);
/// How much of it must be left after the last fault for anything to be asked.
const SHORTEST: Micros = Micros::from_secs(25);
/// So many entries are more than a silent cluster writes by itself.
const SENT_MEANWHILE: u64 = 20;
/// How long users must go on after the middle for a commit to be expected.
const SERVICE: Micros = Micros::from_secs(6);

/// How long users have to be silent for a cluster to come to rest. A snapshot that is lost is missed after
/// four election timeouts, and the next may be lost, too.
pub(super) fn silence(raft: &RaftSpec) -> Micros {
    Micros(raft.election_timeout.0 * 10).max(Micros::from_secs(8))
}

/// The fault-free recovery phase at the end of a run, in which the cluster must make progress again.
#[derive(Clone, Debug)]
pub(crate) struct RecoveryPhase {
    /// Halfway between the last fault and the end, or when users fall silent.
    middle: Micros,
    seen: Option<Seen>,
    rest: Rest,
    /// How long the logs were in the middle of the silence.
    lengths: Option<BTreeMap<NodeId, u64>>,
}

/// Whether the cluster came to rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rest {
    /// It need not: users are never silent for long enough.
    Unasked,
    /// Users are silent from here on, and it has not yet.
    Awaited(Micros),
    /// It has.
    Reached,
}

/// What had been reached in the middle.
#[derive(Clone, Debug)]
struct Seen {
    commit_index: u64,
    /// The nodes that ran, and all that they had.
    running: BTreeSet<NodeId>,
    known: VersionVector,
}

impl RecoveryPhase {
    /// Returns the fault-free recovery phase at the end of a simulation scenario, or `None` if it has none. For the
    /// last 25 seconds, no node may be down, no link may be cut, and no scripted or random fault may occur.
    pub(crate) fn of(scenario: &Scenario) -> Option<Self> {
        let last = last_fault(scenario)?;
        if scenario.until < last + SHORTEST || !leaves_all_whole(scenario) {
            return None;
        }
        let silent_from = last_use(scenario).max(last);
        let is_silent = scenario.until.since(silent_from) >= silence(&scenario.raft);
        Some(Self {
            middle: Micros(last.0.midpoint(silent_from.min(scenario.until).0)),
            seen: None,
            lengths: None,
            rest: if is_silent {
                Rest::Awaited(silent_from)
            } else {
                Rest::Unasked
            },
        })
    }

    /// Looks at the world after an event: once in the middle, and when all are silent until it is at
    /// rest. At the first moment of rest nothing that was acknowledged may be missing.
    pub(crate) fn watch(&mut self, world: &mut World) {
        if self.seen.is_none() && world.now() >= self.middle {
            self.look(world);
        }
        if let Rest::Awaited(from) = self.rest
            && world.now() >= from
            && world.is_settled()
        {
            world.check_settled();
            self.rest = Rest::Reached;
        }
        if let Rest::Awaited(from) = self.rest
            && self.lengths.is_none()
            && world.now().0 >= from.0.midpoint(world.scenario().until.0)
        {
            self.lengths = Some(lengths(world));
        }
    }

    fn look(&mut self, world: &World) {
        let running = || world.nodes.iter().filter(|node| node.is_ready());
        let mut known = VersionVector::default();
        for replica in running().filter_map(|node| node.replica.as_ref()) {
            known.join(&replica.table().expand(replica.durable()));
        }
        self.seen = Some(Seen {
            commit_index: world.commit_index(),
            running: running().map(|node| node.id).collect(),
            known,
        });
    }

    /// The run is over: asks whether all has come right.
    pub(crate) fn end(&self, world: &mut World) {
        let Some(seen) = &self.seen else { return };
        let stuck = self.stuck(world, seen);
        world.check_judged(Invariant::Liveness, stuck);
        world.check_judged(Invariant::Convergence, unmerged(world, seen));
        if matches!(self.rest, Rest::Awaited(_)) && !self.is_catching_up(world) {
            world.check_settled();
        }
    }

    /// Whether some follower is still being sent a long log, as a newcomer is: then there was not time
    /// enough to come to rest. Who was sent nothing for half of the silence is not catching up.
    fn is_catching_up(&self, world: &World) -> bool {
        let Some(before) = &self.lengths else {
            return false;
        };
        lengths(world).into_iter().any(|(id, now)| {
            let was = before.get(&id).copied().unwrap_or(0);
            !world.node(id).leads() && now >= was + SENT_MEANWHILE
        })
    }

    /// What the group has not done since the middle.
    fn stuck(&self, world: &World, seen: &Seen) -> Option<String> {
        let now = world.commit_index();
        let scenario = world.scenario();
        let workload = &scenario.workload;
        let expects_writes = workload.client_operations_per_second_milli >= 1_000
            && workload.reads_permille < 900
            && last_use(scenario) >= self.middle + SERVICE;
        if expects_writes && now <= seen.commit_index {
            return Some(format!(
                "nothing was committed after index {now} in the recovery phase"
            ));
        }
        for id in scenario.voter_ids() {
            let Some(raft) = world.node(id).raft() else {
                return Some(format!("{id} is not running in the recovery phase"));
            };
            let (at, index) = (raft.applied_index(), seen.commit_index);
            if at < index {
                return Some(format!(
                    "{id} has applied only {at} of {index} entries in the recovery phase"
                ));
            }
        }
        None
    }
}

/// The last index of every log.
fn lengths(world: &World) -> BTreeMap<NodeId, u64> {
    let rafts = world.nodes.iter().filter_map(|node| node.raft());
    rafts.map(|raft| (raft.id(), raft.last_index())).collect()
}

/// Who has not merged what others had in the middle.
fn unmerged(world: &World, seen: &Seen) -> Option<String> {
    let still_there = seen.running.iter().map(|&id| world.node(id));
    let lacks = |node: &&Node| {
        let replica = node.replica.as_ref().filter(|_| node.is_ready());
        replica.is_some_and(|replica| {
            let store = replica.store();
            !store.table().expand(store.context()).covers(&seen.known)
        })
    };
    let behind = still_there.into_iter().find(lacks)?;
    Some(format!(
        "{} still lacks set events after the recovery phase",
        behind.id
    ))
}

/// When the last fault begins or ends; `None` if faults come by themselves for ever.
fn last_fault(scenario: &Scenario) -> Option<Micros> {
    let end = |timed: &TimedAction| match timed.action {
        Action::DelaySync { by, .. } => timed.at + by,
        _ => timed.at,
    };
    let last = scenario.actions.iter().map(end).max().unwrap_or_default();
    let faults = &scenario.faults;
    if !RandomFault::ALL
        .iter()
        .any(|it| it.interval(faults) > Micros::ZERO)
    {
        return Some(last);
    }
    (faults.until > Micros::ZERO).then(|| last.max(faults.until))
}

/// When users of the workload begin something for the last time; the far future if they never cease.
fn last_use(scenario: &Scenario) -> Micros {
    let workload = &scenario.workload;
    let rates = [
        workload.client_operations_per_second_milli,
        workload.set_operations_per_second_milli,
    ];
    if rates == [0, 0] {
        Micros::ZERO
    } else if workload.until == Micros::ZERO {
        Micros::MAX
    } else {
        workload.until
    }
}

/// Whether the actions leave every node running and every link whole. An action that this does not
/// know to be harmless breaks something that only a `heal` mends.
fn leaves_all_whole(scenario: &Scenario) -> bool {
    let mut down: BTreeSet<Target> = BTreeSet::new();
    let mut network_is_whole = true;
    for timed in &scenario.actions {
        // From now on, no later action can name the old leader that is down.
        if down.contains(&Target::OldLeader) && timed.action.names(Target::Leader) {
            return false;
        }
        match &timed.action {
            Action::Crash { node } | Action::Pause { node } | Action::LoseDisk { node } => {
                down.insert(node.id().map_or(Target::OldLeader, Target::Node));
            }
            Action::Restart { node } | Action::RestartEmpty { node } | Action::Resume { node } => {
                down.remove(node);
            }
            Action::Heal => network_is_whole = true,
            Action::Mend { .. }
            | Action::Campaign { .. }
            | Action::Transfer { .. }
            | Action::Disk(_)
            | Action::MendDisk { .. }
            | Action::Drift { .. }
            | Action::Jump { .. }
            | Action::Get { .. }
            | Action::Put { .. }
            | Action::Add { .. }
            | Action::Remove { .. }
            | Action::Prune { .. }
            | Action::PruneAll
            | Action::Write { .. }
            | Action::SetLoad { .. }
            | Action::Spike { .. }
            | Action::ElectionTimeout { .. }
            | Action::DelaySync { .. } => {}
            _ => network_is_whole = false,
        }
    }
    down.is_empty() && network_is_whole
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::{Model, campaign_scenario, swarm, swarm_of};

    fn recovers(scenario: &Scenario) -> bool {
        RecoveryPhase::of(scenario).is_some()
    }

    #[test]
    fn every_generated_scenario_ends_in_a_recovery_phase() {
        for seed in 0..320 {
            assert!(recovers(&swarm(seed)), "seed {seed}");
            assert!(recovers(&swarm_of(Model::Outside, seed)), "seed {seed}");
            assert!(
                recovers(&campaign_scenario(Model::Inside, seed)),
                "seed {seed}"
            );
        }
    }

    #[test]
    fn a_short_end_or_a_node_that_stays_down_is_no_recovery_phase() {
        let mut scenario = swarm(1);
        let (until, last) = (scenario.until, scenario.actions.last().unwrap().at);
        scenario.until = last + Micros::from_secs(24);
        assert!(!recovers(&scenario));
        scenario.until = until;
        let node = NodeId(1);
        scenario
            .actions
            .push(TimedAction::new(last, Action::Crash { node }));
        assert!(!recovers(&scenario));
    }

    #[test]
    fn a_crashed_leader_must_be_restarted_before_the_next_one_is_named() {
        let recovers_after = |actions: &[&Action<Target>]| {
            let timed = |action: &&Action<Target>| TimedAction {
                at: Micros::from_secs(5),
                action: (*action).clone(),
            };
            let actions = actions.iter().map(timed).collect();
            recovers(&Scenario {
                actions,
                ..Scenario::quiet("", 5)
            })
        };
        let crash = Action::Crash {
            node: Target::Leader,
        };
        let restart = Action::Restart {
            node: Target::OldLeader,
        };
        assert!(recovers_after(&[&crash, &restart, &crash, &restart]));
        assert!(!recovers_after(&[&crash]));
        assert!(!recovers_after(&[&crash, &crash, &restart]));
    }
}
