//! The leader: it appends proposals, sends heartbeats, and steps down when it loses contact with a quorum.
//!
//! The leader sends entries to its followers while its own disk write is still in flight. That is safe because it
//! counts itself toward a quorum only for entries that are durable on its own disk.

mod commit;
mod health;
mod leadership;
mod members;
mod reads;
mod replication;
mod transfer;

use alloc::sync::Arc;
use alloc::vec::Vec;

pub(super) use leadership::Leadership;

use self::leadership::Member;
use self::reads::LeaderReads;
use super::Raft;
use super::bugs::Bug;
use super::effects::RoleChangeReason;
use super::entry::{Entries, Entry, EntryKind};
use super::message::Body;
use super::progress::Progress;
use super::quorum::{VoterValues, reached_by_both};
use super::role::RoleState;
use crate::{Micros, NodeId};

impl Raft {
    /// Becomes the leader of the current term.
    pub(super) fn become_leader(&mut self) {
        let last_index = self.log.last_index();
        let membership_index = if self.injects(Bug::CampaignsWithAppliedMembership) {
            self.applied_index
        } else {
            // The leader keeps using the membership that elected it, which is the newest one in its log.
            last_index
        };
        let leadership = Leadership {
            members: Vec::new(),
            is_full_voter: true,
            incoming_voter_count: 0,
            outgoing_voter_count: 0,
            has_witnesses: false,
            membership_index,
            heartbeat_deadline: self.now + self.config.heartbeat_interval,
            quorum_deadline: self.now + self.config.election_timeout,
            // This is the index of the no-op that is appended below.
            pending_membership_index: last_index + 1,
            uncommitted_bytes: 0,
            reads: LeaderReads::default(),
            transfer: None,
            sent_timeout_now: false,
        };
        self.change_role(RoleState::Leader(leadership), RoleChangeReason::ElectionWon);
        self.rebuild_members(Self::new_member);
        self.leader = Some(self.config.id);
        self.term_leader = Some(self.config.id);
        // Entries of earlier terms can be committed only together with an entry of this term. See the `commit` module.
        self.append_as_leader(EntryKind::NoOp, Arc::default());
        self.append_deferred_proposals();
    }

    /// Handles a proposal. A leader appends it, or defers it while a leadership transfer is in progress. A follower
    /// forwards it to the leader.
    #[inline(always)]
    pub(super) fn propose(&mut self, kind: EntryKind, payload: Arc<[u8]>) {
        match (&self.role_state, self.leader) {
            (RoleState::Leader(leadership), _) if leadership.transfer.is_some() => {
                self.deferred_bytes += payload.len() as u64;
                self.deferred_proposals.push((kind, payload));
            }
            (RoleState::Leader(_), _) => self.append_as_leader(kind, payload),
            (_, Some(leader)) => self.send_when_durable(leader, Body::Propose { kind, payload }),
            (_, None) => {}
        }
    }

    /// Proposes several commands. A leader appends and replicates them as one batch.
    pub(super) fn propose_batch(&mut self, payloads: Vec<Arc<[u8]>>) {
        let RoleState::Leader(Leadership { transfer: None, .. }) = &self.role_state else {
            for payload in payloads {
                self.propose(EntryKind::Command, payload);
            }
            return;
        };
        let first_index = self.log.last_index() + 1;
        let previous_hash = self.log.last_prefix_hash();
        let mut entries = Vec::with_capacity(payloads.len());
        // Each entry carries a hash of the log up to that entry, which is computed from the previous entry's hash.
        let mut hash = previous_hash;
        for payload in payloads {
            let entry = Entry::new(hash, self.term, EntryKind::Command, payload);
            hash = entry.prefix_hash();
            entries.push(entry);
        }
        self.log.extend(&entries);
        let entries = Entries::trusted(previous_hash, entries);
        if let Some(leadership) = self.leadership_mut() {
            leadership.uncommitted_bytes += entries.payload_bytes();
        }
        self.recent_batch = Some((first_index, entries));
        self.replicate();
    }

    /// Appends an entry of the current term and replicates it.
    pub(super) fn append_as_leader(&mut self, kind: EntryKind, payload: Arc<[u8]>) {
        self.push_as_leader(kind, payload);
        self.replicate();
    }

    /// Appends an entry of the current term, without replicating it.
    fn push_as_leader(&mut self, kind: EntryKind, payload: Arc<[u8]>) {
        let bytes = payload.len() as u64;
        let previous_hash = self.log.last_prefix_hash();
        let entry = Entry::new(previous_hash, self.term, kind, payload);
        self.log.push(entry.clone());
        let index = self.log.last_index();
        if kind == EntryKind::Membership {
            self.change_appended(index, &entry);
        }
        self.recent_batch = Some((index, Entries::one(previous_hash, entry)));
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        leadership.uncommitted_bytes += bytes;
        if kind == EntryKind::Membership {
            leadership.pending_membership_index = index;
        }
    }

    /// Runs the leader's three timers, which:
    ///
    /// - abort a leadership transfer that takes too long,
    /// - make the leader step down after an election timeout without contact with a quorum, and
    /// - send heartbeats.
    pub(super) fn tick_as_leader(&mut self) {
        self.abort_overdue_transfer();
        // A leader that can send but not receive must step down. Otherwise its heartbeats would block every election,
        // because followers ignore vote requests while they hear from a leader.
        if self.config.check_quorum && !self.has_quorum_contact() {
            self.step_down(RoleChangeReason::QuorumLost);
            return;
        }
        let (now, interval) = (self.now, self.config.heartbeat_interval);
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        if now >= leadership.heartbeat_deadline {
            leadership.heartbeat_deadline = now + interval;
            self.send_heartbeats();
        }
    }

