//! A replica's disk as one file, to which only changes are added.
//!
//! Writing the whole state at every change costs as much as the state is large. A change log begins with a
//! state, and each [`Persist`] adds a record of its changes. Read again, it gives the state that the last
//! whole record led to.
//!
//! The obvious reader stops at the first record that it cannot read and takes it for the one that a crash
//! cut off. Then one flipped bit in the middle, or a record of a newer version, silently discards all that
//! was written after it. Here only the end of a file can be torn, and everything else is an error that
//! names the byte.

mod change;
mod record;

use alloc::vec::Vec;
use core::ops::Range;

pub use self::change::{put_change, read_change};
use self::record::{First, first, header_length, next_record};
pub use self::record::{checksum, ends_with_record, record};
use quorate_base::codec::{DecodeError, Reader, Sink as _, put_bytes, put_varint};
use quorate_crdt::internal::torn::Unreadable;
use quorate_crdt::{EncodingError, Store};

use super::{Change, Persist, Replica, ReplicaError};

/// An append-only file format that stores a replica's state and its later changes.
///
/// Begin the file with [`ChangeLog::start`], and append a [`ChangeLog::record`] for every [`Persist`]. A record is
/// durable once you have synced the file. When the file grows to several times the size of the state, replace it with a
/// new file. After a restart, [`ChangeLog::read`] restores the state, and [`Replica::restart`] continues from it.
/// `TagStore` does all of this for you.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub mod crdt { pub use {quorate_crdt::*, quorate_replica::*}; } }
/// use std::fs::{self, File, OpenOptions};
/// use std::io::Write as _;
/// use std::path::Path;
///
/// use quorate::crdt::keyspace::{KeyKind, Operation, Registry};
/// use quorate::crdt::{Input, ChangeLog, Mutation, Replica, ReplicaConfig, ReplicaId, Store};
/// use quorate::{Micros, NodeId};
///
/// /// Creates the file, or atomically replaces it when it has grown too long.
/// fn begin(path: &Path, store: &Store) -> std::io::Result<File> {
///     let new = path.with_extension("new");
///     let mut file = File::create(&new)?;
///     file.write_all(&ChangeLog::start(store))?;
///     file.sync_all()?;
///     fs::rename(&new, path)?;
///     // The new name has to be durable before anything is added under it.
///     #[cfg(unix)]
///     File::open(path.parent().expect("a file lies in a folder"))?.sync_all()?;
///     OpenOptions::new().append(true).open(path)
/// }
///
/// # fn main() -> Result<(), Box<dyn std::error::Error>> {
/// # let folder = std::env::temp_dir().join(format!("quorate-changes-{}", std::process::id()));
/// # fs::create_dir_all(&folder)?;
/// # let path = &folder.join("replica.changes");
/// let config = ReplicaConfig {
///     registry: Registry::new().key("cart", KeyKind::Set)?,
///     ..ReplicaConfig::default()
/// };
/// let store = Store::new(ReplicaId::first(NodeId(1)));
/// let mut file = begin(path, &store)?;
/// let random = || [7; 8]; // Use `getrandom` in a real program.
/// let mut replica = Replica::restart(config.clone(), store, Micros::ZERO, random());
///
/// // One step of the host: what has to be durable is added to the file, synced, and reported.
/// let operation = Operation::Add { element: "milk".into() };
/// let mutation = Mutation::Apply { key: "cart".into(), operation };
/// let effects = replica.step(Micros(1), Input::Mutate(mutation))?;
/// if let Some(persist) = effects.persist.take() {
///     file.write_all(&ChangeLog::record([&persist]))?;
///     file.sync_data()?;
///     let released = replica.step(Micros(1), Input::Persisted { io: persist.io })?;
///     // Now `released.send` may go.
/// }
///
/// // After a restart. An error leaves the file as it is, for inspection.
/// let bytes = fs::read(path)?;
/// let log = ChangeLog::read(&bytes)?;
/// // A torn last record was never reported as durable, so it is safe to truncate.
/// let file = OpenOptions::new().write(true).open(path)?;
/// file.set_len(log.whole as u64)?;
/// file.sync_all()?;
/// let replica = Replica::restart(config, log.store, Micros(2), random());
/// assert!(replica.keyspace().set::<String>("cart").contains("milk"));
/// # fs::remove_dir_all(&folder)?;
/// # Ok(())
/// # }
/// ```
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ChangeLog {
    /// The state restored by replaying the log.
    pub store: Store,
    /// The length of the log's complete records, in bytes.
    ///
    /// Any later bytes are a torn write. Truncate the file to this length before you append to it.
    pub whole: usize,
}

