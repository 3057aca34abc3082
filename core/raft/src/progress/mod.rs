//! The leader's record of replication to one member, with its flow control.
//!
//! Waiting for the reply to each append leaves the network idle. But pipelining appends wastes bandwidth if the
//! follower's log differs from the leader's. So each follower is in one of three states, which have the same names as
//! in etcd's raft:
//!
//! - *Probe*: the leader sends one append at a time, until the follower accepts one.
//! - *Replicate*: the leader sends appends without waiting for replies, up to the in-flight limits. A rejection returns
//!   the follower to *Probe*.
//! - *Snapshot*: the follower needs compacted entries, and waits for a snapshot.

mod inflight;

pub use inflight::Inflight;

use super::snapshot::SnapshotOutcome;
use crate::Micros;

/// The state of replication to a follower, which decides how the leader sends it entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ProgressState {
    /// The leader is searching for the point where the logs match. It sends one append at a time and waits for the
    /// reply.
    Probe,
    /// The follower's log matches the leader's, so appends are pipelined.
    Replicate,
    /// The follower is being sent a snapshot. Appends are paused until the transfer succeeds or fails.
    Snapshot,
}

/// The maximum number and payload size of the unacknowledged appends to one follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct InflightLimit {
    pub(super) appends: usize,
    pub(super) bytes: u64,
}

/// The leader's record of replication to one member, which may be the leader itself.
///
/// `match_index` is always less than `next_index`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The state of replication to this member.
    pub state: ProgressState,
    /// The highest index up to which the member's durable log is known to match the leader's.
    pub match_index: u64,
    /// The index of the next entry to send to the member.
    pub next_index: u64,
    /// The unacknowledged appends. It is empty unless the state is [`ProgressState::Replicate`].
    pub inflight: Inflight,
    /// The index of the snapshot being sent to the member, or zero if there is none.
    pub pending_snapshot: u64,
    /// The time of the member's last reply in this term. Before the first reply, this is the time at which the leader
    /// was elected or the member was added.
    pub last_heard: Micros,
    /// Whether the member has replied to this leader. A member that is added during the term is active from the start.
    ///
    /// This stays true if the member fails. To detect a failure, use
    /// [`Raft::is_responsive`](super::Raft::is_responsive).
    pub is_active: bool,
    /// The highest commit index that was sent to the member. A return to probing caps it at `match_index`.
    pub commit_sent: u64,
    /// Whether a probing append has been sent and is waiting for a reply.
    pub probe_sent: bool,
    /// The round number of the last heartbeat that the member acknowledged.
    pub acked_round: u64,
    /// The time at which the last acknowledged heartbeat was sent, by the leader's clock.
    pub acked_sent_at: Micros,
}

impl Progress {
    /// Creates the progress of a member whose log is unknown. Probing starts at `next_index`.
    pub(super) fn unknown(now: Micros, next_index: u64) -> Self {
        Self {
            state: ProgressState::Probe,
            match_index: 0,
            next_index,
            inflight: Inflight::default(),
            pending_snapshot: 0,
            last_heard: now,
            is_active: false,
            commit_sent: 0,
            probe_sent: false,
            acked_round: 0,
            acked_sent_at: Micros::ZERO,
        }
    }

    /// Creates the leader's own progress. The leader's log is durable up to `match_index`.
    pub(super) fn own(now: Micros, match_index: u64, next_index: u64) -> Self {
        Self {
            state: ProgressState::Replicate,
            match_index,
            is_active: true,
            ..Self::unknown(now, next_index)
        }
    }

    /// Returns whether the in-flight limits allow another append with entries.
    pub(super) fn has_room(&self, limit: InflightLimit) -> bool {
        self.inflight.appends() < limit.appends && self.inflight.bytes() < limit.bytes
    }

    /// Returns whether the leader must wait for a reply before it sends more entries.
    pub(super) fn is_paused(&self, limit: InflightLimit) -> bool {
        match self.state {
            ProgressState::Probe => self.probe_sent,
            ProgressState::Replicate => !self.has_room(limit),
            ProgressState::Snapshot => true,
        }
    }

    /// Records a sent append that ends at `last_index`. For an empty append, `last_index` is the append's
    /// `previous_index`.
    #[inline(always)]
    pub(super) fn append_sent(&mut self, last_index: u64, bytes: u64, commit_index: u64) {
        self.commit_sent = self.commit_sent.max(commit_index.min(last_index));
        match self.state {
            ProgressState::Probe => self.probe_sent = true,
            ProgressState::Replicate => {
                if last_index >= self.next_index {
                    self.inflight.push(last_index, bytes);
                    self.next_index = last_index + 1;
                }
            }
            ProgressState::Snapshot => {}
        }
    }

