//! Reading a file of unknown encoding as a document.

use alloc::vec::Vec;
use core::fmt;

use quorate_base::codec::{self, DecodeError, Kind};
use quorate_crdt::{
    ApplyError, EncodingError, FullState, LoadError, ReplicaId, Replicated, Update, VersionVector,
};

use super::unused;
use crate::doc::Doc;
use crate::sync::{SyncError, log};

const IMAGE: u8 = Kind::Image as u8;
const STATE: u8 = Kind::State as u8;
const DELTA: u8 = Kind::Delta as u8;
const FULL_STATE: u8 = Kind::FullState as u8;
const SYNC: u8 = Kind::Sync as u8;

/// The version byte of a compact image.
const COMPACT: u8 = 128;
/// The version byte of a packed image or update.
const PACKED: u8 = 129;

/// A document that [`open`] has read.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Opened {
    /// The document, under a new replica ID.
    pub doc: Doc,
    /// The encoding of the file.
    pub encoding: Encoding,
    /// The parts of the file that are not in the document.
    pub warnings: Vec<Warning>,
}

/// The encoding of a saved document. `Display` names it, for example as `packed image`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Encoding {
    /// The output of `encode`.
    Image,
    /// The output of `encode_compact`.
    CompactImage,
    /// The output of `encode_packed`.
    PackedImage,
    /// The output of [`Store::encode_state`](quorate_crdt::Store::encode_state), which has no tombstones.
    State,
    /// An update that holds the whole document: a full state, or a delta from the empty version.
    Update,
    /// Such an update, packed.
    PackedUpdate,
    /// A log of the directory store.
    #[non_exhaustive]
    Log {
        /// The log's format: 1 if version 0.1.0 wrote it, otherwise 2.
        format: u8,
        /// The number of updates, including the snapshot.
        records: usize,
    },
}

/// A part of a log that [`open`] left out. `Display` explains it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Warning {
    /// The last write was interrupted.
    #[error(
        "the last {bytes} bytes of the log are an incomplete write, and were ignored; a crash or a \
         copy made during a write causes this"
    )]
    TornRecord {
        /// The length of the incomplete record.
        bytes: usize,
    },
    /// Some updates could not be merged.
    #[error(
        "{count} of the log's updates could not be applied, the first at byte {offset}; their edits \
         are missing here, and `recoverDirectory` can restore them"
    )]
    UnappliedUpdates {
        /// The number of such updates.
        count: usize,
        /// The byte offset of the first one's record.
        offset: usize,
    },
}

/// The reason why [`open`] could not read a file. `Display` says what to do about it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum OpenError {
    /// The file has no bytes.
    #[error("the file is empty; {ADVICE}")]
    Empty,
    /// The file holds something else.
    #[error("the file is {found}, not a saved document; {ADVICE}")]
    NotADocument {
        /// What the file appears to be, such as `JSON`.
        found: &'static str,
    },
    /// The file is an update that depends on earlier ones.
    #[error(
        "the file is an update that depends on earlier edits; apply it to its document, and save \
         that with `doc.encode()`"
    )]
    NeedsBase,
    /// The file has a format version that this release does not know.
    #[error(
        "the file has the unknown format version {version}; upgrade Quorate, or restore the file if \
         no newer version wrote it"
    )]
    TooNew {
        /// The version byte.
        version: u8,
    },
    /// The file is damaged or truncated.
    #[error("the file is damaged or truncated; copy it again as binary data, or restore a backup")]
    Damaged(#[source] EncodingError),
    /// A log is damaged before its last record.
    #[error(
        "the log is damaged or truncated in the record at byte {offset}; restore a backup, or save \
         what is readable with `recoverDirectory`"
    )]
    DamagedLog {
        /// The byte offset of the first unreadable record.
        offset: usize,
    },
}

const ADVICE: &str =
    "use the bytes of `doc.encode()`, or the file `journal` of a document's directory";

/// Reads a saved document in any released encoding, an update that holds a whole document, or a log.
///
/// The document continues under the ID `replica`. If you are going to edit it, take that from [`ReplicaId::fresh`].
/// If the file has events of that ID, the next unused incarnation is taken. Opening adds no events.
///
/// # Errors
///
/// Fails if the bytes are empty, damaged, truncated, in a newer format or not a whole document.
pub fn open(bytes: &[u8], replica: ReplicaId) -> Result<Opened, OpenError> {
    match (log::format_of(bytes), bytes) {
        (_, []) => Err(OpenError::Empty),
        // A frame starts with `QR`, and a log with the length of its first record. Those can be the same bytes, so
        // both readings are tried.
        (Some(format), &[b'Q', b'R', kind, version, ..]) => {
            open_log(bytes, format, replica).or_else(|_| open_frame(bytes, kind, version, replica))
        }
        (Some(format), _) => open_log(bytes, format, replica),
        (None, &[b'Q', b'R', kind, version, ..]) => open_frame(bytes, kind, version, replica),
        // The file ends inside the header of a frame.
        (None, b"Q" | [b'Q', b'R', ..]) => {
            let offset = bytes.len();
            Err(OpenError::Damaged(DecodeError::Truncated { offset }.into()))
        }
        (None, _) => Err(guess(bytes)),
    }
}

