//! Marks that no release writes, built as `products/documents/core/TEXT-FORMAT.md` describes them.

use quorate::Micros;
use quorate::codec::{hash, hash_with_seed};
use quorate::crdt::doc::Shape;
use quorate::crdt::{Path, Replicated};

use super::super::{doc, place, test};
use super::model::{Model, attribute};

/// The offsets in a payload whose attribute is `bold: 1`.
const NONCE: usize = 3;
const FLAGS: usize = 6;
const VALUE: usize = 13;

/// Returns whether the first character is bold after its mark was changed, and stored under the key for that.
fn is_bold_with(change: impl FnOnce(&mut [u8])) -> bool {
    let (mut author, text) = (doc(1), place("text", Shape::Text));
    author.insert_text_utf16(Micros(1), &text, 0, "ab").unwrap();
    author
        .format_text_utf16(Micros(1), &text, 0, 1, &attribute("bold", "1"))
        .unwrap();
    let mut state = author.full_state();
    let is_mark = |payload: &[u8]| payload.get(VALUE - 5..=VALUE) == Some(b"bold\x011");
    let mark = state
        .live
        .iter_mut()
        .find(|event| is_mark(&event.payload))
        .unwrap();
    let mut payload = mark.payload.to_vec();
    change(&mut payload);
    let id = hash_with_seed(&payload, hash(text.as_bytes())) >> 32;
    let digits = (0..5).map(|place| b'!' + u8::try_from(id / 94_u64.pow(place) % 94).unwrap());
    let mut segments: Vec<Vec<u8>> = mark.path.segments().map(Vec::from).collect();
    segments[2] = [1].into_iter().chain(digits).collect();
    (mark.path, mark.payload) = (Path::of(&segments), payload[..].into());
    let mut reader = doc(2);
    reader.apply_full(&state).unwrap();
    reader.check_invariants();
    Model::of(&reader, &text).value(0, "bold").is_some()
}

#[test]
fn a_mark_with_an_unknown_flag_or_a_value_that_is_not_json_is_ignored() {
    assert!(is_bold_with(|payload| payload[NONCE] ^= 1));
    assert!(!is_bold_with(|payload| payload[FLAGS] |= 32));
    assert!(!is_bold_with(|payload| payload[VALUE] = b'x'));
}
