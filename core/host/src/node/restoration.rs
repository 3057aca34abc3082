//! The first start of a restored group: it applies the old log, and continues from a snapshot at a much higher index.
//!
//! The old group may have used the indexes after the backup as fencing tokens. The journal is written last, so a
//! restore that fails leaves no node behind, and can be repeated.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_raft::{Boundary, Entry, EntryKind, HardState, Raft, Restored, Snapshot};

use super::Node;
use crate::bugs::Bug;
use crate::entry;
use crate::events::Output;
use crate::task::{Batch, Task};

/// More entries than a group appends after its last backup.
const SKIPPED_INDEXES: u64 = 1 << 36;
/// Indexes follow the time since the start of 2026, at a rate that a group does not sustain. A higher one would take
/// IDs such as `index * 1000 + position` beyond 2^53.
const EPOCH: Micros = Micros::from_secs(1_767_225_600);
const MICROS_PER_INDEX: u64 = 50;
/// Quorate 0.4.0 restored to indexes beyond this one, which follow the Unix time at a higher rate.
const FIRST_WIDE_INDEX: u64 = 1 << 48;
const MICROS_PER_WIDE_INDEX: u64 = 4;
/// Session IDs need indexes below 2^52, whatever the clock says.
const MAX_CLOCK_INDEX: u64 = 1 << 51;

#[derive(Clone, Copy, Debug)]
pub(super) enum Restoration {
    Loading,
    /// Waits until the snapshot at this index is durable.
    Saving(u64),
}

impl Node {
    pub(super) fn advance_restoration(&mut self) {
        match self.restoration {
            _ if self.is_stopped() => {}
            Some(Restoration::Loading) if !self.applier.is_restoring() => self.apply_old_log(),
            Some(Restoration::Saving(index)) if !self.snapshots.is_saving() => {
                self.start_new_log(index);
            }
            _ => {}
        }
    }

    fn apply_old_log(&mut self) {
        let last_index = self.raft.last_index();
        let time = self.clock.system_time(self.now);
        let mut entries: Vec<_> = self
            .raft
            .log()
            .range(self.applier.applied + 1..last_index + 1)
            .filter(|(_, entry)| entry.kind() == EntryKind::Command)
            .map(|(index, entry)| (index, Arc::clone(entry.payload())))
            .collect();
        if self.options.resets_time
            && let (Some((_, founding)), Some(time)) = (entries.last_mut(), time)
        {
            *founding = entry::stamp(founding, time);
        }
        let index = if self.options.injects(Bug::RestoreReusesIndexes) {
            last_index
        } else {
            unused_index(last_index, time.unwrap_or_default())
        };
        self.applier.skip_to(index);
        let batch = Batch {
            entries,
            last_index,
        };
        self.outputs.push_back(Output::Task(Task::Apply(batch)));
        self.save_snapshot(index);
        self.restoration = Some(Restoration::Saving(index));
    }

    fn start_new_log(&mut self, index: u64) {
        let last = self.raft.log().entry(self.raft.last_index());
        let founding = last.expect("a restored log ends with the ID of its group");
        let (term, prefix_hash) = (founding.term(), founding.prefix_hash());
        let position = Boundary {
            index,
            term,
            prefix_hash,
        };
        // The entry is repeated, so that the ID survives a crash between the journal and the roster.
        let payload = Arc::clone(founding.payload());
        let restored = Restored {
            hard_state: HardState {
                term,
                vote: None,
                commit_index: index + 1,
            },
            snapshot: Snapshot {
                position,
                membership: self.raft.membership().clone(),
            },
            boundary: position,
            entries: vec![Entry::new(prefix_hash, term, EntryKind::Command, payload)],
            applied_index: index,
        };
        self.raft = Raft::new(self.options.raft.clone(), restored, self.now)
            .expect("the settings were accepted at the start, and the log is consistent");
        self.applier.applied = index;
        // The repeated entry reports the time again, which may have been reset.
        self.clock.forget_log();
        self.version.awaits_rollback = false;
        self.restoration = None;
        self.open_files();
    }
}

/// Returns an index that the old group has not reached.
///
/// It follows the clock, because a fixed distance would repeat the indexes of an earlier restore of the same backup.
fn unused_index(last_index: u64, time: Micros) -> u64 {
    let by_clock = MAX_CLOCK_INDEX.min(if last_index < FIRST_WIDE_INDEX {
        2 * SKIPPED_INDEXES + time.since(EPOCH).0 / MICROS_PER_INDEX
    } else {
        time.0 / MICROS_PER_WIDE_INDEX
    });
    // A group that was itself restored has stayed behind the clock since.
    if (SKIPPED_INDEXES..by_clock).contains(&last_index) {
        by_clock
    } else {
        by_clock.max(last_index + SKIPPED_INDEXES)
    }
}
