//! Log replication: the leader sends entries, commit indexes and snapshots, and handles the replies.
//!
//! The leader sends an append as soon as it has entries and the member's in-flight limits allow, without waiting for
//! earlier replies (pipelining). Each append carries as many entries as fit (batching). A member that needs compacted
//! entries receives a snapshot. A member that stops replying receives only heartbeats once its pipeline is full.
//!
//! A *witness* is a voter that has no state machine and never leads. A *full voter* is any other voter.

use alloc::sync::Arc;
use core::ops::Range;

use super::Raft;
use super::leadership::Member;
use crate::NodeId;
use crate::entry::Entries;
use crate::membership::Standing;
use crate::message::{Body, Message};
use crate::progress::ProgressState;
use crate::role::RoleState;
use crate::snapshot::{SnapshotContent, SnapshotOutcome};

/// The highest log index that the leader may send to each kind of member.
#[derive(Clone, Copy)]
struct SendLimits {
    /// The limit for full voters and learners: the end of the leader's log.
    last_index: u64,
    /// The limit for witnesses: the last index that is durable on a node that can become the leader.
    ///
    /// If only a witness had an entry, that witness would refuse every candidate for having a shorter log. A group that
    /// needs the witness's vote could then never elect a leader.
    ///
    /// Normally the limit is the last index on the leader's own disk. If the newest membership change removes or
    /// demotes the leader, the entry must also be durable on one of the remaining full voters.
    witness_index: u64,
}

impl SendLimits {
    fn for_member(self, member: &Member) -> u64 {
        if member.is_witness {
            self.witness_index
        } else {
            self.last_index
        }
    }
}

impl Raft {
    /// Sends every member the entries that it lacks, as far as its in-flight limits allow.
    #[inline(always)]
    pub(super) fn replicate(&mut self) {
        let send_limits = self.send_limits();
        // The fast path serves the members in order, as far as it can. This loop serves the rest.
        for member_index in self.send_recent_batch(send_limits)..self.member_count() {
            self.fill_pipeline_within(member_index, send_limits);
        }
    }

    /// Handles a member's acknowledgement that its durable log matches the leader's up to `match_index`.
    #[inline(always)]
    pub(crate) fn receive_accepted(&mut self, member_index: usize, match_index: u64) {
        let (first_index, last_index) = (self.log.first_index(), self.log.last_index());
        let Some(progress) = self.mark_heard(member_index) else {
            return;
        };
        if !progress.accept(match_index, first_index) {
            return;
        }
        let has_unsent_entries = progress.next_index <= last_index;
        // Advance the commit index first, so that the following appends carry the new value.
        if match_index > self.commit_index {
            self.advance_commit(match_index);
        }
        if has_unsent_entries {
            self.fill_pipeline(member_index);
        }
        self.announce_commit(member_index..member_index + 1);
        self.send_timeout_now_if_ready(member_index);
        // If the newest membership removes or demotes this leader, the leader waits for another voter to catch up. This
        // acknowledgement may now allow it to send more entries to witnesses, or to step down.
        if self.newest_standing != Standing::Voter {
            self.replicate_to_witnesses();
            self.step_down_if_removed();
        }
    }

    /// Handles a rejected append, and probes at an earlier index.
    ///
    /// Going back one entry per round trip would be slow, so both sides skip entries that cannot match:
    ///
    /// 1. The follower skips its entries whose term is above the append's `previous_term`. It reports the last
    ///    remaining entry as `hint_index` and `hint_term`.
    /// 2. The leader goes back from `hint_index`, and skips its own entries whose term is above `hint_term`.
    pub(crate) fn receive_rejected(
        &mut self,
        from: NodeId,
        rejected_index: u64,
        (hint_index, hint_term): (u64, u64),
    ) {
        // If the leader has compacted the entry at `hint_index`, it has no terms to compare, and uses `hint_index`
        // unchanged.
        let max_match_index = self
            .log
            .last_index_with_term_at_most(hint_index, hint_term)
            .min(hint_index);
        let Some((member_index, progress)) = self.find_and_mark_heard(from) else {
            return;
        };
        let lacks_membership = rejected_index == 0 && progress.state == ProgressState::Probe;
        if progress.reject(rejected_index, max_match_index) {
            // Only a joining node rejects an append at index 0. Such a node does not know the group's membership yet,
            // and must learn it from a snapshot.
            if lacks_membership {
                self.send_snapshot(member_index);
            } else {
                self.send_append(member_index);
            }
        }
    }

