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

use self::change::{put_change, read_change};
use self::record::{First, first, is_anywhere_in, record};
use super::{Change, Persist, Replica, ReplicaError};
use crate::codec::{DecodeError, Reader, Sink as _, put_bytes, put_varint};
use crate::{EncodingError, Store};

/// What a change log says.
///
/// A host keeps one file. It writes [`ChangeLog::start`] to begin, and adds [`ChangeLog::record`] for every
/// [`Persist`], which is durable once the file is synced. When the file has grown to several times what
/// the state takes, the host begins it anew.
///
/// ```
/// use std::fs::{self, File, OpenOptions};
/// use std::io::Write as _;
/// use std::path::Path;
///
/// use quorate::crdt::keyspace::{KeyKind, Operation, Registry};
/// use quorate::crdt::{Input, ChangeLog, Mutation, Replica, ReplicaConfig, ReplicaId, Store};
/// use quorate::{Micros, NodeId};
///
/// /// Begins the file, or begins it anew when it has grown long. The new one takes the place of the old
/// /// one whole or not at all.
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
/// let mut replica = Replica::new(config.clone(), store, Micros::ZERO);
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
/// // After a restart. An error leaves the file as it is, to be looked at.
/// let bytes = fs::read(path)?;
/// let log = ChangeLog::read(&bytes)?;
/// // What a crash cut off was never reported, so nothing rests on it.
/// OpenOptions::new().write(true).open(path)?.set_len(log.whole as u64)?;
/// let replica = Replica::new(config, log.store, Micros(2));
/// assert!(replica.keyspace().set::<String>("cart").contains("milk"));
/// # fs::remove_dir_all(&folder)?;
/// # Ok(())
/// # }
/// ```
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ChangeLog {
    /// The state that it leads to.
    pub store: Store,
    /// How many of its bytes are whole records. A crash cut off what follows: the host cuts it away before
    /// it adds anything.
    pub whole: usize,
}

/// Why a change log was not read. Nothing of it may be cut away.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ChangeLogError {
    /// Not even the state that it begins with is there: the file is empty, or a crash cut off its first
    /// write. Nothing can have been reported as durable, so the host may begin anew.
    #[error("the change log has no initial state: it is empty, or its first write was torn")]
    Unbegun,
    /// A record is damaged and others follow, it is of a newer version, or this is no change log.
    #[error("the record at byte {offset} of the change log cannot be read: {why}")]
    Damaged {
        /// Where the record begins.
        offset: usize,
        /// What is wrong with it. Offsets in it count from the beginning of the record.
        why: EncodingError,
    },
    /// A whole record does not fit the state before it: one in between is missing, or it belongs to
    /// another one.
    #[error("the record at byte {offset} of the change log conflicts with earlier records: {why}")]
    OutOfPlace {
        /// Where the record begins.
        offset: usize,
        /// Why it does not fit.
        why: ReplicaError,
    },
}

/// What a record holds, if it is not one change. The numbers between are those of changes.
const STATE: u8 = 0;
const CHANGES: u8 = 8;

impl ChangeLog {
    /// The bytes that a change log begins with: the whole state.
    pub fn start(store: &Store) -> Vec<u8> {
        let mut content = Vec::new();
        content.put(&[STATE]);
        put_bytes(&mut content, &store.encode());
        record(&content)
    }

    /// The bytes to add for a persist. For several that are synced at once they are one record: after a
    /// crash all of them are there, or none.
    pub fn record<'a>(persists: impl IntoIterator<Item = &'a Persist>) -> Vec<u8> {
        let persists = persists.into_iter();
        let changes: Vec<_> = persists.flat_map(|persist| &persist.changes).collect();
        let mut content = Vec::new();
        content.put(&[CHANGES]);
        put_varint(&mut content, changes.len() as u64);
        for change in changes {
            put_change(&mut content, change);
        }
        record(&content)
    }

    /// Reads a change log, and does its changes again one by one, as [`Replica::redo`] does.
    ///
    /// The last record may be incomplete: that is what a crash leaves. It counts as cut off only if no
    /// whole record follows, and else the change log is [damaged](ChangeLogError::Damaged).
    pub fn read(bytes: &[u8]) -> Result<Self, ChangeLogError> {
        let mut store = None;
        let mut whole = 0;
        while whole < bytes.len() {
            let rest = &bytes[whole..];
            let offset = whole;
            let damaged = |why| ChangeLogError::Damaged { offset, why };
            match first(rest) {
                First::Whole(reader, length) => {
                    store = Some(read_record(reader, store, offset)?);
                    whole += length;
                }
                First::CutOff => break,
                First::Damaged { why, next } => {
                    let is_newer = matches!(why, DecodeError::UnknownVersion { .. });
                    let is_torn = whole > 0 && !is_newer && !is_anywhere_in(&rest[next..]);
                    if !is_torn {
                        return Err(damaged(why.into()));
                    }
                    break;
                }
            }
        }
        let store = store.ok_or(ChangeLogError::Unbegun)?;
        Ok(Self { store, whole })
    }
}

/// The state after a record, of which there is none before the first.
fn read_record(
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
