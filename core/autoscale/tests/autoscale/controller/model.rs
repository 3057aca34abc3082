//! A model of the controller, written from its documentation. Given an input and the policy's decision, it says which
//! effects and events must follow, and whether the state must be saved.

use std::collections::BTreeMap;

use quorate_autoscale::controller::{ControllerSettings, Effect, Event, Failure, Input, OrderId};
use quorate_autoscale::{Decision, Fleet, NodeState, Observation};
use quorate_base::{Micros, NodeId};

/// The step of the clock up to which time stands still instead.
const TOLERANCE: Micros = Micros::from_secs(60);

/// What a restart keeps.
#[derive(Clone, Debug, Default)]
pub(super) struct Model {
    pub(super) clock: Micros,
    pub(super) progress: Progress,
    /// The size that the last order should lead to, and the end of the wait for it.
    settling: Option<(u32, Micros)>,
    /// The nodes of cancelled orders that still seem to drain.
    returning: Vec<(OrderId, Vec<NodeId>)>,
    pub(super) skip_until: Micros,
}

/// What no restart may lose. A step that changes any of it must ask for a save.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Progress {
    pub(super) first_possible_term: u64,
    issued: u64,
    pub(super) open: Option<Order>,
    /// The failures in a row and the end of the backoff, for scale-out and for scale-in.
    backoffs: [(u32, Micros); 2],
    /// The sizes before and after the last change that counts against the budgets.
    pub(super) last_change: Option<(u32, u32)>,
    /// The requested size at the last evaluation, unless an order was open.
    shown: Option<u32>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Order {
    pub(super) id: OrderId,
    from: u32,
    pub(super) to: u32,
    remove: Vec<NodeId>,
    pub(super) draining: Vec<NodeId>,
    requests: u32,
    pub(super) deadline: Micros,
}

impl Order {
    fn is_scale_in(&self) -> bool {
        self.to < self.from
    }
}

/// One step of the model, and what it expects of the controller.
pub(super) struct Step<'a> {
    model: &'a mut Model,
    settings: ControllerSettings,
    leads: &'a mut Option<u64>,
    situations: &'a mut BTreeMap<&'static str, u64>,
    pub(super) expected: Expected,
}

#[derive(Default)]
pub(super) struct Expected {
    pub(super) effects: Vec<Effect>,
    pub(super) events: Vec<Event>,
    pub(super) must_save: bool,
    /// The size that the autoscaler must assume to be requested, if an order has failed.
    pub(super) assumed_size: Option<AssumedSize>,
}

pub(super) struct AssumedSize(pub(super) Option<u32>);

impl Model {
    /// Moves to the time `now`. If the clock went far back, every wait keeps its remaining length.
    pub(super) fn follow_clock(&mut self, now: Micros) {
        let step = self.clock.since(now);
        if step <= TOLERANCE {
            self.clock = self.clock.max(now);
            return;
        }
        let Progress { open, backoffs, .. } = &mut self.progress;
        let times = (backoffs.iter_mut().map(|(_, until)| until))
            .chain(open.iter_mut().map(|order| &mut order.deadline))
            .chain(self.settling.iter_mut().map(|(_, until)| until))
            .chain([&mut self.skip_until, &mut self.clock]);
        for time in times {
            *time = *time - step;
        }
    }
}

impl<'a> Step<'a> {
    pub(super) fn new(
        model: &'a mut Model,
        settings: ControllerSettings,
        leads: &'a mut Option<u64>,
        situations: &'a mut BTreeMap<&'static str, u64>,
    ) -> Self {
        let expected = Expected::default();
        Self {
            model,
            settings,
            leads,
            situations,
            expected,
        }
    }

    /// Takes an input. `decision` is the policy's, if the input is an observation for which an evaluation is due.
    pub(super) fn take(&mut self, input: &Input, decision: Option<&Decision>, interval: Micros) {
        let before = self.model.progress.clone();
        match input {
            Input::Lead { term } if *self.leads != Some(*term) => self.lead(*term),
            Input::Deposed { term } => {
                let first = &mut self.model.progress.first_possible_term;
                *first = (*first).max(term + 1);
                *self.leads = self.leads.filter(|own| own > term);
            }
            Input::Observed(observation) if self.leads.is_some() => {
                self.observe(observation);
                if let Some(decision) = decision {
                    self.act(decision, observation);
                }
            }
            Input::Unobserved => self.model.skip_until = self.model.clock + interval,
            Input::Drained { order, node } if self.is_open(*order) => self.drained(*node),
            Input::Executed { order } if self.is_open(*order) => self.executed(),
            Input::Failed { order, error } if self.is_open(*order) => {
                let error = error.clone();
                self.fail(Failure::Executor { error });
            }
            _ => {}
        }
        self.time_out();
        self.expected.must_save |= decision.is_some() || self.model.progress != before;
    }

