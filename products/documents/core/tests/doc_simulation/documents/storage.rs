//! Log files, and the databases of devices.

use std::collections::VecDeque;

use quorate::crdt::sync::{
    Origin, StoreId, StoreLayout, StoreWrite, SyncError, SyncedDoc, records,
};
use quorate::{Micros, Random};
use quorate_testing::op;

use super::oracle::{Property, Verdict};

/// The unit that a disk writes completely or not at all.
const SECTOR: usize = 512;

/// A log file, or the records of a database.
pub(super) struct Store {
    pub(super) layout: StoreLayout,
    pub(super) log: Vec<u8>,
    pub(super) records: Vec<Vec<u8>>,
    /// The writes that have begun, in order, each with its process.
    pub(super) in_flight: VecDeque<(usize, StoreWrite)>,
    pub(super) is_full: bool,
    /// Whether the last process to open the log ended with everything stored.
    pub(super) is_closed: bool,
    /// The part of the log whose fsync has failed. It stays readable, but no later fsync writes it.
    pub(super) unwritten: Option<std::ops::Range<usize>>,
}

impl Store {
    pub(super) fn new(is_log: bool) -> Self {
        Self {
            layout: if is_log {
                StoreLayout::Log
            } else {
                StoreLayout::Records
            },
            log: Vec::new(),
            records: Vec::new(),
            in_flight: VecDeque::new(),
            is_full: false,
            is_closed: false,
            unwritten: None,
        }
    }

    /// A log takes one write at a time.
    pub(super) fn takes_write(&self) -> bool {
        self.in_flight.len() < if self.is_log() { 1 } else { 4 }
    }

    /// Performs a write, and returns whether it is durable.
    pub(super) fn write(&mut self, write: &StoreWrite, random: &mut Random) -> bool {
        match (self.is_full, self.is_log()) {
            (false, true) => self.write_log(write),
            (false, false) => self.write_record(write),
            (true, true) if !write.replaces && random.chance(500) => {
                self.unwritten = Some(self.log.len()..self.log.len() + write.bytes.len());
                self.write_log(write);
            }
            (true, true) => _ = self.interrupt_log(write, random),
            (true, false) => {}
        }
        !self.is_full
    }

    pub(super) fn lose_power(&mut self) {
        self.log = self.durable_log();
        self.unwritten = None;
    }

    fn durable_log(&self) -> Vec<u8> {
        let mut log = self.log.clone();
        if let Some(hole) = self.unwritten.clone().and_then(|range| log.get_mut(range)) {
            hole.fill(0);
        }
        log
    }

    /// Ends the writes of a process that has crashed. Returns whether one tore.
    pub(super) fn abort(&mut self, process: usize, random: &mut Random) -> bool {
        let write = self.is_log().then(|| self.in_flight.pop_front()).flatten();
        self.in_flight.retain(|(owner, _)| *owner != process);
        write.is_some_and(|(_, write)| self.interrupt_log(&write, random))
    }

    /// Loads the store into a document, and cuts a torn write off.
    pub(super) fn load(
        &mut self,
        doc: &mut SyncedDoc,
        id: StoreId,
        now: Micros,
    ) -> Result<(), SyncError> {
        let intact = if std::mem::take(&mut self.is_closed) {
            op!(doc, load_closed_log(now, id, &self.log, Origin::NONE))?
        } else {
            self.read(&self.log, doc, id, now)?
        };
        self.log.truncate(intact);
        Ok(())
    }

    /// What a restart after a power failure would load now.
    pub(super) fn contents(&self) -> Verdict<SyncedDoc> {
        let mut doc = SyncedDoc::new(0);
        let id = doc.attach_store(self.layout);
        doc.begin();
        let loaded = self.read(&self.durable_log(), &mut doc, id, Micros::ZERO);
        Property::Durability.require(loaded.is_ok(), || {
            format!("a store cannot be loaded: {loaded:?}")
        })?;
        Ok(doc)
    }

    /// Now and then, the log with a flipped bit.
    pub(super) fn damaged_log(&self, random: &mut Random) -> Option<Vec<u8>> {
        (!self.log.is_empty() && random.chance(400)).then(|| {
            let mut damaged = self.log.clone();
            damaged[random.index(self.log.len())] ^= 1 << random.below(8);
            damaged
        })
    }

    /// The records, or the updates in an intact log.
    pub(super) fn updates(&self) -> Vec<&[u8]> {
        let (mut updates, mut rest) = (self.slices(), &self.log[..]);
        while let Some((length, after)) = rest.split_first_chunk() {
            let record;
            (record, rest) = after.split_at(u32::from_le_bytes(*length) as usize);
            updates.push(&record[5..record.len() - 1]);
        }
        updates.retain(|update| !update.is_empty());
        updates
    }

    fn is_log(&self) -> bool {
        self.layout == StoreLayout::Log
    }

    fn read(
        &self,
        log: &[u8],
        doc: &mut SyncedDoc,
        id: StoreId,
        now: Micros,
    ) -> Result<usize, SyncError> {
        if self.is_log() {
            op!(doc, load_log(now, id, log, Origin::NONE))
        } else {
            op!(doc, load_records(now, id, &self.slices(), Origin::NONE)).map(|()| 0)
        }
    }

    fn write_log(&mut self, write: &StoreWrite) {
        if write.replaces {
            self.log.clear();
            self.unwritten = None;
        }
        self.log.extend_from_slice(&write.bytes);
    }

    /// What a crash or a full disk leaves of a write. Returns whether it tore.
    fn interrupt_log(&mut self, write: &StoreWrite, random: &mut Random) -> bool {
        if random.chance(200) {
            self.write_log(write);
            return false;
        }
        if write.replaces {
            return false;
        }
        let (start, written) = (self.log.len(), random.index(write.bytes.len()));
        self.log.extend_from_slice(&write.bytes[..written]);
        // The file may have its new length, with only some of the sectors.
        if random.chance(500) {
            self.log.extend_from_slice(&write.bytes[written..]);
            let certain = (start + written) / SECTOR;
            for (sector, bytes) in self.log.chunks_mut(SECTOR).enumerate().skip(start / SECTOR) {
                if sector == certain || random.chance(300) {
                    bytes[start.saturating_sub(sector * SECTOR)..].fill(0);
                }
            }
        }
        true
    }

    fn write_record(&mut self, write: &StoreWrite) {
        if write.replaces {
            self.records.insert(0, write.bytes.clone());
        } else {
            self.records.push(write.bytes.clone());
        }
        if write.replaces || self.records.len() > 8 {
            self.records = records::compact(&self.slices()).expect("readable records");
        }
    }

    fn slices(&self) -> Vec<&[u8]> {
        self.records.iter().map(Vec::as_slice).collect()
    }
}
