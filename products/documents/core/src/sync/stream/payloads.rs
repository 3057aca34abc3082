//! Payloads in a stream, with short forms for numbers and for keystrokes.

use alloc::vec::Vec;

use quorate_base::codec::{DecodeError, Reader, put_varint};

use super::{Stream, read_index};

/// The end of a keystroke's payload: its writer and its length, which the next keystroke repeats.
pub(super) type Ending = [u8; 7];

/// The forms of a payload, in the two bits below its length.
const VERBATIM: usize = 0;
const DIGITS: usize = 1;
const SAME_ENDING: usize = 2;

/// A character of a number takes four bits: its distance from this one. Zero is padding.
const BEFORE_DIGITS: u8 = b',';

impl Stream {
    pub(super) fn put_payload(&mut self, out: &mut Vec<u8>, payload: &[u8]) {
        if payload.iter().all(|byte| matches!(byte, b'-'..=b'9')) {
            put_varint(out, (4 * payload.len().div_ceil(2) + DIGITS) as u64);
            let mut rest = payload;
            while let [low, after @ ..] = rest {
                let high;
                (high, rest) = after.split_first().unwrap_or((&BEFORE_DIGITS, &[]));
                out.push((high - BEFORE_DIGITS) << 4 | (low - BEFORE_DIGITS));
            }
            return;
        }
        let (bytes, form) = match payload.split_last_chunk() {
            Some((front, ending)) if *ending == self.ending => (front, SAME_ENDING),
            _ => (payload, VERBATIM),
        };
        self.note_ending(payload);
        put_varint(out, (4 * bytes.len() + form) as u64);
        out.extend_from_slice(bytes);
    }

    /// Reads a payload whose first bytes, `omitted`, were not sent.
    pub(super) fn read_payload(
        &mut self,
        reader: &mut Reader<'_>,
        omitted: &[u8],
    ) -> Result<Vec<u8>, DecodeError> {
        let head = read_index(reader, usize::MAX)?;
        let (len, form) = (head / 4, head % 4);
        let bytes = reader.take(len)?;
        let ending: &[u8] = match form {
            VERBATIM => {
                self.note_ending(bytes);
                &[]
            }
            SAME_ENDING => &self.ending,
            DIGITS => {
                let mut payload = Vec::with_capacity(omitted.len() + 2 * len);
                payload.extend_from_slice(omitted);
                for pair in bytes {
                    payload.push(BEFORE_DIGITS + (pair & 15));
                    if pair >> 4 != 0 {
                        payload.push(BEFORE_DIGITS + (pair >> 4));
                    }
                }
                return Ok(payload);
            }
            _ => return Err(super::bad(reader)),
        };
        Ok([omitted, bytes, ending].concat())
    }

    fn note_ending(&mut self, payload: &[u8]) {
        if let Some(ending) = payload.last_chunk() {
            self.ending = *ending;
        }
    }
}
