//! A synchronous loop that connects a controller to a metric provider and an executor.
//!
//! The controller decides, the provider observes the fleet, and the executor carries out the controller's orders to
//! resize the fleet. The driver has no threads and no clock. Call [`Driver::turn`] with the current time, no later than
//! [`Driver::next_deadline`]. That call blocks on the executor, so use an executor that returns quickly: an in-memory
//! fleet, or a cloud API that accepts an order without waiting for it to finish.

use alloc::collections::VecDeque;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::{Controller, ControllerError, Effect, Event, Input, MetricProvider, ScalingExecutor};
use crate::{Micros, Rule};

/// A synchronous loop that runs a [`Controller`] against a [`MetricProvider`] and a [`ScalingExecutor`].
///
/// The driver has no threads and no clock: call [`Driver::turn`] no later than [`Driver::next_deadline`]. The [module
/// documentation](super) has an example.
#[derive(Clone, Debug)]
pub struct Driver<P, E> {
    controller: Controller,
    provider: P,
    executor: E,
}

impl<P: MetricProvider, E: ScalingExecutor> Driver<P, E> {
    /// Creates a driver that feeds `controller` with metrics from `provider` and sends its orders to `executor`.
    pub const fn new(controller: Controller, provider: P, executor: E) -> Self {
        Self {
            controller,
            provider,
            executor,
        }
    }

    /// Returns the controller that this driver runs.
    pub const fn controller(&self) -> &Controller {
        &self.controller
    }

    /// Returns the latest time at which to call [`Driver::turn`], or `None` while the controller is not the leader.
    pub fn next_deadline(&self) -> Option<Micros> {
        self.controller.next_deadline()
    }

    /// Makes the controller the leader of `term`, so that it may scale the fleet, and returns the resulting events.
    ///
    /// # Errors
    ///
    /// Returns [`ControllerError::TermIsOver`] if `term` has ended or the controller has led a later term.
    pub fn lead(&mut self, now: Micros, term: u64) -> Result<Vec<Event>, ControllerError> {
        let mut events = Vec::new();
        self.step(now, Input::Lead { term }, None, &mut events)?;
        Ok(events)
    }

    /// Ends the controller's leadership of `term` and all earlier terms, and returns the resulting events.
    ///
    /// # Errors
    ///
    /// Never fails: the controller rejects only [`Input::Lead`].
    pub fn depose(&mut self, now: Micros, term: u64) -> Result<Vec<Event>, ControllerError> {
        let mut events = Vec::new();
        self.step(now, Input::Deposed { term }, None, &mut events)?;
        Ok(events)
    }

    /// Runs one iteration of the control loop at time `now`, and returns the resulting events.
    ///
    /// The driver polls draining nodes, observes the fleet if an evaluation is due, and handles timeouts.
    ///
    /// # Errors
    ///
    /// Never fails: the controller rejects only [`Input::Lead`]. A provider error skips the evaluation, and an executor
    /// error is reported as an [`Event`].
    pub fn turn(&mut self, now: Micros) -> Result<Vec<Event>, ControllerError> {
        self.turn_with(now, None)
    }

    /// Like [`Driver::turn`]. If an evaluation is due, `rule` proposes the size, as in [`Controller::step_with`].
    ///
    /// # Errors
    ///
    /// Never fails, like [`Driver::turn`].
    pub fn turn_with(
        &mut self,
        now: Micros,
        rule: Option<&mut Rule<'_>>,
    ) -> Result<Vec<Event>, ControllerError> {
        let mut events = Vec::new();
        if let Some(order) = self.controller.open_order() {
            let waiting = self.controller.draining().to_vec();
            for node in waiting {
                if self.executor.is_drained(now, node) {
                    self.step(now, Input::Drained { order, node }, None, &mut events)?;
                }
            }
        }
        let input = if self.controller.observation_due(now) {
            self.provider
                .observe(now)
                .map_or(Input::Unobserved, Input::Observed)
        } else {
            Input::Tick
        };
        self.step(now, input, rule, &mut events)?;
        Ok(events)
    }

    /// Passes `input` to the controller and performs the resulting effects. The result of an effect becomes another
    /// input, so this repeats until no input is left.
    fn step(
        &mut self,
        now: Micros,
        input: Input,
        mut rule: Option<&mut Rule<'_>>,
        events: &mut Vec<Event>,
    ) -> Result<(), ControllerError> {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            let effects = self.controller.step_with(now, input, rule.take())?;
            events.extend_from_slice(&effects.events);
            let orders = effects.orders.clone();
            inputs.extend(orders.iter().filter_map(|effect| self.perform(now, effect)));
        }
        Ok(())
    }

    /// Performs one effect. Returns the input that reports its result to the controller, if the result needs a report.
    fn perform(&mut self, now: Micros, effect: &Effect) -> Option<Input> {
        let (order, outcome) = match effect {
            Effect::ScaleTo {
                order, to, remove, ..
            } => (*order, self.executor.scale_to(now, *order, *to, remove)),
            Effect::Drain { order, nodes } => {
                // A drain that starts successfully needs no report. `turn` polls the nodes until they have drained.
                let failed = self.executor.drain(now, *order, nodes).err()?;
                (*order, Err(failed))
            }
            Effect::CancelDrain { order, nodes } => {
                self.executor.cancel_drain(now, *order, nodes);
                return None;
            }
        };
        Some(match outcome {
            Ok(()) => Input::Executed { order },
            Err(error) => Input::Failed {
                order,
                error: error.to_string(),
            },
        })
    }
}
