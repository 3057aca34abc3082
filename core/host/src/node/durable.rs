//! A state that survives restarts: when it is committed, and how it takes the place of routine snapshots.
//!
//! To Raft, a committed state is a snapshot. Its file is written only when a member or a backup needs one.

use quorate_base::Micros;

use super::Node;
use crate::bookmark::Commit;
use crate::events::Output;
use crate::request::RequestId;

/// The most log between two commits, unless the session table is larger. Commands wait during a commit, so it must be
/// short.
const COMMIT_BYTES: u64 = 1 << 20;
/// How long a change waits for its commit.
const COMMIT_DELAY: Micros = Micros::from_secs(1);
/// Every commit stores the whole session table. The delay grows so that this takes at most 10 MB a second.
const SESSION_BYTES_PER_MICRO: u64 = 10;
/// A batch has at most 128 entries, because a commit has to wait for its end.
const MAX_BATCH_DOUBLINGS: u32 = 7;
/// The fewest commits between two compactions of the log.
const COMMITS_PER_COMPACTION: u64 = 4;
/// For how many election timeouts a new snapshot file is kept, so that a transfer or a backup can open it.
const KEPT_TIMEOUTS: u64 = 4;

#[derive(Clone, Debug, Default)]
pub(super) struct Durable {
    pub(super) is_enabled: bool,
    /// The index of the last commit, and the size of the entries since the last one that was requested.
    pub(super) index: u64,
    growth: u64,
    /// The index of the commit in flight.
    committing: Option<u64>,
    /// When the oldest change must be committed.
    due: Option<Micros>,
    pub(super) session_bytes: u64,
    /// Batches start with one entry, and grow for as long as they end quickly.
    batch_doublings: u32,
    /// Whether the node was stopped on request, and not by a failure.
    pub(super) is_closed: bool,
    pub(super) keeps_file_until: Micros,
}

impl Durable {
    /// Accounts for an entry that is about to be applied, and returns whether its batch must end for a commit.
    pub(super) fn count(&mut self, bytes: u64) -> bool {
        self.growth += bytes;
        self.is_enabled && self.has_grown_by(COMMIT_BYTES)
    }

    /// Returns how many of the waiting entries the next batch may have.
    pub(super) fn size_batch(&mut self, waiting: u64) -> u64 {
        let limit = 1 << self.batch_doublings;
        if !self.is_enabled || waiting <= limit {
            return waiting;
        }
        self.batch_doublings = MAX_BATCH_DOUBLINGS.min(self.batch_doublings + 1);
        limit
    }

    /// An overdue commit waits for an event, such as the end of a load, and needs no timer.
    pub(super) fn deadline(&self, now: Micros) -> Option<Micros> {
        self.due.filter(|at| *at > now)
    }

    /// Less log than the size of the session table is not worth storing that table again.
    fn has_grown_by(&self, bytes: u64) -> bool {
        self.growth > bytes.max(self.session_bytes)
    }

    /// Returns whether the state is durable, but has not been committed up to `index`.
    pub(super) fn is_behind(&self, index: u64) -> bool {
        self.is_enabled && self.index < index
    }
}

impl Node {
    /// Returns the next commit of a [durable state](crate::Stored::attach_state). Call it whenever [`Node::poll`] has
    /// returned `None`, perform the commit in order with the tasks, and then call [`Node::finish_commit`].
    ///
    /// After [`Stop::Closed`](crate::Stop::Closed), it returns a last commit, which you need not report.
    pub fn poll_commit(&mut self) -> Option<Commit> {
        let commit = self.start_commit();
        self.watch_store();
        commit
    }

    /// Reports that the state and the bookmark of `commit` are durable. If that fails, stop the node.
    pub fn finish_commit(&mut self, now: Micros, commit: Commit) {
        self.now = self.now.max(now);
        self.needs_turn = true;
        self.durable
            .committing
            .take_if(|index| *index == commit.index);
        self.durable.index = commit.index;
        self.stalls.store.finish();
        // A snapshot in progress can be sent only if the log still continues from it.
        let is_free = !self.snapshots.is_saving()
            && !self.storage.is_rewriting()
            && self.durable.keeps_file_until <= self.now;
        if is_free
            && !self.is_stopped()
            && !self.takes_routine_snapshots()
            && self.snapshots.growth > self.compaction_bytes()
        {
            self.snapshots.restart();
            self.drop_log(commit.index);
        }
    }

