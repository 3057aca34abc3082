//! Reading what a stranger wrote, from front to back.

use super::DecodeError;

/// Reads values from a byte slice, usually the body of a frame.
///
/// ```
/// # mod quorate { pub use quorate_base::*; }
/// use quorate::codec::{Reader, put_varint};
///
/// let mut bytes = Vec::new();
/// put_varint(&mut bytes, 300);
/// assert_eq!(bytes, [0xac, 0x02]);
///
/// let mut reader = Reader::new(&bytes);
/// assert_eq!(reader.varint()?, 300);
/// reader.finish()?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Reader<'a> {
    /// What the frame covers, its head included: offsets count from the first byte of the frame.
    pub(super) bytes: &'a [u8],
    pub(super) offset: usize,
}

impl<'a> Reader<'a> {
    /// Creates a reader that decodes values from plain bytes, which have no frame header or checksum. For a frame, use
    /// [`unframe`](super::unframe).
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, offset: 0 }
    }

    /// Returns the offset of the next byte.
    pub fn offset(&self) -> usize {
        self.offset
    }

    /// Reads one byte.
    ///
    /// # Errors
    ///
    /// If no bytes remain.
    pub fn byte(&mut self) -> Result<u8, DecodeError> {
        let &byte = self.bytes.get(self.offset).ok_or(DecodeError::Truncated {
            offset: self.bytes.len(),
        })?;
        self.offset += 1;
        Ok(byte)
    }

    /// Reads an unsigned LEB128 integer.
    ///
    /// # Errors
    ///
    /// If the input ends too early, or the integer exceeds 64 bits or is not in its shortest encoding.
    pub fn varint(&mut self) -> Result<u64, DecodeError> {
        match self.bytes.get(self.offset) {
            Some(&byte) if byte < 0x80 => {
                self.offset += 1;
                Ok(byte.into())
            }
            _ => self.long_varint(),
        }
    }

    #[inline(never)]
    fn long_varint(&mut self) -> Result<u64, DecodeError> {
        let start = self.offset;
        let mut value = 0_u64;
        for shift in (0..64).step_by(7) {
            let byte = self.byte()?;
            let bits = u64::from(byte & 0x7f);
            if bits << shift >> shift != bits {
                break;
            }
            value |= bits << shift;
            if byte & 0x80 == 0 {
                let minimal = byte != 0 || shift == 0;
                return minimal
                    .then_some(value)
                    .ok_or(DecodeError::BadInteger { offset: start });
            }
        }
        Err(DecodeError::BadInteger { offset: start })
    }

    /// Reads a length-prefixed byte string.
    ///
    /// # Errors
    ///
    /// If the length is not a valid integer, or exceeds the remaining input.
    pub fn bytes(&mut self) -> Result<&'a [u8], DecodeError> {
        let start = self.offset;
        let len = usize::try_from(self.varint()?)
            .map_err(|_| DecodeError::BadInteger { offset: start })?;
        self.take(len)
    }

    /// Reads the length of a collection whose items take at least `item_bytes` bytes each.
    ///
    /// # Errors
    ///
    /// If the length is not a valid integer, or the remaining input cannot hold that many items. This check lets you
    /// allocate for the result safely.
    pub fn count(&mut self, item_bytes: usize) -> Result<usize, DecodeError> {
        let start = self.offset;
        let count = usize::try_from(self.varint()?)
            .map_err(|_| DecodeError::BadInteger { offset: start })?;
        if count
            .checked_mul(item_bytes.max(1))
            .is_none_or(|needed| needed > self.rest())
        {
            return Err(DecodeError::Truncated {
                offset: self.bytes.len(),
            });
        }
        Ok(count)
    }

    /// Reads `len` bytes.
    ///
    /// # Errors
    ///
    /// If fewer than `len` bytes remain.
    // Decoders in other crates call this for every value.
    #[inline]
    pub fn take(&mut self, len: usize) -> Result<&'a [u8], DecodeError> {
        let rest = &self.bytes[self.offset..];
        if len > rest.len() {
            return Err(DecodeError::Truncated {
                offset: self.bytes.len(),
            });
        }
        self.offset += len;
        Ok(&rest[..len])
    }

    /// Returns the remaining bytes without consuming them.
    pub fn ahead(&self) -> &'a [u8] {
        &self.bytes[self.offset..]
    }

    /// Returns the number of remaining bytes.
    pub fn rest(&self) -> usize {
        self.bytes.len() - self.offset
    }

    /// Creates a [`DecodeError::BadValue`] for the value that starts at `offset`.
    pub fn bad_value(offset: usize, expected: &'static str) -> DecodeError {
        DecodeError::BadValue { offset, expected }
    }

    /// Checks that all input has been read.
    ///
    /// # Errors
    ///
    /// If any bytes remain.
    pub fn finish(self) -> Result<(), DecodeError> {
        if self.offset < self.bytes.len() {
            return Err(DecodeError::TrailingBytes {
                offset: self.offset,
            });
        }
        Ok(())
    }
}
