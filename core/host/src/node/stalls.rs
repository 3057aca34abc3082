//! Notices a disk that hangs.
//!
//! While it hangs, the node gives up the lead, and takes no entries and no commands.

use quorate_base::Micros;

use super::Node;
use crate::error::Warning;
use crate::events::Output;
use crate::options::Options;

/// A write is checked once in each election timeout, but not more often than this.
const SHORTEST_INTERVAL: Micros = Micros::from_millis(500);
/// The number of checks after which a write hangs.
const PATIENCE: u64 = 6;

#[derive(Clone, Debug, Default)]
pub(super) struct Stalls {
    pub(super) journal: Write,
    pub(super) roster: Write,
    pub(super) store: Write,
}

/// The age of a write in flight. It counts checks and not time, so that a paused process does not blame its disk.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Write {
    next_check: Option<Micros>,
    checks: u64,
}

impl Write {
    pub(super) fn start(&mut self, now: Micros, options: &Options) {
        self.next_check.get_or_insert(now + interval(options));
    }

    pub(super) fn finish(&mut self) {
        *self = Self::default();
    }
}

impl Stalls {
    pub(super) fn deadline(&self) -> Option<Micros> {
        let writes = [self.journal, self.roster, self.store];
        writes.iter().filter_map(|it| it.next_check).min()
    }

    pub(super) fn is_hung(&self) -> bool {
        self.checks() >= PATIENCE
    }

    pub(super) fn duration(&self, options: &Options) -> Micros {
        interval(options).times(self.checks())
    }

    fn checks(&self) -> u64 {
        self.journal
            .checks
            .max(self.roster.checks)
            .max(self.store.checks)
    }
}

impl Node {
    pub(super) fn watch_disk(&mut self) {
        let was_hung = self.stalls.is_hung();
        let Stalls {
            journal,
            roster,
            store,
            ..
        } = &mut self.stalls;
        for write in [journal, roster, store] {
            if write.next_check.is_some_and(|at| at <= self.now) {
                write.checks += 1;
                write.next_check = Some(self.now + interval(&self.options));
            }
        }
        if !self.stalls.is_hung() {
            return;
        }
        if !was_hung {
            self.outputs.push_back(Output::Warning(Warning::DiskHangs));
        }
        // A command may be slow on every node. An election then helps only if the successor is past it.
        let is_in_command = self.stalls.journal.checks.max(self.stalls.roster.checks) < PATIENCE
            && !self.is_in_commit();
        self.give_up_lead(if is_in_command {
            self.applier.assigned
        } else {
            0
        });
    }
}

fn interval(options: &Options) -> Micros {
    options.raft.election_timeout.max(SHORTEST_INTERVAL)
}
