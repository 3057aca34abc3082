//! The logs and the messages that only versions up to 0.7.0 write, for clusters that have or had no name.

use quorate_base::NodeId;
use quorate_base::codec::Reader;
use quorate_crdt::{Epoch, Store};
use quorate_replica::internal::change_log::read_record;
use quorate_replica::{ChangeLogError, Digest, SyncMessage};

use super::TagStoreError;

/// A node with a name and the setting `adopts_unnamed` sends only this, until it receives an envelope.
const HELLO: SyncMessage = SyncMessage::Digest(Digest {
    epoch: Epoch(0),
    context: u64::from_le_bytes(*b"QRsignl5"),
    live: 0,
});

/// Handles a replica message that came without an envelope. Nothing is merged, because it may be from any cluster.
pub(super) fn check_bare_message(from: NodeId, bytes: &[u8]) -> Result<(), TagStoreError> {
    if SyncMessage::decode(bytes)? == HELLO {
        Ok(())
    } else {
        Err(TagStoreError::UnnamedPeer { node: from })
    }
}

/// Replays a record of a plain change log. A log without a name has only those, and one that adopted its name begins
/// with them.
pub(super) fn replay_plain_record(
    store: &mut Option<Store>,
    reader: Reader<'_>,
    offset: usize,
) -> Result<(), ChangeLogError> {
    *store = Some(read_record(reader, store.take(), offset)?);
    Ok(())
}
