//! The interface of an autoscaler in a replay.

use quorate_base::Micros;
use quorate_traces::arithmetic::{product, scaled};

use super::Sensors;

/// An autoscaler that chooses the size of a simulated fleet in each time step of a load replay.
pub trait Scaler {
    /// Returns the desired fleet size after `tick`. The replay clamps it to the model's bounds.
    fn decide(&mut self, tick: &Tick) -> u32;
}

/// The load and the fleet in one finished time step of a load replay, as an autoscaler ([`Scaler`]) observes them.
///
/// Work is measured in units that keep every number exact. One node can do `node_capacity` units per tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tick {
    /// When the decision is taken. The first tick begins at zero.
    pub at: Micros,
    /// How long a tick lasts.
    pub interval: Micros,
    /// The number of nodes that are ready or starting.
    pub nodes: u32,
    /// The number of nodes that were serving requests at the end of this tick.
    pub ready: u32,
    /// The work that arrived in this tick.
    pub load: u64,
    /// The work that was completed in this tick.
    pub served: u64,
    /// The work that is still queued at the end of the tick.
    pub queue: u64,
    /// The work that one node can do in a tick: the peak of the recording, in thousandths of a
    /// request.
    pub node_capacity: u64,
    /// Units of work per thousandth of a request.
    pub work_per_request: u64,
    /// The time for which the newest ready node had served at the end of this tick.
    pub newest_age: Micros,
    /// The time from the order of a node until it is ready.
    pub start_up: Micros,
    /// The sensors through which a policy sees the fleet. The other fields are exact.
    pub sensors: Sensors,
}

impl Tick {
    /// Returns the work that the fleet did in this time step of a load replay, in thousandths of what one node can do,
    /// rounded down.
    pub fn served_milli(&self) -> u64 {
        self.milli(self.served)
    }

    /// Returns the work queued in this time step of a load replay, in thousandths of what one node can do per step,
    /// rounded down.
    pub fn queue_milli(&self) -> u64 {
        self.milli(self.queue)
    }

    /// Returns the amount of work that all ready nodes together could have served in this time step of the replay.
    pub fn capacity(&self) -> u64 {
        product(self.node_capacity, self.ready)
    }

    /// Returns the number of nodes that are ordered but not ready yet.
    pub fn starting(&self) -> u32 {
        self.nodes - self.ready
    }

    fn milli(&self, work: u64) -> u64 {
        scaled(work, 1_000, self.node_capacity)
    }
}

/// A closure as a scaler.
pub(crate) struct FromFn<F>(pub(crate) F);

impl<F: FnMut(&Tick) -> u32> Scaler for FromFn<F> {
    fn decide(&mut self, tick: &Tick) -> u32 {
        self.0(tick)
    }
}
