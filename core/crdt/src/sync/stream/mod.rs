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
//! The *extended* stream has another seed for its first checksum, so a peer that cannot read it asks for a sync too.
//! Its text events have no time, and can [refer](Reference) to a neighbouring character. A tag of zero is followed by
//! the number of further dots that have no event.

use alloc::vec::Vec;

use super::message::STREAM;
use crate::Micros;
use crate::codec::{self, DecodeError, Reader, put_bytes, put_varint};
use crate::encoding::{put_replica, read_replica, unzigzag, zigzag};
use crate::path_order::common_prefix;
use crate::text::{Reference, Spans, Texts};
use crate::{Delta, Dot, LiveEvent, Path, Record, ReplicaId, VersionVector};

/// Flags of the kind: the stream starts here, and the update is the next event of one replica.
const FIRST: u8 = 1;
const SINGLE: u8 = 2;

/// Flags of an event's tag. Its high four bits select the recent path that its own is written against.
const LIVE: u8 = 1;
const REMOVES: u8 = 2;
const SAME_PATH: u8 = 4;
/// The payload starts with two zeros, which are left out.
const ZEROS: u8 = 8;
/// In the extended stream, the flags of a text event with its payload, and of one with a reference.
const TEXT: u8 = ZEROS;
const REFERRING_TEXT: u8 = ZEROS | REMOVES;

const RECENT_PATHS: usize = 16;
/// Larger updates are smaller in the ordinary encoding, which works by columns.
const MOST_EVENTS: u64 = 16;
const MOST_REPLICAS: usize = 32;
/// With more replicas, the stream restarts.
const MOST_NAMES: usize = 256;

