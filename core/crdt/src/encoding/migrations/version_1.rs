//! The decoder for format version 1, which uses rows instead of columns and has no membership table.
//!
//! No current code writes this version. Version 1 did not store the times of live events, so the decoder sets those
//! times to zero. It did store their dots, paths and payloads.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::Micros;
use crate::codec::{DecodeError, Reader};
use crate::collections::integers::narrow;
use crate::encoding::replicas::{read_next_replica, read_replica};
use crate::{
    Delta, Dot, Epoch, FullState, LiveEvent, Path, Removes, ReplicaId, Tombstone, VersionVector,
};

pub(in crate::encoding) fn read_delta(reader: &mut Reader<'_>) -> Result<Delta, DecodeError> {
    let sender = read_replica(reader)?;
    let (epoch, upto) = read_context(reader)?;
    let table = ReplicaTable::of(&upto);
    Ok(Delta {
        sender,
        epoch,
        since: table.read_vector(reader)?,
        live: table.read_live(reader)?,
        tombstones: table.read_tombstones(reader)?,
        upto,
    })
}

/// Reads the body of a saved store or of a full state, after the replica ID. Both have the same format: the version
/// vector, the live events, the pruning horizon and the tombstones.
pub(in crate::encoding) fn read_full(
    reader: &mut Reader<'_>,
    sender: ReplicaId,
) -> Result<FullState, DecodeError> {
    let (epoch, context) = read_context(reader)?;
    let table = ReplicaTable::of(&context);
    Ok(FullState {
        sender,
        epoch,
        live: table.read_live(reader)?,
        horizon: table.read_vector(reader)?,
        tombstones: table.read_tombstones(reader)?,
        context,
    })
}

/// The replicas of the version vector, to which dots refer by index.
struct ReplicaTable(Vec<ReplicaId>);

/// Reads the membership epoch and the version vector. The epoch must be zero, because membership could not change in
/// version 1.
fn read_context(reader: &mut Reader<'_>) -> Result<(Epoch, VersionVector), DecodeError> {
    let offset = reader.offset();
    let epoch = Epoch(reader.varint()?);
    if epoch != Epoch(0) {
        return Err(Reader::bad_value(offset, "epoch zero"));
    }
    let mut context = VersionVector::new();
    let mut last = None;
    for _ in 0..reader.count(3)? {
        let replica = read_next_replica(reader, last)?;
        let offset = reader.offset();
        let counter = reader.varint()?;
        if counter == 0 {
            return Err(Reader::bad_value(offset, "a positive counter"));
        }
        context.raise(replica, counter);
        last = Some(replica);
    }
    Ok((epoch, context))
}

impl ReplicaTable {
    fn of(context: &VersionVector) -> Self {
        Self(context.iter().map(|(replica, _)| replica).collect())
    }

    fn read_vector(&self, reader: &mut Reader<'_>) -> Result<VersionVector, DecodeError> {
        let replicas = self.0.iter();
        replicas
            .map(|&replica| Ok((replica, reader.varint()?)))
            .collect()
    }

    fn read_dot(&self, reader: &mut Reader<'_>) -> Result<Dot, DecodeError> {
        let offset = reader.offset();
        let index = usize::try_from(reader.varint()?).ok();
        let replica = index.and_then(|index| self.0.get(index).copied());
        Ok(Dot {
            replica: replica.ok_or(Reader::bad_value(offset, "a replica index"))?,
            counter: reader.varint()?,
        })
    }

    fn read_live(&self, reader: &mut Reader<'_>) -> Result<Vec<LiveEvent>, DecodeError> {
        let start = reader.offset();
        let mut events = Vec::new();
        let mut path_bytes = PathBytesTotal(0);
        let mut previous: Option<Path> = None;
        for _ in 0..reader.count(4)? {
            let offset = reader.offset();
            let path = read_path(reader, previous.as_ref())?;
            path_bytes.add(&path, offset)?;
            if previous.is_some_and(|previous| previous >= path) {
                return Err(Reader::bad_value(offset, "a path in ascending order"));
            }
            self.read_events_at(reader, &path, &mut events)?;
            previous = Some(path);
        }
        if u32::try_from(events.len()).is_err() {
            return Err(Reader::bad_value(start, "a dot count below 2^32"));
        }
        Ok(self.sort_by_dot(events))
    }

