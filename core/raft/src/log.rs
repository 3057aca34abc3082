//! The in-memory log: all entries after the last compacted position, whether durable or not.
//!
//! The node keeps these entries in memory, because reading them through a storage trait could fail in the middle of
//! `Raft::step`. The `storage` module tracks which entries are durable.
//!
//! A single vector would copy millions of entries whenever it grows or its front is compacted. So the entries are
//! stored in fixed-size segments. Appending touches only the last segment, compaction drops whole segments, and a
//! lookup by index is one division.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;
use core::{iter, mem};

use super::entry::{Entries, Entry, EntryKind};
use super::error::ConfigError;

/// The number of entries in a full segment.
const SEGMENT_LENGTH: u64 = 256;

/// A position in the log: an index, its term, and the hash of the log up to that index.
///
/// The type is named after its main use, a log's *boundary*, which is the position of the last compacted entry. It also
/// describes other positions, such as the end of a snapshot.
///
/// The position before the first entry of a new log is all zeros.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Boundary {
    /// The log index of the position. For a log's boundary, it is the index of the last compacted entry.
    pub index: u64,
    /// The term of the entry at `index`.
    pub term: u64,
    /// The hash of the log up to and including `index`.
    pub prefix_hash: u128,
}

/// A node's in-memory Raft log: the entries after the last compacted position, which is called the boundary.
///
/// Its indexes have no gaps, and its terms never decrease.
#[derive(Clone, Debug, Default)]
pub struct Log {
    boundary: Boundary,
    /// All segments but the last. They are full.
    segments: VecDeque<Vec<Entry>>,
    /// The last segment, which serves nearly all lookups.
    tail: Vec<Entry>,
    /// The number of compacted entries that still occupy slots at the front of the first segment.
    compacted_slots: u64,
    /// The position of the last entry, or the boundary if the log is empty.
    last: Boundary,
}

impl Log {
    /// Returns the boundary: the position just before the first entry that the log still holds.
    pub fn boundary(&self) -> Boundary {
        self.boundary
    }

    /// Returns the index of the first entry, or of the next entry if the log is empty.
    pub fn first_index(&self) -> u64 {
        self.boundary.index + 1
    }

    /// Returns the index of the last entry, or of the boundary if there are no entries.
    pub fn last_index(&self) -> u64 {
        self.last.index
    }

    /// Returns the term of the last entry, or of the boundary if there are no entries.
    pub fn last_term(&self) -> u64 {
        self.last.term
    }

    /// Returns the hash of the whole log.
    pub fn last_prefix_hash(&self) -> u128 {
        self.last.prefix_hash
    }

    /// Returns the entry at `index`, or `None` if it is compacted or past the end of the log. Takes O(1) time.
    #[inline]
    pub fn entry(&self, index: u64) -> Option<&Entry> {
        self.segment_from(index).first()
    }

    /// Returns the term at `index`, or `None` if `index` is before the boundary or past the end. Takes O(1) time.
    #[inline]
    pub fn term_at(&self, index: u64) -> Option<u64> {
        match index {
            _ if index == self.last.index => Some(self.last.term),
            _ if index == self.boundary.index => Some(self.boundary.term),
            _ => self.entry(index).map(Entry::term),
        }
    }

    /// Returns the hash of the log up to and including `index`, or `None` if `index` is before the boundary or past the
    /// end. Takes O(1) time.
    pub fn prefix_hash_at(&self, index: u64) -> Option<u128> {
        match index {
            _ if index == self.last.index => Some(self.last.prefix_hash),
            _ if index == self.boundary.index => Some(self.boundary.prefix_hash),
            _ => self.entry(index).map(Entry::prefix_hash),
        }
    }

    /// Returns the position at `index`, or `None` if `index` is before the boundary or past the end.
    pub fn position(&self, index: u64) -> Option<Boundary> {
        Some(Boundary {
            index,
            term: self.term_at(index)?,
            prefix_hash: self.prefix_hash_at(index)?,
        })
    }

    /// Returns the entries in `range` with their indexes, skipping any that are not in the log.
    #[inline]
    pub fn range(&self, range: Range<u64>) -> impl Iterator<Item = (u64, &Entry)> {
        let start = range.start.max(self.first_index());
        let mut indices = start..range.end;
        let mut segment = [].iter();
        iter::from_fn(move || {
            let index = indices.next()?;
            if segment.len() == 0 {
                segment = self.segment_from(index).iter();
            }
            Some((index, segment.next()?))
        })
    }

    /// Returns the total payload size of the entries in `range`.
    pub(super) fn payload_bytes(&self, range: Range<u64>) -> u64 {
        self.range(range)
            .map(|(_, entry)| entry.payload_bytes())
            .sum()
    }

    /// Returns the entries from `index` to the end of its segment, or an empty slice if `index` is not in the log.
    #[inline(always)]
    fn segment_from(&self, index: u64) -> &[Entry] {
        match usize::try_from(self.last.index.wrapping_sub(index)) {
            Ok(from_end)
                if from_end < self.tail.len()
                    && (self.first_index()..=self.last.index).contains(&index) =>
            {
                &self.tail[self.tail.len() - 1 - from_end..]
            }
            _ => self.earlier_segment_from(index),
        }
    }

