//! Lets a viewer keep its own state about the replicated sets or the elections inside a run.
//!
//! The watcher is copied with every checkpoint, so its state is right after a seek or an undo. It only reads, so it
//! cannot change the run.

use std::any::Any;
use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};

use quorate_base::{Micros, NodeId};
use quorate_raft::Message;
use quorate_replica::{Replica, SyncMessage};

pub use crate::change::Change;
use crate::change::Listener;
use crate::network::Parcel;
use crate::snapshot::LinkView;
pub use crate::votes::{ElectionWatcher, Obstacle, RaftEvent};
use crate::world::World;

/// A callback interface through which you observe the replicas of the replicated set as they write, merge and prune
/// during a simulation. Install one with [`Lab::watch_sets`](crate::Lab::watch_sets).
pub trait SetWatcher: Any + Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// Called after a replica has written, merged or pruned.
    fn replica_changed(&mut self, change: &Change<'_>);

    /// Called once a simulated second, and after every action and fault.
    fn inspect(&mut self, cluster: Cluster<'_>);

    /// Returns a copy for a checkpoint.
    fn duplicate(&self) -> Box<dyn SetWatcher>;

    /// Estimates the bytes that a copy takes.
    fn footprint(&self) -> usize;
}

impl Clone for Box<dyn SetWatcher> {
    fn clone(&self) -> Self {
        self.duplicate()
    }
}

impl Listener for Box<dyn SetWatcher> {
    fn on_change(&mut self, change: &Change<'_>) {
        self.replica_changed(change);
    }

    fn boxed_clone(&self) -> Box<dyn Listener> {
        Box::new(self.duplicate())
    }

    fn bytes(&self) -> usize {
        self.footprint()
    }
}

/// A message of Raft or of the replicated set that is on its way to a running node.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct InFlight<'a> {
    /// A number that is unique in the run, and rises in the order of sending.
    pub id: u64,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The time at which it was sent.
    pub sent: Micros,
    /// The time at which it will arrive.
    pub arrives: Micros,
    /// The message.
    pub payload: Payload<'a>,
}

/// The kernel's message in an [`InFlight`].
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Payload<'a> {
    /// A message between voters.
    Raft(&'a Message),
    /// A message between replicas.
    Sync(&'a SyncMessage),
}

/// A read-only view of a simulated cluster's CRDT replicas and the network links between them.
#[derive(Clone, Copy, Debug)]
pub struct Cluster<'a>(pub &'a World);

impl<'a> Cluster<'a> {
    /// Returns the current simulated time of the cluster.
    pub fn now(self) -> Micros {
        self.0.now()
    }

    /// Returns the replicated set's replica on each simulated node that is up, in node order.
    pub fn replicas(self) -> impl Iterator<Item = (NodeId, &'a Replica)> {
        let nodes = self.0.nodes.iter();
        nodes.filter_map(|node| Some((node.id, node.replica.as_ref()?)))
    }

    /// Returns whether both simulated nodes are running and the link between them is cut in neither direction.
    pub fn are_connected(self, a: NodeId, b: NodeId) -> bool {
        let can_send =
            |from, to| self.0.node(from).can_step() && !self.0.env.network.is_cut(from, to);
        can_send(a, b) && can_send(b, a)
    }

    /// Returns the network links that are cut, lossy or otherwise changed.
    pub fn faulty_links(self) -> Vec<LinkView> {
        self.0.env.network.broken_links()
    }

    /// Returns the kernel's messages that are in flight and not lost, in the order of sending.
    pub fn in_flight(self) -> impl Iterator<Item = InFlight<'a>> {
        let network = &self.0.env.network;
        let flights = network.flights().into_iter();
        flights.filter_map(move |(flight, parcel)| {
            let payload = match parcel {
                Parcel::Raft(message) => Payload::Raft(message),
                Parcel::Sync(message) => Payload::Sync(message),
                _ => return None,
            };
            let is_lost = flight.lost
                || network.is_cut(flight.from, flight.to)
                || !self.0.node(flight.to).is_up();
            (!is_lost).then_some(InFlight {
                id: flight.id,
                from: flight.from,
                to: flight.to,
                sent: flight.sent,
                arrives: flight.arrives,
                payload,
            })
        })
    }

    /// Returns whether `listener` has metrics of `node` that are recent enough for the autoscaler.
    pub fn has_fresh_report(self, listener: NodeId, node: NodeId) -> bool {
        let reports = &self.0.node(listener).reports;
        reports.fresh(self.now(), node).is_some()
    }

    /// Returns the `SetWatcher` that is installed in the simulation, or `None` if there is none of type `T`.
    pub fn watcher<T: SetWatcher>(self) -> Option<&'a T> {
        let listener: &dyn Any = self.0.env.watcher.as_deref()?;
        // The listener is itself a boxed `SetWatcher`, so reaching `T` takes two downcasts.
        let watcher: &dyn Any = &**listener.downcast_ref::<Box<dyn SetWatcher>>()?;
        watcher.downcast_ref()
    }

    /// Returns the `ElectionWatcher` that is installed in the simulation, or `None` if there is none of type `T`.
    pub fn election_watcher<T: ElectionWatcher>(self) -> Option<&'a T> {
        let watcher: &dyn Any = self.0.env.election_watcher.as_deref()?;
        watcher.downcast_ref()
    }
}

impl World {
    /// Shows the cluster to the watcher, if there is one.
    pub(crate) fn show_to_watcher(&mut self) {
        // The watcher is taken out for the call, so that it can change itself while it reads the world.
        if let Some(mut listener) = self.env.watcher.take() {
            let any: &mut dyn Any = &mut *listener;
            if let Some(watcher) = any.downcast_mut::<Box<dyn SetWatcher>>() {
                watcher.inspect(Cluster(self));
            }
            self.env.watcher = Some(listener);
        }
    }
}
