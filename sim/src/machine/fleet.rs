//! The replicated record of which workers should exist, and in which state.
//!
//! A worker is ordered, serves, drains and leaves. The log records each stage, so that a new leader continues where the
//! last one stopped. Each order has a number and is applied once, however often a controller repeats it.
//!
//! The platform has only as many machines as the fleet's maximum, and a worker that leaves still occupies one. An order
//! that finds too few free machines reserves those of leaving workers. Each boots again as soon as it has stopped.

use std::collections::{BTreeMap, BTreeSet};

use quorate_autoscale::controller::{Effect, OrderId};
use quorate_base::NodeId;
use quorate_base::codec::{DecodeError, Reader, put_varint};
use quorate_crdt::ReplicaId;

/// The stage that the log assigns to a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WorkerState {
    /// The worker is serving or booting.
    Active,
    /// The worker takes no new work and finishes its backlog. The drain can still be cancelled.
    Draining { order: OrderId },
    /// The worker hands over its data and will be switched off.
    Leaving { order: OrderId },
}

/// A change of the fleet size, and the order that caused it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Sizing {
    pub(crate) order: OrderId,
    pub(crate) from: u32,
    pub(crate) to: u32,
}

/// The workers, and the last order that was applied.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Fleet {
    workers: BTreeMap<NodeId, WorkerState>,
    /// The last order that changed the size.
    last_order: Option<OrderId>,
    /// How many workers of each name have been stopped.
    stopped: BTreeMap<NodeId, u64>,
    /// The leaving workers whose machines the last order waits for.
    reserved: BTreeSet<NodeId>,
}

impl Fleet {
    /// Applies an order. For a new order that changes the size, returns the change and the workers to boot. `free`
    /// lists the IDs that workers may have.
    pub(crate) fn apply(
        &mut self,
        effect: &Effect,
        free: impl Iterator<Item = NodeId>,
    ) -> Option<(Sizing, Vec<NodeId>)> {
        match effect {
            Effect::Drain { order, nodes } => {
                // The fleet is to shrink, so an earlier order must not add to it any more.
                self.reserved.clear();
                self.update_states(nodes, |state| match state {
                    WorkerState::Active => WorkerState::Draining { order: *order },
                    other => other,
                });
            }
            Effect::CancelDrain { nodes, .. } => {
                self.update_states(nodes, |state| match state {
                    WorkerState::Draining { .. } => WorkerState::Active,
                    other => other,
                });
            }
            Effect::ScaleTo {
                order,
                from,
                to,
                remove,
            } if self.last_order.is_none_or(|last| last < *order) => {
                self.last_order = Some(*order);
                self.update_states(remove, |_| WorkerState::Leaving { order: *order });
                let missing = to.saturating_sub(*from) as usize;
                let started = self.start(missing, free);
                self.reserve(missing - started.len());
                let (order, from, to) = (*order, *from, *to);
                return Some((Sizing { order, from, to }, started));
            }
            Effect::ScaleTo { .. } => {}
        }
        None
    }

    /// Removes a worker that is leaving, or replaces it with a new one if its machine is reserved. Returns `false` if
    /// it was not leaving.
    pub(crate) fn stop(&mut self, worker: NodeId) -> bool {
        let is_leaving = matches!(self.workers.get(&worker), Some(WorkerState::Leaving { .. }));
        if is_leaving {
            self.workers.remove(&worker);
            *self.stopped.entry(worker).or_default() += 1;
            if self.reserved.remove(&worker) {
                self.workers.insert(worker, WorkerState::Active);
            }
        }
        is_leaving
    }

    /// Returns the leaving workers whose machines the last order waits for.
    pub(crate) fn reserved(&self) -> Vec<NodeId> {
        self.reserved.iter().copied().collect()
    }

