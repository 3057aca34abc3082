//! The records of a node's journal (write-ahead log).
//!
//! A [`Persist`] is one disk write that a node requests. Its parts must become durable in order, and a crash can leave
//! the last part half written. An application that invents its own format could overlook these rules and lose data. So
//! this module encodes each part as a [`Record`] with a length and a checksum. A journal is a sequence of records.
//! After a crash, it holds complete records, followed by at most one torn write.

use alloc::vec::Vec;

use super::super::effects::{HardState, Persist, PersistPart};
use super::super::entry::Entries;
use super::super::log::Boundary;
use super::super::snapshot::Snapshot;
use super::entries::{read_entries, skip_entries, write_entries};
use super::fields::{
    put_varints, read_boundary, read_snapshot, read_term_or_index, write_boundary, write_snapshot,
};
use crate::NodeId;
use crate::codec::{
    Count, DecodeError, Frame, Kind, Reader, Sink, TRAILER, frame_into, put_varint, unframe,
};

/// One record in a Raft node's on-disk journal (write-ahead log), such as a snapshot's metadata, a log truncation or
/// the hard state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Record {
    /// The metadata of a snapshot that the node took or installed, without the state machine's data.
    ///
    /// On replay, the log is kept if it contains the snapshot's last entry. Otherwise the snapshot replaces the whole
    /// log.
    Snapshot(Snapshot),
    /// Deletes all log entries from an index onward.
    Truncation {
        /// The index of the first entry to delete.
        from: u64,
    },
    /// Appends entries to the end of the log.
    Entries {
        /// The log index of the first of `entries`.
        first_index: u64,
        /// The entries to append.
        entries: Entries,
    },
    /// The node's term, vote and commit index.
    HardState(HardState),
    /// Drops the log entries up to and including this position. A journal that was rewritten to drop old entries starts
    /// with this record.
    Compaction(Boundary),
}

// The tags of the record types. A record's body starts with its tag.
pub(super) const SNAPSHOT: u8 = 0;
pub(super) const TRUNCATION: u8 = 1;
pub(super) const ENTRIES: u8 = 2;
const HARD_STATE: u8 = 3;
pub(super) const COMPACTION: u8 = 4;