fn open_frame(bytes: &[u8], kind: u8, version: u8, id: ReplicaId) -> Result<Opened, OpenError> {
    let (doc, encoding) = match (kind, version) {
        (IMAGE, COMPACT) => (open_image(bytes, id)?, Encoding::CompactImage),
        (IMAGE, PACKED) => (open_image(bytes, id)?, Encoding::PackedImage),
        (IMAGE, _) => (open_image(bytes, id)?, Encoding::Image),
        (STATE, _) => {
            let state = FullState::decode_state(bytes).map(Update::Full);
            (open_update(state, id)?, Encoding::State)
        }
        (DELTA | FULL_STATE | SYNC, _) => {
            let update = log::decode(bytes);
            // A sync frame with a valid checksum is not damaged, even if it holds no update.
            if kind == SYNC && update.is_err() && codec::unframe(Kind::Sync, bytes).is_ok() {
                return Err(foreign("a version or a sync message"));
            }
            let encoding = match version {
                PACKED => Encoding::PackedUpdate,
                _ => Encoding::Update,
            };
            (open_update(update, id)?, encoding)
        }
        _ => return Err(of_kind(kind)),
    };
    Ok(Opened {
        doc,
        encoding,
        warnings: Vec::new(),
    })
}

fn open_image(bytes: &[u8], replica: ReplicaId) -> Result<Doc, OpenError> {
    let mut doc = Doc::load_as_saved(bytes).map_err(|error| match error {
        LoadError::Encoding(error) => unreadable(error),
        LoadError::Foreign(_) => other_type(),
    })?;
    // Only a keyspace has a membership table.
    if doc.store().table().is_managed() {
        return Err(other_type());
    }
    let replica = unused(replica, doc.context());
    let renamed = doc.store_mut().reincarnate(replica);
    renamed.map_err(|_| other_type())?;
    Ok(doc)
}

fn open_update(
    update: Result<Update, EncodingError>,
    replica: ReplicaId,
) -> Result<Doc, OpenError> {
    let update = update.map_err(unreadable)?;
    let mut doc = Doc::new(unused(replica, update.context()));
    doc.join_stored(&update).map_err(refused)?;
    Ok(doc)
}

fn open_log(bytes: &[u8], format: u8, replica: ReplicaId) -> Result<Opened, OpenError> {
    let contents = log::read(bytes, true).map_err(|error| match error {
        SyncError::Log { offset, cause } => match unreadable(cause) {
            OpenError::Damaged(_) => OpenError::DamagedLog { offset },
            error => error,
        },
        _ => OpenError::DamagedLog { offset: 0 },
    })?;
    let records = contents.updates.len();
    let mut version = VersionVector::new();
    if records == 0 {
        return Err(OpenError::DamagedLog { offset: 0 });
    }
    for (_, update) in &contents.updates {
        version.join(update.context());
    }
    let mut doc = Doc::new(unused(replica, &version));
    let mut warnings = Vec::new();
    for (offset, update) in contents.updates {
        match (doc.join_stored(&update), warnings.first_mut()) {
            (Ok(_), _) => {}
            // The first record is the snapshot, on which all others build. A later one only causes a warning.
            (Err(error), _) if offset == 0 => return Err(refused(error)),
            (Err(_), Some(Warning::UnappliedUpdates { count, .. })) => *count += 1,
            (Err(_), _) => warnings.push(Warning::UnappliedUpdates { count: 1, offset }),
        }
    }
    if contents.intact < bytes.len() {
        let bytes = bytes.len() - contents.intact;
        warnings.push(Warning::TornRecord { bytes });
    }
    Ok(Opened {
        doc,
        encoding: Encoding::Log { format, records },
        warnings,
    })
}

fn unreadable(error: EncodingError) -> OpenError {
    match error {
        EncodingError::Decode(DecodeError::UnknownVersion { found, .. }) => {
            OpenError::TooNew { version: found }
        }
        error => OpenError::Damaged(error),
    }
}

fn refused(error: ApplyError) -> OpenError {
    match error {
        ApplyError::Gap { .. } => OpenError::NeedsBase,
        ApplyError::Foreign(_) | ApplyError::WrongEpoch { .. } => other_type(),
        error => OpenError::Damaged(error.into()),
    }
}

/// Says what a file is that starts with neither a frame nor a record of a document's log.
fn guess(bytes: &[u8]) -> OpenError {
    // Other logs have frames too, after a short header.
    let kind = bytes.windows(3).take(16).find_map(|start| match *start {
        [b'Q', b'R', kind @ 1..32] => Some(kind),
        _ => None,
    });
    match (kind, bytes.trim_ascii_start()) {
        (Some(DELTA | FULL_STATE | SYNC), _) => OpenError::DamagedLog { offset: 0 },
        (Some(kind), _) => of_kind(kind),
        (None, [b'{' | b'[', ..]) => foreign("JSON"),
        (None, _) => foreign("in an unknown format"),
    }
}

/// Says what a frame holds whose [`Kind`] no document has.
fn of_kind(kind: u8) -> OpenError {
    foreign(match kind {
        5 | 13..=16 => "Raft data",
        1..=17 => "data of a replicated keyspace",
        _ => "in an unknown format",
    })
}

fn other_type() -> OpenError {
    foreign("another type of CRDT, such as a set, a counter or a keyspace")
}

fn foreign(found: &'static str) -> OpenError {
    OpenError::NotADocument { found }
}

impl Encoding {
    /// Returns a stable name, such as `packed image` or `log`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Image => "image",
            Self::CompactImage => "compact image",
            Self::PackedImage => "packed image",
            Self::State => "state",
            Self::Update => "update",
            Self::PackedUpdate => "packed update",
            Self::Log { .. } => "log",
        }
    }
}

impl fmt::Display for Encoding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
