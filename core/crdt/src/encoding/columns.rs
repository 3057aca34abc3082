//! Bit-packed columns of integers. A column holds the values of one field for all entries.
//!
//! A row format needs at least one byte per field and entry. The values in a column are similar, so they are packed in
//! blocks of [`BLOCK_LEN`]: one byte for the bit width, followed by that many bits per value. A column of zeros takes
//! one byte per block, and an outlier widens only its own block. A block of fewer than [`MIN_PACKED_LEN`] values is
//! written as varints, which is shorter.
//!
//! A column can thus take less than one bit per entry, so a malicious message could announce millions of entries in a
//! few bytes. To prevent this, [`put_padded`] pads the output with zeros to at least one byte per entry, and decoders
//! reject a count that exceeds the remaining bytes. Real data is long enough without padding.

use alloc::vec::Vec;

use crate::codec::{DecodeError, Reader, Sink, put_varint};
pub(crate) use crate::codec::{unzigzag, zigzag};
use crate::collections::integers::narrow;

const BLOCK_LEN: usize = 64;
pub(super) const MIN_PACKED_LEN: usize = 8;

const EXPECTED_BLOCK: &str = "a block of minimal width";

/// Writes a column, without its length.
pub(super) fn put_column(out: &mut Vec<u8>, values: impl IntoIterator<Item = u64>) {
    let mut values = values.into_iter();
    if values.size_hint().1.is_some_and(|max| max < MIN_PACKED_LEN) {
        let mut few = [0; MIN_PACKED_LEN];
        let len = few
            .iter_mut()
            .zip(values)
            .map(|(slot, value)| *slot = value)
            .count();
        return put_block(out, &few[..len]);
    }
    loop {
        let mut block = [0; BLOCK_LEN];
        let mut len = 0;
        for (slot, value) in block.iter_mut().zip(&mut values) {
            *slot = value;
            len += 1;
        }
        put_block(out, &block[..len]);
        if len < BLOCK_LEN {
            return;
        }
    }
}

/// Builds a column one value at a time, so that one pass over the entries can fill several columns.
#[derive(Clone, Debug)]
pub(super) struct ColumnEncoder {
    /// The encoded blocks that are complete.
    packed: Vec<u8>,
    block: [u64; BLOCK_LEN],
    /// The number of values in `block`.
    len: usize,
}

impl ColumnEncoder {
    pub(super) const fn new() -> Self {
        Self {
            packed: Vec::new(),
            block: [0; BLOCK_LEN],
            len: 0,
        }
    }

    #[inline]
    pub(super) fn push(&mut self, value: u64) {
        if self.len >= BLOCK_LEN {
            put_block(&mut self.packed, &self.block);
            self.len = 0;
        }
        self.block[self.len] = value;
        self.len += 1;
    }

    /// Writes the column, as [`put_column`] does.
    pub(super) fn put(&self, out: &mut Vec<u8>) {
        out.put(&self.packed);
        put_block(out, &self.block[..self.len]);
    }
}

/// An iterator over a validated column. It unpacks values directly from the message, so it allocates nothing, however
/// many values the message announces.
#[derive(Clone, Debug)]
pub(super) struct Column<'a> {
    /// A reader at the start of the next block.
    blocks: Reader<'a>,
    /// The number of values after the current block.
    remaining: usize,
    /// The block that is being unpacked.
    block: Block<'a>,
}

/// Validates a column of `len` values and returns an iterator over it. The caller must have checked `len` against the
/// size of the input.
pub(super) fn read_column<'a>(
    reader: &mut Reader<'a>,
    len: usize,
) -> Result<Column<'a>, DecodeError> {
    let blocks = reader.clone();
    let mut left = len;
    while left > 0 {
        let len = left.min(BLOCK_LEN);
        if len < MIN_PACKED_LEN {
            for _ in 0..len {
                reader.varint()?;
            }
        } else {
            let offset = reader.offset();
            if !Block::read(reader, len)?.is_canonical() {
                return Err(Reader::bad_value(offset, EXPECTED_BLOCK));
            }
        }
        left -= len;
    }
    Ok(Column {
        blocks,
        remaining: len,
        block: Block::default(),
    })
}

/// Writes a column of indices into a list of `choices` items. Writes nothing if the list has at most one item, because
/// every index is then zero.
pub(super) fn put_choices(
    out: &mut Vec<u8>,
    choices: usize,
    values: impl IntoIterator<Item = u64>,
) {
    if choices > 1 {
        put_column(out, values);
    }
}

/// Reads what [`put_choices`] wrote. The caller must check that each value is below `choices`.
pub(super) fn read_choices<'a>(
    reader: &mut Reader<'a>,
    choices: usize,
    len: usize,
) -> Result<Column<'a>, DecodeError> {
    match choices {
        0 | 1 => Ok(Column::zeros(len)),
        _ => read_column(reader, len),
    }
}

