//! A simulated fleet, which both reports metrics and executes a controller's orders to resize it.
//!
//! Use it for tests, examples and dry runs. Nodes take time to start and to drain, the ready nodes share the load
//! evenly, and you can inject failures.

use alloc::collections::BTreeMap;
use alloc::rc::Rc;
use alloc::vec::Vec;
use core::cell::RefCell;

use super::{MetricProvider, OrderId, ScalingExecutor};
use crate::{Metric, NodeSample, NodeState, Observation};
use crate::{Micros, NodeId};

/// A simulated fleet for tests and dry runs, which is both a [`MetricProvider`] and a [`ScalingExecutor`].
///
/// Ready nodes share the load evenly. Clones are handles to the same fleet.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
/// use quorate::Micros;
/// use quorate::autoscale::controller::{InMemoryFleet, MetricProvider};
/// use quorate::autoscale::{Fleet, Level};
///
/// let mut fleet = InMemoryFleet::new(4, Micros::from_secs(60), Micros::from_secs(30));
/// fleet.set_load(2_000); // the work of two nodes
/// let observation = fleet.observe(Micros::ZERO)?;
/// assert_eq!(Fleet::of(&observation).cpu, Level::Complete(500));
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct InMemoryFleet(Rc<RefCell<FleetState>>);

#[derive(Debug)]
struct FleetState {
    nodes: BTreeMap<NodeId, Node>,
    /// The highest node ID assigned so far.
    last_id: u64,
    start_up_time: Micros,
    drain_time: Micros,
    /// The load of the whole fleet, in thousandths of a node.
    load: i64,
    /// The number of upcoming observations that will fail.
    observation_failures: u32,
    /// The number of upcoming requests to scale or drain that will fail.
    executor_failures: u32,
    /// The latest executed order. Orders with a lower ID are rejected.
    latest: Option<OrderId>,
    /// The executed orders, oldest first.
    carried_out: Vec<OrderId>,
}

#[derive(Clone, Copy, Debug)]
struct Node {
    ready_at: Micros,
    /// The last order that asked this node to drain, and the time at which the drain finishes.
    drain: Option<(OrderId, Micros)>,
}

impl InMemoryFleet {
    /// Creates a fleet of `size` ready nodes without load. A new node takes `start_up` to become
    /// ready, and draining a node takes `drain`.
    pub fn new(size: u32, start_up: Micros, drain: Micros) -> Self {
        let ready = Node {
            ready_at: Micros::ZERO,
            drain: None,
        };
        let last_id = u64::from(size);
        Self(Rc::new(RefCell::new(FleetState {
            nodes: (1..=last_id).map(|id| (NodeId(id), ready)).collect(),
            last_id,
            start_up_time: start_up,
            drain_time: drain,
            load: 0,
            observation_failures: 0,
            executor_failures: 0,
            latest: None,
            carried_out: Vec::new(),
        })))
    }

    /// Sets the total load of the fleet, in thousandths of one node's capacity.
    pub fn set_load(&self, load: i64) {
        self.0.borrow_mut().load = load;
    }

    /// Hides the fleet from its observer: the next `times` calls to [`MetricProvider::observe`] fail.
    pub fn hide(&self, times: u32) {
        self.0.borrow_mut().observation_failures = times;
    }

    /// Makes the next `times` requests to scale or drain fail.
    pub fn fail(&self, times: u32) {
        self.0.borrow_mut().executor_failures = times;
    }

    /// Returns the IDs of the executed scaling orders, oldest first and without duplicates.
    pub fn carried_out(&self) -> Vec<OrderId> {
        self.0.borrow().carried_out.clone()
    }
}

impl MetricProvider for InMemoryFleet {
    type Error = ProviderError;

