//! A stream of deltas between two replicas, in which each message is encoded relative to the previous one.
//!
//! A self-contained delta spends most of its bytes on data that the receiver has just seen: replica IDs, version
//! vectors and the time. Omitting this data is safe only if both sides agree on the previous message. Messages are
//! therefore numbered, and each checksum covers the hash of the previous message. The number reveals a lost, duplicate
//! or reordered message, and the checksum reveals a message from another session. The receiver then returns an error
//! and changes nothing, and the sender restarts with a self-contained message.
//!
//! A delta holds the events between two version vectors, `since` and `upto`. A message omits `since` if it equals the
//! previous message's `upto`, and otherwise holds the difference between the two. The decoder always restores the exact
//! `since`, so the receiver can still detect missing events.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::columns::{unzigzag, zigzag};
use super::delta_view::DeltaView;
use super::error::EncodingError;
use super::follow_up::{put_follow_up, read_follow_up};
use super::live::{put_live, read_live, read_owned_events};
use super::numbering::ReplicaNumbering;
use super::paths::DecodedPaths;
use super::put_delta_body;
use super::replicas::{DecodedTable, ReplicaTable, TableEntry, put_counters};
use super::single::SingleEvent;
use super::times::TimeBase;
use super::tombstones::{Preceding, put_tombstones, read_tombstones};
use crate::codec::{self, DecodeError, Frame, Kind, Reader, Sink, put_varint};
use crate::{
    ApplyError, Delta, Dot, Epoch, Live, LiveEvent, ReplicaId, Store, Tombstone, VersionVector,
};

/// A stateful codec that compresses a one-way stream of deltas between two replicas.
///
/// The sender keeps one session to encode, and the receiver keeps another to decode. Each message builds on the
/// previous message, so only a receiver that has decoded every message since the last reset accepts it. A session uses
/// about as much memory as two version vectors. With or without a session, send only events that you have saved to
/// disk.
///
/// ```
/// use quorate::crdt::{Path, ReplicaId, Session, Store, Write};
/// use quorate::{Micros, NodeId};
///
/// let mut phone = Store::new(ReplicaId::first(NodeId(1)));
/// let mut laptop = Store::new(ReplicaId::first(NodeId(2)));
/// let (mut sender, mut receiver) = (Session::new(0), Session::new(0));
/// for item in ["milk", "bread"] {
///     phone.record(Micros(1), &Path::of([item]), Write::Put(Box::default()))?;
///     let bytes = sender.encode_since(&phone, laptop.context()).expect("nothing was pruned");
///     laptop.apply(&receiver.decode(&bytes)?)?;
/// }
/// assert_eq!(laptop.live_len(), 2);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Session {
    /// The number of the session's current run, which increases with each reset. The receiver accepts a restart only
    /// from a higher generation.
    generation: u64,
    /// The number of the next message. Message 0 starts the session.
    next: u64,
    /// The data that the next message is encoded relative to. It has default values before the first message.
    base: Base,
}

/// An error from decoding a message of a [`Session`]. The receiver's session is unchanged, and the sender must
/// [reset](Session::reset) its own.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SessionError {
    /// Earlier messages of the session were lost or have not arrived yet.
    #[error("expected message {expected}, got {found}; reset the session")]
    Gap {
        /// The sequence number of the next expected message.
        expected: u64,
        /// The sequence number of the received message.
        found: u64,
    },
    /// The message is a duplicate, or was sent before the session's last reset.
    #[error("message {found} is a duplicate or late; expected {expected}")]
    Repeated {
        /// The sequence number of the next expected message.
        expected: u64,
        /// The sequence number of the received message.
        found: u64,
    },
    /// The message starts a session whose generation is not newer than the current generation.
    #[error("session start {found} is not newer than the current start {current}")]
    Stale {
        /// The generation of the current session.
        current: u64,
        /// The generation in the received message.
        found: u64,
    },
    /// The message is corrupt, belongs to another session, or has inconsistent content.
    #[error(transparent)]
    Encoding(EncodingError),
}

/// The data that both sides share after a message. The next message is encoded relative to this data.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Base {
    /// The hash of the last message.
    hash: u64,
    sender: ReplicaId,
    epoch: Epoch,
    /// The `upto` of the last message.
    upto: VersionVector,
    /// The time that the next message's first event time is relative to.
    last_time: TimeBase,
    /// The short numbers that messages use in place of replica IDs.
    numbering: ReplicaNumbering,
}

