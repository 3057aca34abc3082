//! Membership changes and leadership transfers, with the waiting that makes them safe.
//!
//! Changes are made one at a time, none leaves the group without a responsive majority, and no node votes before it
//! has loaded the state.

use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_raft::{self as raft, MemberChange, MembershipChange, Role, Standing, StepError};

use super::Node;
use crate::bugs::Bug;
use crate::events::Output;
use crate::request::{Change, Refusal, RequestError, RequestId, Uncertainty};

#[derive(Clone, Copy, Debug)]
pub(super) struct Pending {
    request: RequestId,
    stage: Stage,
}

#[derive(Clone, Copy, Debug)]
enum Stage {
    /// The change seems to be made already. A linearizable read shows whether this node's view is current.
    Confirming(Change),
    /// Waits until the leader accepts a change, and a majority of the new voters has answered since this time.
    Proposing(Change, MemberChange, Micros),
    /// Waits until this step of the change is applied.
    Applying(Change, MemberChange),
    /// Waits until a learner has applied the log up to an index. Rounds are repeated until one is short.
    CatchingUp {
        node: NodeId,
        index: u64,
        since: Micros,
    },
    /// Waits for the given leader, or for any other than this node.
    Transferring(Option<NodeId>),
    Done,
}

impl Node {
    pub(super) fn start_change(&mut self, request: RequestId, change: Change) {
        if let Change::Voter(node) | Change::Learner(node) = change
            && let Err(reason) = self.roster.check_id(node)
        {
            return self.fail(request, Refusal::Excluded(reason).into());
        }
        let stage = if self.next_step(change).is_none() {
            self.reads.enqueue(request);
            Stage::Confirming(change)
        } else {
            self.next_stage(change)
        };
        self.changes.push(Pending { request, stage });
    }

    /// Continues a change that waited for a read, and returns whether `request` is such a change.
    pub(super) fn confirm_change(&mut self, request: RequestId) -> bool {
        let Some(at) = self.changes.iter().position(|it| it.request == request) else {
            return false;
        };
        if let Stage::Confirming(change) = self.changes[at].stage {
            self.changes[at].stage = self.next_stage(change);
            self.needs_turn = true;
        }
        true
    }

    pub(super) fn start_transfer(&mut self, request: RequestId, to: Option<NodeId>) {
        let target = to.or_else(|| self.best_successor(0));
        let Some(target) = target.filter(|target| self.raft.leader() != Some(*target)) else {
            return self.succeed(request, Output::Done(request));
        };
        if let Err(error) = self.step(raft::Input::TransferLeadership { to: target }) {
            return self.fail(request, refusal(error).into());
        }
        self.requests.set_sent(request, true);
        let stage = Stage::Transferring(to);
        self.changes.push(Pending { request, stage });
    }

    pub(super) fn advance_changes(&mut self) {
        for Pending { request, mut stage } in core::mem::take(&mut self.changes) {
            while self.requests.is_open(request) {
                match self.advance(request, stage) {
                    Ok(Some(Stage::Done)) => self.succeed(request, Output::Done(request)),
                    Ok(Some(next)) => stage = next,
                    Ok(None) => {
                        self.changes.push(Pending { request, stage });
                        break;
                    }
                    Err(error) => self.fail(request, error),
                }
            }
        }
    }

    /// Returns the next stage, or `None` if the request has to wait.
    fn advance(&mut self, request: RequestId, stage: Stage) -> Result<Option<Stage>, RequestError> {
        let (leader, leads) = (self.raft.leader(), self.raft.role() == Role::Leader);
        Ok(match stage {
            Stage::Done => Some(Stage::Done),
            Stage::Confirming(_) => None,
            Stage::Transferring(to) => {
                let is_done = to.map_or(leader.is_some() && !leads, |to| leader == Some(to));
                is_done.then_some(Stage::Done)
            }
            // An earlier request may have added the learner meanwhile. It still has to catch up.
            Stage::Applying(change, step) | Stage::Proposing(change, step, _)
                if self.next_step(change) != Some(step) =>
            {
                Some(self.next_stage(change))
            }
            Stage::Applying(..) if leads => None,
            Stage::Applying(..) => return Err(Uncertainty::LeaderChanged { leader }.into()),
            // An election is in progress, as after a restore.
            Stage::Proposing(change, step, since)
                if leader.is_none()
                    && self.raft.membership().standing(self.identity.id) == Standing::Voter =>
            {
                (since < self.now).then_some(Stage::Proposing(change, step, self.now))
            }
            _ if !leads => return Err(leader.map_or(Refusal::NoLeader, Refusal::NotLeader).into()),
            Stage::Proposing(change, step, since) => {
                self.propose_change(request, change, step, since)?
            }
            Stage::CatchingUp { node, index, since } => match self.raft.progress(node) {
                Some(progress)
                    if progress.match_index < index || !self.has_applied(node, index) =>
                {
                    None
                }
                Some(_) if self.now.since(since) < self.options.raft.election_timeout => Some(
                    Stage::Proposing(Change::Voter(node), MemberChange::AddVoter(node), self.now),
                ),
                _ => Some(self.next_stage(Change::Voter(node))),
            },
        })
    }

