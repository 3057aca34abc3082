//! The encoding of sync requests ([`Greeting`]) and sync responses ([`Answer`]).

use alloc::vec::Vec;

use super::error::EncodingError;
use super::replicas::{DecodedTable, ReplicaTable, put_counters, read_replica};
use super::sync::read_hash;
use crate::Micros;
use crate::codec::{self, DecodeError, Frame, Kind, Reader, Sink as _, put_bytes, put_varint};
use crate::greeting::{Answer, Greeting, News};
use crate::{Delta, Epoch, FullState, NodeId, ReplicaId, VersionVector};

/// The type tags start at 16, above those of [`SyncMessage`](crate::SyncMessage), which uses the same kind of frame.
const GREETING: u8 = 16;
const ANSWER: u8 = 17;

/// A reserved version vector entry whose counter holds the sender's feature flags. Releases up to 0.2.0 reject any
/// other extension of a sync request, but treat this entry as an unknown replica.
const FEATURES: ReplicaId = ReplicaId {
    node: NodeId(0),
    incarnation: u64::MAX - 0x51,
};

impl Greeting {
    /// Encodes the sync request together with feature flags.
    pub(crate) fn encode_with_features(mut self, flags: u64) -> Vec<u8> {
        self.context.raise(FEATURES, flags);
        self.encode()
    }

    /// Encodes the sync request as bytes.
    pub fn encode(&self) -> Vec<u8> {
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

    pub(crate) fn decode_with_features(bytes: &[u8]) -> Result<(Self, u64), EncodingError> {
        let mut reader = codec::unframe(Kind::Sync, bytes)?;
        expect_tag(&mut reader, GREETING, "a sync request")?;
        let epoch = Epoch(reader.varint()?);
        let content = read_hash(&mut reader)?;
        let mut table = DecodedTable::read(&mut reader)?;
        let seen = table.read_vector(&mut reader, &VersionVector::new())?;
        table.finish()?;
        reader.finish()?;
        let mut context = VersionVector::new();
        for (replica, counter) in seen.iter().filter(|&(replica, _)| replica != FEATURES) {
            context.raise(replica, counter);
        }
        Ok((
            Self {
                epoch,
                context,
                content,
            },
            seen.get(FEATURES),
        ))
    }
}

impl Answer {
    /// Encodes the sync response as bytes.
    pub fn encode(&self) -> Vec<u8> {
        put_answer(
            self.content,
            &self.news.encode(),
            self.follows.iter().copied(),
        )
    }

    /// Decodes a sync response that [`encode`](Self::encode) wrote.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are corrupt, in an unsupported format, or not a valid sync response.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        let mut reader = codec::unframe(Kind::Sync, bytes)?;
        expect_tag(&mut reader, ANSWER, "a sync response")?;
        let content = read_hash(&mut reader)?;
        let news = News::decode(reader.bytes()?)?;
        let base_dot_count = match &news {
            News::Delta(delta) => delta.base_dots().count(),
            News::Full(_) => 0,
        };
        let mut follows = Vec::new();
        for _ in 0..base_dot_count {
            follows.push(reader.varint()?.checked_sub(1).map(Micros));
        }
        reader.finish()?;
        Ok(Self {
            news,
            content,
            follows,
        })
    }

    /// Returns whether the bytes have the header of a sync response, without validating the rest.
    pub fn is_answer(bytes: &[u8]) -> bool {
        matches!(bytes, [_, _, kind, _, ANSWER, ..] if *kind == Kind::Sync as u8)
    }
}

impl News {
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

/// Returns the declared size of the replica table in a sync request, a sync response or an update. It reads only the
/// header, and validates nothing.
pub(crate) fn count_named_replicas(frame: &[u8]) -> Option<u64> {
    let body = |kind, frame| Some(Frame::open(kind, frame).ok()?.unverified());
    let mut update = frame;
    if let Some(mut reader) = body(Kind::Sync, frame) {
        if reader.byte().ok()? == GREETING {
            reader.varint().and_then(|_| reader.take(8)).ok()?;
            return reader.varint().ok();
        }
        update = reader.take(8).and_then(|_| reader.bytes()).ok()?;
    }
    let mut reader = body(Kind::Delta, update).or_else(|| body(Kind::FullState, update))?;
    // Skip the sender and the epoch.
    read_replica(&mut reader)
        .and_then(|_| reader.varint())
        .ok()?;
    reader.varint().ok()
}

/// Encodes a sync response around an update that is already encoded.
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