    /// The slow path of `segment_from`, for an index that is not in `tail`.
    #[inline(never)]
    fn earlier_segment_from(&self, index: u64) -> &[Entry] {
        if index <= self.boundary.index || index > self.last.index {
            return &[];
        }
        let offset = index - self.first_index() + self.compacted_slots;
        &self.segments[segment_of(offset)][slot_of(offset)..]
    }

    /// Returns the entries in `range` as a batch.
    pub(super) fn batch(&self, range: Range<u64>) -> Entries {
        let previous_hash = self.prefix_hash_at(range.start - 1).unwrap_or_default();
        if range.end == range.start + 1
            && let Some(entry) = self.entry(range.start)
        {
            return Entries::one(previous_hash, entry.clone());
        }
        let entries = self.range(range).map(|(_, entry)| entry.clone());
        Entries::trusted(previous_hash, entries.collect())
    }

    /// Creates an empty log that starts after `boundary`.
    pub(super) fn after(boundary: Boundary) -> Self {
        Self {
            boundary,
            segments: VecDeque::new(),
            tail: Vec::new(),
            compacted_slots: 0,
            last: boundary,
        }
    }

    /// Rebuilds a log from storage. Fails at the first entry whose term decreases or whose hash does not chain.
    pub(super) fn restore(boundary: Boundary, entries: Vec<Entry>) -> Result<Self, ConfigError> {
        if (boundary.index == 0) != (boundary.term == 0) {
            return Err(ConfigError::BrokenLog {
                index: boundary.index,
            });
        }
        let mut log = Self::after(boundary);
        for entry in entries {
            let fits = entry.term() >= log.last.term.max(1) && entry.follows(log.last.prefix_hash);
            if !fits {
                return Err(ConfigError::BrokenLog {
                    index: log.last.index + 1,
                });
            }
            log.push(entry);
        }
        Ok(log)
    }

    /// Appends one entry.
    #[inline(always)]
    pub(super) fn push(&mut self, entry: Entry) {
        debug_assert!(entry.term() >= self.last.term, "terms never decrease");
        self.last = Boundary {
            index: self.last.index + 1,
            term: entry.term(),
            prefix_hash: entry.prefix_hash(),
        };
        self.tail_with_room().push(entry);
    }

    /// Appends clones of `entries`, which share their payloads.
    #[inline(always)]
    pub(super) fn extend(&mut self, entries: &[Entry]) {
        if let [entry] = entries {
            self.push(entry.clone());
            return;
        }
        self.extend_by_segments(entries);
    }

    #[inline(never)]
    fn extend_by_segments(&mut self, mut entries: &[Entry]) {
        let Some(last) = entries.last() else { return };
        self.last = Boundary {
            index: self.last.index + entries.len() as u64,
            term: last.term(),
            prefix_hash: last.prefix_hash(),
        };
        while !entries.is_empty() {
            let segment = self.tail_with_room();
            let room = slot_of(SEGMENT_LENGTH - 1) + 1 - segment.len();
            let (fitting, rest) = entries.split_at(room.min(entries.len()));
            segment.extend_from_slice(fitting);
            entries = rest;
        }
    }

    /// Returns the last segment, after starting a new one if it is full.
    #[inline(always)]
    fn tail_with_room(&mut self) -> &mut Vec<Entry> {
        if self.tail.len() as u64 == SEGMENT_LENGTH {
            self.start_new_tail();
        }
        &mut self.tail
    }

    #[cold]
    fn start_new_tail(&mut self) {
        let next = Vec::with_capacity(self.tail.len());
        self.segments.push_back(mem::replace(&mut self.tail, next));
    }

    /// Removes all entries from `index` on.
    pub(super) fn truncate(&mut self, index: u64) {
        assert!(
            index > self.boundary.index,
            "compacted entries are committed, and must never be truncated"
        );
        let last = self.position(index - 1);
        self.last = last.expect("the truncation index is within the log");
        let kept = index - self.first_index() + self.compacted_slots;
        self.segments.push_back(mem::take(&mut self.tail));
        self.tail = self
            .segments
            .drain(segment_of(kept)..)
            .next()
            .unwrap_or_default();
        self.tail.truncate(slot_of(kept));
        if self.last.index == self.boundary.index {
            *self = Self::after(self.boundary);
        }
    }

    /// Drops all entries up to and including `index`, which becomes the boundary.
    pub(super) fn compact(&mut self, index: u64) {
        let Some(boundary) = self.position(index) else {
            return;
        };
        if index == self.last.index {
            *self = Self::after(boundary);
            return;
        }
        let dropped = index - self.boundary.index + self.compacted_slots;
        self.segments.drain(..segment_of(dropped));
        self.compacted_slots = dropped % SEGMENT_LENGTH;
        self.boundary = boundary;
        // Compacted entries still occupy slots in the first segment. Overwrite them to free their payloads, which can
        // be large.
        let first = self.segments.front_mut().unwrap_or(&mut self.tail);
        let unused = Entry::new(0, 0, EntryKind::NoOp, Arc::default());
        for entry in first.iter_mut().take(slot_of(dropped)) {
            *entry = unused.clone();
        }
    }

