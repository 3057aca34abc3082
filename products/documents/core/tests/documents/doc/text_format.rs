//! Text events and cursors, against `products/documents/core/TEXT-FORMAT.md`: what is accepted, and what is refused.

use quorate::codec::{put_bytes, put_varint, zigzag};
use quorate::crdt::doc::{Cursor, Stick};
use quorate::crdt::sync::SyncedDoc;
use quorate::crdt::{ApplyError, Delta, Dot, ForeignEvent, LiveEvent, StoreError, VersionVector};

use super::text::text;
use super::{test, *};

const LIMIT: u64 = 1 << 59;
const AUTHOR: ReplicaId = ReplicaId::first(NodeId(1));
/// The flags of a step.
const LEFT: u64 = 2;
const WRITER: u64 = 1;

fn dot(counter: u64) -> Dot {
    Dot::new(AUTHOR, counter)
}

/// A step whose counter is so much above its parent's.
fn step(difference: u64, flags: u64) -> u64 {
    4 * zigzag(difference) + flags
}

/// The position of a first run: one step to the right by writer 7.
fn start(counter: u64) -> Vec<u64> {
    vec![1, step(counter, WRITER), 0, 7]
}

/// The length and the author of a run whose position has one counter and whose dot has another.
fn shifted(bytes: u64, position: u64, dot: u64) -> Vec<u64> {
    vec![2 * bytes + 1, 1, 0, zigzag(dot.wrapping_sub(position))]
}

fn layer(text: impl AsRef<[u8]>, integers: &[&[u64]]) -> Vec<u8> {
    let mut bytes = Vec::new();
    put_bytes(&mut bytes, text.as_ref());
    for integer in integers.concat() {
        put_varint(&mut bytes, integer);
    }
    bytes
}

/// A delta with one text event, which covers the author's dots up to a counter.
fn delta(counter: u64, payload: &[u8], upto: u64) -> Delta {
    let mut author = doc(1);
    author
        .insert_text_utf16(Micros(1), &text(), 0, "x")
        .unwrap();
    let mut delta = author.delta_since(&VersionVector::new()).unwrap();
    (delta.live[0].dot, delta.live[0].payload) = (dot(counter), payload.into());
    delta.upto.raise(AUTHOR, upto);
    delta
}

fn refusal(delta: &Delta) -> Option<ApplyError> {
    let mut reader = doc(2);
    let error = reader.apply(delta).err();
    assert!(error.is_none() || reader == doc(2));
    error
}

#[test]
fn a_well_formed_payload_is_read_and_written_back_unchanged() {
    let last = LIMIT - 1;
    let left_child = [2, step(1, WRITER), 0, 7, step(1, LEFT), 2];
    let cases = [
        ("a", 1, layer("a", &[&start(1), &[2]])),
        ("a", 1, layer("a", &[&[1, step(1, WRITER), 0, last, 2]])),
        ("a", last, layer("a", &[&start(last), &[2]])),
        ("a", 1, layer("a", &[&start(last), &shifted(1, last, 1)])),
        (
            "ab",
            1,
            layer("ab", &[&start(last - 1), &shifted(2, last - 1, 1)]),
        ),
        (
            "ab",
            last - 1,
            layer("ab", &[&start(1), &shifted(2, 1, last - 1)]),
        ),
        (
            "ab",
            1,
            layer("ab", &[&[1, step(2, LEFT + WRITER), 0, 7, 4]]),
        ),
        // After the first character: a sibling, a child, a left child of a child, and the parent.
        ("ab", 1, layer("ab", &[&start(1), &[2, 0, 2, 2]])),
        (
            "ab",
            1,
            layer("ab", &[&start(1), &[2, 1, 0, step(1, 0), 2]]),
        ),
        (
            "ab",
            1,
            layer("ab", &[&start(1), &[2, 2, 0, step(1, 0), step(1, LEFT), 2]]),
        ),
        ("ab", 1, layer("ab", &[&left_child, &[4, 0, 2]])),
        // Three steps and four, of which one names the first writer again.
        (
            "a",
            1,
            layer("a", &[&[3, 0, step(1, WRITER), 0, 7, 0, 0, 2]]),
        ),
        (
            "a",
            1,
            layer(
                "a",
                &[&[3, 1, step(1, WRITER), 0, 7, WRITER, 1, 8, WRITER, 0, 0, 2]],
            ),
        ),
        // A second layer holds a higher dot at the same position.
        (
            "a",
            1,
            [
                layer("a", &[&start(1), &[2]]),
                layer("a", &[&start(1)[..3], &shifted(1, 1, 2)]),
            ]
            .concat(),
        ),
    ];
    for (expected, counter, payload) in cases {
        let (mut reader, delta) = (doc(2), delta(counter, &payload, last));
        assert_eq!(reader.apply(&delta).err(), None, "{payload:?}");
        let reader = reopen(&reader);
        assert_eq!(reader.read_text(&text()), expected);
        assert_eq!(reader.full_state().live, delta.live);
    }
}

