//! Formatted text: seeded [`histories`] against a [`model`], and the cases that they do not reach.

mod conflicts;
mod histories;
mod interrupted;
mod lines;
mod malformed;
pub(super) mod model;
mod undo;

use quorate::codec::{hash, hash_with_seed};
use quorate::crdt::doc::FormattedOp;
use quorate::crdt::sync::{Origin, SyncedDoc};

use super::peers::sync;
use super::{test, *};
use model::{Model, attribute};

const NOW: Micros = SyncedDoc::TEMPLATE_TIME;

/// The texts of a document that have characters, at any depth.
pub(super) fn deltas(doc: &Doc) -> Vec<Vec<FormattedOp>> {
    let mut paths: Vec<_> = doc
        .stored_characters()
        .iter()
        .map(|stored| stored.text)
        .collect();
    paths.dedup();
    paths
        .iter()
        .map(|path| Place::from_bytes(path.as_bytes(), Shape::Text).unwrap())
        .map(|text| {
            doc.text_delta_utf16(&text, 0, doc.text_len_utf16(&text))
                .unwrap()
        })
        .filter(|delta| !delta.is_empty())
        .collect()
}

/// A top-level text and a nested one.
fn texts() -> [Place; 2] {
    [
        place("text", Shape::Text),
        within(&place("map", Shape::Map), "text", Shape::Text),
    ]
}

fn append_bold(doc: &mut Doc, text: &Place, string: &str) {
    let index = doc.text_len_utf16(text);
    doc.insert_text_utf16(NOW, text, index, &format!("({string})"))
        .unwrap();
    doc.format_text_utf16(
        NOW,
        text,
        index + 1,
        string.len(),
        &attribute("bold", "true"),
    )
    .unwrap();
}

fn bold(doc: &Doc, text: &Place) -> String {
    doc.check_invariants();
    let characters = Model::of(doc, text).0.into_iter();
    characters
        .filter(|it| it.1.contains_key("bold"))
        .map(|it| it.0)
        .collect()
}

/// Stores any payload under the key that makes it a mark of the top-level text.
fn forge(doc: &mut Doc, payload: &[u8]) {
    let id = hash_with_seed(payload, hash(texts()[0].as_bytes())) >> 32;
    let digits = (0..5).map(|digit| b'!' + (id / 94_u64.pow(digit) % 94) as u8);
    let key: String = [1].into_iter().chain(digits).map(char::from).collect();
    let marks = place("text\u{1}marks", Shape::Map);
    doc.put(NOW, &marks, Key::Name(&key), Held::Bytes(&payload[3..]))
        .unwrap();
}

#[test]
fn a_damaged_mark_with_a_valid_key_breaks_no_replica() {
    let [text, _] = &texts();
    let mut plain = doc(1);
    append_bold(&mut plain, text, "ab");
    plain.insert_text_utf16(NOW, text, 2, "😀").unwrap();
    let valid = plain.store().iter().next().unwrap().payload.to_vec();
    plain
        .format_text_utf16(NOW, text, 0, 6, &attribute("bold", "null"))
        .unwrap();
    let mut payloads = vec![(valid.clone(), Some("a😀b"))];
    for index in 3..valid.len() {
        payloads.push((valid[..index].to_vec(), Some("")));
        for bit in 0..8 {
            let mut flipped = valid.clone();
            flipped[index] ^= 1 << bit;
            payloads.push((flipped, None));
        }
    }
    for (payload, expected) in payloads {
        let mut author = plain.clone();
        forge(&mut author, &payload);
        let mut other = doc(2);
        other.watch(true);
        exchange(&mut author, &mut other);
        assert_eq!(other.patches().len(), 1);
        assert_eq!(other.to_json(), plain.to_json());
        assert_eq!(deltas(&reopen(&other)), deltas(&author));
        assert!(expected.is_none_or(|expected| bold(&other, text) == expected));
        other
            .format_text_utf16(NOW, text, 0, 6, &attribute("bold", "1"))
            .unwrap();
        assert_eq!(bold(&other, text), "(a😀b)");
        other.clear(NOW, text).unwrap();
        assert_eq!(other.store().live_len(), 0);
    }
}

