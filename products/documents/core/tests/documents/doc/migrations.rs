//! The events and IDs that earlier releases have stored, and that peers of 0.7.0 send.

use quorate::codec::{hash, put_varint};
use quorate::crdt::doc::Undo;
use quorate::crdt::sync::shared::{Cursor, Reply, Row, SharedLog};
use quorate::crdt::sync::{Origin, StoreLayout, SyncedDoc, records};
use quorate::crdt::{Delta, Dot, Path, Tombstone, VersionVector};

use super::peers::Steps;
use super::{test, *};

const NOW: Micros = Micros(1);
/// The labels of a correction, a supplement and an adjustment, each with the time of its tombstone.
const COUNTER_REPAIRS: [(Micros, Micros); 3] = [
    (Micros(0x26 << 56), Micros(0xAAAA_AAAA_AAAB)),
    (Micros(0x21 << 56), Micros(0xAAAA_AAAA_AAAB)),
    (Micros(0x21ff_ffff_ffff_0000), Micros(0xAAAA_AAAA_AAAA)),
];

fn map() -> Place {
    place("map", Shape::Map)
}

fn votes() -> Place {
    place("votes", Shape::Counter)
}

/// The delta of a new replica that writes a container to the key `a`, with the time zero and this counter in its stamp.
fn container_at_time_zero(node: u64, shape: Shape, stamp: u64) -> Delta {
    let mut author = doc(node);
    author
        .put(NOW, &map(), Key::Name("a"), Held::Container(shape))
        .unwrap();
    let mut delta = author.delta_since(&VersionVector::new()).unwrap();
    let mut payload = vec![0];
    put_varint(&mut payload, stamp);
    payload.extend_from_slice(&delta.live[0].payload[2..]);
    (delta.live[0].at, delta.live[0].payload) = (Micros::ZERO, payload.into());
    delta
}

fn stand_in(node: u64, shape: Shape) -> Delta {
    let author = [node, 0].map(u64::to_le_bytes);
    container_at_time_zero(node, shape, hash(author.as_flattened()) >> 37 | 1 << 27)
}

/// The delta of a new replica that has one event with this label in a counter.
fn counter_repair(node: u64, counter: &Place, label: Micros) -> Delta {
    let mut author = doc(node);
    author.increment(NOW, counter, 1_000).unwrap();
    let mut delta = author.delta_since(&VersionVector::new()).unwrap();
    delta.live.drain(..delta.live.len() - 1);
    delta.live[0].at = label;
    delta
}

/// Two replicas whose users edit the key `a` and a counter, undo and sync. Returns what they show after each step.
fn history(seed: u64, has_repairs: bool) -> Vec<String> {
    let (mut random, mut docs) = (Random::new(seed), [1, 2].map(doc));
    let mut undos: [Vec<Undo>; 2] = Default::default();
    for doc in &mut docs {
        doc.watch(true);
    }
    let mut shown = Vec::new();
    for step in 1..80 {
        let (user, now) = (random.index(2), Micros(step));
        let [own, other] = docs.get_disjoint_mut([user, 1 - user]).unwrap();
        let shape = [Shape::Map, Shape::Counter][random.index(2)];
        let counter = [votes(), within(&map(), "a", Shape::Counter)][random.index(2)].clone();
        let repair = match random.index(6) {
            kind @ 0..3 => counter_repair(100 + step, &counter, COUNTER_REPAIRS[kind].0),
            _ => stand_in(100 + step, shape),
        };
        if random.chance(300) && has_repairs {
            own.apply(&repair).unwrap();
        }
        let (inner, choice) = (within(&map(), "a", Shape::Map), random.below(10));
        // An edit is refused if another type of container is in the way.
        let outcome = match choice {
            0 | 1 => own.put(now, &inner, Key::Name(&user.to_string()), Held::Json("1")),
            2 | 3 => own.increment(now, &counter, 1),
            4 => own.clear(now, &counter),
            5 => own.remove(now, &map(), Key::Name("a")).map(drop),
            6 | 7 => undos[user]
                .pop()
                .map_or(Ok(()), |undo| own.undo(now, &undo)),
            _ => {
                own.merge(other).unwrap();
                Ok(())
            }
        };
        let undo = own.changes().1;
        if choice < 6 && !undo.is_empty() {
            undos[user].push(undo);
        }
        own.check_invariants();
        let contents = [map(), votes()].map(|top| own.json(&top).text);
        shown.push(format!(
            "step {step}, choice {choice}: {outcome:?} {contents:?}"
        ));
    }
    shown
}

#[test]
fn outdated_repairs_change_nothing_that_a_document_shows() {
    quorate_testing::sweep(4_000, |seed| {
        for (with, without) in history(seed, true).iter().zip(&history(seed, false)) {
            assert_eq!(with, without, "seed {seed}");
        }
    });
}

