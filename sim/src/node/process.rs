//! Starts, stops and crashes a node's process, and injects faults into its disks and clock.
//!
//! Every start and every stop begins a new [generation](Node::generation), which cancels the events of the last
//! process. A method that breaks an assumption of the fault model also records the breach.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_crdt::ReplicaId;
use quorate_host::OpenError;
use quorate_raft::ConfigError;
use quorate_replica::{Replica, ReplicaConfig};

use super::{Node, Process, empty_store};
use crate::action_error::ActionError;
use crate::disk::{Remains, ReplicaDisk, Tearing, VoterImage};
use crate::environment::Environment;
use crate::fault_model::{Assumption, Loss};
use crate::pause::Pause;
use crate::queue::NodeEvent;
use crate::reports::Reports;
use crate::service::Service;
use crate::situation::Situation;
use crate::values;
use crate::votes::RaftEvent;

impl Node {
    /// Starts the process from its disks. If they hold an invalid state, the process stays down.
    pub(crate) fn start(&mut self, env: &mut Environment) -> Result<(), ActionError> {
        self.note_lost_disks(env);
        let scenario = Arc::clone(&env.scenario);
        self.generation += 1;
        self.reports = Reports::new(&scenario.service, env.now);
        self.service = Service::started(env.now);
        if self.id.0 <= u64::from(scenario.voters) || self.has_joined_group() {
            self.start_raft(env)?;
        }
        self.process = match self.process {
            Process::CrashedDraining => Process::Draining,
            _ => Process::Running,
        };
        self.start_replica(env);
        self.raft_timer = Micros::MAX;
        self.replica_timer = Micros::MAX;
        self.observe_start(env);
        Ok(())
    }

    /// Starts the replica from its disk, and tells the observer.
    fn start_replica(&mut self, env: &mut Environment) {
        let scenario = &env.scenario;
        let mut config = ReplicaConfig {
            registry: values::registry(),
            sync_interval: scenario.sets.sync_interval,
            fanout: scenario.sets.fanout as usize,
            batch_events: scenario.sets.batch_events as usize,
            prune: scenario.prune_options(),
            contacts: scenario.voter_ids().map(ReplicaId::first).collect(),
            seed: scenario.seed ^ u64::from(self.generation),
            ..ReplicaConfig::default()
        };
        self.mutant.inject_into_replica(&mut config);
        let durable = self.replica_disk.durable().clone();
        self.entered = durable.retired().unwrap_or_else(|| durable.epoch());
        let now = self.clock.local(env.now);
        // Numbering the sessions by start keeps event IDs short: `n1·2`, and `n1~1·2` after a restart.
        let session = (!self.mutant.writes_under_own_id()).then_some(self.starts);
        self.starts += 1;
        let replica = Replica::simulated(config, durable, now, session);
        let (sets, ledger) = env.sets();
        if session.is_some() {
            sets.session_begins(self.id);
        }
        sets.restarted(ledger, self.id, replica.store());
        self.replica = Some(replica);
    }

    /// Starts Raft on a worker that the leader has added to the group. Fails like [`start`](Self::start).
    pub(crate) fn join_group(&mut self, env: &mut Environment) -> Result<(), ActionError> {
        self.start_raft(env)?;
        if std::mem::take(&mut self.has_left_group) {
            env.situations.insert(Situation::WorkerRejoined);
        }
        self.observe_start(env);
        Ok(())
    }

    fn start_raft(&mut self, env: &mut Environment) -> Result<(), ActionError> {
        self.stored = Arc::default();
        self.open_host(env).map_err(|why| {
            // No crash may leave a disk that cannot be opened, so the writes must have been in the wrong order.
            self.halt(self.process.crashed());
            let (consensus, ledger) = env.consensus();
            consensus.start_refused(ledger, self.id, &why.to_string());
            let why = match why {
                OpenError::Config(error) => error,
                _ => ConfigError::BrokenLog { index: 0 },
            };
            ActionError::CannotStart(self.id, why)
        })
    }

