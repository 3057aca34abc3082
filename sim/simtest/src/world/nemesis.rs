//! Injects faults, and plays the operator who replaces members.

use std::collections::VecDeque;

use quorate_base::{Micros, NodeId, Random};
use quorate_host::{Change, File, Input, LinkId, Operation, Request};
use quorate_raft::{Role, Standing};

use super::clients::Caller;
use super::drawn::note_variant;
use super::founders::Stray;
use super::midway::{Action, MidwayFault};
use super::mistakes::Release;
use super::process::ProcessId;
use super::{Checked, ELECTION_TIMEOUT, Event, FAULTS_END, World};
use crate::disk::Disk;
use crate::faults::Setup;

#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Nemesis {
    /// The faults of this run, and the longest time between two.
    faults: Vec<Fault>,
    interval: Micros,
    pub(super) snapshot_bytes: u64,
    pub(super) max_log_bytes: u64,
    /// Each process has one of these limits.
    pub(super) backlog_bytes: [u64; 2],
    /// How long a snapshot takes, if snapshots are slow.
    pub(super) snapshot_time: Option<Micros>,
    /// How many of a thousand servers have a durable state.
    pub(super) durable_permille: u32,
    /// The longest time between two requests of a client.
    pub(super) think_time: Micros,
    /// The voters, as of the changes that have succeeded.
    pub(super) members: Vec<NodeId>,
    changes: VecDeque<Change>,
    is_changing: bool,
    /// The value of `Oracle::observed` when the first of the changes was planned.
    observed: usize,
    /// Whether the run ends with a restore.
    pub(super) restores: bool,
    pub(super) has_slow_clock: bool,
    /// Whether the operator has begun to lower the version, after which clients send no new commands.
    pub(super) is_lowering: bool,
    /// How many of a thousand actions are interrupted, and the next interruption.
    /// The share of multi-step actions that a fault interrupts.
    pub(super) midway_fault_permille: u32,
    pub(super) midway_fault: Option<MidwayFault>,
    /// The operator's mistakes that have not been noticed yet. The members do not change meanwhile.
    pub(super) stray: Option<Stray>,
    pub(super) has_faulty_member: bool,
}

#[derive(Clone, Copy)]
enum Fault {
    Crash,
    PowerFailure,
    Blackout,
    TornWrite,
    LostRename,
    Isolate,
    Cut,
    Stall,
    Pause,
    SlowDisk,
    SlowMachine,
    FullDisk,
    FailedSync,
    LostDisk,
    Replace,
    Transfer,
    Checkpoint,
    Stranger,
    StaleSessions,
    Deploy,
    WrongClock,
    SmallDisk,
    FailedRead,
    Congest,
    Drain,
    Demote,
    LocalRead,
    InvalidCommand,
    Close,
    CloseAll,
    Flap,
    Diverge,
    Twin,
}

/// The second half of a fault.
#[derive(Clone, Copy)]
pub(super) enum Repair {
    FreeSpace(NodeId),
    RollBack(NodeId),
    Decongest(ProcessId, LinkId),
    /// The node restarts with an empty disk, at the worst moment: while the leader is down.
    SwapDisk(NodeId),
    Flap(NodeId, NodeId, Micros),
    Founder,
    Diverged(NodeId),
}

