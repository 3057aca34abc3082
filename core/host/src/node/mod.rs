//! The node: its state, how it starts and stops, and the order of work in a turn.
//!
//! Inputs only step Raft and collect its effects. A *turn* then carries out the effects of all steps together, so that
//! they share one packet for each peer and one sync.

mod applier;
mod audits;
mod commands;
mod laboratory;
mod members;
mod outbox;
mod pacer;
mod peers;
mod reads;
mod requests;
mod snapshots;
mod storage;

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::roster::{DiskId, Roster};
use quorate_raft::{self as raft, Membership, Raft, Restored, Role, StepError};

use self::applier::Applier;
use self::audits::Audits;
use self::commands::Commands;
use self::members::Pending;
use self::outbox::Outbox;
use self::pacer::Pacer;
use self::peers::Peers;
use self::reads::Reads;
use self::requests::Requests;
use self::snapshots::Snapshots;
use self::storage::Storage;
use crate::error::{OpenError, Stop};
use crate::events::{Identity, Input, Output};
use crate::options::{Options, Rule};
use crate::roster_file::short_hash;
use crate::stored::Stored;

/// One node of a replicated service, apart from its I/O and its state machine.
///
/// The [crate documentation](crate) shows how to drive it.
#[derive(Clone, Debug)]
pub struct Node {
    options: Options,
    identity: Identity,
    now: Micros,
    phase: Phase,
    /// Whether something has happened since the last turn.
    needs_turn: bool,
    has_stepped: bool,
    outputs: VecDeque<Output>,
    raft: Raft,
    roster: Roster,
    storage: Storage,
    peers: Peers,
    outbox: Outbox,
    pacer: Pacer,
    applier: Applier,
    snapshots: Snapshots,
    audits: Audits,
    requests: Requests,
    commands: Commands,
    reads: Reads,
    changes: Vec<Pending>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Opening,
    Running,
    Stopped,
}

/// A summary of a node's state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Status {
    /// The ID of the node.
    pub id: NodeId,
    /// Its role in the current term.
    pub role: Role,
    /// The latest term that it has seen.
    pub term: u64,
    /// The leader, if one is known.
    pub leader: Option<NodeId>,
    /// The highest index that it knows to be committed.
    pub commit_index: u64,
    /// The last index that its state machine has applied.
    pub applied_index: u64,
    /// The index of its latest snapshot.
    pub snapshot_index: u64,
    /// The members of the group, as of the applied index.
    pub membership: Membership,
    /// The peers to which it has a link, in ascending order.
    pub connected: Vec<NodeId>,
}

impl Node {
    /// Starts a new node. With `voters`, it founds a group, and every founder must be given the same voters. With none,
    /// it waits to be added to an existing group.
    ///
    /// # Errors
    ///
    /// If the directory has been used, `voters` omits this node, or a setting is invalid.
    pub fn create(
        options: Options,
        mut stored: Stored,
        voters: &[NodeId],
        now: Micros,
    ) -> Result<Self, OpenError> {
        if !stored.is_unused() {
            return Err(OpenError::AlreadyCreated);
        }
        stored.restored = match voters {
            [] => Restored::default(),
            _ if !voters.contains(&options.raft.id) => {
                return Err(OpenError::NotAFounder(options.raft.id));
            }
            _ => Restored::fresh(Membership::of_voters(voters.iter().copied())?),
        };
        stored.is_created = false;
        Self::start(options, stored, now)
    }

    /// Restarts a node from its directory.
    ///
    /// # Errors
    ///
    /// If the directory holds no node or another node, or a setting is invalid.
    pub fn open(options: Options, stored: Stored, now: Micros) -> Result<Self, OpenError> {
        if !stored.is_created() {
            return Err(OpenError::NotCreated);
        }
        Self::start(options, stored, now)
    }

    fn start(options: Options, stored: Stored, now: Micros) -> Result<Self, OpenError> {
        let id = options.raft.id;
        let mut random = Random::new(options.seed);
        let (new_disk, mark, read) = (random.next_u64(), random.next_u64(), random.below(1 << 48));
        let snapshot = &stored.restored.snapshot;
        let (index, voters) = (snapshot.position.index, snapshot.membership.voters());
        let founded = (index == 0 && !voters.is_empty()).then(|| group_id(&voters));
        let (disk, group) = match &stored.roster {
            Some(file) if file.id != id => {
                let (found, expected) = (file.id, id);
                return Err(OpenError::OtherNode { found, expected });
            }
            Some(file) if stored.is_created() => (file.disk, file.group),
            Some(file) => (file.disk, founded),
            None if options.keeps(Rule::ExcludesLostDisks) => (DiskId(new_disk), founded),
            None => (DiskId(id.0), founded),
        };
        let raft = Raft::new(options.raft.clone(), stored.restored, now)?;
        let mut roster = Roster::new(&raft, disk);
        if let Some(file) = stored.roster {
            for (node, disk) in file.disks {
                roster.learn(node, disk);
            }
            for node in file.removed {
                roster.mark_removed(node);
            }
        }
        let mut node = Self {
            identity: Identity {
                id,
                disk,
                group,
                batches: true,
            },
            now,
            phase: Phase::Opening,
            needs_turn: false,
            has_stepped: false,
            outputs: VecDeque::new(),
            raft,
            roster,
            storage: Storage::default(),
            peers: Peers::new(options.laboratory.is_some()),
            outbox: Outbox::default(),
            pacer: Pacer::default(),
            applier: Applier::default(),
            snapshots: Snapshots::new(stored.snapshots),
            audits: Audits::new(id),
            requests: Requests::default(),
            commands: Commands::new(mark),
            reads: Reads::new(read * u64::from(options.keeps(Rule::UniqueReadIds))),
            changes: Vec::new(),
            options,
        };
        node.open_files();
        node.restore(index);
        Ok(node)
    }

