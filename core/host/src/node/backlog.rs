//! Bounds the log that waits in memory for a slow or blocked state machine.
//!
//! Only committed entries count. A node that refused entries because of uncommitted ones might never see them commit.

use core::ops::Range;

use quorate_raft::{self as raft, Role};

use super::Node;
use crate::error::Warning;
use crate::events::Output;

#[derive(Clone, Debug, Default)]
pub(super) struct Backlog {
    /// The committed entries that the state machine has not been given, and their size.
    indexes: Range<u64>,
    pub(super) bytes: u64,
    pub(super) is_full: bool,
}

impl Node {
    pub(super) fn measure_backlog(&mut self) {
        let log = self.raft.log();
        let size = |indexes| {
            log.range(indexes)
                .map(|(_, entry)| entry.payload_bytes())
                .sum::<u64>()
        };
        let start = self.applier.assigned + 1;
        let end = start.max(self.applier.committed + 1);
        let backlog = &mut self.backlog;
        let old = core::mem::replace(&mut backlog.indexes, start..end);
        backlog.bytes = if old.contains(&start) && old.start >= log.first_index() {
            backlog.bytes + size(old.end..end) - size(old.start..start)
        } else {
            size(start..end)
        };
        let limit = self
            .options
            .max_backlog_bytes
            .max(self.snapshots.bytes.min(self.options.max_log_bytes));
        if backlog.is_full {
            backlog.is_full = backlog.bytes > limit / 2;
        } else if backlog.bytes > limit {
            backlog.is_full = true;
            self.outputs
                .push_back(Output::Warning(Warning::Backlog(backlog.bytes)));
        }
    }

    /// Returns whether this leader has no room for a proposal. It then hands over, so that the group continues.
    pub(super) fn sheds_proposal(&mut self) -> bool {
        let is_full = self.backlog.is_full && self.raft.role() == Role::Leader;
        if is_full {
            self.give_up_lead(0);
        }
        is_full
    }

    /// Hands over to a voter that has room for entries and has applied `index`, if this node leads and there is one.
    pub(super) fn give_up_lead(&mut self, index: u64) {
        if self.raft.transferring_to().is_none()
            && let Some(to) = self.best_successor(index)
        {
            self.tell(raft::Input::TransferLeadership { to });
        }
    }
}
