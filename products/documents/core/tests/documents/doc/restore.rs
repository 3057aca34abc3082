//! Returning to a saved version.

use quorate::crdt::doc::{FormattedOp, Json};
use quorate_testing::scaled;

use super::marks::deltas;
use super::marks::model::random_attributes;
use super::{test, *};

/// Two replicas edit, undo, merge and prune, and are equal afterwards.
fn work(docs: &mut [Doc; 2], random: &mut Random, now: Micros) {
    let note = within(
        &within(&place("people", Shape::Map), "ada", Shape::Map),
        "note",
        Shape::Text,
    );
    let texts = [place("title", Shape::Text), note];
    for step in 0..random.below(60) {
        let now = now + Micros(step);
        let (doc, text) = (&mut docs[random.index(2)], &texts[random.index(2)]);
        let index = random.index(doc.text_len_utf16(text) + 1);
        doc.changes();
        match random.below(12) {
            0 | 1 => _ = doc.insert_text_utf16(now, text, index, "wörd"),
            2 => _ = doc.delete_text_utf16(now, text, index, 3),
            3 => _ = doc.increment(now, &place("visits", Shape::Counter), i64::MAX / 3),
            4 | 5 => {
                let length = random.index(doc.text_len_utf16(text) - index + 1);
                doc.format_text_utf16(now, text, index, length, &random_attributes(random))
                    .unwrap();
            }
            _ => act(doc, random, now),
        }
        if random.chance(150) {
            doc.undo(now, &doc.undone()).unwrap();
        }
    }
    let [one, other] = docs;
    exchange(one, other);
    exchange(one, other);
    one.prune(now, &PruneOptions::default());
}

/// The contents, their formatting, and the address and kind of every container and list item.
fn structure(doc: &Doc) -> (Vec<Json>, Vec<Vec<FormattedOp>>, Vec<Place>) {
    let mut places: Vec<Place> = doc.places().map(|(_, place)| place).collect();
    // An empty top-level container is listed while it has hidden edits, which are no part of a version.
    places.retain(|place| !doc.is_empty(place));
    let contents = places.iter().map(|place| doc.json(place)).collect();
    let mut next = 0;
    while let Some(outer) = places.get(next).cloned() {
        let names = ["ada", "bob", "cy", "votes", "roles", "note"].map(Key::Name);
        for key in (0..)
            .map_while(|index| doc.item(&outer, index))
            .map(Key::Item)
            .chain(names)
        {
            if let Some(Held::Container(shape)) = doc.get(&outer, key) {
                places.extend(outer.within(key, shape));
            }
        }
        next += 1;
    }
    (contents, deltas(doc), places)
}

#[test]
fn a_restore_shows_the_saved_version_everywhere_and_can_be_undone_or_repeated() {
    for seed in 0..scaled(1_200) {
        let (mut docs, random) = ([doc(1), doc(2)], &mut Random::new(seed));
        for doc in &mut docs {
            doc.watch(true);
        }
        let mut versions = vec![doc(3)];
        for round in 1..5 {
            let now = Micros(100 * round + 99);
            work(&mut docs, random, Micros(100 * round));
            let saved = reopen(&versions[random.index(versions.len())]);
            let [one, other] = &mut docs;
            versions.push(one.clone());
            let before = structure(one);
            one.changes();
            one.restore(now, &saved).unwrap();
            assert_eq!(structure(one), structure(&saved), "seed {seed}");

            let mut undone = one.clone();
            undone.undo(now, &one.undone()).unwrap();
            assert_eq!(structure(&undone), before, "seed {seed}: undo");

            let revision = one.revision();
            one.restore(now, &saved).unwrap();
            assert_eq!(one.revision(), revision, "seed {seed}: nothing differs");

            if random.chance(500) {
                other.restore(now, &saved).unwrap();
            }
            exchange(one, other);
            assert_eq!(
                structure(&reopen(other)),
                structure(&saved),
                "seed {seed}: merged"
            );
        }
    }
}

#[test]
fn a_restore_sends_only_the_difference_and_keeps_concurrent_edits() {
    let (text, list) = (place("text", Shape::Text), place("list", Shape::List));
    let (mut one, mut other, now) = (doc(1), doc(2), Micros(1));
    one.insert_text_utf16(now, &text, 0, &"word ".repeat(1_000))
        .unwrap();
    for index in 0..1_000 {
        one.insert(now, &list, index, Held::Json("1")).unwrap();
    }
    let saved = one.clone();
    one.delete_text_utf16(now, &text, 0, 5).unwrap();
    one.insert_text_utf16(now, &text, 4_000, "spam").unwrap();
    one.shift(now, &list, 0, 999).unwrap();
    exchange(&mut one, &mut other);
    one.restore(now, &saved).unwrap();
    assert!(one.delta_since(other.context()).unwrap().encode().len() < 300);
    other.insert_text_utf16(now, &text, 5, "new ").unwrap();
    exchange(&mut one, &mut other);
    assert_eq!(
        one.read_text(&text),
        format!("word word new {}", "word ".repeat(998))
    );
}
