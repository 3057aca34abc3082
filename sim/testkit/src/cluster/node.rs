//! A node and its host: what a crash leaves of its disk, and what it has told.

use std::collections::VecDeque;

use quorate_raft::{
    Config, Entries, Persist, PersistPart, Raft, Read, Record, Restored, RoleChange,
};

/// One node of a test cluster, with its simulated disk, state machine and clock.
#[derive(Clone, Debug)]
pub struct Node {
    /// The settings that the node uses the next time it starts.
    pub config: Config,
    /// The running Raft node, or `None` while the node is down.
    pub raft: Option<Raft>,
    /// The node's durable state, which survives a crash.
    pub disk: Restored,
    /// Writes that are not durable yet.
    pub writes: VecDeque<Persist>,
    /// Whether writes stay pending until the test syncs them.
    pub has_slow_disk: bool,
    /// Whether committed entries stay pending until the test applies them.
    pub has_slow_state_machine: bool,
    /// The drift of the node's clock, in parts per million. A positive value makes the clock run fast.
    pub clock_error: i64,
    /// The reads that the node has confirmed.
    pub reads: Vec<Read>,
    /// The IDs of the reads that the node has dropped.
    pub abandoned_reads: Vec<u64>,
    /// The node's most recent role change, if any.
    pub role_change: Option<RoleChange>,
    /// The last index that was handed out to be applied.
    pub(super) handed_index: u64,
}

impl Node {
    pub(super) fn new(config: Config, disk: Restored) -> Self {
        Self {
            config,
            raft: None,
            disk,
            writes: VecDeque::new(),
            has_slow_disk: false,
            has_slow_state_machine: false,
            clock_error: 0,
            reads: Vec::new(),
            abandoned_reads: Vec::new(),
            role_change: None,
            handed_index: 0,
        }
    }

    /// Makes the first `units` of a write durable, in the order that the write asks for. Units are the snapshot,
    /// the truncation, each entry and the hard state. Returns the parts that are durable then, and the number of
    /// entries.
    pub(super) fn store(&mut self, write: &Persist, mut units: usize) -> (Vec<PersistPart>, usize) {
        let (mut parts, mut stored) = (Vec::new(), 0);
        for mut record in write.records() {
            let (part, size) = match &mut record {
                Record::Snapshot(_) | Record::Compaction(_) => (PersistPart::Snapshot, 1),
                Record::Truncation { .. } => (PersistPart::Truncation, 1),
                Record::Entries { entries, .. } => {
                    stored = entries.len().min(units);
                    let kept = entries[..stored].to_vec();
                    *entries = Entries::new(entries.previous_hash(), kept).unwrap();
                    (PersistPart::Entries, stored)
                }
                Record::HardState(_) => (PersistPart::HardState, 1),
            };
            if units == 0 {
                break;
            }
            units -= size;
            parts.push(part);
            self.write(&record);
        }
        (parts, stored)
    }

    /// Adds a record to the disk, through its bytes.
    pub(super) fn write(&mut self, record: &Record) {
        let read = Record::decode(&record.encode()).unwrap();
        self.disk.apply(read).unwrap();
    }
}
