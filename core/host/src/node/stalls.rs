//! Notices a disk that is too slow for elections, or hangs.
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
/// The shortest time between two warnings of a slow disk.
const WARNING_INTERVAL: Micros = Micros::from_secs(60);

#[derive(Clone, Debug, Default)]
pub(super) struct Stalls {
    pub(super) journal: Write,
    pub(super) roster: Write,
    pub(super) store: Write,
    next_warning: Micros,
}

/// The age of a write in flight. It counts checks and not time, so that a paused process does not blame its disk.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Write {
    next_check: Option<Micros>,
    checks: u64,
    /// When it will have outlasted an election timeout.
    slow_at: Option<Micros>,
}

impl Write {
    pub(super) fn start(&mut self, now: Micros, options: &Options) {
        if self.next_check.is_none() {
            self.next_check = Some(now + interval(options));
            self.slow_at = Some(now + options.raft.election_timeout);
        }
    }

    /// Returns whether the write has just outlasted an election timeout.
    fn has_become_slow(&mut self, now: Micros, options: &Options) -> bool {
        let Some(due) = self.slow_at.take_if(|at| *at <= now) else {
            return false;
        };
        // A timer that is this late shows a pause of the process, during which the write may have ended.
        let was_paused = now.since(due) > options.raft.heartbeat_interval;
        self.slow_at = was_paused.then_some(now + options.raft.election_timeout);
        !was_paused
    }

    pub(super) fn finish(&mut self) {
        *self = Self::default();
    }
}

impl Stalls {
    pub(super) fn deadline(&self) -> Option<Micros> {
        let writes = [self.journal, self.roster, self.store];
        let checks = writes.iter().filter_map(|it| it.next_check);
        checks.chain(self.journal.slow_at).min()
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
        self.warn_of_slow_journal();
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

    /// A sitting leader commits on such a disk, so nothing else shows the problem before the next election. That needs
    /// two journal writes in sequence.
    fn warn_of_slow_journal(&mut self) {
        let stalls = &mut self.stalls;
        if stalls.journal.has_become_slow(self.now, &self.options)
            && stalls.next_warning <= self.now
        {
            stalls.next_warning = self.now + WARNING_INTERVAL;
            let warning = Warning::SlowDisk(self.options.raft.election_timeout);
            self.outputs.push_back(Output::Warning(warning));
        }
    }
}

fn interval(options: &Options) -> Micros {
    options.raft.election_timeout.max(SHORTEST_INTERVAL)
}
