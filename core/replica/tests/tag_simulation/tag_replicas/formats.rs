//! Converts between the formats with the name of a group and those without, as `FORMAT.md` describes them.

use quorate_base::codec::{Reader, hash};
use quorate_crdt::Store;
use quorate_replica::{ChangeLog, SyncMessage};

use super::world::GROUP;

pub(super) const HASH_BYTES: usize = 8;

pub(super) fn named(message: &SyncMessage) -> Vec<u8> {
    [&hash(GROUP.as_bytes()).to_le_bytes()[..], &message.encode()].concat()
}

/// Returns the state in the first record of a file, and the other records.
pub(super) fn first_record(file: &[u8]) -> (Store, &[u8]) {
    let mut reader = Reader::new(&file[4..]);
    reader.varint().unwrap();
    reader.take(4).unwrap();
    assert_eq!(reader.byte(), Ok(13));
    assert_eq!(reader.bytes(), Ok(GROUP.as_bytes()));
    assert_eq!(reader.byte(), Ok(14));
    for _ in 0..2 * reader.varint().unwrap() {
        reader.varint().unwrap();
    }
    assert_eq!(reader.byte(), Ok(0));
    let store = Store::decode(reader.bytes().unwrap()).unwrap();
    (store, &reader.ahead()[4..])
}

/// Returns the file as Quorate 0.8.0 would have written it, if it has no calls.
pub(super) fn unnamed(file: &[u8]) -> Vec<u8> {
    let (store, rest) = first_record(file);
    [&ChangeLog::start(&store), rest].concat()
}
