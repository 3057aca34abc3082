//! A leader's decisions about the fleet: which instructions to send, and which workers join or leave the group.
//!
//! These methods change only the leader's own autoscaler. Every other change goes through the log.

use quorate_autoscale::Rule;
use quorate_autoscale::controller::{Controller, ControllerSettings, Effects, Input, OrderId};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Member, VersionVector};
use quorate_raft::{MemberChange, Standing};

use super::Node;
use crate::environment::Environment;
use crate::machine::{SavedController, Scaling, WorkerState};
use crate::mutant::HostBug;
use crate::network::Parcel;
use crate::reports::Duty;
use crate::scenario::Scenario;

/// How many decisions are kept.
pub(crate) const DECISIONS: usize = 64;
/// A learner that is at most this many entries behind the commit index counts as caught up.
const MAX_LEARNER_LAG: u64 = 10;
/// The maximum number of membership entries in one message.
const MAX_ADMISSIONS: usize = 64;

impl Node {
    /// Restores a new leader's autoscaler from the last committed state, and returns its first input. Returns `None` if
    /// the autoscaler already runs in this term, or cannot be restored yet.
    pub(crate) fn restore_controller(&mut self, env: &mut Environment) -> Option<Input> {
        let term = self.settled_term()?;
        if self.controller.as_ref().and_then(Controller::leads) == Some(term) {
            return None;
        }
        let settings = ControllerSettings {
            history: DECISIONS,
            seed: env.scenario.seed,
            ..ControllerSettings::default()
        };
        let policy = self.mutant.policy(env.scenario.autoscale.clone());
        let state = env.accepted(self.id, self.machine.controller().state())?;
        let controller = Controller::restore(policy, settings, state);
        self.controller = Some(env.accepted(self.id, controller)?);
        Some(Input::Lead { term })
    }

    /// Steps the autoscaler, if the node has one.
    pub(crate) fn step_controller(
        &mut self,
        env: &mut Environment,
        input: Input,
        rule: Option<&mut Rule<'_>>,
    ) -> Option<Effects> {
        let effects = self.controller.as_mut()?.step_with(env.now, input, rule);
        env.accepted(self.id, effects).cloned()
    }

    /// Returns the command to propose after a step of the autoscaler, if there are orders or state to save.
    pub(crate) fn scaling(&self, now: Micros, effects: &Effects) -> Option<Scaling> {
        if effects.orders.is_empty() && !effects.must_save {
            return None;
        }
        Some(Scaling {
            term: self.raft()?.term(),
            decided_at: now,
            orders: effects.orders.clone(),
            state: SavedController::of(self.controller.as_ref()?.save()),
        })
    }

    /// Returns the autoscaler's latest order if it is still open.
    pub(crate) fn open_order(&self) -> Option<OrderId> {
        self.controller.as_ref().and_then(Controller::open_order)
    }

    /// Returns whether the autoscaler has ordered its drained workers removed, and the log does not show that yet.
    pub(crate) fn has_uncommitted_removal(&self) -> bool {
        let Some(controller) = &self.controller else {
            return false;
        };
        let drains = |order| !self.draining(order).is_empty();
        controller.draining().is_empty() && controller.open_order().is_some_and(drains)
    }

    /// Returns the messages that workers need: instructions to drain or serve, and membership entries that they lack.
    pub(crate) fn messages_to_workers(&self, now: Micros) -> Vec<(NodeId, Parcel)> {
        let mut messages = Vec::new();
        let Some(term) = self.settled_term() else {
            return messages;
        };
        for (worker, state) in self.machine.fleet().workers() {
            let Some(report) = self.reports.fresh(now, worker) else {
                continue;
            };
            let duty = match state {
                WorkerState::Active => Duty::Serve,
                WorkerState::Draining { .. } | WorkerState::Leaving { .. } => Duty::Drain,
            };
            if report.duty != duty {
                messages.push((worker, Parcel::Duty { term, duty }));
            }
            if let Some(epoch) = report.epoch
                && !self.is_in_group(worker)
            {
                let entries = self.machine.admissions_above(epoch);
                if !entries.is_empty() {
                    let entries = entries.iter().take(MAX_ADMISSIONS).cloned().collect();
                    messages.push((worker, Parcel::Admissions(entries)));
                }
            }
        }
        messages
    }

    /// Returns whether a worker is in the Raft group, and so learns the membership of the sets from the log.
    pub(crate) fn is_in_group(&self, worker: NodeId) -> bool {
        let raft = self.raft();
        raft.is_some_and(|raft| raft.membership().standing(worker) != Standing::Outsider)
    }

    /// Returns the workers that drain for `order`.
    pub(crate) fn draining(&self, order: OrderId) -> Vec<NodeId> {
        let workers = self.machine.fleet().workers();
        let draining = workers.filter(|(_, state)| *state == WorkerState::Draining { order });
        draining.map(|(worker, _)| worker).collect()
    }

