//! The encoding of sync requests ([`Greeting`]) and sync responses ([`Answer`]).

use alloc::vec::Vec;

use super::error::EncodingError;
use super::replicas::{DecodedTable, ReplicaTable, put_counters, read_replica};
use crate::Micros;
use crate::codec::{self, DecodeError, Frame, Kind, Reader, Sink as _, put_bytes, put_varint};
use crate::greeting::{Answer, Greeting, Update};
use crate::{Delta, Epoch, FullState, NodeId, ReplicaId, VersionVector};

/// The first byte of a sync request's body. `SyncMessage` uses the same kind of frame with tags
/// below 16, so these two tags start at 16.
const GREETING: u8 = 16;
/// The first byte of a sync response's body.
const ANSWER: u8 = 17;

/// A reserved replica ID. In a sync request, the version vector's counter for this ID holds the sender's feature flags.
///
/// The flags are sent there, because 0.9.0 rejects a sync request with a further field. They are also read from such a
/// field, so that the next release can send that.
const FEATURES: ReplicaId = ReplicaId {
    node: NodeId(0),
    incarnation: u64::MAX - 0x51,
};

/// The feature flag of a set that can merge a partial state. Documents use the flag 1 for their own kind of state.
const ACCEPTS_PARTIAL: u64 = 2;

impl Greeting {
    /// Encodes the sync request together with feature flags.
    #[doc(hidden)]
    pub fn encode_with_features(mut self, flags: u64) -> Vec<u8> {
        self.context.raise(FEATURES, flags);
        self.encode_fields()
    }

    /// Encodes the sync request as bytes.
    pub fn encode(&self) -> Vec<u8> {
        if self.accepts_partial {
            return self.clone().encode_with_features(ACCEPTS_PARTIAL);
        }
        self.encode_fields()
    }

    fn encode_fields(&self) -> Vec<u8> {
        codec::frame(Kind::Sync, |out| {
            out.put(&[GREETING]);
            put_varint(out, self.epoch.0);
            out.put(&self.content.to_le_bytes());
            let table = ReplicaTable::of(self.context.iter().map(|(replica, _)| replica));
            table.put(out);
            put_counters(out, &table, &self.context, &VersionVector::new());
        })
    }

    /// Decodes a sync request that [`encode`](Self::encode) wrote.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are corrupt, in an unsupported format, or not a sync request.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        Ok(Self::decode_with_features(bytes)?.0)
    }

    /// Decodes a sync request and the sender's feature flags, which are zero if the request has none.
    #[doc(hidden)]
    pub fn decode_with_features(bytes: &[u8]) -> Result<(Self, u64), EncodingError> {
        let mut reader = codec::unframe(Kind::Sync, bytes)?;
        expect_tag(&mut reader, GREETING, "a sync request")?;
        let epoch = Epoch(reader.varint()?);
        let content_hash = read_hash(&mut reader)?;
        let mut table = DecodedTable::read(&mut reader)?;
        let seen = table.read_vector(&mut reader, &VersionVector::new())?;
        table.finish()?;
        let flags = match reader.ahead() {
            [] => seen.get(FEATURES),
            _ => reader.varint()?,
        };
        reader.finish()?;
        let mut context = VersionVector::new();
        for (replica, counter) in seen.iter().filter(|&(replica, _)| replica != FEATURES) {
            context.raise(replica, counter);
        }
        let greeting = Self {
            epoch,
            context,
            content: content_hash,
            accepts_partial: flags & ACCEPTS_PARTIAL != 0,
        };
        Ok((greeting, flags))
    }
}

impl Answer {
    /// Encodes the sync response as bytes.
    pub fn encode(&self) -> Vec<u8> {
        put_answer(
            self.content,
            &self.update.encode(),
            self.follows.iter().copied(),
        )
    }

    /// Decodes a sync response that [`encode`](Self::encode) wrote.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are corrupt, in an unsupported format, or not a valid sync response.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        let (content, mut reader) = Self::open(bytes)?;
        let update = Update::decode(reader.bytes()?)?;
        // A delta is followed by one time per base dot. See `put_answer`.
        let base_dot_count = match &update {
            Update::Delta(delta) => delta.base_dots().count(),
            Update::Full(_) => 0,
        };
        let mut follows = Vec::new();
        for _ in 0..base_dot_count {
            follows.push(reader.varint()?.checked_sub(1).map(Micros));
        }
        reader.finish()?;
        Ok(Self {
            update,
            content,
            follows,
        })
    }

    /// Returns the content hash of a sync response, and a reader that stands before its update.
    pub(super) fn open(bytes: &[u8]) -> Result<(u64, Reader<'_>), EncodingError> {
        let mut reader = codec::unframe(Kind::Sync, bytes)?;
        expect_tag(&mut reader, ANSWER, "a sync response")?;
        Ok((read_hash(&mut reader)?, reader))
    }

    /// Returns whether the bytes have the header of a sync response, without validating the rest.
    pub fn is_answer(bytes: &[u8]) -> bool {
        matches!(bytes, [_, _, kind, _, ANSWER, ..] if *kind == Kind::Sync as u8)
    }
}

