//! Remembers the latest append that changed each node's log.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_raft::Body;
use quorate_sim::watch::RaftEvent;

use super::ballot::LogEnd;

/// An append that changed the log of its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Append {
    pub(crate) at: Micros,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    /// The end of the receiver's log after the append.
    pub(crate) log_end: LogEnd,
}

/// An append with entries that a node is about to process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Arriving {
    from: NodeId,
    log_end_before: LogEnd,
}

/// The latest append of each receiver, not counting appends that left its log unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Appends {
    by_receiver: BTreeMap<NodeId, Append>,
    /// The append that the next Raft step processes.
    arriving: Option<Arriving>,
}

impl Appends {
    pub(crate) fn observe(&mut self, now: Micros, event: &RaftEvent<'_>) {
        match event {
            RaftEvent::Receiving { raft, message, .. } => {
                let has_entries =
                    matches!(&message.body, Body::Append { entries, .. } if !entries.is_empty());
                self.arriving = has_entries.then(|| Arriving {
                    from: message.from,
                    log_end_before: LogEnd::of(raft),
                });
            }
            RaftEvent::Stepped(raft) => {
                let log_end = LogEnd::of(raft);
                if let Some(arriving) = self.arriving.take()
                    && arriving.log_end_before != log_end
                {
                    let append = Append {
                        at: now,
                        from: arriving.from,
                        to: raft.id(),
                        log_end,
                    };
                    self.by_receiver.insert(append.to, append);
                }
            }
            _ => {}
        }
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &Append> {
        self.by_receiver.values()
    }
}