    fn count(&mut self, situation: &'static str) {
        *self.situations.entry(situation).or_default() += 1;
    }

    fn open(&mut self) -> &mut Option<Order> {
        &mut self.model.progress.open
    }

    fn is_open(&mut self, id: OrderId) -> bool {
        *self.leads == Some(id.term) && self.open().as_ref().is_some_and(|open| open.id == id)
    }

    fn lead(&mut self, term: u64) {
        *self.leads = Some(term);
        self.model.progress.first_possible_term = term;
        self.expected.must_save = true;
        self.repeat_cancellations();
        match self.open().as_ref().map(|order| order.id.term) {
            Some(own) if own == term => {
                self.count("an order is repeated after a restart");
                self.request();
            }
            Some(_) => {
                self.count("an order is fenced");
                self.fail(Failure::Fenced { by: term });
            }
            None => {}
        }
    }

    fn observe(&mut self, observation: &Observation) {
        let sizes = [observation.ordered(), Some(Fleet::of(observation).size())];
        let now = self.model.clock;
        (self.model.settling)
            .take_if(|(size, until)| now >= *until || sizes.contains(&Some(*size)));
        for (_, nodes) in &mut self.model.returning {
            nodes.retain(|node| has_state(observation, *node, NodeState::Draining));
        }
        self.model.returning.retain(|(_, nodes)| !nodes.is_empty());
        for node in self.open().clone().into_iter().flat_map(|it| it.draining) {
            if has_state(observation, node, NodeState::Gone) {
                self.count("a draining node is gone");
                self.drained(node);
            }
        }
    }

    fn act(&mut self, decision: &Decision, observation: &Observation) {
        let evaluated = decision.clone();
        (self.expected.events).push(Event::Evaluated {
            decision: evaluated,
        });
        let (now, fleet) = (self.model.clock, Fleet::of(observation));
        let lacks_nodes = decision.target > fleet.size();
        let progress = &mut self.model.progress;
        let shown = observation.ordered().filter(|_| progress.open.is_none());
        if let (Some(from), Some(to)) = (std::mem::replace(&mut progress.shown, shown), shown)
            && from != to
            && progress.last_change.is_none_or(|(_, known)| known != to)
        {
            progress.last_change = Some((from, to));
        }
        if let Some(order) = self.open().clone() {
            let is_overdue = order.requests > 1 || now >= order.deadline;
            let can_give_way = !order.draining.is_empty() || is_overdue && lacks_nodes;
            if order.is_scale_in() && decision.target > order.to && can_give_way {
                self.count(match order.draining[..] {
                    [] => "an overdue scale-in is overtaken",
                    _ => "a drain is overtaken",
                });
                self.fail(Failure::Overtaken);
            }
            return;
        }
        let is_scale_in = decision.target < decision.current;
        let has_shrunk = (self.model.progress.last_change).is_some_and(|(from, to)| to < from);
        let is_settling = self.model.settling.is_some() && (is_scale_in || !has_shrunk);
        let counts_draining = observation.ordered().is_none()
            && fleet.draining > 0
            && decision.current > fleet.size();
        let is_backing_off = now < self.model.progress.backoffs[usize::from(is_scale_in)].1;
        let must_wait = is_settling || is_backing_off || is_scale_in && counts_draining;
        if decision.target != decision.current && !must_wait {
            self.issue(decision, observation);
        } else if lacks_nodes {
            self.repeat_cancellations();
        }
    }

    fn issue(&mut self, decision: &Decision, observation: &Observation) {
        self.model.progress.issued += 1;
        let (term, number) = (self.leads.unwrap(), self.model.progress.issued);
        let (order, from, to) = (OrderId { term, number }, decision.current, decision.target);
        let remove = least_useful(observation, from.saturating_sub(to));
        let drain = self.settings.drain_timeout.filter(|_| !remove.is_empty());
        *self.open() = Some(Order {
            id: order,
            from,
            to,
            draining: drain.map_or_default(|_| remove.clone()),
            remove,
            requests: 1,
            deadline: self.model.clock + drain.unwrap_or(self.settings.report_timeout),
        });
        self.request();
        let decision = decision.clone();
        self.expected.events.push(if to < from {
            Event::ScaleInStarted { order, decision }
        } else {
            Event::ScaleOutStarted { order, decision }
        });
    }

