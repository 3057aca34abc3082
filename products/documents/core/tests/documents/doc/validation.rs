//! Which events, values and addresses a document accepts.

use std::assert_matches;

use quorate::crdt::doc::DocError;
use quorate::crdt::{AnswerError, FullState, Layout, Path};

use super::{test, *};

const ITEM: &[u8] = b"\xff\x80\x01other\x80\x80";
const ROW: &[u8] = b"\xfe\x07\x02";
const MOVED: &[u8] = b"\xfd";
const TEXT: &[u8] = b"\xfcT";
const ONE: &[u8] = b"\0\x001";
const POSITION: &[u8] = b"\0\0\x80\x01other\x80\x80";

/// A full state of replica 1 with these paths and payloads.
pub(super) fn with_events(events: Vec<(Path, &[u8])>) -> FullState {
    let (mut doc, set) = (doc(1), place("set", Shape::Set));
    for index in 0..events.len() {
        doc.add(Micros(1), &set, &index.to_string()).unwrap();
    }
    let mut state = doc.full_state();
    for (event, (path, payload)) in state.live.iter_mut().zip(events) {
        (event.path, event.payload) = (path, payload.into());
    }
    state
}

/// Parses segments that are separated by spaces. Lower-case words stand for the segments that are not text.
fn path(segments: &str) -> Path {
    Path::of(segments.split_whitespace().map(|segment| match segment {
        "item" => ITEM,
        "row" => ROW,
        "moved" => MOVED,
        "text" => TEXT,
        "bad-item" => b"\xff\x80",
        "short-row" => b"\xfe\x07",
        "long-row" => b"\xfe\x07\x02\x01",
        "bad-utf8" => b"\xc3\xc3",
        "bad-utf8-with-zero" => b"a\0\xc3",
        _ => segment.as_bytes(),
    }))
}

#[test]
fn each_path_takes_only_its_own_kind_of_payload() {
    let (sum, empty) = (&[9_u8; 8][..], &[][..]);
    let valid = [
        ("a M b R", ONE),
        ("é M a\0é R", ONE),
        ("a M item R", ONE),
        ("a M item M b R", ONE),
        ("a M item M moved R", POSITION),
        ("a M row C", sum),
        ("a M b M row C", sum),
        ("a S b", empty),
        ("a M item S b", empty),
        ("a F", empty),
        ("a M item F", empty),
    ];
    for (segments, own) in valid {
        let path = path(segments);
        assert!(Doc::may_remove(path.as_ref()), "{segments}");
        for payload in [ONE, POSITION, sum, empty, &[9; 9]] {
            assert_eq!(
                Doc::fits(path.as_ref(), payload),
                payload == own,
                "{segments}: {payload:?}"
            );
        }
        let owner = ReplicaId {
            node: NodeId(7),
            incarnation: 2,
        };
        assert_eq!(
            Doc::owner(path.as_ref()),
            (own == sum).then_some(owner),
            "{segments}"
        );
    }
    assert_eq!(Doc::owner(path("a S C").as_ref()), None);
}

#[test]
fn a_tombstone_may_cover_a_container_and_nothing_may_lie_outside_the_layout() {
    let containers =
        "|a|a M|a S|a M b|a M item|a M row|a M item M moved|a text|a text 1|a M item text";
    let foreign = "a R|\0a F|item F|row C|moved R|a X|a MM|a C|a M b C|a M row R|a M row F|a M row M|a M row S b\
        |a M row text|a M moved R|a M b M moved R|a M item M moved F|a M item M moved text|a M b R c|a F b|a S b c\
        |a S item|a S row|a S bad-utf8|a M bad-utf8 R|a M bad-utf8-with-zero R|a M bad-item R|a M short-row C\
        |a M long-row C|a text 1 2";
    for (paths, may_remove) in [(containers, true), (foreign, false)] {
        for segments in paths.split('|') {
            let path = path(segments);
            assert_eq!(Doc::may_remove(path.as_ref()), may_remove, "{segments}");
            for payload in [ONE, POSITION, &[9; 8], &[]] {
                assert!(!Doc::fits(path.as_ref(), payload), "{segments}");
            }
        }
    }
}

