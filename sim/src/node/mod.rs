//! A simulated node: a process that can start and crash, and the disks that outlive it.
//!
//! A node takes its steps with only the [`Environment`]. It returns the effects that concern other components to the
//! world.

mod consensus;
mod driver;
mod duty;
mod leader;
mod process;
mod replication;
mod requests;

use std::collections::VecDeque;
use std::sync::Arc;

use quorate_autoscale::controller::{Controller, OrderId};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Epoch, Path, ReplicaId, Store, Table};
use quorate_raft::{Raft, Restored, Role};
use quorate_replica::Replica;

use crate::clock::Clock;
use crate::disk::{RaftDisk, ReplicaDisk, VoterImage};
use crate::environment::Environment;
use crate::machine::StateMachine;
use crate::mutant::{HostBug, Mutant};
use crate::pause::Pause;
use crate::queue::{Event, NodeEvent};
use crate::reports::Reports;
use crate::scenario::{DiskSpec, Scenario};
use crate::service::Service;
pub(crate) use consensus::AppliedEntry;
use driver::Driver;
pub(crate) use leader::DECISIONS;
use requests::Requests;

/// The state of a node's process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Process {
    /// Never ordered, or switched off.
    Absent,
    /// Ordered, and booting until the given time.
    Starting { until: Micros },
    /// Running and accepting work.
    Running,
    /// Running, but accepting no new work.
    Draining,
    /// Crashed while running.
    Crashed,
    /// Crashed while draining. It resumes draining after a restart.
    CrashedDraining,
}

impl Process {
    /// Returns the state after a crash.
    pub(crate) fn crashed(self) -> Self {
        match self {
            Self::Draining | Self::CrashedDraining => Self::CrashedDraining,
            _ => Self::Crashed,
        }
    }
}

/// A simulated node, with its process, disks and clock.
#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub(crate) id: NodeId,
    pub(crate) process: Process,
    /// Whether the last process ended by a kill. It affects only what is displayed.
    pub(crate) is_killed: bool,
    /// The generation of the process, which increases at every start and stop. Events of an earlier generation are
    /// ignored.
    pub(crate) generation: u32,
    /// How often the process has started. Each start has its own session.
    pub(crate) starts: u64,
    /// Whether the process is paused, and the input that is queued for it.
    pub(crate) pause: Pause,
    /// The machine's clock, which supplies the time for the process's steps.
    pub(crate) clock: Clock,
    /// The latency and fault settings of both disks.
    pub(crate) disk: DiskSpec,
    /// The Raft host; `None` for a worker that was never asked to join, and while the process is
    /// down.
    pub(crate) host: Option<quorate_host::Node>,
    pub(crate) driver: Driver,
    /// What the journal held when the process last ended. A view shows it while the node is down.
    pub(crate) stored: Arc<Restored>,
    pub(crate) raft_disk: RaftDisk,
    pub(crate) machine: StateMachine,
    /// The autoscaler, once this node has become the leader.
    pub(crate) controller: Option<Controller>,
    pub(crate) reports: Reports,
    /// Requests of clients that this node will answer.
    pub(crate) requests: Requests,
    /// The replica; `None` while the process is down.
    pub(crate) replica: Option<Replica>,
    pub(crate) replica_disk: ReplicaDisk,
    /// The index of the last membership entry that the replica has received.
    pub(crate) entered: Epoch,
    /// The term of the last leader that told this node to drain or to serve. Like that instruction, it counts as stored
    /// on disk and survives a crash. Otherwise a restarted worker could obey a deposed leader.
    pub(crate) instruction_term: u64,
    /// The send time of that leader's last accepted instruction. Instructions sent earlier are ignored.
    pub(crate) instruction_sent: Micros,
    /// The last order for which the node was asked to hand over its data.
    pub(crate) handover: Option<OrderId>,
    /// How many workers of this name have been scaled in.
    pub(crate) times_scaled_in: u32,
    /// When the last of them was switched off.
    pub(crate) last_scaled_in: Option<Micros>,
    /// Whether it was scaled in and no leader has added it to the group since. This is stored with its Raft journal.
    pub(crate) has_left_group: bool,
    pub(crate) service: Service,
    /// When the armed timers fire, or `Micros::MAX` for a timer that is not armed.
    pub(crate) raft_timer: Micros,
    pub(crate) replica_timer: Micros,
    /// The replica starts no sync round before this time.
    pub(crate) no_sync_before: Micros,
    /// The node's recent state, for display.
    pub(crate) last: LastSeen,
    /// The bug that is injected into this node, if any.
    pub(crate) mutant: Mutant,
}

/// A node's recent state, for display.
#[derive(Clone, Debug, Default)]
pub(crate) struct LastSeen {
    /// The node's latest role and term.
    pub(crate) role: Role,
    pub(crate) term: u64,
    /// When it last merged something new.
    pub(crate) merge: Option<Micros>,
    /// Elements that came with recent merges.
    pub(crate) fresh: VecDeque<(Micros, Path)>,
}

/// How long a merged element counts as fresh.
pub(crate) const FRESH: Micros = Micros::from_millis(600);