    fn request(&mut self) {
        let open = self.open().clone().unwrap();
        self.expected.effects.push(if open.draining.is_empty() {
            Effect::ScaleTo {
                order: open.id,
                from: open.from,
                to: open.to,
                remove: open.remove,
            }
        } else {
            Effect::Drain {
                order: open.id,
                nodes: open.draining,
            }
        });
    }

    fn repeat_cancellations(&mut self) {
        for (order, nodes) in self.model.returning.clone() {
            self.count("a cancellation is repeated");
            (self.expected.effects).push(Effect::CancelDrain { order, nodes });
        }
    }

    fn drained(&mut self, node: NodeId) {
        let deadline = self.model.clock + self.settings.report_timeout;
        let order = self.open().as_mut().unwrap();
        if order.draining == [node] {
            (order.draining, order.deadline) = (Vec::new(), deadline);
            self.request();
        } else if order.draining.contains(&node) {
            order.draining.retain(|other| *other != node);
            self.count("one of several nodes has drained");
        }
    }

    fn executed(&mut self) {
        let Some(open) = self.open().take_if(|order| order.draining.is_empty()) else {
            return;
        };
        let (order, from, to) = (open.id, open.from, open.to);
        self.model.progress.last_change = Some((from, to));
        self.model.progress.backoffs[usize::from(open.is_scale_in())] = Default::default();
        self.model.settling = Some((to, self.model.clock + self.settings.settle_timeout));
        self.expected.events.push(if open.is_scale_in() {
            Event::ScaleInCompleted { order, from, to }
        } else {
            Event::ScaleOutCompleted { order, from, to }
        });
    }

    fn time_out(&mut self) {
        let (now, settings) = (self.model.clock, self.settings);
        let is_leader = self.leads.is_some();
        let Some(order) = (self.open().as_mut()).filter(|it| is_leader && now >= it.deadline)
        else {
            return;
        };
        if order.draining.is_empty() {
            order.deadline = now + doubled(settings.report_timeout, order.requests, settings);
            order.requests += 1;
            self.count("a request is repeated");
            self.request();
        } else {
            let waiting = order.draining.iter().copied().take(8).collect();
            self.count("a drain times out");
            self.fail(Failure::DrainTimedOut { waiting });
        }
    }

    fn fail(&mut self, failure: Failure) {
        let open = self.open().take().unwrap();
        let (order, from, to, now) = (open.id, open.from, open.to, self.model.clock);
        let is_unreported = matches!(failure, Failure::Fenced { .. } | Failure::Overtaken);
        let progress = &mut self.model.progress;
        let (failures, until) = &mut progress.backoffs[usize::from(open.is_scale_in())];
        if !is_unreported {
            *until = now + doubled(self.settings.backoff, *failures, self.settings);
            *failures += 1;
        } else if open.draining.is_empty() {
            // The executor may have resized the fleet.
            progress.last_change = Some((from, to));
        }
        let retry_at = now.max(*until);
        let may_reach_either = open.is_scale_in() || is_unreported;
        self.expected.assumed_size = Some(AssumedSize(may_reach_either.then_some(from.max(to))));
        self.expected.events.push(if open.is_scale_in() {
            Event::ScaleInFailed {
                order,
                from,
                to,
                failure,
                retry_at,
            }
        } else {
            Event::ScaleOutFailed {
                order,
                from,
                to,
                failure,
                retry_at,
            }
        });
        if !open.remove.is_empty() {
            let nodes = open.remove;
            self.model.returning.push((order, nodes.clone()));
            (self.expected.effects).push(Effect::CancelDrain { order, nodes });
        }
    }
}

fn doubled(wait: Micros, times: u32, settings: ControllerSettings) -> Micros {
    wait.times(1 << times.min(20)).min(settings.backoff_cap)
}

fn has_state(observation: &Observation, node: NodeId, state: NodeState) -> bool {
    (observation.nodes().iter()).any(|sample| (sample.node, sample.state) == (node, state))
}

/// Returns the nodes to remove: unready before starting before ready ones, and the highest IDs first.
fn least_useful(observation: &Observation, count: u32) -> Vec<NodeId> {
    let order = [NodeState::Ready, NodeState::Starting, NodeState::Unready];
    let mut ranked = Vec::new();
    for sample in observation.nodes() {
        if let Some(rank) = order.iter().position(|state| *state == sample.state) {
            ranked.push((rank, sample.node));
        }
    }
    ranked.sort_unstable();
    let chosen = ranked.into_iter().rev().take(count as usize);
    chosen.map(|(_, id)| id).collect()
}
