//! A page of one author's events in counter order, with their paths and payloads.
//!
//! Boxing each path would cost an allocation, whose header and padding are larger than a short path. A full dot would
//! add 24 bytes. A page instead stores all paths and payloads in one buffer, and stores the replica ID and a base
//! counter only once. Each event then needs a 16-byte entry, half of which is the event's time.

use alloc::vec::Vec;

use super::counters::first_above;
use super::shared::Shared;
use crate::Micros;
use crate::{Dot, Live, PathRef, ReplicaId};

/// The maximum number of events in a page.
pub(super) const PAGE_CAPACITY: usize = 256;

/// Live and removed events, sorted by counter. Events are only appended, so their indexes do not change.
#[derive(Debug)]
pub(super) struct Page {
    /// The page's author and base counter. Each entry stores its counter as an offset from the base counter.
    base: Dot,
    entries: Shared<Vec<Entry>>,
    /// The path and payload of each event. A payload ends where the next path begins. Removing an event changes only
    /// its entry, so a snapshot of the store can keep sharing this buffer.
    bytes: Shared<Vec<u8>>,
    /// The length of the last event's path, if that length is at least [`LONG_PATH`]. Otherwise zero.
    long_path_len: usize,
    /// The number of live events.
    live_count: usize,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    at: Micros,
    /// The event's counter minus that of `Page::base`.
    counter_offset: u32,
    /// The offset of the event's path in `Page::bytes`.
    start: u16,
    /// The flags [`REMOVED`] and [`SHARES_PATH`], and the length of the path, capped at [`LONG_PATH`].
    flags_and_len: u16,
}

const REMOVED: u16 = 1 << 15;
/// Set if other live events have the same path.
const SHARES_PATH: u16 = 1 << 14;
/// The largest path length that fits in `flags_and_len`, and the mask for that length. For a path this long or longer,
/// the page stores the real length in `long_path_len`, and accepts no further events.
const LONG_PATH: u16 = SHARES_PATH - 1;

/// Returns the bytes that an event takes in a page.
pub(super) fn stored_size(live: Live<'_>) -> usize {
    size_of::<Entry>() + live.path.as_bytes().len() + live.payload.len()
}

impl Page {
    /// Creates an empty page for events of the author of `base`, with counters of at least `base.counter`.
    pub(super) fn new(base: Dot) -> Self {
        Self {
            base,
            entries: Shared::default(),
            bytes: Shared::default(),
            long_path_len: 0,
            live_count: 0,
        }
    }

    /// Makes the page's buffers copy-on-write, so that clones share them.
    pub(super) fn freeze(&mut self) {
        self.entries.freeze();
        self.bytes.freeze();
    }

    /// Frees this page's spare capacity, and returns a new page whose base is `next`. If this page is full, the new
    /// page is likely to fill too, so the new page's memory is reserved up front.
    pub(super) fn seal_and_start_next(&mut self, next: Dot) -> Self {
        self.entries.shrink_to_fit();
        self.bytes.shrink_to_fit();
        let mut page = Self::new(next);
        if self.len() == PAGE_CAPACITY {
            page.entries.reserve_exact(PAGE_CAPACITY);
            let bytes = self.bytes.len().min(u16::MAX.into());
            page.bytes.reserve_exact(bytes);
        }
        page
    }

    /// Appends an event of this page's author and returns its index, or `None` if the event needs a new page.
    #[inline]
    pub(super) fn push(&mut self, live: &Live<'_>) -> Option<usize> {
        let counter_offset =
            u32::try_from(live.dot.counter.checked_sub(self.base.counter)?).ok()?;
        let (entries, bytes) = (&mut *self.entries, &mut *self.bytes);
        let start = u16::try_from(bytes.len()).ok()?;
        let index = entries.len();
        let is_ascending = entries
            .last()
            .is_none_or(|last| last.counter_offset < counter_offset);
        if !is_ascending || index == PAGE_CAPACITY || self.long_path_len > 0 {
            return None;
        }
        let path = live.path.as_bytes();
        let flags_and_len = u16::try_from(path.len()).map_or(LONG_PATH, |len| len.min(LONG_PATH));
        if flags_and_len == LONG_PATH {
            self.long_path_len = path.len();
        }
        entries.push(Entry {
            at: live.at,
            counter_offset,
            start,
            flags_and_len,
        });
        bytes.extend_from_slice(path);
        if !live.payload.is_empty() {
            bytes.extend_from_slice(live.payload);
        }
        self.live_count += 1;
        Some(index)
    }

    /// Copies the live events of consecutive pages into one page. Returns `None` if they do not fit.
    pub(super) fn packed(pages: &[&Self]) -> Option<Self> {
        let mut packed = Self::new(pages.first()?.base);
        packed.entries.reserve_exact(
            Some(pages.iter().map(|page| page.live_count).sum())
                .filter(|&live| live <= PAGE_CAPACITY)?,
        );
        for page in pages {
            for index in page.live_indexes() {
                let new = packed.push(&page.get(index))?;
                packed.set_shares_path(new, page.shares_path(index));
            }
        }
        packed.bytes.shrink_to_fit();
        Some(packed)
    }

