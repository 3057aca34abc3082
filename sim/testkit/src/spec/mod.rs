//! The specification of one Raft node, in terms of its inputs, its outputs and its disk.
//!
//! A [`Rule`] forbids steps and never predicts one. So the specification knows nothing of yielding, pipelining or
//! probing, and cannot share an omission with the code by repeating it. It keeps only a record of what the node has
//! received, sent and written. Each module has the rules of one subject, and the part of the record that they need.

mod assumptions;
mod disk;
mod follower;
mod group;
mod leader;
mod membership;
mod progress;
mod reads;
mod rules;
mod state_machine;
mod step;
mod votes;

use quorate_base::Micros;
use quorate_raft::{Body, Input, Message, Raft, Role};

use self::disk::Disk;
use self::follower::Following;
use self::leader::Leading;
use self::membership::Memberships;
use self::reads::PendingRead;
use self::step::{Checked, Step, View};
use self::votes::{Candidacy, Request};

pub use self::group::Specs;
pub use self::rules::{Rule, RuleSet};

/// Judges the steps of one Raft node. It must see every step that the node accepts, and every restart.
#[derive(Clone, Debug, Hash)]
pub struct Spec {
    /// The node after its last step.
    view: View,
    disk: Disk,
    memberships: Memberships,
    term: TermRecord,
    /// The vote requests for later terms that the node has ignored, and may still answer.
    requests: Vec<Request>,
    /// The time until which a leader's lease may rest on this node.
    promised_until: Micros,
    reads: Vec<PendingRead>,
    /// The last index that the state machine was handed, as an entry or in a snapshot.
    handed: u64,
    /// The number of accepted commands that were neither appended nor forwarded.
    unused_commands: u64,
    /// The last time at which the node had a reason to put off its next campaign.
    waits_since: Micros,
}

/// What the node has sent and received in its current term.
#[derive(Clone, Debug, Default, Hash)]
struct TermRecord {
    /// Whether the node has sent a vote request.
    has_asked: bool,
    /// Whether the node has won the term.
    has_won: bool,
    /// The last heartbeat round that the node has sent or received.
    round: u64,
    /// Present from the node's vote for itself, until it wins or restarts.
    candidacy: Option<Candidacy>,
    /// Present while the node leads.
    leading: Option<Leading>,
    following: Following,
}

impl Spec {
    /// Begins to judge a node that has just been created.
    pub fn new(raft: &Raft) -> Self {
        Self {
            view: View::of(raft),
            disk: Disk::of(raft),
            memberships: Memberships::of(raft),
            term: TermRecord::default(),
            requests: Vec::new(),
            promised_until: Micros::ZERO,
            reads: Vec::new(),
            handed: raft.applied_index(),
            unused_commands: 0,
            waits_since: raft.last_time(),
        }
    }

    /// Judges a node that has just been created from its disk, and returns the rules that were put to the test.
    ///
    /// # Errors
    ///
    /// If the node has lost what was durable.
    pub fn restarted(&mut self, raft: &Raft) -> Result<RuleSet, Rule> {
        if !self.disk.is_recovered_by(raft, self.view.commit) {
            return Err(Rule::RestartRecoversDisk);
        }
        let old = std::mem::replace(self, Self::new(raft));
        // The node forgets its promise, but the lease does not end. The clock may start again at a lower time.
        let longest = raft.last_time() + raft.config().election_timeout;
        self.promised_until = old.promised_until.min(longest);
        if raft.term() == old.view.term {
            self.term = TermRecord {
                candidacy: None,
                leading: None,
                following: old.term.following.after_restart(),
                ..old.term
            };
        }
        Ok(RuleSet::of(Rule::RestartRecoversDisk))
    }

    /// Judges the step that `raft` has just taken, and returns the rules that it put to the test. The node must still
    /// hold its effects.
    ///
    /// # Errors
    ///
    /// If the step breaks a rule. The specification cannot judge further steps then.
    pub fn stepped(&mut self, raft: &Raft) -> Result<RuleSet, Rule> {
        let step = Step::new(raft, self.view);
        self.view = View::of(raft);
        self.check(&step)?;
        if raft.role() != Role::Leader {
            self.term.leading = None;
        }
        Ok(step.tested())
    }

    fn check(&mut self, step: &Step<'_>) -> Checked {
        let (before, after) = (step.before, self.view);
        let has_not_fallen = after.term >= before.term
            && after.commit >= before.commit
            && after.applied >= before.applied;
        step.require(Rule::NeverGoesBack, has_not_fallen)?;
        if after.term != before.term {
            self.term = TermRecord::default();
        }
        let was_writing = self.disk.is_writing();
        if let Input::Persisted { io } = *step.input {
            self.disk.synced(io);
        }
        self.check_vote(step)?;
        self.check_election(step)?;

        // These compare the step with the log as it was before.
        self.check_committed_entries(step)?;
        if step.leads {
            self.check_appends(step)?;
        } else {
            self.check_following(step)?;
        }
        self.disk.check_write(step)?;
        self.check_memberships(step)?;

        if step.leads {
            self.check_leading(step)?;
        }
        self.check_reads(step)?;
        let last_round = self.term.round;
        for sent in &step.effects.send {
            self.check_sent(step, sent, last_round)?;
        }
        self.check_overdue_reads(step)?;
        self.check_state_machine(step)?;
        self.check_proposals(step)?;
        self.check_campaigns(step, was_writing)
    }

    /// `last_round` is the last heartbeat round before this step's.
    fn check_sent(&mut self, step: &Step<'_>, sent: &Message, last_round: u64) -> Checked {
        // A step can send these and then enter a higher term. They promise nothing.
        let is_pre_vote = matches!(sent.body, Body::PreVote { .. } | Body::PreVoteReply { .. });
        let is_current = sent.term == step.raft.term() || is_pre_vote;
        let is_durable = sent.term <= self.disk.ballot().0;
        step.require(Rule::SendsDurableTerm, is_current && is_durable)?;
        if sent.body.is_from_leader() {
            step.require(Rule::OnlyLeaderSendsAsLeader, step.leads)?;
            return self.check_sent_as_leader(step, sent, last_round);
        }
        self.check_sent_in_election(step, sent)?;
        self.check_sent_as_follower(step, sent)
    }
}