/// Message flag: the message includes `since`, because it differs from the previous `upto`.
const HAS_OWN_SINCE: u8 = 1;
/// Message flag: the message introduces replicas that have no number yet.
const NEW_REPLICAS: u8 = 2;
/// Message flag: the message has tombstones.
const HAS_TOMBSTONES: u8 = 4;

impl Session {
    /// Creates a session whose first message is self-contained.
    ///
    /// Normally, pass zero for `generation`. A receiver that has decoded earlier messages accepts a restart only from a
    /// higher generation. If the sender loses its session in a crash, you therefore have two choices:
    ///
    /// - Pass a higher `generation` than ever before, such as the current time.
    /// - Create new sessions on both sides, as on a new connection.
    pub fn new(generation: u64) -> Self {
        Self {
            generation,
            next: 0,
            base: Base::default(),
        }
    }

    /// Restarts the session, so that the receiver can decode the next message without any earlier ones.
    ///
    /// Call it on the sender when the receiver has rejected a message or may have missed one.
    pub fn reset(&mut self) {
        if self.next > 0 {
            *self = Self::new(self.generation.saturating_add(1));
        }
    }

    /// Encodes a delta as the next message of the session.
    ///
    /// You must send the message or reset the session. The session resets itself when the delta's sender or epoch
    /// changes.
    pub fn encode(&mut self, delta: &Delta) -> Vec<u8> {
        self.encode_view(&DeltaView::of(delta))
    }

    /// Encodes the events that `store` has beyond the version vector `since` as the next message of the session.
    ///
    /// The bytes are the same as from calling [`delta_since`](Store::delta_since) and then [`encode`](Self::encode).
    /// This method takes half the time, because it does not copy the events. Returns `None` if the delta would need
    /// tombstones that were pruned.
    pub fn encode_since(&mut self, store: &Store, since: &VersionVector) -> Option<Vec<u8>> {
        // A document's collaborative text is not stored as plain events, so it cannot be encoded without copies.
        if !store.texts.is_empty() {
            return Some(self.encode(&store.delta_since(since)?));
        }
        if let Some((number, event)) = self.as_follow_up(store, since) {
            return Some(self.encode_follow_up(number, event));
        }
        let view = DeltaView::since(store, since)?;
        Some(self.encode_view(&view))
    }

