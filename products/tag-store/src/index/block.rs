//! A block of sorted byte strings with prefix compression.
//!
//! Neighbours in an index share most of their bytes. An entry stores the length of the prefix that it shares with its
//! predecessor, and the rest of its bytes.

use alloc::vec::Vec;
use core::ops::Range;

use quorate_base::codec::{Reader, Sink, put_bytes, put_varint};
use quorate_crdt::internal::path::common_prefix;

/// A block is split above either limit, and dissolved below a quarter of both.
const BLOCK_ENTRIES: usize = 64;
const BLOCK_BYTES: usize = 8_192;
/// A block's capacity is a multiple of this. With few sizes, the allocator reuses freed blocks whole.
const GRAIN: usize = 64;
/// A copy of this fixed length needs no call and no branch, and covers most suffixes.
const STRIDE: usize = 32;

#[derive(Clone, Debug, Default)]
pub(super) struct Block {
    bytes: Vec<u8>,
    len: usize,
}

#[derive(Clone, Copy)]
struct Entry<'a> {
    shared: usize,
    suffix: &'a [u8],
    /// The offset of the next entry.
    end: usize,
}

/// The two lengths with which an entry starts. Each is below 2¹⁴.
#[derive(Default)]
struct Head {
    buffer: [u8; 4],
    len: usize,
}

impl Head {
    fn of(shared: usize, suffix: usize) -> Self {
        let mut head = Self::default();
        put_varint(&mut head, shared as u64);
        put_varint(&mut head, suffix as u64);
        head
    }

    fn bytes(&self) -> &[u8] {
        &self.buffer[..self.len]
    }
}

impl Sink for Head {
    fn put(&mut self, bytes: &[u8]) {
        self.buffer[self.len..][..bytes.len()].copy_from_slice(bytes);
        self.len += bytes.len();
    }
}

impl Block {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// Returns whether it exceeds this many quarters of a limit.
    pub(super) fn exceeds(&self, quarters: usize) -> bool {
        self.len > BLOCK_ENTRIES / 4 * quarters || self.bytes.len() > BLOCK_BYTES / 4 * quarters
    }

    /// Appends a string that shares `shared` bytes with the last one.
    pub(super) fn push(&mut self, shared: usize, string: &[u8]) {
        put_entry(&mut self.bytes, shared, &string[shared..]);
        self.len += 1;
    }

    /// Moves the strings into a block without spare memory.
    pub(super) fn drain(&mut self) -> Self {
        let bytes = joined(&[&self.bytes]);
        self.bytes.clear();
        Self {
            bytes,
            len: core::mem::take(&mut self.len),
        }
    }

