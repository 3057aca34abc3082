//! Flow-control messages.
//!
//! [`SyncMessage`] cannot gain variants, so a signal travels as a [`Digest`] with a reserved context hash. Version
//! 0.3.0 takes it for a digest that differs from its own, and replies with a harmless acknowledgement.

use super::{Digest, SyncMessage};
use crate::Epoch;

const PING: u64 = u64::from_le_bytes(*b"QRsignl0");
const PONG: u64 = u64::from_le_bytes(*b"QRsignl1");
const OFFER: u64 = u64::from_le_bytes(*b"QRsignl2");
const ACCEPT: u64 = u64::from_le_bytes(*b"QRsignl3");
const DONE: u64 = u64::from_le_bytes(*b"QRsignl4");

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

impl Signal {
    pub(super) fn of(message: &SyncMessage) -> Option<Self> {
        let SyncMessage::Digest(digest) = message else {
            return None;
        };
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
