//! The encoding of [`SyncMessage`], which the replicas of a cluster send each other.
//!
//! A message embeds a delta or a full state as a complete frame, with its own header and checksum. A program that
//! stores messages can therefore identify their contents, and the format of updates can change without affecting the
//! format of messages.
//!
//! A signal has the form of a digest. Its first hash is a reserved value, and its second is the signal's argument.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::codec::{self, Kind, Reader, Sink as _, put_bytes, put_varint};
use quorate_crdt::internal::encoding::{decode_state, put_vector, read_hash, read_vector};
use quorate_crdt::{Delta, EncodingError, Epoch, FullState, Table};

use crate::{Digest, Signal, SyncMessage};

const ACK: u8 = 0;
const DIGEST: u8 = 1;
const DELTA: u8 = 2;
const FULL: u8 = 3;
const READMIT: u8 = 4;
const ADMISSION: u8 = 5;

const PING: u64 = u64::from_le_bytes(*b"QRsignl0");
const PONG: u64 = u64::from_le_bytes(*b"QRsignl1");
const OFFER: u64 = u64::from_le_bytes(*b"QRsignl2");
const ACCEPT: u64 = u64::from_le_bytes(*b"QRsignl3");
const DONE: u64 = u64::from_le_bytes(*b"QRsignl4");

impl SyncMessage {
    /// Encodes the sync message as bytes.
    pub fn encode(&self) -> Vec<u8> {
        codec::frame(Kind::Sync, |out| match self {
            Self::Ack { epoch, durable } => {
                out.put(&[ACK]);
                put_varint(out, epoch.0);
                put_vector(out, durable);
            }
            Self::Digest(digest) => put_digest(out, *digest),
            Self::Signal { epoch, signal } => put_digest(out, signal_as_digest(*epoch, *signal)),
            Self::Delta(delta) => {
                out.put(&[DELTA]);
                put_bytes(out, &delta.encode());
            }
            Self::Full(full) => {
                out.put(&[FULL]);
                put_bytes(out, &full.encode());
            }
            Self::Partial(partial) => {
                out.put(&[FULL]);
                put_bytes(out, &partial.encode());
            }
            Self::Readmit { since, seen } => {
                out.put(&[READMIT]);
                put_varint(out, since.0);
                put_vector(out, seen);
            }
            Self::Admission { table, full } => {
                out.put(&[ADMISSION]);
                put_bytes(out, &table.encode());
                put_bytes(out, &full.encode());
            }
        })
    }

    /// Returns whether an encoded message is a full or a partial state, without decoding it.
    pub(super) fn is_state(bytes: &[u8]) -> bool {
        matches!(bytes, [_magic, _, _kind, _version, FULL, ..])
    }

    /// Decodes a sync message that [`encode`](Self::encode) wrote.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are corrupt, in an unsupported format, or not a valid sync message.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        let mut reader = codec::unframe(Kind::Sync, bytes)?;
        let offset = reader.offset();
        let message = match reader.byte()? {
            ACK => Self::Ack {
                epoch: Epoch(reader.varint()?),
                durable: read_vector(&mut reader)?,
            },
            DIGEST => digest_or_signal(Digest {
                epoch: Epoch(reader.varint()?),
                context: read_hash(&mut reader)?,
                live: read_hash(&mut reader)?,
            }),
            DELTA => Self::Delta(Delta::decode(reader.bytes()?)?),
            FULL => decode_state(reader.bytes()?, Self::Full, Self::Partial)?,
            READMIT => Self::Readmit {
                since: Epoch(reader.varint()?),
                seen: read_vector(&mut reader)?,
            },
            ADMISSION => Self::Admission {
                table: Arc::new(Table::decode(reader.bytes()?)?),
                full: FullState::decode(reader.bytes()?)?,
            },
            _ => return Err(Reader::bad_value(offset, "a message kind").into()),
        };
        reader.finish()?;
        Ok(message)
    }
}

fn put_digest(out: &mut Vec<u8>, digest: Digest) {
    out.put(&[DIGEST]);
    put_varint(out, digest.epoch.0);
    out.put(&digest.context.to_le_bytes());
    out.put(&digest.live.to_le_bytes());
}

fn signal_as_digest(epoch: Epoch, signal: Signal) -> Digest {
    let (context, live) = match signal {
        Signal::Ping { round } => (PING, round),
        Signal::Pong { round } => (PONG, round),
        Signal::Offer { events } => (OFFER, events),
        Signal::Accept => (ACCEPT, 0),
        Signal::Done => (DONE, 0),
    };
    Digest {
        epoch,
        context,
        live,
    }
}

fn digest_or_signal(digest: Digest) -> SyncMessage {
    let signal = match (digest.context, digest.live) {
        (PING, round) => Signal::Ping { round },
        (PONG, round) => Signal::Pong { round },
        (OFFER, events) => Signal::Offer { events },
        (ACCEPT, 0) => Signal::Accept,
        (DONE, 0) => Signal::Done,
        _ => return SyncMessage::Digest(digest),
    };
    SyncMessage::Signal {
        epoch: digest.epoch,
        signal,
    }
}