impl Nemesis {
    pub(super) fn new(setup: Setup, random: &mut Random) -> Self {
        use Fault as F;
        let allowed = setup.faults;
        let kinds: [(bool, &[Fault]); 11] = [
            (true, &[F::LocalRead, F::InvalidCommand]),
            (allowed.crashes, &[F::Crash, F::Deploy, F::Drain]),
            (allowed.pauses && setup.nodes >= 3, &[F::WrongClock]),
            (allowed.power_failures, &[F::PowerFailure, F::Blackout]),
            (allowed.power_failures, &[F::TornWrite, F::LostRename]),
            (
                allowed.partitions,
                &[F::Isolate, F::Cut, F::Stall, F::Congest],
            ),
            (allowed.partitions, &[F::Close, F::CloseAll, F::Flap]),
            (allowed.pauses, &[F::Pause, F::SlowDisk, F::SlowMachine]),
            (
                allowed.disk_errors,
                &[F::FullDisk, F::SmallDisk, F::FailedSync, F::FailedRead],
            ),
            (
                allowed.lost_disks && setup.nodes >= 3,
                &[F::LostDisk, F::Diverge],
            ),
            (
                allowed.membership_changes,
                &[
                    F::Replace,
                    F::Demote,
                    F::Transfer,
                    F::Stranger,
                    F::Twin,
                    F::StaleSessions,
                ],
            ),
        ];
        let mut faults = vec![F::Checkpoint];
        for (_, kind) in kinds.iter().filter(|(is_allowed, _)| *is_allowed) {
            faults.extend(kind.iter().filter(|_| random.chance(600)));
        }
        Self {
            faults,
            interval: Micros::from_millis([250, 550, 1_200][random.index(3)]),
            snapshot_bytes: [300, 1_500, 6_000][random.index(3)],
            max_log_bytes: if allowed.pauses && random.chance(300) {
                1_000
            } else {
                u64::MAX
            },
            backlog_bytes: [500, 64 << 20],
            snapshot_time: (allowed.pauses && random.chance(200))
                .then_some(ELECTION_TIMEOUT.times(5)),
            durable_permille: [0, 500, 1_000][random.index(3)],
            think_time: Micros::from_millis([100, 400][random.index(2)]),
            members: (1..=setup.nodes as u64).map(NodeId).collect(),
            changes: VecDeque::new(),
            is_changing: false,
            observed: 0,
            has_slow_clock: false,
            is_lowering: false,
            midway_fault_permille: [0, 200, 700][random.index(3)],
            midway_fault: None,
            stray: None,
            has_faulty_member: false,
            restores: allowed.lost_disks && setup.nodes >= 3 && random.chance(300),
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.changes.is_empty() && self.stray.is_none() && !self.has_faulty_member
    }
}

impl World {
    /// Returns a node that is not retired, or any node if all are.
    pub(super) fn pick_node(&mut self) -> NodeId {
        let active = self.active_nodes();
        let at = self.random.index(active.len().max(1));
        active.get(at).copied().unwrap_or(NodeId(1))
    }

    pub(super) fn inject_fault(&mut self) {
        if self.now >= FAULTS_END {
            return;
        }
        let fault = self.nemesis.faults[self.random.index(self.nemesis.faults.len())];
        let (any, other) = (self.pick_node(), self.pick_node());
        let node = self
            .leader()
            .filter(|_| self.random.chance(300))
            .unwrap_or(any);
        let duration = ELECTION_TIMEOUT.times([1, 3, 8][self.random.index(3)]);
        let until = self.now + self.delay(duration);
        let server = self.server_mut(node);
        match (fault, &mut server.process) {
            (Fault::Crash, _) => self.kill(node, duration),
            (Fault::PowerFailure, _) => self.lose_power(node, duration),
            (Fault::Blackout, _) => {
                for node in self.active_nodes() {
                    self.lose_power(node, duration);
                }
            }
            (Fault::TornWrite, _) => server.fatal_operation = Some(Operation::Sync(File::Journal)),
            (Fault::LostRename, _) => server.fatal_operation = Some(Operation::SyncDirectory),
            (Fault::Isolate, _) => self.isolate(node, until),
            (Fault::Cut, _) => self.cut(node, other, until),
            (Fault::Stall, _) => self.stall(node, other, until),
            (Fault::Pause, Some(process)) => process.paused_until = until,
            (Fault::SlowMachine, Some(process)) => {
                process.machine.stalled_until = until;
                process.machine.slow_entries = [Micros::from_millis(100); 3].into();
            }
            (Fault::LocalRead, Some(process)) => {
                let observed = process.machine.executed;
                self.read_locally(node, observed);
            }
            (Fault::Pause | Fault::SlowMachine | Fault::LocalRead, None) => {}
            (Fault::SlowDisk, _) => {
                let hang = ELECTION_TIMEOUT.times(if self.random.chance(300) { 18 } else { 0 });
                self.server_mut(node).disk_stalled_until = until + hang;
            }
            (Fault::FullDisk, _) => {
                server.disk.is_full = true;
                self.at(until, Event::Repair(Repair::FreeSpace(node)));
            }
            (Fault::SmallDisk, _) => {
                server.disk.is_small = true;
                self.at(until, Event::Repair(Repair::FreeSpace(node)));
            }
            (Fault::Deploy, _) => {
                self.deploy(node, Release::New);
                self.after(
                    ELECTION_TIMEOUT.times(15),
                    Event::Repair(Repair::RollBack(other)),
                );
            }
            (Fault::WrongClock, _) => self.break_clock(),
            (Fault::FailedSync, _) => server.disk.fails_next_sync = true,
            (Fault::LostDisk, _) => self.doom_disk(node, other, until),
            (Fault::Replace, _) => self.replace(node),
            (Fault::Transfer, _) => {
                let to = self.random.chance(500).then_some(other);
                self.transfer(node, to);
            }
            (Fault::Stranger, _) => self.meet_stranger(node, other),
            (Fault::StaleSessions, _) => self.use_stale_sessions(node),
            (Fault::Checkpoint, _) => self.checkpoint(node),
            (Fault::FailedRead, _) => server.fails_next_read = true,
            (Fault::Congest, _) => self.congest(node, other, until),
            (Fault::Drain, _) => self.drain(node),
            (Fault::Demote, _) => self.demote(node),
            (Fault::InvalidCommand, _) => self.send_invalid_command(node),
            (Fault::Close, _) => self.flap(node, other, Micros::ZERO),
            (Fault::CloseAll, _) => self.break_links(|_| true),
            (Fault::Flap, _) => self.flap(node, other, until),
            (Fault::Diverge, _) => self.break_machine(node),
            (Fault::Twin, _) => self.meet_twin(node, other),
        }
        self.after(self.nemesis.interval, Event::Fault);
    }