/// Calls `write`, then pads its output with zeros to at least `entries` bytes.
pub(super) fn put_padded(out: &mut Vec<u8>, entries: usize, write: impl FnOnce(&mut Vec<u8>)) {
    let start = out.len();
    write(out);
    if out.len() < start + entries {
        out.resize(start + entries, 0);
    }
}

/// Reads what [`put_padded`] wrote.
pub(super) fn read_padded<'a, T>(
    reader: &mut Reader<'a>,
    entries: usize,
    read: impl FnOnce(&mut Reader<'a>) -> Result<T, DecodeError>,
) -> Result<T, DecodeError> {
    let start = reader.offset();
    let value = read(reader)?;
    while reader.offset() - start < entries {
        let offset = reader.offset();
        if reader.byte()? != 0 {
            return Err(Reader::bad_value(offset, "zero padding"));
        }
    }
    Ok(value)
}

impl Column<'_> {
    /// Creates a column of `len` zeros, for a field that the encoding omits.
    pub(super) fn zeros(len: usize) -> Self {
        Self {
            blocks: Reader::new(&[]),
            remaining: 0,
            block: Block {
                len,
                ..Block::default()
            },
        }
    }

    /// Returns the next value after the current block: a varint, or the first value of the next packed block.
    #[inline(never)]
    fn next_block(&mut self) -> Option<u64> {
        match self.remaining.min(BLOCK_LEN) {
            0 => None,
            1..MIN_PACKED_LEN => {
                self.remaining -= 1;
                Some(expect_valid(self.blocks.varint()))
            }
            len => {
                self.remaining -= len;
                self.block = expect_valid(Block::read(&mut self.blocks, len));
                self.block.next()
            }
        }
    }
}

impl Iterator for Column<'_> {
    type Item = u64;

    fn next(&mut self) -> Option<u64> {
        self.block.next().or_else(|| self.next_block())
    }
}

/// Unwraps the result of reading bytes that [`read_column`] has validated. It avoids `unwrap`, which would link the
/// error's formatting code into the WebAssembly modules.
fn expect_valid<T>(read: Result<T, DecodeError>) -> T {
    let Ok(value) = read else {
        panic!("the column was checked when it was read");
    };
    value
}

/// An iterator over one block of bit-packed values.
#[derive(Clone, Debug, Default)]
struct Block<'a> {
    /// The message from the start of the packed values to its end. Including the bytes after the block lets nearly
    /// every value be extracted with one eight-byte load.
    bytes: &'a [u8],
    /// The bit offset of the next value.
    bit_offset: usize,
    /// The number of bits per value.
    width: usize,
    /// A mask of the lowest `width` bits.
    mask: u64,
    /// The number of remaining values.
    len: usize,
}

impl<'a> Block<'a> {
    /// Reads a block of `len` values, without checking that its width is minimal.
    fn read(reader: &mut Reader<'a>, len: usize) -> Result<Self, DecodeError> {
        let offset = reader.offset();
        let width = reader.byte()?;
        let unused = 64_u32.checked_sub(width.into());
        let unused = unused.ok_or(Reader::bad_value(offset, EXPECTED_BLOCK))?;
        let block = Self {
            bytes: reader.ahead(),
            bit_offset: 0,
            width: width.into(),
            mask: u64::MAX.checked_shr(unused).unwrap_or(0),
            len,
        };
        reader.take(block.bits().div_ceil(8))?;
        Ok(block)
    }

    /// Returns whether the block is canonical: some value needs the full width, and the padding bits are zero.
    fn is_canonical(&self) -> bool {
        let bit = |bit_offset: usize| self.bytes[bit_offset / 8] >> (bit_offset % 8) & 1;
        let mut top_bits = (1..=self.len).map(|end| bit(end * self.width - 1));
        let needs_full_width = self.width == 0 || top_bits.any(|bit| bit == 1);
        let padding = self.bits()..self.bits().next_multiple_of(8);
        needs_full_width && padding.map(bit).all(|bit| bit == 0)
    }

    fn bits(&self) -> usize {
        self.len * self.width
    }
}

impl Iterator for Block<'_> {
    type Item = u64;

    fn next(&mut self) -> Option<u64> {
        self.len = self.len.checked_sub(1)?;
        if self.mask == 0 {
            return Some(0);
        }
        let ((_, rest), skipped) = (
            self.bytes.split_at_checked(self.bit_offset / 8)?,
            self.bit_offset % 8,
        );
        self.bit_offset += self.width;
        let bits = match rest.first_chunk() {
            // Up to 7 bits are skipped, so a value of up to 57 bits fits into one 64-bit load.
            Some(eight) if self.width <= 57 => u64::from_le_bytes(*eight) >> skipped,
            _ => read_wide(rest, skipped),
        };
        Some(bits & self.mask)
    }
}

