//! Terms, votes, campaigns and the election timer.

use std::collections::BTreeMap;
use std::ops::Range;

use quorate_base::{Micros, NodeId};
use quorate_raft::RoleChangeReason as Reason;
use quorate_raft::{Body, Cause, Message, Raft, ReadPolicy, Role, Standing, Verdict, VoteDecision};

use super::{Model, is_quorum};

pub(super) struct Elections {
    pub(super) started: Micros,
    /// The possible timeouts. It holds one value once the node has shown its choice.
    timeouts: Range<u64>,
    /// The candidacies that have timed out since the node last heard a new leader.
    failures: u32,
    term_leader: Option<NodeId>,
    yielded_to: Vec<NodeId>,
    /// A lease may last until then.
    pub(super) silent_until: Micros,
    pub(super) campaign: Option<Campaign>,
}

pub(super) struct Campaign {
    request: Body,
    pub(super) answers: BTreeMap<NodeId, Verdict>,
    asked_at: Micros,
    /// Until then, a node that has lost the connection to its leader waits for rivals.
    pub(super) early_until: Option<Micros>,
}

impl Elections {
    pub(super) fn new(raft: &Raft, now: Micros) -> Self {
        let timeout = raft.config().election_timeout;
        let may_have_promised = raft.term() > 0 && raft.config().reads != ReadPolicy::Quorum;
        Self {
            started: now,
            timeouts: timeout.0..2 * timeout.0,
            failures: 0,
            term_leader: None,
            yielded_to: Vec::new(),
            silent_until: now + timeout.times(may_have_promised.into()),
            campaign: None,
        }
    }

    fn deadline(&self) -> Micros {
        self.started + Micros(self.timeouts.start)
    }
}

impl Model {
    pub(super) fn tick(&mut self) {
        let now = self.now;
        if now >= self.elections.deadline() && self.is_electable() {
            if self.is_writing_vote() {
                self.note("a timeout during the write of a vote");
                return self.restart_timers();
            }
            if self.role == Role::Candidate && self.config.pre_vote {
                self.note("a candidacy that times out");
                self.elections.failures += 1;
            }
            return self.campaign(Reason::ElectionTimeout);
        }
        let campaign = self.elections.campaign.as_mut();
        if campaign.is_some_and(|it| it.early_until.take_if(|at| *at <= now).is_some()) {
            self.count_votes();
        }
        if self.repeat_at().is_some_and(|at| at <= now) {
            self.elections.campaign.as_mut().unwrap().asked_at = now;
            if self.writes.is_ballot_durable() {
                self.note("a repeated request");
                self.ask_voters();
            }
        }
    }

    pub(super) fn is_electable(&self) -> bool {
        let id = self.config.id;
        let groups = [self.newest(), self.membership_at(self.commit_index)];
        groups.iter().any(|it| it.standing(id) == Standing::Voter) && !self.writes.is_installing()
    }

    pub(super) fn is_writing_vote(&self) -> bool {
        !self.writes.is_ballot_durable() && self.vote.is_some() && self.leader.is_none()
    }

    pub(super) fn restart_timers(&mut self) {
        self.elections.started = self.now;
        if let Some(campaign) = &mut self.elections.campaign {
            campaign.asked_at = self.now;
        }
    }

    pub(super) fn campaign(&mut self, reason: Reason) {
        if !self.config.pre_vote {
            return self.stand(Cause::Election, reason);
        }
        self.lose_leader();
        let request = Body::PreVote {
            last_index: self.old.last_index(),
            last_term: self.old.log().last_term(),
        };
        self.start_campaign(Role::PreCandidate, reason, request, 1);
        let third = Micros(self.config.election_timeout.0 / 3);
        let until = self.now + self.config.heartbeat_interval.min(third);
        self.elections.campaign.as_mut().unwrap().early_until =
            (reason == Reason::LeaderDisconnected).then_some(until);
        self.answered(self.config.id, Verdict::Granted);
    }

    pub(super) fn stand(&mut self, cause: Cause, reason: Reason) {
        self.enter_term(self.term + 1);
        self.vote = Some(self.config.id);
        let request = Body::Vote {
            last_index: self.old.last_index(),
            last_term: self.old.log().last_term(),
            cause,
        };
        let patience = [1, 2, 4][self.elections.failures.min(2) as usize];
        self.start_campaign(Role::Candidate, reason, request, patience);
    }

