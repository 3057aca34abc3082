//! Another user's edit arrives between two keystrokes. The second reuses the mark or the position of the first, but
//! must change nothing except for its own character.

use quorate::crdt::doc::{FormattedOp, TextOp};
use quorate_testing::sweep;

use super::super::{test, *};
use super::model::{Model, random_attributes};
use super::{NOW, texts};

/// Formats, inserts or deletes within the last four characters before `cursor`. Returns where the cursor is then.
fn edit_before(doc: &mut Doc, text: &Place, cursor: usize, random: &mut Random) -> usize {
    let start = cursor - 1 - random.index(cursor.min(4));
    let length = 1 + random.index(cursor - start);
    let (op, moved) = match random.below(4) {
        0 => (TextOp::Insert("R".into()), cursor + 1),
        1 => (TextOp::DeleteUtf16(length), cursor - length),
        _ => (TextOp::RetainUtf16(length), cursor),
    };
    let ops = [
        TextOp::RetainUtf16(start).into(),
        FormattedOp::new(op, random_attributes(random)),
    ];
    doc.apply_text_delta_utf16(NOW, text, &ops).unwrap();
    moved
}

#[test]
fn a_keystroke_after_a_remote_edit_changes_only_its_own_character() {
    sweep(300, |seed| {
        let mut random = Random::new(seed);
        let text = &texts()[random.index(2)];
        let [mut typist, mut other] = [1, 2].map(doc);
        typist.insert_text_utf16(NOW, text, 0, "()").unwrap();
        let (mut cursor, attributes) = (1, random_attributes(&mut random));
        for letter in 'a'..='p' {
            let mut expected = Model::of(&typist, text);
            // An editor passes the attributes of each keystroke, and a plain insertion inherits them.
            if random.chance(800) {
                let keystroke = FormattedOp::new(TextOp::Insert(letter.into()), attributes.clone());
                let ops = [TextOp::RetainUtf16(cursor).into(), keystroke];
                typist.apply_text_delta_utf16(NOW, text, &ops).unwrap();
                expected.apply(&ops).unwrap();
            } else {
                typist
                    .insert_text_utf16(NOW, text, cursor, &letter.to_string())
                    .unwrap();
                expected.type_text(cursor, &letter.to_string());
            }
            cursor += 1;
            assert_eq!(Model::of(&typist, text), expected, "after {letter}");

            if random.chance(400) {
                exchange(&mut typist, &mut other);
                assert_eq!(Model::of(&other, text), expected);
                cursor = edit_before(&mut other, text, cursor, &mut random);
                typist.merge(&other).unwrap();
            }
        }
    });
}
