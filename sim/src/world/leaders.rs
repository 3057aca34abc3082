//! Leaders look after the others, by entries of the log.
//!
//! A worker that has booted is admitted to the sets, joins the group as a learner, catches up, and is
//! promoted if a vote is free. A worker that leaves is fenced and closed, leaves the group, and is
//! switched off. A replica that is silent for long is fenced, so that it holds up no other; when it
//! returns it is admitted again. A leader takes one step at a time and looks again a second later:
//! what it proposed may be lost, and what it sees may be its predecessor's doing.
//!
//! A decision of the autoscaler and what that must remember are one proposal. It takes effect when it is
//! applied: a deposed leader's decision is never committed, or is void because its term is over, and
//! a new leader's autoscaler goes on from what the last committed decision left.

use std::collections::BTreeMap;

use quorate_autoscale::controller::{
    ControllerSettings, Effect, Effects, Event as ControllerEvent, Failure, Input, OrderId,
};
use quorate_autoscale::quorate::SERVED;
use quorate_autoscale::{Action, Decision, Metric, MetricName, Strategy};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Entry, Member, ReplicaId};
use quorate_raft::{MemberChange, MembershipChange};

use super::World;
use super::platform::name;
use crate::environment::SERVE_INTERVAL;
use crate::machine::{Command, Scaling, WorkerState};
use crate::network::Parcel;
use crate::queue::Event;
use crate::situation::Situation;
use crate::snapshot::DecisionView;

impl World {
    /// Leaders look after the others.
    pub(super) fn run_leaders(&mut self) {
        for leader in self.settled_leaders() {
            self.restore_controller(leader);
            self.step_controller(leader, Input::Tick);
            self.send_messages(leader);
            self.check_drains(leader);
            self.remove_leaving(leader);
            let (now, scenario) = (self.env.now, &self.env.scenario);
            if let Some(change) = self.nodes[leader].next_member(now, scenario) {
                self.change_group(leader, change);
            }
            let limit = self.env.scenario.sets.fence_after;
            if limit > Micros::ZERO {
                for id in self.nodes[leader].silent(now, limit) {
                    self.env.situations.insert(Situation::SilentReplicaFenced);
                    self.fence(leader, id);
                }
            }
        }
    }

    /// The leader looks at the fleet; the autoscaler says whether that is to be evaluated.
    pub(super) fn evaluate(&mut self) {
        let interval = self.env.scenario.autoscale.evaluation_interval();
        self.env
            .schedule_in(interval.max(SERVE_INTERVAL), Event::Evaluate);
        for leader in self.settled_leaders() {
            self.restore_controller(leader);
            let node = &self.nodes[leader];
            let voters = self.env.scenario.voter_ids();
            let fleet = node.machine.fleet();
            let seen = node
                .reports
                .observe(self.env.now, voters, fleet, self.fleet_metrics());
            self.step_controller(leader, Input::Observed(seen));
        }
    }

    /// The request rate at the load balancer, in thousandths of a node's capacity, for Knative's autoscaler.
    ///
    /// Knative counts requests as they arrive, so it sees the size of an overload. The other strategies take `served`
    /// for finished work, and would count a growing queue twice.
    fn fleet_metrics(&self) -> BTreeMap<MetricName, Metric> {
        let scenario = &self.env.scenario;
        let is_knative = matches!(scenario.autoscale.strategy(), Strategy::Kpa(_));
        let mut metrics = BTreeMap::new();
        if is_knative && let Some(point) = self.platform.points.back() {
            let work = point.rate_milli / u64::from(scenario.service.capacity_per_node);
            let name = MetricName::new(SERVED).expect("the kernel's own name is valid");
            metrics.insert(name, Metric::Fresh(i64::try_from(work).unwrap_or(i64::MAX)));
        }
        metrics
    }

    /// Those who lead, as far as they know, and know all that was committed before.
    fn settled_leaders(&self) -> Vec<NodeId> {
        let nodes = self.nodes.iter();
        let settled = nodes.filter(|node| node.settled_term().is_some());
        settled.map(|node| node.id).collect()
    }

    fn restore_controller(&mut self, id: NodeId) {
        if let Some(input) = self.nodes[id].restore_controller(&mut self.env) {
            self.step_controller(id, input);
        }
    }

