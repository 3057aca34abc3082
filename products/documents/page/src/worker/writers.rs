//! Short names for the replicas that have written to a document.

use quorate_crdt::{Dot, ReplicaId, VersionVector};

use crate::protocol::{DEVICES, Device};

#[derive(Default)]
pub(super) struct Writers {
    /// The replica IDs of the devices.
    pub(super) devices: Vec<ReplicaId>,
    /// The version of the document before the devices edited it.
    pub(super) opened: VersionVector,
}

impl Writers {
    pub(super) fn device(&self, dot: Dot) -> Option<Device> {
        self.devices.iter().position(|id| *id == dot.replica)
    }

    /// The device that made an event, unless the event was in the opened document.
    pub(super) fn editor(&self, dot: Dot) -> Option<Device> {
        self.device(dot).filter(|_| !self.opened.contains(dot))
    }

    /// `Phone`, or `W2` for the second writer of the opened document.
    pub(super) fn name(&self, replica: ReplicaId) -> String {
        if let Some(device) = self.device(Dot::new(replica, 0)) {
            return DEVICES[device].to_owned();
        }
        let earlier = self.opened.iter().take_while(|(id, _)| *id != replica);
        format!("W{}", earlier.count() + 1)
    }

    /// `P17`, or `W2:17`.
    pub(super) fn id(&self, dot: Dot) -> String {
        match self.device(dot) {
            Some(device) => format!("{}{}", &DEVICES[device][..1], dot.counter),
            None => format!("{}:{}", self.name(dot.replica), dot.counter),
        }
    }
}
