//! Flow control: what a leader may send to each member, and what it must not leave unsent.

use quorate_base::{Micros, NodeId};
use quorate_raft::ProgressState::{Probe, Replicate, Snapshot};
use quorate_raft::{
    Body, Config, Entries, Membership, Progress, ProgressState, Raft, SnapshotOutcome, Standing,
};

use super::Model;

#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
#[derive(Debug)]
pub(super) struct Peer {
    pub(super) state: ProgressState,
    pub(super) match_index: u64,
    next_index: u64,
    /// The last index and the size of each append without a reply.
    in_flight: Vec<(u64, u64)>,
    snapshot_index: u64,
    awaits_reply: bool,
    told_commit: u64,
    pub(super) heard_at: Micros,
    pub(super) is_active: bool,
    /// The newest heartbeat that it has answered: its round, and when it was sent.
    pub(super) acked: (u64, Micros),
    /// Whether the current input calls for one append, even an empty one.
    pub(super) is_prompted: bool,
    /// Whether the current input shows that it does not know the membership.
    is_joining: bool,
}

impl Peer {
    pub(super) fn new(now: Micros, next_index: u64, is_active: bool) -> Self {
        Self {
            state: Probe,
            match_index: 0,
            next_index,
            in_flight: Vec::new(),
            snapshot_index: 0,
            awaits_reply: false,
            told_commit: 0,
            heard_at: now,
            is_active,
            acked: (0, Micros::ZERO),
            is_prompted: false,
            is_joining: false,
        }
    }

    /// Whatever was in flight may be lost, including the commit index that it carried.
    fn restart(&mut self, state: ProgressState, next_index: u64) {
        (self.state, self.next_index) = (state, next_index.max(self.match_index + 1));
        (self.snapshot_index, self.awaits_reply) = (0, false);
        self.in_flight.clear();
        self.told_commit = self.told_commit.min(self.match_index);
    }

    fn bytes_in_flight(&self) -> u64 {
        self.in_flight.iter().map(|(_, bytes)| bytes).sum()
    }

    fn has_room(&self, config: &Config) -> bool {
        self.state != Snapshot
            && self.in_flight.len() < config.max_inflight_appends
            && self.bytes_in_flight() < config.max_inflight_bytes
    }

    fn is_ready(&self, config: &Config) -> bool {
        self.has_room(config) && !self.awaits_reply
    }

    /// `ends` holds the last index that must be sent if there is room, and the last one that may be.
    fn sent(&mut self, entries: &Entries, commit_index: u64, ends: (u64, u64), config: &Config) {
        let (count, bytes) = (entries.len(), entries.payload_bytes());
        let last_index = self.next_index - 1 + count as u64;
        let is_prompted = std::mem::take(&mut self.is_prompted);
        assert!(!self.is_joining, "{self:?} needs a snapshot");
        assert!(
            is_prompted || (count > 0 && self.is_ready(config)),
            "{self:?}"
        );
        if count == 0 {
            assert!(
                !self.has_room(config) || self.next_index > ends.0,
                "{self:?}"
            );
        } else {
            assert!(self.has_room(config) && last_index <= ends.1, "{self:?}");
            assert!(count <= config.max_append_entries);
            assert!(count == 1 || bytes <= config.max_append_bytes);
        }
        self.told_commit = self.told_commit.max(commit_index.min(last_index));
        self.awaits_reply = self.state == Probe;
        if self.state == Replicate && count > 0 {
            self.in_flight.push((last_index, bytes));
            self.next_index = last_index + 1;
        }
    }

    fn check(&self, it: &Progress) {
        assert_eq!(
            (it.state, it.match_index, it.next_index, it.pending_snapshot),
            (
                self.state,
                self.match_index,
                self.next_index,
                self.snapshot_index
            )
        );
        assert_eq!(
            (
                it.inflight.appends(),
                it.inflight.bytes(),
                it.probe_sent,
                it.commit_sent
            ),
            (
                self.in_flight.len(),
                self.bytes_in_flight(),
                self.awaits_reply,
                self.told_commit
            )
        );
        assert_eq!(
            (
                it.last_heard,
                it.is_active,
                (it.acked_round, it.acked_sent_at)
            ),
            (self.heard_at, self.is_active, self.acked)
        );
    }
}

impl Model {
    pub(super) fn peer_mut(&mut self, id: NodeId) -> &mut Peer {
        self.lead_mut().peers.get_mut(&id).unwrap()
    }

    pub(super) fn receive_reply(&mut self, from: NodeId, reply: &Body) {
        match *reply {
            Body::AppendAccepted { match_index } => self.accepted(from, match_index),
            Body::AppendRejected {
                rejected_index,
                hint_index,
                hint_term,
            } => self.rejected(from, rejected_index, (hint_index, hint_term)),
            Body::HeartbeatReply { round, sent_at } => {
                let (start, end) = (self.old.log().boundary().index, self.last_index());
                let peer = self.hear(from);
                (peer.acked, peer.awaits_reply) = (peer.acked.max((round, sent_at)), false);
                if peer.state == Snapshot && peer.snapshot_index < start {
                    peer.restart(Probe, 0);
                }
                peer.is_prompted = peer.match_index < end || peer.state == Probe;
                self.answer_reads();
            }
            _ => {}
        }
    }

    pub(super) fn snapshot_sent(&mut self, to: NodeId, outcome: SnapshotOutcome) {
        let peer = self.lead.as_mut().and_then(|it| it.peers.get_mut(&to));
        if let Some(peer) = peer.filter(|it| it.state == Snapshot) {
            let has_arrived = outcome == SnapshotOutcome::Arrived;
            peer.restart(
                Probe,
                if has_arrived {
                    peer.snapshot_index + 1
                } else {
                    0
                },
            );
            peer.awaits_reply = true;
        }
    }

