//! The node: its state, how it starts and stops, and the order of work in a turn.
//!
//! Inputs only step Raft and collect its effects. A *turn* then carries out the effects of all steps together, so that
//! they share one packet for each peer and one sync.

mod admission;
mod applier;
mod audits;
mod backlog;
mod catch_up;
mod clock;
mod commands;
mod durable;
mod first_state;
mod founders;
mod group;
mod laboratory;
mod members;
mod metrics;
mod monitor;
mod outbox;
mod pacer;
mod peers;
mod pieces;
mod quarantine;
mod reads;
mod requests;
mod restoration;
mod rewrite;
mod snapshots;
mod stalls;
mod status;
mod storage;
mod throttle;
mod version;

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::roster::{DiskId, Roster};
use quorate_raft::{self as raft, Membership, Raft, Restored, StepError};

use self::applier::Applier;
use self::audits::Audits;
use self::backlog::Backlog;
use self::catch_up::Transfer;
use self::clock::Clock;
use self::commands::Commands;
use self::durable::Durable;
use self::first_state::FirstState;
use self::group::Group;
use self::members::Pending;
pub use self::metrics::Measurements;
use self::monitor::Monitor;
use self::outbox::Outbox;
use self::pacer::Pacer;
use self::peers::Peers;
use self::quarantine::Quarantine;
use self::reads::Reads;
use self::requests::Requests;
use self::restoration::Restoration;
use self::snapshots::Snapshots;
use self::stalls::Stalls;
pub use self::status::{Follower, Status};
use self::storage::Storage;
use self::throttle::Throttle;
use self::version::Version;
use crate::backup::Backup;
use crate::bugs::Bug;
use crate::error::{OpenError, Stop};
use crate::events::{Identity, Input, Output};
use crate::options::Options;
use crate::roster_file::short_hash;
use crate::stored::{State, Stored};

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
    /// Whether the node has checked, after replaying its log, if it is the only voter.
    has_counted_voters: bool,
    outputs: VecDeque<Output>,
    raft: Raft,
    roster: Roster,
    group: Group,
    version: Version,
    restoration: Option<Restoration>,
    clock: Clock,
    backlog: Backlog,
    storage: Storage,
    peers: Peers,
    outbox: Outbox,
    pacer: Pacer,
    applier: Applier,
    snapshots: Snapshots,
    first_state: FirstState,
    durable: Durable,
    stalls: Stalls,
    throttle: Throttle,
    transfers: Vec<Transfer>,
    audits: Audits,
    quarantine: Quarantine,
    requests: Requests,
    commands: Commands,
    reads: Reads,
    changes: Vec<Pending>,
    monitor: Monitor,
    first_commit_index: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Opening,
    Running,
    Stopped,
}

