//! A leader's members, commits, heartbeats and transfers, and the reasons for which it steps down.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_raft::{
    Body, EntryKind, Membership, MembershipChange, ProgressState, Raft, RemovalPolicy, Role,
    RoleChangeReason, Standing,
};

use super::pipeline::Peer;
use super::{Model, quorum_value};

#[derive(Default)]
pub(super) struct Lead {
    /// The members, including the leader while it is one.
    pub(super) peers: BTreeMap<NodeId, Peer>,
    /// The index of its no-op.
    pub(super) first_index: u64,
    /// The index that must be applied before the next membership change.
    pub(super) pending_index: u64,
    pub(super) uncommitted_bytes: u64,
    pub(super) round: u64,
    /// The target and the deadline.
    pub(super) transfer: Option<(NodeId, Micros)>,
    /// Whether it has told a member to campaign. That message may arrive at any later time.
    pub(super) has_offered: bool,
    heartbeat_at: Micros,
    members_changed_at: Micros,
}

impl Lead {
    pub(super) fn restart_timers(&mut self, now: Micros) {
        self.heartbeat_at = now;
        self.peers.values_mut().for_each(|peer| peer.heard_at = now);
    }
}

impl Model {
    pub(super) fn lead(&self) -> &Lead {
        self.lead.as_ref().unwrap()
    }

    pub(super) fn lead_mut(&mut self) -> &mut Lead {
        self.lead.as_mut().unwrap()
    }

    /// A leader counts by the membership that elected it, until it applies a later one.
    pub(super) fn counted(&self) -> &Membership {
        match &self.lead {
            Some(lead) => self.membership_at(self.applied_index.max(lead.first_index)),
            None => self.newest(),
        }
    }

    pub(super) fn last_index(&self) -> u64 {
        self.old.last_index() + self.requests.appended.len() as u64
    }

    pub(super) fn start_leading(&mut self) {
        let first_index = self.last_index() + 1;
        self.lead = Some(Lead {
            first_index,
            pending_index: first_index,
            heartbeat_at: self.now + self.config.heartbeat_interval,
            ..Lead::default()
        });
        self.list_members(first_index, false);
        self.append(EntryKind::NoOp, &[].into());
        self.append_deferred();
    }

    pub(super) fn tick_as_leader(&mut self, new: &Raft) {
        let now = self.now;
        if self
            .lead()
            .transfer
            .is_some_and(|(_, deadline)| deadline <= now)
        {
            self.note("a transfer that times out");
            self.end_transfer();
        }
        // Just after a membership change, the leader may still go by its contact with the old quorum.
        let (earliest, latest) = self.quorum_deadlines();
        if now >= latest || (now >= earliest && new.role() != Role::Leader) {
            self.note("a leader without a quorum");
            return self.step_down(RoleChangeReason::QuorumLost);
        }
        if self.lead().heartbeat_at <= now {
            self.lead_mut().heartbeat_at = now + self.config.heartbeat_interval;
            self.start_round();
        }
        assert!(new.next_deadline() > Some(now));
    }

    pub(super) fn check_leader_deadline(&self, new: &Raft) {
        let lead = self.lead();
        let transfer_ends = lead.transfer.map_or(Micros::MAX, |(_, deadline)| deadline);
        let latest = lead.heartbeat_at.min(transfer_ends);
        match new.next_deadline() {
            None => assert!(self.is_quiesced),
            Some(deadline) => {
                assert!(!self.is_quiesced && deadline <= latest.min(self.quorum_deadlines().1));
                assert!(self.config.check_quorum || deadline == latest);
            }
        }
    }

    pub(super) fn start_round(&mut self) {
        let (own, sent_at, commit_index) = (self.config.id, self.now, self.commit_index);
        let lead = self.lead.as_mut().unwrap();
        lead.round += 1;
        for (id, peer) in &mut lead.peers {
            let heartbeat = Body::Heartbeat {
                commit_index: commit_index.min(peer.match_index),
                round: lead.round,
                sent_at,
            };
            if *id == own {
                peer.acked = (lead.round, sent_at);
            } else {
                self.requests.announced.push((*id, heartbeat));
            }
        }
    }

    pub(super) fn quiesce(&mut self) {
        let commit_index = self.commit_index;
        let peers = self.lead.as_ref().unwrap().peers.keys();
        let others = peers.filter(|id| **id != self.config.id);
        let messages = others.map(|id| (*id, Body::Quiesce { commit_index }));
        self.requests.announced.extend(messages);
        self.is_quiesced = true;
    }

    pub(super) fn advance_commit(&mut self) {
        let lead = self.lead.as_mut().unwrap();
        if let Some(own) = lead.peers.get_mut(&self.config.id) {
            own.match_index = self.writes.stable_index;
        }
        let index = self.quorum_value(&|_, peer| peer.match_index);
        if index > self.commit_index && index >= self.lead().first_index {
            let entries = self.old.log().range(self.commit_index + 1..index + 1);
            let bytes = entries.map(|(_, entry)| entry.payload_bytes()).sum();
            let lead = self.lead_mut();
            lead.uncommitted_bytes = lead.uncommitted_bytes.saturating_sub(bytes);
            self.commit_index = index;
            self.resume_postponed_reads();
        }
    }