    /// Reads the journal for the view of a node that is down. A node that cannot start shows an empty log.
    fn read_stored(&mut self) {
        let stored = self.raft_disk.durable().recover().unwrap_or_default();
        self.stored = Arc::new(stored.raft().clone());
    }

    fn observe_start(&self, env: &mut Environment) {
        if let Some(raft) = self.raft() {
            let (consensus, ledger) = env.consensus();
            consensus.started(ledger, raft);
            #[cfg(feature = "checking")]
            if let Some(specs) = &mut env.observer.specs {
                specs.started(raft);
            }
        }
    }

    /// Stops the process, which loses its memory and its unsynced writes. `process` is the new state.
    pub(crate) fn halt(&mut self, process: Process) {
        self.process = process;
        self.is_killed = false;
        self.generation += 1;
        self.pause = Pause::default();
        self.host = None;
        self.replica = None;
        self.no_sync_before = Micros::ZERO;
        self.controller = None;
        self.driver = super::Driver::default();
        self.requests = super::Requests::default();
        self.raft_disk.lose_pending();
        self.read_stored();
        self.replica_disk.lose_pending();
        self.service = Service::default();
        self.last.fresh.clear();
    }

    /// Switches off a worker that has left the cluster. The next of its name is a new replica with an empty disk.
    ///
    /// The Raft journal stays, because the name is also the Raft ID. A node that has missed the removal still counts
    /// that ID as a voter, and could win an election with the vote of an empty log.
    pub(crate) fn scale_in(&mut self, env: &mut Environment) {
        self.halt(Process::Absent);
        env.report(RaftEvent::Stopped(self.id));
        self.has_left_group = !self.raft_disk.durable().is_blank();
        // Its next term is then reported as new, which tells the history that it has joined the group.
        self.last = super::LastSeen::default();
        self.times_scaled_in += 1;
        self.last_scaled_in = Some(env.now);
        let store = empty_store(self.replica_id(), &env.scenario, self.mutant);
        self.replica_disk = ReplicaDisk::new(store);
        self.disk = env.scenario.disk;
        env.situations.insert(Situation::WorkerStopped);
        if self.times_scaled_in == 3 {
            env.situations.insert(Situation::ThirdCycle);
        }
    }

    /// Crashes the machine, which may tear the writes in flight and loses any cached ones.
    pub(crate) fn crash(&mut self, env: &mut Environment) {
        if self.process == Process::Draining {
            env.situations.insert(Situation::CrashWhileDraining);
        }
        let random = &mut env.disk_random;
        // Both disks belong to one machine, so one draw decides for both.
        let tearing = if self.disk.torn_permille > 0 && random.chance(self.disk.torn_permille) {
            Tearing::Torn
        } else {
            Tearing::Clean
        };
        let log = self.raft_disk.crash(tearing, random);
        let sets = self.replica_disk.crash(tearing, random);
        self.halt(self.process.crashed());
        env.report(RaftEvent::Stopped(self.id));
        self.observe_crash(env, &log);
        for (writes, loss) in [(log.lost, Loss::Log), (sets.lost, Loss::Replica)] {
            if writes > 0 {
                env.record_breach(Assumption::SyncedIsDurable, self.id, loss);
            }
        }
    }

    /// Tells the observer that the process has crashed, and which writes to the log survived.
    fn observe_crash(&self, env: &mut Environment, log: &Remains<VoterImage>) {
        if log.torn.is_some() {
            env.situations.insert(Situation::TornWrite);
        }
        let (consensus, ledger) = env.consensus();
        for completed in &log.done {
            if let Some(io) = completed.io {
                consensus.synced(ledger, self.id, io);
            }
            if let Some(index) = completed.compacted {
                consensus.compacted(self.id, index);
            }
        }
        if let Some(torn) = &log.torn {
            if let Some(io) = torn.io {
                consensus.synced(ledger, self.id, io);
            }
            consensus.torn(ledger, self.id, &torn.parts, usize::MAX);
        }
        if log.lost > 0 {
            consensus.rolled_back(ledger, self.id, &self.stored);
        }
        consensus.crashed(ledger, self.id);
        #[cfg(feature = "checking")]
        if let Some(specs) = env.observer.specs.as_mut().filter(|_| log.lost > 0) {
            specs.forget(self.id);
        }
    }