impl Node {
    /// Starts a new node. With `voters`, it founds a group, and every founder must be given the same voters. With none,
    /// it waits to be added to an existing group. A new group serves requests once all founders have taken part.
    ///
    /// # Errors
    ///
    /// If the directory has been used, the store has data, `voters` omits this node, or a setting is invalid.
    pub fn create(
        options: Options,
        mut stored: Stored,
        voters: &[NodeId],
        now: Micros,
    ) -> Result<Self, OpenError> {
        if !stored.is_unused() {
            return Err(OpenError::AlreadyCreated);
        }
        stored.check_empty()?;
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
    /// If the directory holds no node or another node, needs a newer application, or has diverged, or a setting is
    /// invalid.
    pub fn open(options: Options, stored: Stored, now: Micros) -> Result<Self, OpenError> {
        if !stored.is_created() {
            return Err(OpenError::NotCreated);
        }
        Self::start(options, stored, now)
    }

    fn start(options: Options, mut stored: Stored, now: Micros) -> Result<Self, OpenError> {
        stored.check_state()?;
        let outvoted = stored.check_outvoted(&options)?;
        let quarantine = Quarantine::recover(outvoted, &mut stored.restored)?;
        let first_state = FirstState::recover(&stored, options.laboratory.is_some());
        let has_snapshot = stored.has_snapshot();
        let id = options.raft.id;
        let mut random = Random::new(options.seed);
        let (new_disk, mark, read) = (random.next_u64(), random.next_u64(), random.below(1 << 48));
        let snapshot = &stored.restored.snapshot;
        let (index, voters) = (snapshot.position.index, snapshot.membership.voters());
        let founded = (index == 0 && !voters.is_empty()).then(|| group_id(&voters));
        let random_id = stored.group().filter(|_| stored.is_created());
        let (disk, group) = match &stored.roster {
            Some(file) if file.id != id => {
                let (found, expected) = (file.id, id);
                return Err(OpenError::OtherNode { found, expected });
            }
            Some(file) if stored.is_created() => (file.disk, file.group),
            Some(file) => (file.disk, founded),
            // The members of the group from which this one was restored may not compare random IDs yet.
            None if random_id.is_some() => (DiskId(new_disk), random_id),
            None if options.injects(Bug::AdmitsLostDisks) => (DiskId(id.0), founded),
            None => (DiskId(new_disk), founded),
        };
        let raft = Raft::new(options.raft.clone(), stored.restored, now)?;
        let mut roster = Roster::new(&raft, disk);
        let mut version = Version::recover(&raft, &options)?;
        version.previous = stored.last_version;
        let first_read = if options.injects(Bug::ReusesReadIds) {
            0
        } else {
            read
        };
        let reads = Reads::new(first_read, &raft);
        let mut profiles = Vec::new();
        if let Some(file) = stored.roster {
            profiles = file.profiles;
            version.is_derived = !file.commits_version;
            for (node, disk) in file.disks {
                roster.learn(node, disk);
            }
            for node in file.removed {
                roster.mark_removed(node);
            }
        }
        let mut node = Self {
            identity: Identity { id, disk, group },
            now,
            phase: Phase::Opening,
            needs_turn: stored.is_new_group,
            has_stepped: false,
            has_counted_voters: false,
            outputs: VecDeque::new(),
            monitor: Monitor::new(&options),
            first_commit_index: raft.commit_index(),
            raft,
            roster,
            group: Group::new(random_id, profiles, random.next_u64()),
            version,
            restoration: stored.is_new_group.then_some(Restoration::Loading),
            clock: Clock::default(),
            backlog: Backlog::default(),
            storage: Storage::default(),
            peers: Peers::new(options.laboratory.is_some()),
            outbox: Outbox::default(),
            pacer: Pacer::default(),
            applier: Applier::default(),
            snapshots: Snapshots::new(stored.snapshots),
            first_state,
            durable: Durable::default(),
            stalls: Stalls::default(),
            throttle: Throttle::default(),
            transfers: Vec::new(),
            audits: Audits::new(id),
            quarantine,
            requests: Requests::default(),
            commands: Commands::new(mark),
            reads,
            changes: Vec::new(),
            options,
        };
        node.durable.is_enabled = stored.state != State::Disposable;
        if node.restoration.is_none() {
            node.open_files();
        }
        if stored.state == State::Resumed {
            node.resume();
        } else if has_snapshot && (index > 0 || !node.options.injects(Bug::IgnoresFirstState)) {
            node.restore(index);
        }
        Ok(node)
    }

    /// Processes an event. `now` must come from a monotonic clock. For lease reads, that clock must also run while the
    /// machine sleeps.
    ///
    /// A stopped node refuses requests and ignores all other events.
    pub fn handle(&mut self, now: Micros, input: Input) {
        self.advance_clock(now);
        self.needs_turn = true;
        match input {
            Input::Request {
                id,
                request,
                deadline,
            } => self.request(id, request, deadline),
            _ if self.phase == Phase::Stopped => self.handle_stopped(input),
            Input::Connected { link, peer } => self.connect(link, peer),
            Input::Disconnected(link) => self.lose_link(link),
            Input::Congested { link, is_congested } => self.peers.congest(link, is_congested),
            Input::Frame { link, frame } => self.receive_frame(link, frame),
            Input::SnapshotReceived {
                link,
                message,
                file,
            } => {
                let sender = self
                    .peers
                    .sender(link)
                    .filter(|it| self.trust(*it, Some(&message)));
                self.receive_snapshot(sender, message, file);
            }
            Input::SnapshotUnreadable {
                link,
                index,
                reason,
            } => self.replace_snapshot(link, index, reason),
            Input::StorageFailed { job, reason } => self.fail_job(job, reason),
            Input::Stored(job) => self.finish_job(job),
            Input::Report(report) => self.take_report(report),
            Input::Stop(reason) => self.stop(reason),
        }
    }

    /// Returns the next piece of work, or `None` if there is none until the next event or the
    /// [deadline](Self::deadline).
    ///
    /// Pass all waiting events first. Otherwise a busy node mistakes its own delay for the silence of its peers.
    pub fn poll(&mut self, now: Micros) -> Option<Output> {
        self.advance_clock(now);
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
            self.group.report_due,
            self.snapshots.planned,
            self.durable.deadline(self.now),
            self.stalls.deadline(),
            self.throttle.until,
            self.monitor.deadline,
        ];
        timers.into_iter().flatten().fold(requests, Micros::min)
    }

    /// Returns what this node presents to its peers. The group of a joining node appears when it is added.
    pub fn identity(&self) -> Identity {
        self.identity
    }

    /// Returns the consensus, for inspection.
    pub fn raft(&self) -> &Raft {
        &self.raft
    }