#[test]
fn a_stand_in_does_not_keep_a_hidden_edit_from_a_sweep() {
    let ([mut replacer, mut editor], inner) = ([1, 2].map(doc), within(&map(), "a", Shape::Map));
    let write = |doc: &mut Doc, place: &Place, key, json| {
        doc.put(NOW, place, Key::Name(key), Held::Json(json))
            .unwrap();
    };
    write(&mut replacer, &inner, "draft", "1");
    editor.merge(&replacer).unwrap();
    write(&mut editor, &inner, "note", r#""secret""#);
    write(&mut replacer, &map(), "a", "2");
    editor.merge(&replacer).unwrap();
    editor.apply(&stand_in(3, Shape::Map)).unwrap();

    let has_secret = |bytes: Vec<u8>| bytes.windows(6).any(|part| part == b"secret");
    assert_eq!(editor.json(&map()).text, r#"{"a":2}"#);
    assert!(has_secret(editor.store().encode()));
    editor.sweep(NOW).unwrap();
    assert!(!has_secret(editor.encode()));
}

#[test]
fn the_tombstone_of_a_repair_removes_a_repair_but_no_sum_with_the_same_dot() {
    for (label, at) in COUNTER_REPAIRS {
        let [mut repairer, mut adder] = [9, 1].map(doc);
        repairer.apply(&counter_repair(1, &votes(), label)).unwrap();
        adder.increment(NOW, &votes(), 5).unwrap();
        let [removed, dot] = [1, 2].map(|node| Dot::new(ReplicaId::first(NodeId(node)), 1));
        let mut removal = Delta::default();
        removal.since.raise(removed.replica, 1);
        removal.upto = [(removed.replica, 1), (dot.replica, 1)]
            .into_iter()
            .collect();
        removal.tombstones.push(Tombstone {
            dot,
            path: Path::from_bytes(votes().as_bytes()).unwrap(),
            removes: removed.into(),
            at,
        });
        for (doc, is_sum) in [(repairer, false), (adder, true)] {
            let mut synced = SyncedDoc::with_fresh_id(doc, 1);
            let outcome = synced.apply(NOW, &removal.encode(), Origin::NONE);
            let expected = if is_sum { Err(true) } else { Ok(true) };
            assert_eq!(outcome.map_err(|error| error.is_reused_id()), expected);
            assert_eq!(synced.doc().store().get(removed).is_some(), is_sum);
        }
    }
}

/// A document in which a release up to 0.2.0 has brought an undone map back as a counter, which hides an edit.
fn revived_as_counter() -> Doc {
    let ([mut undoer, mut editor], inner) = ([1, 2].map(doc), within(&map(), "a", Shape::Map));
    undoer.watch(true);
    undoer
        .put(NOW, &inner, Key::Name("draft"), Held::Json("1"))
        .unwrap();
    let (_, undo) = undoer.changes();
    editor.merge(&undoer).unwrap();
    undoer.undo(NOW, &undo).unwrap();
    editor
        .put(NOW, &inner, Key::Name("kept"), Held::Json("2"))
        .unwrap();
    editor.merge(&undoer).unwrap();
    editor
        .apply(&container_at_time_zero(3, Shape::Counter, 0))
        .unwrap();
    assert_eq!(editor.to_json().text, r#"{"map":{"a":0}}"#);
    editor
}

#[test]
fn every_way_of_loading_corrects_a_container_that_was_revived_as_a_counter() {
    let stored = revived_as_counter();
    let (image, update) = (stored.store().encode(), stored.full_state().encode());
    let [mut applied, mut from_records, mut from_rows] = [1, 2, 3].map(SyncedDoc::new);
    applied.apply(NOW, &update, Origin::NONE).unwrap();

    let store = from_records.attach_store(StoreLayout::Records);
    from_records
        .load_records(NOW, store, &[&update], Origin::NONE)
        .unwrap();
    assert!(from_records.has_write(store), "the correction is stored");

    let mut log = SharedLog::attach(&mut from_rows);
    log.next_request(&mut from_rows).unwrap();
    let row = Row {
        cursor: Cursor {
            number: 1,
            stamp: 1,
        },
        bytes: update.clone(),
    };
    log.finish(&mut from_rows, NOW, Reply::Whole(vec![row]), Origin::NONE)
        .unwrap();

    let synced = SyncedDoc::load(&image, 4).unwrap();
    let bare = Doc::load(&image, ReplicaId::first(NodeId(5))).unwrap();
    let loaded = [&applied, &from_records, &from_rows, &synced].map(SyncedDoc::doc);
    for (way, doc) in loaded.into_iter().chain([&bare]).enumerate() {
        assert_eq!(doc.to_json().text, r#"{"map":{"a":{"kept":2}}}"#, "{way}");
    }

    let compacted = records::compact(&[&update]).unwrap();
    let compacted = Update::decode(&compacted[0]).unwrap();
    assert_eq!(compacted.context(), stored.context());
}

#[test]
fn an_id_is_handed_over_as_its_last_dot_and_taken_over_from_an_alias_too() {
    let mut first = SyncedDoc::new(1);
    (1..4).for_each(|time| first.vote(time, 1));
    let drawn = first.doc().store().replica();
    assert_eq!(first.hand_over(), Some(Dot::new(drawn, 3)));

    // Only an incarnation of up to 28 bits has an alias.
    let mut replica = drawn;
    replica.incarnation = (1 << 28) - 1;
    let mut first = SyncedDoc::with_doc(Doc::new(replica), 1);
    (1..4).for_each(|time| first.vote(time, 1));
    let mut alias = replica;
    alias.incarnation += (1 << 52) + (3 << 28);
    let mut next = SyncedDoc::load(&first.encode(), 2).unwrap();
    assert!(next.take_over(Dot {
        replica: alias,
        counter: 0
    }));
    assert_eq!(next.doc().store().replica(), replica);
}
