//! One simulated node: a process that may run or not, and the disks it leaves behind.
//!
//! A node takes its steps by itself, with what surrounds it. What concerns others, too, it returns.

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
use crate::mutant::{HostRule, Mutant};
use crate::pause::Pause;
use crate::queue::{Event, NodeEvent};
use crate::reports::Reports;
use crate::scenario::{DiskSpec, Scenario};
use crate::service::Service;
use driver::Driver;
pub(crate) use leader::DECISIONS;
use requests::Requests;

/// Whether the process runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Process {
    /// Never ordered, or switched off.
    Absent,
    /// Ordered, boots until the given time.
    Starting { until: Micros },
    /// Runs and works.
    Running,
    /// Runs, takes no new work.
    Draining,
    /// Died, and was working before.
    Crashed,
    /// Died, and was draining before.
    CrashedDraining,
}

impl Process {
    /// What becomes of it if it dies.
    pub(crate) fn crashed(self) -> Self {
        match self {
            Self::Draining | Self::CrashedDraining => Self::CrashedDraining,
            _ => Self::Crashed,
        }
    }
}

/// A node.
#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub(crate) id: NodeId,
    pub(crate) process: Process,
    /// Counts the lives of the process: events set by an earlier life are ignored.
    pub(crate) life: u32,
    /// How often the process has started. Each start has its own session.
    pub(crate) starts: u64,
    /// Whether the process stands still, and what waits for it.
    pub(crate) pause: Pause,
    /// The clock of the machine, which all steps of the process are taken by.
    pub(crate) clock: Clock,
    /// What the disks are like.
    pub(crate) disk: DiskSpec,
    /// The Raft host; `None` for a worker that was never asked to join, and while the process is
    /// down.
    pub(crate) host: Option<quorate_host::Node>,
    pub(crate) driver: Driver,
    /// What the journal held when the process last ended. A view shows it while the node is down.
    pub(crate) stored: Arc<Restored>,
    pub(crate) raft_disk: RaftDisk,
    pub(crate) machine: StateMachine,
    /// What the autoscaler remembers, while this node leads.
    pub(crate) controller: Option<Controller>,
    pub(crate) reports: Reports,
    /// Requests of clients that this node will answer.
    pub(crate) requests: Requests,
    /// The replica; `None` while the process is down.
    pub(crate) replica: Option<Replica>,
    pub(crate) replica_disk: ReplicaDisk,
    /// Up to where the replica was given the entries of the membership log.
    pub(crate) entered: Epoch,
    /// The term of the last leader that told this node to drain or to serve. It lies on the disk
    /// beside that duty, and survives a crash as the duty does: a worker that came back without it
    /// would take the word of a leader that was deposed before.
    pub(crate) duty_term: u64,
    /// When that leader sent the last word that was taken: one that it sent before is overtaken.
    pub(crate) duty_sent: Micros,
    /// The last order for which it was asked to hand over what it has.
    pub(crate) handover: Option<OrderId>,
    /// How many times this worker has been scaled in.
    pub(crate) times_scaled_in: u32,
    /// Whether it was scaled in and no leader has added it to the group since. This is stored on its disk.
    pub(crate) has_left_group: bool,
    pub(crate) service: Service,
    /// When the armed timers fire; the far future if none is armed.
    pub(crate) raft_timer: Micros,
    pub(crate) replica_timer: Micros,
    /// The replica starts no sync round before this time.
    pub(crate) no_sync_before: Micros,
    /// What a view wants to know of the recent past.
    pub(crate) last: LastSeen,
    /// The rule that its program breaks.
    pub(crate) mutant: Mutant,
}

/// The recent past of a node, for a view.
#[derive(Clone, Debug, Default)]
pub(crate) struct LastSeen {
    /// The role and term it had last.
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
    /// A node that does not run yet.
    pub(crate) fn absent(id: NodeId, scenario: &Scenario, mutant: Mutant) -> Self {
        let table = Table::initial(scenario.voter_ids().map(ReplicaId::first));
        let store = mutant.store(Store::member(ReplicaId::first(id), Arc::new(table)));
        Self {
            id,
            process: Process::Absent,
            life: 0,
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
            reports: Reports::new(scenario.service.report_interval, Micros::ZERO),
            requests: Requests::default(),
            replica: None,
            replica_disk: ReplicaDisk::new(store),
            entered: Epoch(0),
            duty_term: 0,
            duty_sent: Micros::ZERO,
            handover: None,
            times_scaled_in: 0,
            has_left_group: false,
            service: Service::IDLE,
            raft_timer: Micros::MAX,
            replica_timer: Micros::MAX,
            no_sync_before: Micros::ZERO,
            last: LastSeen::default(),
            mutant,
        }
    }

