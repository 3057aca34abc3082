//! Inspections of documents whose history is known.

use quorate::Micros;
use quorate::crdt::doc::{Doc, Held, Key, Shape};
use quorate::crdt::inspect::{self, Action, ConflictRule, Inspection};
use quorate::crdt::{Dot, Replicated};

use crate::{ALL, copy, id, place, prune, within};

fn set(doc: &mut Doc, time: u64, key: &str, value: &str) {
    let map = place("m", Shape::Map);
    doc.put(Micros(time), &map, Key::Name(key), Held::Json(value))
        .unwrap();
}

#[test]
fn the_bytes_of_a_path_are_close_to_what_deleting_it_saves() {
    let (mut doc, now, root) = (Doc::new(id(1)), Micros(2), place("m", Shape::Map));
    let (list, text) = (
        within(&root, "list", Shape::List),
        within(&root, "text", Shape::Text),
    );
    doc.put(
        now,
        &root,
        Key::Name("photo"),
        Held::Bytes(&vec![7; 30_000]),
    )
    .unwrap();
    for index in 0..1_000 {
        let fields = [
            ("title", Held::Json(r#""a to-do""#)),
            ("done", Held::Json("false")),
        ];
        doc.insert_map(Micros(1_000 * index as u64), &list, index, &fields)
            .unwrap();
        doc.insert_text_utf16(now, &text, index * 7 % (index + 1), "some words")
            .unwrap();
    }
    let parts = Inspection::new(doc.clone(), None).largest(3);
    let paths: Vec<&str> = parts.iter().map(|part| &*part.path).collect();
    assert_eq!(paths, ["/m/list", "/m/photo", "/m/text"]);
    for part in parts {
        let mut without = doc.clone();
        without
            .remove(now, &root, Key::Name(&part.path[3..]))
            .unwrap();
        prune(&mut without);
        let saved = doc.encode().len() - without.encode().len();
        assert!(
            part.bytes.abs_diff(saved) < saved / 10,
            "{part:?} saves {saved}"
        );
    }
}

#[test]
fn tombstones_say_who_deleted_what_newest_first_and_weigh_what_pruning_saves() {
    let (mut first, text) = (Doc::new(id(1)), place("t", Shape::Text));
    set(&mut first, 10, "a", "1");
    set(&mut first, 11, "b", "1");
    first
        .insert_text_utf16(Micros(12), &text, 0, "hello")
        .unwrap();
    let mut doc = copy(&first, 2);
    set(&mut doc, 30, "a", "2");
    doc.remove(Micros(40), &place("m", Shape::Map), Key::Name("b"))
        .unwrap();
    doc.delete_text_utf16(Micros(20), &text, 1, 3).unwrap();

    let inspection = Inspection::new(doc.clone(), None);
    let tombstones = inspection.tombstones("", ALL).items;
    let found: Vec<_> = tombstones
        .iter()
        .map(|it| (it.action, &*it.path, it.events))
        .collect();
    let expected = [
        (Action::Deleted, "/m/b", 1),
        (Action::Overwrote, "/m/a", 1),
        (Action::DeletedText, "/t", 3),
    ];
    assert_eq!(found, expected);
    assert_eq!(
        (tombstones[0].writer(), tombstones[0].at),
        (Some(id(2)), Some(Micros(40)))
    );
    for (path, total) in [("/m", 2), ("/m/b/inside", 1), ("/m/bb", 0)] {
        assert_eq!(inspection.tombstones(path, 0).total, total, "{path}");
    }
    let summary = inspection.summary();
    let writers = summary.writers.iter();
    let writers = writers.map(|it| {
        (
            it.events,
            it.values,
            it.characters,
            it.tombstones,
            it.last_write,
        )
    });
    assert_eq!(
        writers.collect::<Vec<_>>(),
        [(7, 0, 2, 0, None), (3, 1, 0, 3, Some(Micros(40)))]
    );
    prune(&mut doc);
    assert_eq!(
        summary.tombstone_bytes,
        summary.bytes - doc.store().encode().len()
    );
    assert_eq!(
        &Inspection::new(doc.clone(), None).summary().horizon,
        doc.context()
    );
}

#[test]
fn a_hidden_value_names_the_write_that_hides_it() {
    let (mut doc, mut other) = (Doc::new(id(1)), Doc::new(id(2)));
    set(&mut doc, 10, "k", "1");
    set(&mut other, 20, "k", "2");
    doc.merge(&other).unwrap();
    let winner = inspect::value_dot(&doc, &place("m", Shape::Map), Key::Name("k"));
    assert_eq!(winner, Some(Dot::new(id(2), 1)));
    let inspection = Inspection::new(doc, None);
    let hidden = &inspection.hidden("/m", 1).items[0];
    assert_eq!(
        (hidden.rule, hidden.edit.writer()),
        (ConflictRule::LaterWriteWins, Some(id(1)))
    );
    assert_eq!(hidden.by.as_ref().unwrap().dot, winner);
    assert_eq!(inspection.hidden("/other", 1).total, 0);
}

#[test]
fn children_come_in_pages_with_short_previews() {
    let (mut doc, list) = (Doc::new(id(1)), place("l", Shape::List));
    for index in 0..12 {
        let value = format!("\"{index}{}\"", "é".repeat(100));
        doc.insert(Micros(2), &list, 0, Held::Json(&value)).unwrap();
    }
    let inspection = Inspection::new(doc, None);
    let page = inspection.children("/l", 10, 5).unwrap();
    let paths: Vec<&str> = page.items.iter().map(|node| &*node.path).collect();
    assert_eq!((&paths[..], page.total), (&["/l/10", "/l/11"][..], 12));
    assert_eq!(page.items[1].preview, format!("\"0{}…", "é".repeat(78)));
    assert_eq!(inspection.node("/l").unwrap().place, Some(list));
    for path in ["l", "/l/12", "/l/01", "/l/0/x", "/l/", "/~"] {
        assert_eq!(inspection.children(path, 0, 1), None, "{path}");
    }
}

#[test]
fn every_character_has_the_dot_with_which_it_was_typed() {
    let (mut first, text) = (Doc::new(id(1)), place("t", Shape::Text));
    first
        .insert_text_utf16(Micros(2), &text, 0, "aé😀")
        .unwrap();
    let mut doc = copy(&first, 2);
    for letter in ["x", "y", "z"] {
        doc.insert_text_utf16(Micros(3), &text, 1, letter).unwrap();
    }
    let mut found = Vec::new();
    for run in inspect::text_runs(&doc, &text) {
        for (offset, letter) in (0..).zip(run.text.chars()) {
            let step = if run.is_backwards { -offset } else { offset };
            found.push(format!(
                "{letter}{}.{}",
                run.dot.replica,
                run.dot.counter.wrapping_add_signed(step)
            ));
        }
    }
    assert_eq!(
        found,
        ["an1.1", "zn2.3", "yn2.2", "xn2.1", "én1.2", "😀n1.3"]
    );
}

#[test]
fn a_packed_file_blames_what_does_not_compress_and_sums_each_field() {
    let now = Micros(1);
    let mut doc = Doc::new(id(1));
    let mut random = quorate::Random::new(1);
    let mut noise = |len| {
        (0..len)
            .map(|_| random.next_u64().to_le_bytes()[0])
            .collect::<Vec<u8>>()
    };
    let files = place("files", Shape::Map);
    doc.put(now, &files, Key::Name("photo"), Held::Bytes(&noise(20_000)))
        .unwrap();
    let cards = place("cards", Shape::List);
    let status = format!("{:?}", "waiting for review, ".repeat(10));
    for index in 0..200 {
        let thumb = noise(if index == 7 { 500 } else { 30 });
        doc.insert_map(
            now,
            &cards,
            index,
            &[
                ("status", Held::Json(&status)),
                ("thumb", Held::Bytes(&thumb)),
            ],
        )
        .unwrap();
    }
    for (file, largest, field) in [
        (doc.encode(), "/cards", "/cards/*/status"),
        (doc.encode_packed(), "/files/photo", "/cards/*/thumb"),
    ] {
        let inspection = Inspection::new(doc.clone(), Some(file.len()));
        assert_eq!(inspection.largest(5)[0].path, largest);
        assert_eq!(inspection.fields("", 5)[0].path, field);
        assert_eq!(inspection.largest_children("/cards", 5)[0].path, "/cards/7");
    }
}