    /// Returns what this node knows to be committed. Perform a read first, to include every acknowledged command.
    pub fn backup(&self) -> Backup {
        Backup::of(&self.raft, self.first_state.record.is_some())
    }

    fn advance_clock(&mut self, now: Micros) {
        self.now = self.now.max(now);
        self.monitor.advance(self.now);
    }

    fn turn(&mut self) {
        self.needs_turn = false;
        self.expire_requests();
        self.advance_restoration();
        if !self.tick() {
            return;
        }
        if let Some(index) = self.peers.contradicted {
            return self.stop(Stop::Contradicted(index));
        }
        self.advance_rewrite();
        self.watch_disk();
        self.lead_alone();
        self.forget_transfers();
        self.learn_rosters();
        self.update_profiles();
        self.propose_group_id();
        self.advance_version();
        self.check_clock();
        self.end_pause();
        self.release_requests();
        self.start_pause();
        self.retry();
        self.advance_changes();
        self.plan_snapshot();
        self.measure_backlog();
        // This precedes the task of a snapshot, which may block the driver.
        self.announce();
        if let Err(outdated) = self.advance_machine() {
            return self.stop(Stop::Outdated(outdated));
        }
        let is_held = self.pace(Self::propose_commands);
        self.ask_for_reads();
        self.serve_reads();
        self.save_roster();
        // Messages wait for the roster, because it must be durable and must reach each peer before them.
        if self.may_talk() {
            self.send_messages(is_held);
        }
        if !is_held || self.is_round_unwritten() {
            self.flush_journal();
        }
        if self.storage.is_writing {
            self.stalls.journal.start(self.now, &self.options);
            self.monitor.disk.start(self.monitor.uptime.get());
        }
        if self.audits.deadline().is_some_and(|at| at <= self.now) {
            self.send_digests();
        }
        if self.is_roster_saved()
            && let Err(reason) = self.roster.check_self(&self.raft)
        {
            self.stop(Stop::Excluded(reason.to_string()));
        }
        self.observe();
    }

    /// Finishes opening, and runs the timers of Raft. Returns whether the node is running.
    fn tick(&mut self) -> bool {
        if self.phase == Phase::Opening
            && self.storage.is_open
            && self.store_first_state()
            && !self.applier.is_restoring()
            && !self.durable.is_behind(self.applier.restoring)
            && self.leave_quarantine()
        {
            self.phase = Phase::Running;
            self.warn_of_rollback();
            self.start_monitor();
            self.outputs.push_back(Output::Ready);
            // The first step hands out the entries that were committed before the restart.
            self.tell(raft::Input::Tick);
        }
        if self.phase != Phase::Running {
            return false;
        }
        if self.raft.next_deadline().is_some_and(|at| at <= self.now) {
            self.tell(raft::Input::Tick);
        }
        true
    }

    /// The only voter has no leader to wait for.
    fn lead_alone(&mut self) {
        if !self.has_counted_voters && self.applier.applied >= self.raft.commit_index() {
            self.has_counted_voters = true;
            if self.raft.leader().is_none() && self.raft.membership().voters() == [self.identity.id]
            {
                self.tell(raft::Input::Campaign);
            }
        }
    }

    /// Steps Raft, and collects the effects for the next turn.
    fn step(&mut self, input: raft::Input) -> Result<(), StepError> {
        self.options.notify(|it| it.stepping(&self.raft, &input));
        self.raft.step(self.now, input)?;
        self.collect();
        Ok(())
    }

    /// Steps Raft with an input that may be out of date, such as a report about a peer that has left the group.
    fn tell(&mut self, input: raft::Input) {
        let _ = self.step(input);
    }

    fn collect(&mut self) {
        self.options.notify(|it| it.stepped(&self.raft));
        (self.needs_turn, self.has_stepped) = (true, true);
        if self.options.laboratory.is_none() {
            self.roster.observe(&self.raft);
        }
        self.observe_step();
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
        // A snapshot at index 0 brings only the members.
        if let Some(index @ 1..) = persist.snapshot.as_ref().map(|it| it.position.index) {
            self.restore(index);
        }
    }

    fn stop(&mut self, reason: Stop) {
        self.durable.is_closed = reason == Stop::Closed;
        self.halt();
        self.stop_monitor(&reason);
        self.outputs.push_back(Output::Stopped(reason));
    }

    /// Ends all work, without telling the driver yet.
    fn halt(&mut self) {
        self.phase = Phase::Stopped;
        self.fail_requests();
        self.send_digests();
    }
}

fn group_id(voters: &[NodeId]) -> u64 {
    let numbers: Vec<_> = voters.iter().map(|voter| voter.0.to_string()).collect();
    short_hash(&format!("[{}]", numbers.join(",")))
}
