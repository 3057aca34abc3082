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

use alloc::vec::Vec;

use super::message::STREAM;
use crate::Micros;
use crate::codec::{self, DecodeError, Reader, put_bytes, put_varint};
use crate::encoding::{put_replica, read_replica, unzigzag, zigzag};
use crate::path_order::common_prefix;
use crate::{Delta, Dot, LiveEvent, Path, Record, ReplicaId};

/// Flags of the kind: the stream starts here, and the update is the next event of one replica.
const FIRST: u8 = 1;
const SINGLE: u8 = 2;

/// Flags of an event's tag. Its high four bits select the recent path that its own is written against.
const LIVE: u8 = 1;
const REMOVES: u8 = 2;
const SAME_PATH: u8 = 4;
/// The payload starts with two zeros, which are left out.
const ZEROS: u8 = 8;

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
}

#[derive(Debug)]
struct Name {
    replica: ReplicaId,
    counter: u64,
    /// Of its last event.
    time: Option<u64>,
}

impl Stream {
    /// Whether a delta has a stream encoding.
    pub(super) fn fits(delta: &Delta) -> bool {
        // The record of a live event shares its path and its time. Only a faulty replica sends anything else.
        let agrees = |record: &Record| {
            let mut same = delta.live.iter().filter(|event| event.dot == record.dot);
            same.all(|event| event.at == record.at && event.path == record.path)
        };
        (1..=MOST_EVENTS).contains(&delta.upto.excess_over(&delta.since))
            && delta.upto.len() <= MOST_REPLICAS
            && delta.records.iter().all(agrees)
    }

    /// Encodes a delta that [`fits`](Self::fits) as a message.
    pub(super) fn encode(&mut self, delta: &Delta) -> Vec<u8> {
        debug_assert!(Self::fits(delta));
        if self.names.len() > MOST_NAMES {
            *self = Self::default();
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
            let index = name.unwrap_or(self.names.len());
            put_varint(&mut out, index as u64);
            if name.is_none() {
                put_replica(&mut out, replica);
                self.names.push(Name::new(replica));
            }
            if !is_single {
                put_varint(&mut out, zigzag(since.wrapping_sub(known)));
                put_varint(&mut out, upto - since);
            }
            self.names[index].counter = upto;
            names.push(index);
        }
        for ((replica, upto), name) in delta.upto.iter().zip(names) {
            for earlier in delta.since.get(replica)..upto {
                self.put_event(&mut out, delta, Dot::new(replica, earlier + 1), name);
            }
        }
        let hash = codec::hash_with_seed(&out, self.hash.unwrap_or(0));
        self.hash = Some(hash);
        out.extend_from_slice(&hash.to_le_bytes()[..4]);
        out
    }

    /// Decodes a message. Returns `None` and changes nothing if it does not follow the one before.
    pub(super) fn decode(&mut self, message: &[u8]) -> Result<Option<Delta>, DecodeError> {
        let Some((body @ [kind, ..], check)) = message.split_last_chunk::<4>() else {
            return Err(DecodeError::Truncated {
                offset: message.len(),
            });
        };
        let seed = if kind & FIRST == 0 {
            self.hash
        } else {
            Some(0)
        };
        let hash = seed.map(|seed| codec::hash_with_seed(body, seed));
        if hash.is_none_or(|hash| hash.to_le_bytes()[..4] != *check) {
            return Ok(None);
        }
        if kind & FIRST != 0 {
            *self = Self::default();
        }
        // After an error, only a new stream is accepted.
        self.hash = None;
        let delta = self.read_delta(Reader::new(&body[1..]), kind & SINGLE != 0)?;
        self.hash = hash;
        Ok(Some(delta))
    }