    /// Reports that a durable state is still executing a batch. Call it after a command, if a tenth of a second has
    /// passed since the start of the batch or the last call.
    ///
    /// The node then does not take the batch for a hung disk, and makes the next ones shorter.
    pub fn report_progress(&mut self) {
        self.needs_turn = true;
        self.stalls.store.finish();
        self.durable.batch_doublings = self.durable.batch_doublings.saturating_sub(1);
    }

    /// Ends the request `id` with [`Output::Done`] once the snapshot file that [`Node::backup`] names exists. Only a
    /// node with a durable state may have to write one first.
    pub fn prepare_backup(&mut self, id: RequestId, deadline: Micros) {
        let index = self.raft.snapshot().position.index;
        if !self.open_request(id, deadline) {
            return;
        }
        if index == 0 || self.snapshots.has_file(index) {
            self.keep_snapshot_file();
            self.succeed(id, Output::Done(id));
        } else {
            self.demand_snapshot();
            self.await_snapshot(index, id);
        }
    }

    /// The application to which the group is about to be rolled back may not have a durable state.
    pub(super) fn takes_routine_snapshots(&self) -> bool {
        !self.durable.is_enabled || self.version.awaits_rollback
    }

    pub(super) fn keep_snapshot_file(&mut self) {
        self.durable.keeps_file_until =
            self.now + self.options.raft.election_timeout.times(KEPT_TIMEOUTS);
    }

    /// Returns whether the store has finished the tasks before a commit, but not that commit.
    pub(super) fn is_in_commit(&self) -> bool {
        self.durable
            .committing
            .is_some_and(|index| index <= self.applier.applied)
    }

    fn start_commit(&mut self) -> Option<Commit> {
        let index = self.applier.assigned;
        // A closed node hears of no more results, so its last commit cannot wait for the one in flight.
        let is_free = self
            .durable
            .committing
            .is_none_or(|other| self.durable.is_closed && other < index);
        if !is_free || !self.durable.is_behind(index) {
            return None;
        }
        let delay = COMMIT_DELAY.max(Micros(self.durable.session_bytes / SESSION_BYTES_PER_MICRO));
        let due = *self.durable.due.get_or_insert(self.now + delay);
        let interval = COMMIT_BYTES.min(self.compaction_bytes() / COMMITS_PER_COMPACTION);
        let is_wanted = due <= self.now
            || self.durable.is_closed
            || self.durable.has_grown_by(interval)
            || self.snapshots.is_due()
            || self.durable.is_behind(self.applier.restoring);
        if !is_wanted || !self.may_commit() {
            return None;
        }
        let prefix_hash = self.raft.log().position(index)?.prefix_hash;
        self.durable.committing = Some(index);
        self.durable.growth = 0;
        self.durable.due = None;
        Some(Commit { index, prefix_hash })
    }

    fn may_commit(&self) -> bool {
        // The state must not get ahead of the journal.
        self.storage.is_open
            // It must not keep a snapshot that this version may have misread, or what a failure has left behind.
            && !self.applier.is_restoring()
            && (!self.is_stopped() || self.durable.is_closed)
            // A result that is in doubt must stay replayable.
            && self.applier.assigned < self.quarantine.limit()
            // The commit would overtake a batch that the driver has not taken yet.
            && self.outputs.is_empty()
    }

    /// The store may be on a disk of its own, on which commands can hang as well as commits.
    fn watch_store(&mut self) {
        // Loading a snapshot takes long on a healthy disk too, and so does writing one without a frozen view.
        let is_loading = self.durable.is_behind(self.applier.restoring);
        let is_applying = !self.applier.is_idle() && self.snapshots.saving.is_none();
        if self.durable.is_enabled && !is_loading && (self.is_in_commit() || is_applying) {
            self.stalls.store.start(self.now, &self.options);
        }
    }

    fn compaction_bytes(&self) -> u64 {
        self.options.snapshot_bytes.min(self.options.max_log_bytes)
    }
}
