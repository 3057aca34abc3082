//! The simulated cloud platform, which distributes load to the nodes, and boots and stops workers.
//!
//! A leader's order takes effect once, when the first node applies its log entry.

use std::collections::VecDeque;

use quorate_autoscale::controller::{Effect, Event, OrderId};
use quorate_autoscale::hpa::HpaRule;
use quorate_autoscale::kpa::KpaRule;
use quorate_autoscale::quorate::QuorateRule;
use quorate_autoscale::{BindingRule, StrategyRule};
use quorate_base::{Micros, NodeId, Random};
use quorate_traces::LoadCurve;

use super::nodes::Nodes;
use super::reach;
use crate::environment::Environment;
use crate::machine::Sizing;
use crate::node::{DECISIONS, Process};
use crate::notice::NoticeKind;
use crate::observer::ObservedOrderId;
use crate::orders::{AbandonedOrder, Orders, Stage};
use crate::queue::NodeEvent;
use crate::scenario::ServiceSpec;
use crate::sensor::Sensor;
use crate::situation::Situation;
use crate::snapshot::{DecisionView, LoadPoint};
use crate::totals::{FleetSample, Totals};

/// How many samples of the load are kept for the chart.
const POINTS: usize = 240;

/// The numbers of workers that the autoscaler ordered, drained and stopped.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Scalings {
    /// The number of workers ordered.
    pub out: u64,
    /// The number of workers told to drain.
    pub draining: u64,
    /// The number of workers switched off after draining.
    pub stopped: u64,
}

/// The load balancer's metrics of the whole fleet.
#[derive(Clone, Debug, Default)]
pub(super) struct FleetSensors {
    pub(super) rate_milli: Sensor,
    /// The busy nodes, in thousandths.
    pub(super) served_milli: Sensor,
    /// The requests that wait at ready nodes.
    pub(super) waiting: Sensor,
}

impl FleetSensors {
    fn record(&mut self, spec: &ServiceSpec, point: &LoadPoint) {
        let ready = u64::from(point.ready);
        self.rate_milli.record(spec, point.rate_milli);
        self.served_milli
            .record(spec, u64::from(point.cpu_permille) * ready);
        self.waiting
            .record(spec, point.queue_per_node.saturating_mul(ready));
    }
}

/// The platform's state, and the history that the charts show.
#[derive(Clone, Debug)]
pub(crate) struct Platform {
    pub(crate) load: LoadCurve,
    pub(crate) points: VecDeque<LoadPoint>,
    pub(crate) decisions: VecDeque<DecisionView>,
    pub(super) scalings: Scalings,
    pub(super) totals: Totals,
    pub(super) sensors: FleetSensors,
    /// The number of ready nodes, from each second in which it changed.
    pub(super) ready_counts: Vec<(Micros, u32)>,
    pub(super) samples: Vec<(Micros, FleetSample)>,
    pub(super) orders: Orders,
    /// The highest log index whose order was carried out.
    last_order: u64,
}

/// A scaling entry of the Raft log, as a node has applied it.
pub(super) struct ScalingEntry<'a> {
    pub(super) applied_by: NodeId,
    pub(super) index: u64,
    pub(super) term: u64,
    /// The controller's orders.
    pub(super) effects: &'a [Effect],
    /// The size of the fleet before and after each order.
    pub(super) sizes: &'a [Sizing],
    /// The workers to start.
    pub(super) boot: &'a [NodeId],
    /// The leaving workers whose machines are to boot again.
    pub(super) reserved: &'a [NodeId],
}

impl Platform {
    /// Creates a platform that has received no orders.
    pub(super) fn new(load: LoadCurve) -> Self {
        Self {
            load,
            points: VecDeque::new(),
            decisions: VecDeque::new(),
            scalings: Scalings::default(),
            totals: Totals::default(),
            sensors: FleetSensors::default(),
            ready_counts: Vec::new(),
            samples: Vec::new(),
            orders: Orders::default(),
            last_order: 0,
        }
    }

