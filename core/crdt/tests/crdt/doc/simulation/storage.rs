//! The server's log file and the devices' databases.

use std::collections::VecDeque;

use quorate::Random;
use quorate::crdt::sync::{StoreWrite, records};

/// A log file, or the records of a database.
#[derive(Default)]
pub(super) struct Store {
    pub(super) log: Vec<u8>,
    pub(super) records: Vec<Vec<u8>>,
    /// The writes that have begun, in order, each with its process.
    pub(super) in_flight: VecDeque<(usize, StoreWrite)>,
    pub(super) is_full: bool,
}

impl Store {
    pub(super) fn write_log(&mut self, write: &StoreWrite) {
        if write.replaces {
            self.log.clear();
        }
        self.log.extend_from_slice(&write.bytes);
    }

    /// What a crash or a full disk leaves of a write. Returns whether it tore.
    pub(super) fn interrupt_log(&mut self, write: &StoreWrite, random: &mut Random) -> bool {
        if random.chance(200) {
            self.write_log(write);
            return false;
        }
        if write.replaces {
            return false;
        }
        let (start, written) = (self.log.len(), random.index(write.bytes.len()));
        self.log.extend_from_slice(&write.bytes[..written]);
        // The file may have its new length without the data.
        if random.chance(500) {
            self.log.resize(start + write.bytes.len(), 0);
        }
        true
    }

    pub(super) fn write_record(&mut self, write: &StoreWrite) {
        if write.replaces {
            self.records.insert(0, write.bytes.clone());
        } else {
            self.records.push(write.bytes.clone());
        }
        if write.replaces || self.records.len() > 8 {
            self.records = records::compact(&self.slices()).expect("readable records");
        }
    }

    pub(super) fn slices(&self) -> Vec<&[u8]> {
        self.records.iter().map(Vec::as_slice).collect()
    }
}
