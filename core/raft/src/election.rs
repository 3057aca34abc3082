//! Elections: timers, pre-votes, votes.
//!
//! A node that lost its network and calls elections on its own comes back with a high term and
//! deposes a healthy leader. So it first asks whether it *would* win ([`Body::PreVote`]), which
//! changes no term and no vote. With check-quorum, a node does not even answer a request for a vote
//! while it hears a leader: a leader that no quorum hears steps down by itself, so waiting for it
//! never blocks a majority that can talk.
//!
//! A pre-vote granted does not restart the timer of the granter: otherwise a node that can
//! never win could keep those that could from trying.
//!
//! A node may stand if it is a full voter by the newest membership in its log and has no snapshot half
//! installed. So may a voter that the newest change removes, as long as that is not known to be committed:
//! it may be the only one that has the change (dissertation, section 4.2.2); its own vote does not count.
//! Every node votes that is asked. It cannot know whether it was made a voter by entries that it does not have
//! yet; the candidate knows whose votes count.

use super::Raft;
use super::config::ReadPolicy;
use super::effects::{Role, RoleChangeReason};
use super::error::StepError;
use super::membership::Standing;
use super::message::{Body, Cause, Message, Verdict};
use super::quorum::Tally;
use super::role::{RoleState, Votes};
use super::rules::Rule;
use crate::{Micros, NodeId, Random};

/// How long a node waits for a leader before it tries to become one.
#[derive(Clone, Copy, Debug)]
pub(super) struct ElectionTimer {
    /// When the wait began.
    pub(super) started: Micros,
    /// How long it lasts, drawn anew for every election.
    pub(super) timeout: Micros,
}

impl ElectionTimer {
    /// A new wait, of a length drawn from `election_timeout..2 * election_timeout`.
    pub(super) fn drawn(now: Micros, election_timeout: Micros, random: &mut Random) -> Self {
        let timeout = election_timeout + Micros(random.below(election_timeout.0));
        Self {
            started: now,
            timeout,
        }
    }

    /// When the wait ends.
    pub(super) fn deadline(&self) -> Micros {
        self.started + self.timeout
    }
}

impl Raft {
    /// Whether this node could lead.
    pub(super) fn is_electable(&self) -> bool {
        let may_campaign = if self.enforces(Rule::CampaignAfterChange) {
            self.newest_standing == Standing::Voter || self.is_needed_for_change()
        } else {
            let is_behind = self.memberships.has_unapplied_change(self.commit_index);
            self.standing == Standing::Voter && !is_behind
        };
        may_campaign && !self.storage.is_installing()
    }

    /// Whether this node is a full voter, and a change that may still have to be committed makes it another
    /// member or none.
    fn is_needed_for_change(&self) -> bool {
        let (since, _) = self.memberships.newest();
        let committed = || self.memberships.as_of(self.commit_index);
        since > self.commit_index && committed().standing(self.config.id) == Standing::Voter
    }

    /// Whether this node may call an election now, when it was asked to.
    pub(super) fn validate_campaign(&self, now: Micros) -> Result<(), StepError> {
        if self.role() == Role::Leader {
            return Ok(());
        }
        if !self.is_electable() {
            return Err(StepError::NotElectable);
        }
        self.validate_lease_expired(now)
    }

    /// With leases, whether this node has not promised to wait for its leader.
    pub(super) fn validate_lease_expired(&self, now: Micros) -> Result<(), StepError> {
        if let ReadPolicy::Lease { .. } = self.config.reads
            && let Some(until) = self.hears_leader_until(now)
        {
            return Err(StepError::LeaseHeld { until });
        }
        Ok(())
    }

    /// Calls an election, or asks all members whether one would succeed.
    pub(super) fn campaign(&mut self, reason: RoleChangeReason) {
        if self.role() == Role::Leader {
            return;
        }
        if !self.config.pre_vote {
            self.become_candidate(Cause::Election, reason);
            return;
        }
        let mut votes = Votes::default();
        votes.record(self.config.id, Verdict::Granted);
        self.unfollow();
        self.change_role(RoleState::PreCandidate(votes), reason);
        self.election_timer = self.draw_election_timer();
        let (last_index, last_term) = (self.log.last_index(), self.log.last_term());
        self.ask_voters(&Body::PreVote {
            last_index,
            last_term,
        });
        self.conclude_election();
    }

    /// Stands for election because the leader wants it, without asking whether it would succeed:
    /// the others still hear the leader.
    pub(super) fn receive_timeout_now(&mut self) {
        if !self.is_electable() || self.role() != Role::Follower {
            return;
        }
        if self.enforces(Rule::TransferSkipsPreVote) {
            self.become_candidate(Cause::Transfer, RoleChangeReason::LeadershipOffered);
        } else {
            self.campaign(RoleChangeReason::LeadershipOffered);
        }
    }

    /// Stands for election in the next term. The own vote counts once it is durable, and the
    /// requests leave then, too: a candidate that forgot its term in a crash could stand in it
    /// again, with a shorter log, and count the votes it got for the longer one.
    fn become_candidate(&mut self, cause: Cause, reason: RoleChangeReason) {
        self.enter_term(self.term + 1);
        self.vote = Some(self.config.id);
        self.storage.ballot_changed();
        self.change_role(RoleState::Candidate(Votes::default()), reason);
        self.election_timer = self.draw_election_timer();
        let (last_index, last_term) = (self.log.last_index(), self.log.last_term());
        self.ask_voters(&Body::Vote {
            last_index,
            last_term,
            cause,
        });
        if !self.enforces(Rule::VoteIsDurable) {
            self.count_own_vote();
        }
    }

