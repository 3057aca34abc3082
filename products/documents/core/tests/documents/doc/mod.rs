//! Documents: what one replica does, against plain data; what several do, against each other.
//!
//! These tests also run in WebAssembly, where `test` is another attribute.

mod accessors;
mod admission;
mod anchors;
mod bare;
#[cfg(not(target_family = "wasm"))]
mod cost;
mod counter_deletions;
mod counter_histories;
mod counter_recovery;
mod counter_restores;
mod counters;
mod exact_events;
mod hidden_edits;
mod histories;
mod link_limits;
mod links;
mod lists;
mod logs;
mod marks;
mod merging;
mod messages;
mod middle;
mod migrations;
mod moved_lists;
mod nesting;
mod overwrites;
mod packed;
mod packed_format;
mod packed_updates;
mod partial;
mod participants;
mod peers;
mod positions;
mod presence;
mod pruning;
mod readers;
mod redo;
mod references;
mod reloads;
mod removed_keys;
mod requests;
mod restore;
mod reused_ids;
mod running_sums;
mod sessions;
mod shared_log;
#[cfg(feature = "serde")]
mod struct_items;
#[cfg(feature = "serde")]
mod struct_merges;
#[cfg(feature = "serde")]
mod struct_targets;
#[cfg(feature = "serde")]
mod structs;
mod text;
mod text_format;
mod text_model;
mod text_runs;
#[cfg(feature = "serde")]
mod typed;
mod typos;
mod undo;
mod undone;
mod updates;
mod utf8;
mod validation;

use std::assert_matches;

use quorate::crdt::doc::{Doc, Held, Key, Place, Shape};
use quorate::crdt::{PruneOptions, ReplicaId, Replicated, Update};
use quorate::{Micros, NodeId, Random};
use serde_json::Value;

use super::test;

fn doc(node: u64) -> Doc {
    Doc::new(ReplicaId::first(NodeId(node)))
}

fn place(name: &str, shape: Shape) -> Place {
    Place::new(name, shape).expect("a name")
}

/// A container within another one.
fn within(place: &Place, key: &str, shape: Shape) -> Place {
    place.within(Key::Name(key), shape).expect("not deep")
}

/// The number of indices in a container. A counter or a flag has one if it exists.
fn extent(doc: &Doc, place: &Place) -> usize {
    match place.shape() {
        Shape::Text => doc.text_len_utf16(place),
        Shape::Counter | Shape::Flag => doc.exists(place).into(),
        _ => doc.entry_count(place),
    }
}

fn json(doc: &Doc) -> Value {
    let text = doc.to_json().text;
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

fn json_at(doc: &Doc, place: &Place) -> Value {
    serde_json::from_str(&doc.json(place).text).expect("JSON")
}

/// Both learn what the other has seen, as two programs do.
fn exchange(left: &mut Doc, right: &mut Doc) {
    for _ in 0..2 {
        if let Some(answer) = left.answer(&right.greeting()) {
            right.accept(&answer).expect("an answer");
        }
        std::mem::swap(left, right);
    }
}

/// The same with every tombstone.
fn merge_both(left: &mut Doc, right: &mut Doc) {
    left.merge(right).expect("a document");
    right.merge(left).expect("a document");
}

/// The state goes through bytes, as from a page to a disk and back, and loses nothing that is kept beside it.
fn reopen(doc: &Doc) -> Doc {
    let read = Doc::load_as_saved(&doc.store().encode()).expect("its own bytes");
    assert_eq!(read.to_json(), doc.to_json());
    read
}

/// Writes each field of a struct to the map `board` as a plain value, so that its sequences are plain arrays.
#[cfg(feature = "serde")]
fn set_fields(doc: &mut Doc, now: Micros, value: &impl serde::Serialize) {
    let value = serde_json::to_value(value).expect("JSON");
    for (key, field) in value.as_object().expect("a struct") {
        doc.edit(now).map("board").set(key, field).expect("a map");
    }
}

/// Something random, and mostly valid.
fn act(doc: &mut Doc, random: &mut Random, now: Micros) {
    let todos = place("todos", Shape::List);
    let people = place("people", Shape::Map);
    let name = ["ada", "bob", "cy"][random.index(3)];
    let person = within(&people, name, Shape::Map);
    let len = doc.entry_count(&todos);
    let number = random.below(100).to_string();
    let value = Held::Json(&number);
    let done = match random.below(16) {
        0..=3 => doc
            .insert(now, &todos, random.index(len + 1), value)
            .map(drop),
        4 if len > 0 => {
            let item = doc.item(&todos, random.index(len)).expect("there").to_vec();
            doc.remove(now, &todos, Key::Item(&item)).map(drop)
        }
        5 | 6 if len > 1 => doc.shift(now, &todos, random.index(len), random.index(len)),
        7 if len > 0 => {
            let item = doc.item(&todos, random.index(len)).expect("there").to_vec();
            let value = if random.chance(500) {
                value
            } else {
                Held::Container(Shape::Map)
            };
            doc.put(now, &todos, Key::Item(&item), value)
        }
        8 if len > 0 => {
            let item = doc.item(&todos, random.index(len)).expect("there").to_vec();
            let map = todos
                .within(Key::Item(&item), Shape::Map)
                .expect("not deep");
            doc.put(now, &map, Key::Name(name), value)
        }
        9 => doc.put(now, &people, Key::Name(name), value),
        10 => doc.remove(now, &people, Key::Name(name)).map(drop),
        11 => doc.put(now, &person, Key::Name("age"), Held::Bytes(b"\x01\0")),
        12 => doc.increment(now, &within(&person, "votes", Shape::Counter), 3),
        13 => doc.add(now, &within(&person, "roles", Shape::Set), name),
        14 => doc
            .discard(now, &within(&person, "roles", Shape::Set), name)
            .map(drop),
        15 => doc.raise(now, &place("open", Shape::Flag), random.chance(500)),
        _ => doc.increment(now, &place("visits", Shape::Counter), -1),
    };
    // Refused where something else is in the way, and then nothing has changed.
    if done.is_err() {
        assert_matches!(done, Err(quorate::crdt::doc::DocError::Occupied { .. }));
    }
}

#[test]
fn names_are_listed_in_one_text_whatever_is_in_them() {
    let (set, map) = (place("names", Shape::Set), place("names", Shape::Map));
    let mut doc = doc(1);
    assert_eq!([doc.names(&set), doc.names(&map)], ["", ""]);
    for name in ["b", "", "a"] {
        doc.add(Micros(1), &set, name).expect("a set");
        doc.put(Micros(1), &map, Key::Name(name), Held::Json("1"))
            .expect("a map");
    }
    assert_eq!([doc.names(&set), doc.names(&map)], ["\0\0a\0b"; 2]);
    doc.add(Micros(2), &set, "a\0").expect("a set");
    doc.put(Micros(2), &map, Key::Name("a\0"), Held::Json("1"))
        .expect("a map");
    assert_eq!(
        [doc.names(&set), doc.names(&map)],
        [r#"["","a","a\u0000","b"]"#; 2]
    );
}