#[test]
fn a_map_under_the_key_of_a_text_neither_shows_nor_deletes_its_marks() {
    let [_, text] = &texts();
    let map = within(&place("map", Shape::Map), "text", Shape::Map);
    let [mut writer, mut other] = [1, 2].map(doc);
    append_bold(&mut writer, text, "ab");
    other.watch(true);
    other
        .put(Micros(2), &map, Key::Name("key"), Held::Json("1"))
        .unwrap();
    let creation = other.changes().1;
    exchange(&mut writer, &mut other);
    assert_eq!(other.patches(), []);
    assert_eq!(other.json(&map).text, r#"{"key":1}"#);
    assert_eq!((other.entry_count(&map), &*other.names(&map)), (1, "\0key"));
    other.clear(Micros(3), &map).unwrap();
    assert!(other.is_empty(&map));
    other.sweep(Micros(3)).unwrap();
    other.undo(Micros(4), &creation).unwrap();
    assert_eq!(bold(&other, text), "ab");
}

#[test]
fn undo_keeps_a_map_in_which_another_user_has_written_formatted_text() {
    let cards = place("cards", Shape::Map);
    let text = within(&within(&cards, "card", Shape::Map), "note", Shape::Text);
    let [mut creator, mut writer] = [1, 2].map(doc);
    creator.watch(true);
    creator
        .put(NOW, &cards, Key::Name("card"), Held::Container(Shape::Map))
        .unwrap();
    exchange(&mut creator, &mut writer);
    append_bold(&mut writer, &text, "ab");
    exchange(&mut creator, &mut writer);
    creator.undo(NOW, &creator.undone()).unwrap();
    assert_eq!(bold(&creator, &text), "ab");
}

#[test]
fn equal_templates_have_the_same_marks() {
    for text in &texts() {
        let [mut first, mut second] = [1, 2].map(|seed| {
            let mut template = SyncedDoc::template(b"notes", seed);
            template.transact(NOW, Origin::NONE, |doc| append_bold(doc, text, "ab"));
            template.finish_template();
            template
        });
        assert_eq!(first.doc().context(), second.doc().context());
        sync(&mut first, &mut second);
        assert_eq!(bold(first.doc(), text), "ab");
    }
}

#[test]
fn reconciling_keeps_the_formatting_of_both_sides() {
    for text in &texts() {
        let mut one = doc(1);
        append_bold(&mut one, text, "abc");
        let mut twin = one.clone();
        one.format_text_utf16(NOW, text, 1, 1, &attribute("bold", "null"))
            .unwrap();
        twin.format_text_utf16(NOW, text, 4, 1, &attribute("bold", "true"))
            .unwrap();
        one.reconcile(NOW, ReplicaId::first(NodeId(2)), &twin.full_state())
            .unwrap();
        exchange(&mut one, &mut twin);
        assert_eq!([bold(&one, text), bold(&twin, text)], ["bc)"; 2]);
    }
}

#[cfg(feature = "serde")]
#[test]
fn a_handle_formats_by_bytes_or_units_and_a_bad_range_writes_nothing() {
    use quorate::crdt::doc::TextOp;

    let on = attribute("bold", "true");
    let insertion = FormattedOp::new(TextOp::Insert("x".into()), on.clone());
    let mut doc = doc(1);
    let mut edit = doc.edit(NOW);
    let mut text = edit.text("text");
    text.push_str("é😀ab").unwrap();
    text.format_utf8(2, 4, &on).unwrap();
    text.format_utf16(4, 1, &on).unwrap();
    assert!(text.format_utf8(0, 3, &on).is_err());
    assert!(text.format_utf16(0, 2, &on).is_err());
    assert!(text.format_utf16(3, usize::MAX, &on).is_err());
    assert!(
        text.apply_delta_utf16(&[insertion.clone(), TextOp::DeleteUtf16(6).into()])
            .is_err()
    );
    text.apply_delta_utf16(&[insertion]).unwrap();
    assert_eq!(bold(&doc, &texts()[0]), "x😀b");
}
