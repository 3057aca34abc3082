//! The time that a leader writes into each entry.

use alloc::sync::Arc;

use quorate_base::Micros;
use quorate_raft::Role;

use super::Node;
use crate::entry;

#[derive(Clone, Debug, Default)]
pub(super) struct Clock {
    system: Reading,
    /// The latest time in the log. If the system clock is behind it, time continues from here. Otherwise no lease would
    /// expire until the system clock had caught up.
    log: Reading,
}

/// The value of a clock at one moment of the node's monotonic time.
#[derive(Clone, Copy, Debug, Default)]
struct Reading {
    at: Micros,
    value: Micros,
}

impl Reading {
    fn advanced_to(self, now: Micros) -> Micros {
        self.value + now.since(self.at)
    }
}

impl Clock {
    pub(super) fn observe(&mut self, at: Micros, value: Micros) {
        if value > self.log.advanced_to(at) {
            self.log = Reading { at, value };
        }
    }
}

impl Node {
    /// Tells the node the time since the Unix epoch, for [`Context::time`](crate::Context::time). Call it regularly, so
    /// that the node follows corrections of the system clock.
    pub fn set_clock(&mut self, now: Micros, unix_time: Micros) {
        self.clock.system = Reading {
            at: now,
            value: unix_time,
        };
    }

    /// Adds the time to an entry, if this node will append it and all members can read that.
    pub(super) fn stamp(&self, entry: &mut Arc<[u8]>) {
        if self.group.id.is_some() && self.raft.role() == Role::Leader {
            let [system, log] =
                [self.clock.system, self.clock.log].map(|it| it.advanced_to(self.now));
            *entry = entry::stamp(entry, system.max(log));
        }
    }
}
