//! The stream encoding: small updates that build on the ones sent before them on the same link.
//!
//! Both ends keep the replicas, times and paths of recent updates, and an update names only what differs. Each one
//! ends with a checksum over the whole stream so far. After a lost, repeated or reordered message the checksum fails,
//! and the receiver asks for a sync, which restarts the stream.
//!
//! ```text
//! update  = kind, replicas, event…, checksum (4 bytes)
//! replicas: with SINGLE one name, whose next event this is; else a count and for each a name, since, upto − since
//! event   = tag, unless it is zero: path, time, [payload], [removed events]
//! ```
//!
//! A tag of zero is followed by the number of further dots that have no event. Text events have no time, and can
//! [refer](Reference) to a neighbouring character. [Paths](paths) are copied from the receiver's document, and
//! [payloads] have short forms.

mod paths;
mod payloads;

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::{self, DecodeError, Reader, put_varint, unzigzag, zigzag};
use quorate_crdt::internal::encoding::{put_replica, read_replica};
use quorate_crdt::text::{Reference, Spans, Texts};
use quorate_crdt::{Delta, Dot, LiveEvent, Path, ReplicaId, Store, Tombstone, VersionVector};

use super::message::STREAM;
use super::outbox::CHUNK_BYTES;
use paths::Subject;
use payloads::Ending;

/// Flags of the kind: the stream starts here, and the update is the next event of one replica.
const FIRST: u8 = 1;
const SINGLE: u8 = 2;

/// Flags of an event's tag. Its high four bits select the recent path that its own is written against.
const LIVE: u8 = 1;
const REMOVES: u8 = 2;
const SAME_PATH: u8 = 4;
/// The payload starts with two zeros, which are left out.
const ZEROS: u8 = 8;
/// The flags of a text event with its payload, and of one with a reference.
const TEXT: u8 = ZEROS;
const REFERRING_TEXT: u8 = ZEROS | REMOVES;

/// Larger updates are smaller in the ordinary encoding, which works by columns. That spells out the path of each
/// overwrite and deletion, so the stream takes many of those. The second limit is on the live events beyond their
/// number.
const MOST_REMOVALS: u64 = 128;
const MOST_ADDITIONS: u64 = 32;
const MOST_EVENTS: u64 = 2 * MOST_REMOVALS + MOST_ADDITIONS;
const MOST_REPLICAS: usize = 32;
/// With more replicas, the stream restarts.
const MOST_NAMES: usize = 256;
/// The seed of a stream's first checksum. Releases up to 0.3.0 use 0 and 1 for other encodings.
const SEED: u64 = 2;

/// What both ends of one direction of a link remember.
#[derive(Debug, Default)]
pub(super) struct Stream {
    /// Of all messages so far; `None` before the first.
    hash: Option<u64>,
    names: Vec<Name>,
    /// The most recent first.
    paths: Vec<Path>,
    time: u64,
    /// The last anchor or removed event.
    near: Option<Dot>,
    ending: Ending,
    /// The hash of what the current message has copied from anchors.
    anchored: Option<u64>,
    /// Whether the receiver could not resolve an anchor. Later paths build on that one, so no update is complete until
    /// the stream restarts.
    lacks_path: bool,
}

