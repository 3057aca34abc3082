//! Decoding the messages that version 0.4.0 sends disguised as older ones.
//!
//! [`SyncMessage`] cannot gain variants. A signal therefore travels as a [`Digest`] with a reserved context hash, which
//! an older version answers with a harmless acknowledgement, and a partial state as a full one with an extra event.
//! [`HELLO`] is the last disguise: it negotiates the envelope in `tag_store`, which has room for all later messages.

use alloc::sync::Arc;

use super::{Digest, SyncMessage};
use crate::{Delta, Epoch, FullState, LiveEvent, Table, VersionVector};

const PING: u64 = u64::from_le_bytes(*b"QRsignl0");
const PONG: u64 = u64::from_le_bytes(*b"QRsignl1");
const OFFER: u64 = u64::from_le_bytes(*b"QRsignl2");
const ACCEPT: u64 = u64::from_le_bytes(*b"QRsignl3");
const DONE: u64 = u64::from_le_bytes(*b"QRsignl4");

/// Says that its sender reads envelopes. To a peer that does not, it is an ordinary digest.
pub(super) const HELLO: SyncMessage = SyncMessage::Digest(Digest {
    epoch: Epoch(0),
    context: u64::from_le_bytes(*b"QRsignl5"),
    live: 0,
});

/// What a [`SyncMessage`] means.
#[derive(Debug)]
pub(super) enum Message {
    Ack {
        epoch: Epoch,
        durable: VersionVector,
    },
    Digest(Digest),
    Signal(Epoch, Signal),
    Delta(Delta),
    /// A full state, or a partial one with the event that lists what it omits.
    State(FullState, Option<LiveEvent>),
    Readmit {
        since: Epoch,
        seen: VersionVector,
    },
    Admission {
        table: Arc<Table>,
        full: FullState,
    },
}

/// A signal affects only when events are sent. Losing or repeating one costs time or bytes, and never data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Signal {
    /// Requests a `Pong` and an acknowledgement, once everything received so far is durable.
    Ping { round: u64 },
    /// The reply to the `Ping` of that round.
    Pong { round: u64 },
    /// The sender has a bulk transfer of about this many events. It repeats the offer until it is `Done`.
    Offer { events: u64 },
    /// The sender wants the transfer from this peer, and from no other.
    Accept,
    /// The transfer is complete, or no longer needed.
    Done,
}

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

    pub(super) fn to_message(self, epoch: Epoch) -> SyncMessage {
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