    /// Returns whether the leader has heard from a quorum within the election timeout. The result is cached until
    /// `quorum_deadline`.
    fn has_quorum_contact(&mut self) -> bool {
        let (now, election_timeout) = (self.now, self.config.election_timeout);
        let Some(leadership) = self.leadership() else {
            return false;
        };
        if now < leadership.quorum_deadline {
            return true;
        }
        let own = self.config.id;
        let quorum_last_heard = if self.injects(Bug::LeadsWithoutQuorum) {
            now.0
        } else {
            self.quorum_value(|member| {
                if member.id == own {
                    now.0
                } else {
                    member.progress.last_heard.0
                }
            })
        };
        let deadline = Micros(quorum_last_heard) + election_timeout;
        if let Some(leadership) = self.leadership_mut() {
            leadership.quorum_deadline = deadline;
        }
        now < deadline
    }

    /// Sends a heartbeat with a new round number to all other members. The leader acknowledges the round itself at
    /// once.
    fn send_heartbeats(&mut self) {
        let (own, sent_at, commit_index) = (self.config.id, self.now, self.commit_index);
        let Some(leadership) = self.leadership_mut() else {
            return;
        };
        let round = leadership.reads.next_round();
        if let Some(member_index) = leadership.member_index(own) {
            let progress = &mut leadership.members[member_index].progress;
            (progress.acked_round, progress.acked_sent_at) = (round, sent_at);
        }
        self.broadcast(|progress| Body::Heartbeat {
            // The follower must not commit beyond its match index, because there its entries may be missing or differ
            // from the leader's.
            commit_index: commit_index.min(progress.match_index),
            round,
            sent_at,
        });
    }

    /// Sends a message to every other member. `body` builds each message from the recipient's progress.
    pub(super) fn broadcast(&mut self, body: impl Fn(&mut Progress) -> Body) {
        for member_index in 0..self.member_count() {
            let own = self.config.id;
            let Some(member) = self.member_mut(member_index) else {
                return;
            };
            if member.id != own {
                let (to, body) = (member.id, body(&mut member.progress));
                self.send_as_leader(to, body);
            }
        }
    }

    /// Returns the progress of `peer`, if this node leads and `peer` is a member.
    pub(super) fn peer_progress(&self, peer: NodeId) -> Option<&Progress> {
        let leadership = self.leadership()?;
        let member_index = leadership.member_index(peer)?;
        Some(&leadership.members[member_index].progress)
    }

    /// Returns a log index, or `None` if this node does not lead. The leader uses the membership in effect at that
    /// index for quorums.
    pub(super) fn leader_membership_index(&self) -> Option<u64> {
        self.leadership()
            .map(|leadership| leadership.membership_index)
    }

    /// Returns the index that must be applied before the next membership change, or `None` if this node does not lead.
    pub(super) fn pending_membership_index(&self) -> Option<u64> {
        self.leadership()
            .map(|leadership| leadership.pending_membership_index)
    }

    /// Returns the largest number that a quorum has reached, where `value` gives each member's number, such as its
    /// match index. In a joint configuration, a majority of each voter set must have reached the number.
    #[inline(never)]
    fn quorum_value(&self, value: impl Fn(&Member) -> u64) -> u64 {
        let Some(leadership) = self.leadership() else {
            return 0;
        };
        let (mut incoming, mut outgoing) = (VoterValues::default(), VoterValues::default());
        for member in &leadership.members {
            if member.is_incoming_voter {
                incoming.push(value(member));
            }
            if member.is_outgoing_voter {
                outgoing.push(value(member));
            }
        }
        reached_by_both(incoming.as_mut(), outgoing.as_mut())
    }

    /// Returns the payload bytes of this leader's uncommitted entries and deferred proposals.
    pub(super) fn uncommitted_bytes(&self) -> u64 {
        let uncommitted = self
            .leadership()
            .map_or(0, |leadership| leadership.uncommitted_bytes);
        uncommitted + self.deferred_bytes
    }

    /// Returns the number of the last heartbeat round, or zero if this node does not lead.
    pub(super) fn last_round(&self) -> u64 {
        self.leadership()
            .map_or(0, |leadership| leadership.reads.last_round())
    }

    fn leadership(&self) -> Option<&Leadership> {
        match &self.role_state {
            RoleState::Leader(leadership) => Some(leadership),
            _ => None,
        }
    }

    fn leadership_mut(&mut self) -> Option<&mut Leadership> {
        match &mut self.role_state {
            RoleState::Leader(leadership) => Some(leadership),
            _ => None,
        }
    }

    fn member_count(&self) -> usize {
        self.leadership()
            .map_or(0, |leadership| leadership.members.len())
    }

    fn member_mut(&mut self, member_index: usize) -> Option<&mut Member> {
        self.leadership_mut()?.members.get_mut(member_index)
    }

    fn progress_mut(&mut self, id: NodeId) -> Option<&mut Progress> {
        let leadership = self.leadership_mut()?;
        let member_index = leadership.member_index(id)?;
        Some(&mut leadership.members[member_index].progress)
    }

    /// Records that `from` has just replied, and returns its member index and progress. Returns `None` if this node
    /// does not lead or `from` is not a member.
    fn find_and_mark_heard(&mut self, from: NodeId) -> Option<(usize, &mut Progress)> {
        let member_index = self.leadership()?.member_index(from)?;
        Some((member_index, self.mark_heard(member_index)?))
    }

    /// Records that a member has just replied, and returns its progress.
    fn mark_heard(&mut self, member_index: usize) -> Option<&mut Progress> {
        let now = self.now;
        let progress = &mut self.member_mut(member_index)?.progress;
        progress.record_reply(now);
        Some(progress)
    }
}