/// Checks that each payload is refused with the dot and the path of its event.
fn assert_malformed(cases: &[(&str, u64, Vec<u8>)]) {
    for &(name, counter, ref payload) in cases {
        let delta = delta(counter, payload, LIMIT);
        let expected = ApplyError::Foreign(ForeignEvent {
            dot: dot(counter),
            path: delta.live[0].path.clone(),
            expected: "well-formed text",
        });
        assert_eq!(refusal(&delta), Some(expected), "{name}");
    }
}

#[test]
fn a_writer_rank_or_dot_out_of_range_is_refused() {
    let last = LIMIT - 1;
    let cases = [
        ("writer 0", 1, layer("a", &[&[1, step(1, WRITER), 0, 0, 2]])),
        (
            "high writer",
            1,
            layer("a", &[&[1, step(1, WRITER), 0, LIMIT, 2]]),
        ),
        (
            "unknown writer",
            1,
            layer("a", &[&[1, step(1, WRITER), 1, 2]]),
        ),
        ("no writer", 1, layer("a", &[&[1, step(1, 0), 2]])),
        ("no step", 1, layer("a", &[&[0, 2]])),
        ("rank 0", 1, layer("a", &[&start(0), &shifted(1, 0, 1)])),
        (
            "high rank",
            1,
            layer("a", &[&start(LIMIT), &shifted(1, LIMIT, 1)]),
        ),
        (
            "high last rank",
            1,
            layer("ab", &[&start(last), &shifted(2, last, 1)]),
        ),
        (
            "last rank 0",
            1,
            layer(
                "ab",
                &[&[1, step(1, LEFT + WRITER), 0, 7], &shifted(2, 1, 2)],
            ),
        ),
        ("dot 0", 0, layer("a", &[&start(1), &shifted(1, 1, 0)])),
        (
            "high dot",
            LIMIT,
            layer("a", &[&start(1), &shifted(1, 1, LIMIT)]),
        ),
        (
            "high last dot",
            last,
            layer("ab", &[&start(1), &shifted(2, 1, last)]),
        ),
        (
            "wrapping dots",
            u64::MAX,
            layer("ab", &[&start(1), &shifted(2, 1, u64::MAX)]),
        ),
        ("not the lowest dot", 2, layer("ab", &[&start(1), &[4]])),
    ];
    assert_malformed(&cases);
}

#[test]
fn runs_that_do_not_cover_the_text_in_order_are_refused() {
    let right_child = [2, step(1, WRITER), 0, 7, step(1, 0), 2];
    let cases = [
        ("empty layer", 1, layer("", &[])),
        ("empty run", 1, layer("a", &[&start(1), &[0, 0, 1, 2]])),
        (
            "empty run with author",
            1,
            layer("a", &[&start(1), &shifted(0, 1, 1), &[0, 1, 2]]),
        ),
        ("long run", 1, layer("a", &[&start(1), &[4]])),
        ("short run", 1, layer("ab", &[&start(1), &[2]])),
        ("invalid UTF-8", 1, layer([0xff], &[&start(1), &[2]])),
        (
            "divided character",
            1,
            layer("é", &[&start(1), &[2, 0, 2, 2]]),
        ),
        (
            "above the top",
            1,
            layer("a", &[&[5, step(1, WRITER), 0, 7, 2]]),
        ),
        (
            "same position",
            1,
            layer("ab", &[&start(1), &[2, 0, 0], &shifted(1, 1, 2)]),
        ),
        (
            "left child after parent",
            1,
            layer("ab", &[&start(1), &[2, 1, 0, step(1, LEFT), 2]]),
        ),
        (
            "left subtree after parent",
            1,
            layer("ab", &[&start(1), &[2, 2, 0, step(1, LEFT), step(1, 0), 2]]),
        ),
        (
            "parent after right child",
            1,
            layer("ab", &[&right_child, &[4, 0, 2]]),
        ),
    ];
    assert_malformed(&cases);
}