/// What both ends of one direction of a link remember.
#[derive(Debug, Default)]
pub(super) struct Stream {
    /// Of all messages so far; `None` before the first.
    hash: Option<u64>,
    names: Vec<Name>,
    /// The most recent first.
    paths: Vec<Path>,
    time: u64,
    is_extended: bool,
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
        if let Some(texts) = texts.filter(|_| Stream::fits(&delta, true)) {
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
    pub(super) fn fits(delta: &Delta, is_extended: bool) -> bool {
        // The record of a live event shares its path and its time. Only a faulty replica sends anything else.
        let agrees = |record: &Record| {
            let mut same = delta.live.iter().filter(|event| event.dot == record.dot);
            same.all(|event| event.at == record.at && event.path == record.path)
        };
        let dots = delta.upto.excess_over(&delta.since);
        let events = (delta.live.len() + delta.records.len()) as u64;
        dots > 0
            && (dots <= MOST_EVENTS || is_extended && events <= MOST_EVENTS)
            && delta.upto.len() <= MOST_REPLICAS
            && delta.records.iter().all(agrees)
    }

    /// Encodes a delta that [`fits`](Self::fits) as a message.
    pub(super) fn encode(&mut self, outgoing: &Outgoing, is_extended: bool) -> Vec<u8> {
        let delta = &outgoing.delta;
        debug_assert!(Self::fits(delta, is_extended));
        if self.names.len() > MOST_NAMES || self.is_extended != is_extended {
            self.restart(is_extended);
        }
        let mut out = Vec::from([STREAM | if self.hash.is_none() { FIRST } else { 0 }]);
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
        for ((replica, upto), name) in delta.upto.iter().zip(names) {
            let mut done = delta.since.get(replica);
            while done < upto {
                done += self.put_event(&mut out, outgoing, Dot::new(replica, done + 1), name);
            }
        }
        let hash = codec::hash_with_seed(&out, self.hash.unwrap_or(is_extended.into()));
        self.hash = Some(hash);
        out.extend_from_slice(&hash.to_le_bytes()[..4]);
        out
    }

    /// Decodes a message. Returns `None` and changes nothing if it does not follow the one before.
    pub(super) fn decode(
        &mut self,
        message: &[u8],
        texts: &Texts,
    ) -> Result<Option<Incoming>, DecodeError> {
        let Some((body @ [kind, ..], check)) = message.split_last_chunk::<4>() else {
            return Err(DecodeError::Truncated {
                offset: message.len(),
            });
        };
        let verify = |seed: u64| {
            Some(codec::hash_with_seed(body, seed)).filter(|hash| hash.to_le_bytes()[..4] == *check)
        };
        let is_extended = kind & FIRST != 0 && verify(0).is_none();
        let seed = if kind & FIRST == 0 {
            self.hash
        } else {
            Some(is_extended.into())
        };
        let Some(hash) = seed.and_then(verify) else {
            return Ok(None);
        };
        if kind & FIRST != 0 {
            self.restart(is_extended);
        }
        // After an error, only a new stream is accepted.
        self.hash = None;
        let incoming = self.read_delta(Reader::new(&body[1..]), kind & SINGLE != 0, texts)?;
        self.hash = Some(hash);
        Ok(Some(incoming))
    }

    fn restart(&mut self, is_extended: bool) {
        *self = Self {
            is_extended,
            ..Self::default()
        };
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

    /// Writes the event with this dot, and returns how many dots that covers.
    fn put_event(&mut self, out: &mut Vec<u8>, outgoing: &Outgoing, dot: Dot, name: usize) -> u64 {
        let delta = &outgoing.delta;
        let live = delta.live.iter().find(|event| event.dot == dot);
        let record = delta.records.iter().find(|record| record.dot == dot);
        let head = live.map(|event| (&event.path, event.at));
        let Some((path, at)) = head.or(record.map(|record| (&record.path, record.at))) else {
            out.push(0);
            if !self.is_extended {
                return 1;
            }
            let further = empty_dots_after(delta, dot);
            put_varint(out, further);
            return 1 + further;
        };
        if let Some(text) = live.filter(|event| self.is_extended && event.is_text())
            && record.is_none()
        {
            let mut references = outgoing.references.iter();
            self.put_text(out, text, references.find(|it| it.event == dot));
            return 1;
        }
        let rest = live.and_then(|event| event.payload.strip_prefix(&[0, 0]));
        let flags = [
            (live.is_some(), LIVE),
            (record.is_some(), REMOVES),
            (rest.is_some(), ZEROS),
        ];
        let set = |tag, &(is_set, flag)| tag | if is_set { flag } else { 0 };
        self.put_path(out, flags.iter().fold(0, set), path);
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
            put_bytes(out, rest.unwrap_or(&event.payload));
        }
        if let Some(record) = record {
            put_kills(out, delta, record);
        }
        1
    }

    fn put_text(&mut self, out: &mut Vec<u8>, event: &LiveEvent, reference: Option<&Reference>) {
        self.put_path(out, reference.map_or(TEXT, |_| REFERRING_TEXT), &event.path);
        let Some(Reference {
            neighbour, bytes, ..
        }) = reference
        else {
            return put_bytes(out, &event.payload);
        };
        let name = self.put_name(out, neighbour.replica);
        let distance = self.names[name].counter.wrapping_sub(neighbour.counter);
        put_varint(out, zigzag(distance));
        out.extend_from_slice(bytes);
    }

    /// Writes the tag of an event, and its path.
    fn put_path(&mut self, out: &mut Vec<u8>, flags: u8, path: &Path) {
        let bytes = path.as_bytes();
        let (mut slot, mut shared) = (0, (0, 0));
        for (index, recent) in (0..).zip(&self.paths) {
            let (start, end) = shared_ends(recent.as_bytes(), bytes);
            if start + end > shared.0 + shared.1 {
                (slot, shared) = (index, (start, end));
            }
        }
        let is_same = self.paths.get(usize::from(slot)) == Some(path);
        out.push(slot << 4 | flags | if is_same { SAME_PATH } else { 0 });
        if !is_same {
            put_varint(out, shared.0 as u64);
            put_varint(out, shared.1 as u64);
            put_bytes(out, &bytes[shared.0..bytes.len() - shared.1]);
        }
        self.remember(path, is_same.then_some(slot));
    }

    fn read_delta(
        &mut self,
        mut reader: Reader<'_>,
        is_single: bool,
        texts: &Texts,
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
                if tag == 0 && self.is_extended {
                    let end = done.checked_add(reader.varint()?);
                    done = end.filter(|&end| end <= last.counter).ok_or(bad(&reader))?;
                    continue;
                }
                // Each event can copy a long path for a few bytes. No encoder writes more of them.
                allowed = allowed.checked_sub(1).ok_or(bad(&reader))?;
                if self.is_extended && tag & (LIVE | TEXT) == TEXT {
                    let text = self.read_text(&mut reader, tag, dot, texts)?;
                    incoming.lacks_text |= text.is_none();
                    incoming.delta.live.extend(text);
                } else if tag != 0 {
                    let head = (dot, tag, name);
                    self.read_event(&mut reader, head, &intervals, &mut incoming.delta)?;
                }
            }
        }
        reader.finish()?;
        Ok(incoming)
    }

    fn read_name(&mut self, reader: &mut Reader<'_>) -> Result<usize, DecodeError> {
        let index = read_index(reader, self.names.len().min(2 * MOST_NAMES) + 1)?;
        if index == self.names.len() {
            self.names.push(Name::new(read_replica(reader)?));
        }
        Ok(index)
    }

    fn read_event(
        &mut self,
        reader: &mut Reader<'_>,
        (dot, tag, name): (Dot, u8, usize),
        intervals: &[(usize, u64, Dot)],
        delta: &mut Delta,
    ) -> Result<(), DecodeError> {
        let path = self.read_path(reader, tag)?;
        let elapsed = match reader.varint()?.checked_sub(1) {
            Some(millis) => millis.wrapping_mul(1_000),
            None => unzigzag(reader.varint()?),
        };
        let at = Micros(self.last_time(name).wrapping_add(elapsed));
        (self.names[name].time, self.time) = (Some(at.0), at.0);
        if tag & LIVE != 0 {
            let zeros: &[u8] = if tag & ZEROS == 0 { &[] } else { &[0, 0] };
            let (path, payload) = (path.clone(), [zeros, reader.bytes()?].concat().into());
            delta.live.push(LiveEvent {
                dot,
                at,
                path,
                payload,
            });
        }
        if tag & REMOVES != 0 {
            let mut kills = Vec::new();
            for _ in 0..reader.count(2)? {
                let (_, _, last) = intervals[read_index(reader, intervals.len())?];
                let counter = last.counter.wrapping_sub(reader.varint()?);
                kills.push(Dot::new(last.replica, counter));
            }
            let kills = kills.into();
            delta.records.push(Record {
                dot,
                path,
                kills,
                at,
            });
        }
        Ok(())
    }

    /// Returns `None` if the event refers to a character that `texts` lack.
    fn read_text(
        &mut self,
        reader: &mut Reader<'_>,
        tag: u8,
        dot: Dot,
        texts: &Texts,
    ) -> Result<Option<LiveEvent>, DecodeError> {
        let path = self.read_path(reader, tag)?;
        let payload = if tag & REFERRING_TEXT == REFERRING_TEXT {
            let index = self.read_name(reader)?;
            let name = &self.names[index];
            let counter = name.counter.wrapping_sub(unzigzag(reader.varint()?));
            texts.resolve(&path, Dot::new(name.replica, counter), reader)?
        } else {
            Some(reader.bytes()?.to_vec())
        };
        Ok(payload.map(|payload| LiveEvent {
            dot,
            at: Micros::ZERO,
            path,
            payload: payload.into(),
        }))
    }

    fn read_path(&mut self, reader: &mut Reader<'_>, tag: u8) -> Result<Path, DecodeError> {
        let (slot, is_same) = (tag >> 4, tag & SAME_PATH != 0);
        let recent = self.paths.get(usize::from(slot));
        let path = if is_same {
            recent.cloned()
        } else {
            let recent = recent.map_or(&[][..], Path::as_bytes);
            let start = read_index(reader, recent.len() + 1)?;
            let end = read_index(reader, recent.len() - start + 1)?;
            let parts = [
                &recent[..start],
                reader.bytes()?,
                &recent[recent.len() - end..],
            ];
            Path::from_bytes(&parts.concat()).ok()
        };
        let path = path.ok_or(bad(reader))?;
        self.remember(&path, is_same.then_some(slot));
        Ok(path)
    }

    fn last_time(&self, name: usize) -> u64 {
        self.names[name].time.unwrap_or(self.time)
    }

    /// Remembers the path of an event. `slot` is where it is remembered already.
    fn remember(&mut self, path: &Path, slot: Option<u8>) {
        if let Some(slot) = slot {
            self.paths.remove(usize::from(slot));
        }
        self.paths.truncate(RECENT_PATHS - 1);
        self.paths.insert(0, path.clone());
        debug_assert!(self.paths.len() <= RECENT_PATHS);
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

fn put_kills(out: &mut Vec<u8>, delta: &Delta, record: &Record) {
    put_varint(out, record.kills.len() as u64);
    for killed in record.kills.iter() {
        let mut replicas = delta.upto.iter();
        let index = replicas.position(|(replica, _)| replica == killed.replica);
        let last = delta.upto.get(killed.replica);
        put_varint(out, index.unwrap_or(usize::MAX) as u64);
        put_varint(out, last.wrapping_sub(killed.counter));
    }
}

/// How many dots of a delta follow `dot` before its replica's next event.
fn empty_dots_after(delta: &Delta, dot: Dot) -> u64 {
    let live = delta.live.iter().map(|event| event.dot);
    let events = live.chain(delta.records.iter().map(|record| record.dot));
    let later = events.filter(|next| next.replica == dot.replica && *next > dot);
    let last = later.fold(delta.upto.get(dot.replica), |last, next| {
        last.min(next.counter - 1)
    });
    last - dot.counter
}

/// How many bytes two paths share at their start, and how many more at their end.
fn shared_ends(a: &[u8], b: &[u8]) -> (usize, usize) {
    let start = common_prefix(a, b);
    let ends = a[start..].iter().rev().zip(b[start..].iter().rev());
    (start, ends.take_while(|(a, b)| a == b).count())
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
