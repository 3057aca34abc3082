//! Kills a process, whose machine then closes its connections.
//!
//! A close travels like a message, behind the last one that the process sent. As in TCP, the machine repeats a close
//! that is lost, and gives up after some seconds. A peer that is cut off for that long sees only silence.

use quorate_base::{Micros, NodeId};
use quorate_raft::{Input, Raft};

use super::World;
use crate::network::Parcel;

/// The wait before the first repetition, which is the shortest retransmission timeout of Linux. It doubles each time.
const FIRST_WAIT: Micros = Micros::from_millis(200);
const MAX_REPETITIONS: u32 = 5;

impl World {
    /// Kills the process of `id`, and closes its connections to the nodes that run Raft.
    pub(super) fn kill(&mut self, id: NodeId) {
        let is_member = self.nodes[id].host.is_some();
        self.nodes[id].crash(&mut self.env);
        self.nodes[id].is_killed = true;
        for peer in self.nodes.iter() {
            if is_member && peer.host.is_some() {
                let close = Parcel::Close { attempt: 0 };
                self.env.send_last(Micros::ZERO, (id, peer.id), close);
            }
        }
    }

    /// Sends a parcel that did not arrive again, if it is a close.
    #[inline]
    pub(super) fn repeat_close(&mut self, (from, to): (NodeId, NodeId), parcel: &Parcel) {
        // A process that runs again has new connections, which a late close of the old ones does not affect.
        if let Parcel::Close { attempt } = *parcel
            && attempt < MAX_REPETITIONS
            && !self.nodes[from].is_up()
        {
            let (wait, attempt) = (Micros(FIRST_WAIT.0 << attempt), attempt + 1);
            self.env
                .send_last(wait, (from, to), Parcel::Close { attempt });
        }
    }

    /// Tells node `id` that its connection to `peer` has closed.
    pub(super) fn receive_close(&mut self, id: NodeId, peer: NodeId) {
        if !self.nodes[peer].is_up() {
            self.nodes[id].driver.closed.push(peer);
        }
        self.step_raft(id, Input::Disconnected { peer });
    }

    /// Repeats the report of a close for each message that had no connection, as the host does on real links. An early
    /// election then does not wait for a voter that was killed long ago.
    #[inline]
    pub(super) fn report_missed_peers(&mut self, id: NodeId) {
        while let Some(peer) = self.nodes[id].driver.missed.pop() {
            if self.nodes[id].raft().and_then(Raft::leader) != Some(peer) {
                self.step_raft(id, Input::Disconnected { peer });
            }
        }
    }

    /// Restores the connections of a process that starts.
    pub(super) fn reconnect(&mut self, id: NodeId) {
        for node in self.nodes.iter_mut() {
            node.driver.closed.retain(|peer| *peer != id);
        }
    }
}
