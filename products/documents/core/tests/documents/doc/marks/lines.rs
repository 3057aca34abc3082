//! In a text of blocks, typing stays in its line. Each line consists of one repeated letter.

use std::collections::BTreeSet;

use quorate::Random;
use quorate::crdt::doc::TextOp;

use super::{test, *};

fn insert(doc: &mut Doc, text: &Place, index: usize, string: String) {
    let ops = [TextOp::RetainUtf16(index), TextOp::Insert(string)].map(FormattedOp::from);
    doc.apply_text_delta_utf16(NOW, text, &ops).unwrap();
}

#[test]
fn added_and_undone_lines_take_no_typing_of_other_lines() {
    quorate_testing::sweep(2_000, |seed| {
        let random = &mut Random::new(seed);
        let text = &texts()[random.index(2)];
        let mut docs = [1, 2, 3].map(|node| doc(3 * seed + node));
        docs[0].insert_text_utf16(NOW, text, 0, "a\nb\n").unwrap();
        for doc in &mut docs {
            doc.configure_blocks(text);
            doc.watch(true);
        }
        exchange_all(&mut docs);
        let mut length = 4;
        for name in ('\u{4e00}'..).take(40) {
            docs.swap(0, random.index(3));
            let [own, other, _] = &mut docs;
            let letters: Vec<char> = own.read_text(text).chars().collect();
            let index = random.index(letters.len());
            let start = letters[..index]
                .iter()
                .rposition(|&it| it == '\n')
                .map_or(0, |it| it + 1);
            match random.below(6) {
                0 => exchange(own, other),
                1 | 2 => {
                    own.changes();
                    insert(own, text, start, "\n".into());
                    let undo = own.changes().1;
                    insert(own, text, start, name.into());
                    if random.chance(300) {
                        own.undo(NOW, &undo).unwrap();
                    }
                    length += 2;
                }
                _ => {
                    insert(
                        own,
                        text,
                        [start, index][random.index(2)],
                        letters[start].into(),
                    );
                    length += 1;
                }
            }
        }
        exchange_all(&mut docs);
        let merged = reopen(&docs[0]).read_text(text);
        assert_eq!(merged.chars().count(), length);
        for line in merged.lines() {
            assert_eq!(line.chars().collect::<BTreeSet<_>>().len(), 1, "{merged:?}");
        }
    });
}

fn exchange_all([a, b, c]: &mut [Doc; 3]) {
    exchange(a, b);
    exchange(a, c);
    exchange(a, b);
}
