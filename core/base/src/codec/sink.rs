//! Writing: bytes, integers, and bytes with their length.

use alloc::vec::Vec;

/// A destination for encoded bytes: a `Vec<u8>`, or a [`Count`] that only measures them.
pub trait Sink {
    /// Appends `bytes` to the output.
    fn put(&mut self, bytes: &[u8]);
}

impl Sink for Vec<u8> {
    #[inline]
    fn put(&mut self, bytes: &[u8]) {
        match bytes {
            // In WebAssembly, copying even one byte is a call into the engine.
            [byte] => self.push(*byte),
            _ => self.extend_from_slice(bytes),
        }
    }
}

/// A sink that counts the bytes written to it without storing them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Count(pub usize);

impl Sink for Count {
    fn put(&mut self, bytes: &[u8]) {
        self.0 += bytes.len();
    }
}

/// Writes an unsigned integer as a minimal LEB128 varint.
#[inline]
pub fn put_varint(sink: &mut impl Sink, mut value: u64) {
    loop {
        let is_last = value < 0x80;
        sink.put(&[value.to_le_bytes()[0] | if is_last { 0 } else { 0x80 }]);
        if is_last {
            return;
        }
        value >>= 7;
    }
}

/// Writes a length-prefixed byte string.
pub fn put_bytes(sink: &mut impl Sink, bytes: &[u8]) {
    put_varint(sink, bytes.len() as u64);
    sink.put(bytes);
}
