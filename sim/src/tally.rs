//! The edits and the traffic of the replicated set, for [`measure`](crate::measure).
//!
//! A tally never influences the run. Only a measured run keeps one, because a message's size takes time to compute.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_crdt::Dot;

use crate::network::Parcel;

/// What the replicas have done. Its reader resets `is_changed` and `edits`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tally {
    /// Whether a replica's store has changed.
    pub(crate) is_changed: bool,
    /// The events that replicas have created.
    pub(crate) edits: Vec<Dot>,
    /// The bytes of all sync messages that were sent, including lost ones. `None` if they are not counted.
    pub(crate) sent_bytes: Option<u64>,
    /// The bytes of the sync messages that each of these nodes has received since it was inserted.
    pub(crate) received_bytes: BTreeMap<NodeId, u64>,
}

impl Tally {
    /// Counts a sync message that a replica sends.
    pub(crate) fn sent(&mut self, parcel: &Parcel) {
        if let Some(bytes) = &mut self.sent_bytes {
            *bytes += parcel.bytes();
        }
    }

    /// Counts a message that a node receives, if it is a sync message.
    pub(crate) fn received(&mut self, node: NodeId, parcel: &Parcel) {
        if let (Parcel::Sync(_), Some(bytes)) = (parcel, self.received_bytes.get_mut(&node)) {
            *bytes += parcel.bytes();
        }
    }
}