    /// Iterates over the workers in order of ID.
    pub(crate) fn workers(&self) -> impl Iterator<Item = (NodeId, WorkerState)> + '_ {
        self.workers.iter().map(|(&worker, &state)| (worker, state))
    }

    /// Returns the state of a worker, or `None` if it is not part of the fleet.
    pub(crate) fn state(&self, worker: NodeId) -> Option<WorkerState> {
        self.workers.get(&worker).copied()
    }

    /// Returns the replica ID of the current or next node with this name. No two workers share one.
    pub(crate) fn replica(&self, node: NodeId) -> ReplicaId {
        let incarnation = self.stopped.get(&node).copied().unwrap_or(0);
        ReplicaId { node, incarnation }
    }

    /// Returns whether a replica belongs to a worker that is leaving or has stopped.
    pub(crate) fn is_dismissed(&self, replica: ReplicaId) -> bool {
        replica != self.replica(replica.node)
            || matches!(self.state(replica.node), Some(WorkerState::Leaving { .. }))
    }

    /// Returns whether `order` was the last to change the size, and all workers that it removes are gone.
    pub(crate) fn is_carried_out(&self, order: OrderId) -> bool {
        let is_leaving = |state: &WorkerState| *state == WorkerState::Leaving { order };
        self.last_order == Some(order) && !self.workers.values().any(is_leaving)
    }

    /// Appends the fleet to a snapshot.
    pub(crate) fn encode_into(&self, out: &mut Vec<u8>) {
        put_order(out, self.last_order);
        put_varint(out, self.workers.len() as u64);
        for (worker, state) in &self.workers {
            put_varint(out, worker.0);
            let (tag, order) = match *state {
                WorkerState::Active => (0, None),
                WorkerState::Draining { order } => (1, Some(order)),
                WorkerState::Leaving { order } if self.reserved.contains(worker) => {
                    (3, Some(order))
                }
                WorkerState::Leaving { order } => (2, Some(order)),
            };
            put_varint(out, tag);
            put_order(out, order);
        }
        put_varint(out, self.stopped.len() as u64);
        for (worker, count) in &self.stopped {
            put_varint(out, worker.0);
            put_varint(out, *count);
        }
    }

    /// Reads what [`encode_into`](Self::encode_into) wrote.
    pub(crate) fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let last_order = read_order(reader)?;
        let (mut workers, mut reserved) = (BTreeMap::new(), BTreeSet::new());
        // Each worker takes at least three bytes: its ID, its state and its order.
        for _ in 0..reader.count(3)? {
            let worker = NodeId(reader.varint()?);
            let offset = reader.offset();
            let state = match (reader.varint()?, read_order(reader)?) {
                (0, None) => WorkerState::Active,
                (1, Some(order)) => WorkerState::Draining { order },
                (2, Some(order)) => WorkerState::Leaving { order },
                (3, Some(order)) => {
                    reserved.insert(worker);
                    WorkerState::Leaving { order }
                }
                _ => return Err(Reader::bad_value(offset, "the state of a worker")),
            };
            workers.insert(worker, state);
        }
        let mut stopped = BTreeMap::new();
        for _ in 0..reader.count(2)? {
            stopped.insert(NodeId(reader.varint()?), reader.varint()?);
        }
        Ok(Self {
            workers,
            last_order,
            stopped,
            reserved,
        })
    }

    fn update_states(&mut self, workers: &[NodeId], to: impl Fn(WorkerState) -> WorkerState) {
        for worker in workers {
            if let Some(state) = self.workers.get_mut(worker) {
                *state = to(*state);
            }
        }
    }

    /// Adds up to `missing` workers with unused IDs from `free`, and returns them.
    fn start(&mut self, missing: usize, free: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
        let started: Vec<NodeId> = free
            .filter(|node| !self.workers.contains_key(node))
            .take(missing)
            .collect();
        let active = started.iter().map(|&node| (node, WorkerState::Active));
        self.workers.extend(active);
        started
    }

    /// Reserves the machines of up to `missing` leaving workers, in place of any earlier reservation.
    fn reserve(&mut self, missing: usize) {
        self.reserved = self
            .workers()
            .filter(|(_, state)| matches!(state, WorkerState::Leaving { .. }))
            .map(|(worker, _)| worker)
            .take(missing)
            .collect();
    }
}

fn put_order(out: &mut Vec<u8>, order: Option<OrderId>) {
    put_varint(out, u64::from(order.is_some()));
    if let Some(order) = order {
        put_varint(out, order.term);
        put_varint(out, order.number);
    }
}

