//! Decides what to write to a store, and tracks which edits are durable.
//!
//! Each write holds everything since the one before. After a failed write nothing is known about the store, so the
//! next write replaces its contents, and nothing counts as stored until that succeeds.
//!
//! A *purge* rewrites a store without its deleted contents. The application waits for it, but links do not.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use quorate_base::codec::DecodeError;
use quorate_base::{Micros, NodeId};
use quorate_crdt::{ApplyError, Replicated, Update, VersionVector};

use super::identity::writer_of;
use super::message::{Received, encode_update};
use super::{FEW_TOMBSTONES, Origin, StoreId, SyncError, SyncedDoc, TOMBSTONES, log};
use crate::doc::{Doc, DocBug};

/// A log is rewritten when it is this many times as large as its snapshot or its document, and at least this large.
const GROWTH: usize = 4;
const SMALL_LOG: usize = 256 << 10;
/// Fewer updates cost little to load, compared with opening the store.
const MANY_UPDATES: usize = 16;
/// A document whose log was slow to load keeps one tombstone for this many bytes of its contents.
const CONTENT_PER_TOMBSTONE: usize = 64;
/// Later than every revision.
const NO_PURGE: u64 = u64::MAX;

/// Whether the first write after loading a log should compact it, given its number of updates and its size.
///
/// The limits for an open log are generous, because it is not read. A document that is opened for each edit would read
/// that much every time. The updates must outweigh the snapshot, so that the cost of compaction stays in proportion.
pub(super) fn is_slow_to_load(updates: usize, size: usize, snapshot_size: usize) -> bool {
    updates >= MANY_UPDATES && size / 2 > snapshot_size
}

/// The storage format of a document: one log file or separate records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StoreLayout {
    /// One file that one process appends to, with one write at a time. See [`log`].
    Log,
    /// Separate records, which several processes may add. See [`records`](super::records).
    Records,
}

/// Bytes that you must write durably to a store.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoreWrite {
    /// The bytes to append to the log, or to add as a record.
    pub bytes: Vec<u8>,
    /// Whether the bytes hold the whole document. Replace a log atomically, for example by renaming. Replace records
    /// by the [`compact`](super::records::compact) form of these bytes followed by them, in one transaction.
    pub replaces: bool,
}

#[derive(Debug)]
pub(super) struct Writer {
    id: StoreId,
    layout: StoreLayout,
    is_loaded: bool,
    /// Whether a [`SharedLog`](super::shared::SharedLog) reads and writes the store. It detects reused IDs itself.
    is_shared: bool,
    /// The version that the writes so far add up to; `None` if the next one has to replace them.
    version: Option<VersionVector>,
    /// The node that the writes so far name as their writer.
    node: Option<NodeId>,
    /// The revision of the last write, and of the last that is durable.
    written: u64,
    pub(super) stored: u64,
    in_flight: VecDeque<InFlight>,
    /// The earliest revision at which a purge was requested that has not begun.
    purge: u64,
    pub(super) has_failed: bool,
    /// The size of the log, and of its snapshot.
    size: usize,
    snapshot_size: usize,
}

#[derive(Debug)]
struct InFlight {
    revision: u64,
    replaces: bool,
    /// The [`Writer::purge`] that this write performs.
    purge: u64,
}

impl Writer {
    /// Makes the next write replace everything.
    pub(super) fn rewrite(&mut self) {
        (self.version, self.node, self.written) = (None, None, 0);
    }

    /// Requests a purge at the document's current revision.
    pub(super) fn purge(&mut self, revision: u64) {
        self.purge = self.purge.min(revision);
    }

    /// The last revision that is durable, and whose purge is complete if it has one.
    fn completed(&self) -> u64 {
        let mut purge = self.purge;
        for write in &self.in_flight {
            purge = purge.min(write.purge);
        }
        self.stored.min(purge - 1)
    }

    fn begin_write(&mut self, revision: u64, replaces: bool) {
        let purge = if replaces {
            core::mem::replace(&mut self.purge, NO_PURGE)
        } else {
            NO_PURGE
        };
        self.in_flight.push_back(InFlight {
            revision,
            replaces,
            purge,
        });
    }

    pub(super) fn check_invariants(&self, doc: &Doc) {
        assert!(self.written <= doc.revision() && self.stored <= doc.revision());
        assert!(
            self.version
                .iter()
                .all(|version| doc.context().covers(version))
        );
        assert!(
            self.in_flight
                .iter()
                .is_sorted_by_key(|write| write.revision)
        );
        assert!(self.is_loaded || self.is_shared || self.in_flight.is_empty());
    }
}

