//! How edits divide a text into runs and positions, which decides the size of documents and updates.

use quorate::codec::hash;
use quorate::crdt::VersionVector;

use super::text::text;
use super::{test, *};

const NOW: Micros = Micros(1);

/// The length in bytes of each stored run.
fn runs(doc: &Doc) -> Vec<usize> {
    doc.check_invariants();
    doc.stored_characters()
        .chunk_by(|one, next| one.run == next.run)
        .map(|run| run.iter().map(|stored| stored.character.len_utf8()).sum())
        .collect()
}

#[test]
fn a_run_holds_up_to_255_bytes_of_whole_characters() {
    for last in ["a", "é", "€", "😀"] {
        let width = last.len();
        for bytes in 254..=255 + width {
            let string = "-".repeat(bytes % width) + &last.repeat(bytes / width);
            let expected = if bytes <= 255 {
                vec![bytes]
            } else {
                vec![bytes - width, width]
            };
            let (mut pasted, mut typed, mut backwards) = (doc(1), doc(1), doc(1));
            pasted.insert_text_utf16(NOW, &text(), 0, &string).unwrap();
            backwards.insert_text_utf16(NOW, &text(), 0, ".").unwrap();
            for character in string.chars().map(String::from) {
                typed
                    .insert_text_utf16(NOW, &text(), typed.text_len_utf16(&text()), &character)
                    .unwrap();
                backwards
                    .insert_text_utf16(NOW, &text(), 0, &character)
                    .unwrap();
            }
            for doc in [reopen(&typed), pasted, typed] {
                assert_eq!(
                    (runs(&doc), doc.read_text(&text())),
                    (expected.clone(), string.clone())
                );
                // The format has no such limit: this is one run, after the text and its length.
                assert!(doc.full_state().live[0].payload.len() <= 2 + bytes + 10);
            }
            let mut reversed = runs(&backwards);
            reversed.reverse();
            assert_eq!(reversed[1..], expected);
            let string: String = string.chars().rev().chain(['.']).collect();
            assert_eq!(reopen(&backwards).read_text(&text()), string);
        }
    }
}

#[test]
fn a_range_is_deleted_at_either_end_of_a_full_run() {
    for character in ["a", "é", "€", "😀"] {
        let (full, units) = (255 / character.len(), character.encode_utf16().count());
        let mut base = doc(1);
        base.insert_text_utf16(NOW, &text(), 0, &character.repeat(2 * full + 1))
            .unwrap();
        for first in [0, 1, full - 1, full] {
            for count in [1, full - 1, full, full + 1] {
                let (mut author, mut reader) = (base.clone(), doc(2));
                exchange(&mut author, &mut reader);
                author
                    .delete_text_utf16(NOW, &text(), first * units, count * units)
                    .unwrap();
                exchange(&mut author, &mut reader);
                for doc in [author, reader] {
                    doc.check_invariants();
                    assert_eq!(
                        doc.read_text(&text()),
                        character.repeat(2 * full + 1 - count)
                    );
                }
            }
        }
    }
}

/// Three users type, backspace, move their carets, undo and reload in two texts. Returns the text events and the
/// tombstones of every edit, and those of the final state.
fn session(seed: u64) -> Vec<u8> {
    let (mut random, mut bytes) = (Random::new(seed), Vec::new());
    let texts = [text(), place("other", Shape::Text)];
    let (mut docs, mut carets) = ([1, 2, 3].map(doc), [(0, 0); 3]);
    let mut record = |doc: &Doc, since: &VersionVector| {
        let delta = doc.store().delta_since(since).unwrap();
        for event in &delta.live {
            bytes.extend_from_slice(&event.payload);
        }
        for tombstone in &delta.tombstones {
            bytes.extend_from_slice(tombstone.path.as_bytes());
        }
    };
    for turn in 0..150 {
        let user = random.index(3);
        let (own, (which, caret)) = (&mut docs[user], &mut carets[user]);
        if random.chance(150) {
            *own = Doc::load(&own.store().encode(), ReplicaId::first(NodeId(10 + turn))).unwrap();
        }
        own.watch(true);
        own.changes();
        for _ in 0..=random.below(8) {
            let (text, before) = (&texts[*which], own.context().clone());
            let len = own.text_len_utf16(text);
            *caret = len.min(*caret);
            match random.below(16) {
                0 => *which = random.index(2),
                1 => *caret = [0, len, random.index(len + 1)][random.index(3)],
                2..=4 => *caret = caret.saturating_sub(1 + random.index(3)),
                5..=7 if *caret > 0 => {
                    *caret -= 1;
                    own.delete_text_utf16(NOW, text, *caret, 1).unwrap();
                }
                8 => own
                    .delete_text_utf16(NOW, text, *caret, random.index(4).min(len - *caret))
                    .unwrap(),
                9 => {
                    let (_, undo) = own.changes();
                    own.undo(NOW, &undo).unwrap();
                }
                _ => {
                    let string = ["a", "é", "b€", "word"][random.index(4)];
                    own.insert_text_utf16(NOW, text, *caret, string).unwrap();
                    *caret += string.chars().count();
                }
            }
            record(own, &before);
        }
        if random.chance(600) {
            docs.rotate_left(user);
            let [own, other, _] = &mut docs;
            merge_both(own, other);
            docs.rotate_right(user);
        }
    }
    record(&docs[0], &VersionVector::new());
    bytes
}

/// Change these values only together with a deliberate change to how positions are chosen or encoded.
#[test]
fn editing_sessions_produce_the_same_bytes_as_before() {
    let sessions = [1, 2, 3, 4]
        .map(session)
        .map(|bytes| (bytes.len(), hash(&bytes)));
    assert_eq!(
        sessions,
        [
            (16_192, 10_231_389_799_891_233_836),
            (21_080, 5_251_267_766_672_332_172),
            (17_918, 10_790_331_501_324_482_544),
            (18_735, 7_638_137_908_636_504_788),
        ]
    );
}