impl Record {
    /// Encodes this record as a checksummed frame.
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        self.encode_into(&mut bytes);
        bytes
    }

    /// Appends this record to `journal`. Does not allocate if the buffer has enough capacity.
    pub fn encode_into(&self, journal: &mut Vec<u8>) {
        // The body is preceded by its length. `Count` measures the body without storing it.
        let mut length = Count::default();
        self.write(&mut length);
        frame_into(journal, Kind::RaftRecord, |out| {
            put_varint(out, length.0 as u64);
            self.write(out);
        });
    }

    /// Decodes a single record that [`Record::encode`] produced.
    ///
    /// # Errors
    ///
    /// If `bytes` is not exactly one valid encoded record.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let (record, length) = Self::decode_first(bytes)?;
        if length < bytes.len() {
            return Err(DecodeError::TrailingBytes { offset: length });
        }
        Ok(record)
    }

    /// Decodes the first record of `journal` and returns it with its length in bytes.
    ///
    /// Use this to inspect records. To restore a node, use [`Restored::replay`] instead, because only `replay` can tell
    /// an interrupted write from damage.
    ///
    /// # Errors
    ///
    /// If `journal` does not start with a complete, valid record.
    ///
    /// [`Restored::replay`]: super::super::Restored::replay
    pub fn decode_first(journal: &[u8]) -> Result<(Self, usize), DecodeError> {
        // Read the length field before the checksum is verified, because the length tells where the checksum is.
        // `TRAILER` is the size of the checksum.
        let mut head = Frame::open(Kind::RaftRecord, journal)?.unverified();
        let offset = head.offset();
        let length = usize::try_from(head.varint()?);
        let end = length
            .ok()
            .and_then(|length| length.checked_add(head.offset() + TRAILER));
        let end = end.ok_or(DecodeError::BadInteger { offset })?;
        let bytes = journal.get(..end).ok_or(DecodeError::Truncated {
            offset: journal.len(),
        })?;
        let mut reader = unframe(Kind::RaftRecord, bytes)?;
        // Skip the length field, which was read above.
        reader.varint()?;
        let record = Self::read(&mut reader)?;
        reader.finish()?;
        Ok((record, end))
    }

    fn write(&self, out: &mut impl Sink) {
        match self {
            Self::Snapshot(snapshot) => {
                out.put(&[SNAPSHOT]);
                write_snapshot(snapshot, out);
            }
            Self::Truncation { from } => put_varints(out, &[u64::from(TRUNCATION), *from]),
            Self::Entries {
                first_index,
                entries,
            } => {
                put_varints(out, &[u64::from(ENTRIES), *first_index]);
                write_entries(entries, out);
            }
            Self::HardState(HardState {
                term,
                vote,
                commit_index,
            }) => {
                put_varints(out, &[u64::from(HARD_STATE), *term, *commit_index]);
                match vote {
                    None => put_varint(out, 0),
                    Some(node) => put_varints(out, &[1, node.0]),
                }
            }
            Self::Compaction(boundary) => {
                out.put(&[COMPACTION]);
                write_boundary(boundary, out);
            }
        }
    }

    pub(super) fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let offset = reader.offset();
        Ok(match reader.byte()? {
            SNAPSHOT => Self::Snapshot(read_snapshot(reader)?),
            TRUNCATION => Self::Truncation {
                from: read_term_or_index(reader)?,
            },
            ENTRIES => Self::Entries {
                first_index: read_term_or_index(reader)?,
                entries: read_entries(reader, u32::MAX as usize)?,
            },
            HARD_STATE => Self::HardState(read_hard_state(reader)?),
            COMPACTION => Self::Compaction(read_boundary(reader)?),
            _ => return Err(Reader::bad_value(offset, "a record type")),
        })
    }

    /// Skips the body of a record of type `tag`. Checks the body's structure, but not its hashes.
    pub(super) fn skip(tag: u8, reader: &mut Reader<'_>) -> Result<(), DecodeError> {
        match tag {
            SNAPSHOT => read_snapshot(reader).map(|_| ()),
            TRUNCATION => read_term_or_index(reader).map(|_| ()),
            ENTRIES => {
                read_term_or_index(reader)?;
                skip_entries(reader)
            }
            HARD_STATE => read_hard_state(reader).map(|_| ()),
            COMPACTION => read_boundary(reader).map(|_| ()),
            _ => Err(Reader::bad_value(reader.offset(), "a record body")),
        }
    }
}

fn read_hard_state(reader: &mut Reader<'_>) -> Result<HardState, DecodeError> {
    let term = read_term_or_index(reader)?;
    let commit_index = read_term_or_index(reader)?;
    let offset = reader.offset();
    let vote = match reader.byte()? {
        0 => None,
        1 => Some(NodeId(reader.varint()?)),
        _ => return Err(Reader::bad_value(offset, "a vote flag")),
    };
    Ok(HardState {
        term,
        vote,
        commit_index,
    })
}

impl Persist {
    /// Returns the journal records for this write, in the order in which they must become durable.
    pub fn records(&self) -> impl Iterator<Item = Record> {
        self.parts().into_iter().filter_map(|part| match part {
            PersistPart::Snapshot => {
                let snapshot = self.snapshot.as_ref()?;
                Some(Record::Snapshot(Snapshot::clone(snapshot)))
            }
            PersistPart::Truncation => self.truncate_from.map(|from| Record::Truncation { from }),
            PersistPart::Entries if self.entries.is_empty() => None,
            PersistPart::Entries => Some(Record::Entries {
                first_index: self.first_index,
                entries: self.entries.clone(),
            }),
            PersistPart::HardState => Some(Record::HardState(self.hard_state)),
        })
    }
}