    /// Returns the last index at or before `index` whose term is at most `term`, or the boundary if there is none.
    ///
    /// After a rejected append, both the follower and the leader use this function to skip whole terms (paper, end of
    /// section 5.3), as in etcd. A binary search works because terms never decrease.
    pub(super) fn last_index_with_term_at_most(&self, index: u64, term: u64) -> u64 {
        let (mut low, mut high) = (self.boundary.index, index.min(self.last.index));
        while low < high {
            let middle = low + (high - low).div_ceil(2);
            if self.term_at(middle).is_some_and(|found| found <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        low
    }

    /// Returns whether a candidate's log, which ends at `last_index` and `last_term`, is at least as up to date as this
    /// one (paper, section 5.4.1).
    pub(super) fn is_candidate_up_to_date(&self, last_index: u64, last_term: u64) -> bool {
        (last_term, last_index) >= (self.last.term, self.last.index)
    }
}

/// Returns the segment number of an entry. `offset` counts from the front of the first segment.
fn segment_of(offset: u64) -> usize {
    usize::try_from(offset / SEGMENT_LENGTH).expect("the number of segments fits in usize")
}

/// Returns the slot of an entry within its segment.
fn slot_of(offset: u64) -> usize {
    usize::try_from(offset % SEGMENT_LENGTH).expect("a segment is small")
}

#[cfg(test)]
mod tests {
    use super::{Boundary, Log, SEGMENT_LENGTH};
    use crate::entry::{Entry, EntryKind};
    use alloc::sync::Arc;
    use alloc::vec::Vec;

    fn grow(log: &mut Log, model: &mut Vec<Entry>, term: u64, count: u64) {
        for _ in 0..count {
            let hash = log.last_prefix_hash();
            let entry = Entry::new(hash, term, EntryKind::NoOp, Arc::default());
            log.push(entry.clone());
            model.push(entry);
        }
    }

    fn check(log: &Log, model: &[Entry], first: u64) {
        assert_eq!(log.first_index(), first);
        assert_eq!(log.last_index(), first - 1 + model.len() as u64);
        let held: Vec<_> = log
            .range(0..u64::MAX)
            .map(|(_, entry)| entry.clone())
            .collect();
        assert_eq!(held, model);
        assert_eq!(log.entry(first - 1), None);
        assert_eq!(log.entry(log.last_index() + 1), None);
        for (index, entry) in (first..).zip(model) {
            assert_eq!(log.entry(index), Some(entry));
            assert_eq!(log.term_at(index), Some(entry.term()));
        }
    }

    /// Compacts and truncates at positions around the ends of segments, appends again, and compares the log with a
    /// plain vector.
    #[test]
    fn a_segmented_log_behaves_like_a_vector() {
        let length = 2 * SEGMENT_LENGTH + 3;
        let cuts = [
            1,
            2,
            SEGMENT_LENGTH - 1,
            SEGMENT_LENGTH,
            SEGMENT_LENGTH + 1,
            2 * SEGMENT_LENGTH,
            length - 1,
            length,
        ];
        for compacted in cuts {
            for cut in cuts.into_iter().filter(|cut| *cut > compacted) {
                let (mut log, mut model) = (Log::default(), Vec::new());
                grow(&mut log, &mut model, 1, length);
                log.compact(compacted);
                model.drain(..usize::try_from(compacted).unwrap());
                check(&log, &model, compacted + 1);
                log.truncate(cut);
                model.truncate(usize::try_from(cut - compacted - 1).unwrap());
                check(&log, &model, compacted + 1);
                grow(&mut log, &mut model, 2, SEGMENT_LENGTH + 1);
                check(&log, &model, compacted + 1);
            }
        }
    }

    #[test]
    fn a_log_compacted_to_its_end_keeps_its_position() {
        let (mut log, mut model) = (Log::default(), Vec::new());
        grow(&mut log, &mut model, 3, 5);
        let end = Boundary {
            index: 5,
            term: 3,
            prefix_hash: log.last_prefix_hash(),
        };
        log.compact(5);
        assert_eq!(log.boundary(), end);
        grow(&mut log, &mut Vec::new(), 3, 1);
        assert_eq!(log.last_index(), 6);
    }

    #[test]
    fn whole_terms_are_skipped() {
        let mut log = Log::default();
        for term in [1, 1, 1, 4, 4, 5, 5, 6, 6, 6] {
            grow(&mut log, &mut Vec::new(), term, 1);
        }
        assert_eq!(log.last_index_with_term_at_most(10, 6), 10);
        assert_eq!(log.last_index_with_term_at_most(10, 5), 7);
        assert_eq!(log.last_index_with_term_at_most(9, 3), 3);
        assert_eq!(log.last_index_with_term_at_most(2, 6), 2);
        assert_eq!(log.last_index_with_term_at_most(99, 0), 0);
        log.compact(4);
        assert_eq!(
            log.last_index_with_term_at_most(10, 1),
            4,
            "the search stops at the boundary"
        );
    }
}
