//! One document in a database that several server processes share.
//!
//! The database keeps the document as a log of numbered rows, each of which is an update. Every process has its own
//! [`SyncedDoc`] and a [`SharedLog`], which decides what to read and what to append. No process is special and none
//! holds a lock between requests, so any of them may pause or crash at any time.
//!
//! To create a document, store its [`full_update`](SyncedDoc::full_update) as row 1. After that, the database must
//! perform each [`Request`] atomically. Three rules keep the log correct:
//!
//! - A row holds everything that its process has beyond the rows that it has read, so no row depends on a later one.
//! - Updates commute, so an append need not follow the latest row, and a busy process cannot starve the others. It
//!   conflicts only with unread rows of the same [authors](Append::authors). This keeps two events with one ID out of
//!   the log if a replica ID is used twice.
//! - A [`Cursor`] includes a random stamp. A database that loses rows in a failover reuses their numbers, but not
//!   their stamps. The process then reads the whole log, and appends what is missing.
//!
//! [`SyncedDoc::prune_all`] removes the deleted contents from the log with two or three appends. The other processes
//! prune the same tombstones when they read those rows.

use alloc::vec::Vec;
use core::mem;

use quorate_base::Micros;
use quorate_crdt::text::Spans;
use quorate_crdt::{
    AnswerError, Delta, FullState, ReplicaId, Replicated, Tombstone, Update, VersionVector,
};

use super::message::{Received, encode_update};
use super::storage::is_slow_to_load;
use super::{Origin, StoreId, SyncError, SyncedDoc};
use crate::doc::{DocBug, can_remove};

/// The approximate cost of a row in the database, apart from its update.
const ROW_OVERHEAD: usize = 128;

/// The position of a row in the database log of updates through which several servers share a document. The default
/// matches no row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cursor {
    /// The position of an update (a row) in the log that several servers share. Rows are numbered from 1, without gaps.
    pub number: u64,
    /// A random number below 2⁵³ that distinguishes rows with the same number after a database failover.
    pub stamp: u64,
}

/// One encoded update, with its position, in the database log through which several servers share a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The row's position in the log.
    pub cursor: Cursor,
    /// The encoded update that the row holds.
    pub bytes: Vec<u8>,
}

/// A read or write that your database must perform atomically on the log of updates through which several servers share
/// a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Reads the rows after the cursor. Reply with [`Reply::Tail`] if the cursor's row exists, and with
    /// [`Reply::Whole`] if not.
    Read(Cursor),
    /// Appends a row. Reply with [`Reply::Appended`] or [`Reply::Retry`].
    Append(Append),
}

/// A request to add an update to the database log that several servers share.
///
/// Add it as the last row, but only if the row `after` exists and no later row has one of its `authors`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Append {
    /// The last row that the process has read.
    pub after: Cursor,
    /// The random stamp to store in the new row's [`Cursor`].
    pub stamp: u64,
    /// Hashes, below 2³¹, of the replica IDs whose events the row adds. Store them with it.
    pub authors: Vec<u32>,
    /// The encoded update to store in the new row.
    pub bytes: Vec<u8>,
    /// An optional snapshot of the whole document, which compacts the log.
    ///
    /// If present, it replaces the bytes of the row `after`, and all earlier rows are deleted, in the same transaction.
    /// Processes that are up to date never have to read it.
    pub snapshot: Option<Vec<u8>>,
}

/// Your database's response to a [`Request`] to read or write the log of updates through which several servers share a
/// document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The rows after the cursor, in order.
    Tail(Vec<Row>),
    /// All rows, in order.
    Whole(Vec<Row>),
    /// The row is committed under this number.
    Appended(u64),
    /// The append conflicted, or the request failed. A failed append may have been committed, or may be later.
    Retry,
}