    pub(super) fn live_indexes(&self) -> impl Iterator<Item = usize> {
        (0..self.len()).filter(|&index| self.is_live(index))
    }

    /// Returns the bytes of all events in the page, including removed ones.
    pub(super) fn stored_size(&self) -> usize {
        size_of_val(&self.entries[..]) + self.bytes.len()
    }

    /// Drops the removed events at the end of the page whose counters are at least `counter`.
    pub(super) fn truncate_removed(&mut self, counter: u64) {
        while let Some(last) = self.len().checked_sub(1)
            && !self.is_live(last)
            && self.dot(last).counter >= counter
        {
            self.bytes.truncate(self.entries[last].start.into());
            self.entries.truncate(last);
            self.long_path_len = 0;
        }
    }

    /// Returns the number of events, including removed ones.
    #[inline]
    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns the page's author, or `None` if the page has no live events.
    pub(super) fn live_replica(&self) -> Option<ReplicaId> {
        (self.live_count > 0).then_some(self.base.replica)
    }

    /// Returns the base counter. No event in the page has a smaller one.
    #[inline]
    pub(super) fn first_counter(&self) -> u64 {
        self.base.counter
    }

    /// Returns the index of the first event whose counter is greater than `bound`.
    #[inline]
    pub(super) fn first_above(&self, bound: u64) -> usize {
        let entries = &self.entries[..];
        bound.checked_sub(self.base.counter).map_or(0, |bound| {
            first_above(
                entries.len(),
                |index| entries[index].counter_offset.into(),
                bound,
            )
        })
    }

    /// Returns the index of a live event without a search, which works if the page skips no counter before it.
    #[inline]
    pub(super) fn guess_index(&self, dot: Dot) -> Option<usize> {
        let offset = u32::try_from(dot.counter.checked_sub(self.base.counter)?).ok()?;
        let entry = self.entries.get(offset as usize)?;
        let is_found = entry.counter_offset == offset
            && entry.flags_and_len & REMOVED == 0
            && self.base.replica == dot.replica;
        is_found.then_some(offset as usize)
    }

    #[inline]
    pub(super) fn dot(&self, index: usize) -> Dot {
        let counter = self.base.counter + u64::from(self.entries[index].counter_offset);
        Dot::new(self.base.replica, counter)
    }

    #[inline]
    pub(super) fn time(&self, index: usize) -> Micros {
        self.entries[index].at
    }

    #[inline]
    pub(super) fn path(&self, index: usize) -> &[u8] {
        let entry = self.entries[index];
        &self.bytes[entry.start.into()..][..self.path_len(entry)]
    }

    #[inline]
    fn path_len(&self, entry: Entry) -> usize {
        match entry.flags_and_len & LONG_PATH {
            LONG_PATH => self.long_path_len,
            len => len.into(),
        }
    }

    #[inline]
    pub(super) fn get(&self, index: usize) -> Live<'_> {
        let (entries, bytes) = (&self.entries[..], &self.bytes[..]);
        let entry = entries[index];
        let end = entries
            .get(index + 1)
            .map_or(bytes.len(), |next| next.start.into());
        let (path, payload) = bytes[entry.start.into()..end].split_at(self.path_len(entry));
        Live {
            dot: Dot::new(
                self.base.replica,
                self.base.counter + u64::from(entry.counter_offset),
            ),
            at: entry.at,
            path: PathRef::trusted(path),
            payload,
        }
    }

    #[inline]
    pub(super) fn is_live(&self, index: usize) -> bool {
        self.entries[index].flags_and_len & REMOVED == 0
    }

    #[inline]
    pub(super) fn shares_path(&self, index: usize) -> bool {
        self.entries[index].flags_and_len & SHARES_PATH != 0
    }

    /// Marks an event as removed. If that leaves a large page without live events, frees the page's buffers and returns
    /// the number of bytes freed. Otherwise returns `None`.
    pub(super) fn remove(&mut self, index: usize) -> Option<usize> {
        self.entries[index].flags_and_len |= REMOVED;
        self.live_count -= 1;
        let stored_size = self.stored_size();
        (self.live_count == 0 && stored_size >= PAGE_CAPACITY * size_of::<Entry>()).then(|| {
            *self = Self::new(self.base);
            stored_size - size_of::<Self>()
        })
    }

    pub(super) fn set_shares_path(&mut self, index: usize, shares_path: bool) {
        let flags_and_len = &mut self.entries[index].flags_and_len;
        *flags_and_len = *flags_and_len & !SHARES_PATH | if shares_path { SHARES_PATH } else { 0 };
    }
}

impl Clone for Page {
    fn clone(&self) -> Self {
        let mut clone = Self::new(self.base);
        clone.clone_from(self);
        clone
    }

    fn clone_from(&mut self, other: &Self) {
        (self.base, self.long_path_len, self.live_count) =
            (other.base, other.long_path_len, other.live_count);
        self.entries.clone_from(&other.entries);
        self.bytes.clone_from(&other.bytes);
    }
}