#[test]
fn a_dot_that_occurs_twice_is_refused() {
    let twice = Some(ApplyError::OutOfOrder { dot: dot(2) });
    let payload = layer("abc", &[&start(1), &[4, 0, 5], &shifted(1, 7, 2)]);
    assert_eq!(refusal(&delta(1, &payload, 9)), twice);

    let mut other = doc(1);
    other
        .insert_text_utf16(Micros(1), &place("other", Shape::Text), 0, "x")
        .unwrap();
    other
        .add(Micros(1), &place("set", Shape::Set), "x")
        .unwrap();
    let [characters, member] = <[LiveEvent; 2]>::try_from(other.full_state().live).unwrap();
    for (counter, expected) in [(2, twice), (3, None)] {
        let characters = LiveEvent {
            payload: layer("x", &[&start(counter), &[2]]).into(),
            ..characters.clone()
        };
        for mut second in [characters, member.clone()] {
            let mut delta = delta(1, &layer("ab", &[&start(1), &[4]]), 9);
            second.dot = dot(counter);
            delta.live.push(second);
            assert_eq!(refusal(&delta), expected);
        }
    }
}

#[test]
fn a_character_outside_the_interval_of_its_delta_is_refused() {
    let payload = layer("ab", &[&start(1), &[2, 0, 4, 2]]);
    let outside = Some(ApplyError::OutsideContext { dot: dot(5) });
    assert_eq!(refusal(&delta(1, &payload, 4)), outside);
    assert_eq!(refusal(&delta(1, &payload, 5)), None);
}

#[test]
fn a_cursor_is_a_side_and_exactly_one_position() {
    let mut reader = doc(2);
    reader
        .apply(&delta(1, &layer("ab", &[&start(1), &[4]]), 2))
        .unwrap();
    for (index, stick, bytes) in [
        (0, Stick::Left, &[0][..]),
        (1, Stick::Left, &[0, 1, 9, 0, 7]),
        (1, Stick::Right, &[1, 1, 17, 0, 7]),
        (2, Stick::Right, &[1]),
    ] {
        assert_eq!(
            reader.cursor_utf16(&text(), index, stick).unwrap().encode(),
            bytes
        );
        assert_eq!(
            reader.cursor_index_utf16(&text(), &Cursor::decode(bytes).unwrap()),
            index
        );
    }
    for bytes in [
        &[0, 0][..],
        &[0, 1, 9, 0],
        &[0, 1, 9, 0, 7, 0],
        &[0, 1, 1, 0, 7],
    ] {
        assert!(Cursor::decode(bytes).is_none(), "{bytes:?}");
    }
}

#[test]
fn a_replica_stops_typing_before_its_counters_reach_the_limit() {
    let mut reader = doc(2);
    let payload = layer("a", &[&start(1), &[2]]);
    reader.apply(&delta(1, &payload, LIMIT - 4)).unwrap();
    let mut synced = SyncedDoc::load(&reader.encode(), 3).unwrap();
    assert!(synced.take_over(dot(LIMIT - 4)));
    let author = synced.begin();
    let exhausted = Err(StoreError::Exhausted { replica: AUTHOR }.into());
    assert_eq!(
        author.insert_text_utf16(Micros(1), &text(), 1, "bcd"),
        exhausted
    );
    assert_eq!(
        author.insert_text_utf16(Micros(1), &text(), 1, "bc"),
        Ok(())
    );
    assert_eq!(
        author.insert_text_utf16(Micros(1), &text(), 3, "d"),
        exhausted
    );
    assert_eq!(reopen(author).read_text(&text()), "abc");
}
