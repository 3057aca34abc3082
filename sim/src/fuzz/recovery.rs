//! Checks that the cluster makes progress in the recovery phase, the fault-free end of a run.
//!
//! A cluster that does nothing violates no safety invariant. After the last fault it must therefore elect a leader,
//! commit writes, and bring every voter and every replica up to date. Once the workload has stopped too, it must
//! settle: there is one leader and one log, which is applied everywhere and contains every acknowledged write.
//!
//! Whether a scenario has a recovery phase is derived from its actions. A shrunk scenario that has lost its recovery
//! phase is therefore not expected to recover.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::{Micros, NodeId};
use quorate_crdt::VersionVector;

use crate::node::Node;
use crate::observer::Invariant;
use crate::queue::RandomFault;
use crate::scenario::action::{Action, Target, TimedAction};
use crate::scenario::{RaftSpec, Scenario};
use crate::world::World;

/// How long the workload continues in the recovery phase of a swarm scenario.
pub(super) const WORKLOAD_TIME: Micros = Micros::from_secs(22);
/// The time that a new member needs to receive the whole log over a slow network.
pub(super) const CATCH_UP: Micros = Micros::from_secs(18);
/// The minimum time after the last fault for a scenario to have a recovery phase.
const MIN_DURATION: Micros = Micros::from_secs(25);
/// An idle cluster writes fewer entries than this, so a log that grows by as many is catching up.
const CATCH_UP_ENTRIES: u64 = 20;
/// How long the workload must continue after the midpoint for a commit to be expected.
const COMMIT_TIME: Micros = Micros::from_secs(6);

/// Returns how long the workload must have stopped for the cluster to settle. A lost snapshot is noticed after four
/// election timeouts, and the next one may be lost too.
pub(super) fn silence(raft: &RaftSpec) -> Micros {
    Micros(raft.election_timeout.0 * 10).max(Micros::from_secs(8))
}

/// The fault-free recovery phase at the end of a run, in which the cluster must make progress again.
#[derive(Clone, Debug)]
pub(crate) struct RecoveryPhase {
    /// Halfway between the last fault and the end of the workload, or of the run if that is earlier.
    midpoint: Micros,
    /// The cluster's progress at the midpoint, once the run has reached it.
    baseline: Option<Baseline>,
    settling: Settling,
    /// The last index of each log, halfway between the end of the workload and the end of the run.
    last_indexes: Option<BTreeMap<NodeId, u64>>,
}

/// Whether the cluster has settled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Settling {
    /// The workload does not stop early enough for the cluster to settle.
    NotRequired,
    /// The workload stops at this time, and the cluster has not settled yet.
    Awaited(Micros),
    /// The cluster has settled.
    Reached,
}

/// The cluster's progress at the midpoint, which all nodes must have reached by the end.
#[derive(Clone, Debug)]
struct Baseline {
    commit_index: u64,
    /// The nodes that were ready.
    running: BTreeSet<NodeId>,
    /// The set events that any of those nodes held durably.
    known: VersionVector,
}

impl RecoveryPhase {
    /// Returns the fault-free recovery phase at the end of a simulation scenario, or `None` if it has none. For the
    /// last 25 seconds, no node may be down, no link may be cut, and no scripted or random fault may occur.
    pub(crate) fn of(scenario: &Scenario) -> Option<Self> {
        let last = last_fault(scenario)?;
        if scenario.until < last + MIN_DURATION || !repairs_every_fault(scenario) {
            return None;
        }
        let idle_from = workload_end(scenario).max(last);
        let has_time_to_settle = scenario.until.since(idle_from) >= silence(&scenario.raft);
        Some(Self {
            midpoint: Micros(last.0.midpoint(idle_from.min(scenario.until).0)),
            baseline: None,
            last_indexes: None,
            settling: if has_time_to_settle {
                Settling::Awaited(idle_from)
            } else {
                Settling::NotRequired
            },
        })
    }

    /// Inspects the world after an event. Records the baseline at the midpoint, and checks that no acknowledged write
    /// is missing as soon as the cluster has settled.
    pub(crate) fn watch(&mut self, world: &mut World) {
        if self.baseline.is_none() && world.now() >= self.midpoint {
            self.record_baseline(world);
        }
        if let Settling::Awaited(from) = self.settling
            && world.now() >= from
            && world.is_settled()
        {
            world.check_settled();
            self.settling = Settling::Reached;
        }
        if let Settling::Awaited(from) = self.settling
            && self.last_indexes.is_none()
            && world.now().0 >= from.0.midpoint(world.scenario().until.0)
        {
            self.last_indexes = Some(last_indexes(world));
        }
    }

    fn record_baseline(&mut self, world: &World) {
        let running = || world.nodes.iter().filter(|node| node.is_ready());
        let mut known = VersionVector::default();
        for replica in running().filter_map(|node| node.replica.as_ref()) {
            known.join(&replica.table().expand(replica.durable()));
        }
        self.baseline = Some(Baseline {
            commit_index: world.commit_index(),
            running: running().map(|node| node.id).collect(),
            known,
        });
    }