    /// Checks whether the next message is a *follow-up*, which has a fast path. A follow-up holds exactly one live
    /// event beyond the last message, and no tombstone. If so, returns the session's number for the event's replica,
    /// and the event.
    fn as_follow_up<'a>(&self, store: &'a Store, since: &VersionVector) -> Option<(u64, Live<'a>)> {
        let (sender, epoch) = (store.replica(), store.epoch());
        let continues = self.next > 0 && (sender, epoch) == (self.base.sender, self.base.epoch);
        if !continues || self.base.upto != *since || !store.can_send_delta_since(since) {
            return None;
        }
        let dot = store.context().only_event_beyond(since)?;
        let numbering = &self.base.numbering;
        if numbering.is_over_limit() || store.has_tombstone(dot) {
            return None;
        }
        Some((*numbering.numbers.get(&dot.replica)?, store.get(dot)?))
    }

    fn encode_follow_up(&mut self, number: u64, live: Live<'_>) -> Vec<u8> {
        let mut last_time = self.base.last_time;
        let (bytes, hash) = codec::frame_after(self.base.hash, Kind::Session, |out| {
            put_varint(out, self.next);
            put_follow_up(out, number, &live, &mut last_time);
        });
        self.advance_by_event(live.dot, hash, last_time);
        bytes
    }

    fn encode_view(&mut self, view: &DeltaView<'_>) -> Vec<u8> {
        let continues = view.sender == self.base.sender && view.epoch == self.base.epoch;
        if !continues || self.base.numbering.is_over_limit() {
            self.reset();
        }
        match self.next {
            0 => self.encode_start(view),
            _ => self.encode_next(view),
        }
    }

    /// Decodes the next message of the session into a delta. A restart with a newer generation is accepted at any time.
    ///
    /// # Errors
    ///
    /// Fails if the message is out of order, a duplicate, corrupt, or from another session.
    pub fn decode(&mut self, bytes: &[u8]) -> Result<Delta, SessionError> {
        let mut delta = Delta::default();
        self.decode_into(bytes, &mut delta)?;
        Ok(delta)
    }

    /// Decodes the next message of the session into an existing delta. If the message holds one event and no tombstone,
    /// the delta's buffers are usually reused.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`decode`](Self::decode), and leaves `delta` unchanged.
    pub fn decode_into(&mut self, bytes: &[u8], delta: &mut Delta) -> Result<(), SessionError> {
        let frame = Frame::open(Kind::Session, bytes)?;
        let expected = self.next;
        let mut reader = frame.unverified();
        *delta = match reader.varint()? {
            0 => self.decode_start(&frame)?,
            found if found > expected => return Err(SessionError::Gap { expected, found }),
            found if found < expected => return Err(SessionError::Repeated { expected, found }),
            _ => {
                let (_, hash) = frame.verify(self.base.hash)?;
                if let Some(number) = read_follow_up(&mut reader)? {
                    return self.decode_follow_up(reader, number, hash, delta);
                }
                let numbered_before = self.base.numbering.replicas.len();
                let decoded = self.decode_next(reader, hash);
                decoded.inspect_err(|_| self.base.numbering.truncate(numbered_before))?
            }
        };
        Ok(())
    }

    fn encode_start(&mut self, view: &DeltaView<'_>) -> Vec<u8> {
        let mut numbering = ReplicaNumbering::default();
        let mut last_time = TimeBase::default();
        let (bytes, hash) = codec::frame_after(0, Kind::Session, |out| {
            put_varint(out, 0);
            put_varint(out, self.generation);
            let (table, last) = put_delta_body(out, view);
            numbering.extend(table.replicas().iter().copied());
            last_time = last;
        });
        self.base.numbering = numbering;
        (self.base.sender, self.base.epoch) = (view.sender, view.epoch);
        self.advance(view.upto, hash, last_time);
        bytes
    }

    fn decode_start(&mut self, frame: &Frame<'_>) -> Result<Delta, SessionError> {
        let (mut reader, hash) = frame.verify(0)?;
        let _number = reader.varint()?;
        let found = reader.varint()?;
        let current = self.generation;
        if self.next > 0 && found <= current {
            return Err(SessionError::Stale { current, found });
        }
        let (delta, replicas, last_time) = Delta::read(&mut reader)?;
        reader.finish()?;
        delta.validate_shape()?;
        *self = Self::new(found);
        self.base.numbering.extend(replicas);
        (self.base.sender, self.base.epoch) = (delta.sender, delta.epoch);
        self.advance(&delta.upto, hash, last_time);
        Ok(delta)
    }

    fn encode_next(&mut self, view: &DeltaView<'_>) -> Vec<u8> {
        let (live, tombstones) = (&view.live, &view.tombstones);
        let table = table_of_message(view);
        let has_own_since = *view.since != self.base.upto;
        // Find the replicas that need a number. If `since` equals the previous `upto`, all its replicas already have
        // one.
        let since = view.since.iter().filter(|_| has_own_since);
        let mentioned = table.replicas().iter().copied();
        let mentioned = mentioned.chain(since.map(|(replica, _)| replica));
        let numbering = &mut self.base.numbering;
        let new = ReplicaTable::of(mentioned.filter(|&replica| !numbering.contains(replica)));
        numbering.extend(new.replicas().iter().copied());
        let mut last_time = self.base.last_time;
        let (bytes, hash) = codec::frame_after(self.base.hash, Kind::Session, |out| {
            put_varint(out, self.next);
            out.put(&[flag(has_own_since, HAS_OWN_SINCE)
                | flag(new.len() > 0, NEW_REPLICAS)
                | flag(!tombstones.is_empty(), HAS_TOMBSTONES)]);
            if new.len() > 0 {
                new.put(out);
            }
            if has_own_since {
                self.put_since(out, &view.since);
            }
            put_varint(out, table.len() as u64);
            for replica in table.replicas() {
                put_varint(out, self.base.numbering.numbers[replica]);
            }
            put_counters(out, &table, view.upto, &view.since);
            put_live(out, &table, &view.since, &mut last_time, live);
            if !tombstones.is_empty() {
                let since = &view.since;
                put_tombstones(
                    out,
                    &table,
                    &Preceding { live, since },
                    &mut last_time,
                    tombstones,
                );
            }
        });
        self.advance(view.upto, hash, last_time);
        bytes
    }

    /// Decodes a message after the first. If it fails, the caller must remove any replicas that it added to the
    /// numbering.
    fn decode_next(&mut self, mut reader: Reader<'_>, hash: u64) -> Result<Delta, SessionError> {
        let numbered_before = self.base.numbering.replicas.len();
        let offset = reader.offset();
        let flags = reader.byte()?;
        if flags > HAS_OWN_SINCE | NEW_REPLICAS | HAS_TOMBSTONES {
            return Err(Reader::bad_value(offset, "a set of message flags").into());
        }
        if flags & NEW_REPLICAS != 0 {
            self.read_new_replicas(&mut reader)?;
        }
        let since = match flags & HAS_OWN_SINCE {
            0 => self.base.upto.clone(),
            _ => self.read_since(&mut reader)?,
        };
        let mut last_time = self.base.last_time;
        let offset = reader.offset();
        let mut table = self.read_table(&mut reader)?;
        let is_used =
            |&replica: &ReplicaId| since.get(replica) > 0 || table.index_of(replica).is_some();
        if !self.base.numbering.replicas[numbered_before..]
            .iter()
            .all(is_used)
        {
            return Err(Reader::bad_value(offset, "a table with all new replicas").into());
        }
        let upto = table.read_vector(&mut reader, &since)?;
        let (live, tombstones) = match flags & HAS_TOMBSTONES {
            0 => (
                read_owned_events(&mut reader, &mut table, &since, &mut last_time)?,
                Vec::new(),
            ),
            _ => read_events_and_tombstones(&mut reader, &mut table, &since, &mut last_time)?,
        };
        table.finish()?;
        reader.finish()?;
        let delta = Delta {
            sender: self.base.sender,
            epoch: self.base.epoch,
            since,
            upto,
            live,
            tombstones,
        };
        delta.validate_shape()?;
        self.advance(&delta.upto, hash, last_time);
        Ok(delta)
    }

    /// Decodes a message that holds only the next event of one replica.
    fn decode_follow_up(
        &mut self,
        mut reader: Reader<'_>,
        number: u64,
        hash: u64,
        delta: &mut Delta,
    ) -> Result<(), SessionError> {
        let offset = reader.offset();
        let replica = self.base.numbering.get(number, offset)?;
        let mut last_time = self.base.last_time;
        let event = SingleEvent::read(&mut reader, false, &mut last_time)?;
        reader.finish()?;
        // The message advances `upto` by one, so its event must directly follow `since`.
        let event = event.into_next_event(replica, self.base.upto.get(replica));
        let event = event.ok_or(Reader::bad_value(offset, "the next event of its replica"))?;
        (delta.sender, delta.epoch) = (self.base.sender, self.base.epoch);
        delta.since.clone_from(&self.base.upto);
        self.advance_by_event(event.dot, hash, last_time);
        delta.upto.clone_from(&self.base.upto);
        delta.tombstones.clear();
        delta.live.clear();
        delta.live.push(event);
        Ok(())
    }

    /// Advances the session past a message that held only `event`.
    fn advance_by_event(&mut self, event: Dot, hash: u64, last_time: TimeBase) {
        self.next += 1;
        self.base.hash = hash;
        self.base.upto.raise(event.replica, event.counter);
        self.base.last_time = last_time;
    }

    fn advance(&mut self, upto: &VersionVector, hash: u64, last_time: TimeBase) {
        self.next += 1;
        self.base.hash = hash;
        self.base.upto.clone_from(upto);
        self.base.last_time = last_time;
    }

    fn read_new_replicas(&mut self, reader: &mut Reader<'_>) -> Result<(), DecodeError> {
        let offset = reader.offset();
        let new = DecodedTable::read(reader)?;
        let numbering = &mut self.base.numbering;
        let is_known = |replica| numbering.contains(replica);
        if new.len() == 0 || numbering.is_over_limit() || new.replicas().any(is_known) {
            return Err(Reader::bad_value(offset, "a list of new replicas"));
        }
        numbering.extend(new.replicas());
        Ok(())
    }

    /// Writes `since` as its differences from the previous `upto`, sorted by replica number.
    fn put_since(&self, out: &mut Vec<u8>, since: &VersionVector) {
        let upto = &self.base.upto;
        let entries = since.iter().chain(upto.iter());
        let mut differences: Vec<(u64, u64)> = entries
            .map(|(replica, _)| {
                let difference = since.get(replica).wrapping_sub(upto.get(replica));
                (self.base.numbering.numbers[&replica], difference)
            })
            .filter(|&(_, difference)| difference != 0)
            .collect();
        differences.sort_unstable();
        differences.dedup();
        put_varint(out, differences.len() as u64);
        for (number, difference) in differences {
            put_varint(out, number);
            put_varint(out, zigzag(difference));
        }
    }

    fn read_since(&self, reader: &mut Reader<'_>) -> Result<VersionVector, DecodeError> {
        let upto = &self.base.upto;
        let mut changed: BTreeMap<ReplicaId, u64> = upto.iter().collect();
        let mut last = None;
        let start = reader.offset();
        let count = reader.count(2)?;
        if count == 0 {
            return Err(Reader::bad_value(start, "a changed version vector"));
        }
        for _ in 0..count {
            let offset = reader.offset();
            let number = reader.varint()?;
            let replica = self.base.numbering.get(number, offset)?;
            let difference = unzigzag(reader.varint()?);
            if last >= Some(number) || difference == 0 {
                return Err(Reader::bad_value(offset, "a difference in ascending order"));
            }
            last = Some(number);
            changed.insert(replica, upto.get(replica).wrapping_add(difference));
        }
        Ok(changed.into_iter().collect())
    }

    fn read_table(&self, reader: &mut Reader<'_>) -> Result<DecodedTable, DecodeError> {
        let start = reader.offset();
        let mut replicas: Vec<TableEntry> = Vec::new();
        let mut last = None;
        for _ in 0..reader.count(1)? {
            let offset = reader.offset();
            let replica = self.base.numbering.get(reader.varint()?, offset)?;
            if last >= Some(replica) {
                return Err(Reader::bad_value(offset, "a replica in ascending order"));
            }
            last = Some(replica);
            replicas.push(replica.into());
        }
        Ok(DecodedTable::from_sorted(replicas, start))
    }
}