impl Node {
    /// Creates a node that does not run yet.
    pub(crate) fn absent(id: NodeId, scenario: &Scenario, mutant: Mutant) -> Self {
        let store = empty_store(ReplicaId::first(id), scenario, mutant);
        Self {
            id,
            process: Process::Absent,
            is_killed: false,
            generation: 0,
            starts: 0,
            pause: Pause::default(),
            clock: Clock::new(0),
            disk: scenario.disk,
            host: None,
            driver: Driver::default(),
            stored: Arc::default(),
            raft_disk: RaftDisk::new(VoterImage::fresh(scenario.group())),
            machine: StateMachine::new(scenario),
            controller: None,
            reports: Reports::new(&scenario.service, Micros::ZERO),
            requests: Requests::default(),
            replica: None,
            replica_disk: ReplicaDisk::new(store),
            entered: Epoch(0),
            instruction_term: 0,
            instruction_sent: Micros::ZERO,
            handover: None,
            times_scaled_in: 0,
            last_scaled_in: None,
            has_left_group: false,
            service: Service::default(),
            raft_timer: Micros::MAX,
            replica_timer: Micros::MAX,
            no_sync_before: Micros::ZERO,
            last: LastSeen::default(),
            mutant,
        }
    }

    /// Returns the ID under which the node's replica is a member of the sets.
    pub(crate) fn replica_id(&self) -> ReplicaId {
        ReplicaId {
            node: self.id,
            incarnation: self.times_scaled_in.into(),
        }
    }

    /// Schedules an event for this node. The event is dropped if the process starts or stops before then.
    pub(crate) fn schedule(&self, env: &mut Environment, at: Micros, what: NodeEvent) {
        let (node, generation) = (self.id, self.generation);
        env.queue.schedule(
            at,
            Event::Node {
                node,
                generation,
                what,
            },
        );
    }

    /// Returns whether a due event is obsolete, such as a timer that has been reset.
    pub(crate) fn is_stale(&self, now: Micros, what: NodeEvent) -> bool {
        match what {
            NodeEvent::RaftTimer => self.raft_timer != now,
            NodeEvent::ReplicaTimer => self.replica_timer != now,
            NodeEvent::Wake => self.pause.is_paused() || !self.pause.holds_back(),
            _ => false,
        }
    }

    /// Estimates the heap size of a clone, in bytes.
    pub(crate) fn footprint(&self) -> usize {
        /// The state kept for each other node: its last report and its entry in the fleet.
        const PEER: usize = 300;
        /// The state of a controller, which is mostly its recent decisions.
        const CONTROLLER: usize = 34 << 10;
        let in_memory = self.raft().map_or(0, |raft| {
            let first = raft.log().boundary().index;
            usize::try_from(raft.last_index() - first).unwrap_or(0)
        });
        let on_disk = self.raft_disk.durable().bytes();
        let entries = in_memory * size_of::<quorate_raft::Entry>() + on_disk;
        // The factor allows for the spare capacity of a store's vectors.
        let bytes = |store: &Store| {
            let size = store.size();
            3 * (size.content + size.dots + size.context + size.tombstones)
        };
        let peers = self.machine.table().active().count();
        let reports = peers * peers * size_of::<(ReplicaId, u64)>();
        let replica = self
            .replica
            .as_ref()
            .map_or(0, |replica| bytes(replica.store()) + reports);
        let controller = if self.controller.is_some() {
            CONTROLLER
        } else {
            0
        };
        size_of::<Self>()
            + entries
            + replica
            + bytes(self.replica_disk.durable())
            + peers * PEER
            + controller
    }

    /// Returns the Raft instance, if the process runs and takes part in the group.
    pub(crate) fn raft(&self) -> Option<&Raft> {
        self.host.as_ref().map(quorate_host::Node::raft)
    }

    /// Returns whether the process runs, even if it is paused or draining.
    pub(crate) fn is_up(&self) -> bool {
        matches!(self.process, Process::Running | Process::Draining)
    }

    /// Returns whether the process runs and is not paused.
    pub(crate) fn can_step(&self) -> bool {
        self.is_up() && !self.pause.is_paused()
    }

    /// Returns whether the process has crashed and not been restarted.
    pub(crate) fn is_crashed(&self) -> bool {
        matches!(self.process, Process::Crashed | Process::CrashedDraining)
    }

    /// Whether it belongs to the Raft group, as far as its disk says. A worker that was scaled in still has its
    /// old log, but is an outsider until a leader adds it again.
    pub(crate) fn has_joined_group(&self) -> bool {
        let has_left =
            self.has_left_group && !self.mutant.injects(HostBug::TakesOldLogForMembership);
        !has_left && !self.raft_disk.durable().is_blank()
    }

    /// Returns whether the node accepts new work.
    pub(crate) fn is_ready(&self) -> bool {
        self.process == Process::Running
    }

    /// Returns whether the node considers itself the leader.
    pub(crate) fn leads(&self) -> bool {
        let raft = self.raft();
        raft.is_some_and(|raft| raft.role() == Role::Leader)
    }

    /// Returns whether the node knows a leader to forward proposals to.
    pub(crate) fn knows_leader(&self) -> bool {
        let raft = self.raft();
        raft.is_some_and(|raft| raft.leader().is_some())
    }

    /// Returns the node's term if it is the leader and has applied all entries of earlier terms. Only then may it base
    /// decisions on its state machine.
    pub(crate) fn settled_term(&self) -> Option<u64> {
        if !self.leads() {
            return None;
        }
        let raft = self.raft()?;
        let term = raft.term();
        (raft.log().term_at(raft.applied_index()) == Some(term)).then_some(term)
    }
}

/// Returns what a new replica disk holds. A worker's store waits to be admitted.
fn empty_store(id: ReplicaId, scenario: &Scenario, mutant: Mutant) -> Store {
    let table = Table::initial(scenario.voter_ids().map(ReplicaId::first));
    mutant.store(Store::member(id, Arc::new(table)))
}