/// Returns the 64 bits after the first `skipped` bits. This slow path handles a value that spans nine bytes, or that is
/// near the end of the message.
#[inline(never)]
fn read_wide(rest: &[u8], skipped: usize) -> u64 {
    let mut bytes = [0; 9];
    let len = rest.len().min(bytes.len());
    bytes[..len].copy_from_slice(&rest[..len]);
    let [low @ .., high] = bytes;
    let high = u64::from(high) << (63 - skipped) << 1;
    u64::from_le_bytes(low) >> skipped | high
}

/// Writes one block. It is not inlined, because inlined copies would make up a tenth of the size of a WebAssembly
/// module.
#[inline(never)]
fn put_block(out: &mut Vec<u8>, block: &[u64]) {
    if block.len() < MIN_PACKED_LEN {
        for &value in block {
            put_varint(out, value);
        }
    } else {
        put_packed_block(out, block);
    }
}

/// Writes a block with the bit width of its largest value.
fn put_packed_block(out: &mut Vec<u8>, block: &[u64]) {
    let width = width(block);
    out.put(&[width]);
    if width == 0 {
        return;
    }
    let (mut bits, mut filled) = (0, 0);
    for &value in block {
        bits |= value << filled;
        filled += u32::from(width);
        if filled >= u64::BITS {
            out.put(&bits.to_le_bytes());
            filled -= u64::BITS;
            // Carry over the bits that did not fit. There are none if the value ended on the word boundary.
            bits = value.checked_shr(u32::from(width) - filled).unwrap_or(0);
        }
    }
    out.put(&bits.to_le_bytes()[..filled.div_ceil(8) as usize]);
}

/// Returns the bit width of the largest value.
fn width(block: &[u64]) -> u8 {
    let all = block.iter().fold(0, |all, value| all | value);
    narrow::<_, u8>(all.bit_width())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::{Kind, frame, unframe};

    fn round_trip(values: &[u64]) -> usize {
        let bytes = frame(Kind::State, |out| put_column(out, values.iter().copied()));
        let mut column = ColumnEncoder::new();
        for &value in values {
            column.push(value);
        }
        assert_eq!(frame(Kind::State, |out| column.put(out)), bytes);
        let mut reader = unframe(Kind::State, &bytes).unwrap();
        let back = read_column(&mut reader, values.len()).unwrap();
        assert_eq!(back.collect::<Vec<_>>(), values);
        reader.finish().unwrap();
        bytes.len() - 8
    }

    #[test]
    fn columns_of_every_length_and_width_round_trip() {
        for len in [0, 1, 7, 8, 9, 63, 64, 65, 71, 72, 128, 200] {
            for width in 0..=64_u32 {
                let largest = u64::MAX.checked_shr(64 - width).unwrap_or(0);
                let value = |index: u64| index.wrapping_mul(0x9e37_79b9_7f4a_7c15) & largest;
                round_trip(&(0..len).map(value).collect::<Vec<_>>());
            }
        }
    }

    #[test]
    fn small_values_pack_tightly_and_an_outlier_widens_only_its_block() {
        assert_eq!(round_trip(&[0; 640]), 10);
        assert_eq!(round_trip(&[1; 640]), 10 * 9);
        let mut values = [1; 640];
        values[0] = u64::MAX;
        assert_eq!(round_trip(&values), 9 * 9 + 1 + 512);
    }

    #[test]
    fn a_non_canonical_block_is_rejected() {
        let refused = |body: &[u8]| {
            let bytes = frame(Kind::State, |out| out.put(body));
            let mut reader = unframe(Kind::State, &bytes).unwrap();
            read_column(&mut reader, 9).is_err()
        };
        assert!(!refused(&[1, 0xff, 1]));
        assert!(refused(&[2, 0x55, 0x55, 1]), "the width is not minimal");
        assert!(refused(&[1, 0xff, 3]), "a padding bit is set");
        assert!(refused(&[65]), "the width exceeds 64");
    }

    #[test]
    fn padding_is_zeros_up_to_one_byte_per_entry() {
        let filled = frame(Kind::State, |out| {
            put_padded(out, 9, |out| put_column(out, [0; 9]));
        });
        assert_eq!(filled.len(), 8 + 9);
        let read = |body: &[u8]| {
            let bytes = frame(Kind::State, |out| out.put(body));
            let mut reader = unframe(Kind::State, &bytes).unwrap();
            let read = read_padded(&mut reader, 9, |reader| read_column(reader, 9));
            read.is_ok() && reader.finish().is_ok()
        };
        assert!(read(&[0; 9]));
        assert!(!read(&[0; 8]));
        assert!(!read(&[0; 10]));
        assert!(!read(&[0, 0, 0, 1, 0, 0, 0, 0, 0]));
    }

    #[test]
    fn zigzag_round_trips_both_signs() {
        for difference in [0, 1, 2, u64::MAX, 1 << 63, u64::MAX >> 1] {
            assert_eq!(unzigzag(zigzag(difference)), difference);
        }
        assert_eq!(zigzag(u64::MAX), 1, "minus one");
    }
}