#[test]
fn a_register_holds_json_or_bytes_or_the_type_of_a_container() {
    let cases: [(&[u8], _); 14] = [
        (b"\0\0[false]", Some(Held::Json("[false]"))),
        (b"\x05\x07null", Some(Held::Json("null"))),
        (b"\0\0\0\xff", Some(Held::Bytes(b"\xff"))),
        (b"\0\0\x01M", Some(Held::Container(Shape::Map))),
        (b"\0\0\x01L", Some(Held::Container(Shape::List))),
        (b"\0\0\x01S", Some(Held::Container(Shape::Set))),
        (b"\0\0\x01C", Some(Held::Container(Shape::Counter))),
        (b"\0\0\x01F", Some(Held::Container(Shape::Flag))),
        (b"\0\0\x01T", Some(Held::Container(Shape::Text))),
        (b"\0\0\x01X", None),
        (b"\0\0\x01MM", None),
        (b"\0\0\x01", None),
        (b"\0\0{", None),
        (b"\0\0", None),
    ];
    for (payload, expected) in cases {
        let mut doc = doc(2);
        let merged = doc.apply_full(&with_events(vec![(path("a M b R"), payload)]));
        assert_eq!(merged.is_ok(), expected.is_some(), "{payload:?}");
        assert_eq!(doc.get(&place("a", Shape::Map), Key::Name("b")), expected);
    }
}

