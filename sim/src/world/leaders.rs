//! Drives the leaders' management of the fleet, which they carry out through log entries.
//!
//! A worker that has booted is admitted to the sets, joins the Raft group as a learner, catches up, and is promoted if
//! the group has room for a voter. A worker that leaves is fenced and closed, leaves the group, and is switched off. A
//! replica that is silent for too long is fenced so that it blocks no other, and is admitted again when it returns.
//!
//! A leader takes one step at a time and checks again a second later, because its proposal may be lost and its
//! predecessor may have taken some of the steps.
//!
//! One proposal carries both an autoscaler's decision and its state, and takes effect when it is applied. A deposed
//! leader's decision is either never committed, or ignored because its term is over. A new leader's autoscaler resumes
//! from the state in the last committed decision.

use std::collections::BTreeMap;

use quorate_autoscale::controller::{
    ControllerSettings, Effect, Effects, Event as ControllerEvent, Failure, Input, OrderId,
};
use quorate_autoscale::quorate::SERVED;
use quorate_autoscale::{Action, Decision, Metric, MetricName, Rule, Strategy};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{Entry, Member};
use quorate_raft::{MemberChange, MembershipChange};

use super::World;
use super::platform::order_name;
use crate::environment::SERVE_INTERVAL;
use crate::machine::{Command, Scaling, WorkerState};
use crate::network::Parcel;
use crate::observer::IdleLeader;
use crate::queue::Event;
use crate::situation::Situation;
use crate::snapshot::DecisionView;

/// How long a leader without fencing waits for a leaving worker to be closed, before it stops the worker anyway.
const CLOSE_WAIT: Micros = Micros::from_secs(5);

impl World {
    /// Runs each leader's periodic duties: scaling orders, membership changes and the fencing of silent replicas.
    pub(super) fn run_leaders(&mut self) {
        for leader in self.settled_leaders() {
            self.restore_controller(leader);
            self.step_controller(leader, Input::Tick);
            self.send_messages(leader);
            self.check_drains(leader);
            self.remove_leaving(leader);
            let (now, scenario) = (self.env.now, &self.env.scenario);
            if let Some(change) = self.nodes[leader].next_member_change(now, scenario) {
                self.change_group(leader, change);
            }
            if self.env.scenario.sets.is_fencing() {
                let limit = self.env.scenario.sets.fence_after;
                for id in self.nodes[leader].silent_replicas(now, limit) {
                    self.env.situations.insert(Situation::SilentReplicaFenced);
                    self.fence(leader, id);
                }
            }
        }
    }

    /// Passes the fleet's metrics to each leader's autoscaler, which decides whether to evaluate them.
    pub(super) fn evaluate(&mut self, mut rule: Option<&mut Rule<'_>>) {
        let interval = self.env.scenario.autoscale.evaluation_interval();
        self.env
            .schedule_in(interval.max(SERVE_INTERVAL), Event::Evaluate);
        for leader in self.settled_leaders() {
            self.restore_controller(leader);
            let node = &self.nodes[leader];
            // The controller would take the order for overdue, and start its cooldown before the order takes effect.
            if node.has_uncommitted_removal() {
                continue;
            }
            let voters = self.env.scenario.voter_ids();
            let fleet = node.machine.fleet();
            let observation =
                node.reports
                    .observe(self.env.now, voters, fleet, self.fleet_metrics());
            let observed = Input::Observed(observation);
            if self.env.scenario.autoscale.needs_rule() {
                self.evaluate_rule(leader, observed, rule.as_deref_mut());
            } else {
                self.step_controller(leader, observed);
            }
        }
    }

