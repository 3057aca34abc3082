//! The canonical binary encoding of stores, deltas and full states.
//!
//! A *live* event is one that has not been removed or superseded. Written row by row, each would take about fifteen
//! bytes for its lengths, replica index, counter and time, although most of these barely differ from the previous row.
//! Each field is therefore a separate column, in which similar values take very little space. See [`columns`].
//!
//! An encoded store, called an *image*, has two main parts:
//!
//! 1. The *state*: a table of replica IDs, the version vector (`context`) and the live events. Replicas that have seen
//!    the same events produce identical bytes for this part.
//! 2. The *history*: the pruning horizon and the tombstones. This part can differ between such replicas,
//!    because each prunes on its own.
//!
//! `core/crdt/FORMAT.md` specifies the formats.

mod adopt;
mod columns;
mod delta_view;
mod error;
mod few_events;
mod greeting;
mod live;
mod membership;
mod migrations;
mod one_event;
mod outgoing;
mod partial;
mod paths;
mod piece;
mod replicas;
mod single;
mod smaller;
mod times;
mod tombstones;
pub(crate) mod torn;

use alloc::sync::Arc;
use alloc::vec::Vec;

pub use error::EncodingError;
pub use outgoing::UpdateBytes;

pub use greeting::{count_named_replicas, read_hash};
pub use replicas::{put_replica, put_vector, read_replica, read_vector};

pub use partial::decode_state;

use delta_view::DeltaView;
use live::{LiveEvents, put_live, read_live};
use membership::{put_membership_table, read_membership_table};
use migrations::version_1;
use paths::DecodedPaths;
use replicas::{DecodedTable, ReplicaTable, put_counters};
use times::TimeBase;
use tombstones::{Journal, Preceding, put_tombstones, read_tombstones};

use super::text::Texts;
use super::{
    ApplyError, Delta, Dot, Epoch, FullState, Live, LiveEvent, ReplicaId, Store, Table, Tombstone,
    VersionVector,
};
use crate::codec::{self, DecodeError, Kind, Reader, Sink as _, put_varint};
use crate::event::live_list::{LiveBuffer, LiveList};

/// A function that completes the decoded live events of an image. Its arguments are:
///
/// 1. The decoded events. The function takes the text events out of this list, and returns them as [`Texts`].
/// 2. The events that [`Store::encode_without`] omitted. The function adds them to the list.
/// 3. A predicate that tells whether the saved store has seen a dot.
type ReadText = for<'a> fn(
    &mut LiveList<'a>,
    &'a LiveBuffer,
    &dyn Fn(Dot) -> bool,
) -> Result<Texts, ApplyError>;

impl Store {
    /// Encodes only the replicated state: the membership epoch, the version vector and the live events.
    ///
    /// Two stores have equal encodings exactly if their states are equal, regardless of their IDs and of pruning.
    pub fn encode_state(&self) -> Vec<u8> {
        let mut copies = Vec::new();
        let live = LiveEvents::of_store(self, &mut copies);
        let table = replica_table_of(&[self.context()], &live);
        let frame = codec::frame(Kind::State, |out| {
            put_varint(out, self.epoch().0);
            put_state(out, &table, self.context(), &mut TimeBase::default(), &live);
        });
        codec::mark_text(frame, !self.texts.is_empty())
    }

    /// Encodes the whole store for saving to disk.
    ///
    /// This includes the replicated state, the pruning horizon, the tombstones and the membership table. It also
    /// includes the replica's ID, and whether that ID was found to be in use elsewhere.
    pub fn encode(&self) -> Vec<u8> {
        self.encode_above(self.horizon())
    }

    /// Encodes the store as if it were pruned up to `horizon`, which must lie between the store's pruning horizon and
    /// its version vector.
    #[doc(hidden)]
    pub fn encode_above(&self, horizon: &VersionVector) -> Vec<u8> {
        self.encode_image(&LiveEvents::of_store(self, &mut Vec::new()), horizon)
    }

    /// Encodes the store without some live events. The caller must supply them to [`decode_with`](Self::decode_with).
    #[doc(hidden)]
    pub fn encode_without(
        &self,
        is_omitted: &dyn Fn(Dot) -> bool,
        horizon: &VersionVector,
    ) -> Vec<u8> {
        let events = self.live_events();
        let kept = events.iter().filter(|event| !is_omitted(event.dot));
        self.encode_image(&LiveEvents::List(kept.map(Live::from).collect()), horizon)
    }