    /// Lets every node serve its share of the load for one second, and records the result.
    pub(super) fn serve(&mut self, env: &Environment, nodes: &mut Nodes, rate_milli: u64) {
        let ready = nodes.iter().filter(|node| node.is_ready()).count() as u64;
        let share = rate_milli / ready.max(1);
        let capacity = u64::from(env.scenario.service.capacity_per_node) * 1_000;
        for node in nodes.iter_mut().filter(|node| node.is_up()) {
            let arrivals = if node.is_ready() { share } else { 0 };
            // A paused node serves nothing, but the load balancer still sends it requests.
            let capacity = if node.can_step() { capacity } else { 0 };
            node.service.serve(arrivals, capacity);
            node.service.measure(&env.scenario.service);
        }
        if self.points.len() == POINTS {
            self.points.pop_front();
        }
        let point = measure(env.now, rate_milli, nodes);
        self.sensors.record(&env.scenario.service, &point);
        let sample = FleetSample {
            paid: point.ready + point.starting + point.draining,
            waiting: nodes.iter().map(|node| node.service.queue()).sum(),
            is_holding: self.decisions.back().is_some_and(is_holding),
        };
        if self
            .samples
            .last()
            .is_none_or(|(_, last)| differ(last, &sample))
        {
            self.samples.push((env.now, sample));
        }
        self.totals.most_waiting = self.totals.most_waiting.max(sample.waiting);
        self.totals.node_seconds += u64::from(sample.paid);
        self.totals.overloaded_seconds += u64::from(rate_milli > u64::from(point.ready) * capacity);
        if self
            .ready_counts
            .last()
            .is_none_or(|(_, ready)| *ready != point.ready)
        {
            self.ready_counts.push((env.now, point.ready));
        }
        self.points.push_back(point);
    }

    /// Records a leader's decision, and reports it if the size is to change. `events` are those of the controller's
    /// step, and `open` is the order that was open before that step.
    pub(super) fn decided(
        &mut self,
        env: &mut Environment,
        view: DecisionView,
        events: &[Event],
        open: Option<OrderId>,
    ) {
        let decision = &view.decision;
        if decision.current != decision.target {
            let outcome = self.orders.decisions.decided(view.clone(), events, open);
            let kind = NoticeKind::Decided {
                current: decision.current,
                target: decision.target,
                reason: match outcome.failure() {
                    Some(reason) => format!("Not carried out: {reason}. {decision}"),
                    None => decision.to_string(),
                },
            };
            env.notice(Some(view.by), kind);
        }
        if self.decisions.len() == DECISIONS {
            self.decisions.pop_front();
        }
        self.decisions.push_back(view);
    }

    /// Carries out the orders of a log entry. Does nothing if another node applied the entry first.
    pub(super) fn scale(
        &mut self,
        env: &mut Environment,
        nodes: &mut Nodes,
        entry: &ScalingEntry<'_>,
    ) {
        let ScalingEntry {
            applied_by: by,
            index,
            term,
            effects,
            sizes,
            boot,
            ..
        } = *entry;
        if index <= self.last_order {
            return;
        }
        self.last_order = index;
        let observer = &mut env.observer;
        for Sizing { order, from, to } in sizes {
            let (scaling, ledger) = (&mut observer.scaling, &mut observer.ledger);
            scaling.executed(ledger, by, order_name(*order), term, (*from, *to));
        }
        for text in self.orders.decisions.drop_before(env.now, term) {
            env.notice(None, NoticeKind::Impossible { text });
        }
        for effect in effects {
            self.track(env, effect, entry);
        }
        for &worker in boot {
            self.boot(env, nodes, worker);
        }
        let fleet_size = u32::try_from(nodes.fleet_size()).expect("at most 100 nodes");
        let (scaling, ledger) = env.scaling();
        scaling.sized(ledger, fleet_size);
    }

    /// Records what an applied effect means for its order.
    fn track(&mut self, env: &mut Environment, effect: &Effect, entry: &ScalingEntry<'_>) {
        let (now, orders) = (env.now, &mut self.orders);
        let ScalingEntry {
            sizes,
            boot,
            reserved,
            ..
        } = *entry;
        if let Effect::Drain { order, .. } | Effect::ScaleTo { order, .. } = effect
            && let Some(replaced) = orders.replace_waiting(now, *order)
        {
            report_abandoned(env, replaced);
        }
        match effect {
            Effect::Drain { order, nodes } => {
                orders.advance(now, *order, Stage::Draining, nodes.clone());
            }
            Effect::CancelDrain { order, .. } => {
                if let Some(abandoned) = orders.cancelled(now, *order) {
                    report_abandoned(env, abandoned);
                }
            }
            // The order had been applied before, so it has not changed the fleet.
            Effect::ScaleTo { order, .. } if sizes.iter().all(|sizing| sizing.order != *order) => {}
            Effect::ScaleTo {
                order,
                from,
                to,
                remove,
            } if to < from => {
                orders.advance(now, *order, Stage::Leaving, remove.clone());
            }
            Effect::ScaleTo {
                order, from, to, ..
            } if boot.len() + reserved.len() == (to - from) as usize => {
                let stage = Stage::booting_after(reserved.to_vec());
                orders.advance(now, *order, stage, [boot, reserved].concat());
            }
            Effect::ScaleTo {
                order, from, to, ..
            } => {
                let text = format!("scale from {from} to {to} nodes");
                let reason = format!(
                    "only {} of the {} machines it needs were free",
                    boot.len(),
                    to - from
                );
                report_abandoned(env, orders.abandon(now, *order, text, reason));
            }
        }
    }