    fn put_event(&mut self, out: &mut Vec<u8>, delta: &Delta, dot: Dot, name: usize) {
        let live = delta.live.iter().find(|event| event.dot == dot);
        let record = delta.records.iter().find(|record| record.dot == dot);
        let head = live.map(|event| (&event.path, event.at));
        let Some((path, at)) = head.or(record.map(|record| (&record.path, record.at))) else {
            return out.push(0);
        };
        let bytes = path.as_bytes();
        let (mut slot, mut shared) = (0, (0, 0));
        for (index, recent) in (0..).zip(&self.paths) {
            let (start, end) = shared_ends(recent.as_bytes(), bytes);
            if start + end > shared.0 + shared.1 {
                (slot, shared) = (index, (start, end));
            }
        }
        let is_same = self.paths.get(usize::from(slot)) == Some(path);
        let rest = live.and_then(|event| event.payload.strip_prefix(&[0, 0]));
        let flags = [
            (live.is_some(), LIVE),
            (record.is_some(), REMOVES),
            (is_same, SAME_PATH),
            (rest.is_some(), ZEROS),
        ];
        out.push(flags.iter().fold(slot << 4, |tag, &(is_set, flag)| {
            tag | if is_set { flag } else { 0 }
        }));
        if !is_same {
            put_varint(out, shared.0 as u64);
            put_varint(out, shared.1 as u64);
            put_bytes(out, &bytes[shared.0..bytes.len() - shared.1]);
        }
        // The clock of JavaScript advances in milliseconds.
        let elapsed = at.0.wrapping_sub(self.last_time(name));
        if elapsed.is_multiple_of(1_000) && elapsed < 1 << 62 {
            put_varint(out, elapsed / 1_000 + 1);
        } else {
            put_varint(out, 0);
            put_varint(out, zigzag(elapsed));
        }
        self.advance(name, path, is_same.then_some(slot), at);
        if let Some(event) = live {
            put_bytes(out, rest.unwrap_or(&event.payload));
        }
        if let Some(record) = record {
            put_varint(out, record.kills.len() as u64);
            for killed in record.kills.iter() {
                let index = delta
                    .upto
                    .iter()
                    .position(|(replica, _)| replica == killed.replica);
                put_varint(out, index.unwrap_or(usize::MAX) as u64);
                put_varint(
                    out,
                    delta.upto.get(killed.replica).wrapping_sub(killed.counter),
                );
            }
        }
    }

