//! The messages of the sync protocol. Each is one byte for its kind, followed by its content.

use alloc::vec::Vec;

use quorate_base::codec::{Kind, Reader};
use quorate_crdt::{
    Answer, AnswerError, ApplyError, Delta, EncodingError, Live, LiveEvent, Replicated, Update,
};

use super::partial::{self, Remainder};
use crate::doc::{Doc, PackedUpdate};

/// A sync request, with a version. The receiver replies with what is missing and with [`VERSION`].
pub(super) const HELLO: u8 = 1;
/// A version. The receiver replies with what is missing.
pub(super) const VERSION: u8 = 2;
/// An update, or a sync response.
pub(super) const UPDATE: u8 = 3;
/// Asks for the full state, because a replica ID was used twice. If both sides ask, the lower number answers.
pub(super) const ASK_ALL: u8 = 4;
/// The full state, for a side that has to continue under another ID.
pub(super) const ALL: u8 = 5;
/// Participants, as a JSON array of `[id, clock, state]`.
pub(super) const PRESENCE: u8 = 6;
/// A piece of a long message, and its last piece.
pub(super) const CHUNK: u8 = 7;
pub(super) const LAST_CHUNK: u8 = 8;
/// A version. The receiver compares it with its own and replies with [`REPORT`] or [`STORED`].
pub(super) const PROBE: u8 = 9;
/// A version in reply to [`PROBE`], and one that is on the sender's disk.
pub(super) const REPORT: u8 = 10;
pub(super) const STORED: u8 = 11;
/// An update in the stream encoding. The low two bits are flags.
pub(super) const STREAM: u8 = 12;
pub(super) const LAST_STREAM: u8 = STREAM + 3;
/// A version in reply to [`PROBE`], from a side that lacks some of the prober's events and does not accept them.
pub(super) const DECLINED: u8 = 16;
/// The flags of an [offer](super::offer).
pub(super) const OFFER: u8 = 17;

/// The longest presence message that a server accepts, and the most presence that waits on a link.
pub(super) const PRESENCE_BYTES: usize = 1 << 20;

/// An update as it arrives.
#[derive(Debug)]
pub(super) enum Received {
    /// A sync response, which can reveal a reused replica ID.
    Answer(Answer),
    Plain(Update),
    /// A stored record. It has no sender to reconcile with, so events whose IDs were seen are skipped.
    Stored(Update),
    /// A partial state, with its delta. It has to be [completed](Self::complete) before it is merged.
    Partial(Update, Remainder),
}

type Check<'a, E> = &'a dyn Fn(usize, &[u8]) -> Result<(), E>;

