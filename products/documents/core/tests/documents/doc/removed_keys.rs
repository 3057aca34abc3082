//! A copy that is made after a removal does not contain the removed key.

use std::collections::BTreeSet;

use quorate::crdt::sync::{Origin, StoreLayout, SyncedDoc};

use super::messages::{copy, fill};
use super::peers::{Steps, Wire, at, shown};
use super::readers::{WAYS, visit};
use super::{test, *};

/// The ways to use a key: each leaves other tombstones.
const USES: usize = 6;

/// A key, and the way in which it is used.
type Use = (String, usize);

fn add(doc: &mut SyncedDoc, (key, way): &Use) {
    let (map, text) = (place("map", Shape::Map), place(key, Shape::Text));
    let nested = within(&map, key, Shape::Text);
    match way {
        0 => doc.set(1, key, "1"),
        1 => doc.step(1, |doc, now| doc.add(now, &place("set", Shape::Set), key)),
        // The overwrites leave the key in tombstones, which the deletion itself does not.
        2 => (0..2).for_each(|_| doc.set_in(1, "inner", key, "1")),
        3 => (0..2).for_each(|_| doc.set_in(1, key, "role", "1")),
        _ => doc.step(1, |doc, now| {
            let text = if *way == 4 { &nested } else { &text };
            doc.insert_text_utf16(now, text, 0, "ab")?;
            doc.delete_text_utf16(now, text, 0, 1)
        }),
    }
}

fn remove(doc: &mut SyncedDoc, (key, way): &Use) {
    match way {
        1 => doc.step(2, |doc, now| {
            doc.discard(now, &place("set", Shape::Set), key)
        }),
        2 => doc.delete(2, "inner"),
        5 => doc.step(2, |doc, now| doc.clear(now, &place(key, Shape::Text))),
        _ => doc.delete(2, key),
    }
}

fn contains(bytes: &[u8], key: &str) -> bool {
    String::from_utf8_lossy(bytes).contains(key)
}

/// Encoded paths share their prefixes, so the search is in the decoded ones.
fn holds(doc: &Doc, key: &str) -> bool {
    let state = doc.store().full_state();
    let live = state.live.iter().map(|it| &it.path);
    let mut paths = live.chain(state.tombstones.iter().map(|it| &it.path));
    paths.any(|path| contains(path.as_bytes(), key))
}

#[test]
fn a_reader_holds_only_keys_that_it_was_shown() {
    quorate_testing::sweep(400, |seed| {
        let mut random = Random::new(seed);
        let mut writer = SyncedDoc::new(0);
        // A large document is sent as a partial state.
        fill(&mut writer, "photo", [1, 2_000][random.index(2)]);
        let mut readers = [1, 2, 3].map(|seed| (SyncedDoc::new(seed), BTreeSet::new()));
        let (mut keys, mut present) = (Vec::new(), Vec::new());
        for step in 0..40 {
            match random.index(3) {
                0 => {
                    let key = (format!("<{step}>"), random.index(USES));
                    add(&mut writer, &key);
                    keys.push(key.0.clone());
                    present.push(key);
                }
                1 if !present.is_empty() => {
                    remove(
                        &mut writer,
                        &present.swap_remove(random.index(present.len())),
                    );
                }
                _ => {
                    let (reader, seen) = &mut readers[random.index(3)];
                    visit(reader, &mut writer, random.index(WAYS));
                    assert_eq!(shown(reader), shown(&writer));
                    let json = shown(reader).to_string();
                    seen.extend(keys.iter().filter(|&key| json.contains(key)).cloned());
                    for key in keys.iter().filter(|&key| !seen.contains(key)) {
                        assert!(!holds(reader.doc(), key), "{key} at step {step}");
                    }
                }
            }
        }
    });
}

#[test]
fn no_way_of_sending_names_a_removed_key_to_a_new_reader() {
    for (usage, way) in (0..USES).flat_map(|usage| (0..WAYS).map(move |way| (usage, way))) {
        let ([mut doc, mut reader], key) = ([1, 2].map(SyncedDoc::new), ("secret".into(), usage));
        add(&mut doc, &key);
        remove(&mut doc, &key);
        visit(&mut reader, &mut doc, way);
        assert_eq!(reader.doc().context(), doc.doc().context());
        assert!(!holds(reader.doc(), "secret"), "use {usage}, way {way}");
    }
}

#[test]
fn a_saved_copy_lacks_the_key_that_the_open_document_keeps() {
    for way in 0..USES {
        let (mut doc, key) = (SyncedDoc::new(1), ("secret".into(), way));
        add(&mut doc, &key);
        assert!(doc.saves_all_tombstones());
        remove(&mut doc, &key);
        assert!(!doc.saves_all_tombstones());
        assert!(holds(doc.doc(), "secret"));
        for bytes in [doc.encode(), doc.full_update()] {
            assert!(!contains(&bytes, "secret"), "{way}");
        }
    }
}

#[test]
fn a_reader_that_connected_before_the_store_was_loaded_gets_no_removed_key() {
    let mut writer = SyncedDoc::new(1);
    writer.set(1, "kept", "1");
    writer.set(1, "secret", "1");
    writer.delete(2, "secret");
    let stored = writer.doc().store().full_state().encode();

    let [mut server, mut reader] = [2, 3].map(SyncedDoc::new);
    let store = server.attach_store(StoreLayout::Records);
    let wire = Wire::to_server(&mut reader, &mut server);
    wire.run(&mut reader, &mut server).unwrap();
    server
        .load_records(at(3), store, &[&stored], Origin::NONE)
        .unwrap();
    wire.run(&mut reader, &mut server).unwrap();
    assert_eq!(shown(&reader), shown(&writer));
    assert!(holds(server.doc(), "secret") && !holds(reader.doc(), "secret"));
}

#[test]
fn edits_that_reveal_no_key_are_sent_as_a_delta() {
    let mut writer = SyncedDoc::new(1);
    writer.set(1, "known", "1");
    let mut reader = copy(&writer, 2);
    for key in ["known", "new", "new"] {
        writer.set(2, key, "2");
    }
    writer.delete(3, "known");
    writer.splice(0, 0, "typo");
    writer.splice(1, 2, "");
    (0..2).for_each(|_| writer.push(4, "1"));
    let list = place("list", Shape::List);
    let item = writer.doc().item(&list, 0).unwrap().to_vec();
    writer.step(5, |doc, now| doc.remove(now, &list, Key::Item(&item)));

    visit(&mut reader, &mut writer, 0);
    assert_eq!(shown(&reader), shown(&writer));
    assert!(reader.doc().store().horizon().is_empty());
}