    /// Processes an event. `now` must come from a monotonic clock.
    ///
    /// A stopped node refuses requests and ignores all other events.
    pub fn handle(&mut self, now: Micros, input: Input) {
        self.now = self.now.max(now);
        self.needs_turn = true;
        match input {
            Input::Request {
                id,
                request,
                deadline,
            } => self.request(id, request, deadline),
            _ if self.phase == Phase::Stopped => {}
            Input::Connected { link, peer } => self.connect(link, peer),
            Input::Disconnected(link) => self.forget_link(link),
            Input::Congested { link, is_congested } => self.peers.congest(link, is_congested),
            Input::Frame { link, frame } => self.receive_frame(link, frame),
            Input::SnapshotReceived {
                link,
                message,
                file,
            } => self.receive_snapshot(link, message, file),
            Input::SnapshotUnreadable {
                link,
                index,
                reason,
            } => self.replace_snapshot(link, index, reason),
            Input::StorageFailed { reason, .. } if self.options.keeps(Rule::StopsOnFailure) => {
                self.stop(Stop::Storage(reason));
            }
            Input::Stored(job) | Input::StorageFailed { job, .. } => self.finish_job(job),
            Input::Report(report) => self.take_report(report),
            Input::Stop(reason) => self.stop(reason),
        }
    }

    /// Returns the next piece of work, or `None` if there is none until the next event or the
    /// [deadline](Self::deadline).
    ///
    /// Pass all waiting events first. Otherwise a busy node mistakes its own delay for the silence of its peers.
    pub fn poll(&mut self, now: Micros) -> Option<Output> {
        self.now = self.now.max(now);
        if self.outputs.is_empty() && (self.needs_turn || self.deadline() <= self.now) {
            self.turn();
        }
        self.outputs.pop_front()
    }

    /// Returns the time at which you must call [`Node::poll`] again, or [`Micros::MAX`] if no timer is running.
    pub fn deadline(&self) -> Micros {
        let requests = self.requests.deadline();
        if self.phase != Phase::Running {
            return requests;
        }
        let timers = [
            self.raft.next_deadline(),
            self.retry_deadline(),
            self.round_deadline(),
            self.audits.deadline(),
        ];
        timers.into_iter().flatten().fold(requests, Micros::min)
    }

    /// Returns what this node presents to its peers. The group ID of a joining node appears after its first connection.
    pub fn identity(&self) -> Identity {
        self.identity
    }

    /// Returns the consensus, for inspection.
    pub fn raft(&self) -> &Raft {
        &self.raft
    }

    /// Returns a summary of the node's state.
    pub fn status(&self) -> Status {
        let raft = &self.raft;
        Status {
            id: raft.id(),
            role: raft.role(),
            term: raft.term(),
            leader: raft.leader(),
            commit_index: raft.commit_index(),
            applied_index: self.applier.applied,
            snapshot_index: raft.snapshot().position.index,
            membership: raft.membership().clone(),
            connected: self.peers.connected(),
        }
    }

    fn turn(&mut self) {
        self.needs_turn = false;
        self.expire_requests();
        if self.phase == Phase::Opening && self.storage.is_open && !self.applier.is_restoring() {
            self.phase = Phase::Running;
            self.outputs.push_back(Output::Ready);
            // The first step hands out the entries that were committed before the restart.
            self.tell(raft::Input::Tick);
        }
        if self.phase != Phase::Running {
            return;
        }
        if self.raft.next_deadline().is_some_and(|at| at <= self.now) {
            self.tell(raft::Input::Tick);
        }
        self.retry();
        self.advance_changes();
        self.advance_machine();
        let is_held = self.pace();
        self.ask_for_reads();
        self.serve_reads();
        self.save_roster();
        // Messages wait for the roster, because it must be durable and must reach each peer before them.
        if self.roster.is_saved() {
            self.send_messages(is_held);
        }
        if !is_held || self.is_round_unwritten() {
            self.flush_journal();
        }
        if self.audits.deadline().is_some_and(|at| at <= self.now) {
            self.send_digests();
        }
        if self.roster.is_saved()
            && let Err(reason) = self.roster.check_self(&self.raft)
        {
            self.stop(Stop::Excluded(reason.to_string()));
        }
    }

    /// Steps Raft, and collects the effects for the next turn.
    fn step(&mut self, input: raft::Input) -> Result<(), StepError> {
        self.raft.step(self.now, input)?;
        self.collect();
        Ok(())
    }

    /// Steps Raft with an input that may be out of date, such as a report about a peer that has left the group.
    fn tell(&mut self, input: raft::Input) {
        let _ = self.step(input);
    }

    fn collect(&mut self) {
        (self.needs_turn, self.has_stepped) = (true, true);
        if self.options.laboratory.is_none() {
            self.roster.observe(&self.raft);
        }
        let effects = self.raft.effects();
        for message in &effects.send {
            self.outbox.push(message.clone());
        }
        for read in &effects.reads {
            self.reads.confirm(read.id);
        }
        self.applier.committed = effects.committed.end - 1;
        let Some(persist) = &effects.persist else {
            return;
        };
        self.storage.add(persist);
        if let Some(snapshot) = &persist.snapshot {
            self.restore(snapshot.position.index);
        }
    }

    fn stop(&mut self, reason: Stop) {
        self.phase = Phase::Stopped;
        self.fail_requests();
        self.send_digests();
        self.outputs.push_back(Output::Stopped(reason));
    }
}

fn group_id(voters: &[NodeId]) -> u64 {
    let numbers: Vec<_> = voters.iter().map(|voter| voter.0.to_string()).collect();
    short_hash(&format!("[{}]", numbers.join(",")))
}