/// An error from reading a change log. Do not truncate the file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ChangeLogError {
    /// The log has no initial state: the file is empty, or a crash interrupted its first write.
    ///
    /// Nothing can have been reported as durable, so you can start a new log.
    #[error(
        "the change log has no initial state: it is empty or truncated, or its first write was torn"
    )]
    Unbegun,
    /// A record is corrupt and is not a torn final write, the format is newer, or the file is not a change log.
    #[error("the record at byte {offset} of the change log cannot be read: {why}")]
    Damaged {
        /// The byte offset of the record in the file.
        offset: usize,
        /// The decoding error. Its offsets count from the start of the record.
        why: EncodingError,
    },
    /// A valid record conflicts with the state before it: an earlier record is missing, or it is from another log.
    #[error("the record at byte {offset} of the change log conflicts with earlier records: {why}")]
    OutOfPlace {
        /// The byte offset of the record in the file.
        offset: usize,
        /// The error from replaying the record.
        why: ReplicaError,
    },
}

/// What a record holds, if it is not one change. The numbers between are those of changes.
const STATE: u8 = 0;
const CHANGES: u8 = 8;

impl ChangeLog {
    /// Encodes the first record of a change log, which holds the store's whole state.
    pub fn start(store: &Store) -> Vec<u8> {
        let mut content = Vec::new();
        put_state(&mut content, store);
        record(&content)
    }

    /// Encodes one or more of a replica's requests to persist changes as a single record to append to its log file.
    ///
    /// The record is atomic: after a crash, the log has all of its changes or none.
    pub fn record<'a>(persists: impl IntoIterator<Item = &'a Persist>) -> Vec<u8> {
        let persists = persists.into_iter();
        let changes: Vec<_> = persists.flat_map(|persist| &persist.changes).collect();
        let mut content = Vec::new();
        put_changes(&mut content, changes.into_iter());
        record(&content)
    }

    /// Restores a store from a change log by replaying each change with [`Replica::redo`].
    ///
    /// A last record that is short, or has whole disk sectors of zeros, is what a crash can leave, and is ignored. With
    /// any other unreadable record, the log is [damaged](ChangeLogError::Damaged).
    ///
    /// # Errors
    ///
    /// Fails if the log has no initial state, is damaged or in a newer format, or has a record that conflicts with
    /// earlier records.
    pub fn read(bytes: &[u8]) -> Result<Self, ChangeLogError> {
        let mut store = None;
        let whole = read_records(without_blank_records(bytes), |reader, offset| {
            store = Some(read_record(reader, store.take(), offset)?);
            Ok(())
        })?;
        let store = store.ok_or(ChangeLogError::Unbegun)?;
        Ok(Self { store, whole })
    }

    /// Returns the length of the first record, which holds the state.
    pub(super) fn state_length(bytes: &[u8]) -> usize {
        match first(bytes) {
            First::Whole(_, length) => length,
            First::CutOff | First::Damaged { .. } => 0,
        }
    }
}