impl SyncedDoc {
    /// Attaches a store for saving the document, and returns its ID. Nothing is written to it before
    /// [`load_log`](Self::load_log) or [`load_records`](Self::load_records) has succeeded. Until then, a server merges
    /// no updates of its clients, and asks for them again afterwards.
    pub fn attach_store(&mut self, layout: StoreLayout) -> StoreId {
        let id = StoreId(self.next_id());
        self.writers.push(Writer {
            id,
            layout,
            is_loaded: false,
            is_shared: false,
            version: None,
            node: None,
            written: 0,
            stored: 0,
            in_flight: VecDeque::new(),
            purge: NO_PURGE,
            has_failed: false,
            size: 0,
            snapshot_size: 0,
        });
        id
    }

    /// Stops saving the document to an attached storage backend. Close the server links first: they no longer wait for
    /// it.
    pub fn detach_store(&mut self, store: StoreId) {
        self.writers.retain(|writer| writer.id != store);
    }

    /// Merges a log file into the document, and returns how many of its bytes are intact.
    ///
    /// The rest is a torn last write. Truncate the file to that length and sync it before you continue.
    ///
    /// The next write replaces the log, and only then do its contents count as stored.
    /// After a failed fsync, Linux keeps the data readable but never writes it, so a power failure would leave a hole.
    ///
    /// # Errors
    ///
    /// Fails if the log is damaged or in a newer format, or if a record cannot be merged. Leave the file as it is:
    /// [`log::recover`] extracts what is readable.
    pub fn load_log(
        &mut self,
        now: Micros,
        store: StoreId,
        bytes: &[u8],
        origin: Origin,
    ) -> Result<usize, SyncError> {
        let contents = log::read(bytes, !self.doc.injects(DocBug::TreatsDamageAsTornWrite))?;
        let intact = self.load_contents(now, store, contents, origin)?;
        let rewrites = !self.doc.injects(DocBug::TrustsUnclosedLog);
        if let Some(writer) = self.writer(store).filter(|_| rewrites && intact > 0) {
            writer.rewrite();
            writer.stored = 0;
        }
        Ok(intact)
    }

