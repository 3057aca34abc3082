//! A control loop that turns decisions into scaling orders.
//!
//! [`Controller`] is a state machine that runs on the leader. You pass inputs and the time to [`Controller::step`] and
//! perform the effects that it returns. It does no I/O itself.
//!
//! An *order* is one request to resize the fleet. The *executor* is your code that carries out orders and reports their
//! results. An order is *open* until it has succeeded, failed or been cancelled.
//!
//! * **One order at a time.** After an order completes, the controller waits until an observation
//!   shows the new size or [`ControllerSettings::settle_timeout`] passes.
//! * **Fencing.** Each order carries its leader's term. Reports about orders of other terms are
//!   ignored. An executor that has seen a later term must reject the order.
//! * **Draining.** A scale-in first asks the chosen nodes to finish their work. If that takes too
//!   long, the drain is cancelled and the nodes serve again.
//! * **A scale-in never blocks a scale-out.** If more nodes are needed, a drain is cancelled at once.
//!   So is a scale-in on which the executor has not reported within
//!   [`ControllerSettings::report_timeout`]. The scale-out follows at a later evaluation.
//! * **Backoff.** After a failure, the next order waits. The delay doubles with each failure, up to
//!   a cap, and has random jitter. Scale-out and scale-in have separate delays.
//! * **Restarts.** Store [`Controller::save`] before you perform effects (see
//!   [`Effects::must_save`]). After a restart, an open order is repeated with the same ID, and so
//!   is a cancellation until its nodes are seen back in service. An order whose outcome is unknown
//!   counts against the policy's budgets as if it had succeeded.
//!
//! ```
//! # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
//! use quorate::Micros;
//! use quorate::autoscale::Policy;
//! use quorate::autoscale::controller::{
//!     Controller, ControllerSettings, Driver, InMemoryFleet, ScalingExecutor,
//! };
//!
//! // Two nodes carry the load of two full nodes, so the fleet has no headroom.
//! let fleet = InMemoryFleet::new(2, Micros::from_secs(60), Micros::from_secs(30));
//! fleet.set_load(2_000);
//! let controller = Controller::new(Policy::default(), ControllerSettings::default())?;
//! let mut driver = Driver::new(controller, fleet.clone(), fleet.clone());
//! driver.lead(Micros::ZERO, 1)?;
//! let events = driver.turn(Micros::ZERO)?;
//! assert_eq!(events.len(), 3); // evaluated, scale-out started, scale-out completed
//! assert!(fleet.current() > 2);
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! # Choosing types
//!
//! Use [`Controller`] in your own event loop, or let [`Driver`] run it. To connect a cloud to the driver, implement
//! [`MetricProvider`] and [`ScalingExecutor`]. [`InMemoryFleet`] implements both for tests.

mod backoff;
mod cancellation;
mod driver;
mod effects;
mod error;
mod host;
mod in_memory;
mod order;
mod order_id;
mod overtaking;
mod settings;
mod state;

pub use driver::Driver;
pub use effects::{Effect, Effects, Event, Failure};
pub use error::ControllerError;
pub use host::{MetricProvider, ScalingExecutor};
pub use in_memory::{ExecutorError, InMemoryFleet, ProviderError};
pub use order_id::OrderId;
pub use settings::{ControllerSettings, ControllerSettingsError};
pub use state::ControllerState;

use alloc::string::String;
use alloc::vec::Vec;

use self::cancellation::Cancellation;
use self::order::{OpenOrder, Phase};
use self::state::Settling;
use super::history::History;
use super::{
    Action, Bug, Decision, Executed, Fleet, NodeState, Observation, Policy, Rule, State, clock,
    decide, decide_with,
};
use crate::{Micros, NodeId};

/// An input to [`Controller::step`]: a leadership change, an observation, a clock tick or a report on an order.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// This controller becomes the leader of `term`. Use term 1 if you have no leader election.
    Lead {
        /// The leadership term, which must be higher than any term in which another controller has led.
        term: u64,
    },
    /// Leadership of `term` and all earlier terms has ended.
    Deposed {
        /// The last leadership term that has ended.
        term: u64,
    },
    /// A new snapshot of the fleet. The controller checks whether draining nodes are gone, and whether the last order
    /// has taken effect. It also evaluates its policy if an evaluation is due.
    Observed(Observation),
    /// The fleet could not be observed. The controller makes no decision for one evaluation interval.
    Unobserved,
    /// A clock tick, which lets the controller handle timeouts.
    Tick,
    /// A node has finished draining and can be removed.
    Drained {
        /// The ID of the order that requested the drain.
        order: OrderId,
        /// The node that has finished draining.
        node: NodeId,
    },
    /// A scaling order was executed successfully.
    Executed {
        /// The ID of the executed order.
        order: OrderId,
    },
    /// A scaling order failed and will not take effect later.
    Failed {
        /// The ID of the failed order.
        order: OrderId,
        /// The error message. The controller keeps its first [`Failure::MAX_TEXT`] bytes.
        error: String,
    },
}

