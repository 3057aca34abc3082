//! A *run* is a node of the B-tree that indexes live events by path. It lists *slots* (handles to events), sorted by
//! the events' paths.
//!
//! Comparing two paths costs two cache misses. Each slot is therefore stored with its *head*: the four bytes of its
//! path that follow the prefix common to the whole run. Nearly all comparisons are then between integers that are
//! adjacent in memory (*poor man's normalized keys*: Graefe and Larson, *B-tree indexes and CPU caches*, 2001).

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::Dot;
use crate::path::order::{common_prefix, strip_prefix};

/// A handle to an event, which [`Keys`] resolves.
pub(super) type Slot = u32;

/// Resolves slots to their sort keys.
pub(super) trait Keys {
    /// Returns the sort key of the event in `slot`.
    fn key(&self, slot: Slot) -> Key<'_>;

    /// Returns the path of the event in `slot`.
    fn path(&self, slot: Slot) -> &[u8] {
        self.key(slot).path
    }
}

/// The sort key of a slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Key<'a> {
    /// The path, as bytes.
    pub(super) path: &'a [u8],
    /// Breaks ties between events at the same path.
    pub(super) dot: Dot,
}

/// A list of slots, sorted by path and dot.
#[derive(Debug, Default)]
pub(super) struct Run {
    /// A prefix of all paths in the run. The run keeps its own copy, because reading the prefix from an event's path
    /// would be a cache miss.
    pub(super) prefix: Box<[u8]>,
    pub(super) entries: Vec<Entry>,
}

/// A slot with an abbreviated key for comparisons.
#[derive(Clone, Copy, Debug)]
pub(super) struct Entry {
    /// The four bytes of the path after the run's prefix, padded with zeros. Heads sort in the same order as paths.
    pub(super) head: u32,
    pub(super) slot: Slot,
}

/// The position of a key in a run, or the position at which to insert it.
#[derive(Clone, Copy)]
pub(super) struct Position {
    pub(super) index: usize,
    /// The key's head, if the search computed it. If it is `None`, as for a path that lacks the run's prefix, `insert`
    /// computes the head.
    pub(super) head: Option<u32>,
}

/// The number of entries in a *group*: two cache lines, which the processor fetches together.
const GROUP: usize = 16;
/// The maximum number of groups to scan. Longer runs use a binary search.
const MAX_GROUPS: usize = 32;
/// Up to this many slots with equal heads are searched linearly.
const MAX_LINEAR_SCAN: usize = 4;

impl Run {
    /// Creates a run from slots that are already sorted.
    pub(super) fn of(keys: &impl Keys, slots: impl IntoIterator<Item = Slot>) -> Self {
        let entries = slots.into_iter().map(|slot| Entry { head: 0, slot });
        let len = entries.size_hint().0;
        let mut run = Self {
            prefix: Box::default(),
            // Without spare capacity, the first insertion into each leaf of a newly loaded set would reallocate it.
            entries: Vec::with_capacity(len + spare_capacity(len)),
        };
        run.entries.extend(entries);
        run.recompute_heads(keys);
        run
    }

