//! Recognizes the encodings of updates in messages, so that a run can report which it has reached.

use super::network::{ALL, CHUNK};

const UPDATE: u8 = 3;

pub(super) fn is_packed(message: &[u8]) -> bool {
    let message = message.trim_prefix(&[CHUNK]);
    matches!(message, [UPDATE | ALL, b'Q', b'R', _, 129, ..])
}

pub(super) fn is_partial(message: &[u8]) -> bool {
    let message = message.trim_prefix(&[CHUNK]);
    matches!(message, [UPDATE, b'Q', b'R', 11, 0..128, 18, ..])
}