/// Passes the content and the offset of each complete record to `read`, and returns the length of those records.
#[doc(hidden)]
pub fn read_records<'a>(
    bytes: &'a [u8],
    mut read: impl FnMut(Reader<'a>, usize) -> Result<(), ChangeLogError>,
) -> Result<usize, ChangeLogError> {
    let mut whole = 0;
    while whole < bytes.len() {
        let rest = &bytes[whole..];
        let offset = whole;
        let damaged = |why| ChangeLogError::Damaged { offset, why };
        match first(rest) {
            First::Whole(reader, length) => {
                read(reader, offset)?;
                whole += length;
            }
            First::CutOff => break,
            First::Damaged { why, length } => {
                let record = Unreadable {
                    start: offset,
                    header: header_length(rest),
                    length,
                };
                let is_followed = || next_record(rest).is_some();
                // The first record is written atomically.
                if offset > 0 && !is_newer(&why) && record.is_torn(bytes, is_followed) {
                    break;
                }
                return Err(damaged(why.into()));
            }
        }
    }
    Ok(whole)
}

/// Returns the place of the first damaged record, which a recovery can drop. It is `None` for the record with the
/// state, and for one of a newer version.
#[doc(hidden)]
pub fn damaged_record(bytes: &[u8]) -> Option<Range<usize>> {
    let Err(ChangeLogError::Damaged { offset, .. }) = read_records(bytes, |_, _| Ok(())) else {
        return None;
    };
    let rest = &bytes[offset..];
    match first(rest) {
        First::Damaged { why, length } if offset > 0 && !is_newer(&why) => {
            let length = length.or_else(|| next_record(rest)).unwrap_or(rest.len());
            Some(offset..offset + length)
        }
        _ => None,
    }
}

/// A zero in place of the version is a sector that was not written.
fn is_newer(why: &DecodeError) -> bool {
    matches!(why, DecodeError::UnknownVersion { found: 1.., .. })
}

/// The host of a [`ChangeLog`] may append several records before it syncs, so zeros can follow a torn one.
fn without_blank_records(bytes: &[u8]) -> &[u8] {
    match damaged_record(bytes) {
        Some(record) if bytes[record.end..].iter().all(|&byte| byte == 0) => &bytes[..record.end],
        _ => bytes,
    }
}

/// The state after a record, of which there is none before the first.
#[doc(hidden)]
pub fn read_record(
    reader: Reader<'_>,
    before: Option<Store>,
    offset: usize,
) -> Result<Store, ChangeLogError> {
    let damaged = |why| ChangeLogError::Damaged { offset, why };
    let Some(mut store) = before else {
        return read_state(reader).map_err(damaged);
    };
    for change in read_changes(reader).map_err(damaged)? {
        let redone = Replica::redo(&mut store, &change);
        redone.map_err(|why| ChangeLogError::OutOfPlace { offset, why })?;
    }
    Ok(store)
}

pub(super) fn put_state(content: &mut Vec<u8>, store: &Store) {
    content.put(&[STATE]);
    put_bytes(content, &store.encode());
}

pub(super) fn put_changes<'a>(
    content: &mut Vec<u8>,
    changes: impl ExactSizeIterator<Item = &'a Change>,
) {
    content.put(&[CHANGES]);
    put_varint(content, changes.len() as u64);
    for change in changes {
        put_change(content, change);
    }
}

fn read_state(mut reader: Reader<'_>) -> Result<Store, EncodingError> {
    let offset = reader.offset();
    if reader.byte()? != STATE {
        return Err(Reader::bad_value(offset, "an initial state").into());
    }
    let store = Store::decode(reader.bytes()?)?;
    reader.finish()?;
    Ok(store)
}

/// The changes of a persist, or one that was [encoded](Change::encode) by itself.
fn read_changes(mut reader: Reader<'_>) -> Result<Vec<Change>, EncodingError> {
    let mut after_kind = reader.clone();
    let mut count = 1;
    if after_kind.byte()? == CHANGES {
        count = after_kind.count(1)?;
        reader = after_kind;
    }
    let changes = (0..count).map(|_| read_change(&mut reader));
    let changes = changes.collect::<Result<_, _>>()?;
    reader.finish()?;
    Ok(changes)
}