/// The state machine that evaluates a policy and issues scaling orders on the leader.
///
/// The [module documentation](self) has an example.
#[derive(Clone, Debug)]
pub struct Controller {
    policy: Policy,
    settings: ControllerSettings,
    /// The term in which this controller is the leader, if any. Never below `state.fence`, which is the lowest term in
    /// which the controller may still lead.
    leader_term: Option<u64>,
    state: ControllerState,
    history: History,
    effects: Effects,
}

impl Controller {
    /// Creates a controller for `policy` with empty state. It stays idle until it receives [`Input::Lead`].
    ///
    /// # Errors
    ///
    /// Fails if a setting is out of range: a zero timeout or backoff, a backoff above its cap,
    /// jitter above 1,000 or an invalid history size.
    pub fn new(
        policy: Policy,
        settings: ControllerSettings,
    ) -> Result<Self, ControllerSettingsError> {
        Self::restore(policy, settings, ControllerState::default())
    }

    /// Creates a controller that resumes from a saved `state`. It stays idle until it receives [`Input::Lead`].
    ///
    /// # Errors
    ///
    /// Fails if `settings` are invalid, as for [`Controller::new`], or if `state` is inconsistent.
    pub fn restore(
        policy: Policy,
        settings: ControllerSettings,
        state: ControllerState,
    ) -> Result<Self, ControllerSettingsError> {
        let history = settings.check()?;
        state.check()?;
        Ok(Self {
            policy,
            settings,
            leader_term: None,
            state,
            history,
            effects: Effects::default(),
        })
    }

    /// Returns the state that you must persist for the controller to survive a restart.
    pub const fn save(&self) -> &ControllerState {
        &self.state
    }

    /// Processes one input at time `now` and returns the resulting effects, which are valid until the next step.
    ///
    /// If the clock goes back by more than a minute, every wait continues from the new time, and an evaluation is due.
    /// After a smaller step, the controller keeps using the latest time it has seen.
    ///
    /// # Errors
    ///
    /// Returns [`ControllerError::TermIsOver`] for an [`Input::Lead`] whose term has ended, or if this controller has
    /// already led a later term. A rejected input changes nothing.
    pub fn step(&mut self, now: Micros, input: Input) -> Result<&Effects, ControllerError> {
        self.step_with(now, input, None)
    }

    /// Like [`Controller::step`]. If an evaluation is due, `rule` proposes the size, as in [`decide_with`]. If the rule
    /// returns `None`, the controller makes no decision for one evaluation interval.
    ///
    /// # Errors
    ///
    /// Fails as [`Controller::step`] does.
    pub fn step_with(
        &mut self,
        now: Micros,
        input: Input,
        rule: Option<&mut Rule<'_>>,
    ) -> Result<&Effects, ControllerError> {
        self.check_input(&input)?;
        let now = self.state.follow_clock(now);
        self.effects.clear();
        match input {
            Input::Lead { term } => self.lead(now, term),
            Input::Deposed { term } => self.depose(term),
            Input::Observed(observation) => self.handle_observed(now, &observation, rule),
            Input::Unobserved => self.skip_evaluation(now),
            Input::Tick => {}
            Input::Drained { order, node } => self.handle_drained(now, order, node),
            Input::Executed { order } => self.handle_executed(now, order),
            Input::Failed { order, error } => self.handle_failed(now, order, &error),
        }
        self.handle_timeouts(now);
        Ok(&self.effects)
    }

    /// Returns the time of the next evaluation or timeout, or `None` while this controller is not the leader.
    ///
    /// At that time, call [`Controller::step`] with an observation if [`Controller::observation_due`] returns `true`,
    /// and with a tick otherwise.
    pub fn next_deadline(&self) -> Option<Micros> {
        self.leader_term?;
        let order = self.state.open.as_ref().map(OpenOrder::deadline);
        let evaluation = self.next_evaluation();
        Some(order.map_or(evaluation, |order| order.min(evaluation)))
    }