    #[expect(
        clippy::inline_always,
        reason = "a call takes longer than reading the entry"
    )]
    #[inline(always)]
    fn entry(&self, offset: usize) -> Option<Entry<'_>> {
        let rest = &self.bytes[offset..];
        // Both lengths usually take one byte.
        if let [shared @ ..128, len @ ..128, tail @ ..] = rest {
            let suffix = &tail[..usize::from(*len)];
            return Some(Entry {
                shared: usize::from(*shared),
                suffix,
                end: offset + 2 + suffix.len(),
            });
        }
        self.long_entry(offset)
    }

    #[cold]
    fn long_entry(&self, offset: usize) -> Option<Entry<'_>> {
        let mut reader = Reader::new(&self.bytes[offset..]);
        Some(Entry {
            shared: usize::try_from(reader.varint().ok()?).ok()?,
            suffix: reader.bytes().ok()?,
            end: offset + reader.offset(),
        })
    }

    /// Returns the offset of the first entry that is not below `string`, and how many bytes `string` shares with the
    /// entry before that.
    fn seek(&self, string: &[u8]) -> (usize, usize) {
        let (mut offset, mut matched) = (0, 0);
        while let Some(entry) = self.entry(offset) {
            // An entry that shares less with its predecessor than `string` does is larger. One that shares more is
            // smaller.
            if entry.shared < matched {
                break;
            }
            // Most entries differ at once.
            if entry.shared == matched && entry.suffix.first() >= string.get(matched) {
                let common = common_prefix(entry.suffix, &string[matched..]);
                if entry.suffix.get(common) >= string.get(matched + common) {
                    break;
                }
                matched += common;
            }
            offset = entry.end;
        }
        (offset, matched)
    }

    /// Returns the first string that is not below `low`, as the length of a prefix of `low` and the bytes after that.
    pub(super) fn first_from(&self, low: &[u8]) -> Option<(usize, &[u8])> {
        // What the entry shares with its predecessor, it also shares with `low`, which lies between them.
        let entry = self.entry(self.seek(low).0)?;
        Some((entry.shared, entry.suffix))
    }

    /// Returns the number of strings below this one.
    pub(super) fn rank(&self, string: &[u8]) -> usize {
        let (end, mut offset, mut rank) = (self.seek(string).0, 0, 0);
        while offset < end
            && let Some(entry) = self.entry(offset)
        {
            (offset, rank) = (entry.end, rank + 1);
        }
        rank
    }

    /// Returns `None` if the block has the string already, and otherwise whether it has become the last.
    pub(super) fn insert(&mut self, string: &[u8]) -> Option<bool> {
        let (offset, matched) = self.seek(string);
        let is_last = offset == self.bytes.len();
        let (mut next_head, mut end) = (Head::default(), offset);
        if let Some(next) = self.entry(offset) {
            if next.suffix == &string[next.shared..] {
                return None;
            }
            let common = common_prefix(next.suffix, &string[next.shared..]);
            let kept = next.suffix.len() - common;
            (next_head, end) = (Head::of(next.shared + common, kept), next.end - kept);
        }
        let head = Head::of(matched, string.len() - matched);
        self.replace(
            offset..end,
            [head.bytes(), &string[matched..], next_head.bytes()],
        );
        self.len += 1;
        Some(is_last)
    }

    pub(super) fn remove(&mut self, string: &[u8]) {
        let (offset, _) = self.seek(string);
        let Some(entry) = self
            .entry(offset)
            .filter(|entry| entry.suffix == &string[entry.shared..])
        else {
            return;
        };
        match self
            .entry(entry.end)
            .filter(|next| next.shared > entry.shared)
        {
            // The next entry takes over the bytes that it has shared with this one alone.
            Some(next) => {
                let taken = &string[entry.shared..next.shared];
                let head = Head::of(entry.shared, taken.len() + next.suffix.len());
                self.replace(
                    offset..next.end - next.suffix.len(),
                    [head.bytes(), taken, &[]],
                );
            }
            None => self.replace(offset..entry.end, [&[]; 3]),
        }
        self.len -= 1;
    }

    /// Edits in place. A vector's usual growth would waste up to half of the memory.
    fn replace(&mut self, range: Range<usize>, parts: [&[u8]; 3]) {
        let (old_len, added) = (
            self.bytes.len(),
            parts.map(<[u8]>::len).iter().sum::<usize>(),
        );
        let len = old_len - range.len() + added;
        if len > self.bytes.capacity() || self.bytes.capacity() > len + len / 4 + 4 * GRAIN {
            let (before, after) = (&self.bytes[..range.start], &self.bytes[range.end..]);
            self.bytes = joined(&[before, parts[0], parts[1], parts[2], after]);
            return;
        }
        self.bytes.resize(len.max(old_len), 0);
        self.bytes
            .copy_within(range.end..old_len, range.start + added);
        self.bytes.truncate(len);
        let mut offset = range.start;
        for part in parts {
            self.bytes[offset..][..part.len()].copy_from_slice(part);
            offset += part.len();
        }
    }

    /// Splits off the upper half, and returns it with the shortest bound that separates it.
    pub(super) fn split(&mut self) -> (Vec<u8>, Self) {
        let kept = self.len / 2;
        let (mut string, mut shared, mut start, mut end) = (Vec::new(), 0, 0, 0);
        for _ in 0..=kept {
            let entry = self.entry(end).expect("a block counts its entries");
            string.truncate(entry.shared);
            string.extend_from_slice(entry.suffix);
            (shared, start, end) = (entry.shared, end, entry.end);
        }
        let mut bytes = Vec::new();
        put_entry(&mut bytes, 0, &string);
        let upper = Self {
            bytes: joined(&[&bytes, &self.bytes[end..]]),
            len: self.len - kept,
        };
        *self = Self {
            bytes: joined(&[&self.bytes[..start]]),
            len: kept,
        };
        string.truncate(shared + 1);
        (string, upper)
    }

    /// Visits the strings from `string` on, and below `high`. Uses `string` as its buffer, and returns whether `visit`
    /// wants more. In that case `string` is empty, for the next block.
    pub(super) fn visit(
        &self,
        string: &mut Vec<u8>,
        high: Option<&[u8]>,
        visit: &mut impl FnMut(&[u8]) -> bool,
    ) -> bool {
        // What the first entry shares with its predecessor, it also shares with `string`, which lies between them.
        let (mut offset, _) = self.seek(string);
        let end = high.map_or(self.bytes.len(), |high| self.seek(high).0);
        while offset < end
            && let Some(entry) = self.entry(offset)
        {
            let len = entry.shared + entry.suffix.len();
            if string.len() < len + STRIDE {
                string.resize(len + STRIDE, 0);
            }
            let source = self.bytes[entry.end - entry.suffix.len()..].first_chunk::<STRIDE>();
            match (source, string[entry.shared..].first_chunk_mut()) {
                (Some(source), Some(target)) if entry.suffix.len() <= STRIDE => *target = *source,
                _ => string[entry.shared..len].copy_from_slice(entry.suffix),
            }
            if !visit(&string[..len]) {
                return false;
            }
            offset = entry.end;
        }
        string.clear();
        true
    }
}

fn joined(parts: &[&[u8]]) -> Vec<u8> {
    let len: usize = parts.iter().map(|part| part.len()).sum();
    let mut bytes = Vec::with_capacity(len.next_multiple_of(GRAIN));
    for part in parts {
        bytes.extend_from_slice(part);
    }
    bytes
}

fn put_entry(out: &mut Vec<u8>, shared: usize, suffix: &[u8]) {
    put_varint(out, shared as u64);
    put_bytes(out, suffix);
}
