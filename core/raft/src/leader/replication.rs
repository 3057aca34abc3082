//! Replication: who is sent what, and when.
//!
//! An append goes out as soon as there is something to send and room for it, without waiting for
//! the answers to those before (pipelining), and takes as many entries as fit (batching). What is
//! out of the log is sent as a snapshot. A member that does not answer is sent nothing but
//! heartbeats until it does.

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

/// How much of the log members may be sent.
#[derive(Clone, Copy)]
struct SendLimits {
    last_index: u64,
    /// Only what a node has on disk that may lead. That is this one, as long as it stays a voter; if the newest change
    /// makes it another member or none, it is one of the others.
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
    /// Sends every member what it lacks, as far as its pipeline allows.
    #[inline(always)]
    pub(super) fn replicate(&mut self) {
        let send_limits = self.send_limits();
        for member_index in self.send_recent(send_limits)..self.member_count() {
            self.fill_pipeline_within(member_index, send_limits);
        }
    }

    /// The member at a place matches up to `match_index`.
    #[inline(always)]
    pub(crate) fn receive_accepted(&mut self, member_index: usize, match_index: u64) {
        let (first_index, last_index) = (self.log.first_index(), self.log.last_index());
        let Some(progress) = self.mark_heard(member_index) else {
            return;
        };
        if !progress.accept(match_index, first_index) {
            return;
        }
        let lacks_more = progress.next_index <= last_index;
        // The commit first, so that the appends carry it.
        if match_index > self.commit_index {
            self.advance_commit(match_index);
        }
        if lacks_more {
            self.fill_pipeline(member_index);
        }
        self.announce_commit(member_index..member_index + 1);
        self.send_timeout_now_if_ready(member_index);
        if self.newest_standing != Standing::Voter {
            self.replicate_to_witnesses();
            self.step_down_if_removed();
        }
    }

    /// A member does not have the index before an append. Both sides skip the terms that
    /// cannot agree: the follower those after its hint, the leader those above the hint's term.
    pub(crate) fn receive_rejected(
        &mut self,
        from: NodeId,
        rejected_index: u64,
        (hint_index, hint_term): (u64, u64),
    ) {
        // Below the boundary the terms are not known any more; the hint is all there is.
        let max_match_index = self
            .log
            .last_index_with_term_at_most(hint_index, hint_term)
            .min(hint_index);
        let Some((member_index, progress)) = self.find_and_mark_heard(from) else {
            return;
        };
        let lacks_membership = rejected_index == 0 && progress.state == ProgressState::Probe;
        if progress.reject(rejected_index, max_match_index) {
            // Only who knows of no group at all rejects the start of the log.
            if lacks_membership {
                self.send_snapshot(member_index);
            } else {
                self.send_append(member_index);
            }
        }
    }

    /// A member hears its leader. If it may lack something whose append was lost, it is asked:
    /// an append whose previous index it does not have makes it say so.
    pub(super) fn resume_replication(&mut self, member_index: usize) {
        let (boundary, last_index) = (self.log.boundary().index, self.log.last_index());
        let Some(Member { progress, .. }) = self.member_mut(member_index) else {
            return;
        };
        progress.probe_sent = false;
        // Whether a snapshot has arrived is asked for, too: the answer may have been lost.
        if progress.state == ProgressState::Snapshot && progress.pending_snapshot < boundary {
            progress.snapshot_outdated();
        }
        if progress.match_index < last_index || progress.state == ProgressState::Probe {
            self.send_append(member_index);
        }
    }

    /// The host tells how the sending of a snapshot ended.
    pub(crate) fn snapshot_sent(&mut self, to: NodeId, outcome: SnapshotOutcome) {
        if let Some(progress) = self.progress_mut(to)
            && progress.state == ProgressState::Snapshot
        {
            progress.snapshot_ended(outcome);
        }
    }

    /// The host tells that messages to `peer` get lost.
    pub(crate) fn unreachable(&mut self, peer: NodeId) {
        if let Some(progress) = self.progress_mut(peer) {
            progress.unreachable();
        }
    }

    /// Sends what a member lacks, as far as its pipeline allows.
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

    /// Sends the entries that were appended last to one member after the other, as long as they lack these and no
    /// others: the usual case of all appends. Returns the place of the first that needs a closer look.
    #[inline(always)]
    fn send_recent(&mut self, send_limits: SendLimits) -> usize {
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
            progress.sent(send_limits.last_index, bytes, commit_index);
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

    /// How much of the log members may be sent.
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

    /// What witnesses waited for has become durable.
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

    /// Tells the followers at some places of a commit index that nothing has told them yet. A follower that is
    /// probed learns it by the next append or heartbeat.
    #[inline(always)]
    pub(super) fn announce_commit(&mut self, member_indexes: Range<usize>) {
        let RoleState::Leader(leadership) = &mut self.role_state else {
            return;
        };
        let (from, term) = (self.config.id, self.term);
        for Member { id, progress, .. } in &mut leadership.members[member_indexes] {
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

    /// Sends one append: a batch from the next index, or no entries if there are none or the
    /// pipeline is full; or a snapshot, if the log no longer has what comes before.
    pub(super) fn send_append(&mut self, member_index: usize) {
        let (send_limits, limit) = (self.send_limits(), self.config.inflight_limit());
        let Some(member) = self.member_mut(member_index) else {
            return;
        };
        let progress = &member.progress;
        let has_room = progress.has_room(limit) && progress.state != ProgressState::Snapshot;
        let end = if has_room {
            send_limits.for_member(member)
        } else {
            0
        };
        self.send_append_up_to(member_index, end);
    }

    /// The same, with entries up to `end` at most.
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
            progress.sent(last_index, bytes, commit_index);
        }
        let body = Body::Append {
            previous_index,
            previous_term,
            entries,
            commit_index,
        };
        self.send_as_leader(to, body);
    }

    /// As many entries from `first` to `end` as one append takes, and their payload bytes. Usually
    /// those are the ones that were appended last.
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

    /// As many entries from `first` to `end` as one append takes, wherever they are.
    #[inline(never)]
    fn build_batch(&mut self, first: u64, end: u64) -> (Entries, u64) {
        let last_allowed = first.saturating_add(self.config.max_append_entries as u64) - 1;
        let entries = self.batch(first, last_allowed.min(end));
        let entries = entries.slice(0, entries.count_within_bytes(self.config.max_append_bytes));
        let bytes = entries.payload_bytes();
        (entries, bytes)
    }

    /// Sends the last snapshot to a member that is there.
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