    /// Returns `true` if this controller is the leader and an evaluation is due at `now`.
    pub fn observation_due(&self, now: Micros) -> bool {
        let clock = self.state.clock;
        self.leader_term.is_some()
            && (clock::step_back(clock, now).is_some() || now.max(clock) >= self.next_evaluation())
    }

    /// Returns the term in which this controller is the leader, or `None` if it is not the leader.
    pub const fn leads(&self) -> Option<u64> {
        self.leader_term
    }

    /// Returns the autoscaling policy that this controller evaluates.
    pub const fn policy(&self) -> &Policy {
        &self.policy
    }

    /// Returns the autoscaler state that the policy keeps between decisions.
    pub const fn state(&self) -> &State {
        &self.state.autoscaler
    }

    /// Returns the history of recent decisions.
    pub const fn history(&self) -> &History {
        &self.history
    }

    /// Returns the ID of the scaling order in progress, or `None` if there is none.
    pub fn open_order(&self) -> Option<OrderId> {
        self.state.open.as_ref().map(|order| order.id)
    }

    /// Returns the nodes that must still finish draining before the current scale-in can proceed.
    pub fn draining(&self) -> &[NodeId] {
        match self.state.open.as_ref().map(|order| &order.phase) {
            Some(Phase::Draining { waiting, .. }) => waiting,
            _ => &[],
        }
    }

    fn check_input(&self, input: &Input) -> Result<(), ControllerError> {
        match input {
            Input::Lead { term } if *term < self.state.fence => Err(ControllerError::TermIsOver {
                term: *term,
                first_possible: self.state.fence,
            }),
            _ => Ok(()),
        }
    }

    fn next_evaluation(&self) -> Micros {
        let (state, now) = (&self.state.autoscaler, self.state.clock);
        // The autoscaler's own times follow a step of the clock at its next evaluation, which cannot wait for them.
        let due = match state.last_evaluation() {
            Some(last) if clock::step_back(last, now).is_some() => now,
            _ => self.policy.next_evaluation(state),
        };
        due.max(self.state.skip_until)
    }

    /// Becomes the leader of `term`. An open order of the same term is repeated, as after a restart. An open order of
    /// an older term is abandoned.
    fn lead(&mut self, now: Micros, term: u64) {
        if self.leader_term == Some(term) {
            return;
        }
        self.leader_term = Some(term);
        self.state.fence = term;
        self.effects.must_save = true;
        // The last leader may have stopped before it performed these, and the nodes would then drain for ever.
        self.repeat_cancellations();
        match self.state.open.take() {
            Some(mut order) if order.id.term == term => {
                if self.policy.bugs().injects(Bug::RestartRenumbersOrder) {
                    self.state.orders += 1;
                    order.id.number = self.state.orders;
                }
                self.effects.orders.push(order.request());
                self.state.open = Some(order);
            }
            Some(order) => self.abandon(now, order, Failure::Fenced { by: term }),
            None => {}
        }
    }

    fn depose(&mut self, term: u64) {
        let first_possible = term.saturating_add(1);
        if first_possible > self.state.fence {
            self.state.fence = first_possible;
            self.effects.must_save = true;
        }
        self.leader_term = self.leader_term.filter(|term| *term >= self.state.fence);
    }

    fn handle_observed(
        &mut self,
        now: Micros,
        observation: &Observation,
        rule: Option<&mut Rule<'_>>,
    ) {
        if self.leader_term.is_none() {
            return;
        }
        self.check_settled(now, observation);
        let cancellations = &mut self.state.cancellations;
        cancellations.retain_mut(|it| it.is_pending_in(observation));
        self.mark_gone_nodes_drained(now, observation);
        if now >= self.next_evaluation() {
            self.evaluate(now, observation, rule);
        }
    }

    /// Stops waiting for the last executed order to take effect ("settle"), once `observation` shows the new size or
    /// the settle timeout has passed. The new size may appear as the requested size (`ordered`) or as the node count.
    fn check_settled(&mut self, now: Micros, observation: &Observation) {
        let is_over = |settling: &Settling| {
            now >= settling.until
                || observation.ordered() == Some(settling.size)
                || Fleet::of(observation).size() == settling.size
        };
        if self.state.settling.as_ref().is_some_and(is_over) {
            self.state.settling = None;
        }
    }

