//! The bytes of the packed image, and the sizes at which packing, padding and previews begin.

use quorate::codec::hash;
use quorate::crdt::doc::Preview;

use super::{test, *};

const NOW: Micros = Micros(1);

fn with_list(name: &str, items: usize, value: &str) -> Doc {
    let (mut doc, list) = (doc(1), place(name, Shape::List));
    for index in 0..items {
        doc.insert(NOW, &list, index, Held::Json(value)).unwrap();
    }
    doc
}

/// The body of a packed image, or `None` for another kind of image.
fn body(image: &[u8]) -> Option<&[u8]> {
    (image[3] == 129).then(|| &image[4..image.len() - 4])
}

#[test]
fn a_list_is_packed_from_64_items_after_the_first() {
    for (items, lists) in [(64, 0), (65, 1)] {
        let doc = with_list("list", items, "1");
        let image = doc.encode_packed();
        assert_eq!(body(&image).unwrap()[..2], [1, lists]);
        assert_eq!(Doc::load_as_saved(&image), Ok(doc));
    }
}

#[test]
fn an_image_is_padded_to_exactly_a_32nd_of_what_it_unpacks_to() {
    let doc = with_list(&"n".repeat(60), 1_000, "1");
    let image = doc.encode_packed();
    assert!(body(&image).unwrap().ends_with(&[0; 100]));
    assert_eq!(image.len(), 2_713);
    for (cut, is_valid) in [(0, true), (1, false)] {
        let mut bytes = image[..image.len() - 4 - cut].to_vec();
        bytes.extend_from_slice(&hash(&bytes).to_le_bytes()[..4]);
        assert_eq!(
            Doc::load_as_saved(&bytes).is_ok(),
            is_valid,
            "{cut} bytes less"
        );
    }
}

#[test]
fn the_compact_image_is_used_if_padding_would_be_larger() {
    let doc = with_list(&"n".repeat(2_000), 100, "1");
    assert_eq!(doc.encode_packed(), doc.encode_compact());
}

// Saved documents have these bytes. Change the values only with a new version of the format, or with a deliberate
// change to how positions are chosen.
#[test]
fn the_bytes_of_a_packed_image_are_stable() {
    let (mut docs, mut random) = ([doc(1), doc(2)], Random::new(5));
    let lists = [place("a", Shape::List), place("b", Shape::List)];
    let values = ["1", r#""a""#, r#""""#, r#"["b"]"#].map(Held::Json);
    for round in 0..600 {
        let ([own, other], list) = (&mut docs, &lists[random.index(2)]);
        let now = Micros(round * 1_500 + random.below(5_000));
        let (index, value) = (random.index(own.length(list) + 1), values[random.index(4)]);
        own.insert(now, list, index, value).unwrap();
        if random.chance(100) {
            other.merge(own).unwrap();
            docs.reverse();
        }
    }
    let [mut doc, _] = docs;
    let in_order = doc.encode_packed();
    // A map of the same name, bytes and nested values stay outside the columns.
    doc.put(NOW, &place("a", Shape::Map), Key::Name("z"), values[0])
        .unwrap();
    doc.insert(NOW, &lists[0], 9, Held::Bytes(b"1")).unwrap();
    let id = doc
        .insert(NOW, &lists[1], 9, Held::Container(Shape::Map))
        .unwrap();
    let nested = lists[1].within(Key::Item(&id), Shape::Map).unwrap();
    doc.put(NOW, &nested, Key::Name("z"), values[0]).unwrap();
    let mixed = doc.encode_packed();
    assert_eq!(Doc::load_as_saved(&mixed), Ok(doc));
    let actual = [in_order, mixed].map(|image| (image[4], image.len(), hash(&image)));
    assert_eq!(
        actual,
        [
            (1, 5_834, 0x7466_42ce_1a4f_ad84),
            (0, 5_896, 0xe503_e24a_4972_ed37)
        ]
    );
}

#[test]
fn a_preview_needs_1024_bytes_to_skip_and_32_for_each_event() {
    let (text, set) = (place("text", Shape::Text), place("set", Shape::Set));
    // The text is one of the events.
    for (bytes, events, opens) in [
        (1_023, 1, false),
        (1_024, 1, true),
        (2_047, 64, false),
        (2_048, 64, true),
        (2_048, 65, false),
    ] {
        let mut doc = doc(1);
        doc.insert_text_utf16(NOW, &text, 0, &"a".repeat(bytes))
            .unwrap();
        for element in 1..events {
            doc.add(NOW, &set, &element.to_string()).unwrap();
        }
        assert_eq!(
            Preview::open(&doc.encode()).is_some(),
            opens,
            "{bytes} bytes, {events} events"
        );
    }
}

#[test]
fn a_preview_reads_only_containers_that_exist_and_only_texts_as_text() {
    let (map, list) = (place("map", Shape::Map), place("list", Shape::List));
    let [shown, hidden] = ["shown", "hidden"].map(|key| within(&map, key, Shape::Text));
    let (mut doc, mut other) = (with_list("list", 1_000, "1"), doc(2));
    doc.insert_text_utf16(NOW, &shown, 0, "a").unwrap();
    doc.insert_text_utf16(NOW, &hidden, 0, "b").unwrap();
    other.merge(&doc).unwrap();
    other.insert_text_utf16(NOW, &hidden, 1, "c").unwrap();
    doc.remove(NOW, &map, Key::Name("hidden")).unwrap();
    doc.merge(&other).unwrap();

    let preview = Preview::open(&doc.encode_packed()).unwrap();
    assert_eq!(
        [&shown, &hidden, &list].map(|place| preview.text(place)),
        [Some("a"), None, None]
    );
    for place in [&map, &list, &shown] {
        assert_eq!(preview.json(place), Some(doc.json(place)));
    }
    assert_eq!(preview.json(&hidden), None);
}