    fn encode_image(&self, live: &LiveEvents<'_>, horizon: &VersionVector) -> Vec<u8> {
        let mut tombstones: Vec<&Tombstone> = self.tombstones().collect();
        if horizon != self.horizon() {
            tombstones.retain(|tombstone| !horizon.contains(tombstone.dot));
        }
        let table = replica_table_of(&[self.context()], live);
        let frame = codec::frame(Kind::Image, |out| {
            put_replica(out, self.replica());
            put_membership_table(out, self.table());
            put_varint(
                out,
                // Zero for an active replica. Otherwise, one plus the epoch in which the cluster excluded the replica.
                self.retired().map_or(0, |since| since.0.saturating_add(1)),
            );
            // `is_superseded` means that another program has written under this replica's ID.
            out.put(&[if self.is_superseded() {
                ID_REUSED
            } else {
                ID_USABLE
            }]);
            let journal = Journal {
                tombstones: &tombstones,
                store: Some(self),
            };
            put_state_and_history(out, table, self.context(), live, horizon, journal);
        });
        codec::mark_text(frame, !self.texts.is_empty())
    }

    /// Encodes the store like [`encode`](Self::encode), but compresses repeated paths and payloads.
    ///
    /// The result is never larger than the output of `encode`, and the same functions read both. Releases that predate
    /// this method reject the result as an unknown format.
    pub fn encode_compact(&self) -> Vec<u8> {
        codec::compact(self.encode())
    }

    /// Restores a saved store under a new, unused replica ID.
    ///
    /// Pass the output of [`encode`](Self::encode), and an ID from [`ReplicaId::fresh`]. Events that were sent to peers
    /// but not saved do no harm, because the new ID cannot repeat their dots. If the store has a membership table, the
    /// cluster must admit the new ID before the store can sync.
    ///
    /// # Errors
    ///
    /// Fails if [`decode`](Self::decode) fails. Returns [`ApplyError::OwnEventsAhead`] if the saved state has events
    /// from `replica` or lists `replica` as a member. In that case, generate another ID.
    pub fn load(bytes: &[u8], replica: ReplicaId) -> Result<Self, EncodingError> {
        Self::decode(bytes)?.continued_as(replica)
    }

    /// Switches a decoded store to the ID `replica`. Fails if that ID has been used before.
    #[doc(hidden)]
    pub fn continued_as(mut self, replica: ReplicaId) -> Result<Self, EncodingError> {
        let claimed = self.context().get(replica);
        let is_new = self.reincarnate(replica);
        let made = 0;
        is_new.map_err(|_| ApplyError::OwnEventsAhead {
            replica,
            claimed,
            made,
        })?;
        Ok(self)
    }

