//! Remembers the latest append that changed each node's log.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Raft};
use quorate_sim::watch::RaftEvent;

use super::ballot::LogEnd;

/// An append that changed the log of its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Append {
    pub(super) at: Micros,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// The term and the index of the receiver's last entry afterwards.
    pub(super) last: (u64, u64),
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Appends {
    by_receiver: BTreeMap<NodeId, Append>,
    /// The sender of the append that the next step processes, and the end of the receiver's log before that step.
    arriving: Option<(NodeId, (u64, u64))>,
}

impl Appends {
    pub(super) fn observe(&mut self, now: Micros, event: &RaftEvent<'_>) {
        let end = |raft: &Raft| LogEnd::of(raft).position();
        match event {
            RaftEvent::Receiving { raft, message, .. } => {
                let has_entries =
                    matches!(&message.body, Body::Append { entries, .. } if !entries.is_empty());
                self.arriving = has_entries.then(|| (message.from, end(raft)));
            }
            RaftEvent::Stepped(raft) => {
                if let Some((from, before)) = self.arriving.take()
                    && before != end(raft)
                {
                    let (at, to, last) = (now, raft.id(), end(raft));
                    self.by_receiver.insert(to, Append { at, from, to, last });
                }
            }
            _ => {}
        }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Append> {
        self.by_receiver.values()
    }
}