    pub(super) fn answered(&mut self, voter: NodeId, verdict: Verdict) {
        let answers = &mut self.elections.campaign.as_mut().unwrap().answers;
        if answers.get(&voter) != Some(&Verdict::Granted) {
            answers.insert(voter, verdict);
        }
        self.count_votes();
    }

    pub(super) fn count_votes(&mut self) {
        let answers = &self.elections.campaign.as_ref().unwrap().answers;
        let has = |voter, verdict| answers.get(&voter) == Some(&verdict);
        if !is_quorum(self.newest(), &|voter| !has(voter, Verdict::Refused)) {
            self.note("a lost election");
            self.step_down(Reason::ElectionLost);
        } else if is_quorum(self.newest(), &|voter| has(voter, Verdict::Granted)) {
            if self.role == Role::Candidate {
                self.set_role(Role::Leader, Reason::ElectionWon);
                self.leader = Some(self.config.id);
                self.elections.term_leader = self.leader;
                self.start_leading();
            } else if self.awaits_rival() {
                self.note("a wait for a rival");
            } else {
                self.stand(Cause::Election, Reason::PreVoteWon);
            }
        }
    }

    pub(super) fn receive_request(&mut self, request: &Message, log_end: (u64, u64)) {
        let decision = self.decide(request, log_end);
        let verdict = match decision {
            VoteDecision::HearsLeader { .. } => return self.keep_request(request),
            VoteDecision::RecentlyRestarted | VoteDecision::LeaseHeld => {
                self.note("a request just after a restart");
                return self.keep_request(request);
            }
            _ => Verdict::from(decision == VoteDecision::Granted),
        };
        if let Body::PreVote { .. } = request.body {
            if verdict == Verdict::Granted {
                self.consider_yielding(request, log_end);
            }
            let reply = Body::PreVoteReply {
                verdict,
                proposed_term: request.term + 1,
            };
            return self.send(request.from, reply);
        }
        self.see_term(request.term, Reason::HigherTermSeen);
        if verdict == Verdict::Granted && self.vote.is_none() {
            (self.vote, self.elections.started) = (Some(request.from), self.now);
        }
        self.send(request.from, Body::VoteReply { verdict });
    }

    /// `log_end` is the last term and the last index of the sender's log.
    fn decide(&self, request: &Message, log_end: (u64, u64)) -> VoteDecision {
        let cause = match request.body {
            Body::Vote { cause, .. } => Some(cause),
            _ => None,
        };
        if request.term < self.term {
            return VoteDecision::HigherTerm { term: self.term };
        }
        if cause.is_some() && request.term == self.term {
            match (self.vote, self.elections.term_leader) {
                (Some(candidate), _) if candidate != request.from => {
                    return VoteDecision::AlreadyVoted { candidate };
                }
                (None, Some(leader)) => return VoteDecision::TermHasLeader { leader },
                (None, None)
                    if cause != Some(Cause::Transfer) && self.now < self.elections.silent_until =>
                {
                    return VoteDecision::LeaseHeld;
                }
                _ => {}
            }
        } else if self.config.check_quorum && cause != Some(Cause::Transfer) {
            let is_heard = self.is_quiesced || self.promised_until().is_some();
            if let Some(leader) = self.leader.filter(|_| is_heard) {
                return VoteDecision::HearsLeader { leader };
            } else if self.now < self.elections.silent_until {
                return VoteDecision::RecentlyRestarted;
            }
        }
        if log_end < (self.old.log().last_term(), self.old.last_index()) {
            return VoteDecision::NewerLog;
        }
        VoteDecision::Granted
    }

    /// Returns until when the node supports no rival of its leader, if that time is still to come.
    pub(super) fn promised_until(&self) -> Option<Micros> {
        let leads = self.leader? == self.config.id;
        let heard = if leads {
            self.now
        } else {
            self.elections.started
        };
        Some(heard + self.config.election_timeout).filter(|until| self.now < *until)
    }

    /// A higher term makes any node a follower.
    pub(super) fn see_term(&mut self, term: u64, reason: Reason) {
        if term > self.term {
            self.enter_term(term);
            self.step_down(reason);
        }
    }

    pub(super) fn step_down(&mut self, reason: Reason) {
        self.lose_leader();
        if self.role != Role::Follower {
            self.set_role(Role::Follower, reason);
            self.draw_timeout(1);
        }
    }