/// A delta that waits to be sent, on any number of links.
#[derive(Debug)]
pub(super) struct Outgoing {
    pub(super) delta: Delta,
    references: Vec<Reference>,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Incoming {
    pub(super) delta: Delta,
    /// Whether a text event is left out, because it refers to a character that is not here.
    pub(super) lacks_text: bool,
    /// Whether paths are unknown, so that only the delta's `since` and `upto` are valid.
    pub(super) lacks_path: bool,
}

#[derive(Debug)]
struct Name {
    replica: ReplicaId,
    counter: u64,
    /// Of its last event.
    time: Option<u64>,
}

impl Outgoing {
    /// `texts` are those that the delta was just taken from, if a link can use references to their `earlier` part.
    pub(super) fn new(delta: Delta, texts: Option<&Texts>, earlier: &VersionVector) -> Self {
        let mut references = Vec::new();
        if let Some(texts) = texts.filter(|_| Stream::has_room(&delta)) {
            for event in delta.live.iter().filter(|event| event.is_text()) {
                references.extend(texts.refer(
                    event,
                    &Spans::between(&delta.since, &delta.upto),
                    earlier,
                ));
            }
        }
        Self { delta, references }
    }
}

impl Stream {
    /// Whether a delta has a stream encoding.
    pub(super) fn fits(delta: &Delta) -> bool {
        // The record of a live event shares its path and its time. Only a faulty replica sends anything else.
        let agrees = |tombstone: &Tombstone| {
            let found = delta
                .live
                .binary_search_by_key(&tombstone.dot, |event| event.dot);
            let event = found.ok().map(|index| &delta.live[index]);
            event.is_none_or(|event| event.at == tombstone.at && event.path == tombstone.path)
        };
        Self::has_room(delta) && delta.tombstones.iter().all(agrees)
    }

    fn has_room(delta: &Delta) -> bool {
        let dots = delta.upto.excess_over(&delta.since);
        let (live, tombstones) = (delta.live.len() as u64, delta.tombstones.len() as u64);
        let has_few_events = tombstones <= MOST_REMOVALS && live <= tombstones + MOST_ADDITIONS;
        dots > 0 && has_few_events && delta.upto.len() <= MOST_REPLICAS
    }

    /// Encodes a delta of `store` that [`fits`](Self::fits) as a message.
    pub(super) fn encode(&mut self, outgoing: &Outgoing, store: &Store) -> Vec<u8> {
        let delta = &outgoing.delta;
        debug_assert!(Self::fits(delta));
        if self.names.len() > MOST_NAMES {
            *self = Self::default();
        }
        let mut out = Vec::with_capacity(64);
        out.push(STREAM | if self.hash.is_none() { FIRST } else { 0 });
        let mut names = Vec::new();
        for (replica, upto) in delta.upto.iter() {
            let since = delta.since.get(replica);
            let name = self.names.iter().position(|name| name.replica == replica);
            let known = name.map_or(0, |name| self.names[name].counter);
            let is_single = delta.upto.len() == 1 && since == known && upto - since == 1;
            if is_single {
                out[0] |= SINGLE;
            } else if names.is_empty() {
                put_varint(&mut out, delta.upto.len() as u64);
            }
            let index = self.put_name(&mut out, replica);
            if !is_single {
                put_varint(&mut out, zigzag(since.wrapping_sub(known)));
                put_varint(&mut out, upto - since);
            }
            self.names[index].counter = upto;
            names.push(index);
        }
        self.put_events(&mut out, outgoing, &names, store);
        if let Some(anchored) = self.anchored.take() {
            out.extend_from_slice(&anchored.to_le_bytes()[..2]);
        }
        let hash = codec::hash_with_seed(&out, self.hash.unwrap_or(SEED));
        self.hash = Some(hash);
        out.extend_from_slice(&hash.to_le_bytes()[..4]);
        out
    }

    /// Decodes a message. Returns `None` and changes nothing if it does not follow the one before.
    pub(super) fn decode(
        &mut self,
        message: &[u8],
        store: &Store,
    ) -> Result<Option<Incoming>, DecodeError> {
        let Some((body @ [kind, ..], check)) = message.split_last_chunk::<4>() else {
            return Err(DecodeError::Truncated {
                offset: message.len(),
            });
        };
        let verify = |seed: u64| {
            Some(codec::hash_with_seed(body, seed)).filter(|hash| hash.to_le_bytes()[..4] == *check)
        };
        if kind & FIRST != 0 {
            if verify(SEED).is_none() {
                return Ok(None);
            }
            *self = Self {
                hash: Some(SEED),
                ..Self::default()
            };
        }
        let Some(hash) = self.hash.and_then(verify) else {
            return Ok(None);
        };
        // After an error, only a new stream is accepted.
        self.hash = None;
        let incoming = self.read_delta(Reader::new(&body[1..]), kind & SINGLE != 0, store)?;
        self.hash = Some(hash);
        Ok(Some(incoming))
    }