    fn boot(&mut self, env: &mut Environment, nodes: &mut Nodes, worker: NodeId) {
        if nodes[worker].process != Process::Absent {
            return;
        }
        self.scalings.out += 1;
        let service = &env.scenario.service;
        // Each boot has a generator of its own, so that two policies get the same boot times from one seed.
        let mut random = Random::new(env.scenario.seed ^ self.scalings.out.rotate_left(32));
        let until = env.now + service.startup + random.span(Micros::ZERO, service.startup_jitter);
        let node = &mut nodes[worker];
        node.process = Process::Starting { until };
        node.schedule(env, until, NodeEvent::Boot);
        env.notice(Some(worker), NoticeKind::Ordered);
    }

    /// Switches a worker off, as the log entry at `index` orders, and boots its machine again if an order waits for it.
    /// Does nothing if another node applied the entry before node `by`.
    pub(super) fn stop(
        &mut self,
        env: &mut Environment,
        nodes: &mut Nodes,
        (by, index): (NodeId, u64),
        worker: NodeId,
        boots_again: bool,
    ) {
        if index <= self.last_order {
            return;
        }
        self.last_order = index;
        self.scalings.stopped += 1;
        self.orders.stopped(env.now, worker);
        let table = nodes[by].machine.table();
        let others: Vec<NodeId> = table.active().map(|replica| replica.node).collect();
        let (sets, ledger) = env.sets();
        sets.switched_off(ledger, worker, others);
        sets.discarded(nodes[worker].replica_id());
        nodes[worker].scale_in(env);
        let (consensus, ledger) = env.consensus();
        consensus.crashed(ledger, worker);
        if env.network.end_faults_of(worker) {
            reach::note_disturbance(env, nodes);
        }
        env.notice(Some(worker), NoticeKind::Stopped);
        if boots_again {
            self.boot(env, nodes, worker);
        }
    }
}

fn report_abandoned(env: &mut Environment, abandoned: &AbandonedOrder) {
    env.situations.insert(Situation::OrderAbandoned);
    let text = abandoned.to_string();
    env.notice(None, NoticeKind::Impossible { text });
}

/// Measures the current load and the state of the fleet.
fn measure(now: Micros, rate_milli: u64, nodes: &Nodes) -> LoadPoint {
    let count = |wanted: fn(&Process) -> bool| {
        let matching = nodes.iter().filter(|node| wanted(&node.process));
        u32::try_from(matching.count()).expect("at most 100 nodes")
    };
    let ready = count(|process| *process == Process::Running);
    let running = || nodes.iter().filter(|node| node.is_ready());
    let cpu: u32 = running().map(|node| node.service.cpu_permille()).sum();
    let queue: u64 = running().map(|node| node.service.queue()).sum();
    LoadPoint {
        at: now,
        rate_milli,
        cpu_permille: cpu / ready.max(1),
        queue_per_node: queue / u64::from(ready.max(1)),
        ready,
        starting: count(|process| matches!(process, Process::Starting { .. })),
        draining: count(|process| *process == Process::Draining),
    }
}

/// Returns whether two samples differ enough to record both. Small changes of a long queue are ignored, so that a
/// lasting overload does not add a sample every second.
fn differ(last: &FleetSample, next: &FleetSample) -> bool {
    (last.paid, last.is_holding) != (next.paid, next.is_holding)
        || last.waiting.abs_diff(next.waiting) > last.waiting / 128
}

/// Returns whether a decision adds no nodes and is bound by a rule that delays scaling.
fn is_holding(view: &DecisionView) -> bool {
    use StrategyRule::{Hpa, Kpa, Quorate};
    matches!(
        view.decision.binding,
        BindingRule::Strategy(
            Hpa(HpaRule::ScaleDownWindow)
                | Kpa(KpaRule::ScaleDownDelay | KpaRule::Panic)
                | Quorate(QuorateRule::Hold | QuorateRule::TooEarly | QuorateRule::Wait)
        )
    ) && view.decision.target <= view.decision.current
}

/// Converts an order's ID to the observer's type.
pub(super) fn order_name(order: OrderId) -> ObservedOrderId {
    ObservedOrderId {
        term: order.term,
        number: order.number,
    }
}