    /// Counts draining nodes that no longer exist as drained, because they have no work left to finish.
    fn mark_gone_nodes_drained(&mut self, now: Micros, observation: &Observation) {
        let Some(order) = &self.state.open else {
            return;
        };
        let id = order.id;
        let gone: Vec<NodeId> = self
            .draining()
            .iter()
            .copied()
            // A node that is merely missing from the observation may come back, so it does not count.
            .filter(|node| observation.state_of(*node) == Some(NodeState::Gone))
            .collect();
        for node in gone {
            self.handle_drained(now, id, node);
        }
    }

    fn skip_evaluation(&mut self, now: Micros) {
        self.state.skip_until = now + self.policy.evaluation_interval();
    }

    fn evaluate(&mut self, now: Micros, observation: &Observation, rule: Option<&mut Rule<'_>>) {
        let adjusted = order::with_pending_size(self.state.open.as_ref(), observation);
        let (policy, state) = (&self.policy, &mut self.state.autoscaler);
        // The size of an open order is no resize yet, and neither is the return to the old size if the order fails.
        let is_open = self.state.open.is_some();
        state.shown_size.take_if(|_| is_open);
        let decision = match rule {
            Some(rule) => decide_with(policy, state, &adjusted, now, rule),
            None => Some(decide(policy, state, &adjusted, now)),
        };
        state.shown_size.take_if(|_| is_open);
        let Some(decision) = decision else {
            return self.skip_evaluation(now);
        };
        self.effects.must_save = true;
        self.effects.events.push(Event::Evaluated {
            decision: decision.clone(),
        });
        self.history.record(decision.clone());
        self.act(now, decision, observation);
    }

    /// Issues an order for `decision`, unless another order is open or settling, or a backoff is active. A scale-in
    /// gives way to a decision that needs its nodes.
    fn act(&mut self, now: Micros, decision: Decision, observation: &Observation) {
        let bugs = self.policy.bugs();
        if let Some(order) = &self.state.open
            && !bugs.injects(Bug::IgnoresOpenOrder)
        {
            if overtaking::must_give_way(order, &decision, now)
                && !bugs.injects(Bug::ScaleOutWaitsForDrain)
            {
                self.close_order(|controller, order| {
                    controller.abandon(now, order, Failure::Overtaken);
                });
            }
            return;
        }
        let must_wait = overtaking::waits_for_settling(&self.state, &decision)
            && !bugs.injects(Bug::SkipsSettling)
            || decision.action == Action::In && cancellation::awaits_nodes(&decision, observation)
            || now < self.state.backoff(decision.action).until;
        if decision.action != Action::None && !must_wait {
            self.issue(now, decision, observation);
        } else if overtaking::lacks_nodes(&decision) {
            self.repeat_cancellations();
        }
    }

    /// Asks again for the nodes of cancelled drains that have not been seen back in service.
    fn repeat_cancellations(&mut self) {
        let cancellations = self.state.cancellations.iter().map(Cancellation::request);
        self.effects.orders.extend(cancellations);
    }

    fn issue(&mut self, now: Micros, decision: Decision, observation: &Observation) {
        let Some(term) = self.leader_term else {
            return;
        };
        self.state.orders += 1;
        let id = OrderId {
            term,
            number: self.state.orders,
        };
        let bugs = self.policy.bugs();
        let order = OpenOrder::new(id, &decision, observation, &self.settings, bugs, now);
        self.effects.orders.push(order.request());
        self.effects.events.push(order.started_event(decision));
        self.state.open = Some(order);
    }

    fn handle_drained(&mut self, now: Micros, id: OrderId, node: NodeId) {
        let report_timeout = self.settings.report_timeout;
        let Some(order) = self.reported_order(id) else {
            return;
        };
        let Phase::Draining { waiting, .. } = &mut order.phase else {
            return;
        };
        let before = waiting.len();
        waiting.retain(|each| *each != node);
        let (left, changed) = (waiting.len(), waiting.len() != before);
        if left == 0 {
            order.phase = Phase::asked(now, report_timeout);
            let request = order.request();
            self.effects.orders.push(request);
        }
        self.effects.must_save |= changed;
    }

