//! Two replicas without a server, for the calls that the ledger cannot follow.
//!
//! In each round, one replica makes such a call while the other edits, and then they merge. The call has a result of
//! its own to check, and must leave the concurrent edits alone wherever it has changed nothing.

use std::collections::BTreeSet;

use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, Expand, Held, Key, Place, Shape};
use quorate::crdt::sync::{Origin, SyncedDoc};
use quorate::{Micros, Random};
use quorate_testing::op;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::marks::model::{Model, attribute};
use super::users::{path_of, top};
use super::{handles, mirror};

const ROUNDS: u64 = 40;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct Record {
    number: u64,
    note: Option<u64>,
}

pub(super) fn run(seed: u64) {
    let random = &mut Random::new(seed);
    let [mut caller, mut other] = from_templates(seed);
    let mut saved = vec![caller.clone()];
    for round in 1..=ROUNDS {
        let (now, base) = (Micros::from_secs(round), with_ids(&caller));
        // Only these calls promise to write nothing where the contents stay the same.
        let is_minimal = match random.below(10) {
            0..3 => restore(&mut caller, now, &saved[random.index(saved.len())]),
            3 => tidy(&mut caller, now),
            4 => write_struct(&mut caller, random, now),
            5 => type_after_a_mark(&mut caller, random, now),
            _ => edit_and_follow(&mut caller, random, now),
        };
        for _ in 0..random.below(4) {
            handles::edit(&mut other, random, now + Micros(1));
        }
        let sides = [with_ids(&caller), with_ids(&other)];
        exchange(&mut caller, &mut other);
        if is_minimal {
            check_untouched(&base, [&sides[0], &sides[1]], &with_ids(&caller));
        }
        saved.push(caller.clone());
        if random.chance(300) {
            std::mem::swap(&mut caller, &mut other);
        }
    }
}

/// Two servers that write the same initial contents get them once.
fn from_templates(seed: u64) -> [Doc; 2] {
    let now = SyncedDoc::TEMPLATE_TIME;
    let [mut first, mut second] = [1, 2].map(|number| {
        let (mut template, random) = (
            SyncedDoc::template(b"pair", 2 * seed + number),
            &mut Random::new(!seed),
        );
        for _ in 0..6 {
            op!(
                template,
                transact(now, Origin::NONE, |doc| handles::edit(doc, random, now))
            );
        }
        op!(template, finish_template());
        template.doc().clone()
    });
    let contents = shown(&first);
    exchange(&mut first, &mut second);
    assert_eq!(shown(&first), contents);
    [first, second]
}

fn restore(doc: &mut Doc, now: Micros, saved: &Doc) -> bool {
    op!(doc, restore(now, saved)).unwrap();
    assert_eq!(shown(doc), shown(saved));
    assert_eq!(formatting(doc), formatting(saved));
    true
}

fn tidy(doc: &mut Doc, now: Micros) -> bool {
    let before = (shown(doc), formatting(doc));
    op!(doc, sweep(now)).unwrap();
    assert_eq!((shown(doc), formatting(doc)), before);
    assert_eq!(doc.sweep(now), Ok(false), "a sweep has left something");
    true
}

fn write_struct(doc: &mut Doc, random: &mut Random, now: Micros) -> bool {
    let record = Record {
        number: random.below(3),
        note: random.chance(500).then_some(now.0),
    };
    let mut draft = doc.map("record").draft::<Record>().unwrap();
    let mut edit = doc.edit(now);
    if random.chance(500) {
        *draft = record.clone();
        op!(edit, update(draft)).unwrap();
    } else {
        op!(edit.map("record"), store(&record)).unwrap();
    }
    assert_eq!(*doc.map("record").draft::<Record>().unwrap(), record);
    true
}

fn type_after_a_mark(doc: &mut Doc, random: &mut Random, now: Micros) -> bool {
    let (text, expand) = (
        top("marked", Shape::Text),
        [Expand::After, Expand::None][random.index(2)],
    );
    op!(doc, configure_mark("tag", expand));
    doc.clear(now, &text).unwrap();
    doc.insert_text_utf16(now, &text, 0, "ab").unwrap();
    doc.format_text_utf16(now, &text, 0, 1, &attribute("tag", "1"))
        .unwrap();
    doc.insert_text_utf16(now, &text, 1, "c").unwrap();
    let value = Model::of(doc, &text).value(1, "tag").is_some();
    assert_eq!(value, expand == Expand::After);
    false
}