    fn propose_change(
        &mut self,
        request: RequestId,
        goal: Change,
        step: MemberChange,
        since: Micros,
    ) -> Result<Option<Stage>, Refusal> {
        if let Change::Voter(node) | Change::Learner(node) = goal {
            self.roster.check_id(node).map_err(Refusal::Excluded)?;
        }
        let change = MembershipChange::one(step);
        let proposed = self.raft.keeps_quorum(&change, since).and_then(|is_safe| {
            let input = is_safe.then_some(raft::Input::ProposeMembership { change });
            input.map(|input| self.step(input)).transpose()
        });
        match proposed {
            Ok(Some(())) => {
                self.requests.set_sent(request, true);
                Ok(Some(Stage::Applying(goal, step)))
            }
            Ok(None) if self.now.since(since) > self.options.raft.election_timeout.times(2) => {
                self.check_responsive(step).map(|()| None)
            }
            Ok(None) => Ok(None),
            // The change before this one, and the first entry of a new leader, have to be applied first.
            Err(StepError::MembershipPending { .. } | StepError::TooMuchUncommitted { .. }) => {
                Ok((since < self.now).then_some(Stage::Proposing(goal, step, self.now)))
            }
            Err(error) => Err(refusal(error)),
        }
    }

    /// Refuses a change that waits for voters that are down. If they are merely slow, it keeps waiting.
    fn check_responsive(&self, step: MemberChange) -> Result<(), Refusal> {
        let mut voters = self.raft.membership().voters();
        voters.retain(|voter| *voter != step.node());
        voters.extend(matches!(step, MemberChange::AddVoter(_)).then_some(step.node()));
        let silent = voters
            .iter()
            .copied()
            .filter(|voter| !self.responds(*voter));
        let silent: Vec<_> = silent.collect();
        if 2 * silent.len() < voters.len() {
            return Ok(());
        }
        Err(Refusal::UnsafeChange { silent })
    }

    /// Returns what remains to be done for a change, as of the applied membership.
    fn next_step(&self, change: Change) -> Option<MemberChange> {
        let (Change::Voter(node) | Change::Learner(node) | Change::Remove(node)) = change;
        match (change, self.raft.membership().standing(node)) {
            (Change::Voter(_), Standing::Voter)
            | (Change::Learner(_), Standing::Learner)
            | (Change::Remove(_), Standing::Outsider) => None,
            (Change::Voter(_), Standing::Learner) => Some(MemberChange::AddVoter(node)),
            (Change::Voter(_) | Change::Learner(_), _) => Some(MemberChange::AddLearner(node)),
            (Change::Remove(_), _) => Some(MemberChange::Remove(node)),
        }
    }

    fn next_stage(&self, change: Change) -> Stage {
        match self.next_step(change) {
            None => Stage::Done,
            Some(MemberChange::AddVoter(node)) => Stage::CatchingUp {
                node,
                // A new leader's commit index may be out of date.
                index: self.raft.last_index(),
                since: self.now,
            },
            Some(step) => Stage::Proposing(change, step, self.now),
        }
    }

    /// Returns the responsive voter with the longest log among those that have applied `index`, if this node leads.
    pub(super) fn best_successor(&self, index: u64) -> Option<NodeId> {
        let voters = self.raft.membership().voters().into_iter();
        let others = voters.filter(|voter| *voter != self.identity.id && self.responds(*voter));
        others
            .filter(|voter| {
                !self
                    .peers
                    .announced(*voter)
                    .is_some_and(|it| it.is_backlogged || it.applied < index)
            })
            .max_by_key(|voter| self.raft.progress(*voter).map(|it| it.match_index))
    }

    /// A voter that cannot load the state stops, and may take the majority with it.
    fn has_applied(&self, node: NodeId, index: u64) -> bool {
        match self.peers.heard(node) {
            _ if self.options.injects(Bug::PromotesBeforeLoading) => true,
            Some(link) => link.announced.is_some_and(|it| it.applied >= index),
            None => false,
        }
    }

    fn responds(&self, node: NodeId) -> bool {
        node == self.identity.id || (self.raft.is_responsive(node) && self.peers.is_connected(node))
    }
}

fn refusal(error: StepError) -> Refusal {
    match error {
        StepError::NoLeader => Refusal::NoLeader,
        error => Refusal::Invalid(error),
    }
}
