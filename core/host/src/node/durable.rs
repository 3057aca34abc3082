//! A state that survives restarts: when it is committed, and how it takes the place of routine snapshots.
//!
//! To Raft, a committed state is a snapshot. Its file is written only when a member or a backup needs one.

use quorate_base::Micros;

use super::Node;
use crate::bookmark::Commit;
use crate::events::Output;
use crate::request::RequestId;

/// The most log between two commits. Commands wait during a commit, so it must be short.
const COMMIT_BYTES: u64 = 1 << 20;
/// The fewest commits between two compactions of the log.
const COMMITS_PER_COMPACTION: u64 = 4;
/// For how many election timeouts a new snapshot file is kept, so that a transfer or a backup can open it.
const KEPT_TIMEOUTS: u64 = 4;

#[derive(Clone, Debug, Default)]
pub(super) struct Durable {
    pub(super) is_enabled: bool,
    /// The index of the last commit, and the size of the entries since the last one that was requested.
    pub(super) index: u64,
    pub(super) growth: u64,
    pub(super) is_committing: bool,
    pub(super) keeps_file_until: Micros,
}

impl Durable {
    /// Accounts for an entry that is about to be applied, and returns whether its batch must end for a commit.
    pub(super) fn count(&mut self, bytes: u64) -> bool {
        self.growth += bytes;
        self.is_enabled && self.growth > COMMIT_BYTES
    }

    /// Returns whether the state is durable, but has not been committed up to `index`.
    pub(super) fn is_behind(&self, index: u64) -> bool {
        self.is_enabled && self.index < index
    }
}

impl Node {
    /// Returns the next commit of a [durable state](crate::Stored::attach_state). Call it whenever [`Node::poll`] has
    /// returned `None`, perform the commit in order with the tasks, and then call [`Node::finish_commit`].
    pub fn poll_commit(&mut self) -> Option<Commit> {
        let index = self.applier.assigned;
        let interval = COMMIT_BYTES.min(self.compaction_bytes() / COMMITS_PER_COMPACTION);
        let is_wanted = self.durable.growth > interval
            || self.snapshots.is_due()
            || self.durable.is_behind(self.applier.restoring);
        // The state must not get ahead of the journal, or keep a snapshot that this version may have misread.
        let is_safe = self.storage.is_open && !self.applier.is_restoring() && !self.is_stopped();
        let is_next = self.outputs.is_empty() && !self.durable.is_committing;
        let starts = is_wanted && is_safe && is_next && self.durable.is_behind(index);
        self.watch_store(starts || self.durable.is_committing);
        if !starts {
            return None;
        }
        let prefix_hash = self.raft.log().position(index)?.prefix_hash;
        (self.durable.is_committing, self.durable.growth) = (true, 0);
        Some(Commit { index, prefix_hash })
    }

    /// Reports that the state and the bookmark of `commit` are durable. If that fails, stop the node.
    pub fn finish_commit(&mut self, now: Micros, commit: Commit) {
        self.now = self.now.max(now);
        self.needs_turn = true;
        (self.durable.is_committing, self.durable.index) = (false, commit.index);
        self.stalls.store.finish();
        // A snapshot in progress can be sent only if the log still continues from it.
        let is_free = !self.snapshots.is_saving()
            && !self.storage.is_rewriting()
            && self.durable.keeps_file_until <= self.now;
        if is_free
            && !self.is_stopped()
            && !self.takes_routine_snapshots()
            && self.snapshots.growth > self.compaction_bytes()
            && commit.index > self.raft.snapshot().position.index
        {
            self.snapshots.restart();
            self.drop_log(commit.index);
        }
    }

    /// Ends the request `id` with [`Output::Done`] once the snapshot file that [`Node::backup`] names exists. Only a
    /// node with a durable state may have to write one first.
    pub fn prepare_backup(&mut self, id: RequestId, deadline: Micros) {
        let index = self.raft.snapshot().position.index;
        if !self.open_request(id, deadline) {
            return;
        }
        if self.snapshots.has_file(index) {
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

    /// The store may be on a disk of its own, on which commands can hang as well as commits.
    fn watch_store(&mut self, is_committing: bool) {
        // Loading a snapshot takes long on a healthy disk too, and so does writing one without a frozen view.
        let is_loading =
            self.applier.is_restoring() || self.durable.is_behind(self.applier.restoring);
        let is_applying = !self.applier.is_idle() && self.snapshots.saving.is_none();
        if self.durable.is_enabled && !is_loading && (is_committing || is_applying) {
            self.stalls.store.start(self.now, &self.options);
        }
    }

    fn compaction_bytes(&self) -> u64 {
        self.options.snapshot_bytes.min(self.options.max_log_bytes)
    }
}
