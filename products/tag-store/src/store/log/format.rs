//! The records of a log, and reading them.
//!
//! A log is a change log whose records hold *entries*. It begins with its names and a snapshot in pieces. A snapshot
//! from a peer is stored in the same way, between other entries, and takes effect with its last piece.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::codec::{Reader, put_bytes};
use quorate_crdt::internal::store::{Merger, Piece};
use quorate_crdt::{EncodingError, ReplicaId, Store};
use quorate_replica::internal::change_log::{
    ends_with_record, put_change, read_change, read_records, record,
};
use quorate_replica::{Change, ChangeLogError, Replica};

use crate::store::{TagStoreError, migrations};

/// The first byte of a record with entries. Lower numbers are those of a change log, and of changes as entries.
const ENTRIES: u8 = 9;
const NAME: u8 = 10;
const FILLED: u8 = 11;
const PIECE: u8 = 12;
/// The first byte of the piece that has a backup's size. Every release skips a piece that precedes a snapshot's start.
const SIZE: u8 = 255;

/// The entries for one record.
#[derive(Debug, Default)]
pub(super) struct Entries {
    bytes: Vec<u8>,
    has_filled: bool,
}

/// What a log says, apart from its tags.
#[derive(Clone, Debug, Default)]
pub(super) struct Header {
    /// The cluster's name, after those of the clusters from which it was forked.
    pub(super) names: Vec<String>,
    /// Whether the node has received the cluster's data.
    pub(super) is_filled: bool,
}

#[derive(Default)]
struct Replay<'a> {
    header: Header,
    /// `None` until the first snapshot is complete.
    store: Option<Store>,
    pieces: Vec<&'a [u8]>,
    /// The size that a backup states. It is 0 for a node's own log, which has no fixed end.
    size: usize,
}

impl Entries {
    pub(super) fn of(header: &Header) -> Self {
        let mut entries = Self::default();
        for name in &header.names {
            entries.bytes.push(NAME);
            put_bytes(&mut entries.bytes, name.as_bytes());
        }
        if header.is_filled {
            entries.add_filled();
        }
        entries
    }

    pub(super) fn is_empty(&self) -> bool {
        self.bytes.is_empty()
    }

    pub(super) fn has_filled(&self) -> bool {
        self.has_filled
    }

    pub(super) fn add_filled(&mut self) {
        self.bytes.push(FILLED);
        self.has_filled = true;
    }

    pub(super) fn add_change(&mut self, change: &Change) {
        put_change(&mut self.bytes, change);
    }

    pub(super) fn add_piece(&mut self, piece: &[u8]) {
        self.bytes.push(PIECE);
        put_bytes(&mut self.bytes, piece);
    }

    /// Returns nothing if there are no entries.
    pub(super) fn to_record(&self) -> Vec<u8> {
        if self.is_empty() {
            Vec::new()
        } else {
            record(&[&[ENTRIES], &self.bytes[..]].concat())
        }
    }
}

/// Returns the record that goes before a log in a backup. It has the size of both.
pub(in crate::store) fn size_record(log_bytes: u64) -> Vec<u8> {
    let stating = |size: u64| {
        let mut entries = Entries::default();
        entries.add_piece(&[&[SIZE], &size.to_le_bytes()[..]].concat());
        entries.to_record()
    };
    stating(stating(0).len() as u64 + log_bytes)
}

/// Returns a log's header, its store, and the length of its complete records.
pub(super) fn read(bytes: &[u8]) -> Result<(Header, Store, usize), TagStoreError> {
    let mut replay = Replay::default();
    let whole = read_records(bytes, |reader, offset| replay.record(reader, offset))?;
    // A copy that ends between two records would pass for an older backup, which lacks the latest writes.
    if whole < replay.size {
        let size = replay.size;
        return Err(TagStoreError::ShortBackup { whole, size });
    }
    // A crash tears only the last record. Here commits were written into a file that was replaced under the node.
    if !replay.header.names.is_empty() && ends_with_record(&bytes[whole..]) {
        let why = Reader::bad_value(0, "a whole record, although others follow").into();
        return Err(ChangeLogError::Damaged { offset: whole, why }.into());
    }
    // A log is installed whole. One that ends within its first snapshot is a bad copy, and not an empty node.
    let why = Reader::bad_value(0, "the rest of the log's snapshot").into();
    let missing = if whole == 0 {
        ChangeLogError::Unbegun
    } else {
        ChangeLogError::Damaged { offset: whole, why }
    };
    Ok((replay.header, replay.store.ok_or(missing)?, whole))
}

impl<'a> Replay<'a> {
    fn record(&mut self, mut reader: Reader<'a>, offset: usize) -> Result<(), ChangeLogError> {
        if reader.ahead().first() != Some(&ENTRIES) {
            return migrations::replay_plain_record(&mut self.store, reader, offset);
        }
        let damaged = |why| ChangeLogError::Damaged { offset, why };
        reader.byte().map_err(|why| damaged(why.into()))?;
        while reader.rest() > 0 {
            if let Some(change) = self.entry(&mut reader).map_err(damaged)? {
                let store = self.store.as_mut().ok_or(ChangeLogError::Unbegun)?;
                Replica::redo(store, &change)
                    .map_err(|why| ChangeLogError::OutOfPlace { offset, why })?;
            }
        }
        Ok(())
    }

    /// Reads an entry, and returns it if it is a change.
    fn entry(&mut self, reader: &mut Reader<'a>) -> Result<Option<Change>, EncodingError> {
        if !matches!(reader.ahead(), [NAME | FILLED | PIECE, ..]) {
            return read_change(reader).map(Some);
        }
        let offset = reader.offset();
        match reader.byte()? {
            // Otherwise two logs that were concatenated would be merged, under the name of the second.
            NAME if self.store.is_some() && !self.header.names.is_empty() => {
                return Err(Reader::bad_value(offset, "a part of this log").into());
            }
            NAME => self
                .header
                .names
                .push(String::from_utf8_lossy(reader.bytes()?).into()),
            FILLED => self.header.is_filled = true,
            _ => self.piece(reader.bytes()?)?,
        }
        Ok(None)
    }

    fn piece(&mut self, bytes: &'a [u8]) -> Result<(), EncodingError> {
        if let [SIZE, size @ ..] = bytes
            && let Ok(size) = size.try_into()
        {
            let size = usize::try_from(u64::from_le_bytes(size)).unwrap_or(usize::MAX);
            self.size = self.size.max(size);
            return Ok(());
        }
        // Earlier pieces belong to a transfer that was given up.
        if Piece::is_begin(bytes) {
            self.pieces.clear();
        }
        if !Piece::is_end(bytes) {
            self.pieces.push(bytes);
            return Ok(());
        }
        let store = self
            .store
            .get_or_insert_with(|| Store::new(ReplicaId::default()));
        let mut pieces = self.pieces.drain(..).map(Piece::decode);
        let Some(Piece::Begin {
            since,
            upto,
            horizon,
            ..
        }) = pieces.next().transpose()?
        else {
            return Err(Reader::bad_value(0, "the start of a snapshot").into());
        };
        Merger::begin(store, since, upto, &horizon)?.merge_all(store, pieces)
    }
}
