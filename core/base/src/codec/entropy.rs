//! An order-0 entropy coder for columns of bytes (rANS: Duda, 2013).
//!
//! ```text
//! column = length, size of body, body       the body is the bytes themselves if it is as long
//! body   = frequency…, state, word…         a frequency of zero is followed by the number of further zeros
//! ```

use alloc::vec;
use alloc::vec::Vec;

use super::{Reader, put_bytes, put_varint};

/// Frequencies add up to this.
const TOTAL: u32 = 1 << 12;
/// The lowest state, and the unit in which it is refilled.
const WORD: u32 = 1 << 16;

/// An entropy-coded column of bytes that has not been decoded yet.
#[derive(Clone, Copy, Debug, Default)]
#[doc(hidden)]
pub struct Coded<'a> {
    /// The decoded length in bytes. The size of the encoded body does not limit it.
    #[doc(hidden)]
    pub len: usize,
    body: &'a [u8],
}

#[doc(hidden)]
pub fn put_coded(out: &mut Vec<u8>, bytes: &[u8]) {
    let (frequencies, mut starts, mut body) = (frequencies(bytes), [0; 257], Vec::new());
    for (symbol, &frequency) in frequencies.iter().enumerate() {
        starts[symbol + 1] = starts[symbol] + frequency;
        match body.last_mut() {
            _ if frequency > 0 => put_varint(&mut body, frequency.into()),
            Some(zeros) if frequencies[symbol - 1] == 0 => *zeros += 1,
            _ => body.extend_from_slice(&[0, 0]),
        }
    }
    // The decoder runs in the opposite direction.
    let (table, mut state) = (body.len(), WORD);
    for &byte in bytes.iter().rev() {
        let frequency = frequencies[usize::from(byte)];
        if state >> 20 >= frequency {
            body.extend_from_slice(&state.to_le_bytes()[..2]);
            state /= WORD;
        }
        state = state / frequency * TOTAL + state % frequency + starts[usize::from(byte)];
    }
    body.extend_from_slice(&state.to_le_bytes());
    body[table..].reverse();
    put_varint(out, bytes.len() as u64);
    put_bytes(
        out,
        if body.len() < bytes.len() {
            &body
        } else {
            bytes
        },
    );
}

impl<'a> Coded<'a> {
    #[doc(hidden)]
    pub fn read(reader: &mut Reader<'a>) -> Option<Self> {
        let len = usize::try_from(reader.varint().ok()?).ok()?;
        Some(Self {
            len,
            body: reader.bytes().ok()?,
        })
    }

    #[doc(hidden)]
    pub fn decode(self) -> Option<Vec<u8>> {
        if self.body.len() == self.len {
            return Some(self.body.to_vec());
        }
        // For each slot: its offset among those of its symbol, the frequency less one, and the symbol.
        let (mut reader, mut slots, mut symbol, mut filled) =
            (Reader::new(self.body), [0_u32; TOTAL as usize], 0, 0);
        while symbol < 256 {
            let frequency = u32::try_from(reader.varint().ok()?).ok()?;
            for offset in 0..frequency {
                *slots.get_mut(filled)? = offset << 20 | (frequency - 1) << 8 | symbol;
                filled += 1;
            }
            symbol += 1 + if frequency == 0 {
                reader.byte().ok()?.into()
            } else {
                0
            };
        }
        let (&state, mut words) = reader.ahead().split_first_chunk()?;
        let (mut state, mut bytes) = (
            u32::from_be_bytes(state),
            vec![slots[0].to_le_bytes()[0]; self.len],
        );
        // A column of one symbol never changes the state.
        let is_constant = slots[0] >> 8 == TOTAL - 1;
        for byte in if is_constant { &mut [] } else { &mut bytes[..] } {
            let slot = slots[(state % TOTAL) as usize];
            *byte = slot.to_le_bytes()[0];
            state = ((slot >> 8) % TOTAL + 1) * (state / TOTAL) + (slot >> 20);
            if state < WORD {
                let [high, low, rest @ ..] = words else {
                    return None;
                };
                (state, words) = (
                    state * WORD + u32::from(*high) * 256 + u32::from(*low),
                    rest,
                );
            }
        }
        (state == WORD && words.is_empty()).then_some(bytes)
    }
}

/// The share of each byte value in [`TOTAL`], which is positive for those that occur.
fn frequencies(bytes: &[u8]) -> [u32; 256] {
    let mut counts = [0_u64; 256];
    for &byte in bytes {
        counts[usize::from(byte)] += 1;
    }
    let spare = u64::from(TOTAL) - counts.iter().filter(|&&count| count > 0).count() as u64;
    let (mut frequencies, mut seen, mut given) = ([0; 256], 0, 0);
    for (symbol, &count) in counts.iter().enumerate() {
        if count > 0 {
            seen += count;
            let due = u32::try_from(seen * spare / bytes.len() as u64).unwrap_or(0);
            (frequencies[symbol], given) = (1 + due - given, due);
        }
    }
    frequencies
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Random;

    #[test]
    fn bytes_come_back_and_take_about_their_entropy() {
        let mut random = Random::new(1);
        for bits in 0..=8 {
            for len in [0, 1, 9, 300, 20_000] {
                let bytes: Vec<u8> = (0..len)
                    .map(|_| !random.below(1 << bits).to_le_bytes()[0])
                    .collect();
                let mut coded = Vec::new();
                put_coded(&mut coded, &bytes);
                assert!(
                    coded.len() <= len * bits / 8 + 20 + (2 << bits),
                    "{} of {len} × {bits} bits",
                    coded.len()
                );
                assert_eq!(
                    Coded::read(&mut Reader::new(&coded)).and_then(Coded::decode),
                    Some(bytes)
                );
            }
        }
    }
}