    /// The request rate at the load balancer, in thousandths of a node's capacity, for Knative's autoscaler.
    ///
    /// Knative counts requests as they arrive, so it sees the size of an overload. The other strategies take `served`
    /// for finished work, and would count a growing queue twice.
    fn fleet_metrics(&self) -> BTreeMap<MetricName, Metric> {
        let scenario = &self.env.scenario;
        if scenario.autoscale.needs_rule() {
            return self.metrics_for_rule();
        }
        let is_knative = matches!(scenario.autoscale.strategy(), Strategy::Kpa(_));
        let mut metrics = BTreeMap::new();
        if is_knative && let Some(point) = self.platform.points.back() {
            let work = point.rate_milli / u64::from(scenario.service.capacity_per_node);
            let metric = MetricName::new(SERVED).expect("the kernel's own name is valid");
            metrics.insert(
                metric,
                Metric::Fresh(i64::try_from(work).unwrap_or(i64::MAX)),
            );
        }
        metrics
    }

    /// Returns the nodes that consider themselves leaders and have applied all entries of earlier terms.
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

    /// Steps a leader's autoscaler, and carries out the effects.
    fn step_controller(&mut self, id: NodeId, input: Input) {
        let node = &mut self.nodes[id];
        let open = node.open_order();
        if let Some(effects) = node.step_controller(&mut self.env, input, None) {
            self.carry_out(id, open, &effects);
        }
    }

