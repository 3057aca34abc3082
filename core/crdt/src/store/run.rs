//! Some slots in the order of their paths.
//!
//! To compare two paths is to wait for two far pieces of memory. So beside each slot lie four bytes of its path, those
//! behind what the whole run shares, and nearly all comparisons are between neighbouring integers (*poor man's
//! normalized keys*: Graefe and Larson, *B-tree indexes and CPU caches*, 2001).

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::Dot;
use crate::path::order::{common_prefix, strip_prefix};

/// A place in a table that is kept elsewhere.
pub(super) type Slot = u32;

/// What the slots stand for.
pub(super) trait Keys {
    /// What is in a slot.
    fn key(&self, slot: Slot) -> Key<'_>;

    /// The path of it.
    fn path(&self, slot: Slot) -> &[u8] {
        self.key(slot).path
    }
}

/// What slots are sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Key<'a> {
    /// The path, as bytes.
    pub(super) path: &'a [u8],
    /// Orders what lies at the same path.
    pub(super) dot: Dot,
}

/// Some slots, sorted by path and dot.
#[derive(Debug, Default)]
pub(super) struct Run {
    /// Bytes that all their paths start with. A copy, because the paths lie far away.
    pub(super) prefix: Box<[u8]>,
    pub(super) entries: Vec<Entry>,
}

/// A slot, and what stands in for its path when it is compared.
#[derive(Clone, Copy, Debug)]
pub(super) struct Entry {
    /// The four bytes of the path behind the prefix, zeros behind its end. Ascending with the paths.
    pub(super) head: u32,
    pub(super) slot: Slot,
}

/// Where something is, or would be, in a run.
#[derive(Clone, Copy)]
pub(super) struct Position {
    pub(super) index: usize,
    /// What its entry says; `None` if its path lacks the prefix of the run.
    pub(super) head: Option<u32>,
}

/// Entries in two lines of memory, which come together.
const GROUP: usize = 16;
/// So many of them are worth reading at once.
const MAX_GROUPS: usize = 32;
/// So many slots with one head are looked at one by one.
const MAX_LINEAR_SCAN: usize = 4;

impl Run {
    /// Takes slots that are sorted.
    pub(super) fn of(keys: &impl Keys, slots: impl IntoIterator<Item = Slot>) -> Self {
        let entries = slots.into_iter().map(|slot| Entry { head: 0, slot });
        let len = entries.size_hint().0;
        let mut run = Self {
            prefix: Box::default(),
            // Or the first add to every leaf of a set that was just loaded would move it.
            entries: Vec::with_capacity(len + spare_capacity(len)),
        };
        run.entries.extend(entries);
        run.recompute_heads(keys);
        run
    }

    pub(super) fn slots(&self) -> impl Iterator<Item = Slot> + '_ {
        self.entries.iter().map(|entry| entry.slot)
    }

    /// Cuts off the slots from a place on.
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

    /// The first place whose head is not less.
    ///
    /// A binary search would wait for one line of memory after the other. The first entries of the lines are read
    /// all at once.
    #[inline]
    fn lower_bound(&self, head: u32) -> usize {
        // Counting needs vector instructions to be the faster way.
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
            // A list that long is that of all leaves, which is read all the time.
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
        // The same in two steps within the line, whose first entry is known to lie before.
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

    /// Behind everything that lies before what is looked for.
    pub(super) fn search(&self, path: &[u8], is_before: impl Fn(Slot) -> bool) -> Position {
        let Some(rest) = strip_prefix(path, &self.prefix) else {
            let is_after = path > &*self.prefix;
            let index = if is_after { self.entries.len() } else { 0 };
            return Position { index, head: None };
        };
        let head = head(rest);
        let index = self.lower_bound(head);
        let same = &self.entries[index..];
        // Nearly always there is no other one with this head, or very few.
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

    /// The place of a slot that is there.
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

    /// Computes the head of a slot that is new here.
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

    /// How many bytes all paths share. They are sorted: it is what the outer two share.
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

/// The room that a run of this length sets aside.
fn spare_capacity(len: usize) -> usize {
    (len / 16).max(4)
}

/// Four bytes at the start of what follows a prefix, as a number that ascends with it.
fn head(rest: &[u8]) -> u32 {
    if let Some(four) = rest.first_chunk() {
        return u32::from_be_bytes(*four);
    }
    let mut four = [0; 4];
    four[..rest.len()].copy_from_slice(rest);
    u32::from_be_bytes(four)
}