    fn put_name(&mut self, out: &mut Vec<u8>, replica: ReplicaId) -> usize {
        let name = self.names.iter().position(|name| name.replica == replica);
        let index = name.unwrap_or(self.names.len());
        put_varint(out, index as u64);
        if name.is_none() {
            put_replica(out, replica);
            self.names.push(Name::new(replica));
        }
        index
    }

    fn put_dot(&mut self, out: &mut Vec<u8>, dot: Dot) {
        let name = self.put_name(out, dot.replica);
        put_varint(
            out,
            zigzag(self.names[name].counter.wrapping_sub(dot.counter)),
        );
    }

    /// Writes a dot relative to the last one that was written this way.
    fn put_near_dot(&mut self, out: &mut Vec<u8>, dot: Dot) {
        let near = self
            .near
            .replace(dot)
            .filter(|near| near.replica == dot.replica);
        let code = near.map_or(0, |near| {
            zigzag(dot.counter.wrapping_sub(near.counter)).wrapping_add(1)
        });
        put_varint(out, code);
        if code == 0 {
            self.put_dot(out, dot);
        }
    }

    /// Writes what remains of each dot. `names` has an index for each replica of the delta.
    fn put_events(
        &mut self,
        out: &mut Vec<u8>,
        outgoing: &Outgoing,
        names: &[usize],
        store: &Store,
    ) {
        let delta = &outgoing.delta;
        // Both lists are sorted by dot.
        let (mut next_live, mut next_tombstone) = (0, 0);
        for &name in names {
            let Name {
                replica,
                counter: upto,
                ..
            } = self.names[name];
            let mut done = delta.since.get(replica);
            while done < upto {
                let before = |dot: Dot| {
                    if dot.replica == replica {
                        dot.counter - 1
                    } else {
                        upto
                    }
                };
                let (live, tombstone) = (
                    delta.live.get(next_live),
                    delta.tombstones.get(next_tombstone),
                );
                let before_live = live.map_or(upto, |event| before(event.dot));
                let before_tombstone = tombstone.map_or(upto, |tombstone| before(tombstone.dot));
                let live = live.filter(|_| before_live == done);
                let tombstone = tombstone.filter(|_| before_tombstone == done);
                next_live += usize::from(live.is_some());
                next_tombstone += usize::from(tombstone.is_some());
                done += 1;
                let head = live.map(|event| (&event.path, event.at));
                let Some((path, at)) =
                    head.or(tombstone.map(|tombstone| (&tombstone.path, tombstone.at)))
                else {
                    out.push(0);
                    let last = before_live.min(before_tombstone).max(done);
                    put_varint(out, last - done);
                    done = last;
                    continue;
                };
                let subject = Subject {
                    path,
                    tombstone,
                    delta,
                    store,
                };
                match live {
                    Some(text) if text.is_text() && tombstone.is_none() => {
                        let reference = outgoing.references.iter().find(|it| it.event == text.dot);
                        self.put_text(out, &subject, &text.payload, reference);
                    }
                    _ => self.put_event(out, &subject, live, at, name),
                }
            }
        }
        debug_assert_eq!(
            (next_live, next_tombstone),
            (delta.live.len(), delta.tombstones.len())
        );
    }

