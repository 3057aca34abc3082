//! Encodes a serde state with names, unless its types cannot read the names that they write.

use alloc::vec::Vec;
use std::io::{self, Read, Write};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::encoding::without_names;
use super::stack::Stack;
use super::{Snapshot, cbor, is_unknown_name};

/// Starts a state without names. No CBOR item starts with this byte.
const UNNAMED: u8 = 0xff;
/// So much of a state is read again to choose its encoding.
const SAMPLE_BYTES: usize = 1 << 20;

pub(super) fn write<T: Serialize + DeserializeOwned>(
    state: &T,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut sample = Sample(Vec::new());
    let written = cbor::write(state, &mut sample, Stack::for_writing());
    let (sample, stack) = (sample.0.as_slice(), Stack::for_reading());
    if written.is_ok() {
        return write_readable(state, sample, out);
    }
    if cbor::read::<T>(&mut &*sample, stack).is_err_and(|error| is_unknown_name(&error)) {
        return write_checked(state, out);
    }
    cbor::write(state, out, Stack::for_writing())
}

/// Chooses the encoding by the whole state, which takes more memory than a sample.
pub(super) fn write_checked<T: Serialize + DeserializeOwned>(
    state: &T,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut item = Vec::new();
    cbor::write(state, &mut item, Stack::for_writing())?;
    write_readable(state, &item, out)
}

/// Writes `item`, which is the CBOR of `state`, unless only the encoding without names preserves the state.
fn write_readable<T: Serialize + DeserializeOwned>(
    state: &T,
    item: &[u8],
    out: &mut dyn Write,
) -> io::Result<()> {
    let stack = Stack::for_reading();
    let read = cbor::read_exactly::<T>(&mut &*item, stack);
    if read.is_err_and(|error| is_unknown_name(&error))
        && without_names(state, item, stack).is_some()
    {
        out.write_all(&[UNNAMED])?;
        return state.write_snapshot(out);
    }
    out.write_all(item)
}

pub(super) fn read<T: Serialize + DeserializeOwned>(input: &mut dyn Read) -> io::Result<T> {
    let mut first = [0];
    input.read_exact(&mut first)?;
    match first {
        [UNNAMED] => T::read_snapshot(input),
        _ => cbor::read(&mut first.chain(input), Stack::for_reading()),
    }
}

/// A buffer that fails when it is full.
struct Sample(Vec<u8>);

impl Write for Sample {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let room = SAMPLE_BYTES - self.0.len();
        self.0.write(&bytes[..bytes.len().min(room)])
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
