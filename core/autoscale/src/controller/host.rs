//! The two traits that connect a controller to real infrastructure.
//!
//! A [`Controller`](super::Controller) does no I/O: it only returns orders to resize the fleet. A
//! [`Driver`](super::Driver) runs the controller and calls these traits. If you run the controller yourself, for
//! example in an async task, you need neither trait.

use core::fmt;

use super::OrderId;
use crate::Observation;
use crate::{Micros, NodeId};

/// A source of observations: the fleet's nodes and their metrics.
pub trait MetricProvider {
    /// The error returned when the fleet cannot be observed.
    type Error: fmt::Display;

    /// Returns a snapshot of the fleet at time `now`. The provider must mark metrics that are too old as stale.
    ///
    /// # Errors
    ///
    /// Fails if the fleet cannot be observed. The controller then skips this evaluation.
    fn observe(&mut self, now: Micros) -> Result<Observation, Self::Error>;
}

/// An interface to the infrastructure that adds, drains and removes nodes.
///
/// Calls must be idempotent: any of them may be repeated with the same [`OrderId`]. That ID includes the term of the
/// leader that issued the order. If you have already seen a later term, reject the order, because it comes from a
/// deposed leader.
pub trait ScalingExecutor {
    /// The error returned when a scaling order cannot be executed.
    type Error: fmt::Display;

    /// Returns the number of nodes in the fleet, including those that are still starting.
    fn current(&self) -> u32;

    /// Resizes the fleet to `to` nodes. For a scale-in, `remove` lists the nodes to remove.
    ///
    /// # Errors
    ///
    /// Fails if `order` belongs to an outdated term or the fleet cannot be resized.
    fn scale_to(
        &mut self,
        now: Micros,
        order: OrderId,
        to: u32,
        remove: &[NodeId],
    ) -> Result<(), Self::Error>;

    /// Starts draining `nodes`: they finish their current work and take no new work.
    ///
    /// # Errors
    ///
    /// Fails if `order` belongs to an outdated term or the drain cannot be started.
    fn drain(&mut self, now: Micros, order: OrderId, nodes: &[NodeId]) -> Result<(), Self::Error>;

    /// Returns `nodes` to service, except those that another order has since asked to drain.
    fn cancel_drain(&mut self, now: Micros, order: OrderId, nodes: &[NodeId]);

    /// Returns `true` if `node` has finished draining.
    fn is_drained(&self, now: Micros, node: NodeId) -> bool;
}