    fn put_event(
        &mut self,
        out: &mut Vec<u8>,
        subject: &Subject<'_>,
        live: Option<&LiveEvent>,
        at: Micros,
        name: usize,
    ) {
        let rest = live.and_then(|event| event.payload.strip_prefix(&[0, 0]));
        let flag = |is_set, flag| if is_set { flag } else { 0 };
        let flags = flag(live.is_some(), LIVE)
            | flag(subject.tombstone.is_some(), REMOVES)
            | flag(rest.is_some(), ZEROS);
        self.put_path(out, flags, subject);
        // The clock of JavaScript advances in milliseconds.
        let elapsed = at.0.wrapping_sub(self.last_time(name));
        if elapsed.is_multiple_of(1_000) && elapsed < 1 << 62 {
            put_varint(out, elapsed / 1_000 + 1);
        } else {
            put_varint(out, 0);
            put_varint(out, zigzag(elapsed));
        }
        (self.names[name].time, self.time) = (Some(at.0), at.0);
        if let Some(event) = live {
            self.put_payload(out, rest.unwrap_or(&event.payload));
        }
        if let Some(tombstone) = subject.tombstone {
            put_varint(out, tombstone.removes.len() as u64);
            for &removed in tombstone.removes.iter() {
                self.put_near_dot(out, removed);
            }
        }
    }

    fn put_text(
        &mut self,
        out: &mut Vec<u8>,
        subject: &Subject<'_>,
        payload: &[u8],
        reference: Option<&Reference>,
    ) {
        self.put_path(out, reference.map_or(TEXT, |_| REFERRING_TEXT), subject);
        let Some(reference) = reference else {
            return self.put_payload(out, payload);
        };
        self.put_dot(out, reference.neighbour);
        out.extend_from_slice(&reference.bytes);
    }

    fn read_delta(
        &mut self,
        mut reader: Reader<'_>,
        is_single: bool,
        store: &Store,
    ) -> Result<Incoming, DecodeError> {
        let (mut incoming, mut intervals) = (Incoming::default(), Vec::new());
        let replicas = if is_single {
            1
        } else {
            read_index(&mut reader, MOST_REPLICAS + 1)?
        };
        for _ in 0..replicas {
            let index = self.read_name(&mut reader)?;
            let name = &mut self.names[index];
            let (skipped, count) = if is_single {
                (0, 1)
            } else {
                (unzigzag(reader.varint()?), reader.varint()?)
            };
            let since = name.counter.wrapping_add(skipped);
            name.counter = since.checked_add(count).ok_or(bad(&reader))?;
            incoming.delta.since.raise(name.replica, since);
            incoming.delta.upto.raise(name.replica, name.counter);
            intervals.push((index, since, Dot::new(name.replica, name.counter)));
        }
        let mut allowed = MOST_EVENTS;
        for &(name, mut done, last) in &intervals {
            while done < last.counter {
                done += 1;
                let (dot, tag) = (Dot::new(last.replica, done), reader.byte()?);
                if tag == 0 {
                    let end = done.checked_add(reader.varint()?);
                    done = end.filter(|&end| end <= last.counter).ok_or(bad(&reader))?;
                    continue;
                }
                // Each event can copy a long path for a few bytes. No encoder writes more of them.
                allowed = allowed.checked_sub(1).ok_or(bad(&reader))?;
                if tag & (LIVE | TEXT) == TEXT {
                    let text = self.read_text(&mut reader, tag, dot, store)?;
                    incoming.lacks_text |= text.is_none();
                    incoming.delta.live.extend(text);
                } else {
                    let head = (dot, tag, name);
                    self.read_event(&mut reader, head, store, &mut incoming.delta)?;
                }
            }
        }
        if let Some(anchored) = self.anchored.take() {
            // Under a reused replica ID, an anchor's dot can belong to an event at another path here.
            self.lacks_path |= *reader.take(2)? != anchored.to_le_bytes()[..2];
        }
        incoming.lacks_path = self.lacks_path;
        reader.finish()?;
        Ok(incoming)
    }

