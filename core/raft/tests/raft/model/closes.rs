//! Early elections after a connection has closed.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Message, Role, RoleChangeReason, Standing};

use super::{Model, is_quorum};

#[derive(Default)]
pub(super) struct Closes {
    /// The last close of each voter.
    voters: BTreeMap<NodeId, Micros>,
    /// The last ignored request of each voter, in the order of their arrival.
    requests: Vec<(Message, Micros)>,
    /// The term and the time of the leader's last close.
    leader: Option<(u64, Micros)>,
    /// Each early election adds an election timeout to this time.
    paid_until: Micros,
}

impl Model {
    pub(super) fn disconnected(&mut self, peer: NodeId) {
        let is_leader = self.role == Role::Follower && self.leader == Some(peer);
        if is_leader {
            self.wake();
        }
        if !self.elects_early() {
            return;
        }
        self.closes.voters.remove(&peer);
        if self.counted().is_voter(peer) {
            self.closes.voters.insert(peer, self.now);
        }
        let has_quorum = is_quorum(self.counted(), &|voter| !self.has_just_closed(voter));
        let campaign = self.elections.campaign.as_ref();
        match (
            campaign.is_some_and(|it| it.early_until.is_some()),
            has_quorum,
        ) {
            (true, true) => self.count_votes(),
            (true, false) => {
                self.note("an early election that loses its quorum");
                self.step_down(RoleChangeReason::QuorumDisconnected);
            }
            (false, true) if is_leader && self.may_react() => self.elect_early(),
            (false, _) => {}
        }
    }

    pub(super) fn keep_request(&mut self, request: &Message) {
        if self.elects_early() && self.counted().is_voter(request.from) {
            let requests = &mut self.closes.requests;
            requests.retain(|(kept, _)| kept.from != request.from);
            requests.push((request.clone(), self.now));
        }
    }

    pub(super) fn awaits_rival(&self) -> bool {
        let (campaign, group) = (self.elections.campaign.as_ref().unwrap(), self.newest());
        let mut rivals = group.voters();
        rivals.retain(|it| *it > self.config.id && group.standing(*it) == Standing::Voter);
        rivals.retain(|it| !campaign.answers.contains_key(it) && !self.has_just_closed(*it));
        campaign.early_until.is_some() && !rivals.is_empty()
    }

    /// A leader that closes twice in a term is alive. Across terms, a node reacts to a burst of three closes.
    fn may_react(&mut self) -> bool {
        let (now, timeout) = (self.now, self.config.election_timeout);
        let last = self.closes.leader.replace((self.term, now));
        if last.is_some_and(|(term, at)| term == self.term && now < at + timeout.times(10)) {
            self.note("a leader whose connection flaps");
            return false;
        }
        let paid_until = self.closes.paid_until.max(now) + timeout;
        let is_within_burst = paid_until <= now + timeout.times(3);
        if is_within_burst {
            self.closes.paid_until = paid_until;
        }
        is_within_burst
    }

    fn elect_early(&mut self) {
        self.lose_leader();
        let mut requests = std::mem::take(&mut self.closes.requests);
        requests.retain(|(_, at)| self.is_recent(*at));
        let has_candidate = requests
            .iter()
            .any(|(it, _)| matches!(it.body, Body::Vote { .. }) && it.term > self.term);
        if self.is_electable() && !has_candidate {
            self.campaign(RoleChangeReason::LeaderDisconnected);
        }
        for (request, _) in requests {
            self.note("a request that is answered after a close");
            self.receive(&request);
        }
    }

    fn elects_early(&self) -> bool {
        self.config.pre_vote && self.config.check_quorum && !self.uses_leases()
    }

    fn has_just_closed(&self, voter: NodeId) -> bool {
        let closed_at = self.closes.voters.get(&voter);
        closed_at.is_some_and(|at| self.is_recent(*at))
    }

    fn is_recent(&self, at: Micros) -> bool {
        self.now < at + self.config.heartbeat_interval
    }
}