    /// Replaces both disks with empty ones.
    pub(crate) fn replace_disks(&mut self, env: &mut Environment) {
        // The leaders' instructions to drain or to serve count as stored on these disks.
        self.forget_instructions();
        // A worker that has not joined the group has no log to lose.
        if !self.raft_disk.durable().is_blank() {
            self.raft_disk
                .replace(VoterImage::fresh(env.scenario.group()));
            self.read_stored();
        }
        let sets = empty_store(self.replica_id(), &env.scenario, self.mutant);
        self.replica_disk.replace(sets);
        let voters = env.scenario.voters;
        if self.id.0 <= u64::from(voters) && env.faults.lost_disk(self.id, voters) {
            env.record_breach(Assumption::QuorumKeepsItsDisks, self.id, Loss::Log);
        }
    }

    /// Records a breach of the fault model if the node starts with a replaced disk.
    fn note_lost_disks(&mut self, env: &mut Environment) {
        let is_log_lost = self.raft_disk.take_blank();
        let is_replica_lost = self.replica_disk.take_blank();
        if is_log_lost {
            let (consensus, ledger) = env.consensus();
            consensus.disk_lost(ledger, self.id);
            #[cfg(feature = "checking")]
            if let Some(specs) = &mut env.observer.specs {
                specs.forget(self.id);
            }
        }
        for (is_lost, loss) in [(is_log_lost, Loss::Log), (is_replica_lost, Loss::Replica)] {
            if is_lost {
                env.record_breach(Assumption::IdentityKeepsItsDisk, self.id, loss);
            }
        }
    }

    /// Resumes a paused process. It first handles its queued input, one item at a time.
    pub(crate) fn resume(&mut self, env: &mut Environment) {
        self.pause.end();
        self.schedule_wake(env);
    }

    /// Schedules the handling of the next queued input, if there is any.
    pub(crate) fn schedule_wake(&self, env: &mut Environment) {
        if self.pause.holds_back() {
            self.schedule(env, env.now, NodeEvent::Wake);
        }
    }

    /// Sets the clock's drift, in parts per million.
    pub(crate) fn drift(&mut self, env: &mut Environment, ppm: i32) {
        self.clock.drift(env.now, ppm);
        self.note_drift(env);
        self.rearm_timers(env);
    }

    /// Records a breach of the fault model if the clock drifts by more than the scenario's bound.
    pub(crate) fn note_drift(&self, env: &mut Environment) {
        if self.clock.drift_ppm().unsigned_abs() > env.scenario.clocks.bound_ppm {
            env.record_breach(Assumption::DriftIsBounded, self.id, Loss::Time);
        }
    }

    /// Moves the clock by `by` microseconds, which breaches the fault model.
    pub(crate) fn jump(&mut self, env: &mut Environment, by: i64) {
        self.clock.jump(env.now, by);
        if by != 0 {
            env.record_breach(Assumption::DriftIsBounded, self.id, Loss::Time);
        }
        self.rearm_timers(env);
    }

    /// Sets the length of the running election timer. A worker outside the Raft group has none.
    pub(crate) fn set_election_timeout(&mut self, env: &mut Environment, timeout: Micros) {
        if let Some(host) = &mut self.host {
            host.set_election_timeout(timeout);
        }
        self.rearm_timers(env);
    }

    /// Prevents the replica from starting a sync round for the duration `by`.
    pub(crate) fn delay_sync(&mut self, env: &mut Environment, by: Micros) {
        self.no_sync_before = env.now + by;
        self.rearm_timers(env);
    }

    /// Sets both timers again, because their deadlines may have moved.
    fn rearm_timers(&mut self, env: &mut Environment) {
        self.raft_timer = Micros::MAX;
        self.replica_timer = Micros::MAX;
        self.arm_timers(env);
    }

    /// Sets both timers.
    pub(crate) fn arm_timers(&mut self, env: &mut Environment) {
        self.arm_raft_timer(env);
        self.arm_replica_timer(env);
    }
}