    fn read_delta(
        &mut self,
        mut reader: Reader<'_>,
        is_single: bool,
    ) -> Result<Delta, DecodeError> {
        let mut delta = Delta::default();
        let (mut intervals, mut allowed) = (Vec::new(), MOST_EVENTS);
        let replicas = if is_single {
            1
        } else {
            read_index(&mut reader, MOST_REPLICAS + 1)?
        };
        for _ in 0..replicas {
            let index = read_index(&mut reader, self.names.len().min(2 * MOST_NAMES) + 1)?;
            if index == self.names.len() {
                self.names.push(Name::new(read_replica(&mut reader)?));
            }
            let name = &mut self.names[index];
            let (skipped, count) = if is_single {
                (0, 1)
            } else {
                (unzigzag(reader.varint()?), reader.varint()?)
            };
            // Each event can copy a long path for a few bytes. No encoder writes more of them.
            allowed = allowed.checked_sub(count).ok_or(bad(&reader))?;
            let since = name.counter.wrapping_add(skipped);
            name.counter = since.checked_add(count).ok_or(bad(&reader))?;
            delta.since.raise(name.replica, since);
            delta.upto.raise(name.replica, name.counter);
            intervals.push((index, since, Dot::new(name.replica, name.counter)));
        }
        for &(name, since, last) in &intervals {
            for earlier in since..last.counter {
                let (dot, tag) = (Dot::new(last.replica, earlier + 1), reader.byte()?);
                if tag == 0 {
                    continue;
                }
                let (path, at) = self.read_head(&mut reader, tag, name)?;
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
                        let (_, _, last) = intervals[read_index(&mut reader, intervals.len())?];
                        kills.push(Dot::new(
                            last.replica,
                            last.counter.wrapping_sub(reader.varint()?),
                        ));
                    }
                    let kills = kills.into();
                    delta.records.push(Record {
                        dot,
                        path,
                        kills,
                        at,
                    });
                }
            }
        }
        reader.finish()?;
        Ok(delta)
    }

    fn read_head(
        &mut self,
        reader: &mut Reader<'_>,
        tag: u8,
        name: usize,
    ) -> Result<(Path, Micros), DecodeError> {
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
        let elapsed = match reader.varint()?.checked_sub(1) {
            Some(millis) => millis.wrapping_mul(1_000),
            None => unzigzag(reader.varint()?),
        };
        let at = Micros(self.last_time(name).wrapping_add(elapsed));
        self.advance(name, &path, is_same.then_some(slot), at);
        Ok((path, at))
    }

    fn last_time(&self, name: usize) -> u64 {
        self.names[name].time.unwrap_or(self.time)
    }

    /// Remembers the path and the time of an event. `slot` is where the path is remembered already.
    fn advance(&mut self, name: usize, path: &Path, slot: Option<u8>, at: Micros) {
        (self.names[name].time, self.time) = (Some(at.0), at.0);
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
mod tests {
    use alloc::{format, vec};

    use super::*;
    use crate::{NodeId, Random};

    fn replica(node: u64) -> ReplicaId {
        ReplicaId::first(NodeId(node))
    }

    /// A delta without contents that has events of the first replica and depends on the others.
    fn span(nodes: core::ops::Range<u64>, events: u64) -> Delta {
        let since: crate::VersionVector = nodes.clone().map(|node| (replica(node), 1)).collect();
        let mut upto = since.clone();
        upto.raise(replica(nodes.start), 1 + events);
        Delta {
            since,
            upto,
            ..Delta::default()
        }
    }

    /// Decodes the next message of a stream, given its bytes between the kind and the checksum.
    fn decode(stream: &mut Stream, flags: u8, body: &[u8]) -> Result<Option<Delta>, DecodeError> {
        let mut message = [&[STREAM | flags], body].concat();
        let seed = stream.hash.filter(|_| flags & FIRST == 0);
        let hash = codec::hash_with_seed(&message, seed.unwrap_or(0));
        message.extend_from_slice(&hash.to_le_bytes()[..4]);
        stream.decode(&message)
    }

    fn random_delta(random: &mut Random, counters: &mut [u64; 4], time: &mut u64) -> Delta {
        let (mut delta, first) = (Delta::default(), random.below(3));
        for node in first..=first + u64::from(random.chance(300)) {
            let counter = &mut counters[usize::try_from(node).unwrap()];
            *counter += u64::from(random.chance(100));
            delta.since.raise(replica(node), *counter);
            for _ in 0..=random.below(3) / 2 {
                *counter += 1;
                *time = match random.below(8) {
                    0 => time.wrapping_sub(random.below(5_000)),
                    1 => time.wrapping_add(1_000 << 53),
                    _ => time.wrapping_add(1_000 * random.below(200)),
                };
                let (dot, at) = (Dot::new(replica(node), *counter), Micros(*time));
                let path = Path::of([
                    format!("{}", 7 * random.below(8)),
                    format!("key{}", random.below(3)),
                ]);
                if random.chance(400) {
                    let kills = vec![
                        Dot::new(replica(first), 1),
                        Dot::new(replica(node), *counter / 2),
                    ];
                    delta.records.push(Record {
                        dot,
                        path: path.clone(),
                        kills: kills.into(),
                        at,
                    });
                }
                if random.chance(700) {
                    let payload = (0..random.below(5))
                        .map(|_| u8::from(random.chance(300)))
                        .collect();
                    delta.live.push(LiveEvent {
                        dot,
                        at,
                        path,
                        payload,
                    });
                }
            }
            delta.upto.raise(replica(node), *counter);
        }
        delta
    }

    #[test]
    fn a_stream_decodes_to_its_updates_and_has_the_released_bytes() {
        let (mut sender, mut receiver) = (Stream::default(), Stream::default());
        let (mut random, mut counters, mut time, mut bytes) =
            (Random::new(1), [0; 4], 0, Vec::new());
        for _ in 0..500 {
            let delta = random_delta(&mut random, &mut counters, &mut time);
            let message = sender.encode(&delta);
            assert_eq!(receiver.decode(&message), Ok(Some(delta)));
            // A repeated message is not accepted, unless it starts the stream.
            assert_eq!(
                receiver.decode(&message).unwrap().is_some(),
                bytes.is_empty()
            );
            bytes.extend(message);
        }
        // Change these only for a shorter encoding that released versions can decode.
        assert_eq!(
            (bytes.len(), codec::hash(&bytes)),
            (13_531, 1_314_477_045_666_009_898)
        );
    }

    #[test]
    fn an_update_fits_with_up_to_16_events_and_32_replicas() {
        for (replicas, events, fits) in [
            (1, 0, false),
            (1, 1, true),
            (32, 16, true),
            (1, 17, false),
            (33, 1, false),
        ] {
            let delta = span(0..replicas, events);
            assert_eq!(Stream::fits(&delta), fits, "{replicas} {events}");
            if fits {
                let message = Stream::default().encode(&delta);
                assert_eq!(Stream::default().decode(&message), Ok(Some(delta)));
            }
        }
    }

    #[test]
    fn an_event_fits_only_if_its_tombstone_has_its_path_and_time() {
        for (name, time, fits) in [("a", 1, true), ("b", 1, false), ("a", 2, false)] {
            let (mut delta, dot) = (span(0..1, 1), Dot::new(replica(0), 2));
            let kills = Dot::new(replica(0), 1).into();
            delta.live.push(LiveEvent {
                dot,
                at: Micros(1),
                path: Path::of(["a"]),
                payload: [].into(),
            });
            delta.records.push(Record {
                dot,
                path: Path::of([name]),
                kills,
                at: Micros(time),
            });
            assert_eq!(Stream::fits(&delta), fits);
        }
    }

    #[test]
    fn a_sender_restarts_the_stream_when_it_has_more_than_256_names() {
        let mut stream = Stream::default();
        let restarts =
            (0..600).filter(|&node| stream.encode(&span(node..node + 1, 1))[0] & FIRST != 0);
        assert_eq!(restarts.collect::<Vec<_>>(), [0, 257, 514]);
    }

    #[test]
    fn a_receiver_refuses_more_than_513_names_and_then_accepts_only_a_new_stream() {
        let mut stream = Stream::default();
        for index in 0..=513 {
            let mut body = Vec::new();
            put_varint(&mut body, index);
            put_replica(&mut body, replica(index));
            body.push(0);
            let outcome = decode(&mut stream, SINGLE | u8::from(index == 0), &body);
            assert_eq!(
                outcome.map(|delta| delta.is_some()).ok(),
                (index < 513).then_some(true)
            );
        }
        assert_eq!(decode(&mut stream, SINGLE, &[0, 0]), Ok(None));
        assert!(
            decode(&mut stream, SINGLE | FIRST, &[0, 1, 0, 0])
                .unwrap()
                .is_some()
        );
    }

    #[test]
    fn a_receiver_refuses_more_than_16_events_or_32_replicas() {
        for (replicas, events, is_valid) in [(32, 16, true), (33, 16, false), (32, 17, false)] {
            let mut body = vec![replicas];
            for index in 0..replicas {
                body.extend([index, index, 0, 0, u8::from(index < events)]);
            }
            body.extend(vec![0; events.into()]);
            assert_eq!(
                decode(&mut Stream::default(), FIRST, &body).is_ok(),
                is_valid
            );
        }
    }

    #[test]
    fn a_path_cannot_share_more_bytes_than_the_recent_path_has() {
        let path = Path::of(["abc"]);
        let len = u8::try_from(path.as_bytes().len()).unwrap();
        for (start, end, is_valid) in [
            (len, 0, true),
            (2, len - 2, true),
            (len + 1, 0, false),
            (2, len - 1, false),
        ] {
            let mut stream = Stream::default();
            let first = [&[0, 1, 0, LIVE, 0, 0, len], path.as_bytes(), &[1, 0]].concat();
            decode(&mut stream, SINGLE | FIRST, &first).unwrap();
            let outcome = decode(&mut stream, SINGLE, &[0, LIVE, start, end, 0, 1, 0]);
            let found = outcome
                .ok()
                .map(|delta| delta.unwrap().live[0].path.clone());
            assert_eq!(found, is_valid.then(|| path.clone()));
        }
    }
}
