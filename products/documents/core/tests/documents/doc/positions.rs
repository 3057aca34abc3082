//! The positions of list items: their bytes, their limits, and when they are spread out.

use quorate::codec::hash;
use quorate::crdt::Path;
use quorate::crdt::doc::DocError;

use super::validation::with_events;
use super::{test, *};

const NOW: Micros = Micros(1);
const VALUE: Held<'_> = Held::Json("1");
const ZERO: u8 = 128;
const HIGHEST: i64 = 1 << 60;

fn list() -> Place {
    place("list", Shape::List)
}

/// One step of a position of another replica, from its encoded numbers.
fn step(rank: &[u8], fraction: &[u8], bunch: &[u8], index: &[u8]) -> Vec<u8> {
    [rank, fraction, &[1], b"other", bunch, index].concat()
}

/// A position of `len` bytes with a one-byte rank and a one-byte index.
fn of_length(len: usize, rank: u8, index: u8) -> Vec<u8> {
    step(&[rank], &vec![9; len - 9], &[ZERO], &[index])
}

/// The encoding of a number that takes eight bytes after its length.
fn large(number: i64) -> Vec<u8> {
    let beyond = number.unsigned_abs() - 101;
    let (length, digits) = if number > 0 {
        (236, beyond)
    } else {
        (20, !beyond)
    };
    [&[length][..], &digits.to_be_bytes()].concat()
}

/// A document that has received items at these positions, or `None` if it refuses them.
fn with_items(positions: &[Vec<u8>]) -> Option<Doc> {
    let event = |position: &Vec<u8>| {
        let item = [&[0xff], &position[..]].concat();
        (Path::of([&b"list"[..], b"M", &item, b"R"]), &b"\0\x001"[..])
    };
    let mut doc = doc(2);
    let state = with_events(positions.iter().map(event).collect());
    doc.apply_full(&state).is_ok().then_some(doc)
}

#[test]
fn a_position_is_accepted_up_to_its_limits_and_only_in_its_shortest_form() {
    let zero = &[ZERO][..];
    let index = |index: &[u8]| step(zero, &[], zero, index);
    let mut cases = vec![
        (of_length(4_096, ZERO, ZERO), true),
        (of_length(4_097, ZERO, ZERO), false),
        (index(zero).repeat(2), true),
        ([index(zero), vec![ZERO]].concat(), false),
        (Vec::new(), false),
        // A fraction has digits, does not end with the digit zero, and is closed by the byte 1.
        (step(zero, &[2, 3], zero, zero), true),
        (step(zero, &[3, 2], zero, zero), false),
        (index(&[ZERO, 250, 2, 3, 1]), true),
        (index(&[ZERO, 250, 3, 2, 1]), false),
        (index(&[ZERO, 250, 3, 0]), false),
        (index(&[ZERO, 250, 1]), false),
        // A number has no leading zeros, and at most eight bytes.
        (index(&[230, 1, 0]), true),
        (index(&[230, 0, 1]), false),
        (index(&[26, 254, 255]), true),
        (index(&[26, 255, 254]), false),
        (index(&[237, 1, 0, 0, 0, 0, 0, 0, 0, 1]), false),
    ];
    for (number, is_valid) in [(HIGHEST - 1, true), (HIGHEST, false), (HIGHEST + 1, false)] {
        for number in [large(number), large(-number)] {
            cases.push((step(&number, &[], zero, zero), is_valid));
            cases.push((step(zero, &[], &number, zero), is_valid));
            cases.push((index(&number), is_valid));
        }
    }
    for (position, is_valid) in cases {
        let doc = with_items(std::slice::from_ref(&position));
        assert_eq!(doc.is_some(), is_valid, "{position:?}");
    }
}

#[test]
fn nothing_can_be_inserted_beyond_the_highest_and_the_lowest_rank() {
    for (rank, expected) in [(HIGHEST - 9, Ok(())), (HIGHEST - 1, Err(DocError::Crowded))] {
        let ends = [-rank, rank].map(|rank| step(&large(rank), &[], &[ZERO], &[ZERO]));
        let mut doc = with_items(&ends).unwrap();
        for index in [2, 0] {
            assert_eq!(doc.insert(NOW, &list(), index, VALUE).map(drop), expected);
        }
        doc.insert(NOW, &list(), 2 - usize::from(expected.is_err()), VALUE)
            .unwrap();
    }
}

#[test]
fn an_index_takes_one_byte_from_minus_100_to_100() {
    let mut doc = doc(1);
    doc.insert(NOW, &list(), 0, VALUE).unwrap();
    for _ in 0..101 {
        doc.insert(NOW, &list(), 0, VALUE).unwrap();
        doc.insert(NOW, &list(), doc.length(&list()), VALUE)
            .unwrap();
    }
    let indices = [0, 1, 101, 201, 202].map(|index| &doc.item(&list(), index).unwrap()[8..]);
    assert_eq!(indices, [&[27, 255][..], &[28], &[ZERO], &[228], &[229, 0]]);
}