/// One server's handle on a database log of updates, through which several servers store and sync the same document.
/// Pass the same document to every call.
///
/// ```
/// use quorate::Micros;
/// use quorate::crdt::doc::{Place, Shape};
/// use quorate::crdt::sync::shared::{Cursor, Reply, Request, Row, SharedLog};
/// use quorate::crdt::sync::{Origin, SyncedDoc};
///
/// let (mut doc, now) = (SyncedDoc::new(1), Micros(1));
/// let first = Row { cursor: Cursor { number: 1, stamp: 7 }, bytes: doc.full_update() };
///
/// let mut log = SharedLog::attach(&mut doc);
/// assert_eq!(log.next_request(&mut doc), Some(Request::Read(Cursor::default())));
/// log.finish(&mut doc, now, Reply::Whole(vec![first]), Origin::REMOTE)?;
///
/// let tags = Place::new("tags", Shape::Set).expect("a valid name");
/// doc.transact(now, Origin::NONE, |doc| doc.add(now, &tags, "urgent"))?;
/// assert!(matches!(log.next_request(&mut doc), Some(Request::Append(_))));
/// log.finish(&mut doc, now, Reply::Appended(2), Origin::REMOTE)?;
/// assert_eq!(doc.stored_revision(log.store()), doc.doc().revision());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
pub struct SharedLog {
    store: StoreId,
    cursor: Cursor,
    /// The events in the rows up to the cursor.
    version: VersionVector,
    /// The events that are live in those rows, and that only a pruned tombstone can have removed here. If the log never
    /// gets that tombstone, a replica ID was reused, and appending the full state would remove them from the log.
    unexplained: Spans,
    state: State,
    wants_refresh: bool,
    slack: usize,
    /// About the largest size of the document since this process last compacted the log.
    peak: usize,
    /// Whether the log was long when this process loaded it, and the process has not appended since.
    was_slow_to_load: bool,
    purge: Option<Purge>,
}

/// The next append of a purge, which removes deleted contents from the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Purge {
    /// A row with the full state. It has the pruning horizon, so a process that reads it forgets the same data.
    Announce,
    /// A compaction. It deletes the cursor's row of every process that has not read the announcement, so none of them
    /// can append the deleted contents again.
    Compact,
    /// Another compaction, if such a process may have appended just before the first.
    CompactAgain,
}

#[derive(Debug)]
enum State {
    /// The cursor was at the end of the log when the last request was performed.
    Current,
    Behind,
    Reading,
    Appending {
        stamp: u64,
        revision: u64,
        version: VersionVector,
    },
    Broken,
}

impl SharedLog {
    /// Starts saving `doc` to a database log of updates that several servers share, and returns this server's handle on
    /// that log. From now on, its server links send only what is committed to the log.
    pub fn attach(doc: &mut SyncedDoc) -> Self {
        Self {
            store: doc.attach_shared_store(),
            cursor: Cursor::default(),
            version: VersionVector::new(),
            unexplained: Spans::default(),
            state: State::Behind,
            wants_refresh: false,
            peak: 0,
            was_slow_to_load: false,
            purge: None,
            slack: 64 << 10,
        }
    }

    /// Sets how often the database log of a document's updates is compacted: on average, when it has grown by the
    /// document's size plus `bytes`. The default is 64 KiB. The first append also compacts a log that was loaded with
    /// 16 rows or more, if they outweigh its snapshot.
    pub fn set_slack(&mut self, bytes: usize) {
        self.slack = bytes;
    }

    /// Returns the ID under which this database log is attached to its document as storage, to pass to
    /// [`SyncedDoc::stored_revision`].
    pub fn store(&self) -> StoreId {
        self.store
    }

    /// Returns the position in the shared database log up to which this server's document has merged every row.
    pub fn cursor(&self) -> Cursor {
        self.cursor
    }

    /// Returns whether this server's document is up to date: no database request is in flight, and it has every log row
    /// committed before the last request.
    pub fn is_current(&self) -> bool {
        matches!(self.state, State::Current)
    }

    /// Schedules a database read of the document updates that other servers have appended to the shared log. Call it
    /// when another process announces a row. Announcements can be lost, so also compare the last row with the
    /// [`cursor`](Self::cursor) periodically.
    pub fn refresh(&mut self) {
        self.wants_refresh = true;
    }

    /// Returns the next database request, or `None` if one is in flight or there is nothing to do. Report its outcome
    /// with [`finish`](Self::finish).
    pub fn next_request(&mut self, doc: &mut SyncedDoc) -> Option<Request> {
        let is_stored = self.release_if_stored(doc);
        // An append in flight was encoded before the pruning, so it must not count as the announcement.
        if self.is_current() && self.purge.is_none() && doc.begin_purge(self.store) {
            self.purge = Some(Purge::Announce);
        }
        let request = match self.state {
            // The number of the new row shows whether there is anything to read.
            State::Current if !is_stored || self.purge.is_some() => {
                Request::Append(self.start_append(doc))
            }
            State::Current if !self.wants_refresh => return None,
            State::Current | State::Behind => {
                self.state = State::Reading;
                Request::Read(self.cursor)
            }
            _ => return None,
        };
        self.wants_refresh = false;
        Some(request)
    }