    fn read_name(&mut self, reader: &mut Reader<'_>) -> Result<usize, DecodeError> {
        // The message that exceeds the sender's limit can name an anchor and a neighbour for each of its events.
        let index = read_index(reader, self.names.len().min(4 * MOST_NAMES) + 1)?;
        if index == self.names.len() {
            self.names.push(Name::new(read_replica(reader)?));
        }
        Ok(index)
    }

    fn read_dot(&mut self, reader: &mut Reader<'_>) -> Result<Dot, DecodeError> {
        let index = self.read_name(reader)?;
        let name = &self.names[index];
        Ok(Dot::new(
            name.replica,
            name.counter.wrapping_sub(unzigzag(reader.varint()?)),
        ))
    }

    fn read_near_dot(&mut self, reader: &mut Reader<'_>) -> Result<Dot, DecodeError> {
        let dot = match (reader.varint()?, self.near) {
            (0, _) => self.read_dot(reader)?,
            (code, Some(near)) => {
                Dot::new(near.replica, near.counter.wrapping_add(unzigzag(code - 1)))
            }
            (_, None) => return Err(bad(reader)),
        };
        self.near = Some(dot);
        Ok(dot)
    }

    fn read_event(
        &mut self,
        reader: &mut Reader<'_>,
        (dot, tag, name): (Dot, u8, usize),
        store: &Store,
        delta: &mut Delta,
    ) -> Result<(), DecodeError> {
        let path = self.read_path(reader, tag, store)?;
        let elapsed = match reader.varint()?.checked_sub(1) {
            Some(millis) => millis.wrapping_mul(1_000),
            None => unzigzag(reader.varint()?),
        };
        let at = Micros(self.last_time(name).wrapping_add(elapsed));
        (self.names[name].time, self.time) = (Some(at.0), at.0);
        if tag & LIVE != 0 {
            let zeros: &[u8] = if tag & ZEROS == 0 { &[] } else { &[0, 0] };
            let (path, payload) = (path.clone(), self.read_payload(reader, zeros)?.into());
            delta.live.push(LiveEvent {
                dot,
                at,
                path,
                payload,
            });
        }
        if tag & REMOVES != 0 {
            let mut removes = Vec::new();
            // A dot can take a single byte. An update that outweighs a chunk in memory is never sent in the stream.
            for _ in 0..read_index(reader, CHUNK_BYTES / size_of::<Dot>())? {
                removes.push(self.read_near_dot(reader)?);
            }
            let removes = removes.into();
            delta.tombstones.push(Tombstone {
                dot,
                path,
                removes,
                at,
            });
        }
        Ok(())
    }

    /// Returns `None` if the event refers to a character that `store` lacks.
    fn read_text(
        &mut self,
        reader: &mut Reader<'_>,
        tag: u8,
        dot: Dot,
        store: &Store,
    ) -> Result<Option<LiveEvent>, DecodeError> {
        let path = self.read_path(reader, tag, store)?;
        let payload = if tag & REFERRING_TEXT == REFERRING_TEXT {
            store.texts.resolve(&path, self.read_dot(reader)?, reader)?
        } else {
            Some(self.read_payload(reader, &[])?)
        };
        Ok(payload.map(|payload| LiveEvent {
            dot,
            at: Micros::ZERO,
            path,
            payload: payload.into(),
        }))
    }

    fn last_time(&self, name: usize) -> u64 {
        self.names[name].time.unwrap_or(self.time)
    }
}

impl Name {
    fn new(replica: ReplicaId) -> Self {
        Self {
            replica,
            counter: 0,
            time: None,
        }
    }
}

fn read_index(reader: &mut Reader<'_>, len: usize) -> Result<usize, DecodeError> {
    let index = usize::try_from(reader.varint()?).ok();
    index.filter(|index| *index < len).ok_or(bad(reader))
}

fn bad(reader: &Reader<'_>) -> DecodeError {
    Reader::bad_value(reader.offset(), "part of an update")
}

#[cfg(test)]
mod tests;