    /// Checks liveness and convergence at the end of the run.
    pub(crate) fn end(&self, world: &mut World) {
        let Some(baseline) = &self.baseline else {
            return;
        };
        let liveness_failure = self.liveness_failure(world, baseline);
        world.record_check(Invariant::Liveness, liveness_failure);
        world.record_check(Invariant::Convergence, convergence_failure(world, baseline));
        if matches!(self.settling, Settling::Awaited(_)) && !self.is_catching_up(world) {
            world.check_settled();
        }
    }

    /// Returns whether a follower, such as a new member, is still receiving a long log. In that case the cluster had
    /// too little time to settle. Only growth in the second half of the idle period counts.
    fn is_catching_up(&self, world: &World) -> bool {
        let Some(before) = &self.last_indexes else {
            return false;
        };
        last_indexes(world).into_iter().any(|(id, last_index)| {
            let earlier_index = before.get(&id).copied().unwrap_or(0);
            !world.node(id).leads() && last_index >= earlier_index + CATCH_UP_ENTRIES
        })
    }

    /// Describes how the Raft group has failed to make progress since the midpoint, if it has.
    fn liveness_failure(&self, world: &World, baseline: &Baseline) -> Option<String> {
        let commit_index = world.commit_index();
        let scenario = world.scenario();
        let workload = &scenario.workload;
        let expects_writes = workload.client_operations_per_second_milli >= 1_000
            && workload.reads_permille < 900
            && workload_end(scenario) >= self.midpoint + COMMIT_TIME;
        if expects_writes && commit_index <= baseline.commit_index {
            return Some(format!(
                "nothing was committed after index {commit_index} in the recovery phase"
            ));
        }
        for id in scenario.voter_ids() {
            let Some(raft) = world.node(id).raft() else {
                return Some(format!("{id} is not running in the recovery phase"));
            };
            let (applied, expected) = (raft.applied_index(), baseline.commit_index);
            if applied < expected {
                return Some(format!(
                    "{id} has applied only {applied} of {expected} entries in the recovery phase"
                ));
            }
        }
        None
    }
}

/// Returns the last log index of every node that runs Raft.
fn last_indexes(world: &World) -> BTreeMap<NodeId, u64> {
    let rafts = world.nodes.iter().filter_map(|node| node.raft());
    rafts.map(|raft| (raft.id(), raft.last_index())).collect()
}

/// Describes a replica that still lacks events that others had at the midpoint, if there is one.
fn convergence_failure(world: &World, baseline: &Baseline) -> Option<String> {
    let nodes = baseline.running.iter().map(|&id| world.node(id));
    let lacks_events = |node: &&Node| {
        let Some(replica) = &node.replica else {
            return false;
        };
        let store = replica.store();
        node.is_ready()
            && !store
                .table()
                .expand(store.context())
                .covers(&baseline.known)
    };
    let behind = nodes.into_iter().find(lacks_events)?;
    Some(format!(
        "{} still lacks set events after the recovery phase",
        behind.id
    ))
}

/// Returns when the last fault begins or ends, or `None` if random faults never stop.
fn last_fault(scenario: &Scenario) -> Option<Micros> {
    let end = |timed: &TimedAction| match timed.action {
        Action::DelaySync { by, .. } => timed.at + by,
        _ => timed.at,
    };
    let last = scenario.actions.iter().map(end).max().unwrap_or_default();
    let faults = &scenario.faults;
    let has_random_faults = RandomFault::ALL
        .iter()
        .any(|fault| fault.interval(faults) > Micros::ZERO);
    if !has_random_faults {
        return Some(last);
    }
    (faults.until > Micros::ZERO).then(|| last.max(faults.until))
}

/// Returns when the workload stops starting operations, or `Micros::MAX` if it never does.
fn workload_end(scenario: &Scenario) -> Micros {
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

/// Returns whether the actions leave every node running and every link intact. An action that is not listed as harmless
/// is assumed to damage the network until the next `heal`.
fn repairs_every_fault(scenario: &Scenario) -> bool {
    let mut down: BTreeSet<Target> = BTreeSet::new();
    let mut is_network_intact = true;
    for timed in &scenario.actions {
        // Naming the leader again redefines the old leader, so no later action can restart the one that is down.
        if down.contains(&Target::OldLeader) && timed.action.names(Target::Leader) {
            return false;
        }
        match &timed.action {
            Action::Crash { node }
            | Action::Kill { node }
            | Action::Pause { node }
            | Action::LoseDisk { node } => {
                down.insert(node.id().map_or(Target::OldLeader, Target::Node));
            }
            Action::Restart { node } | Action::RestartEmpty { node } | Action::Resume { node } => {
                down.remove(node);
            }
            Action::Heal => is_network_intact = true,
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
            | Action::Answer { .. }
            | Action::EndAnswers { .. }
            | Action::ElectionTimeout { .. }
            | Action::DelaySync { .. } => {}
            _ => is_network_intact = false,
        }
    }
    down.is_empty() && is_network_intact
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
