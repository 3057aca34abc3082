//! Saved lists with moved items, and `insert_map`.

use quorate::crdt::doc::{DocError, Preview};
use quorate_testing::scaled;

use super::{test, *};

const NOW: Micros = Micros(1);
const IMAGES: [fn(&Doc) -> Vec<u8>; 3] = [Doc::encode, Doc::encode_compact, Doc::encode_packed];

fn lists() -> [Place; 2] {
    let nested = within(&place("map", Shape::Map), "list", Shape::List);
    [place("list", Shape::List), nested]
}

/// A document whose two lists have `len` numbers each.
fn filled(len: usize) -> Doc {
    let mut doc = doc(1);
    for list in lists() {
        for index in 0..len {
            doc.insert(NOW, &list, index, Held::Json(&index.to_string()))
                .unwrap();
        }
    }
    doc
}

/// Inserts, moves, overwrites or deletes a plain item.
fn edit(doc: &mut Doc, random: &mut Random) {
    let (list, now) = (&lists()[random.index(2)], Micros(random.below(1 << 40)));
    let len = doc.length(list);
    let (index, json) = (random.index(len), format!("\"é{}\"", random.below(1_000)));
    let item = doc.item(list, index).unwrap().to_vec();
    match random.below(8) {
        0 | 1 => drop(doc.insert(now, list, index, Held::Json(&json)).unwrap()),
        2 => drop(doc.remove(now, list, Key::Item(&item)).unwrap()),
        3 => doc
            .put(now, list, Key::Item(&item), Held::Json(&json))
            .unwrap(),
        _ => doc.shift(now, list, index, random.index(len)).unwrap(),
    }
}

/// Checks every image against the contents read item by item.
fn check_images(doc: &Doc) {
    for list in lists() {
        for (index, value) in json_at(doc, &list).as_array().unwrap().iter().enumerate() {
            let item = Key::Item(doc.item(&list, index).unwrap());
            if let Some(Held::Json(json)) = doc.get(&list, item) {
                assert_eq!(value.to_string(), json);
            }
        }
    }
    doc.check_invariants();
    for encode in IMAGES {
        let bytes = encode(doc);
        assert_eq!(Doc::load_as_saved(&bytes).unwrap().to_json(), doc.to_json());
        let preview = Preview::open(&bytes);
        assert!(preview.is_none_or(|preview| preview.to_json() == doc.to_json()));
    }
}

#[test]
fn lists_that_two_users_edit_in_turn_reload_in_order() {
    for seed in 0..scaled(12) {
        let (mut random, mut one, mut other) = (Random::new(seed), filled(180), doc(2));
        one.add(NOW, &place("tags", Shape::Set), "a").unwrap();
        for _ in 0..6 {
            exchange(&mut one, &mut other);
            std::mem::swap(&mut one, &mut other);
            for _ in 0..60 {
                edit(&mut one, &mut random);
            }
        }
        check_images(&one);
    }
}

#[test]
fn after_concurrent_edits_of_any_kind_a_preview_is_right_or_absent() {
    for seed in 0..scaled(60) {
        let (mut random, mut docs) = (Random::new(seed), [filled(140), doc(2)]);
        let [one, other] = &mut docs;
        exchange(one, other);
        for doc in [&mut *one, &mut *other] {
            for _ in 0..random.below(40) {
                edit(doc, &mut random);
            }
            for _ in 0..random.below(4) {
                act(doc, &mut random, NOW);
            }
        }
        exchange(one, other);
        check_images(one);
    }
}

#[test]
fn what_remains_of_a_deleted_item_is_not_shown() {
    let [list, _] = lists();
    for (index, is_nested) in [(0, false), (7, false), (0, true), (7, true)] {
        let (mut one, mut other) = (filled(140), doc(2));
        let item = one.insert(NOW, &list, index, Held::Container(Shape::List));
        let item = item.unwrap();
        exchange(&mut one, &mut other);
        one.remove(NOW, &list, Key::Item(&item)).unwrap();
        if is_nested {
            let inner = list.within(Key::Item(&item), Shape::List).unwrap();
            for _ in 0..2 {
                other.insert(NOW, &inner, 0, Held::Json("-1")).unwrap();
            }
            other.shift(NOW, &inner, 0, 1).unwrap();
        } else {
            other.shift(NOW, &list, index, 50).unwrap();
        }
        one.merge(&other).unwrap();
        check_images(&one);
    }
}

#[test]
fn names_and_positions_with_zero_bytes_keep_their_order() {
    // The 102nd index of a bunch is the first with a zero byte.
    let ([list, _], mut doc) = (lists(), filled(400));
    for index in [100, 101, 102, 356, 357, 358] {
        doc.shift(NOW, &list, index - 90, index).unwrap();
    }
    check_images(&doc);
}

#[test]
fn a_forged_checksum_cannot_make_a_preview_panic_or_differ_from_the_document() {
    let (mut doc, mut random) = (filled(128), Random::new(1));
    for _ in 0..40 {
        edit(&mut doc, &mut random);
    }
    for image in [doc.encode(), doc.encode_packed()] {
        for _ in 0..500 {
            let mut bytes = image.clone();
            bytes[4 + random.index(image.len() - 4)] ^= 1 << random.below(8);
            assert!(Preview::open(&bytes).is_none());
            let (content, checksum) = bytes.split_at_mut(image.len() - 4);
            checksum.copy_from_slice(&xxhash_rust::xxh3::xxh3_64(content).to_le_bytes()[..4]);
            if let (Some(preview), Ok(doc)) = (Preview::open(&bytes), Doc::load_as_saved(&bytes)) {
                assert_eq!(preview.to_json(), doc.to_json());
            }
        }
    }
}

#[test]
fn inserting_a_map_makes_the_events_of_an_insertion_and_its_writes() {
    let (mut random, mut quick) = (Random::new(1), doc(1));
    quick.watch(true);
    let mut general = quick.clone();
    let values = [
        Held::Json("1"),
        Held::Bytes(b"\0"),
        Held::Container(Shape::List),
    ];
    for _ in 0..300 {
        let list = &lists()[random.index(2)];
        let index = random.index(quick.length(list) + 1);
        let fields: Vec<_> = (0..random.below(5))
            .map(|_| (["", "a", "a\0"][random.index(3)], values[random.index(3)]))
            .collect();
        let item = general.insert(NOW, list, index, Held::Container(Shape::Map));
        let item = item.unwrap();
        let map = list.within(Key::Item(&item), Shape::Map).unwrap();
        for &(key, value) in &fields {
            general.put(NOW, &map, Key::Name(key), value).unwrap();
        }
        assert_eq!(quick.insert_map(NOW, list, index, &fields), Ok(item));
    }
    assert_eq!(quick.encode(), general.encode());
    assert_eq!(quick.patches(), general.patches());
}

#[test]
fn a_map_that_is_refused_changes_nothing() {
    let (mut doc, [list, _]) = (doc(1), lists());
    let fields = [("a", Held::Json("1")), ("b", Held::Json("{"))];
    let refused = doc.insert_map(NOW, &list, 0, &fields);
    assert_eq!(refused, Err(DocError::NotJson));
    let map = (0..29).fold(place("deep", Shape::Map), |map, _| {
        within(&map, "a", Shape::Map)
    });
    let deepest = within(&map, "a", Shape::List);
    let refused = doc.insert_map(NOW, &deepest, 0, &[]);
    assert_eq!(refused, Err(DocError::TooDeep));
    assert_eq!(doc.to_json().text, "{}");
}