impl Received {
    pub(super) fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        Self::decode_checked(bytes, &|_, _| Ok(()))
    }

    /// Decodes an update from another replica. Unlike a stored one, it may be a partial state.
    pub(super) fn decode_received<E: From<EncodingError>>(
        bytes: &[u8],
        check: Check<'_, E>,
    ) -> Result<Self, E> {
        let Some((delta, rest)) = partial::open(bytes).map_err(EncodingError::from)? else {
            return Self::decode_checked(bytes, check);
        };
        // Each range stands for at least one event or character, which counts for more than this.
        check(rest.rest().saturating_mul(4), delta)?;
        let update = Self::decode_checked(delta, check)?.into_update();
        let remainder = match &update {
            Update::Delta(delta) => Remainder::read(rest, delta),
            Update::Full(_) => None,
        };
        let remainder =
            remainder.ok_or(EncodingError::from(Reader::bad_value(4, "a partial state")))?;
        Ok(Self::Partial(update, remainder))
    }

    /// Returns the full state for a partial state, and `None` for any other update.
    pub(super) fn complete(&self, doc: &Doc) -> Result<Option<Self>, AnswerError> {
        let Self::Partial(Update::Delta(delta), remainder) = self else {
            return Ok(None);
        };
        if !doc.context().covers(&delta.since) {
            return Err(ApplyError::Gap {
                since: delta.since.clone(),
                have: doc.context().clone(),
            }
            .into());
        }
        Ok(Some(Self::Plain(Update::Full(
            remainder.complete(doc, delta)?,
        ))))
    }

    /// Decodes an update. If it is packed, `check` can refuse its unpacked size, and then its plain part.
    fn decode_checked<E: From<EncodingError>>(
        bytes: &[u8],
        check: Check<'_, E>,
    ) -> Result<Self, E> {
        let Some(packed) = PackedUpdate::open(bytes).map_err(EncodingError::from)? else {
            return Ok(Self::decode_plain(bytes)?);
        };
        check(packed.size, &[])?;
        let (rest, items) = packed.unpack().map_err(EncodingError::from)?;
        check(0, &rest)?;
        let mut received = Self::decode_plain(&rest)?;
        let (Self::Answer(Answer { update, .. })
        | Self::Plain(update)
        | Self::Stored(update)
        | Self::Partial(update, _)) = &mut received;
        items.add_to(update)?;
        Ok(received)
    }

    /// Whether an encoded update, plain or packed, is a sync response.
    pub(super) fn is_answer(bytes: &[u8]) -> bool {
        bytes.get(2) == Some(&(Kind::Sync as u8))
    }

    fn decode_plain(bytes: &[u8]) -> Result<Self, EncodingError> {
        if Answer::is_answer(bytes) {
            Answer::decode(bytes).map(Self::Answer)
        } else {
            Update::decode(bytes).map(Self::Plain)
        }
    }

    pub(super) fn as_update(&self) -> &Update {
        match self {
            Self::Answer(Answer { update, .. })
            | Self::Plain(update)
            | Self::Stored(update)
            | Self::Partial(update, _) => update,
        }
    }

    pub(super) fn into_update(self) -> Update {
        match self {
            Self::Answer(Answer { update, .. })
            | Self::Plain(update)
            | Self::Stored(update)
            | Self::Partial(update, _) => update,
        }
    }

    pub(super) fn live(&self) -> &[LiveEvent] {
        match self.as_update() {
            Update::Delta(delta) => &delta.live,
            Update::Full(full) => &full.live,
        }
    }
}

/// Encodes the update of one step, or of a few.
pub(super) fn encode_update(update: &Update) -> Vec<u8> {
    match update {
        Update::Delta(delta) => delta.encode_step(),
        Update::Full(full) => full.encode(),
    }
}

/// About how much memory a delta takes.
pub(super) fn weight(delta: &Delta) -> usize {
    let live = delta.live.iter().map(|event| event_weight(event.into()));
    let tombstones = delta.tombstones.iter();
    let tombstones =
        tombstones.map(|tombstone| tombstone.path.as_bytes().len() + 32 * tombstone.removes.len());
    live.chain(tombstones).sum::<usize>() + 64 * delta.upto.len()
}

/// What a live event adds to the [size](quorate_crdt::Store::size) of a store.
pub(super) fn event_weight(live: Live<'_>) -> usize {
    32 + live.path.as_bytes().len() + live.payload.len()
}

#[cfg(test)]
mod tests {
    use quorate_base::Micros;
    use quorate_crdt::{Dot, Path, ReplicaId, Tombstone};

    use super::*;

    #[test]
    fn a_tombstone_weighs_its_path_and_32_bytes_for_each_dot() {
        let dot = |counter| Dot::new(ReplicaId::default(), counter);
        let (path, removes) = (Path::of(["key"]), Vec::from([1, 2, 3].map(dot)).into());
        let expected = path.as_bytes().len() + 3 * 32;
        let tombstones = Vec::from([Tombstone {
            dot: dot(4),
            path,
            removes,
            at: Micros::ZERO,
        }]);
        assert_eq!(
            weight(&Delta {
                tombstones,
                ..Delta::default()
            }),
            expected
        );
    }
}