    pub(super) fn follow(&mut self, leader: NodeId) {
        if self.leader != Some(leader) {
            self.step_down(Reason::LeaderHeard);
            (self.leader, self.elections.term_leader) = (Some(leader), Some(leader));
            self.elections.failures = 0;
            self.elections.yielded_to.clear();
            self.draw_timeout(1);
            self.forward_deferred(leader);
        }
        self.elections.started = self.now;
        if self.uses_leases() {
            self.elections.silent_until = self.now + self.config.election_timeout;
        }
    }

    pub(super) fn check_timer(&mut self, new: &Raft) {
        if self.role == Role::Leader {
            assert_eq!(new.election_started().or(new.election_deadline()), None);
            return self.check_leader_deadline(new);
        }
        assert_eq!(new.election_started(), Some(self.elections.started));
        let deadline = new.election_deadline().unwrap();
        let (timeout, possible) = (
            deadline.since(self.elections.started).0,
            &self.elections.timeouts,
        );
        assert!(
            possible.contains(&timeout),
            "{timeout} is not in {possible:?}"
        );
        self.elections.timeouts = timeout..timeout + 1;

        let campaign = self.elections.campaign.as_ref();
        let early_until = campaign.and_then(|it| it.early_until);
        let next = early_until.or(self.repeat_at()).unwrap_or(deadline);
        let is_timed = self.is_electable() && !self.is_quiesced;
        assert_eq!(new.next_deadline(), is_timed.then_some(next));

        let granted = campaign.map(|campaign| {
            let has_granted = |it: &NodeId| campaign.answers.get(it) == Some(&Verdict::Granted);
            self.newest()
                .voters()
                .into_iter()
                .filter(has_granted)
                .count()
        });
        assert_eq!(new.votes_granted(), granted);
    }

    fn consider_yielding(&mut self, request: &Message, log_end: (u64, u64)) {
        let (rival, own_end) = (
            request.from,
            (self.old.log().last_term(), self.old.last_index()),
        );
        let is_outranked = (request.term, log_end, rival) > (self.term, own_end, self.config.id);
        if self.role != Role::PreCandidate || !is_outranked {
            return;
        }
        let elections = &mut self.elections;
        if elections.term_leader.or(self.vote) == Some(rival)
            || elections.yielded_to.contains(&rival)
        {
            return self.note("a rival that has had its turn");
        }
        elections.yielded_to.push(rival);
        self.step_down(Reason::Yielded { rival });
        let timeout = self.config.election_timeout.0;
        self.elections.timeouts = timeout * 3 / 4..timeout;
        self.note("a node that yields");
    }

    fn enter_term(&mut self, term: u64) {
        if self.elections.term_leader.is_none() && self.term > 0 {
            self.note("a term without a leader");
        }
        (self.term, self.vote, self.elections.term_leader) = (term, None, None);
        self.elections.yielded_to.clear();
        self.writes.drop_held();
        self.lose_leader();
    }

    fn set_role(&mut self, role: Role, reason: Reason) {
        (self.role, self.reason) = (role, Some(reason));
        (self.elections.campaign, self.lead) = (None, None);
    }

    fn start_campaign(&mut self, role: Role, reason: Reason, request: Body, patience: u64) {
        self.set_role(role, reason);
        self.draw_timeout(patience);
        self.elections.campaign = Some(Campaign {
            request,
            answers: BTreeMap::new(),
            asked_at: self.now,
            early_until: None,
        });
        self.ask_voters();
    }

    fn draw_timeout(&mut self, patience: u64) {
        let least = self.config.election_timeout.0 * patience;
        (self.elections.started, self.elections.timeouts) = (self.now, least..2 * least);
    }

    fn ask_voters(&mut self) {
        let campaign = self.elections.campaign.as_ref().unwrap();
        let (request, mut voters) = (campaign.request.clone(), self.newest().voters());
        voters.retain(|it| *it != self.config.id && !campaign.answers.contains_key(it));
        for voter in voters {
            self.send(voter, request.clone());
        }
    }

    /// With pre-vote, a request is repeated at each heartbeat interval, for half an election timeout.
    fn repeat_at(&self) -> Option<Micros> {
        let at = self.elections.campaign.as_ref()?.asked_at + self.config.heartbeat_interval;
        let end = self.elections.started + Micros(self.config.election_timeout.0 / 2);
        (self.config.pre_vote && at <= end).then_some(at)
    }
}