    /// A candidate counts its own vote if that has become durable.
    pub(super) fn count_own_vote(&mut self) {
        let counts = self.may_count_own_vote();
        if let RoleState::Candidate(votes) = &mut self.role_state
            && counts
        {
            votes.record(self.config.id, Verdict::Granted);
            self.conclude_election();
        }
    }

    /// Acts on the answers so far.
    fn conclude_election(&mut self) {
        let (RoleState::PreCandidate(votes) | RoleState::Candidate(votes)) = &self.role_state
        else {
            return;
        };
        match (votes.tally(self.counted_membership()), self.role()) {
            (Tally::Open, _) => {}
            (Tally::Won, Role::PreCandidate) => {
                self.become_candidate(Cause::Election, RoleChangeReason::PreVoteWon);
            }
            (Tally::Won, _) => self.become_leader(),
            (Tally::Lost, _) => self.step_down(RoleChangeReason::ElectionLost),
        }
    }

    /// Answers a vote or pre-vote request with the verdict of [`Raft::vote_decision`].
    pub(super) fn answer_candidate(&mut self, request: &Message, verdict: Verdict) {
        let reply = if let Body::PreVote { .. } = request.body {
            Body::PreVoteReply {
                verdict,
                proposed_term: request.term + 1,
            }
        } else {
            if verdict == Verdict::Granted {
                self.vote = Some(request.from);
                self.storage.ballot_changed();
                self.election_timer.started = self.now;
            }
            Body::VoteReply { verdict }
        };
        self.send_when_durable(request.from, reply);
    }

    /// A node answers a pre-vote. A refusal may come from a lower term.
    pub(super) fn receive_pre_vote_reply(
        &mut self,
        from: NodeId,
        verdict: Verdict,
        proposed_term: u64,
    ) {
        if let RoleState::PreCandidate(votes) = &mut self.role_state
            && proposed_term == self.term + 1
        {
            votes.record(from, verdict);
            self.conclude_election();
        }
    }

    /// A node answers a request for a vote of the current term.
    pub(super) fn receive_vote_reply(&mut self, from: NodeId, verdict: Verdict) {
        if let RoleState::Candidate(votes) = &mut self.role_state {
            votes.record(from, verdict);
            self.conclude_election();
        }
    }

    /// Until when this node takes its leader to be there, if it was heard within the election
    /// timeout. A leader hears itself.
    pub(super) fn hears_leader_until(&self, now: Micros) -> Option<Micros> {
        let leader = self.leader?;
        let since = if leader == self.config.id {
            now
        } else {
            self.election_timer.started
        };
        let until = since + self.config.election_timeout;
        (now < until).then_some(until)
    }

    /// Moves to a higher term, in which this node has not voted and knows no leader.
    pub(super) fn enter_term(&mut self, term: u64) {
        debug_assert!(term > self.term, "terms only rise");
        self.term = term;
        self.vote = None;
        self.storage.ballot_changed();
        self.unfollow();
        self.term_leader = None;
        self.storage.drop_held();
    }

    /// Becomes a follower without a leader in the current term. The vote stays: a node that forgot it
    /// could vote twice in one term.
    pub(super) fn step_down(&mut self, reason: RoleChangeReason) {
        if !self.enforces(Rule::VoteOutlivesRole) && self.role() != Role::Follower {
            self.vote = None;
            self.storage.ballot_changed();
            self.term_leader = None;
        }
        self.unfollow();
        if self.role() != Role::Follower {
            self.change_role(RoleState::Follower, reason);
            self.election_timer = self.draw_election_timer();
        }
    }

    /// Follows `leader`, who has just spoken in the current term.
    #[inline(always)]
    pub(super) fn follow(&mut self, leader: NodeId) {
        if self.leader != Some(leader) || self.role() != Role::Follower {
            self.follow_new_leader(leader);
        }
        self.election_timer.started = self.now;
    }

    #[inline(never)]
    fn follow_new_leader(&mut self, leader: NodeId) {
        if self.role() != Role::Follower {
            self.step_down(RoleChangeReason::LeaderHeard);
        }
        if self.leader != Some(leader) {
            self.leader = Some(leader);
            self.term_leader = Some(leader);
            self.forward_deferred_proposals();
        }
    }

    /// The host knows that the leader is gone.
    pub(super) fn forget_leader(&mut self) {
        if self.role() == Role::Follower {
            self.unfollow();
        }
    }

    /// Follows no leader, and gives up what was asked of whom it followed.
    fn unfollow(&mut self) {
        self.abandon_waiting_reads();
        if self.leader.take().is_some() {
            self.abandon_reads();
        }
    }

    pub(super) fn draw_election_timer(&mut self) -> ElectionTimer {
        ElectionTimer::drawn(self.now, self.config.election_timeout, &mut self.random)
    }

    /// Asks every voter but this node.
    fn ask_voters(&mut self, body: &Body) {
        for voter in self.counted_membership().voters() {
            if voter != self.config.id {
                self.send_when_durable(voter, body.clone());
            }
        }
    }
}
