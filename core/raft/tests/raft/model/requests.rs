//! Reads and proposals. Each read is served or abandoned exactly once, in the step that decides it.

use std::mem::take;
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, EntryKind, Forwarding, Raft, Read, ReadPolicy};

use super::{Model, add_change};

type Proposal = (EntryKind, Arc<[u8]>);

#[derive(Default)]
pub(super) struct Requests {
    forwarded: Vec<u64>,
    /// A leader's reads from before its first commit, with the nodes that asked.
    postponed: Vec<(NodeId, u64)>,
    /// Its reads that wait for a round of heartbeats.
    waiting: Vec<(NodeId, Read, u64)>,
    confirmed: Vec<Read>,
    /// The proposals that wait for the end of a transfer.
    deferred: Vec<Proposal>,
    /// What the current step must abandon, append, and send as a leader apart from replication.
    abandoned: Vec<u64>,
    pub(super) appended: Vec<Proposal>,
    pub(super) announced: Vec<(NodeId, Body)>,
}

impl Requests {
    pub(super) fn receive_reply(&mut self, id: u64, index: u64) {
        if let Some(at) = self.forwarded.iter().position(|it| *it == id) {
            self.forwarded.remove(at);
            self.confirmed.push(Read { id, index });
        }
    }

    pub(super) fn is_confirming(&self) -> bool {
        !self.postponed.is_empty() || !self.waiting.is_empty()
    }

    pub(super) fn deferred_bytes(&self) -> u64 {
        self.deferred.iter().map(|(_, it)| it.len() as u64).sum()
    }
}

impl Model {
    pub(super) fn read(&mut self, id: u64) {
        let leader = self.leader.unwrap();
        if leader == self.config.id {
            return self.confirm_read(leader, id);
        }
        self.requests.forwarded.push(id);
        self.send(leader, Body::Read { id });
    }

    pub(super) fn confirm_read(&mut self, from: NodeId, id: u64) {
        let index = self.commit_index;
        if index < self.lead().first_index {
            self.note("a read before the first commit");
            self.requests.postponed.push((from, id));
        } else if self.holds_lease() {
            self.note("a read by lease");
            self.answer(from, Read { id, index });
        } else {
            self.start_round();
            let round = self.lead().round;
            self.requests
                .waiting
                .push((from, Read { id, index }, round));
            self.answer_reads();
        }
    }

    pub(super) fn resume_postponed_reads(&mut self) {
        for (from, id) in take(&mut self.requests.postponed) {
            self.confirm_read(from, id);
        }
    }

    pub(super) fn answer_reads(&mut self) {
        for (from, read, round) in take(&mut self.requests.waiting) {
            if round <= self.quorum_value(&|_, peer| peer.acked.0) {
                self.answer(from, read);
            } else {
                self.requests.waiting.push((from, read, round));
            }
        }
    }

    /// Without its leader, no read that is still unconfirmed can be served.
    pub(super) fn lose_leader(&mut self) {
        self.leader = None;
        let requests = &mut self.requests;
        let waiting = requests
            .waiting
            .drain(..)
            .map(|(from, read, _)| (from, read.id));
        let asked = waiting.chain(requests.postponed.drain(..));
        let own = asked.filter(|(from, _)| *from == self.config.id);
        requests.abandoned.extend(own.map(|(_, id)| id));
        requests.abandoned.append(&mut requests.forwarded);
    }

    pub(super) fn propose(&mut self, kind: EntryKind, payload: &Arc<[u8]>) {
        let payload = Arc::clone(payload);
        match &self.lead {
            Some(lead) if lead.transfer.is_some() => self.requests.deferred.push((kind, payload)),
            Some(_) => self.append(kind, &payload),
            None => self.send(self.leader.unwrap(), Body::Propose { kind, payload }),
        }
    }

    pub(super) fn append(&mut self, kind: EntryKind, payload: &Arc<[u8]>) {
        self.requests.appended.push((kind, Arc::clone(payload)));
        self.lead_mut().uncommitted_bytes += payload.len() as u64;
        if kind == EntryKind::Membership {
            let index = self.last_index();
            self.lead_mut().pending_index = index;
            add_change(&mut self.memberships, index, payload);
        }
    }

    pub(super) fn append_deferred(&mut self) {
        for (kind, payload) in take(&mut self.requests.deferred) {
            if kind == EntryKind::Command || self.refuse_change(&payload).is_ok() {
                self.note("a deferred proposal that is appended");
                self.append(kind, &payload);
            }
        }
    }

    pub(super) fn forward_deferred(&mut self, leader: NodeId) {
        for (kind, payload) in take(&mut self.requests.deferred) {
            if self.config.forwarding == Forwarding::ToLeader {
                self.note("a deferred proposal that is forwarded");
                self.send(leader, Body::Propose { kind, payload });
            }
        }
    }

    pub(super) fn check_requests(&mut self, new: &Raft) {
        let (effects, requests) = (new.effects(), &mut self.requests);
        let is_applied = |read: &mut Read| read.index <= self.applied_index;
        let served: Vec<_> = requests.confirmed.extract_if(.., is_applied).collect();
        assert_same(&effects.reads, served);
        assert_same(&effects.abandoned_reads, take(&mut requests.abandoned));
        let announced = effects.send.iter().filter(|it| {
            matches!(
                it.body,
                Body::Heartbeat { .. }
                    | Body::ReadReply { .. }
                    | Body::TimeoutNow
                    | Body::Quiesce { .. }
            )
        });
        let announced: Vec<_> = announced.map(|it| (it.to, it.body.clone())).collect();
        assert_same(&announced, take(&mut requests.announced));
        if !effects.abandoned_reads.is_empty() {
            self.note("an abandoned read");
        }
    }

    fn answer(&mut self, to: NodeId, Read { id, index }: Read) {
        if to == self.config.id {
            self.requests.confirmed.push(Read { id, index });
        } else {
            self.requests
                .announced
                .push((to, Body::ReadReply { id, index }));
        }
    }

    /// A quorum's promise lasts for an election timeout on the fastest clock, measured by the slowest.
    fn holds_lease(&mut self) -> bool {
        let ReadPolicy::Lease { max_drift_ppm } = self.config.reads else {
            return false;
        };
        let drift = u64::from(max_drift_ppm);
        let lease = self.config.election_timeout.0 * (1_000_000 - drift) / (1_000_000 + drift);
        let is_promised = self.now < self.quorum_time(|peer| peer.acked.1) + Micros(lease);
        let has_offered = self.lead().has_offered;
        if is_promised && has_offered && self.lead().transfer.is_none() {
            self.note("a read after a failed transfer");
        }
        is_promised && !has_offered
    }
}

/// Compares two lists in any order.
#[track_caller]
fn assert_same<T: PartialEq + std::fmt::Debug>(found: &[T], mut expected: Vec<T>) {
    for item in found {
        let at = expected.iter().position(|it| it == item);
        assert!(at.is_some(), "{item:?} is not among {expected:?}");
        expected.swap_remove(at.unwrap());
    }
    assert!(expected.is_empty(), "{expected:?} is missing");
}