    /// Passes in your database's reply to the pending read or write of the shared update log, and merges any new rows
    /// into the document. New rows are merged as one step with this origin.
    ///
    /// After an error, the document sends no more updates to clients. Disconnect them and discard it. If the error
    /// [is a reused ID](SyncError::is_reused_id), the log is intact, and the clients reconcile when they reconnect.
    /// Otherwise a row is damaged or too new. It must not be skipped, because the next compaction would erase it.
    ///
    /// # Errors
    ///
    /// Fails if a row is missing, damaged or in a newer format, or shows that a replica ID was reused.
    pub fn finish(
        &mut self,
        doc: &mut SyncedDoc,
        now: Micros,
        reply: Reply,
        origin: Origin,
    ) -> Result<(), SyncError> {
        match (mem::replace(&mut self.state, State::Behind), reply) {
            (State::Broken, _) => self.state = State::Broken,
            (State::Reading, Reply::Tail(rows)) => return self.read(doc, now, &rows, origin),
            (State::Reading, Reply::Whole(rows)) => {
                if !doc.doc.injects(DocBug::IgnoresLostRows) {
                    self.version = VersionVector::new();
                }
                // A later whole read follows another process's compaction. Answering it with one could go on for ever.
                self.was_slow_to_load = self.cursor.number == 0 && is_long(&rows);
                self.cursor = Cursor::default();
                self.read(doc, now, &rows, origin)?;
                if self.was_slow_to_load {
                    doc.prune_for_compaction();
                }
            }
            (
                State::Appending {
                    stamp,
                    revision,
                    version,
                },
                Reply::Appended(number),
            ) => {
                doc.set_stored(self.store, revision);
                let is_next = number == self.cursor.number + 1;
                self.advance_purge(doc, is_next);
                if is_next || doc.doc.injects(DocBug::SkipsUnreadRows) {
                    (self.cursor, self.version) = (Cursor { number, stamp }, version);
                    // The new row has the removals, and this process does not read it.
                    self.unexplained = Spans::default();
                    self.state = State::Current;
                }
            }
            (State::Appending { revision, .. }, _)
                if doc.doc.injects(DocBug::FailedAppendCountsAsStored) =>
            {
                doc.set_stored(self.store, revision);
            }
            _ => {}
        }
        Ok(())
    }

    /// Notes a committed append. `is_next` says that no unread row precedes it.
    fn advance_purge(&mut self, doc: &mut SyncedDoc, is_next: bool) {
        self.purge = match self.purge {
            None => None,
            Some(Purge::Announce) => Some(Purge::Compact),
            Some(Purge::Compact) if !is_next => Some(Purge::CompactAgain),
            Some(Purge::Compact | Purge::CompactAgain) => {
                doc.finish_write(self.store, true);
                None
            }
        };
    }

    /// Releases the waiting messages if the rows read so far hold every event, and returns whether they do.
    fn release_if_stored(&self, doc: &mut SyncedDoc) -> bool {
        let is_stored = self.is_current() && self.version.covers(doc.doc.context());
        if is_stored {
            doc.set_stored(self.store, doc.doc.revision());
        }
        is_stored
    }

    fn start_append(&mut self, synced: &mut SyncedDoc) -> Append {
        let bytes = if self.purge == Some(Purge::Announce) {
            synced.snapshot()
        } else {
            encode_update(&synced.doc.exact_update_since(&self.version))
        };
        let SyncedDoc { doc, random, .. } = synced;
        let mut authors = Vec::new();
        if !doc.injects(DocBug::AppendsWithoutAuthorCheck) {
            let new = doc.context().beyond(&self.version);
            authors.extend(new.map(|(replica, _)| author(replica)));
        }
        // Each append compacts with a probability in proportion to its size, so processes need no shared counter.
        let interval = doc.store().size().total().saturating_add(self.slack);
        let is_due = random.index(interval.max(1)) < bytes.len() + ROW_OVERHEAD
            // A deletion is a short row, however much it frees.
            || self.peak / 2 > interval
            || self.was_slow_to_load;
        self.was_slow_to_load = false;
        let compacts = self.purge.map_or(is_due, |purge| purge != Purge::Announce);
        self.peak = if compacts { 0 } else { self.peak.max(interval) };
        let stamp = random.next_u64() >> 11;
        self.state = State::Appending {
            stamp,
            revision: doc.revision(),
            version: doc.context().clone(),
        };
        Append {
            after: self.cursor,
            stamp,
            authors,
            bytes: synced.doc.pack_update(bytes),
            snapshot: compacts.then(|| synced.doc.pack_update(synced.snapshot())),
        }
    }

