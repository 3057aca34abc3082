//! Text: examples of editing, merging, undo, growth and refusals.

use quorate::crdt::doc::{Cursor, DocError, Stick, TextOp};
use quorate::crdt::sync::{Event, HistoryOptions, Origin, SyncedDoc};
use quorate::crdt::{Delta, Store, VersionVector};
use quorate_testing::scaled;

use super::peers::{Steps, at, events, sync, updates};
use super::{test, *};

pub(super) fn text() -> Place {
    place("text", Shape::Text)
}

pub(super) fn read(doc: &SyncedDoc) -> String {
    doc.doc().read_text(&text())
}

/// Two replicas of a text that the first has typed.
fn pair(seed: u64, string: &str) -> (SyncedDoc, SyncedDoc) {
    let (mut left, mut right) = (SyncedDoc::new(2 * seed), SyncedDoc::new(2 * seed + 1));
    left.splice(0, 0, string);
    sync(&mut left, &mut right);
    (left, right)
}

#[test]
fn a_bad_index_is_refused_and_changes_nothing() {
    let (mut doc, text, now) = (doc(1), text(), Micros(1));
    doc.insert_text_utf16(now, &text, 0, "a😀é").unwrap();
    let before = doc.clone();
    assert_eq!(doc.text_len_utf16(&text), 4);
    let inside = Err(DocError::InsidePair { index: 2 });
    assert_eq!(doc.insert_text_utf16(now, &text, 2, "x"), inside);
    assert_eq!(doc.delete_text_utf16(now, &text, 0, 2), inside);
    assert_eq!(doc.delete_text_utf16(now, &text, 2, 1), inside);
    assert_eq!(
        doc.delete_text_utf16(now, &text, 3, 2),
        Err(DocError::OutOfText { index: 5, len: 4 })
    );
    let nested = within(&place("map", Shape::Map), "note", Shape::Text);
    assert_eq!(
        doc.insert_text_utf16(now, &nested, 1, "x"),
        Err(DocError::OutOfText { index: 1, len: 0 })
    );
    assert_eq!(doc, before);
}

#[test]
fn a_replacement_stays_before_what_another_writer_appends() {
    for seed in 0..scaled(20) {
        let (mut left, mut right) = pair(seed, "Good.");
        left.splice(2, 0, "o");
        sync(&mut left, &mut right);
        left.splice(0, 0, "-");
        if seed % 2 == 0 {
            sync(&mut left, &mut right);
            std::mem::swap(&mut left, &mut right);
        }
        left.splice(6, 1, "");
        left.splice(6, 0, ", yes!");
        right.splice(read(&right).len(), 0, " Next");
        sync(&mut left, &mut right);
        assert_eq!(read(&left), "-Goood, yes! Next", "seed {seed}");
    }
}

#[test]
fn an_earlier_deletion_does_not_divide_a_passage() {
    let (mut left, mut right) = pair(1, ".");
    right.splice(1, 0, "x");
    sync(&mut left, &mut right);
    left.splice(1, 1, "");
    sync(&mut left, &mut right);
    left.splice(1, 0, "world");
    left.splice(1, 0, "hello ");
    right.splice(1, 0, "BOB");
    sync(&mut left, &mut right);
    assert!(read(&left).contains("hello world"), "{}", read(&left));
}

#[test]
fn a_passage_in_front_of_an_earlier_one_stays_on_one_side_of_a_deletion() {
    let (mut left, mut right) = pair(1, "x");
    right.splice(1, 0, ".");
    right.splice(0, 1, "");
    for (index, letter) in [(0, "b"), (1, "d"), (1, "c"), (0, "a")] {
        right.splice(index, 0, letter);
    }
    left.splice(1, 0, "OTHER");
    sync(&mut left, &mut right);
    assert!(read(&left).contains("abcd"), "{}", read(&left));
}

#[test]
fn a_step_is_reported_as_one_list_of_operations() {
    let (mut doc, _) = pair(1, "one 😀 three");
    doc.subscribe_text(true);
    doc.step(1, |doc, now| {
        doc.insert_text_utf16(now, &text(), 12, "!?")?;
        doc.delete_text_utf16(now, &text(), 13, 1)?;
        doc.delete_text_utf16(now, &text(), 4, 2)?;
        doc.insert_text_utf16(now, &text(), 4, "two")
    });
    let insert = |string: &str| TextOp::Insert(string.into());
    let ops = vec![
        TextOp::RetainUtf16(4),
        TextOp::DeleteUtf16(2),
        insert("two"),
        TextOp::RetainUtf16(6),
        insert("!"),
    ];
    assert_eq!(
        events(&mut doc),
        [Event::Text {
            place: text(),
            ops,
            origin: Origin::NONE
        }]
    );
}