    /// Restores a saved store under its original replica ID.
    ///
    /// Reads the output of [`encode`](Self::encode) from this version or an older one. Use this method only if no other
    /// process continues from this state, and the state includes every event that was ever sent to peers. Otherwise,
    /// use [`load`](Self::load).
    ///
    /// # Errors
    ///
    /// Fails if the bytes are corrupt, in an unsupported format or not a valid store. Also fails if they contain
    /// collaborative text, which only a `Doc` can load.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        Self::decode_with(
            bytes,
            &mut |_| Ok(LiveBuffer::default()),
            Self::expect_no_text,
        )
    }

    /// Decodes only the live events of an image, and returns the store that `read` builds from them. Skips the
    /// tombstones.
    ///
    /// Returns `None` if the image is invalid, is in an older format, or has more than `max_events` live events. If
    /// `needs_text` is set and the image has no text, it returns `None` without validating anything.
    #[doc(hidden)]
    pub fn skim(
        bytes: &[u8],
        needs_text: bool,
        max_events: usize,
        read: &mut dyn FnMut(&[Live<'_>]) -> Option<Self>,
    ) -> Option<Self> {
        (!needs_text || codec::has_text(bytes)).then_some(())?;
        let bytes = codec::expand(bytes).ok()?;
        let (mut reader, mut table, _) = open_image(&bytes)?;
        (reader.clone().count(1).ok()? <= max_events).then_some(())?;
        let (reader, empty_vector) = (&mut reader, VersionVector::new());
        let (mut paths, mut time_base) = (DecodedPaths::default(), TimeBase::default());
        read(
            &read_live(
                reader,
                &mut paths,
                &mut table,
                &empty_vector,
                &mut time_base,
            )
            .ok()?
            .by_path,
        )
    }

    /// Decodes an image. `omitted` receives the image's version vector, and returns the live events that
    /// [`encode_without`](Self::encode_without) left out.
    #[doc(hidden)]
    pub fn decode_with(
        bytes: &[u8],
        omitted: &mut dyn FnMut(&VersionVector) -> Result<LiveBuffer, DecodeError>,
        read_text: ReadText,
    ) -> Result<Self, EncodingError> {
        let bytes = codec::expand(bytes)?;
        let (version, mut reader) = codec::unframe_any(Kind::Image, &bytes)?;
        let replica = read_replica(&mut reader)?;
        if version == 1 {
            let full = version_1::read_full(&mut reader, replica)?;
            reader.finish()?;
            let membership = Arc::new(Table::unmanaged());
            let live: Vec<&LiveEvent> = full.live.iter().collect();
            let mut live = LiveList::of(&live);
            Self::expect_no_text(&mut live, &LiveBuffer::default(), &|_| false)?;
            return Ok(Self::assemble(replica, membership, None, &full, &live)?);
        }
        let membership = Arc::new(read_membership_table(&mut reader)?);
        let retired = reader.varint()?.checked_sub(1).map(Epoch);
        let is_id_reused = version > 2 && read_is_id_reused(&mut reader)?;
        let mut paths = DecodedPaths::default();
        let (mut live, rest) =
            read_state_and_history(&mut reader, &mut paths, replica, membership.epoch())?;
        reader.finish()?;
        let omitted = omitted(&rest.context)?;
        let texts = read_text(&mut live, &omitted, &|dot| {
            rest.context.contains(dot) || membership.seen(dot, &rest.context)
        })?;
        let mut store = Self::assemble(replica, membership, retired, &rest, &live)?;
        store.texts = texts;
        if is_id_reused {
            store.mark_id_reused();
        }
        Ok(store)
    }
}

impl Delta {
    /// Encodes the delta as a self-contained message.
    pub fn encode(&self) -> Vec<u8> {
        self.encode_with_fast_path(|_, _| None)
    }

    /// Like [`encode`](Self::encode), but faster for a delta with a few events, such as one transaction. It is a
    /// separate method that only documents call, so that the linker drops the fast path from other programs.
    #[doc(hidden)]
    pub fn encode_step(&self) -> Vec<u8> {
        self.encode_with_fast_path(few_events::put)
    }

    fn encode_with_fast_path(&self, fast_path: fn(&mut Vec<u8>, &Self) -> Option<()>) -> Vec<u8> {
        let frame = codec::frame(Kind::Delta, |out| {
            if self.live.len() < 2 || fast_path(out, self).is_none() {
                self.put(out);
            }
        });
        codec::mark_text(frame, self.live.iter().any(LiveEvent::is_text))
    }

    /// Returns the exact size of the encoded delta in bytes, excluding the frame's header and checksum.
    pub fn encoded_len(&self) -> usize {
        let mut bytes = Vec::new();
        self.put(&mut bytes);
        bytes.len()
    }

    /// Decodes a delta that [`encode`](Self::encode) wrote, in this version or an older one.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are corrupt, in an unsupported format, or not a valid delta.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        let (version, mut reader) = codec::unframe_any(Kind::Delta, bytes)?;
        if version > 1
            && let Some(delta) = one_event::read(reader.clone())
        {
            return Ok(delta);
        }
        let delta = match version {
            1 => version_1::read_delta(&mut reader)?,
            _ => Self::read_whole(&mut reader)?,
        };
        reader.finish()?;
        delta.validate_shape()?;
        Ok(delta)
    }

    fn put(&self, out: &mut Vec<u8>) {
        if one_event::put(out, self).is_none() {
            put_delta_body(out, &DeltaView::of(self));
        }
    }

    fn read_whole(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let mut paths = DecodedPaths::default();
        let (live, rest) = Self::read(reader, &mut paths)?;
        Ok(Self {
            live: live.to_events(),
            ..rest
        })
    }

    /// Reads the body of a delta. Returns its live events apart from the rest.
    fn read<'a, 'message: 'a>(
        reader: &mut Reader<'message>,
        paths: &'a mut DecodedPaths,
    ) -> Result<(LiveList<'a>, Self), DecodeError> {
        let mut time_base = TimeBase::default();
        let sender = read_replica(reader)?;
        let epoch = Epoch(reader.varint()?);
        let mut table = DecodedTable::read(reader)?;
        let since = table.read_vector(reader, &VersionVector::new())?;
        let upto = table.read_vector(reader, &since)?;
        let live = read_live(reader, paths, &mut table, &since, &mut time_base)?;
        let tombstones = read_tombstone_section(reader, &mut table, &since, &mut time_base, &live)?;
        table.finish()?;
        let rest = Self {
            sender,
            epoch,
            since,
            upto,
            live: Vec::new(),
            tombstones,
        };
        Ok((live, rest))
    }
}