/// Reads the live events and the tombstones of a message that has the tombstone flag.
fn read_events_and_tombstones(
    reader: &mut Reader<'_>,
    table: &mut DecodedTable,
    since: &VersionVector,
    last_time: &mut TimeBase,
) -> Result<(Vec<LiveEvent>, Vec<Tombstone>), DecodeError> {
    let mut paths = DecodedPaths::default();
    let live = read_live(reader, &mut paths, table, since, last_time)?;
    let offset = reader.offset();
    let tombstones = read_tombstones(reader, table, &live, since, last_time)?;
    if tombstones.is_empty() {
        return Err(Reader::bad_value(offset, "records"));
    }
    Ok((live.to_events(), tombstones))
}

/// Builds the table of the replicas that advance beyond `since`, or that occur in an event or a tombstone.
fn table_of_message(view: &DeltaView<'_>) -> ReplicaTable {
    let mut since = view.since.ascending_lookup();
    let changed = view
        .upto
        .iter()
        .filter(|&(replica, counter)| counter != since(replica));
    let mut table = ReplicaTable::of_sorted(changed.map(|(replica, _)| replica));
    view.live.add_authors_to(&mut table);
    let dots = view
        .tombstones
        .iter()
        .flat_map(|tombstone| tombstone.removes.iter().chain([&tombstone.dot]));
    table.add(dots.map(|dot| dot.replica));
    table
}

fn flag(is_set: bool, flag: u8) -> u8 {
    if is_set { flag } else { 0 }
}

impl From<DecodeError> for SessionError {
    fn from(error: DecodeError) -> Self {
        Self::Encoding(EncodingError::Decode(error))
    }
}

impl From<ApplyError> for SessionError {
    fn from(error: ApplyError) -> Self {
        Self::Encoding(EncodingError::Content(error))
    }
}
