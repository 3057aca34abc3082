//! Elections: pre-votes, votes, and the transitions between terms and roles.
//!
//! **Pre-vote.** A partitioned node that keeps starting elections would return with a high term and depose a healthy
//! leader. So a node first asks whether it *would* win ([`Body::PreVote`]), which changes no term and no vote. Granting
//! a pre-vote does not reset the election timer. Otherwise a node that can never win could keep resetting the others'
//! timers, and they would never campaign. If two pre-votes cross, one node [yields](super::yielding).
//!
//! **Check-quorum.** A node ignores vote requests while it hears from a leader. This rule cannot block elections for
//! long, because a leader that loses contact with its quorum steps down.
//!
//! **Candidates.** A node may campaign if it is a *full voter* in the newest membership in its log. A full voter is any
//! voter except a witness, which has no state machine. A node never campaigns while it installs a snapshot.
//!
//! A full voter that the newest change removes may still campaign until it knows that the change is committed. It may
//! be the only node that has the change, so the group may need it as the leader (dissertation, section 4.2.2). Such a
//! candidate does not count its own vote.
//!
//! **Voters.** A node answers vote requests even if its own log does not list it as a voter, because an entry that it
//! has not received yet may have made it one. The candidate decides whose votes count.

use super::Raft;
use super::bugs::Bug;
use super::effects::{Role, RoleChangeReason};
use super::error::StepError;
use super::membership::Standing;
use super::message::{Body, Cause, Message, Verdict};
use super::quorum::Tally;
use super::role::RoleState;
use super::yielding::Rank;
use crate::{Micros, NodeId};

impl Raft {
    /// Returns whether this node may campaign. The module documentation gives the rules.
    pub(super) fn is_electable(&self) -> bool {
        let may_campaign = if self.injects(Bug::CampaignsWithAppliedMembership) {
            let is_behind = self.memberships.has_unapplied_change(self.commit_index);
            self.standing == Standing::Voter && !is_behind
        } else {
            // `newest_standing` is this node's status in the newest membership in its log.
            self.newest_standing == Standing::Voter || self.may_be_needed_to_commit_change()
        };
        may_campaign && !self.storage.is_installing()
    }

    /// Returns whether this node is a full voter in the committed membership, and its log has an uncommitted change.
    /// The group may need this node as its leader to commit that change, even if the change removes or demotes this
    /// node.
    fn may_be_needed_to_commit_change(&self) -> bool {
        let (newest_index, _) = self.memberships.newest();
        let committed = || self.memberships.as_of(self.commit_index);
        newest_index > self.commit_index && committed().standing(self.config.id) == Standing::Voter
    }

    /// Checks that this node may start an election at the application's request.
    pub(super) fn validate_campaign(&self, now: Micros) -> Result<(), StepError> {
        if self.role() == Role::Leader {
            return Ok(());
        }
        if !self.is_electable() {
            return Err(StepError::NotElectable);
        }
        self.validate_lease_expired(now)
    }

    /// Starts an election, beginning with the pre-vote if that is enabled.
    pub(super) fn campaign(&mut self, reason: RoleChangeReason) {
        if self.role() == Role::Leader {
            return;
        }
        if !self.config.pre_vote {
            self.become_candidate(Cause::Election, reason);
            return;
        }
        let mut campaign = self.new_campaign(Body::PreVote {
            last_index: self.log.last_index(),
            last_term: self.log.last_term(),
        });
        campaign.votes.record(self.config.id, Verdict::Granted);
        if reason == RoleChangeReason::LeaderDisconnected {
            // The wait must end well before the nodes that have yielded to this one campaign again.
            let latest = self.now + Micros(self.config.election_timeout.0 / 3);
            campaign.early_until = Some(campaign.repeat_at.min(latest));
        }
        self.clear_leader();
        self.change_role(RoleState::PreCandidate(campaign), reason);
        self.election_timer = self.new_election_timer();
        self.ask_voters();
        self.conclude_election();
    }

    /// Starts an election because the leader is transferring leadership to this node.
    ///
    /// The node skips the pre-vote, which would fail because the other nodes still hear from the leader.
    pub(super) fn receive_timeout_now(&mut self) {
        if !self.is_electable() || self.role() != Role::Follower {
            return;
        }
        if self.injects(Bug::TransferUsesPreVote) {
            self.campaign(RoleChangeReason::LeadershipOffered);
        } else {
            self.become_candidate(Cause::Transfer, RoleChangeReason::LeadershipOffered);
        }
    }

    /// Starts an election in the next term.
    ///
    /// The candidate sends its requests and counts its own vote only once the new term and vote are durable. Otherwise
    /// a crash could erase the new term and the end of the log. The node could then campaign in the same term again,
    /// and win with delayed votes that were granted to its longer log.
    fn become_candidate(&mut self, cause: Cause, reason: RoleChangeReason) {
        self.enter_term(self.term + 1);
        self.vote = Some(self.config.id);
        self.storage.ballot_changed();
        let campaign = self.new_campaign(Body::Vote {
            last_index: self.log.last_index(),
            last_term: self.log.last_term(),
            cause,
        });
        self.change_role(RoleState::Candidate(campaign), reason);
        self.election_timer = self.new_candidate_timer();
        self.ask_voters();
        if self.injects(Bug::VotesBeforeStoring) {
            self.count_own_vote();
        }
    }

    /// Counts a candidate's own vote if that vote is durable.
    pub(super) fn count_own_vote(&mut self) {
        let counts = self.may_count_own_vote();
        if let RoleState::Candidate(campaign) = &mut self.role_state
            && counts
        {
            campaign.votes.record(self.config.id, Verdict::Granted);
            self.conclude_election();
        }
    }