impl FullState {
    /// Encodes the full state as bytes.
    pub fn encode(&self) -> Vec<u8> {
        let frame = codec::frame(Kind::FullState, |out| self.put(out));
        codec::mark_text(frame, self.live.iter().any(LiveEvent::is_text))
    }

    /// Returns the exact size of the encoded full state in bytes, excluding the frame's header and checksum.
    pub fn encoded_len(&self) -> usize {
        let mut bytes = Vec::new();
        self.put(&mut bytes);
        bytes.len()
    }

    /// Decodes a full state that [`encode`](Self::encode) wrote, in this version or an older one.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are corrupt, in an unsupported format, or not a valid full state.
    pub fn decode(bytes: &[u8]) -> Result<Self, EncodingError> {
        let (version, mut reader) = codec::unframe_any(Kind::FullState, bytes)?;
        let sender = read_replica(&mut reader)?;
        let full = if version == 1 {
            version_1::read_full(&mut reader, sender)?
        } else {
            let epoch = Epoch(reader.varint()?);
            let mut paths = DecodedPaths::default();
            let (live, rest) = read_state_and_history(&mut reader, &mut paths, sender, epoch)?;
            FullState {
                live: live.to_events(),
                ..rest
            }
        };
        reader.finish()?;
        full.validate_shape()?;
        Ok(full)
    }

    /// Decodes the output of [`Store::encode_state`], as the state of a replica that has pruned every tombstone.
    #[doc(hidden)]
    pub fn decode_state(bytes: &[u8]) -> Result<Self, EncodingError> {
        let (_, mut reader) = codec::unframe_any(Kind::State, bytes)?;
        let (reader, empty_vector) = (&mut reader, VersionVector::new());
        let epoch = Epoch(reader.varint()?);
        let mut table = DecodedTable::read(reader)?;
        let context = table.read_vector(reader, &empty_vector)?;
        let (mut paths, mut time_base) = (DecodedPaths::default(), TimeBase::default());
        let live = read_live(
            reader,
            &mut paths,
            &mut table,
            &empty_vector,
            &mut time_base,
        )?
        .to_events();
        table.finish()?;
        reader.clone().finish()?;
        let full = Self {
            sender: ReplicaId::default(),
            epoch,
            horizon: context.clone(),
            context,
            live,
            tombstones: Vec::new(),
        };
        full.validate_shape()?;
        Ok(full)
    }

    fn put(&self, out: &mut Vec<u8>) {
        put_replica(out, self.sender);
        put_varint(out, self.epoch.0);
        let live = LiveEvents::List(self.live.iter().map(Live::from).collect());
        let tombstones: Vec<&Tombstone> = self.tombstones.iter().collect();
        let table = replica_table_of(&[&self.context, &self.horizon], &live);
        let journal = Journal {
            tombstones: &tombstones,
            store: None,
        };
        put_state_and_history(out, table, &self.context, &live, &self.horizon, journal);
    }
}

/// The ID status of an image whose replica may still write under its ID.
const ID_USABLE: u8 = 0;
/// The ID status of an image whose replica ID another program has also used.
const ID_REUSED: u8 = 1;

/// Reads an image in the current format, up to its live events. Returns a reader at that position, the replica table
/// and the version vector.
fn open_image(bytes: &[u8]) -> Option<(Reader<'_>, DecodedTable, VersionVector)> {
    let mut reader = codec::unframe(Kind::Image, bytes).ok()?;
    read_replica(&mut reader).ok()?;
    read_membership_table(&mut reader).ok()?;
    reader.varint().ok()?;
    read_is_id_reused(&mut reader).ok()?;
    let mut table = DecodedTable::read(&mut reader).ok()?;
    let context = table.read_vector(&mut reader, &VersionVector::new()).ok()?;
    Some((reader, table, context))
}

/// Reads whether another program has also used the image's replica ID. Format version 2 lacks this byte.
fn read_is_id_reused(reader: &mut Reader<'_>) -> Result<bool, DecodeError> {
    let offset = reader.offset();
    match reader.byte()? {
        ID_USABLE => Ok(false),
        ID_REUSED => Ok(true),
        _ => Err(Reader::bad_value(offset, "a replica ID status")),
    }
}

