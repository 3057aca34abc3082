//! Reads the live events of an image one at a time, without their dots and times.

use alloc::vec;
use alloc::vec::Vec;

use super::columns::{Column, read_choices, read_column};
use super::open_image;
use crate::VersionVector;
use crate::path::END;

/// A scan ends once the paths are this many times as long as the image.
const EXPANSION: usize = 64;

/// The paths and payloads of an image's live events, in order.
pub(crate) struct Scan<'a> {
    drops: Column<'a>,
    /// For each event, and how many of them have been read.
    suffix_lengths: Vec<usize>,
    done: usize,
    suffixes: &'a [u8],
    payload_lengths: Column<'a>,
    payloads: &'a [u8],
    /// Starts with the last path, which has `open_len` bytes before its terminator.
    buffer: Vec<u8>,
    open_len: usize,
    /// How many more bytes of paths may be returned.
    allowance: usize,
}

impl<'a> Scan<'a> {
    /// Opens an image that is not compact, and returns its version vector too.
    ///
    /// Returns `None` if it is damaged, in an old format or empty, or has concurrent events at one path: only their
    /// times could order those.
    pub(crate) fn open(image: &'a [u8]) -> Option<(Self, VersionVector)> {
        let (mut reader, table, context) = open_image(image)?;
        let reader = &mut reader;
        let len = reader.count(1).ok()?;
        let drops = read_column(reader, len.checked_sub(1)?).ok()?;
        let (mut suffix_lengths, mut total) = (Vec::with_capacity(len), 0_usize);
        let mut column = read_column(reader, len).ok()?;
        for _ in 0..len {
            let length = next_size(&mut column).filter(|&length| length > 0)?;
            total = total.checked_add(length)?;
            suffix_lengths.push(length);
        }
        // The first length is one more than that of its suffix.
        suffix_lengths[0] -= 1;
        let suffixes = reader.take(total - 1).ok()?;
        read_choices(reader, table.len(), len).ok()?;
        read_column(reader, len).ok()?;
        let scan = Self {
            drops,
            suffix_lengths,
            done: 0,
            suffixes,
            payload_lengths: read_column(reader, len).ok()?,
            payloads: reader.ahead(),
            buffer: vec![0; total + END.len()],
            open_len: 0,
            allowance: image.len().saturating_mul(EXPANSION),
        };
        Some((scan, context))
    }

    /// How many events are left.
    pub(crate) fn len(&self) -> usize {
        self.suffix_lengths.len() - self.done
    }

    /// The path and the payload of the next event, or `None` at the end or at damage. Neither is validated.
    pub(crate) fn next_event(&mut self) -> Option<(&[u8], &'a [u8])> {
        let (suffix, payload);
        (suffix, self.suffixes) = self
            .suffixes
            .split_at_checked(*self.suffix_lengths.get(self.done)?)?;
        if self.done > 0 {
            self.open_len = self.open_len.checked_sub(next_size(&mut self.drops)?)?;
        }
        self.done += 1;
        // Suffixes are too short to repay a call that copies them.
        for &byte in suffix {
            self.buffer[self.open_len] = byte;
            self.open_len += 1;
        }
        let (path, _) = self
            .buffer
            .split_at_mut_checked(self.open_len + END.len())?;
        *path.last_chunk_mut()? = END;
        self.allowance = self.allowance.checked_sub(path.len())?;
        (payload, self.payloads) = self
            .payloads
            .split_at_checked(next_size(&mut self.payload_lengths)?)?;
        Some((path, payload))
    }
}

fn next_size(column: &mut Column<'_>) -> Option<usize> {
    usize::try_from(column.next()?).ok()
}