#[test]
fn a_position_over_4096_bytes_spreads_out_the_neighbours_over_64_bytes() {
    // A position between two items of another replica is nine bytes longer than theirs.
    for (len, expected) in [(4_087, &[][..]), (4_088, &[2, 3, 4, 5])] {
        let positions = [
            of_length(65, 100, ZERO),
            of_length(64, 110, ZERO),
            of_length(65, 120, ZERO),
            of_length(len, ZERO, ZERO),
            of_length(len, ZERO, ZERO + 1),
            of_length(65, 140, ZERO),
            of_length(64, 150, ZERO),
            of_length(65, 160, ZERO),
        ];
        let mut doc = with_items(&positions).unwrap();
        let new = doc.insert(NOW, &list(), 4, VALUE).unwrap();
        assert!(if expected.is_empty() {
            new.len() == 4_096
        } else {
            new.len() <= 64
        });

        let live = doc.full_state().live;
        let was_moved = |index: &usize| {
            let item = [&[0xff], &positions[*index][..]].concat();
            let path = Path::of([&b"list"[..], b"M", &item, b"M", &[0xfd], b"R"]);
            live.iter()
                .any(|event| event.path == path && event.at == Micros::ZERO)
        };
        assert_eq!((0..8).filter(was_moved).collect::<Vec<_>>(), expected);
        let mut order = positions.to_vec();
        order.insert(4, new);
        assert!((0..9).all(|index| doc.item(&list(), index) == Some(&order[index][..])));
    }
}

type Choice = fn(&mut Random, usize) -> usize;

/// The total length and the hash of the paths and payloads that 400 edits of a list leave.
fn positions_after(choose: Choice, users: usize, removes: bool) -> (usize, u64) {
    let (mut docs, mut random, list) = ([doc(1), doc(2)], Random::new(3), list());
    for round in 0..400 {
        let ([own, other], now) = (&mut docs, Micros(round));
        let len = own.length(&list);
        let index = choose(&mut random, len).min(len);
        let id = own.insert(now, &list, index, VALUE).unwrap();
        match random.below(6) {
            0 | 1 if removes => drop(own.remove(now, &list, Key::Item(&id)).unwrap()),
            2 if removes => own.shift(now, &list, random.index(len + 1), index).unwrap(),
            _ => {}
        }
        if users == 2 && random.chance(700) {
            other.merge(own).unwrap();
            docs.reverse();
        }
    }
    let mut bytes = Vec::new();
    for event in docs[0].full_state().live {
        bytes.extend_from_slice(event.path.as_bytes());
        bytes.extend_from_slice(&event.payload);
    }
    (bytes.len(), hash(&bytes))
}

// Positions decide the size of every list update. Change these values only with a deliberate change to how positions
// are chosen, and check that the lengths do not grow.
#[test]
fn the_positions_of_common_editing_patterns_are_stable() {
    let choices: [Choice; 6] = [
        |_, len| len,
        |_, _| 0,
        |_, _| 1,
        |_, len| len.saturating_sub(1),
        |_, len| len / 2,
        |random, len| random.index(len + 1),
    ];
    let actual = choices.map(|choose| {
        let runs = [(1, false), (1, true), (2, false), (2, true)];
        let runs = runs.map(|(users, removes)| positions_after(choose, users, removes));
        runs.iter()
            .fold((0, 0), |sum, run| (sum.0 + run.0, sum.1 ^ run.1))
    });
    assert_eq!(
        actual,
        [
            (42_590, 0x901f_d1c3_c859_90bd),
            (42_414, 0x4dae_d054_d081_fb5b),
            (55_079, 0x1b32_e36b_45f5_59bf),
            (54_301, 0x51e0_be24_c549_5148),
            (180_257, 0x80dc_14ae_6654_6aeb),
            (53_856, 0x013b_89a6_566c_448d)
        ]
    );
}

/// The next session of a document.
fn next_session(doc: &Doc, node: u64) -> Doc {
    Doc::load(&doc.encode(), ReplicaId::first(NodeId(node))).unwrap()
}

#[test]
fn items_stay_between_their_neighbours_after_hundreds_of_sessions_at_one_spot() {
    // Each session inserts two items between those of the one before, or between them and the item that it moved.
    for (moves, longest) in [(false, 1_100), (true, 100)] {
        let mut doc = doc(1);
        let list = list();
        doc.insert(NOW, &list, 0, VALUE).unwrap();
        for day in 1..=300 {
            doc = next_session(&doc, 10 + day as u64);
            doc.insert(NOW, &list, day, VALUE).unwrap();
            doc.insert(NOW, &list, day + 1, VALUE).unwrap();
            if moves {
                doc.shift(NOW, &list, 0, day + 1).unwrap();
            }
        }
        let length = doc.item(&list, 300).unwrap().len();
        assert!(length <= longest, "{length}");
        assert!(
            doc.store().iter().all(|event| event.at == NOW),
            "items were spread out"
        );

        let [mut forwards, mut backwards] = [2, 3].map(|node| next_session(&doc, node));
        for offset in 0..5 {
            forwards
                .insert(NOW, &list, 301 + offset, Held::Json("2"))
                .unwrap();
            backwards.insert(NOW, &list, 301, Held::Json("3")).unwrap();
        }
        forwards.merge(&backwards).unwrap();
        let merged = forwards.json(&list).text.replace(['[', ','], "");
        assert!(
            ["2222233333", "3333322222"].contains(&&merged[301..311]),
            "{merged}"
        );
    }
}

#[test]
fn undo_does_not_revert_a_spreading() {
    let positions = [0, 1, 2].map(|index| of_length(4_096, ZERO, ZERO + index));
    let mut doc = with_items(&positions).unwrap();
    doc.watch(true);
    doc.insert(NOW, &list(), 2, VALUE).unwrap();
    let undo = doc.changes().1;
    doc.insert(NOW, &list(), 1, Held::Json("2")).unwrap();
    doc.undo(NOW, &undo).unwrap();
    assert_eq!(doc.json(&list()).text, "[1,2,1,1]");
}