    /// Records that the member's log matches up to `match_index`. `first_index` is the first index of the leader's log.
    ///
    /// Returns `false` and changes nothing if the acknowledgement is stale or a duplicate.
    #[inline(always)]
    pub(super) fn accept(&mut self, match_index: u64, first_index: u64) -> bool {
        // In `Probe` and `Snapshot`, even an unchanged match index is useful: it confirms where the logs match.
        let confirms_probe =
            self.state != ProgressState::Replicate && match_index == self.match_index;
        if match_index <= self.match_index && !confirms_probe {
            return false;
        }
        self.match_index = match_index;
        self.next_index = self.next_index.max(match_index + 1);
        match self.state {
            ProgressState::Probe => self.start_replicating(),
            ProgressState::Replicate => self.inflight.remove_acknowledged(match_index),
            // The member no longer needs a snapshot if the leader's log still has the member's next entry.
            ProgressState::Snapshot => {
                if match_index + 1 >= first_index {
                    self.start_replicating();
                } else if match_index >= self.pending_snapshot {
                    // The snapshot arrived, but the leader has since compacted the entries that follow it. The member
                    // needs a newer snapshot.
                    self.probe_from(match_index + 1);
                }
            }
        }
        true
    }

    /// Records that the member rejected the append whose `previous_index` was `rejected_index`, and that the two logs
    /// cannot match beyond `max_match_index`.
    ///
    /// Returns `false` and changes nothing if the rejection is stale.
    pub(super) fn reject(&mut self, rejected_index: u64, max_match_index: u64) -> bool {
        match self.state {
            // The member has since acknowledged this index, so the rejection is stale.
            ProgressState::Replicate if rejected_index <= self.match_index => false,
            ProgressState::Replicate => {
                self.probe_from(self.match_index + 1);
                true
            }
            // Only one probe is in flight, so a rejection of any other index is stale.
            ProgressState::Probe if rejected_index + 1 != self.next_index => false,
            ProgressState::Probe => {
                let next_probe = rejected_index.min(max_match_index + 1);
                self.probe_from(next_probe.max(self.match_index + 1));
                true
            }
            ProgressState::Snapshot => false,
        }
    }

    /// Records that a snapshot up to `index` is being sent, which pauses the appends.
    pub(super) fn snapshot_sent(&mut self, index: u64) {
        self.state = ProgressState::Snapshot;
        self.pending_snapshot = index;
        self.next_index = index + 1;
        self.inflight.clear();
        self.probe_sent = false;
    }

    /// Returns to probing after a snapshot transfer. Probing starts after the snapshot if the snapshot arrived, and
    /// after the match index if the transfer failed.
    pub(super) fn snapshot_ended(&mut self, outcome: SnapshotOutcome) {
        let assumed_index = match outcome {
            SnapshotOutcome::Arrived => self.pending_snapshot,
            SnapshotOutcome::Failed => 0,
        };
        self.probe_from(assumed_index.max(self.match_index) + 1);
        // Pause until the member replies again, as if a probe were in flight.
        self.probe_sent = true;
    }

    /// Returns to probing, because the log was compacted past the snapshot in flight.
    pub(super) fn snapshot_outdated(&mut self) {
        self.probe_from(self.match_index + 1);
    }

    /// Returns to probing, because messages to the member are being lost. The appends in flight will be sent again.
    pub(super) fn unreachable(&mut self) {
        if self.state == ProgressState::Replicate {
            self.probe_from(self.match_index + 1);
        }
    }

    /// Records that the member replied at `now`.
    pub(super) fn record_reply(&mut self, now: Micros) {
        self.last_heard = self.last_heard.max(now);
        self.is_active = true;
    }

    /// Enters the `Probe` state, starting at `next_index`.
    fn probe_from(&mut self, next_index: u64) {
        self.state = ProgressState::Probe;
        self.next_index = next_index;
        self.pending_snapshot = 0;
        self.inflight.clear();
        self.probe_sent = false;
        // The appends in flight may be lost, so the commit index that they carried must be sent again.
        self.commit_sent = self.commit_sent.min(self.match_index);
    }

    /// Enters the `Replicate` state, starting after the match index.
    fn start_replicating(&mut self) {
        self.probe_from(self.match_index + 1);
        self.state = ProgressState::Replicate;
    }
}
