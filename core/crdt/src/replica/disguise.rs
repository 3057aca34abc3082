//! Encoding and decoding the messages that version 0.4.0 sends disguised as older ones.
//!
//! [`SyncMessage`] cannot gain variants. A signal therefore travels as a [`Digest`] with a reserved context hash, which
//! an older version answers with a harmless acknowledgement, and a partial state as a full one with an extra event.

use super::{Digest, Message, Signal, SyncMessage};
use crate::Epoch;

const PING: u64 = u64::from_le_bytes(*b"QRsignl0");
const PONG: u64 = u64::from_le_bytes(*b"QRsignl1");
const OFFER: u64 = u64::from_le_bytes(*b"QRsignl2");
const ACCEPT: u64 = u64::from_le_bytes(*b"QRsignl3");
const DONE: u64 = u64::from_le_bytes(*b"QRsignl4");

impl From<SyncMessage> for Message {
    fn from(message: SyncMessage) -> Self {
        match message {
            SyncMessage::Ack { epoch, durable } => Self::Ack { epoch, durable },
            SyncMessage::Digest(digest) => match Signal::of(digest) {
                Some(signal) => Self::Signal(digest.epoch, signal),
                None => Self::Digest(digest),
            },
            SyncMessage::Delta(delta) => Self::Delta(delta),
            SyncMessage::Full(mut state) => {
                let omissions = state.take_omissions();
                Self::State(state, omissions)
            }
            SyncMessage::Readmit { since, seen } => Self::Readmit { since, seen },
            SyncMessage::Admission { table, full } => Self::Admission { table, full },
        }
    }
}

impl Message {
    /// Returns the form in which it travels outside an envelope.
    pub(super) fn disguise(self) -> SyncMessage {
        match self {
            Self::Ack { epoch, durable } => SyncMessage::Ack { epoch, durable },
            Self::Digest(digest) => SyncMessage::Digest(digest),
            Self::Signal(epoch, signal) => signal.to_message(epoch),
            Self::Delta(delta) => SyncMessage::Delta(delta),
            Self::State(mut state, omissions) => {
                state.live.extend(omissions);
                SyncMessage::Full(state)
            }
            Self::Readmit { since, seen } => SyncMessage::Readmit { since, seen },
            Self::Admission { table, full } => SyncMessage::Admission { table, full },
        }
    }
}

impl Signal {
    fn of(digest: Digest) -> Option<Self> {
        let number = digest.live;
        match digest.context {
            PING => Some(Self::Ping { round: number }),
            PONG => Some(Self::Pong { round: number }),
            OFFER => Some(Self::Offer { events: number }),
            ACCEPT => Some(Self::Accept),
            DONE => Some(Self::Done),
            _ => None,
        }
    }

    fn to_message(self, epoch: Epoch) -> SyncMessage {
        let (context, live) = match self {
            Self::Ping { round } => (PING, round),
            Self::Pong { round } => (PONG, round),
            Self::Offer { events } => (OFFER, events),
            Self::Accept => (ACCEPT, 0),
            Self::Done => (DONE, 0),
        };
        SyncMessage::Digest(Digest {
            epoch,
            context,
            live,
        })
    }
}