    fn observe(&mut self, now: Micros) -> Result<Observation, ProviderError> {
        let mut fleet = self.0.borrow_mut();
        if fleet.observation_failures > 0 {
            fleet.observation_failures -= 1;
            return Err(ProviderError);
        }
        let state = |node: &Node| match node.drain {
            Some(_) => NodeState::Draining,
            None if now < node.ready_at => NodeState::Starting,
            None => NodeState::Ready,
        };
        let ready = fleet.nodes.values().map(state);
        let ready = ready.filter(|state| *state == NodeState::Ready).count();
        let load_per_node = i64::try_from(ready)
            .ok()
            .and_then(|ready| fleet.load.checked_div(ready));
        let samples = fleet.nodes.iter().map(|(&id, node)| {
            let state = state(node);
            let cpu = match load_per_node {
                Some(load) if state == NodeState::Ready => Metric::Fresh(load.min(1_000)),
                _ => Metric::Absent,
            };
            NodeSample {
                sampled_at: Some(now),
                cpu,
                memory: cpu.map(|_| 0),
                queue: cpu.map(|_| 0),
                ..NodeSample::unmeasured(id, state)
            }
        });
        Ok(Observation::new(samples.collect()).expect("node IDs are map keys, so they are unique"))
    }
}

impl ScalingExecutor for InMemoryFleet {
    type Error = ExecutorError;

    fn current(&self) -> u32 {
        let fleet = self.0.borrow();
        let staying = fleet.nodes.values().filter(|node| node.drain.is_none());
        u32::try_from(staying.count()).unwrap_or(u32::MAX)
    }

    fn scale_to(
        &mut self,
        now: Micros,
        order: OrderId,
        to: u32,
        remove: &[NodeId],
    ) -> Result<(), ExecutorError> {
        let mut fleet = self.0.borrow_mut();
        fleet.admit(order)?;
        // A repeated order has no further effect.
        if fleet.latest == Some(order) {
            return Ok(());
        }
        for node in remove {
            fleet.nodes.remove(node);
        }
        let ready_at = now + fleet.start_up_time;
        while fleet.nodes.len() < usize::try_from(to).unwrap_or(usize::MAX) {
            fleet.last_id += 1;
            let id = NodeId(fleet.last_id);
            fleet.nodes.insert(
                id,
                Node {
                    ready_at,
                    drain: None,
                },
            );
        }
        fleet.latest = Some(order);
        fleet.carried_out.push(order);
        Ok(())
    }

    fn drain(
        &mut self,
        now: Micros,
        order: OrderId,
        nodes: &[NodeId],
    ) -> Result<(), ExecutorError> {
        let mut fleet = self.0.borrow_mut();
        fleet.admit(order)?;
        let drained_at = now + fleet.drain_time;
        for node in nodes {
            if let Some(node) = fleet.nodes.get_mut(node) {
                // A node that is already draining keeps its finish time, but now belongs to this order.
                let (_, at) = node.drain.unwrap_or((order, drained_at));
                node.drain = Some((order, at));
            }
        }
        Ok(())
    }

    fn cancel_drain(&mut self, _: Micros, order: OrderId, nodes: &[NodeId]) {
        let mut fleet = self.0.borrow_mut();
        for node in nodes {
            if let Some(node) = fleet.nodes.get_mut(node) {
                node.drain = node.drain.filter(|(by, _)| *by != order);
            }
        }
    }

    fn is_drained(&self, now: Micros, node: NodeId) -> bool {
        let fleet = self.0.borrow();
        let node = fleet.nodes.get(&node);
        node.is_none_or(|node| node.drain.is_some_and(|(_, at)| at <= now))
    }
}

impl FleetState {
    /// Rejects an outdated order, or fails if a failure was injected.
    fn admit(&mut self, order: OrderId) -> Result<(), ExecutorError> {
        if let Some(latest) = self.latest.filter(|latest| order < *latest) {
            return Err(ExecutorError::Fenced { order, latest });
        }
        if self.executor_failures > 0 {
            self.executor_failures -= 1;
            // The fleet was told to fail, with `InMemoryFleet::fail`.
            return Err(ExecutorError::Told);
        }
        Ok(())
    }
}

/// A simulated failure to observe an [`InMemoryFleet`], injected with [`InMemoryFleet::hide`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("simulated failure to observe the fleet")]
pub struct ProviderError;

/// The reason why an [`InMemoryFleet`] did not execute an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExecutorError {
    /// A simulated failure, injected with [`InMemoryFleet::fail`].
    #[error("the fleet was told to fail")]
    Told,
    /// The order is outdated: the fleet has already executed a later order.
    #[error("{order} is outdated: {latest} was already received")]
    Fenced {
        /// The ID of the rejected order.
        order: OrderId,
        /// The ID of the latest order that the fleet executed.
        latest: OrderId,
    },
}