    /// Takes a step of a leader's autoscaler, and proposes what follows.
    fn step_controller(&mut self, id: NodeId, input: Input) {
        let node = &mut self.nodes[id];
        let open = node.open_order();
        let Some(effects) = node.step_controller(&mut self.env, input) else {
            return;
        };
        let index = node
            .scaling(self.env.now, &effects)
            .and_then(|scaling| self.propose_scaling(id, scaling));
        self.observe_orders(id, &effects);
        for event in &effects.events {
            if let ControllerEvent::Evaluated { decision } = event {
                if open.is_none() && self.nodes[id].open_order().is_none() {
                    self.observe_idle(id, decision);
                }
                let view = DecisionView {
                    at: self.env.now,
                    by: id,
                    term: self.nodes[id].last.term,
                    index,
                    decision: decision.clone(),
                };
                self.platform
                    .decided(&mut self.env, view, &effects.events, open);
            }
        }
    }

    /// Tells the observer of a decision that led to no order, although none was open.
    fn observe_idle(&mut self, id: NodeId, decision: &Decision) {
        let mut workers = self.nodes[id].machine.fleet().workers();
        if workers.any(|(_, state)| matches!(state, WorkerState::Draining { .. })) {
            return;
        }
        let (size, bounds) = (self.logged_size(id), self.env.scenario.autoscale.bounds());
        let (scaling, ledger) = self.env.scaling();
        scaling.stalls.idle(ledger, (id, size), decision, bounds);
    }

    /// The number of nodes that serve or boot, according to the log of `id`.
    fn logged_size(&self, id: NodeId) -> u32 {
        let workers = self.nodes[id].machine.fleet().workers();
        let active = workers.map(|(_, state)| u32::from(state == WorkerState::Active));
        self.env.scenario.voters + active.sum::<u32>()
    }

    /// Proposes a decision; where it stands in the log, if it gives an order.
    fn propose_scaling(&mut self, id: NodeId, scaling: Scaling) -> Option<u64> {
        let is_order = !scaling.orders.is_empty();
        self.propose(id, &Command::Scaling(Box::new(scaling)));
        let raft = self.nodes[id].raft()?;
        is_order.then(|| raft.last_index())
    }

    /// Tells the observer which orders were given, and which are over.
    fn observe_orders(&mut self, id: NodeId, effects: &Effects) {
        for event in &effects.events {
            let size = self.logged_size(id);
            let (scaling, ledger) = self.env.scaling();
            match event {
                ControllerEvent::ScaleOutCompleted { order, to, .. }
                | ControllerEvent::ScaleInCompleted { order, to, .. } => {
                    scaling.closed(name(*order));
                    // Too few machines were free, and the controller waits for the others to appear.
                    if size < *to {
                        let until = ledger.now() + ControllerSettings::default().settle_timeout;
                        scaling.stalls.excuse(Action::Out, until);
                        scaling.stalls.excuse(Action::In, until);
                    }
                }
                ControllerEvent::ScaleOutFailed {
                    order,
                    from,
                    to,
                    failure,
                    retry_at,
                }
                | ControllerEvent::ScaleInFailed {
                    order,
                    from,
                    to,
                    failure,
                    retry_at,
                } => {
                    scaling.closed(name(*order));
                    let action = Action::between(*from, *to);
                    scaling.stalls.excuse(action, *retry_at);
                    let orders = &mut self.platform.orders;
                    orders.given_up(self.env.now, *order, failure.to_string());
                    orders.decisions.back_off(action, *retry_at);
                    if matches!(failure, Failure::Fenced { .. }) {
                        self.env
                            .situations
                            .insert(Situation::LeaderChangedDuringOrder);
                    }
                }
                ControllerEvent::ScaleOutStarted { order, .. }
                | ControllerEvent::ScaleInStarted { order, .. } => {
                    scaling.ordered(ledger, id, name(*order));
                }
                ControllerEvent::Evaluated { decision } => {
                    scaling.decided(ledger, id, decision.current, decision.target);
                }
            }
        }
    }