fn read_order(reader: &mut Reader<'_>) -> Result<Option<OrderId>, DecodeError> {
    let offset = reader.offset();
    match reader.varint()? {
        0 => Ok(None),
        1 => Ok(Some(OrderId {
            term: reader.varint()?,
            number: reader.varint()?,
        })),
        _ => Err(Reader::bad_value(offset, "an order or none")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FREE: [NodeId; 3] = [NodeId(6), NodeId(7), NodeId(8)];

    fn scale(number: u64, from: u32, to: u32, remove: &[NodeId]) -> Effect {
        Effect::ScaleTo {
            order: OrderId { term: 1, number },
            from,
            to,
            remove: remove.to_vec(),
        }
    }

    #[test]
    fn an_order_is_applied_once() {
        let mut fleet = Fleet::default();
        let order = scale(1, 5, 7, &[]);
        let (_, started) = fleet.apply(&order, FREE.into_iter()).unwrap();
        assert_eq!(started, [NodeId(6), NodeId(7)]);
        assert_eq!(fleet.apply(&order, FREE.into_iter()), None);
        assert_eq!(fleet.workers().count(), 2);
    }

    #[test]
    fn a_successor_has_another_replica_id_also_after_a_snapshot() {
        let (mut fleet, worker) = (Fleet::default(), NodeId(6));
        fleet.apply(&scale(1, 5, 6, &[]), FREE.into_iter());
        let first = fleet.replica(worker);
        assert!(!fleet.is_dismissed(first));
        fleet.apply(&scale(2, 6, 5, &[worker]), FREE.into_iter());
        assert!(fleet.is_dismissed(first));
        fleet.stop(worker);
        fleet.apply(&scale(3, 5, 6, &[]), FREE.into_iter());
        let mut bytes = Vec::new();
        fleet.encode_into(&mut bytes);
        let fleet = Fleet::read(&mut Reader::new(&bytes)).unwrap();
        assert!(fleet.is_dismissed(first) && !fleet.is_dismissed(fleet.replica(worker)));
    }

    /// A fleet at its maximum, in which n8 is leaving and a later order waits for its machine.
    fn waiting_for_n8() -> Fleet {
        let mut fleet = Fleet::default();
        fleet.apply(&scale(1, 5, 8, &[]), FREE.into_iter());
        fleet.apply(&scale(2, 8, 7, &[NodeId(8)]), FREE.into_iter());
        fleet.apply(&scale(3, 7, 8, &[]), FREE.into_iter());
        fleet
    }

    #[test]
    fn a_reserved_machine_gets_a_new_worker_also_after_a_snapshot() {
        let mut bytes = Vec::new();
        waiting_for_n8().encode_into(&mut bytes);
        let mut fleet = Fleet::read(&mut Reader::new(&bytes)).unwrap();
        let leaver = fleet.replica(NodeId(8));
        assert!(fleet.stop(NodeId(8)));
        assert_eq!(fleet.state(NodeId(8)), Some(WorkerState::Active));
        assert!(fleet.is_dismissed(leaver));
        assert!(!fleet.stop(NodeId(8)), "a repeated stop is for the leaver");
    }

    #[test]
    fn a_scale_in_ends_a_reservation() {
        let (order, nodes) = (OrderId { term: 1, number: 4 }, vec![NodeId(7)]);
        for effect in [scale(4, 7, 6, &nodes), Effect::Drain { order, nodes }] {
            let mut fleet = waiting_for_n8();
            fleet.apply(&effect, FREE.into_iter());
            fleet.stop(NodeId(8));
            assert_eq!(fleet.state(NodeId(8)), None);
        }
    }

    #[test]
    fn who_leaves_is_not_called_back() {
        let mut fleet = Fleet::default();
        fleet.apply(&scale(1, 5, 6, &[]), FREE.into_iter());
        let (order, nodes) = (OrderId { term: 1, number: 2 }, vec![NodeId(6)]);
        let drain = Effect::Drain {
            order,
            nodes: nodes.clone(),
        };
        fleet.apply(&drain, FREE.into_iter());
        fleet.apply(&scale(2, 6, 5, &nodes), FREE.into_iter());
        fleet.apply(&Effect::CancelDrain { order, nodes }, FREE.into_iter());
        assert_eq!(fleet.state(NodeId(6)), Some(WorkerState::Leaving { order }));
        assert!(!fleet.is_carried_out(order));
        assert!(fleet.stop(NodeId(6)) && fleet.is_carried_out(order));
        assert!(!fleet.stop(NodeId(6)));
    }
}