    pub(super) fn slots(&self) -> impl Iterator<Item = Slot> + '_ {
        self.entries.iter().map(|entry| entry.slot)
    }

    /// Removes the slots from `index` to the end, and returns them as a new run.
    pub(super) fn split_off(&mut self, keys: &impl Keys, index: usize) -> Self {
        let mut rest = Self {
            entries: self.entries.split_off(index),
            prefix: self.prefix.clone(),
        };
        self.entries.shrink_to_fit();
        for run in [self, &mut rest] {
            if run.common_prefix_len(keys) > run.prefix.len() {
                run.recompute_heads(keys);
            }
        }
        rest
    }

    /// Returns the index of the first entry whose head is not less than `head`.
    ///
    /// A binary search would wait for one cache miss after another. This reads the first entry of every group instead,
    /// so that the misses overlap.
    #[inline]
    fn lower_bound(&self, head: u32) -> usize {
        // The code below counts the smaller heads, which beats a binary search only with vector instructions. Use a
        // binary search on WebAssembly.
        if cfg!(target_family = "wasm") {
            let mut range = 0..self.entries.len();
            while range.start < range.end {
                let middle = range.start + (range.end - range.start) / 2;
                if self.entries[middle].head < head {
                    range.start = middle + 1;
                } else {
                    range.end = middle;
                }
            }
            return range.start;
        }
        if self.entries.len() > MAX_GROUPS * GROUP {
            // Only the B-tree's root is this long. It is read so often that it stays in the cache, so a binary search
            // causes no misses.
            return self.entries.partition_point(|entry| entry.head < head);
        }
        let (groups, rest) = self.entries.as_chunks::<GROUP>();
        let is_before = |entry: &Entry| entry.head < head;
        if rest.first().is_some_and(is_before) {
            return groups.len() * GROUP + rest.iter().filter(|entry| is_before(entry)).count();
        }
        let groups_before = groups.iter().filter(|group| is_before(&group[0])).count();
        let Some(last) = groups_before.checked_sub(1) else {
            return 0;
        };
        // The result is in the group `last` or just after it. Count within that group, first by quarters and then by
        // entries. Each count skips the first entry, whose head is already known to be less than `head`.
        let quarters = groups[last].as_chunks::<4>().0;
        let quarter = quarters[1..]
            .iter()
            .filter(|quarter| is_before(&quarter[0]))
            .count();
        let within = quarters[quarter][1..]
            .iter()
            .filter(|entry| is_before(entry))
            .count();
        last * GROUP + 4 * quarter + within + 1
    }

    /// Returns the position after all slots that sort before the key with this `path`. If a slot's head equals the head
    /// of `path`, the heads cannot decide, so `is_before` must return whether the slot sorts before the key.
    pub(super) fn search(&self, path: &[u8], is_before: impl Fn(Slot) -> bool) -> Position {
        let Some(rest) = strip_prefix(path, &self.prefix) else {
            let is_after = path > &*self.prefix;
            let index = if is_after { self.entries.len() } else { 0 };
            return Position { index, head: None };
        };
        let head = head(rest);
        let index = self.lower_bound(head);
        let same = &self.entries[index..];
        // Usually few or no other entries have this head.
        let offset = match same.get(MAX_LINEAR_SCAN) {
            Some(entry) if entry.head == head => {
                same.partition_point(|entry| entry.head == head && is_before(entry.slot))
            }
            _ => {
                let is_at_or_after = |entry: &Entry| entry.head > head || !is_before(entry.slot);
                same.iter().position(is_at_or_after).unwrap_or(same.len())
            }
        };
        Position {
            index: index + offset,
            head: Some(head),
        }
    }

    /// Returns the index of a slot, which must be in the run.
    pub(super) fn find(&self, path: &[u8], slot: Slot) -> usize {
        let head = head(&path[self.prefix.len()..]);
        let first = self.lower_bound(head);
        let mut same = self.entries[first..].iter();
        let offset = same.position(|entry| entry.slot == slot);
        first + offset.expect("every live slot is in its leaf")
    }

    #[inline]
    pub(super) fn insert(&mut self, keys: &impl Keys, position: Position, slot: Slot) {
        let Position { index, head } = position;
        if self.entries.len() == self.entries.capacity() {
            self.entries
                .reserve_exact(spare_capacity(self.entries.len()));
        }
        let entry = Entry {
            head: head.unwrap_or_default(),
            slot,
        };
        self.entries.insert(index, entry);
        if head.is_none() {
            self.recompute_head(keys, index);
        }
    }

    /// Computes the head of the entry at `index`. If its path lacks the prefix, recomputes the prefix and all heads.
    pub(super) fn recompute_head(&mut self, keys: &impl Keys, index: usize) {
        let entry = &mut self.entries[index];
        match strip_prefix(keys.path(entry.slot), &self.prefix) {
            Some(rest) => entry.head = head(rest),
            None => self.recompute_heads(keys),
        }
    }

    /// Computes the prefix and all heads.
    pub(super) fn recompute_heads(&mut self, keys: &impl Keys) {
        let shared = self.common_prefix_len(keys);
        for entry in &mut self.entries {
            entry.head = head(&keys.path(entry.slot)[shared..]);
        }
        if let Some(first) = self.entries.first() {
            self.prefix = keys.path(first.slot)[..shared].into();
        }
    }

    /// Returns the length of the prefix that all paths share. The paths are sorted, so comparing the first and the last
    /// is enough.
    pub(super) fn common_prefix_len(&self, keys: &impl Keys) -> usize {
        let outer = self.entries.first().zip(self.entries.last());
        outer.map_or(0, |(first, last)| {
            common_prefix(keys.path(first.slot), keys.path(last.slot))
        })
    }
}

impl Clone for Run {
    fn clone(&self) -> Self {
        let mut clone = Self::default();
        clone.clone_from(self);
        clone
    }

    fn clone_from(&mut self, other: &Self) {
        if self.prefix != other.prefix {
            self.prefix.clone_from(&other.prefix);
        }
        self.entries.clone_from(&other.entries);
    }
}

/// Returns the spare capacity to reserve for a run of this length.
fn spare_capacity(len: usize) -> usize {
    (len / 16).max(4)
}

/// Returns the first four bytes of `rest`, padded with zeros, as an integer that sorts like the bytes.
fn head(rest: &[u8]) -> u32 {
    if let Some(four) = rest.first_chunk() {
        return u32::from_be_bytes(*four);
    }
    let mut four = [0; 4];
    four[..rest.len()].copy_from_slice(rest);
    u32::from_be_bytes(four)
}