    pub(super) fn repair(&mut self, repair: Repair) {
        match repair {
            Repair::FreeSpace(node) => {
                let disk = &mut self.server_mut(node).disk;
                (disk.is_full, disk.is_small) = (false, false);
            }
            Repair::RollBack(_) if self.now >= FAULTS_END => {}
            Repair::RollBack(node) if self.random.chance(400) => self.lower_version(node),
            Repair::RollBack(node) => self.deploy(node, Release::RolledBack),
            Repair::Decongest(pid, link) => {
                let is_congested = false;
                self.input(pid, Input::Congested { link, is_congested });
            }
            Repair::Flap(a, b, until) => self.flap(a, b, until),
            Repair::Founder => self.correct_founder(),
            Repair::Diverged(node) => self.replace_diverged(node),
            Repair::SwapDisk(node) => {
                if let Some(leader) = self.leader().filter(|leader| *leader != node) {
                    self.kill(leader, ELECTION_TIMEOUT.times(10));
                }
                self.kill(node, ELECTION_TIMEOUT);
                self.server_mut(node).disk = Disk::default();
                self.server_mut(node).database.bookmark.clear();
                #[cfg(feature = "mutants")]
                self.invariants.swap_disk(node);
                self.coverage.lost_disks += 1;
                self.nemesis.is_changing = false;
            }
        }
    }

    /// Sends the next membership change, usually to the leader.
    pub(super) fn operate(&mut self) {
        self.after(ELECTION_TIMEOUT, Event::Operator);
        if let Some(&change) = self.nemesis.changes.front()
            && !std::mem::replace(&mut self.nemesis.is_changing, true)
        {
            let any = self.pick_node();
            let node = self
                .leader()
                .filter(|_| self.random.chance(800))
                .unwrap_or(any);
            note_variant(&change);
            self.begin_action(Action::Change);
            self.request(node, Request::ChangeMembers(change), Caller::Operator);
        }
    }

    pub(super) fn finish_change(&mut self, has_succeeded: bool) {
        self.nemesis.is_changing = false;
        if !has_succeeded {
            return;
        }
        self.coverage.membership_changes += 1;
        match self.nemesis.changes.pop_front() {
            Some(Change::Remove(node)) => {
                self.nemesis.members.retain(|member| *member != node);
                self.server_mut(node).is_retired = true;
            }
            Some(Change::Voter(node)) => self.nemesis.members.push(node),
            Some(Change::Learner(node)) => self.nemesis.members.retain(|member| *member != node),
            None => {}
        }
    }