    fn read(
        &mut self,
        doc: &mut SyncedDoc,
        now: Micros,
        rows: &[Row],
        origin: Origin,
    ) -> Result<(), SyncError> {
        let is_opening = doc.doc.context().is_empty();
        let mut merged = rows
            .iter()
            .try_for_each(|row| self.merge(doc, row, is_opening));
        self.peak = self.peak.max(doc.doc.store().size().total());
        if self.cursor.number == 0 {
            merged = merged.and(Err(SyncError::MissingRow));
        }
        if merged.is_err() {
            self.state = State::Broken;
            doc.invalidate_store(self.store);
            return merged;
        }
        self.state = State::Current;
        if is_opening {
            doc.migrate();
        }
        self.release_if_stored(doc);
        doc.end_step(now, origin.into());
        Ok(())
    }

    fn merge(&mut self, doc: &mut SyncedDoc, row: &Row, is_opening: bool) -> Result<(), SyncError> {
        let update = Received::decode(&row.bytes)?.into_update();
        let is_next = self.cursor.number == 0 || row.cursor.number == self.cursor.number + 1;
        if !is_next || matches!(&update, Update::Delta(delta) if !self.version.covers(&delta.since))
        {
            return Err(SyncError::MissingRow);
        }
        if !self.has_equal_tombstones(doc, &update) || self.removes_other_value(doc, &update) {
            return Err(AnswerError::Clash { dot: None }.into());
        }
        // The events that arrived both from a client and in this row.
        let shared = Spans::between(&self.version, &update.context().meet(doc.doc.context()));
        let received = Received::Plain(update);
        // A refusal makes the process open the document again. Refusing then too would keep it closed for ever.
        if !is_opening {
            doc.check_tombstones(&received)?;
        }
        doc.join(&received)?;
        if !shared.is_empty()
            && !doc.doc.store().agrees_on(
                &shared,
                received.as_update(),
                &self.version,
                &mut self.unexplained,
            )
        {
            return Err(AnswerError::Clash { dot: None }.into());
        }
        self.version.join(received.as_update().context());
        debug_assert!(doc.doc.context().covers(&self.version));
        self.cursor = row.cursor;
        Ok(())
    }

    /// Whether a tombstone that is not in the log names a value of the row that it cannot have removed. Its
    /// author meant another event with the same dot, and appending it would remove the stored value.
    fn removes_other_value(&self, doc: &SyncedDoc, row: &Update) -> bool {
        let (Update::Delta(Delta { live, .. }) | Update::Full(FullState { live, .. })) = row;
        let mut unlogged = doc.doc.store().tombstones_beyond(&self.version);
        unlogged.any(|tombstone| {
            let removes = tombstone.removes.iter();
            removes
                .flat_map(|dot| live.binary_search_by_key(dot, |event| event.dot))
                .any(|index| {
                    !live[index].is_text() && !can_remove(tombstone, (&live[index]).into())
                })
        })
    }

    /// Compares the tombstones among the events that arrived both in a row and from a client. Merging compares the
    /// live events.
    fn has_equal_tombstones(&self, doc: &SyncedDoc, row: &Update) -> bool {
        let store = doc.doc.store();
        let (tombstones, pruned) = match row {
            Update::Delta(delta) => (&delta.tombstones, &delta.since),
            Update::Full(full) => (&full.tombstones, &full.horizon),
        };
        let is_matched = |tombstone: &Tombstone, others: &[&Tombstone]| {
            let has = |version: &&VersionVector| version.contains(tombstone.dot);
            let is_shared = [store.context(), row.context()].iter().all(has)
                && ![&self.version, store.horizon(), pruned].iter().any(has);
            let other = others.get(others.partition_point(|other| other.dot < tombstone.dot));
            !is_shared
                || other.is_some_and(|other| {
                    if other.dot == tombstone.dot {
                        other.at == tombstone.at
                    } else {
                        other.absorbs(tombstone)
                    }
                })
        };
        let theirs: Vec<&Tombstone> = tombstones.iter().collect();
        let own: Vec<&Tombstone> = store.tombstones_beyond(&self.version).collect();
        theirs.iter().all(|tombstone| is_matched(tombstone, &own))
            && own.iter().all(|tombstone| is_matched(tombstone, &theirs))
    }
}

fn is_long(rows: &[Row]) -> bool {
    let size = |row: &Row| row.bytes.len() + ROW_OVERHEAD;
    is_slow_to_load(
        rows.len(),
        rows.iter().map(size).sum(),
        rows.first().map_or(0, size),
    )
}

/// Part of the stored format. A collision only causes a retry.
fn author(replica: ReplicaId) -> u32 {
    let mixed = replica.node.0.rotate_left(32) ^ replica.incarnation;
    (mixed.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 33) as u32
}