#[test]
fn the_offset_and_the_counter_of_version_0_1_0_decide_between_concurrent_writes() {
    for (winner, loser) in [(b"\x02\x001", b"\x01\x092"), (b"\x01\x021", b"\x01\x012")] {
        let (mut doc, key) = (doc(2), path("a M b R"));
        doc.apply_full(&with_events(vec![(key.clone(), winner), (key, loser)]))
            .unwrap();
        assert_eq!(doc.to_json().text, r#"{"a":{"b":1}}"#);
    }
}

#[test]
fn a_delta_is_refused_if_any_event_or_tombstone_is_foreign() {
    let (mut doc, map) = (doc(1), place("a", Shape::Map));
    for value in ["1", "2"] {
        doc.put(Micros(1), &map, Key::Name("b"), Held::Json(value))
            .unwrap();
    }
    let overwrite = doc.delta_since(super::doc(2).context()).unwrap();
    assert_eq!(Doc::check_delta(&overwrite), Ok(()));
    let mut delta = overwrite.clone();
    delta.tombstones[0].path = path("a R");
    assert_eq!(Doc::check_delta(&delta).unwrap_err().path, path("a R"));

    // Only its owner may leave a tombstone at a row, even beside an event of the owner at the same path.
    let (mut doc, counter) = (super::doc(1), place("a", Shape::Counter));
    (0..2).for_each(|_| doc.increment(Micros(1), &counter, 1).unwrap());
    let mut delta = doc.delta_since(super::doc(2).context()).unwrap();
    // A peer of 0.7.0 replaces the amount in its row.
    let replaced = delta.live.remove(0);
    delta.tombstones.push(quorate::crdt::Tombstone {
        dot: delta.live[0].dot,
        path: replaced.path,
        removes: replaced.dot.into(),
        at: delta.live[0].at,
    });
    assert_eq!(Doc::check_delta(&delta), Ok(()));
    delta.tombstones[0].dot.replica.incarnation += 1;
    assert_eq!(
        Doc::check_delta(&delta).unwrap_err().dot,
        delta.tombstones[0].dot
    );

    let mut doc = super::doc(1);
    doc.insert_text_utf16(Micros(1), &place("a", Shape::Text), 0, "x")
        .unwrap();
    for (segments, is_valid) in [("a M b text", true), ("a S b text", false)] {
        let mut state = doc.full_state();
        state.live[0].path = path(segments);
        assert_eq!(Doc::check_full(&state).is_ok(), is_valid, "{segments}");
    }
}

#[test]
fn a_path_has_at_most_32_levels_and_a_container_at_most_31() {
    for (levels, is_valid) in [(32, true), (33, false)] {
        let path = path(&format!("{} a R", "a M ".repeat(levels - 1)));
        assert_eq!(Doc::fits(path.as_ref(), ONE), is_valid);
    }
    let nested = |place: &Place| place.within(Key::Name("a"), Shape::Map);
    let places = std::iter::successors(Some(place("a", Shape::Map)), nested);
    assert_eq!(places.take(40).count(), 31);
}

#[test]
fn a_value_nests_at_most_256_levels_deep() {
    for (levels, expected) in [(256, Ok(())), (257, Err(DocError::NotJson))] {
        for (open, close) in [("[", "]"), (r#"{"a":"#, "}")] {
            let value = format!("{}1{}", open.repeat(levels), close.repeat(levels));
            let map = place("a", Shape::Map);
            assert_eq!(
                doc(1).put(Micros(1), &map, Key::Name("b"), Held::Json(&value)),
                expected
            );
        }
    }
}

#[test]
fn a_write_is_accepted_until_the_year_4253() {
    const LATEST: u64 = 1 << 56;
    let cases: [(_, &[u8], _, _); 6] = [
        ("a M b R", ONE, LATEST, true),
        ("a M b R", ONE, LATEST + 1, false),
        ("a M b R", b"\x01\x001", LATEST - 1, true),
        ("a M b R", b"\x01\x001", LATEST, false),
        // The time of anything else decides nothing.
        ("a S R", b"", LATEST + 1, true),
        ("a M b F", b"", LATEST + 1, true),
    ];
    for (segments, payload, time, is_valid) in cases {
        let mut state = with_events(vec![(path(segments), payload)]);
        state.live[0].at = Micros(time);
        assert_eq!(
            doc(2).apply_full(&state).is_ok(),
            is_valid,
            "{segments} at {time}"
        );
        let reconciled = doc(2).reconcile(Micros(1), ReplicaId::first(NodeId(3)), &state);
        assert_eq!(reconciled.is_ok(), is_valid, "{segments} at {time}");
    }
}

#[test]
fn an_address_is_parsed_only_as_a_container_of_its_type() {
    use Shape::{Counter, Flag, List, Map, Set, Text};
    let cases: [(_, &[Shape]); 12] = [
        ("a M", &[Map, List, Counter]),
        ("a M item M", &[Map, List, Counter]),
        ("a S", &[Set]),
        ("a F", &[Flag]),
        ("a M b text", &[Text]),
        ("", &[]),
        ("M", &[]),
        ("a M M", &[]),
        ("a S F", &[]),
        ("a S M", &[]),
        ("a M b R", &[]),
        ("a X", &[]),
    ];
    for (segments, shapes) in cases {
        let path = path(segments);
        for shape in [Map, List, Counter, Set, Flag, Text] {
            let parsed = Place::from_bytes(path.as_bytes(), shape);
            assert_eq!(
                parsed
                    .as_ref()
                    .map(|place| (place.as_bytes(), place.shape())),
                shapes.contains(&shape).then_some((path.as_bytes(), shape)),
                "{segments} as a {shape}"
            );
        }
    }
}

#[test]
fn a_sync_response_that_gives_a_known_dot_to_another_kind_of_event_is_refused() {
    let [mut setter, mut typist] = [1, 1].map(doc);
    setter
        .add(Micros(1), &place("set", Shape::Set), "a")
        .unwrap();
    typist
        .insert_text_utf16(Micros(1), &place("text", Shape::Text), 0, "a")
        .unwrap();
    for (known, other) in [(&setter, &typist), (&typist, &setter)] {
        let [mut receiver, mut sender] = [2, 3].map(doc);
        receiver.merge(known).unwrap();
        sender.merge(other).unwrap();
        let answer = sender.answer(&doc(4).greeting()).unwrap();
        let refused = receiver.accept(&answer);
        assert_matches!(refused, Err(AnswerError::Clash { .. }));
        assert_eq!(receiver.to_json(), known.to_json());
    }
}