    fn handle_executed(&mut self, now: Micros, id: OrderId) {
        if self
            .reported_order(id)
            .is_none_or(|order| order.is_draining())
        {
            return;
        }
        let settle_until = now + self.settings.settle_timeout;
        self.close_order(|controller, order| {
            controller.charge(now, &order);
            controller.state.settling = Some(Settling {
                size: order.to,
                until: settle_until,
            });
            if !controller
                .policy
                .bugs()
                .injects(Bug::KeepsBackoffAfterSuccess)
            {
                controller.state.backoff_mut(order.action()).reset();
            }
            controller.effects.events.push(order.completed_event());
        });
    }

    fn handle_failed(&mut self, now: Micros, id: OrderId, error: &str) {
        if self.reported_order(id).is_none() {
            return;
        }
        let failure = Failure::executor(error);
        self.close_order(|controller, order| {
            controller.back_off(now, &order);
            controller.cancel(now, order, failure);
        });
    }

    /// Handles the open order's deadline: cancels a drain that has timed out, or repeats a request that the executor
    /// has not reported on.
    fn handle_timeouts(&mut self, now: Micros) {
        let (Some(_), Some(order)) = (self.leader_term, &mut self.state.open) else {
            return;
        };
        if now < order.deadline() {
            return;
        }
        match &order.phase {
            Phase::Draining { .. } if self.policy.bugs().injects(Bug::RemovesAfterDrainTimeout) => {
                order.phase = Phase::asked(now, self.settings.report_timeout);
                self.effects.orders.push(order.request());
            }
            Phase::Draining { waiting, .. } => {
                let failure = Failure::drain_timed_out(waiting);
                self.close_order(|controller, order| {
                    controller.back_off(now, &order);
                    controller.cancel(now, order, failure);
                });
            }
            Phase::Asked { .. } => {
                order.record_resend(now, &self.settings);
                let request = order.request();
                self.effects.orders.push(request);
                self.effects.must_save = true;
            }
        }
    }

    /// Returns the open order if its ID is `id` and this controller leads in the order's term. Without this check, a
    /// late report on an earlier order could complete or fail the open one.
    fn reported_order(&mut self, id: OrderId) -> Option<&mut OpenOrder> {
        let leader_term = self.leader_term?;
        let accepts_any = self.policy.bugs().injects(Bug::AcceptsStaleReports);
        self.state
            .open
            .as_mut()
            .filter(|order| accepts_any || order.id == id && id.term == leader_term)
    }

    /// Removes the open order, if any, and passes it to `end`.
    fn close_order(&mut self, end: impl FnOnce(&mut Self, OpenOrder)) {
        if let Some(order) = self.state.open.take() {
            self.effects.must_save = true;
            end(self, order);
        }
    }

    /// Gives up an order without a report on it. Unless the order is still draining, the executor may already have
    /// resized the fleet, so the order is charged to the budgets.
    fn abandon(&mut self, now: Micros, order: OpenOrder, failure: Failure) {
        if !order.is_draining() && !self.policy.bugs().injects(Bug::AbandonedOrderIsFree) {
            self.charge(now, &order);
        }
        self.cancel(now, order, failure);
    }

    /// Ends an order as failed, and returns its draining or drained nodes to service.
    fn cancel(&mut self, now: Micros, order: OpenOrder, failure: Failure) {
        let size = cancellation::size_after(&order, &failure);
        self.state.autoscaler.assume_requested_size(size);
        if let Some(cancellation) = Cancellation::of(&order) {
            self.effects.orders.push(cancellation.request());
            self.state.cancellations.push(cancellation);
        }
        let retry_at = self.state.backoff(order.action()).until.max(now);
        self.effects
            .events
            .push(order.failed_event(failure, retry_at));
    }

    fn back_off(&mut self, now: Micros, order: &OpenOrder) {
        if self.policy.bugs().injects(Bug::SkipsBackoff) {
            return;
        }
        let (settings, id) = (self.settings, order.id);
        self.state
            .backoff_mut(order.action())
            .fail(&settings, id, now);
    }

    /// Records the order's size change, which starts cooldowns and charges budgets.
    fn charge(&mut self, now: Micros, order: &OpenOrder) {
        let change = Executed {
            from: order.from,
            to: order.to,
            at: now,
        };
        // Otherwise the next evaluation would move this change back too, and shorten its cooldown.
        self.state.autoscaler.follow_clock(&self.policy, now);
        // No observation counts while an order is open, so none has shown this change. After a step of the clock, it
        // could otherwise pass for the late report of an earlier resize, and use no budget.
        self.state.autoscaler.is_unreported = false;
        self.state.autoscaler.executed(&self.policy, change);
    }
}