#[test]
fn cursors_survive_deletion_pruning_and_undo() {
    let (mut left, mut right) = pair(1, "ab😀cd");
    let history = left.keep_history(HistoryOptions::default());
    let places = [
        (0, Stick::Left),
        (4, Stick::Left),
        (4, Stick::Right),
        (6, Stick::Right),
    ];
    let cursors = places.map(|(index, stick)| {
        left.doc()
            .cursor_utf16(&text(), index, stick)
            .unwrap()
            .encode()
    });
    let indices = |doc: &SyncedDoc| {
        let doc = reopen(doc.doc());
        cursors
            .each_ref()
            .map(|cursor| doc.cursor_index_utf16(&text(), &Cursor::decode(cursor).unwrap()))
    };
    for index in [6, 4, 0] {
        right.splice(index, 0, "-");
    }
    assert_eq!(indices(&right), [0, 5, 6, 9]);
    left.splice(1, 4, "");
    assert_eq!(left.prune_all(), 1);
    sync(&mut left, &mut right);
    assert_eq!((&*read(&left), indices(&left)), ("-a-d-", [0, 2, 3, 5]));
    left.undo(at(2), history, Origin::NONE).unwrap();
    assert_eq!((&*read(&left), indices(&left)), ("-ab😀-cd-", [0, 5, 6, 9]));
}

#[test]
fn text_that_two_users_restore_shows_once() {
    let (mut left, mut right) = pair(1, "abcdef");
    for (doc, index) in [(&mut left, 1), (&mut right, 2)] {
        let history = doc.keep_history(HistoryOptions::default());
        doc.splice(index, 3, "");
        doc.undo(at(2), history, Origin::NONE).unwrap();
    }
    sync(&mut left, &mut right);
    assert_eq!(read(&left), "abcdef");
    left.splice(2, 1, "");
    sync(&mut left, &mut right);
    assert_eq!(read(&right), "abdef");
}

#[test]
fn a_series_of_backspaces_leaves_one_tombstone_and_any_replica_can_follow() {
    let (mut left, mut right) = pair(1, "abcdefgh");
    let mut late = SyncedDoc::load(&right.doc().encode(), 9).unwrap();
    let updates = updates(&mut left, |doc| {
        (2..8).rev().for_each(|index| doc.splice(index, 1, ""));
    });
    for update in &updates {
        right.apply(at(1), update, Origin::REMOTE).unwrap();
    }
    late.apply(at(1), &updates[0], Origin::REMOTE).unwrap();
    assert_eq!(read(&late), "abcdefg");
    sync(&mut right, &mut late);
    assert_eq!(read(&late), "ab");
    assert_eq!(
        [&left, &right].map(|doc| doc.doc().store().journal_len()),
        [1, 1]
    );
}

#[test]
fn deleted_text_leaves_nothing_and_an_old_replica_still_merges() {
    let (mut left, mut right) = pair(1, "start end");
    right.splice(6, 0, "offline ");
    for _ in 0..2_000 {
        left.splice(6, 0, "some words ");
        left.splice(6, 11, "");
    }
    left.splice(0, 7, "");
    left.prune_all();
    assert!(
        left.doc().encode().len() < 100 && left.size() < 300,
        "{}",
        left.size()
    );
    sync(&mut left, &mut right);
    assert_eq!(read(&left), "offline nd");
}

#[test]
fn updates_stay_small_at_one_spot_and_over_many_sessions() {
    let largest = |updates: Vec<Vec<u8>>| updates.iter().map(Vec::len).max().unwrap();
    for spot in [|_| 0, |_| 1, |len| len - 1, |len| len] {
        let mut docs = <[SyncedDoc; 2]>::from(pair(1, "()"));
        for len in 2..300 {
            let [writer, reader] = &mut docs;
            let size = largest(updates(writer, |doc| doc.splice(spot(len), 0, "x")));
            assert!(size < 80, "{size} bytes at {} of {len}", spot(len));
            sync(writer, reader);
            docs.reverse();
        }
    }
    let mut diary = SyncedDoc::new(0);
    for day in 0..365 {
        diary = SyncedDoc::load(&diary.doc().encode(), day as u64).unwrap();
        assert!(
            largest(updates(&mut diary, |doc| doc.splice(day, 0, "x"))) < 200,
            "day {day}"
        );
    }
}