    /// Sorts events by dot, moving each only once. It sorts integer keys that consist of the replica's index, the
    /// counter and the event's position.
    fn sort_by_dot(&self, events: Vec<LiveEvent>) -> Vec<LiveEvent> {
        let key = |(position, event): (usize, &LiveEvent)| {
            let Dot { replica, counter } = event.dot;
            let replica = self
                .0
                .binary_search(&replica)
                .expect("the dot was read from this table");
            (replica as u128) << 96 | u128::from(counter) << 32 | position as u128
        };
        let mut keys: Vec<u128> = events.iter().enumerate().map(key).collect();
        keys.sort_unstable();
        let mut events: Vec<Option<LiveEvent>> = events.into_iter().map(Some).collect();
        let sorted = keys.into_iter().map(|key| {
            let position = narrow::<_, usize>(key & u128::from(u32::MAX));
            events[position].take().expect("each position occurs once")
        });
        sorted.collect()
    }

    /// Reads the live events at `path`, and appends them to `events`.
    fn read_events_at(
        &self,
        reader: &mut Reader<'_>,
        path: &Path,
        events: &mut Vec<LiveEvent>,
    ) -> Result<(), DecodeError> {
        let offset = reader.offset();
        let count = reader.count(3)?;
        if count == 0 {
            return Err(Reader::bad_value(offset, "a path with a live dot"));
        }
        let mut last = None;
        for _ in 0..count {
            let offset = reader.offset();
            let dot = self.read_dot(reader)?;
            if last >= Some(dot) {
                return Err(Reader::bad_value(offset, "a dot in ascending order"));
            }
            last = Some(dot);
            events.push(LiveEvent {
                dot,
                at: Micros::ZERO,
                path: path.clone(),
                payload: Box::from(reader.bytes()?),
            });
        }
        Ok(())
    }

    fn read_tombstones(&self, reader: &mut Reader<'_>) -> Result<Vec<Tombstone>, DecodeError> {
        let mut tombstones = Vec::new();
        for _ in 0..reader.count(7)? {
            let dot = self.read_dot(reader)?;
            let offset = reader.offset();
            let path = Path::from_bytes(reader.bytes()?);
            let path = path.map_err(|_| Reader::bad_value(offset, "a path"))?;
            let at = Micros(reader.varint()?);
            let removes = (0..reader.count(2)?)
                .map(|_| self.read_dot(reader))
                .collect::<Result<Vec<_>, _>>()?;
            tombstones.push(Tombstone {
                dot,
                path,
                removes: Removes::from(removes),
                at,
            });
        }
        Ok(tombstones)
    }
}

/// The total size of the paths decoded so far. Later versions limit how many prefix bytes paths may share, but version
/// 1 does not. Without a limit on this total, a small input could expand enormously.
struct PathBytesTotal(usize);

/// The limit on [`PathBytesTotal`], in bytes. No store that was saved in version 1 exceeds it.
const MAX_PATH_BYTES: usize = 256 << 20;

impl PathBytesTotal {
    fn add(&mut self, path: &Path, offset: usize) -> Result<(), DecodeError> {
        self.0 += path.as_bytes().len();
        if self.0 <= MAX_PATH_BYTES {
            Ok(())
        } else {
            Err(Reader::bad_value(offset, "within the 256 MiB path limit"))
        }
    }
}

fn read_path(reader: &mut Reader<'_>, previous: Option<&Path>) -> Result<Path, DecodeError> {
    let offset = reader.offset();
    let refused = |expected| Reader::bad_value(offset, expected);
    let previous = previous.map_or(&[][..], Path::as_bytes);
    let shared = usize::try_from(reader.varint()?).unwrap_or(usize::MAX);
    let suffix = reader.bytes()?;
    let prefix = previous.get(..shared).ok_or(refused("a shared prefix"))?;
    let bytes = [prefix, suffix].concat();
    // The encoding is canonical only if each path shares the longest possible prefix.
    let common = previous.iter().zip(&bytes).take_while(|(a, b)| a == b);
    if common.count() != shared {
        return Err(refused("the longest shared prefix"));
    }
    Path::from_bytes(&bytes).map_err(|_| refused("a path"))
}
