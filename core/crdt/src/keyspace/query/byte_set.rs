//! A sorted set of byte strings with prefix compression.
//!
//! Neighbours in an index share most of their bytes. Within a block, an entry stores the length of the prefix that it
//! shares with its predecessor, and the rest of its bytes.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::Bound::{Excluded, Unbounded};
use core::ops::Range;

use crate::codec::{Reader, put_bytes, put_varint};

/// A block is split above either limit, and dissolved below a quarter of both.
const BLOCK_ENTRIES: usize = 64;
const BLOCK_BYTES: usize = 8_192;
/// A block's capacity is a multiple of this. With few sizes, the allocator reuses freed blocks whole.
const GRAIN: usize = 64;

#[derive(Clone, Debug, Default)]
pub(super) struct ByteSet {
    /// By a lower bound of their strings. That of the first block is empty.
    blocks: BTreeMap<LowerBound, Block>,
}

/// A string whose first 32 bytes are inline, so that most comparisons in the tree follow no pointer.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct LowerBound {
    /// Big-endian, and padded with zeros.
    head: [u64; 4],
    head_len: usize,
    tail: Box<[u8]>,
}

#[derive(Clone, Debug, Default)]
struct Block {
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

impl ByteSet {
    pub(super) fn insert(&mut self, string: &[u8]) {
        if self.blocks.is_empty() {
            self.blocks.insert(LowerBound::default(), Block::default());
        }
        let mut before = self.blocks.range_mut(..=LowerBound::of(string));
        let (_, block) = before.next_back().expect("the first bound is empty");
        block.insert(string);
        if block.len > BLOCK_ENTRIES || (block.len > 1 && block.bytes.len() > BLOCK_BYTES) {
            let (bound, upper) = block.split();
            self.blocks.insert(bound, upper);
        }
    }

    pub(super) fn remove(&mut self, string: &[u8]) {
        let mut before = self.blocks.range_mut(..=LowerBound::of(string));
        let Some((bound, block)) = before.next_back() else {
            return;
        };
        block.remove(string);
        if bound.head_len > 0
            && block.len < BLOCK_ENTRIES / 4
            && block.bytes.len() < BLOCK_BYTES / 4
        {
            let (bound, block) = (bound.clone(), core::mem::take(block));
            self.blocks.remove(&bound);
            block.visit_from(&[], &mut |string| {
                self.insert(string);
                true
            });
        }
    }

    /// Visits the strings from `low` on, in order, while `visit` returns `true`.
    pub(super) fn visit_from(&self, low: &[u8], visit: &mut dyn FnMut(&[u8]) -> bool) {
        let bound = LowerBound::of(low);
        let first = self.blocks.range(..=&bound).next_back();
        if first.is_some_and(|(_, block)| block.visit_from(low, visit)) {
            let mut later = self.blocks.range((Excluded(bound), Unbounded));
            later.all(|(_, block)| block.visit_from(&[], visit));
        }
    }
}

impl LowerBound {
    fn of(string: &[u8]) -> Self {
        let mut words = [[0; 8]; 4];
        let (head, tail) = string.split_at(string.len().min(size_of_val(&words)));
        words.as_flattened_mut()[..head.len()].copy_from_slice(head);
        Self {
            head: words.map(u64::from_be_bytes),
            head_len: head.len(),
            tail: tail.into(),
        }
    }
}

impl Block {
    #[inline]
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
        let mut reader = Reader::new(rest);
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
            if entry.shared == matched {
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

    fn insert(&mut self, string: &[u8]) {
        let (offset, matched) = self.seek(string);
        let (mut entries, mut end) = (Vec::with_capacity(2 * string.len()), offset);
        put_entry(&mut entries, matched, &string[matched..]);
        if let Some(next) = self.entry(offset) {
            if next.suffix == &string[next.shared..] {
                return;
            }
            let common = common_prefix(next.suffix, &string[next.shared..]);
            put_entry(&mut entries, next.shared + common, &next.suffix[common..]);
            end = next.end;
        }
        self.replace(offset..end, &entries);
        self.len += 1;
    }

    fn remove(&mut self, string: &[u8]) {
        let (offset, _) = self.seek(string);
        let Some(entry) = self
            .entry(offset)
            .filter(|entry| entry.suffix == &string[entry.shared..])
        else {
            return;
        };
        let (mut entries, mut end) = (Vec::with_capacity(2 * string.len()), entry.end);
        if let Some(next) = self.entry(end) {
            let shared = entry.shared.min(next.shared);
            put_entry(
                &mut entries,
                shared,
                &[&string[shared..next.shared], next.suffix].concat(),
            );
            end = next.end;
        }
        self.replace(offset..end, &entries);
        self.len -= 1;
    }

    /// Edits in place. A vector's usual growth would waste up to half of the memory.
    fn replace(&mut self, range: Range<usize>, entries: &[u8]) {
        let len = self.bytes.len() - range.len() + entries.len();
        if len > self.bytes.capacity() || self.bytes.capacity() > len + len / 4 + 4 * GRAIN {
            self.bytes = joined(&[
                &self.bytes[..range.start],
                entries,
                &self.bytes[range.end..],
            ]);
        } else {
            self.bytes.splice(range, entries.iter().copied());
        }
    }

    /// Splits off the upper half, and returns it with the shortest bound that separates it.
    fn split(&mut self) -> (LowerBound, Self) {
        let kept = self.len / 2;
        let (mut string, mut shared, mut start, mut end) = (Vec::new(), 0, 0, 0);
        for _ in 0..=kept {
            let entry = self.entry(end).expect("a block counts its entries");
            entry.decode(&mut string);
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
        (LowerBound::of(&string[..=shared]), upper)
    }

    /// Returns whether `visit` wants more.
    fn visit_from(&self, low: &[u8], visit: &mut dyn FnMut(&[u8]) -> bool) -> bool {
        let (mut offset, _) = self.seek(low);
        // What the first entry shares with its predecessor, it also shares with `low`, which lies between them.
        let mut string = low.to_vec();
        while let Some(entry) = self.entry(offset) {
            entry.decode(&mut string);
            if !visit(&string) {
                return false;
            }
            offset = entry.end;
        }
        true
    }
}

impl Entry<'_> {
    /// Turns the predecessor's string into this entry's.
    fn decode(self, string: &mut Vec<u8>) {
        string.truncate(self.shared);
        string.extend_from_slice(self.suffix);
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

fn common_prefix(a: &[u8], b: &[u8]) -> usize {
    a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeSet;

    use super::*;
    use crate::Random;

    #[test]
    fn it_agrees_with_a_tree_while_it_grows_and_shrinks() {
        let mut random = Random::new(1);
        let (mut set, mut tree) = (ByteSet::default(), BTreeSet::new());
        for step in 0..20_000 {
            let stretch = [1, 1, 1, 150][random.index(4)];
            let string: Vec<u8> = (0..random.index(7))
                .flat_map(|_| [[0, 1, 255][random.index(3)]].repeat(stretch))
                .collect();
            if step < 10_000 && random.chance(700) {
                set.insert(&string);
                tree.insert(string.clone());
            } else {
                set.remove(&string);
                tree.remove(&string);
            }
            let mut found = Vec::new();
            set.visit_from(&string, &mut |string| {
                found.push(string.to_vec());
                found.len() < 20
            });
            assert!(
                found.iter().eq(tree.range(string..).take(20)),
                "step {step}"
            );
        }
        assert!(set.blocks.len() <= 1 + tree.len() / 2);
    }
}