/// Edits, and then either follows the patches in a copy, or undoes the edit.
fn edit_and_follow(doc: &mut Doc, random: &mut Random, now: Micros) -> bool {
    let (mut copy, before) = (mirror::parse(&doc.to_json()), formatting(doc));
    op!(doc, watch(true));
    handles::edit(doc, random, now);
    if random.chance(500) {
        for patch in op!(doc, patches()) {
            assert!(
                mirror::apply(&mut copy, &patch).is_some(),
                "{patch:?} in {copy}"
            );
        }
    } else {
        let (_, undo) = op!(doc, changes());
        op!(doc, undo(now, &undo)).unwrap();
        assert_eq!(formatting(doc), before);
    }
    doc.watch(false);
    assert_eq!(mirror::normalized(&copy), shown(doc));
    false
}

/// Where the first side has not changed the base, the merge shows what the second side showed.
fn check_untouched(base: &Value, sides: [&Value; 2], merged: &Value) {
    if sides[0] == base {
        assert_eq!(merged, sides[1]);
    } else if let Some(map) = base
        .as_object()
        .filter(|_| sides.iter().all(|it| it.is_object()))
    {
        for (key, inner) in map.iter().filter(|(key, _)| merged.get(key).is_some()) {
            check_untouched(inner, sides.map(|side| &side[key]), &merged[key]);
        }
    }
}

fn exchange(left: &mut Doc, right: &mut Doc) {
    if let Some(update) = left.answer(&right.greeting()) {
        right.accept(&update).unwrap();
    }
    if let Some(update) = right.answer(&left.greeting()) {
        left.accept(&update).unwrap();
    }
    left.check_invariants();
    assert_eq!(
        (shown(left), formatting(left)),
        (shown(right), formatting(right))
    );
}

fn shown(doc: &Doc) -> Value {
    mirror::normalized(&mirror::parse(&doc.to_json()))
}

/// The contents, with the ID of each list item and the additions of each counter. A restore can replace those by others
/// with the same value.
fn with_ids(doc: &Doc) -> Value {
    let mut contents = shown(doc);
    for (name, shape) in [
        ("map", Shape::Map),
        ("list", Shape::List),
        ("counter", Shape::Counter),
    ] {
        if let Some(value) = contents.get_mut(name) {
            identify(value, doc, &top(name, shape));
        }
    }
    contents
}

fn identify(value: &mut Value, doc: &Doc, place: &Place) {
    match (place.shape(), &mut *value) {
        (Shape::Map, Value::Object(entries)) => {
            for (key, inner) in entries {
                identify_entry(inner, doc, place, Key::Name(key));
            }
        }
        (Shape::List, Value::Array(items)) => {
            for (index, item) in items.iter_mut().enumerate() {
                let id = doc.item(place, index).unwrap();
                identify_entry(item, doc, place, Key::Item(id));
                *item = json!([format!("{id:?}"), item]);
            }
        }
        (Shape::Counter, _) => {
            // An event in a counter has the name of its addition in place of a time, unless a template wrote it.
            let path = path_of(place);
            let times = doc.store().live_under(&path).map(|it| it.at);
            let names: BTreeSet<_> = times
                .filter(|&at| at.0 >> 62 == 1 || at == SyncedDoc::TEMPLATE_TIME)
                .collect();
            *value = json!([value, format!("{names:?}")]);
        }
        _ => {}
    }
}

fn identify_entry(value: &mut Value, doc: &Doc, outer: &Place, key: Key<'_>) {
    match doc.get(outer, key) {
        Some(Held::Container(shape)) => identify(value, doc, &outer.within(key, shape).unwrap()),
        // The JSON text has `null` in place of any bytes.
        Some(Held::Bytes(bytes)) => *value = json!(bytes),
        _ => {}
    }
}

fn formatting(doc: &Doc) -> Model {
    Model::of(doc, &top("text", Shape::Text))
}

/// Restores an empty container that only another user's edit keeps visible, because its creation was undone.
pub(super) fn restore_after_an_undone_creation(shape: Shape) {
    let [mut creator, mut other] = from_templates(0);
    let (now, outer) = (Micros::from_secs(1), top("outer", Shape::Map));
    creator.watch(true);
    creator
        .put(now, &outer, Key::Name("inner"), Held::Container(shape))
        .unwrap();
    let (_, undo) = creator.changes();
    exchange(&mut creator, &mut other);
    let saved = other.clone();
    let mut edit = other.edit(now);
    let mut map = edit.map("outer");
    match shape {
        Shape::Map => map.map("inner").set("key", &1),
        Shape::List => map.list("inner").push(&1).map(drop),
        Shape::Set => map.set_of("inner").insert("element"),
        Shape::Counter => map.counter("inner").add(1),
        Shape::Flag => map.flag("inner").set(true),
        _ => map.text("inner").insert_utf16(0, "a"),
    }
    .unwrap();
    creator.undo(now, &undo).unwrap();
    exchange(&mut creator, &mut other);
    assert!(shown(&other).get("outer").is_some(), "{shape:?}");
    restore(&mut other, now + Micros(1), &saved);
    exchange(&mut creator, &mut other);
    assert_eq!(shown(&creator), shown(&saved));
}