impl Update {
    /// Encodes the update, which is either a delta or a full state.
    pub fn encode(&self) -> Vec<u8> {
        match self {
            Self::Delta(delta) => delta.encode(),
            Self::Full(full) => full.encode(),
        }
    }

    /// Decodes an update, which is either a delta or a full state.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are corrupt, in an unsupported format, or neither a valid delta nor a valid full state.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        // The third byte of a frame is its kind.
        if bytes.get(2) == Some(&(Kind::FullState as u8)) {
            FullState::decode(bytes).map(Self::Full)
        } else {
            Delta::decode(bytes).map(Self::Delta)
        }
    }
}

/// Returns the declared number of replicas in the replica table of a sync request, a sync response or an update. It
/// reads only the header, and validates nothing.
#[doc(hidden)]
pub fn count_named_replicas(frame: &[u8]) -> Option<u64> {
    let body = |kind, frame| Some(Frame::open(kind, frame).ok()?.unverified());
    let mut update = frame;
    if let Some(mut reader) = body(Kind::Sync, frame) {
        if reader.byte().ok()? == GREETING {
            // Skip the epoch and the content hash.
            reader.varint().and_then(|_| reader.take(8)).ok()?;
            return reader.varint().ok();
        }
        // This is a sync response. Skip the content hash, and continue with the update inside.
        update = reader.take(8).and_then(|_| reader.bytes()).ok()?;
    }
    let mut reader = body(Kind::Delta, update).or_else(|| body(Kind::FullState, update))?;
    // Skip the sender and the epoch.
    read_replica(&mut reader)
        .and_then(|_| reader.varint())
        .ok()?;
    reader.varint().ok()
}

/// Encodes a sync response around an update that is already encoded. `content` is the hash of the responder's live
/// events.
///
/// `base_times` has the time of each *base dot*: an author's last event before the delta. The receiver compares these
/// times with its own to detect a reused replica ID.
pub(super) fn put_answer(
    content: u64,
    update: &[u8],
    base_times: impl Iterator<Item = Option<Micros>>,
) -> Vec<u8> {
    codec::frame(Kind::Sync, |out| {
        out.put(&[ANSWER]);
        out.put(&content.to_le_bytes());
        put_bytes(out, update);
        for at in base_times {
            // Zero means that the time is unknown.
            put_varint(out, at.and_then(|at| at.0.checked_add(1)).unwrap_or(0));
        }
    })
}

fn expect_tag(reader: &mut Reader<'_>, tag: u8, expected: &'static str) -> Result<(), DecodeError> {
    let offset = reader.offset();
    if reader.byte()? == tag {
        Ok(())
    } else {
        Err(Reader::bad_value(offset, expected))
    }
}

/// Reads a hash of eight bytes.
#[doc(hidden)]
pub fn read_hash(reader: &mut Reader<'_>) -> Result<u64, EncodingError> {
    let mut bytes = [0; 8];
    bytes.copy_from_slice(reader.take(8)?);
    Ok(u64::from_le_bytes(bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_are_read_from_a_last_field_as_from_the_reserved_counter() {
        let mut request = crate::Store::new(ReplicaId::default()).greeting();
        request.accepts_partial = false;
        request.context.raise(ReplicaId::first(NodeId(3)), 7);
        let plain = request.encode();
        let fields = codec::unframe(Kind::Sync, &plain).unwrap().ahead();
        for flags in [1, 2, 3, 200] {
            let with_field = codec::frame(Kind::Sync, |out| {
                out.put(fields);
                put_varint(out, flags);
            });
            let (decoded, found) = Greeting::decode_with_features(&with_field).unwrap();
            assert_eq!((found, &decoded.context), (flags, &request.context));
            let with_counter = request.clone().encode_with_features(flags);
            assert_eq!(Ok(decoded), Greeting::decode(&with_counter));
        }
    }
}