    pub(super) fn unreachable(&mut self, id: NodeId) {
        let peer = self.lead.as_mut().and_then(|it| it.peers.get_mut(&id));
        if let Some(peer) = peer.filter(|it| it.state == Replicate) {
            peer.restart(Probe, 0);
        }
    }

    pub(super) fn check_pipelines(&mut self, new: &Raft) {
        let Some(lead) = &self.lead else { return };
        for id in lead.peers.keys().copied().collect::<Vec<_>>() {
            if id == self.config.id {
                assert_eq!(new.progress(id).unwrap().match_index, new.stable_index());
                continue;
            }
            let ends = self.ends(id, new);
            for message in new.effects().send.iter().filter(|it| it.to == id) {
                self.check_sent(id, &message.body, ends, new);
            }
            let has_appended = new.last_index() > self.old.last_index();
            let (commit_index, peer) = (self.commit_index, self.peer_mut(id));
            peer.check(new.progress(id).unwrap());
            assert!(
                !std::mem::take(&mut peer.is_prompted) || !peer.is_active,
                "{id} was left out"
            );
            if peer.state == Replicate || has_appended {
                assert!(
                    !peer.is_ready(new.config()) || peer.next_index > ends.0,
                    "{id}: {peer:?}"
                );
            }
            if peer.state == Replicate {
                assert!(
                    peer.told_commit >= commit_index.min(peer.match_index),
                    "{id}: {peer:?}"
                );
                if !peer.has_room(new.config()) {
                    self.note("a full pipeline");
                }
            }
        }
    }

    fn check_sent(&mut self, to: NodeId, body: &Body, ends: (u64, u64), new: &Raft) {
        let old_commit_index = self.old.commit_index();
        let peer = self.peer_mut(to);
        match body {
            Body::Append {
                previous_index,
                entries,
                commit_index,
                ..
            } => {
                assert_eq!(previous_index + 1, peer.next_index);
                assert!(*commit_index >= old_commit_index);
                peer.sent(entries, *commit_index, ends, new.config());
            }
            Body::Commit { commit_index } => {
                assert!(peer.state == Replicate && *commit_index > peer.told_commit);
                peer.told_commit = *commit_index;
            }
            Body::Snapshot { snapshot, .. } => {
                let is_joining = std::mem::take(&mut peer.is_joining);
                assert!(is_joining || peer.next_index < new.log().first_index());
                assert!(std::mem::take(&mut peer.is_prompted) || peer.is_ready(new.config()));
                assert!(peer.is_active && snapshot == new.snapshot());
                let index = snapshot.position.index;
                (peer.state, peer.snapshot_index, peer.next_index) = (Snapshot, index, index + 1);
                peer.awaits_reply = false;
                peer.in_flight.clear();
            }
            _ => {}
        }
    }

    /// Returns the last index that a member must be sent, and the last one that it may be sent.
    ///
    /// A witness never leads. So it gets only what is durable on a node that can, or it could block every election.
    fn ends(&self, id: NodeId, new: &Raft) -> (u64, u64) {
        if !self.is_witness(id) {
            return (new.last_index(), new.last_index());
        }
        let stays = |group: &Membership| group.standing(self.config.id) == Standing::Voter;
        let end = |group: &Membership| {
            let peers = self.lead().peers.iter();
            let voters = peers.filter(|(id, _)| group.standing(**id) == Standing::Voter);
            let stored = voters.map(|(_, peer)| peer.match_index).max().unwrap_or(0);
            new.stable_index()
                .min(if stays(group) { u64::MAX } else { stored })
        };
        let (before, after) = (self.membership_at(self.old.last_index()), self.newest());
        let is_member = self.lead().peers.contains_key(&self.config.id);
        let least = if is_member {
            end(before).min(end(after))
        } else {
            0
        };
        (least, end(before).max(end(after)))
    }

    fn hear(&mut self, id: NodeId) -> &mut Peer {
        let now = self.now;
        let peer = self.peer_mut(id);
        (peer.heard_at, peer.is_active) = (now, true);
        peer
    }

    fn accepted(&mut self, from: NodeId, index: u64) {
        let start = self.old.log().boundary().index;
        let peer = self.hear(from);
        if index < peer.match_index || (index == peer.match_index && peer.state == Replicate) {
            return;
        }
        (peer.match_index, peer.next_index) = (index, peer.next_index.max(index + 1));
        match peer.state {
            Replicate => peer.in_flight.retain(|(last_index, _)| *last_index > index),
            Snapshot if index < start && index < peer.snapshot_index => {}
            Snapshot if index < start => {
                peer.restart(Probe, 0);
                self.note("a snapshot that is outdated when it arrives");
            }
            Probe | Snapshot => peer.restart(Replicate, 0),
        }
        self.advance_commit();
        self.offer_lead(from);
        if self.newest().standing(self.config.id) != Standing::Voter {
            self.leave_if_replaceable();
        }
    }

    fn rejected(&mut self, from: NodeId, index: u64, (hint_index, hint_term): (u64, u64)) {
        let log = self.old.log();
        let start = log.boundary().index;
        let common = (start..=hint_index).rfind(|it| log.term_at(*it) <= Some(hint_term));
        let common = common.unwrap_or(start.min(hint_index));
        let peer = self.hear(from);
        match peer.state {
            Replicate if index > peer.match_index => peer.restart(Probe, 0),
            Probe if index + 1 == peer.next_index => {
                peer.restart(Probe, index.min(common + 1));
                peer.is_joining = index == 0;
            }
            _ => return self.note("a stale rejection"),
        }
        peer.is_prompted = true;
    }
}
