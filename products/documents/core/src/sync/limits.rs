//! The limits that keep one message of a client from occupying a server for long.

use quorate_crdt::Replicated;
use quorate_crdt::internal::encoding::count_named_replicas;

use super::link::Link;
use super::message::{CHUNK, LAST_CHUNK, PRESENCE, Received};
use super::{Role, SyncError, SyncedDoc};

/// How many replica IDs a message may name beyond those of the document. Every session that wrote has at most one.
const NEW_REPLICAS: usize = 1 << 16;
/// A document may have another replica ID for every so many bytes of its size limit.
const BYTES_PER_REPLICA: usize = 32;

impl Link {
    /// Refuses a message, whole or in chunks, that is far longer than the document may be.
    pub(super) fn check_length(&self, message: &[u8]) -> Result<(), SyncError> {
        let length = match message {
            [CHUNK | LAST_CHUNK, ..] => self.chunks.len() + message.len(),
            // It has a limit of its own.
            [PRESENCE, ..] => 0,
            _ => message.len(),
        };
        self.check_size(length)
    }

    /// Decodes an update. A packed one has the limits that it would have as a plain message.
    pub(super) fn decode_update(&self, bytes: &[u8], known: usize) -> Result<Received, SyncError> {
        Received::decode_received(bytes, &|size, plain| {
            if self.options.role == Role::Server {
                check_named_replicas(plain, known)?;
            }
            self.check_size(size)
        })
    }

    fn check_size(&self, length: usize) -> Result<(), SyncError> {
        match self.options.document_bytes {
            // Tombstones come on top of the contents.
            Some(limit) if length > limit.saturating_add(limit / 4 + (1 << 20) + (64 << 10)) => {
                Err(SyncError::TooLarge(limit))
            }
            _ => Ok(()),
        }
    }
}

/// Refuses a version or an update that names far more replicas than the `known` ones, without decoding it.
pub(super) fn check_named_replicas(frame: &[u8], known: usize) -> Result<(), SyncError> {
    match count_named_replicas(frame) {
        Some(count) if count > (known + NEW_REPLICAS) as u64 => Err(SyncError::TooManyReplicas),
        _ => Ok(()),
    }
}

impl SyncedDoc {
    /// Refuses an update that would add replica IDs without bound. They do not count towards the size limit.
    pub(super) fn check_added_replicas(
        &self,
        update: &Received,
        limit: usize,
    ) -> Result<(), SyncError> {
        let (ours, theirs) = (self.doc.context(), update.as_update().context());
        let added = theirs.beyond(ours).filter(|&(_, known)| known == 0).count();
        if added > 0 && ours.len() + added > NEW_REPLICAS + limit / BYTES_PER_REPLICA {
            return Err(SyncError::TooManyReplicas);
        }
        Ok(())
    }
}