    /// A decision was applied at a node: its author learns what is done already.
    pub(super) fn scaled(&mut self, id: NodeId, scaling: &Scaling) {
        let is_author = self.nodes[id].settled_term() == Some(scaling.term);
        for order in &scaling.orders {
            match order {
                Effect::ScaleTo { order, .. } if is_author => self.check_order(id, *order),
                Effect::Drain { nodes, .. } if is_author => {
                    self.platform.scalings.draining += nodes.len() as u64;
                }
                _ => {}
            }
        }
    }

    /// A worker was switched off: the order for that may be done.
    pub(super) fn check_open_order(&mut self, id: NodeId) {
        let node = &self.nodes[id];
        let leads = node.settled_term().is_some();
        if let Some(order) = node.open_order().filter(|_| leads) {
            self.check_order(id, order);
        }
    }

    /// Tells a leader's autoscaler that its order is done, if it is.
    fn check_order(&mut self, id: NodeId, order: OrderId) {
        if self.nodes[id].machine.fleet().is_carried_out(order) {
            self.step_controller(id, Input::Executed { order });
        }
    }

    fn send_messages(&mut self, leader: NodeId) {
        for (worker, parcel) in self.nodes[leader].messages_to_workers(self.env.now) {
            if worker != leader {
                self.env.send(leader, worker, parcel);
            } else if let Parcel::Duty { term, duty } = parcel {
                self.nodes[worker].take_duty(&mut self.env, term, duty);
            }
        }
    }

    /// Workers that drain and have finished are reported to the leader's autoscaler.
    fn check_drains(&mut self, leader: NodeId) {
        let Some(order) = self.nodes[leader].open_order() else {
            return;
        };
        for worker in self.nodes[leader].draining(order) {
            let (now, node) = (self.env.now, &self.nodes[leader]);
            match node.drained_at(now, worker, order) {
                Some(made) if node.is_everywhere(worker, made) && self.can_retire(leader) => {
                    let node = worker;
                    self.step_controller(leader, Input::Drained { order, node });
                }
                Some(_) => {}
                None => self.ask_for_handover(leader, worker, order),
            }
        }
    }

    /// Whether a worker that starts to leave now can finish, which takes every replica's confirmation.
    ///
    /// Without fencing, a replica that is down would keep the order open for ever, and so block every scale-out. While
    /// the worker only drains, the controller can still abandon the order.
    fn can_retire(&self, leader: NodeId) -> bool {
        let (scenario, node) = (&self.env.scenario, &self.nodes[leader]);
        let mut replicas = node.machine.table().active();
        scenario.sets.fence_after > Micros::ZERO
            || replicas.all(|it| node.reports.fresh(self.env.now, it.node).is_some())
    }

    fn ask_for_handover(&mut self, leader: NodeId, worker: NodeId, order: OrderId) {
        let Some(term) = self.nodes[leader].settled_term() else {
            return;
        };
        let env = &mut self.env;
        if worker == leader {
            let word = (term, env.now);
            self.nodes[worker].take_handover(env, word, order);
        } else {
            env.send(leader, worker, Parcel::Handover { term, order });
        }
    }

    /// A worker that leaves: fence it, wait until it is closed, take it out of the group, stop it.
    fn remove_leaving(&mut self, leader: NodeId) {
        for (worker, member) in self.nodes[leader].leaving() {
            match member {
                Some(Member::Active) => self.fence(leader, worker),
                // The first of the active replicas proposes to close it when all hold as much.
                Some(Member::Fenced { .. }) => {}
                Some(Member::Closed { .. } | Member::Expired { .. }) | None => {
                    if self.nodes[leader].is_in_group(worker) {
                        if worker == leader {
                            self.env.situations.insert(Situation::LeaderScaledIn);
                        }
                        self.change_group(leader, MemberChange::Remove(worker));
                    } else {
                        self.propose(leader, &Command::Stop { worker });
                    }
                }
            }
        }
    }

    fn fence(&mut self, leader: NodeId, node: NodeId) {
        let replica = ReplicaId::first(node);
        let fence = Entry::Fence { replica };
        if self.nodes[leader].may_append(&fence) {
            self.propose(leader, &Command::Replicas(fence));
        }
    }

    fn change_group(&mut self, leader: NodeId, change: MemberChange) {
        let change = MembershipChange::one(change);
        self.step_raft(leader, quorate_raft::Input::ProposeMembership { change });
    }
}