    /// Like [`load_log`](Self::load_log), but continues the log without replacing it first. It is only for the
    /// stores of `quorate-client` and the npm package, which know that the last program to open the log ended
    /// with everything [stored](Self::is_stored).
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`load_log`](Self::load_log), and if the log ends like a torn write.
    #[doc(hidden)]
    pub fn load_closed_log(
        &mut self,
        now: Micros,
        store: StoreId,
        bytes: &[u8],
        origin: Origin,
    ) -> Result<usize, SyncError> {
        let contents = log::read(bytes, true)?;
        // Every write of a closed log was complete. Cutting one off would drop edits that were reported as saved.
        if contents.intact < bytes.len() {
            return Err(SyncError::Log {
                offset: contents.intact,
                cause: DecodeError::Checksum.into(),
            });
        }
        self.load_contents(now, store, contents, origin)
    }

    /// Merges the readable records of a log, and returns their length.
    fn load_contents(
        &mut self,
        now: Micros,
        store: StoreId,
        contents: log::Contents,
        origin: Origin,
    ) -> Result<usize, SyncError> {
        let is_slow = is_slow_to_load(
            contents.updates.len(),
            contents.intact,
            contents.snapshot_size,
        );
        let node = contents
            .updates
            .iter()
            .rev()
            .find_map(|it| writer_of(&it.1));
        let mut updates = contents.updates.into_iter();
        self.load_store(now, store, origin, node, &mut |doc| {
            updates.try_for_each(|(offset, update)| {
                doc.give_way(update.context());
                let joined = doc.doc.join_stored(&update);
                joined.map(drop).map_err(|cause| match cause {
                    // The log is intact.
                    ApplyError::OwnEventsAhead { .. } => cause.into(),
                    _ => SyncError::Log {
                        offset,
                        cause: cause.into(),
                    },
                })
            })
        })?;
        if let Some(writer) = self.writer(store) {
            (writer.size, writer.snapshot_size) = (contents.intact, contents.snapshot_size);
            if !contents.can_append || is_slow {
                writer.version = None;
            }
        }
        if is_slow {
            self.prune_for_compaction();
        }
        Ok(contents.intact)
    }

    /// Prunes the oldest tombstones of a small document, which the default limit would let grow to many times its size.
    pub(super) fn prune_for_compaction(&mut self) {
        // The tombstones of an open step have not been sent yet, and a limit that the application chose stays in force.
        if self.is_in_step || self.tombstones != TOMBSTONES {
            return;
        }
        self.tombstones =
            FEW_TOMBSTONES.max(self.doc.store().size().content / CONTENT_PER_TOMBSTONE);
        self.prune();
        self.tombstones = TOMBSTONES;
    }

    /// Merges stored records, in any order, into the document.
    ///
    /// # Errors
    ///
    /// Fails if a record cannot be decoded or merged. If one cannot be decoded, nothing is merged.
    pub fn load_records(
        &mut self,
        now: Micros,
        store: StoreId,
        records: &[&[u8]],
        origin: Origin,
    ) -> Result<(), SyncError> {
        let mut updates = Vec::new();
        for record in records {
            updates.push(Received::Stored(Received::decode(record)?.into_update()));
        }
        let node = updates
            .iter()
            .rev()
            .find_map(|it| writer_of(it.as_update()));
        self.load_store(now, store, origin, node, &mut |doc| {
            for update in updates.drain(..) {
                doc.merge_or_park(now, update, origin.into())?;
            }
            Ok(())
        })
    }

    /// Returns whether the document has unsaved changes for a storage backend, which [`next_write`](Self::next_write)
    /// would return.
    pub fn has_write(&self, store: StoreId) -> bool {
        let mut writers = self.writers.iter();
        writers.any(|writer| {
            let is_due = writer.written < self.doc.revision() || writer.purge != NO_PURGE;
            writer.id == store && writer.is_loaded && is_due
        })
    }

    /// Returns the next write for a store, with all changes since the last one, or `None` if there is nothing to write.
    /// Report each write with [`finish_write`](Self::finish_write), in the same order.
    pub fn next_write(&mut self, store: StoreId) -> Option<StoreWrite> {
        self.has_write(store).then_some(())?;
        let doc = &self.doc;
        let writer = self.writers.iter_mut().find(|writer| writer.id == store)?;
        let is_log = writer.layout == StoreLayout::Log;
        // Replacing records starts with a read, which a closing page cannot wait for. So new edits are added first.
        if writer.purge != NO_PURGE && (is_log || writer.written == doc.revision()) {
            writer.rewrite();
        }
        let mut update = writer
            .version
            .as_ref()
            .map(|version| doc.exact_update_since(version));
        // A full state names its writer. A delta does only if that is new, which saves the bytes in all others.
        let replica = doc.store().replica();
        if let Some(Update::Delta(delta)) = &mut update
            && writer.node.replace(replica.node) != Some(replica.node)
        {
            delta.sender = replica;
        }
        let update = update.filter(|update| !is_log || matches!(update, Update::Delta(_)));
        // The document may have shrunk since the snapshot.
        let room = writer
            .snapshot_size
            .min(doc.store().size().total())
            .saturating_mul(GROWTH)
            .max(SMALL_LOG);
        let update = update.map(|update| doc.pack_update(encode_update(&update)));
        let update = update.filter(|update| !is_log || writer.size + update.len() <= room);
        let replaces = update.is_none();
        let mut bytes =
            update.unwrap_or_else(|| doc.pack_update(doc.store().update_since(None).bytes));
        if is_log {
            bytes = log::frame(&bytes, replaces);
            if replaces {
                (writer.size, writer.snapshot_size) = (0, bytes.len());
            }
            writer.size += bytes.len();
        }
        (writer.version, writer.written) = (Some(doc.context().clone()), doc.revision());
        debug_assert!(!is_log || writer.snapshot_size <= writer.size);
        writer.begin_write(doc.revision(), replaces);
        // Further edits must not postpone the purge again.
        if writer.purge != NO_PURGE {
            writer.rewrite();
        }
        Some(StoreWrite { bytes, replaces })
    }

    /// Tells the document whether its oldest pending write to a storage backend became durable or failed. Returns
    /// `false` from a failure until a write that replaces everything has succeeded. Wait a while before you retry.
    ///
    /// A failed rewrite after [`prune_all`](Self::prune_all) that held no new edit is retried too, but does not count
    /// as a failure here: a server keeps serving the document.
    pub fn finish_write(&mut self, store: StoreId, is_durable: bool) -> bool {
        let rewrites = !self.doc.injects(DocBug::AppendsAfterFailure);
        let Some(writer) = self.writer(store) else {
            return false;
        };
        let write = writer.in_flight.pop_front().unwrap_or(InFlight {
            revision: 0,
            replaces: false,
            purge: NO_PURGE,
        });
        if !is_durable && rewrites {
            // A replacement is atomic, so the store has every edit whether or not it took effect.
            writer.has_failed |= !write.replaces || write.revision > writer.stored;
            writer.purge(write.purge);
            writer.rewrite();
        } else if write.replaces || !writer.has_failed {
            writer.has_failed = false;
            writer.stored = writer.stored.max(write.revision);
        }
        !writer.has_failed
    }

    /// Tells the document that a storage backend may have lost its contents, so that it is saved there again in full.
    /// The next write replaces them.
    pub fn invalidate_store(&mut self, store: StoreId) {
        if let Some(writer) = self.writer(store) {
            writer.rewrite();
            (writer.stored, writer.has_failed) = (0, true);
            writer
                .in_flight
                .iter_mut()
                .for_each(|write| write.replaces = false);
        }
    }

    /// Returns the [revision](crate::doc::Doc::revision) up to which the document is durable in a store. A
    /// revision at which you [pruned](Self::prune_all) counts only when the store has been rewritten.
    pub fn stored_revision(&self, store: StoreId) -> u64 {
        let writer = self.writers.iter().find(|writer| writer.id == store);
        writer.map_or(0, Writer::completed)
    }

    /// Returns whether every edit is durable in every store.
    pub fn is_stored(&self) -> bool {
        let mut writers = self.writers.iter();
        writers.all(|writer| writer.completed() >= self.doc.revision())
    }

    /// Attaches a store that plans its own reads and writes.
    pub(super) fn attach_shared_store(&mut self) -> StoreId {
        let id = self.attach_store(StoreLayout::Records);
        if let Some(writer) = self.writer(id) {
            writer.is_shared = true;
        }
        id
    }

    /// Returns whether a store has yet to be loaded. Loading skips every event whose dot is known by then.
    pub(super) fn awaits_load(&self) -> bool {
        let mut writers = self.writers.iter();
        writers.any(|writer| !writer.is_loaded && !writer.is_shared)
    }

    /// Reports the durable revision of a store that plans its own writes.
    pub(super) fn set_stored(&mut self, store: StoreId, revision: u64) {
        if let Some(writer) = self.writer(store) {
            writer.stored = revision;
        }
    }

    /// For a store that plans its own writes: begins a purge if one was requested, and returns whether it did. Report
    /// its end with [`finish_write`](Self::finish_write).
    pub(super) fn begin_purge(&mut self, store: StoreId) -> bool {
        let writer = self.writer(store).filter(|writer| writer.purge != NO_PURGE);
        writer.map(|writer| writer.begin_write(0, true)).is_some()
    }

    fn writer(&mut self, store: StoreId) -> Option<&mut Writer> {
        self.writers.iter_mut().find(|writer| writer.id == store)
    }

    /// Merges the contents of a store as one step, and notes what the store lacks. `node` is its last writer.
    fn load_store(
        &mut self,
        now: Micros,
        store: StoreId,
        origin: Origin,
        node: Option<NodeId>,
        merge: &mut dyn FnMut(&mut Self) -> Result<(), SyncError>,
    ) -> Result<(), SyncError> {
        // Updates that wait are merged with the store's, but the store does not have them.
        let was_empty = self.doc.context().is_empty() && self.pending.is_empty();
        let was_in_step = core::mem::replace(&mut self.is_in_step, true);
        let merged = merge(self);
        self.is_in_step = was_in_step;
        let (version, revision) = (self.doc.context().clone(), self.doc.revision());
        if let Some(writer) = self.writer(store).filter(|_| merged.is_ok()) {
            writer.is_loaded = true;
            // If the document had contents of its own, the next write holds all of it.
            writer.version = Some(if was_empty {
                version
            } else {
                VersionVector::new()
            });
            if was_empty {
                (writer.written, writer.stored) = (revision, revision);
            }
            // Only a write that replaces everything ends a failure.
            if writer.has_failed {
                writer.rewrite();
            }
        }
        if merged.is_ok() {
            if let Some(node) = node {
                self.continue_on(node);
            }
            self.migrate();
        }
        self.end_step(now, origin.into());
        merged
    }
}