    /// Resumes replication to a member that has replied to a heartbeat.
    ///
    /// A member that is behind gets another append, even an empty one. Otherwise replication would stall if all appends
    /// in flight were lost, because no reply would ever free the pipeline. The member either acknowledges the new
    /// append, or rejects it and is probed again.
    pub(super) fn resume_replication(&mut self, member_index: usize) {
        let (boundary, last_index) = (self.log.boundary().index, self.log.last_index());
        let Some(Member { progress, .. }) = self.member_mut(member_index) else {
            return;
        };
        progress.probe_sent = false;
        // If a snapshot is pending, its acknowledgement may have been lost. The reply to the append below then shows
        // whether the snapshot arrived. But if the log was compacted past that snapshot, the member needs a newer one.
        if progress.state == ProgressState::Snapshot && progress.pending_snapshot < boundary {
            progress.snapshot_outdated();
        }
        if progress.match_index < last_index || progress.state == ProgressState::Probe {
            self.send_append(member_index);
        }
    }

    /// Handles the application's report that a snapshot transfer has ended.
    pub(crate) fn snapshot_sent(&mut self, to: NodeId, outcome: SnapshotOutcome) {
        if let Some(progress) = self.progress_mut(to)
            && progress.state == ProgressState::Snapshot
        {
            progress.snapshot_ended(outcome);
        }
    }

    /// Handles the application's report that messages to `peer` cannot be delivered.
    pub(crate) fn unreachable(&mut self, peer: NodeId) {
        if let Some(progress) = self.progress_mut(peer) {
            progress.unreachable();
        }
    }

    /// Sends one member the entries that it lacks, as far as its in-flight limits allow.
    pub(super) fn fill_pipeline(&mut self, member_index: usize) {
        self.fill_pipeline_within(member_index, self.send_limits());
    }

    #[inline(never)]
    fn fill_pipeline_within(&mut self, member_index: usize, send_limits: SendLimits) {
        let (own, limit) = (self.config.id, self.config.inflight_limit());
        while let Some(member) = self.member_mut(member_index)
            && member.id != own
            && let end = send_limits.for_member(member)
            && member.progress.next_index <= end
            && !member.progress.is_paused(limit)
        {
            self.send_append_up_to(member_index, end);
        }
    }

    /// The fast path of replication: sends the most recent batch to each member that needs exactly that batch.
    ///
    /// Stops at the first member that needs anything else, and returns that member's index. Returns the number of
    /// members if all were served.
    #[inline(always)]
    fn send_recent_batch(&mut self, send_limits: SendLimits) -> usize {
        let (config, term, commit_index) = (&self.config, self.term, self.commit_index);
        let (RoleState::Leader(leadership), Some((first, recent))) =
            (&mut self.role_state, &self.recent_batch)
        else {
            return 0;
        };
        let (previous_index, bytes) = (first - 1, recent.payload_bytes());
        let is_one_append = previous_index + recent.len() as u64 == send_limits.last_index
            && recent.len() <= config.max_append_entries
            && bytes <= config.max_append_bytes;
        let (Some(previous_term), true) = (self.log.term_at(previous_index), is_one_append) else {
            return 0;
        };
        for (member_index, member) in leadership.members.iter_mut().enumerate() {
            if member.id == config.id {
                continue;
            }
            let progress = &mut member.progress;
            if member.is_witness
                || progress.next_index != *first
                || progress.state != ProgressState::Replicate
                || !progress.has_room(config.inflight_limit())
            {
                return member_index;
            }
            progress.append_sent(send_limits.last_index, bytes, commit_index);
            self.effects.send.push(Message {
                from: config.id,
                to: member.id,
                term,
                body: Body::Append {
                    previous_index,
                    previous_term,
                    entries: recent.clone(),
                    commit_index,
                },
            });
        }
        leadership.members.len()
    }

    /// Returns the highest log index that each kind of member may receive.
    #[inline(always)]
    fn send_limits(&self) -> SendLimits {
        SendLimits {
            last_index: self.log.last_index(),
            witness_index: if self.newest_standing == Standing::Voter {
                self.storage.stable_index()
            } else {
                self.durable_on_remaining_voter()
            },
        }
    }

    /// Returns the highest index that is durable both on this leader and on a full voter of the newest membership.
    #[cold]
    fn durable_on_remaining_voter(&self) -> u64 {
        let (_, newest) = self.memberships.newest();
        let members = self
            .leadership()
            .map_or(&[][..], |leadership| &leadership.members);
        let may_lead = |member: &&Member| newest.standing(member.id) == Standing::Voter;
        let matched = members
            .iter()
            .filter(may_lead)
            .map(|member| member.progress.match_index);
        let stable_index = self.storage.stable_index();
        stable_index.min(matched.max().unwrap_or(0))
    }