    /// Returns the events that a worker had created when it finished draining for `order`. A report about an earlier
    /// order does not count, because the worker may have served again in between.
    pub(crate) fn drained_at(
        &self,
        now: Micros,
        worker: NodeId,
        order: OrderId,
    ) -> Option<&VersionVector> {
        let report = self.reports.fresh(now, worker)?;
        let (drained_for, made) = report.drained.as_ref()?;
        (*drained_for == order).then_some(made)
    }

    /// Returns whether every other active replica durably holds the events `made` of a worker, as far as the leader
    /// knows.
    pub(crate) fn is_replicated_everywhere(&self, worker: NodeId, made: &VersionVector) -> bool {
        let Some(replica) = &self.replica else {
            return false;
        };
        let table = replica.table();
        let id = self.machine.fleet().replica(worker);
        replica.store().retired().is_none()
            && table.active().filter(|other| *other != id).all(|other| {
                let row = replica.acks().row(other);
                row.is_some_and(|row| table.expand(row).covers(made))
            })
    }

    /// Returns the leaving workers, each with its status in the membership of the sets.
    pub(crate) fn leaving(&self) -> Vec<(NodeId, Option<Member>)> {
        let (table, fleet) = (self.machine.table(), self.machine.fleet());
        // Only a leader with the injected bug skips the removals that an earlier leader ordered.
        let finishes = |order: OrderId| {
            order.term == self.last.term || !self.mutant.injects(HostBug::SuccessorAbandonsRemovals)
        };
        fleet
            .workers()
            .filter(
                |(_, state)| matches!(state, WorkerState::Leaving { order } if finishes(*order)),
            )
            .map(|(worker, _)| (worker, table.member(fleet.replica(worker))))
            .collect()
    }

    /// Returns the next change that grows the Raft group. A learner that has caught up is promoted if there is room for
    /// a voter. Otherwise a worker becomes a learner if there is room for one.
    pub(crate) fn next_member_change(
        &self,
        now: Micros,
        scenario: &Scenario,
    ) -> Option<MemberChange> {
        let raft = self.raft()?;
        let membership = raft.membership();
        if membership.is_joint() {
            return None;
        }
        let fleet = self.machine.fleet();
        let is_eligible = |worker: NodeId| {
            fleet.state(worker) == Some(WorkerState::Active)
                && self.machine.table().is_active(fleet.replica(worker))
                && self.reports.fresh(now, worker).is_some()
        };
        let max_voters = scenario.raft.max_voters.max(scenario.voters) as usize;
        let voter_vacancies = max_voters.saturating_sub(membership.incoming().len());
        let has_caught_up = |learner: NodeId| {
            let progress = raft.progress(learner);
            progress.is_some_and(|progress| {
                progress.match_index + MAX_LEARNER_LAG >= raft.commit_index()
            })
        };
        let learners = membership.learners();
        let mut candidates = learners.iter().copied();
        if voter_vacancies > 0
            && let Some(next) = candidates.find(|&id| is_eligible(id) && has_caught_up(id))
        {
            return Some(MemberChange::AddVoter(next));
        }
        // A new voter starts as a learner, so a vacancy allows one learner even if the scenario allows none.
        let max_learners_now = (scenario.raft.max_learners as usize).max(voter_vacancies.min(1));
        if learners.len() >= max_learners_now {
            return None;
        }
        let mut workers = fleet.workers().map(|(worker, _)| worker);
        let next = workers.find(|&worker| !self.is_in_group(worker) && is_eligible(worker))?;
        Some(MemberChange::AddLearner(next))
    }

    /// Returns the active replicas that have not reported for longer than `limit`.
    pub(crate) fn silent_replicas(&self, now: Micros, limit: Micros) -> Vec<NodeId> {
        let active = self.machine.table().active().map(|replica| replica.node);
        active
            .filter(|&id| id != self.id && self.reports.silence(now, id) > limit)
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use quorate_crdt::ReplicaId;

    use super::*;
    use crate::mutant::Mutant;
    use crate::reports::Report;

    const WORKER: NodeId = NodeId(2);

    fn order(number: u64) -> OrderId {
        OrderId { term: 1, number }
    }

    /// A worker drained, was called back, and drains again: it may have made something in between.
    #[test]
    fn what_was_said_of_one_drain_does_not_count_for_the_next() {
        let scenario = Scenario::quiet("drains", 3);
        let mut leader = Node::absent(NodeId(1), &scenario, Mutant::NONE);
        let made: VersionVector = [(ReplicaId::first(WORKER), 56)].into_iter().collect();
        let report = Report {
            node: WORKER,
            usage: None,
            epoch: None,
            duty: Duty::Drain,
            drained: Some((order(1), made.clone())),
        };
        leader.reports.record(Micros::ZERO, report);
        let drained_at = |number| leader.drained_at(Micros::ZERO, WORKER, order(number));
        assert_eq!([1, 2].map(drained_at), [Some(&made), None]);
    }
}