    pub(super) fn applied(&mut self, index: u64) {
        let newly_applied = self.applied_index + 1..=index;
        self.applied_index = index;
        if self.role != Role::Leader {
            return;
        }
        if (self.memberships.iter()).any(|(since, _)| newly_applied.contains(since)) {
            self.list_members(self.last_index(), true);
            let target = self.lead().transfer.map(|(to, _)| to);
            if target.is_some_and(|to| self.counted().standing(to) != Standing::Voter) {
                self.end_transfer();
            }
            self.advance_commit();
            self.answer_reads();
            self.leave_if_replaceable();
        }
        let group = self.membership_at(index);
        let is_free = self
            .lead
            .as_ref()
            .is_some_and(|it| it.pending_index <= index);
        if is_free && group.is_joint() && group.auto_leave() {
            self.note("a joint configuration that ends by itself");
            self.append(EntryKind::Membership, &MembershipChange::leave().encode());
        }
    }

    pub(super) fn transfer(&mut self, to: NodeId) {
        let deadline = self.now + self.config.election_timeout;
        let Some(lead) = &mut self.lead else {
            return self.send(self.leader.unwrap(), Body::TransferLeadership { to });
        };
        if to == self.config.id {
            self.end_transfer();
        } else if lead.transfer.is_none_or(|(target, _)| target != to) {
            lead.transfer = Some((to, deadline));
            if !self.offer_lead(to) {
                let peer = self.peer_mut(to);
                peer.is_prompted = peer.state != ProgressState::Snapshot;
            }
        }
    }

    /// Tells the target of a transfer to campaign, if it has the whole log.
    pub(super) fn offer_lead(&mut self, to: NodeId) -> bool {
        let is_target = self.lead().transfer.is_some_and(|(target, _)| target == to);
        let is_ready = is_target && self.lead().peers[&to].match_index == self.last_index();
        if is_ready {
            self.lead_mut().has_offered = true;
            self.requests.announced.push((to, Body::TimeoutNow));
        }
        is_ready
    }

    pub(super) fn is_leaving(&self) -> bool {
        self.config.removal == RemovalPolicy::StepDown
            && self.counted().standing(self.config.id) != Standing::Voter
    }

    /// A removed leader stays until a full voter has its whole log.
    pub(super) fn leave_if_replaceable(&mut self) {
        let can_take_over = |(id, peer): (&NodeId, &Peer)| {
            peer.match_index == self.last_index()
                && self.counted().is_voter(*id)
                && !self.is_witness(*id)
        };
        if self.is_leaving()
            && self.is_newest_committed()
            && self.lead().peers.iter().any(can_take_over)
        {
            self.note("a leader that has removed itself");
            self.step_down(RoleChangeReason::Removed);
        }
    }

    pub(super) fn is_witness(&self, id: NodeId) -> bool {
        let groups = [self.counted(), self.membership_at(self.applied_index)];
        groups.iter().any(|it| it.standing(id) == Standing::Witness)
    }

    pub(super) fn quorum_value(&self, value: &dyn Fn(NodeId, &Peer) -> u64) -> u64 {
        quorum_value(self.counted(), &|id| value(id, &self.lead().peers[&id]))
    }

    /// Returns the latest time that a quorum has reached. The leader itself has reached the present.
    pub(super) fn quorum_time(&self, time: fn(&Peer) -> Micros) -> Micros {
        let of = |id, peer: &Peer| {
            if id == self.config.id {
                self.now
            } else {
                time(peer)
            }
        };
        Micros(self.quorum_value(&|id, peer| of(id, peer).0))
    }

    /// Returns from when the leader may step down for lack of contact, and from when it must.
    fn quorum_deadlines(&self) -> (Micros, Micros) {
        if !self.config.check_quorum {
            return (Micros::MAX, Micros::MAX);
        }
        let (heard_at, timeout) = (
            self.quorum_time(|it| it.heard_at),
            self.config.election_timeout,
        );
        (
            heard_at + timeout,
            heard_at.max(self.lead().members_changed_at) + timeout,
        )
    }

    fn end_transfer(&mut self) {
        self.lead_mut().transfer = None;
        self.append_deferred();
    }

    /// A new member is first sent the entry at `next_index`.
    fn list_members(&mut self, next_index: u64, is_active: bool) {
        let (now, own) = (self.now, self.config.id);
        let mut members = self.counted().members();
        members.extend(self.membership_at(self.applied_index).members());
        let lead = self.lead_mut();
        lead.members_changed_at = now;
        lead.peers.retain(|id, _| members.contains(id));
        for id in members {
            let peer = Peer::new(now, next_index, is_active || id == own);
            lead.peers.entry(id).or_insert(peer);
        }
        self.advance_commit();
    }
}