    /// Checks that a node has applied the change that it reports, and that a new voter had loaded the state.
    pub(super) fn check_change(&mut self, pid: ProcessId) -> Checked {
        let (node, standing) = match self.nemesis.changes.front() {
            Some(&Change::Voter(node)) => {
                self.oracle.promoted(node, self.nemesis.observed)?;
                (node, Standing::Voter)
            }
            Some(&Change::Learner(node)) => (node, Standing::Learner),
            Some(&Change::Remove(node)) => (node, Standing::Outsider),
            None => return Ok(()),
        };
        let raft = self.process(pid).expect("it has answered").node.raft();
        if raft.membership().standing(node) == standing {
            return Ok(());
        }
        Err(format!(
            "{} reported a change of {node} that it had not applied",
            pid.node
        ))
    }

    pub(super) fn grow_from(&mut self, founder: NodeId) {
        self.nemesis.members = vec![founder];
        self.nemesis.changes = [Change::Voter(self.add_successor())].into();
    }

    fn add_successor(&mut self) -> NodeId {
        self.nemesis.observed = self.oracle.observed;
        let node = self.add_server();
        self.server_mut(node).release = [Release::New, Release::RolledBack][self.random.index(2)];
        node
    }

    pub(super) fn replace(&mut self, node: NodeId) {
        if self.nemesis.is_idle() && self.nemesis.members.contains(&node) {
            self.server_mut(node).is_doomed = true;
            let successor = self.add_successor();
            self.nemesis.changes = [Change::Voter(successor), Change::Remove(node)].into();
            if self.random.chance(300) {
                self.nemesis.changes.push_front(Change::Learner(successor));
            }
        }
    }

    /// Replaces a member that may never run again.
    pub(super) fn replace_lost(&mut self, node: NodeId) {
        self.server_mut(node).is_doomed = true;
        let successor = self.add_successor();
        self.nemesis.changes = [Change::Remove(node), Change::Voter(successor)].into();
    }

    /// Takes a member's vote away, and gives it back.
    fn demote(&mut self, node: NodeId) {
        let members = &self.nemesis.members;
        if self.nemesis.is_idle() && members.len() > 1 && members.contains(&node) {
            self.nemesis.observed = self.oracle.observed;
            self.nemesis.changes = [Change::Learner(node), Change::Voter(node)].into();
        }
    }

    /// Lets another node fall behind, so that some entries are only on the leader and on the disk that will be lost.
    fn doom_disk(&mut self, node: NodeId, laggard: NodeId, until: Micros) {
        if self.nemesis.is_idle() && self.is_known_to_all(node) {
            self.isolate(laggard, until);
            self.at(until, Event::Repair(Repair::SwapDisk(node)));
            self.replace_lost(node);
            // The operator waits for the swap.
            self.nemesis.is_changing = true;
        }
    }

    /// A member that has never heard of a disk cannot tell its loss from a first start.
    pub(super) fn is_known_to_all(&self, node: NodeId) -> bool {
        let Some(process) = &self.server(node).process else {
            return false;
        };
        let disk = format!("[{},\"{:016x}\"]", node.0, process.node.identity().disk.0);
        let knows = |member: &NodeId| {
            let roster = self.server(*member).disk.read_durable(File::Roster);
            String::from_utf8_lossy(roster.unwrap_or_default()).contains(&disk)
        };
        self.nemesis.members.contains(&node) && self.nemesis.members.iter().all(knows)
    }

    fn isolate(&mut self, node: NodeId, until: Micros) {
        for other in self.active_nodes() {
            self.cut(node, other, until);
        }
    }

    pub(super) fn lose_power(&mut self, node: NodeId, downtime: Micros) {
        self.silence_links(node);
        self.kill(node, downtime);
        let mut random = Random::new(self.random.next_u64());
        self.coverage.lost_renames += self.server_mut(node).disk.lose_power(&mut random);
    }

    pub(super) fn active_nodes(&self) -> Vec<NodeId> {
        let servers = (1..).map(NodeId).zip(&self.servers);
        let active = servers.filter(|(_, server)| !server.is_retired);
        active.map(|(node, _)| node).collect()
    }

    pub(super) fn leader(&self) -> Option<NodeId> {
        let rafts = self
            .servers
            .iter()
            .filter_map(|it| Some(it.process.as_ref()?.node.raft()));
        let leaders = rafts.filter(|raft| raft.role() == Role::Leader);
        leaders
            .max_by_key(|raft| raft.term())
            .map(quorate_raft::Raft::id)
    }
}
