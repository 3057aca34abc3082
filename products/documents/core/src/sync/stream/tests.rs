//! Tests of the stream encoding on single messages.

use alloc::{format, vec};

use quorate_base::{NodeId, Random};

use super::*;

fn replica(node: u64) -> ReplicaId {
    ReplicaId::first(NodeId(node))
}

/// A delta without contents that has events of the first replica and depends on the others.
fn span(nodes: core::ops::Range<u64>, events: u64) -> Delta {
    let since: quorate_crdt::VersionVector = nodes.clone().map(|node| (replica(node), 1)).collect();
    let mut upto = since.clone();
    upto.raise(replica(nodes.start), 1 + events);
    Delta {
        since,
        upto,
        ..Delta::default()
    }
}

fn encode(stream: &mut Stream, delta: &Delta) -> Vec<u8> {
    let outgoing = Outgoing::new(delta.clone(), None, &delta.since);
    stream.encode(&outgoing, &Store::new(replica(0)))
}

fn read(stream: &mut Stream, message: &[u8]) -> Result<Option<Delta>, DecodeError> {
    let incoming = stream.decode(message, &Store::new(replica(0)))?;
    Ok(incoming.map(|incoming| incoming.delta))
}

/// Decodes the next message of a stream, given its bytes between the kind and the checksum.
fn decode(stream: &mut Stream, flags: u8, body: &[u8]) -> Result<Option<Delta>, DecodeError> {
    let mut message = [&[STREAM | flags], body].concat();
    let seed = stream.hash.filter(|_| flags & FIRST == 0);
    let hash = codec::hash_with_seed(&message, seed.unwrap_or(SEED));
    message.extend_from_slice(&hash.to_le_bytes()[..4]);
    read(stream, &message)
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
                // These are no anchors, because the delta does not depend on them. The receiver has no document.
                let removes = vec![Dot::new(replica(8), 1), Dot::new(replica(9), *counter)];
                delta.tombstones.push(Tombstone {
                    dot,
                    path: path.clone(),
                    removes: removes.into(),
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
    let (mut random, mut counters, mut time, mut bytes) = (Random::new(1), [0; 4], 0, Vec::new());
    for _ in 0..500 {
        let delta = random_delta(&mut random, &mut counters, &mut time);
        let message = encode(&mut sender, &delta);
        assert_eq!(read(&mut receiver, &message), Ok(Some(delta)));
        // A repeated message is not accepted, unless it starts the stream.
        assert_eq!(
            read(&mut receiver, &message).unwrap().is_some(),
            bytes.is_empty()
        );
        bytes.extend(message);
    }
    // Change these only for a shorter encoding that released versions can decode.
    assert_eq!(
        (bytes.len(), codec::hash(&bytes)),
        (14_413, 11_306_671_081_622_944_357)
    );
}

#[test]
fn an_update_fits_with_any_dot_and_up_to_32_replicas() {
    for (replicas, events, fits) in [
        (1, 0, false),
        (1, 1, true),
        (32, 1_000, true),
        (33, 1, false),
    ] {
        let delta = span(0..replicas, events);
        assert_eq!(Stream::fits(&delta), fits, "{replicas} {events}");
        if fits {
            let message = encode(&mut Stream::default(), &delta);
            assert_eq!(read(&mut Stream::default(), &message), Ok(Some(delta)));
        }
    }
}

#[test]
fn an_event_fits_only_if_its_tombstone_has_its_path_and_time() {
    for (name, time, fits) in [("a", 1, true), ("b", 1, false), ("a", 2, false)] {
        let (mut delta, dot) = (span(0..1, 1), Dot::new(replica(0), 2));
        let removes = Dot::new(replica(0), 1).into();
        delta.live.push(LiveEvent {
            dot,
            at: Micros(1),
            path: Path::of(["a"]),
            payload: [].into(),
        });
        delta.tombstones.push(Tombstone {
            dot,
            path: Path::of([name]),
            removes,
            at: Micros(time),
        });
        assert_eq!(Stream::fits(&delta), fits);
    }
}

#[test]
fn a_sender_restarts_the_stream_when_it_has_more_than_256_names() {
    let mut stream = Stream::default();
    let restarts =
        (0..600).filter(|&node| encode(&mut stream, &span(node..node + 1, 1))[0] & FIRST != 0);
    assert_eq!(restarts.collect::<Vec<_>>(), [0, 257, 514]);
}

#[test]
fn a_receiver_refuses_more_than_1025_names_and_then_accepts_only_a_new_stream() {
    let mut stream = Stream::default();
    for index in 0..=1_025 {
        let mut body = Vec::new();
        put_varint(&mut body, index);
        put_replica(&mut body, replica(index));
        body.extend([0, 0]);
        let outcome = decode(&mut stream, SINGLE | u8::from(index == 0), &body);
        assert_eq!(
            outcome.map(|delta| delta.is_some()).ok(),
            (index < 1_025).then_some(true)
        );
    }
    assert_eq!(decode(&mut stream, SINGLE, &[0, 0, 0]), Ok(None));
    assert!(
        decode(&mut stream, SINGLE | FIRST, &[0, 1, 0, 0, 0])
            .unwrap()
            .is_some()
    );
}

#[test]
fn a_receiver_refuses_more_than_288_events_or_32_replicas() {
    for (replicas, extra, is_valid) in [(32, 0, true), (33, 0, false), (32, 1, false)] {
        let mut body = vec![replicas];
        for index in 0..replicas {
            let events = match index {
                0 => 9 + extra,
                1..32 => 9,
                _ => 0,
            };
            body.extend([index, index, 0, 0, events]);
        }
        body.extend([LIVE, 0, 0, 1, 0].repeat(288 + usize::from(extra)));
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
        let first = [&[0, 1, 0, LIVE, 0, 1, len], path.as_bytes(), &[1, 0]].concat();
        decode(&mut stream, SINGLE | FIRST, &first).unwrap();
        let outcome = decode(&mut stream, SINGLE, &[0, LIVE, start, 4 * end, 1, 0]);
        let found = outcome
            .ok()
            .map(|delta| delta.unwrap().live[0].path.clone());
        assert_eq!(found, is_valid.then(|| path.clone()));
    }
}

#[test]
fn a_stream_skips_any_number_of_empty_dots_but_none_beyond_the_update() {
    let delta = span(0..1, 1 << 40);
    assert!(Stream::fits(&delta));
    let (mut stream, message) = (Stream::default(), encode(&mut Stream::default(), &delta));
    assert_eq!(read(&mut stream, &message), Ok(Some(delta)));
    assert!(decode(&mut stream, 0, &[1, 0, 0, 3, 0, 2]).is_ok());
    assert!(decode(&mut stream, 0, &[1, 0, 0, 3, 0, 3]).is_err());
}

#[test]
fn a_stream_refuses_long_copies_unknown_forms_and_too_many_dots() {
    let varint = |number: usize| {
        let mut bytes = Vec::new();
        put_varint(&mut bytes, number as u64);
        bytes
    };
    let copying = |len| [&[LIVE][..], &varint(len), &[2, 0, 0, 0, 1, 0, 0, 0]].concat();
    let removing = |count| {
        [
            vec![REMOVES, 0, 0, 1],
            varint(count),
            vec![0; 3],
            vec![3; count - 1],
        ]
        .concat()
    };
    for (event, is_valid) in [
        (copying(CHUNK_BYTES), true),
        (copying(CHUNK_BYTES + 1), false),
        (removing(1_024), true),
        (removing(2_000), false),
        (vec![LIVE, 0, 0, 1, 2], true),
        (vec![LIVE, 0, 0, 1, 3], false),
        // A relative dot without an earlier one.
        (vec![REMOVES, 0, 0, 1, 1, 1], false),
    ] {
        let mut stream = Stream::default();
        let first = encode(&mut Stream::default(), &span(0..1, 1));
        read(&mut stream, &first).unwrap();
        let outcome = decode(&mut stream, SINGLE, &[&[0], &event[..]].concat());
        assert_eq!(outcome.is_ok(), is_valid, "{event:?}");
    }
}