    /// Tallies the replies so far, and changes the role if they decide the election or the pre-vote.
    pub(super) fn conclude_election(&mut self) {
        let Some(campaign) = self.role_state.campaign() else {
            return;
        };
        match (campaign.votes.tally(self.counted_membership()), self.role()) {
            (Tally::Open, _) => {}
            (Tally::Won, Role::PreCandidate) if self.awaits_possible_rival() => {}
            (Tally::Won, Role::PreCandidate) => {
                self.become_candidate(Cause::Election, RoleChangeReason::PreVoteWon);
            }
            (Tally::Won, _) => self.become_leader(),
            (Tally::Lost, _) => self.step_down(RoleChangeReason::ElectionLost),
        }
    }

    /// Answers a vote or pre-vote request with the verdict of [`Raft::vote_decision`].
    pub(super) fn answer_candidate(&mut self, request: &Message, verdict: Verdict) {
        let reply = if let Body::PreVote {
            last_index,
            last_term,
        } = request.body
        {
            if verdict == Verdict::Granted {
                self.yield_if_outranked(Rank {
                    term: request.term,
                    last_term,
                    last_index,
                    id: request.from,
                });
            }
            Body::PreVoteReply {
                verdict,
                proposed_term: request.term + 1,
            }
        } else {
            // A repeated request does not restart the timer, or a candidate that cannot hear the replies would keep
            // this node from campaigning.
            if verdict == Verdict::Granted && self.vote.is_none() {
                self.vote = Some(request.from);
                self.storage.ballot_changed();
                self.election_timer.started = self.now;
            }
            Body::VoteReply { verdict }
        };
        self.send_when_durable(request.from, reply);
    }

    /// Counts a pre-vote reply if it is for the term that this node now proposes. The sender's own term does not
    /// matter, so a refusal from a node in a lower term counts too.
    pub(super) fn receive_pre_vote_reply(
        &mut self,
        from: NodeId,
        verdict: Verdict,
        proposed_term: u64,
    ) {
        if let RoleState::PreCandidate(campaign) = &mut self.role_state
            && proposed_term == self.term + 1
        {
            campaign.votes.record(from, verdict);
            self.conclude_election();
        }
    }

    /// Counts a vote reply of the current term.
    pub(super) fn receive_vote_reply(&mut self, from: NodeId, verdict: Verdict) {
        if let RoleState::Candidate(campaign) = &mut self.role_state {
            campaign.votes.record(from, verdict);
            self.conclude_election();
        }
    }

    /// Returns the time until which this node assumes that its leader is alive: one election timeout after the last
    /// contact. Returns `None` if that time has passed or no leader is known. A leader is always in contact with
    /// itself.
    pub(super) fn leader_presumed_alive_until(&self, now: Micros) -> Option<Micros> {
        let leader = self.leader?;
        let last_contact = if leader == self.config.id {
            now
        } else {
            self.election_timer.started
        };
        let until = last_contact + self.config.election_timeout;
        (now < until).then_some(until)
    }

    /// Moves to a higher term, in which this node has not voted and knows no leader.
    pub(super) fn enter_term(&mut self, term: u64) {
        debug_assert!(term > self.term, "terms only rise");
        self.term = term;
        self.vote = None;
        self.storage.ballot_changed();
        self.clear_leader();
        self.term_leader = None;
        self.yielded_to.clear();
        // Drop the messages that still wait for a disk write, because they belong to the old term.
        self.storage.drop_held();
    }

    /// Becomes a follower without a leader in the current term.
    ///
    /// The vote must outlast the role. A node that forgot it could vote twice in one term, and two leaders could be
    /// elected.
    pub(super) fn step_down(&mut self, reason: RoleChangeReason) {
        if self.injects(Bug::StepDownForgetsVote) && self.role() != Role::Follower {
            self.vote = None;
            self.storage.ballot_changed();
            self.term_leader = None;
        }
        self.clear_leader();
        if self.role() != Role::Follower {
            self.change_role(RoleState::Follower, reason);
            self.election_timer = self.new_election_timer();
        }
    }

    /// Follows `leader`, which has just sent a message in the current term, and resets the election timer.
    #[inline(always)]
    pub(super) fn follow(&mut self, leader: NodeId) {
        if self.leader != Some(leader) || self.role() != Role::Follower {
            self.follow_new_leader(leader);
        }
        self.election_timer.started = self.now;
        self.lease_promise.renew(&self.config, self.now);
    }

    #[inline(never)]
    fn follow_new_leader(&mut self, leader: NodeId) {
        if self.role() != Role::Follower {
            self.step_down(RoleChangeReason::LeaderHeard);
        }
        if self.leader != Some(leader) {
            self.leader = Some(leader);
            self.term_leader = Some(leader);
            self.timeout_doublings = 0;
            self.yielded_to.clear();
            // The winner had the shortest timeout, so the others are left with long ones. Keeping those would slow down
            // the next failover.
            self.election_timer = self.new_election_timer();
            self.forward_deferred_proposals();
        }
    }

    /// Stops following a leader that the application reports as gone.
    pub(super) fn forget_leader(&mut self) {
        if self.role() == Role::Follower {
            self.clear_leader();
        }
    }

    /// Clears the current leader, and abandons the reads that still wait for that leader's confirmation.
    fn clear_leader(&mut self) {
        self.abandon_waiting_reads();
        if self.leader.take().is_some() {
            self.abandon_forwarded_reads();
        }
    }
}
