//! A node's readiness, the lag of its peers, and its alarms.

use alloc::vec::Vec;
use core::mem;

use quorate_base::{Micros, NodeId};
use quorate_replica::Alarm;

use super::TagStore;
use super::peer::Peer;

/// The result of [`TagStore::status`]. An *event* is one mutation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[allow(clippy::struct_excessive_bools, reason = "each is a separate fact")]
pub struct TagStatus {
    /// Whether the node has received the cluster's data. Until then it refuses writes, and its reads are incomplete.
    ///
    /// A node with an empty log becomes ready when it has caught up with every member that answers. Unless all do,
    /// half of the cluster must answer, be ready and have data, so that it gets every write that a majority has stored.
    /// The node then stays ready, also after a restart and while it is cut off.
    /// Use `is_caught_up`, `behind` and `peers` to judge how current it is.
    pub is_ready: bool,
    /// Whether the node is ready, and has received what its peers had when they first answered after its start.
    ///
    /// It waits a third of [`peer_timeout`](crate::ClusterConfig::peer_timeout) for a peer's first answer. A node that
    /// reaches no peer then counts as caught up, until one answers. Otherwise this stays `true` until the next start.
    pub is_caught_up: bool,
    /// Whether the last commit has failed. Until one succeeds, the node takes no writes from clients or peers.
    pub is_read_only: bool,
    /// Whether the log may still have values that [`TagStore::erase`] is to remove.
    pub is_erasing: bool,
    /// The number of events that this node lacks, of those that its peers have reported.
    pub behind: u64,
    /// While a snapshot is being received: its sender, and about what percentage of it is merged.
    pub transfer: Option<(NodeId, u8)>,
    /// The sender of the last transfer that was cancelled, and the reason as text for a log, until one succeeds.
    pub cancelled_transfer: Option<(NodeId, &'static str)>,
    /// The other members, in order.
    pub peers: Vec<PeerStatus>,
}

/// What a [`TagStore`] knows about another member.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PeerStatus {
    /// The member.
    pub node: NodeId,
    /// The number of this node's events that the member has not confirmed, or `None` before its first report.
    pub lag: Option<u64>,
    /// The time since the member last answered, or since this node started.
    pub silence: Micros,
}

/// How a node that has started compares with its peers.
#[derive(PartialEq, Eq)]
enum CatchUp {
    /// A peer has more, or may still answer.
    Waiting,
    /// Too few peers with the cluster's data answer.
    Alone,
    /// It has caught up with half of the cluster, but too few peers know that its disk is new.
    Unannounced,
    Done,
}

impl TagStore {
    /// Returns whether this node is ready, and how far it and its peers are behind.
    pub fn status(&self) -> TagStatus {
        let own = self.store().context();
        let mut reported = own.clone();
        self.peers
            .values()
            .filter_map(Peer::version)
            .for_each(|version| reported.join(version));
        let status = |(&node, peer): (&NodeId, &Peer)| PeerStatus {
            node,
            lag: peer.version().map(|version| own.excess_over(version)),
            silence: peer.silence(self.uptime),
        };
        TagStatus {
            is_ready: self.log.is_filled(),
            is_caught_up: self.has_caught_up
                || self.log.is_filled() && self.catch_up() != CatchUp::Waiting,
            is_read_only: self.log.is_failing(),
            is_erasing: self.log.is_erasing(),
            behind: reported.excess_over(own),
            transfer: self.fill.progress(),
            cancelled_transfer: self.fill.last_cancelled(),
            peers: self.peers.iter().map(status).collect(),
        }
    }

    /// Returns a problem that needs an operator. After each commit, call it until it returns `None`.
    pub fn take_alarm(&mut self) -> Option<Alarm> {
        self.alarms.pop_front()
    }

    /// Queues an alarm in place of an earlier one about the same problem, which bounds the queue.
    pub(super) fn raise(&mut self, alarm: Alarm) {
        let problem = |alarm: &Alarm| match *alarm {
            Alarm::SilentPeer { node, .. } | Alarm::DuplicateNode { node, .. } => {
                (mem::discriminant(alarm), Some(node))
            }
            _ => (mem::discriminant(alarm), None),
        };
        self.alarms
            .retain(|earlier| problem(earlier) != problem(&alarm));
        self.alarms.push_back(alarm);
    }

    pub(super) fn update_readiness(&mut self) {
        self.has_caught_up = self.has_caught_up || self.catch_up() == CatchUp::Done;
        if self.has_caught_up && !self.log.is_filled() {
            self.log.set_filled();
        }
    }

    pub(super) fn announce_when_due(&mut self, now: Micros) {
        if !self.log.is_filled() && self.catch_up() == CatchUp::Unannounced {
            self.announce(now);
        }
    }

    fn catch_up(&self) -> CatchUp {
        let (mut sources, mut has_all) = (0, true);
        for peer in self.peers.values() {
            match peer.goal() {
                Some(goal) if self.store().context().covers(&goal.version) => {
                    sources += usize::from(goal.is_ready);
                    has_all &= goal.is_ready || goal.is_current;
                }
                // The ready peer that it has caught up with may come from an old backup.
                Some(_) if peer.silence(self.uptime) < self.config.peer_timeout => {
                    return CatchUp::Waiting;
                }
                None if peer.silence(self.uptime) < self.config.patience() => {
                    return CatchUp::Waiting;
                }
                _ => has_all = false,
            }
        }
        // This node may have been part of a write's majority before it lost its disk. Any other members that make
        // up half of the cluster include one that still has the write.
        let needed = if self.log.is_filled() {
            1
        } else {
            self.config.members.len().div_ceil(2)
        };
        // A peer that is no source may still count the lost disk for a write in flight. See `holders`.
        let omits_peer = !self.log.is_filled() && (needed..self.peers.len()).contains(&sources);
        if omits_peer && !self.is_announced_to(needed) {
            return CatchUp::Unannounced;
        }
        // Two empty nodes must not take each other for the cluster while a third, which has the data, is down.
        if sources >= needed || has_all {
            CatchUp::Done
        } else {
            CatchUp::Alone
        }
    }
}