/// Builds the table of all replicas that occur in the version vectors or in the live events.
fn replica_table_of(vectors: &[&VersionVector], live: &LiveEvents<'_>) -> ReplicaTable {
    let entries = vectors.iter().flat_map(|vector| vector.iter());
    let mut table = ReplicaTable::of(entries.map(|(replica, _)| replica));
    live.add_authors_to(&mut table);
    table
}

/// Writes the body of a delta. Returns the replica table and the time base, which the next message of a session builds
/// on.
fn put_delta_body(out: &mut Vec<u8>, view: &DeltaView<'_>) -> (ReplicaTable, TimeBase) {
    let (since, upto) = (&*view.since, view.upto);
    let live = &view.live;
    let journal = Journal {
        tombstones: &view.tombstones,
        store: view.store,
    };
    put_replica(out, view.sender);
    put_varint(out, view.epoch.0);
    let mut table = replica_table_of(&[upto, since], live);
    let mut time_base = TimeBase::default();
    table.put(out);
    put_counters(out, &table, since, &VersionVector::new());
    put_counters(out, &table, upto, since);
    put_live(out, &table, since, &mut time_base, live);
    put_tombstone_section(out, &mut table, since, &mut time_base, live, journal);
    (table, time_base)
}

fn put_state(
    out: &mut Vec<u8>,
    table: &ReplicaTable,
    context: &VersionVector,
    time_base: &mut TimeBase,
    live: &LiveEvents<'_>,
) {
    let empty_vector = VersionVector::new();
    table.put(out);
    put_counters(out, table, context, &empty_vector);
    put_live(out, table, &empty_vector, time_base, live);
}

/// Writes the replicated state, followed by the pruning horizon and the tombstones.
fn put_state_and_history(
    out: &mut Vec<u8>,
    mut table: ReplicaTable,
    context: &VersionVector,
    live: &LiveEvents<'_>,
    horizon: &VersionVector,
    journal: Journal<'_>,
) {
    let mut time_base = TimeBase::default();
    put_state(out, &table, context, &mut time_base, live);
    put_counters(out, &table, horizon, &VersionVector::new());
    put_tombstone_section(out, &mut table, horizon, &mut time_base, live, journal);
}

/// Reads what [`put_state_and_history`] wrote. Returns the live events, which borrow from `paths`, and a full state
/// that holds everything else.
fn read_state_and_history<'a, 'message: 'a>(
    reader: &mut Reader<'message>,
    paths: &'a mut DecodedPaths,
    sender: ReplicaId,
    epoch: Epoch,
) -> Result<(LiveList<'a>, FullState), DecodeError> {
    let empty_vector = VersionVector::new();
    let mut time_base = TimeBase::default();
    let mut table = DecodedTable::read(reader)?;
    let context = table.read_vector(reader, &empty_vector)?;
    let live = read_live(reader, paths, &mut table, &empty_vector, &mut time_base)?;
    let horizon = table.read_vector(reader, &empty_vector)?;
    let tombstones = read_tombstone_section(reader, &mut table, &horizon, &mut time_base, &live)?;
    table.finish()?;
    let rest = FullState {
        sender,
        epoch,
        context,
        live: Vec::new(),
        horizon,
        tombstones,
    };
    Ok((live, rest))
}

/// Writes the replicas that occur only in tombstones (the *extra* replicas), and then the tombstones. The dot of each
/// tombstone must be above `since`.
fn put_tombstone_section(
    out: &mut Vec<u8>,
    table: &mut ReplicaTable,
    since: &VersionVector,
    time_base: &mut TimeBase,
    live: &LiveEvents<'_>,
    journal: Journal<'_>,
) {
    let dots = journal
        .tombstones
        .iter()
        .flat_map(|tombstone| tombstone.removes.iter().chain([&tombstone.dot]));
    table.add_extras(dots.map(|dot| dot.replica));
    table.put_extras(out);
    put_tombstones(out, table, &Preceding { live, since }, time_base, journal);
}

fn read_tombstone_section(
    reader: &mut Reader<'_>,
    table: &mut DecodedTable,
    since: &VersionVector,
    time_base: &mut TimeBase,
    live: &LiveList<'_>,
) -> Result<Vec<Tombstone>, DecodeError> {
    table.read_extras(reader)?;
    read_tombstones(reader, table, live, since, time_base)
}
