//! The UTF-8 methods of a text, against a `String`.

use quorate::crdt::doc::{DocError, Stick, TextOp};

use super::{test, *};

const NOW: Micros = Micros(1);

/// What a method must say about an offset: the UTF-16 index, or the error.
fn expected(model: &str, offset: usize) -> Result<usize, DocError> {
    match model.get(..offset) {
        Some(prefix) => Ok(prefix.encode_utf16().count()),
        None if offset > model.len() => Err(DocError::OutOfText {
            index: offset,
            len: model.len(),
        }),
        None => Err(DocError::InsideCharacter { offset }),
    }
}

#[test]
fn edits_at_any_offset_do_what_a_string_does() {
    let (text, mut random) = (place("text", Shape::Text), Random::new(1));
    let (mut doc, mut model, mut copy) = (doc(1), String::new(), String::new());
    doc.watch(true);
    for _ in 0..2_000 {
        let offset = random.index(model.len() + 3);
        let index = expected(&model, offset);
        assert_eq!(doc.utf8_to_utf16(&text, offset), index);
        if let Ok(index) = index {
            assert_eq!(doc.utf16_to_utf8(&text, index), Ok(offset));
            for stick in [Stick::Left, Stick::Right] {
                let cursor = doc.cursor_utf8(&text, offset, stick).unwrap();
                assert_eq!(doc.cursor_index_utf16(&text, &cursor), index);
                assert_eq!(doc.cursor_index_utf8(&text, &cursor), offset);
            }
        }
        if random.chance(600) {
            let times = if random.chance(10) { 100 } else { 1 };
            let string = ["a", "é", "€", "😀", "x😀é"][random.index(5)].repeat(times);
            assert_eq!(
                doc.insert_text_utf8(NOW, &text, offset, &string),
                index.map(drop)
            );
            if index.is_ok() {
                model.insert_str(offset, &string);
            }
        } else {
            let length = random.index(8);
            let result = index.and(expected(&model, offset + length)).map(drop);
            assert_eq!(doc.delete_text_utf8(NOW, &text, offset, length), result);
            if result.is_ok() {
                model.replace_range(offset..offset + length, "");
            }
        }
        assert_eq!(doc.read_text(&text), model);
        assert_eq!(doc.text_len_utf8(&text), model.len());
        if random.chance(100) {
            for (_, ops) in doc.text_changes() {
                let mut replaced = copy.clone();
                for (range, string) in TextOp::to_utf8(&ops, &copy).unwrap() {
                    replaced.replace_range(range, string);
                }
                TextOp::apply(&ops, &mut copy).unwrap();
                assert_eq!(replaced, model);
            }
            assert_eq!(copy, model);
            doc.patches();
        }
    }
}

#[test]
fn what_does_not_fit_a_text_is_refused() {
    let (text, mut doc) = (place("text", Shape::Text), doc(1));
    doc.insert_text_utf8(NOW, &text, 0, "é😀").unwrap();
    let mut copy = doc.read_text(&text);
    let inside = DocError::InsidePair { index: 2 };
    let beyond = |index| DocError::OutOfText { index, len: 3 };
    for (index, error) in [
        (2, inside),
        (4, beyond(4)),
        (usize::MAX, beyond(usize::MAX)),
    ] {
        assert_eq!(doc.utf16_to_utf8(&text, index), Err(error));
        let ops = [TextOp::Insert("a".into()), TextOp::DeleteUtf16(index)];
        assert_eq!(TextOp::apply(&ops, &mut copy), Err(error));
    }
    assert!(doc.delete_text_utf8(NOW, &text, 2, usize::MAX).is_err());
    assert_eq!([doc.read_text(&text), copy], ["é😀"; 2]);
    let wrong_shape = Err(DocError::WrongShape { is: Shape::Map });
    assert_eq!(
        doc.utf8_to_utf16(&place("text", Shape::Map), 0),
        wrong_shape
    );
}

#[cfg(feature = "serde")]
#[test]
fn a_handle_edits_where_find_points() {
    let mut doc = doc(1);
    doc.edit(NOW).text("text").push_str("é😀 old end").unwrap();
    let offset = doc.text("text").find("old").unwrap();
    doc.edit(NOW).text("text").delete_utf8(offset, 3).unwrap();
    doc.edit(NOW)
        .text("text")
        .insert_utf8(offset, "new")
        .unwrap();
    assert_eq!(doc.text("text"), "é😀 new end");
}