    /// Lets something happen at the node, if its process lives until then.
    pub(crate) fn schedule(&self, env: &mut Environment, at: Micros, what: NodeEvent) {
        let (node, life) = (self.id, self.life);
        env.queue.schedule(at, Event::Node { node, life, what });
    }

    /// Whether something that is due concerns the process no more, as a timer that was set again.
    pub(crate) fn is_idle(&self, now: Micros, what: NodeEvent) -> bool {
        match what {
            NodeEvent::RaftTimer => self.raft_timer != now,
            NodeEvent::ReplicaTimer => self.replica_timer != now,
            NodeEvent::Wake => self.pause.is_paused() || !self.pause.holds_back(),
            _ => false,
        }
    }

    /// About how many bytes a copy takes, as an allocator counts them.
    pub(crate) fn footprint(&self) -> usize {
        /// What is remembered of each other node: its last report, its place in the fleet.
        const PEER: usize = 300;
        /// What a controller remembers: mostly its last decisions.
        const CONTROLLER: usize = 34 << 10;
        let in_memory = self.raft().map_or(0, |raft| {
            let first = raft.log().boundary().index;
            usize::try_from(raft.last_index() - first).unwrap_or(0)
        });
        let on_disk = self.raft_disk.durable().bytes();
        let entries = in_memory * size_of::<quorate_raft::Entry>() + on_disk;
        // Their lists have room to grow.
        let bytes = |store: &Store| {
            let size = store.size();
            3 * (size.content + size.dots + size.context + size.tombstones)
        };
        let peers = self.machine.table().active().count();
        let reports = peers * peers * size_of::<(ReplicaId, u64)>();
        let replica = self
            .replica
            .as_ref()
            .map_or(0, |it| bytes(it.store()) + reports);
        size_of::<Self>()
            + entries
            + replica
            + bytes(self.replica_disk.durable())
            + peers * PEER
            + self.controller.as_ref().map_or(0, |_| CONTROLLER)
    }

    /// The consensus, if the node takes part in the group and its process runs.
    pub(crate) fn raft(&self) -> Option<&Raft> {
        self.host.as_ref().map(quorate_host::Node::raft)
    }

    /// Whether the process runs at all.
    pub(crate) fn is_up(&self) -> bool {
        matches!(self.process, Process::Running | Process::Draining)
    }

    /// Whether it runs and does not stand still.
    pub(crate) fn can_step(&self) -> bool {
        self.is_up() && !self.pause.is_paused()
    }

    /// Whether it has died and not been restarted.
    pub(crate) fn is_crashed(&self) -> bool {
        matches!(self.process, Process::Crashed | Process::CrashedDraining)
    }

    /// Whether it belongs to the Raft group, as far as its disk says. A worker that was scaled in still has its
    /// old log, but is an outsider until a leader adds it again.
    pub(crate) fn has_joined_group(&self) -> bool {
        let has_left = self.has_left_group && !self.mutant.breaks(HostRule::OldLogIsNotMembership);
        !has_left && !self.raft_disk.durable().is_blank()
    }

    /// Whether it takes work.
    pub(crate) fn is_ready(&self) -> bool {
        self.process == Process::Running
    }

    /// Whether it leads, as far as it knows.
    pub(crate) fn leads(&self) -> bool {
        let raft = self.raft();
        raft.is_some_and(|raft| raft.role() == Role::Leader)
    }

    /// Whether it knows whom to pass a proposal on to.
    pub(crate) fn knows_leader(&self) -> bool {
        let raft = self.raft();
        raft.is_some_and(|raft| raft.leader().is_some())
    }

    /// The term it leads with everything applied that was committed before: only then may it decide
    /// by what its state machine says.
    pub(crate) fn settled_term(&self) -> Option<u64> {
        let raft = self.raft().filter(|_| self.leads())?;
        let term = raft.term();
        (raft.log().term_at(raft.applied_index()) == Some(term)).then_some(term)
    }
}
