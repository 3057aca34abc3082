//! Models the queueing and ordering of messages on a link.
//!
//! On a link with limited bandwidth, a message waits until the earlier ones are transmitted. On an ordered link, it
//! arrives no earlier than they do. Other links need no state here.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};

/// The state of the links that limit bandwidth or preserve order, by direction.
#[derive(Clone, Debug, Default)]
pub(super) struct Traffic {
    links: BTreeMap<(NodeId, NodeId), Link>,
}

/// One direction of a link.
#[derive(Clone, Copy, Debug, Default)]
struct Link {
    /// The time at which all queued messages will have been transmitted.
    busy_until: Micros,
    /// The latest arrival time of the messages that were sent in order.
    last_arrival: Micros,
}

/// A link drops new messages while its queue is longer than this, like a router with a full buffer.
pub(super) const LONGEST_QUEUE: Micros = Micros::from_secs(10);

impl Traffic {
    /// Queues `bytes` on a link that carries `bytes_per_second`. Returns when the last byte leaves, or `None` if the
    /// queue is full.
    pub(super) fn transmit(
        &mut self,
        now: Micros,
        route: (NodeId, NodeId),
        bytes: u64,
        bytes_per_second: u64,
    ) -> Option<Micros> {
        let link = self.links.entry(route).or_default();
        let begins = link.busy_until.max(now);
        if begins.since(now) > LONGEST_QUEUE {
            return None;
        }
        let duration =
            (u128::from(bytes) * 1_000_000).div_ceil(u128::from(bytes_per_second.max(1)));
        link.busy_until = begins + Micros(u64::try_from(duration).unwrap_or(u64::MAX));
        Some(link.busy_until)
    }

    /// Returns how long a new message would wait for the earlier ones.
    pub(super) fn queue(&self, now: Micros, route: (NodeId, NodeId)) -> Micros {
        let link = self.links.get(&route);
        link.map_or(Micros::ZERO, |link| link.busy_until.since(now))
    }

    /// Returns a message's arrival time: `arrives`, or later if it would otherwise overtake an earlier message.
    pub(super) fn keep_order(&mut self, route: (NodeId, NodeId), arrives: Micros) -> Micros {
        let link = self.links.entry(route).or_default();
        link.last_arrival = link.last_arrival.max(arrives);
        link.last_arrival
    }
}