    /// Proposes the orders and the state after an autoscaler's step, and records its decisions. `open` is the order
    /// that was open before the step.
    pub(super) fn carry_out(&mut self, id: NodeId, open: Option<OrderId>, effects: &Effects) {
        let index = self.nodes[id]
            .scaling(self.env.now, effects)
            .and_then(|scaling| self.propose_scaling(id, scaling));
        self.observe_orders(id, effects);
        for event in &effects.events {
            if let ControllerEvent::Evaluated { decision } = event {
                if open == self.nodes[id].open_order() {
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

    /// Tells the observer of a decision that neither started nor ended an order.
    fn observe_idle(&mut self, id: NodeId, decision: &Decision) {
        let workers = self.nodes[id].machine.fleet().workers();
        let is_draining = |(_, state)| u32::from(matches!(state, WorkerState::Draining { .. }));
        let idle = IdleLeader {
            id,
            open: self.nodes[id].open_order().map(order_name),
            size: self.logged_size(id),
            draining: workers.map(is_draining).sum(),
        };
        let bounds = self.env.scenario.autoscale.bounds();
        let (scaling, ledger) = self.env.scaling();
        scaling.stalls.idle(ledger, idle, decision, bounds);
    }

    /// The number of nodes that serve or boot, according to the log of `id`.
    fn logged_size(&self, id: NodeId) -> u32 {
        let workers = self.nodes[id].machine.fleet().workers();
        let active = workers.map(|(_, state)| u32::from(state == WorkerState::Active));
        self.env.scenario.voters + active.sum::<u32>()
    }

    /// Proposes a decision. Returns its log index if it contains an order.
    fn propose_scaling(&mut self, id: NodeId, scaling: Scaling) -> Option<u64> {
        let is_order = !scaling.orders.is_empty();
        self.propose(id, &Command::Scaling(Box::new(scaling)));
        let raft = self.nodes[id].raft()?;
        is_order.then(|| raft.last_index())
    }

    /// Tells the observer which orders were issued, completed or failed.
    fn observe_orders(&mut self, id: NodeId, effects: &Effects) {
        for effect in &effects.orders {
            let (scaling, ledger) = self.env.scaling();
            scaling.stalls.requested(ledger.now(), effect);
        }
        for event in &effects.events {
            let size = self.logged_size(id);
            let (scaling, ledger) = self.env.scaling();
            match event {
                ControllerEvent::ScaleOutCompleted { order, to, .. }
                | ControllerEvent::ScaleInCompleted { order, to, .. } => {
                    scaling.closed(order_name(*order));
                    // Too few machines were free. The controller waits for the others, which boot once they are.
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
                    scaling.closed(order_name(*order));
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
                    scaling.ordered(ledger, id, order_name(*order));
                }
                ControllerEvent::Evaluated { decision } => {
                    scaling.decided(ledger, id, decision.current, decision.target);
                }
            }
        }
    }

    /// Follows up on a decision that node `id` has applied. If that node made the decision, its autoscaler learns which
    /// orders are already complete.
    pub(super) fn on_scaling_applied(&mut self, id: NodeId, scaling: &Scaling) {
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

    /// Checks whether a leader's open order is complete, after a worker was switched off.
    pub(super) fn check_open_order(&mut self, id: NodeId) {
        let node = &self.nodes[id];
        if node.settled_term().is_some()
            && let Some(order) = node.open_order()
        {
            self.check_order(id, order);
        }
    }

    /// Notifies a leader's autoscaler if its order is complete.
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
                self.nodes[worker].follow_instruction(&mut self.env, term, duty);
            }
        }
    }

    /// Asks draining workers to hand over, and reports those that have finished to the leader's autoscaler.
    fn check_drains(&mut self, leader: NodeId) {
        let Some(order) = self.nodes[leader].open_order() else {
            return;
        };
        for worker in self.nodes[leader].draining(order) {
            let (now, node) = (self.env.now, &self.nodes[leader]);
            match node.drained_at(now, worker, order) {
                Some(made)
                    if node.is_replicated_everywhere(worker, made) && self.can_retire(leader) =>
                {
                    let node = worker;
                    self.step_controller(leader, Input::Drained { order, node });
                }
                Some(_) => {}
                None => self.ask_for_handover(leader, worker, order),
            }
        }
    }

    /// Whether a drained worker may start to leave.
    ///
    /// Without fencing, it may be stopped before it is closed, on the strength of the confirmations that ended its
    /// drain. So no worker may be about to join, because that one has confirmed nothing. While a replica is away, the
    /// worker keeps draining, and the controller can still return it to service.
    fn can_retire(&self, leader: NodeId) -> bool {
        let (scenario, node) = (&self.env.scenario, &self.nodes[leader]);
        let table = node.machine.table();
        let mut replicas = table.active();
        let fleet = node.machine.fleet();
        let is_joining = |(worker, state)| {
            state == WorkerState::Active && !table.is_active(fleet.replica(worker))
        };
        scenario.sets.is_fencing()
            || replicas.all(|replica| node.reports.fresh(self.env.now, replica.node).is_some())
                && !fleet.workers().any(is_joining)
    }

    /// Whether the leader has stopped waiting for a fenced worker to be closed.
    ///
    /// Closing takes a report from every replica. Without fencing, one that is down would hold up the scale-in for
    /// ever. No edit is lost: every replica had the worker's events on disk when the drain ended, the worker has made
    /// none since, and no replica joins while it leaves. The others close it when they can.
    fn has_waited_for_close(&mut self, leader: NodeId, worker: NodeId) -> bool {
        let node = &mut self.nodes[leader];
        // A leaving worker may have been admitted during the drain, and lack the events until it is fenced.
        let is_active = |(_, member): &(NodeId, Option<Member>)| *member == Some(Member::Active);
        !self.env.scenario.sets.is_fencing()
            && node.reports.waited_for_close(self.env.now, worker) >= CLOSE_WAIT
            && !node.leaving().iter().any(is_active)
    }

    fn ask_for_handover(&mut self, leader: NodeId, worker: NodeId, order: OrderId) {
        let Some(term) = self.nodes[leader].settled_term() else {
            return;
        };
        let env = &mut self.env;
        if worker == leader {
            let sent = env.now;
            self.nodes[worker].take_handover(env, (term, sent), order);
        } else {
            env.send(leader, worker, Parcel::Handover { term, order });
        }
    }

    /// Takes the next step for each leaving worker: fence it, wait until it is closed, remove it from the group, stop
    /// it.
    fn remove_leaving(&mut self, leader: NodeId) {
        for (worker, member) in self.nodes[leader].leaving() {
            match member {
                Some(Member::Active) => self.fence(leader, worker),
                // The first active replica proposes to close it once all replicas hold the same events from it.
                Some(Member::Fenced { .. }) if !self.has_waited_for_close(leader, worker) => {}
                _ => {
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
        let replica = self.nodes[leader].machine.fleet().replica(node);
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