    /// Sends the witnesses the entries that were withheld until they became durable. See [`SendLimits`].
    pub(super) fn replicate_to_witnesses(&mut self) {
        for member_index in 0..self.member_count() {
            if self
                .member_mut(member_index)
                .is_some_and(|member| member.is_witness)
            {
                self.fill_pipeline(member_index);
            }
        }
    }

    /// Sends the commit index to the followers in `member_indexes` that have not been sent it yet. A follower that is
    /// being probed learns it from the next append or heartbeat.
    #[inline(always)]
    pub(super) fn announce_commit(&mut self, member_indexes: Range<usize>) {
        let RoleState::Leader(leadership) = &mut self.role_state else {
            return;
        };
        let (from, term) = (self.config.id, self.term);
        for Member { id, progress, .. } in &mut leadership.members[member_indexes] {
            // Beyond its match index, the follower's log may differ from the leader's and must not be committed.
            let commit_index = self.commit_index.min(progress.match_index);
            if commit_index > progress.commit_sent
                && *id != from
                && progress.state == ProgressState::Replicate
            {
                progress.commit_sent = commit_index;
                self.effects.send.push(Message {
                    from,
                    to: *id,
                    term,
                    body: Body::Commit { commit_index },
                });
            }
        }
    }

    /// Sends one append that starts at the member's next index. If the preceding entry was compacted, sends a snapshot
    /// instead.
    ///
    /// The append is empty if there are no entries to send, the pipeline is full, or a snapshot is pending.
    pub(super) fn send_append(&mut self, member_index: usize) {
        let (send_limits, limit) = (self.send_limits(), self.config.inflight_limit());
        let Some(member) = self.member_mut(member_index) else {
            return;
        };
        let progress = &member.progress;
        let has_room = progress.has_room(limit) && progress.state != ProgressState::Snapshot;
        // An `end` of zero makes the append empty.
        let end = if has_room {
            send_limits.for_member(member)
        } else {
            0
        };
        self.send_append_up_to(member_index, end);
    }

    /// Like [`Self::send_append`], but sends no entry after index `end`.
    fn send_append_up_to(&mut self, member_index: usize, end: u64) {
        let Some(member) = self.member_mut(member_index) else {
            return;
        };
        let (to, next_index) = (member.id, member.progress.next_index);
        let previous_index = next_index - 1;
        let Some(previous_term) = self.log.term_at(previous_index) else {
            self.send_snapshot(member_index);
            return;
        };
        let (entries, bytes) = if next_index <= end {
            self.next_batch(next_index, end)
        } else {
            (self.batch(next_index, previous_index), 0)
        };
        let commit_index = self.commit_index;
        let last_index = previous_index + entries.len() as u64;
        if let Some(Member { progress, .. }) = self.member_mut(member_index) {
            progress.append_sent(last_index, bytes, commit_index);
        }
        let body = Body::Append {
            previous_index,
            previous_term,
            entries,
            commit_index,
        };
        self.send_as_leader(to, body);
    }

    /// Returns as many entries of `first..=end` as fit into one append, with their payload size. Usually this reuses
    /// the most recent batch.
    fn next_batch(&mut self, first: u64, end: u64) -> (Entries, u64) {
        if let Some((start, recent)) = &self.recent_batch
            && *start == first
            && recent.len() <= self.config.max_append_entries
            && start + recent.len() as u64 <= end + 1
        {
            let bytes = recent.payload_bytes();
            if bytes <= self.config.max_append_bytes {
                return (recent.clone(), bytes);
            }
        }
        self.build_batch(first, end)
    }

    /// The slow path of [`Self::next_batch`]: builds a batch within the limits on entries and bytes.
    #[inline(never)]
    fn build_batch(&mut self, first: u64, end: u64) -> (Entries, u64) {
        let last_allowed = first.saturating_add(self.config.max_append_entries as u64) - 1;
        let entries = self.batch(first, last_allowed.min(end));
        let entries = entries.slice(0, entries.count_within_bytes(self.config.max_append_bytes));
        let bytes = entries.payload_bytes();
        (entries, bytes)
    }

    /// Sends the latest snapshot to a member, unless that member has not been active in this term.
    fn send_snapshot(&mut self, member_index: usize) {
        let snapshot = Arc::clone(&self.snapshot);
        let Some(Member {
            id,
            is_witness,
            progress,
            ..
        }) = self.member_mut(member_index)
        else {
            return;
        };
        if !progress.is_active {
            return;
        }
        let to = *id;
        progress.snapshot_sent(snapshot.position.index);
        let content = if *is_witness {
            SnapshotContent::PositionOnly
        } else {
            SnapshotContent::State
        };
        self.send_as_leader(to, Body::Snapshot { snapshot, content });
    }
}
