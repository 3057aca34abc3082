//! Estimates what each value takes in a compressed file, which stores repeated bytes only once.
//!
//! It imitates LZ77 without writing any output. Bytes that repeat earlier ones cost one *reference*, however many they
//! are. Every other byte is a *literal*.

use alloc::vec;
use alloc::vec::Vec;

use quorate_crdt::internal::path::common_prefix;

/// The length of the shortest repetition that is replaced by a reference.
const WINDOW: usize = 4;
/// About what a reference takes.
const REFERENCE_BYTES: usize = 2;

pub(super) struct Compression {
    /// All keys and values so far.
    seen: Vec<u8>,
    /// For each 16-bit hash, where in `seen` the last window with that hash starts. Different windows can have one
    /// hash, so the bytes there still have to be compared.
    starts: Vec<usize>,
}

impl Compression {
    pub(super) fn new() -> Self {
        Self {
            seen: Vec::new(),
            starts: vec![0; 1 << 16],
        }
    }

    /// The compressed size of a key and a value that follow those of the earlier calls.
    pub(super) fn size(&mut self, key: &[u8], value: &[u8]) -> usize {
        let mut at = self.seen.len();
        self.seen.extend_from_slice(key);
        self.seen.extend_from_slice(value);
        let mut literals = 0;
        let mut references = 0;
        while let Some(window) = self.seen[at..].first_chunk::<WINDOW>() {
            let slot = u32::from_le_bytes(*window).wrapping_mul(0x9e37_79b1) >> 16;
            let earlier = core::mem::replace(&mut self.starts[slot as usize], at);
            let length = if earlier < at {
                common_prefix(&self.seen[earlier..], &self.seen[at..])
            } else {
                0
            };
            if length >= WINDOW {
                references += REFERENCE_BYTES;
                at += length;
            } else {
                literals += 1;
                at += 1;
            }
        }
        literals += self.seen.len() - at;
        // The entropy coder saves about a quarter of text.
        if value.is_ascii() {
            literals -= literals / 4;
        }
        references + literals
    }
}
