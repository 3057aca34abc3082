//! How a process starts and dies, what that makes of its disks, and the clock of its machine.
//!
//! What breaks an assumption of the fault model is noted where it is done.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_crdt::ReplicaId;
use quorate_host::OpenError;
use quorate_raft::ConfigError;
use quorate_replica::{Replica, ReplicaConfig};

use super::{Node, Process};
use crate::action_error::ActionError;
use crate::disk::{Remains, Tearing, VoterImage};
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
    /// The process starts from what is on its disks. If they are in a state that no node can start from,
    /// it is down again.
    pub(crate) fn start(&mut self, env: &mut Environment) -> Result<(), ActionError> {
        self.note_lost_disks(env);
        let scenario = Arc::clone(&env.scenario);
        self.life += 1;
        self.reports = Reports::new(scenario.service.report_interval, env.now);
        if self.id.0 <= u64::from(scenario.voters) || self.has_joined_group() {
            self.start_raft(env)?;
        }
        self.process = match self.process {
            Process::CrashedDraining => Process::Draining,
            _ => Process::Running,
        };
        let mut config = ReplicaConfig {
            registry: values::registry(),
            sync_interval: scenario.sets.sync_interval,
            fanout: scenario.sets.fanout as usize,
            batch_events: scenario.sets.batch_events as usize,
            prune: scenario.prune_options(),
            contacts: scenario.voter_ids().map(ReplicaId::first).collect(),
            seed: scenario.seed ^ u64::from(self.life),
            ..ReplicaConfig::default()
        };
        self.mutant.break_replica(&mut config);
        let durable = self.replica_disk.durable().clone();
        self.entered = durable.retired().unwrap_or_else(|| durable.epoch());
        let now = self.clock.local(env.now);
        // Counted sessions keep dots short: `n1·2`, and `n1~1·2` after a restart.
        let session = (!self.mutant.writes_under_own_id()).then_some(self.starts);
        self.starts += 1;
        let replica = Replica::simulated(config, durable, now, session);
        let (sets, ledger) = env.sets();
        if session.is_some() {
            sets.session_begins(self.id);
        }
        sets.restarted(ledger, self.id, replica.store());
        self.replica = Some(replica);
        self.raft_timer = Micros::MAX;
        self.replica_timer = Micros::MAX;
        self.observe_start(env);
        Ok(())
    }

    /// A worker that the leader has taken in takes part in the group from now on. An error as for
    /// [`start`](Self::start).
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
            // A crash may leave much, but nothing like that, so something wrote in the wrong order.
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
        }
    }

    /// The process is gone, and with it all that was not synced.
    pub(crate) fn halt(&mut self, process: Process) {
        self.process = process;
        self.life += 1;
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
        self.service = Service::IDLE;
        self.last.fresh.clear();
    }

    /// The worker has left the cluster and is switched off. It keeps its disks.
    pub(crate) fn scale_in(&mut self, env: &mut Environment) {
        self.halt(Process::Absent);
        env.report(RaftEvent::Stopped(self.id));
        self.has_left_group = !self.raft_disk.durable().is_blank();
        // Its next term is then reported as new, which tells the history that it has joined the group.
        self.last = super::LastSeen::default();
        self.times_scaled_in += 1;
        env.situations.insert(Situation::WorkerStopped);
        if self.times_scaled_in == 3 {
            env.situations.insert(Situation::ThirdCycle);
        }
    }

    /// The machine crashes.
    pub(crate) fn crash(&mut self, env: &mut Environment) {
        if self.process == Process::Draining {
            env.situations.insert(Situation::CrashWhileDraining);
        }
        let random = &mut env.disk_random;
        // One draw decides about both disks: they are parts of one machine.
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
                env.note_breach(Assumption::SyncedIsDurable, self.id, loss);
            }
        }
    }

    /// Tells the observer what a crash has left of the writes to the log, and that the process is gone.
    fn observe_crash(&self, env: &mut Environment, log: &Remains<VoterImage>) {
        if log.torn.is_some() {
            env.situations.insert(Situation::TornWrite);
        }
        let (consensus, ledger) = env.consensus();
        for done in &log.done {
            if let Some(io) = done.io {
                consensus.synced(ledger, self.id, io);
            }
            if let Some(index) = done.compacted {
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
    }

    /// Empty disks take the place of the node's disks.
    pub(crate) fn replace_disks(&mut self, env: &mut Environment) {
        let empty = Self::absent(self.id, &env.scenario, self.mutant);
        self.forget_duty();
        // Who has written nothing yet loses nothing: a worker before it takes part.
        if !self.raft_disk.durable().is_blank() {
            self.raft_disk.replace(empty.raft_disk.durable().clone());
            self.read_stored();
        }
        let sets = empty.replica_disk.durable().clone();
        self.replica_disk.replace(sets);
        let voters = env.scenario.voters;
        if self.id.0 <= u64::from(voters) && env.faults.lost_disk(self.id, voters) {
            env.note_breach(Assumption::QuorumKeepsItsDisks, self.id, Loss::Log);
        }
    }

    /// The node starts: if that is without what it had on its disks, an assumption is broken.
    fn note_lost_disks(&mut self, env: &mut Environment) {
        let log = self.raft_disk.take_blank();
        let sets = self.replica_disk.take_blank();
        if log {
            let (consensus, ledger) = env.consensus();
            consensus.disk_lost(ledger, self.id);
        }
        for (is_lost, loss) in [(log, Loss::Log), (sets, Loss::Replica)] {
            if is_lost {
                env.note_breach(Assumption::IdentityKeepsItsDisk, self.id, loss);
            }
        }
    }

    /// The process goes on. What has waited for it is taken first, one by one.
    pub(crate) fn resume(&mut self, env: &mut Environment) {
        self.pause.end();
        self.schedule_wake(env);
    }

    /// Lets the process take the next thing that waits for it, if there is any.
    pub(crate) fn schedule_wake(&self, env: &mut Environment) {
        if self.pause.holds_back() {
            self.schedule(env, env.now, NodeEvent::Wake);
        }
    }

    /// The clock runs at another speed from now on.
    pub(crate) fn drift(&mut self, env: &mut Environment, ppm: i32) {
        self.clock.drift(env.now, ppm);
        self.note_drift(env);
        self.rearm_timers(env);
    }

    /// A clock that drifts more than was stated breaks an assumption.
    pub(crate) fn note_drift(&self, env: &mut Environment) {
        if self.clock.drift_ppm().unsigned_abs() > env.scenario.clocks.bound_ppm {
            env.note_breach(Assumption::DriftIsBounded, self.id, Loss::Time);
        }
    }

    /// The clock jumps.
    pub(crate) fn jump(&mut self, env: &mut Environment, by: i64) {
        self.clock.jump(env.now, by);
        if by != 0 {
            env.note_breach(Assumption::DriftIsBounded, self.id, Loss::Time);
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

    /// Lets the replica start no sync round for a while.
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