#[test]
fn a_very_deep_position_needs_no_stack() {
    let (mut doc, text) = (doc(1), text());
    let mut delta = {
        doc.insert_text_utf16(Micros(1), &text, 0, "x").unwrap();
        doc.delta_since(&VersionVector::new()).unwrap()
    };
    // One character under 300,000 deleted ancestors.
    let mut payload = vec![1, b'x', 3];
    quorate::codec::put_varint(&mut payload, 300_001 - 3);
    payload.extend([9, 0, 1].into_iter().chain(vec![0; 300_000]).chain([2]));
    delta.live[0].payload = payload.into();
    let mut deep = super::doc(2);
    deep.apply(&delta).unwrap();
    assert!(deep.store().size().total() > 300_000 * 32);
    deep.insert_text_utf16(Micros(1), &text, 0, "y").unwrap();
    assert_eq!(reopen(&deep).read_text(&text), "yx");
}

#[test]
fn a_reused_replica_id_is_noticed_and_loses_no_letter() {
    let (mut first, _) = pair(1, "> ");
    let last = first.hand_over().unwrap();
    let [mut left, mut right] = [(7, "cat"), (8, "bad")].map(|(seed, word)| {
        let mut doc = SyncedDoc::load(&first.doc().encode(), seed).unwrap();
        assert!(doc.take_over(last));
        doc.splice(2, 0, word);
        doc
    });
    assert!(
        left.apply(at(1), &right.full_update(), Origin::REMOTE)
            .is_err()
    );
    left.reconcile(at(1), &right.full_update(), Origin::REMOTE)
        .unwrap();
    sync(&mut left, &mut right);
    assert!(
        ["> catbad", "> badcat"].contains(&&*read(&left)),
        "{}",
        read(&left)
    );
}

#[test]
fn only_frames_with_text_have_a_new_version_and_a_bare_store_refuses_them() {
    let versions = |doc: &Doc| {
        let delta = doc.delta_since(&VersionVector::new()).unwrap();
        [
            doc.encode(),
            doc.store().encode_state(),
            delta.encode(),
            doc.full_state().encode(),
        ]
        .map(|frame| frame[3])
    };
    let mut doc = doc(1);
    doc.add(Micros(1), &place("set", Shape::Set), "a").unwrap();
    assert_eq!(versions(&doc), [3, 2, 2, 2]);
    doc.insert_text_utf16(Micros(1), &text(), 0, "abc").unwrap();
    assert_eq!(versions(&doc), [67, 66, 66, 66]);

    let mut store = Store::new(ReplicaId::first(NodeId(2)));
    assert!(Store::decode(&doc.encode()).is_err() && store.merge(doc.store()).is_err());
    assert!(store.apply_full(&doc.full_state()).is_err() && store.context().is_empty());
}

#[test]
fn a_damaged_payload_is_refused_or_leaves_a_sound_document() {
    let (mut left, mut right) = pair(1, "héllo 😀 world");
    let (base, history) = (
        right.doc().clone(),
        left.keep_history(HistoryOptions::default()),
    );
    left.splice(1, 3, "");
    left.undo(at(1), history, Origin::NONE).unwrap();
    left.set(1, "key", "1");
    for index in [0, 0, 4, 5, 5] {
        left.splice(index, 0, "xy");
    }
    sync(&mut left, &mut right);
    let (delta, mut random) = (
        left.doc().delta_since(base.context()).unwrap(),
        Random::new(1),
    );
    let mut accepted = 0;
    for _ in 0..5_000 {
        let (mut doc, mut delta): (Doc, Delta) = (base.clone(), delta.clone());
        let payload = &mut delta.live[0].payload;
        for _ in 0..=random.below(2) {
            payload[random.index(payload.len())] ^= 1 << random.below(8);
        }
        if doc.apply(&delta).is_err() {
            assert_eq!(doc, base);
            continue;
        }
        accepted += 1;
        doc.insert_text_utf16(Micros(1), &text(), 0, "more")
            .unwrap();
        assert_eq!(reopen(&doc), doc);
        doc.clear(Micros(1), &text()).unwrap();
        assert_eq!(reopen(&doc).read_text(&text()), "");
    }
    assert!((100..4_000).contains(&accepted), "{accepted}");
}
