//! The packed image and its preview.

use quorate::crdt::doc::Preview;
use quorate_testing::scaled;

use super::{test, *};

/// Two users' edits of every kind, with a long top-level list and a long nested one.
fn document(seed: u64, items: usize) -> Doc {
    let (mut random, mut docs) = (Random::new(seed), [doc(1), doc(2)]);
    let lists = [
        place("list", Shape::List),
        within(&place("map", Shape::Map), "list", Shape::List),
    ];
    let values = [
        "1",
        "-2.5",
        r#""""#,
        r#""é\",\"""#,
        r#""a""#,
        r#"["b","c"]"#,
        "null",
    ];
    for _ in 0..items {
        let [doc, other] = &mut docs;
        let (list, now) = (&lists[random.index(2)], Micros(random.below(1 << 40)));
        let (len, value) = (
            doc.length(list),
            Held::Json(values[random.index(values.len())]),
        );
        let id = doc.insert(now, list, random.index(len + 1), value).unwrap();
        match (random.below(40), seed % 4) {
            (0, _) => exchange(doc, other),
            (1, _) => drop(doc.remove(now, list, Key::Item(&id))),
            (2, _) => doc
                .insert_text_utf16(now, &text::text(), 0, "text")
                .unwrap(),
            (3..6, _) => act(doc, &mut random, now),
            (6, 1) => doc.shift(now, list, 0, len).unwrap(),
            (6, 2) => doc
                .put(now, list, Key::Item(&id), Held::Bytes(&[0, 1]))
                .unwrap(),
            (6, 3) => {
                exchange(doc, other);
                for doc in &mut docs {
                    doc.put(now, list, Key::Item(&id), value).unwrap();
                }
            }
            _ => docs.reverse(),
        }
    }
    let [mut doc, other] = docs;
    doc.merge(&other).unwrap();
    doc
}

#[test]
fn a_packed_document_loads_as_the_same_bytes_and_previews_as_the_same_json() {
    for seed in 0..scaled(24) {
        let mut doc = document(seed, 400);
        let note = within(&place("map", Shape::Map), "note", Shape::Text);
        doc.insert_text_utf16(Micros(1), &note, 0, &"\"é\n".repeat(5_000))
            .unwrap();
        for bytes in [doc.encode(), doc.encode_compact()] {
            let preview = Preview::open(&bytes).unwrap();
            assert_eq!(preview.to_json(), doc.to_json());
            assert_eq!(preview.text(&note), Some(&*doc.read_text(&note)));
        }
        let packed = doc.encode_packed();
        assert_eq!(
            Doc::load_as_saved(&packed).unwrap().encode(),
            doc.encode(),
            "seed {seed}"
        );
        let preview = Preview::open(&packed).map(|preview| preview.to_json());
        assert_eq!(
            preview,
            (seed % 4 == 0).then(|| doc.to_json()),
            "seed {seed}"
        );
    }
    assert_eq!(Doc::load_as_saved(&doc(1).encode_packed()), Ok(doc(1)));
}

#[test]
fn appended_items_take_little_beyond_their_values() {
    let (list, mut random) = (place("list", Shape::List), Random::new(1));
    for (bits, most) in [(0, 1), (31, 5)] {
        let mut doc = doc(1);
        for index in 0..3_000 {
            doc.insert(
                Micros(1),
                &list,
                index,
                Held::Json(&random.below(1 << bits).to_string()),
            )
            .unwrap();
        }
        let packed = doc.encode_packed();
        assert!(packed.len() <= 3_000 * most + 500, "{}", packed.len());
        assert_eq!(Doc::load_as_saved(&packed), Ok(doc));
    }
}

#[test]
fn damage_is_refused_and_a_forged_checksum_cannot_make_an_unsound_document() {
    let (packed, mut random) = (document(0, 170).encode_packed(), Random::new(1));
    for _ in 0..scaled(1_500) {
        let mut bytes = packed.clone();
        bytes[4 + random.index(packed.len() - 4)] ^= 1 << random.below(8);
        assert!(Doc::load_as_saved(&bytes).is_err() && Preview::open(&bytes).is_none());
        let (content, checksum) = bytes.split_at_mut(packed.len() - 4);
        checksum.copy_from_slice(&xxhash_rust::xxh3::xxh3_64(content).to_le_bytes()[..4]);
        if let Ok(doc) = Doc::load_as_saved(&bytes) {
            assert_eq!(reopen(&doc), doc);
        }
    }
}
