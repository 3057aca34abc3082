//! Log compaction: local snapshots, and snapshots received from the leader.
//!
//! Taking a snapshot and dropping entries are separate inputs, so that the application can keep some entries that the
//! snapshot covers. A follower that is slightly behind can then catch up from the log, which is much cheaper than
//! receiving the snapshot.

use alloc::sync::Arc;

use super::Raft;
use super::bugs::Bug;
use super::entry::Entry;
use super::error::StepError;
use super::log::Log;
use super::membership::{History, Standing};
use super::message::Body;
use super::progress::ProgressState;
use super::snapshot::Snapshot;
use crate::NodeId;

impl Raft {
    /// Suggests the index up to which to discard log entries with [`Input::Compact`](super::Input::Compact).
    ///
    /// Both arguments measure entry payloads, counted back from the last snapshot:
    ///
    /// - Every node keeps up to `trailing_bytes`, for members that fall behind briefly.
    /// - A leader also keeps the entries that a lagging member still needs, if they fit into `max_bytes`. Otherwise a
    ///   member on a slow link would need the next snapshot before it has received the current one.
    pub fn compaction_index(&self, trailing_bytes: u64, max_bytes: u64) -> u64 {
        let oldest = self.index_before_snapshot(max_bytes);
        let members = self.membership().members().into_iter();
        let needed = members.filter_map(|member| {
            let progress = self.peer_progress(member)?;
            match progress.state {
                ProgressState::Snapshot => Some(progress.pending_snapshot),
                ProgressState::Replicate => Some(progress.match_index),
                ProgressState::Probe => None,
            }
        });
        let within_max_bytes = needed.filter(|index| *index >= oldest);
        within_max_bytes.fold(self.index_before_snapshot(trailing_bytes), u64::min)
    }

    /// Walks back from the last snapshot over as many entries as fit into `bytes` of payload, and returns the index
    /// just before those entries.
    fn index_before_snapshot(&self, mut bytes: u64) -> u64 {
        let mut index = self.snapshot.position.index;
        while let Some(size) = self.log.entry(index).map(Entry::payload_bytes)
            && size <= bytes
        {
            bytes -= size;
            index -= 1;
        }
        index
    }

    /// Records that the application has a durable snapshot of the state machine at `index`.
    pub(super) fn snapshot_taken(&mut self, index: u64) {
        let Some(position) = self.log.position(index) else {
            return;
        };
        let membership = self.memberships.compact(index);
        self.snapshot = Arc::new(Snapshot {
            position,
            membership,
        });
    }

    /// Checks that a new snapshot's `index` is applied, and is not before the previous snapshot or the last compacted
    /// entry.
    pub(super) fn validate_snapshot_taken(&self, index: u64) -> Result<(), StepError> {
        let oldest = self.snapshot.position.index.max(self.log.boundary().index);
        if (oldest..=self.applied_index).contains(&index) {
            return Ok(());
        }
        Err(StepError::SnapshotOutOfRange {
            index,
            oldest,
            applied_index: self.applied_index,
        })
    }

    /// Checks that the latest snapshot covers `index`. Otherwise the dropped entries could not be recovered.
    pub(super) fn validate_compaction(&self, index: u64) -> Result<(), StepError> {
        let snapshot_index = self.snapshot.position.index;
        if index > snapshot_index {
            return Err(StepError::CompactsBeyondSnapshot {
                index,
                snapshot_index,
            });
        }
        Ok(())
    }

    /// Drops the entries up to `index`.
    pub(super) fn compact(&mut self, index: u64) {
        self.recent_batch = None;
        self.log.compact(index);
    }

    /// Handles a snapshot from the leader, which has compacted entries that this node needs.
    pub(super) fn receive_snapshot(&mut self, from: NodeId, snapshot: Arc<Snapshot>) {
        let position = snapshot.position;
        // A snapshot from before this node joined does not list this node as a member. The node must accept such a
        // snapshot anyway, because otherwise it could not catch up until the leader takes a newer one.
        let lists_this_node = snapshot.membership.standing(self.config.id) != Standing::Outsider;
        let is_rejected = self.injects(Bug::RejectsSnapshotFromBeforeJoining) && !lists_this_node;
        // A snapshot at or below the commit index is stale, and could roll the state machine back. The exception is a
        // joining node that does not know the membership yet. It needs even the snapshot at index 0, which holds the
        // initial membership.
        if (position.index > self.commit_index || self.lacks_membership) && !is_rejected {
            // If the log already has the snapshot's last entry, it is enough to commit that entry. Installing the
            // snapshot would discard later entries that this node may have acknowledged.
            if self.log.term_at(position.index) == Some(position.term) && !self.lacks_membership {
                self.commit_index = position.index;
            } else {
                self.install(snapshot);
            }
        }
        let match_index = self.commit_index;
        self.send_when_durable(from, Body::AppendAccepted { match_index });
    }

    /// Discards the whole log and restarts it from `snapshot`.
    fn install(&mut self, snapshot: Arc<Snapshot>) {
        let position = snapshot.position;
        self.recent_batch = None;
        self.log = Log::after(position);
        self.storage.install(Arc::clone(&snapshot));
        self.commit_index = position.index;
        self.handed_index = position.index;
        self.memberships = History::starting_at(position.index, &snapshot.membership);
        self.update_standing();
        self.snapshot = snapshot;
    }

    /// Advances the applied index once a received snapshot is durable.
    pub(super) fn snapshot_installed(&mut self) {
        self.applied_index = self.applied_index.max(self.snapshot.position.index);
        self.release_reads();
    }
}
