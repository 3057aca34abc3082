//! The end of a run: marked data is written, deleted in every way, erased, and searched for.
//!
//! The oracle's ledger takes no part. The only judge is the search, which must find the mark before the erasure.

use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, DocError, Held, Key, Place, Shape};
use quorate::crdt::sync::{HistoryOptions, Origin, StoreLayout, SyncedDoc};
use quorate::{Micros, Random};
use quorate_testing::op;

use super::marks::model::{Model, attribute};
use super::oracle::{Property, Verdict};
use super::peers::{Steps, Wire, at, sync};
use super::users::{top, within};

const MARK: &str = "~secret~";
const VALUE: Held<'static> = Held::Json("\"~secret~\"");
const SHAPES: [Shape; 6] = [
    Shape::Map,
    Shape::List,
    Shape::Text,
    Shape::Set,
    Shape::Counter,
    Shape::Flag,
];

/// Returns an update that writes marked keys, values, text and attributes, and one after which none of them shows.
pub(super) fn marked_updates(random: &mut Random) -> [Vec<u8>; 2] {
    let [mut ada, mut bob] = [(); 2].map(|()| SyncedDoc::new(random.next_u64()));
    let (map, list) = (top("marked", Shape::Map), top(MARK, Shape::List));
    let keys = [MARK, "replaced", "reshaped", "~secret~ undone"];
    let [deleted, replaced, reshaped, undone] =
        keys.map(|key| within(&map, Key::Name(key), SHAPES[random.index(SHAPES.len())]));
    let cleared = top("cleared", SHAPES[random.index(4)]);
    for place in [&deleted, &replaced, &reshaped, &cleared, &list, &list] {
        ada.step(1, |doc, now| fill(doc, now, place));
    }
    let formatted = top("formatted", Shape::Text);
    ada.step(1, |doc, now| {
        doc.insert_text_utf16(now, &formatted, 0, "ab")?;
        doc.format_text_utf16(now, &formatted, 0, 2, &attribute(MARK, "true"))
    });
    sync(&mut ada, &mut bob);
    let written = ada.full_update();

    // Neither of these edits can collect the attribute.
    ada.step(2, |doc, now| doc.delete_text_utf16(now, &formatted, 0, 1));
    bob.step(2, |doc, now| {
        doc.format_text_utf16(now, &formatted, 1, 1, &attribute(MARK, "null"))
    });
    for place in [&deleted, &replaced, &reshaped] {
        bob.step(2, |doc, now| fill(doc, now, place));
    }
    bob.step(2, |doc, now| doc.shift(now, &list, 0, 1));
    let other = if reshaped.shape() == Shape::Map {
        Shape::List
    } else {
        Shape::Map
    };
    ada.step(3, |doc, now| {
        doc.remove(now, &map, Key::Name(MARK))?;
        doc.put(now, &map, Key::Name("replaced"), Held::Json("null"))?;
        doc.put(now, &map, Key::Name("reshaped"), Held::Container(other))?;
        doc.clear(now, &cleared)?;
        doc.clear(now, &list)
    });
    let history = ada.keep_history(HistoryOptions::default());
    ada.step(4, |doc, now| fill(doc, now, &undone));
    ada.undo(at(5), history, Origin::NONE).expect("its own ID");
    sync(&mut ada, &mut bob);
    // The deletions may arrive without their tombstones.
    if random.chance(300) {
        ada.step(6, Doc::sweep);
        ada.prune_all();
    }
    [written, ada.full_update()]
}

fn fill(doc: &mut Doc, now: Micros, place: &Place) -> Result<(), DocError> {
    match place.shape() {
        Shape::Map => doc.put(now, place, Key::Name(MARK), VALUE),
        Shape::List => doc.insert(now, place, 0, VALUE).map(drop),
        Shape::Text => {
            doc.insert_text_utf16(now, place, 0, MARK)?;
            doc.format_text_utf16(now, place, 0, MARK.len(), &attribute(MARK, "true"))
        }
        Shape::Set => doc.add(now, place, MARK),
        Shape::Counter => doc.increment(now, place, 1),
        _ => doc.raise(now, place, true),
    }
}

/// Erases as the server guide says, which must not change the contents of any container.
pub(super) fn erase(synced: &mut SyncedDoc, now: Micros) -> Verdict {
    let contents = |doc: &Doc, place: &Place| {
        let formatting = (place.shape() == Shape::Text).then(|| Model::of(doc, place));
        (doc.json(place), formatting)
    };
    let doc = synced.doc();
    let before: Vec<_> = doc
        .places()
        .map(|(_, place)| (contents(doc, &place), place))
        .collect();
    synced
        .transact(now, Origin::NONE, |doc| doc.sweep(now))
        .expect("its own ID");
    op!(synced, prune_all());
    synced.check_invariants();
    let changed = before
        .iter()
        .find(|(shown, place)| contents(synced.doc(), place) != *shown);
    Property::Erasure.require(changed.is_none(), || {
        format!("erasing has changed {changed:?}")
    })
}

/// Checks whether stored updates have the mark. They may be compressed, so each is also decoded: by itself, and after
/// the earlier ones.
pub(super) fn check_stored(updates: &[&[u8]], is_expected: bool) -> Verdict {
    let shows = |updates: &[&[u8]]| {
        let mut doc = SyncedDoc::new(0);
        let store = doc.attach_store(StoreLayout::Records);
        doc.load_records(Micros::ZERO, store, updates, Origin::NONE)
            .expect("readable");
        holds_mark(doc.doc())
    };
    let is_found = (0..updates.len()).rev().any(|last| {
        has_mark(updates[last])
            || shows(&updates[..=last])
            || last > 0 && shows(&updates[last..=last])
    });
    Property::Erasure.require(is_found == is_expected, || {
        format!("the store has the mark: {is_found}")
    })
}

/// Checks that a new client gets the document, and nothing marked.
pub(super) fn check_new_client(server: &mut SyncedDoc) -> Verdict {
    let mut client = SyncedDoc::new(0);
    let messages = Wire::to_server(&mut client, server)
        .run(&mut client, server)
        .expect("valid messages");
    let is_synced = client.doc().context().covers(server.doc().context());
    Property::Liveness.require(is_synced, || "a new client is not served".into())?;
    let is_found = has_mark(&messages.concat()) || holds_mark(client.doc());
    Property::Erasure.require(!is_found, || "a new client is sent the mark".into())
}

fn holds_mark(doc: &Doc) -> bool {
    let state = doc.store().full_state();
    state
        .live
        .iter()
        .any(|event| has_mark(event.path.as_bytes()) || has_mark(&event.payload))
        || state
            .tombstones
            .iter()
            .any(|record| has_mark(record.path.as_bytes()))
}

fn has_mark(bytes: &[u8]) -> bool {
    String::from_utf8_lossy(bytes).contains(MARK)
}
