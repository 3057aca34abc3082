//! Dots of one replica that follow each other, with their paths and payloads.
//!
//! A box per key costs an allocation, its header and its rounding, which together outweigh a short key; and a whole
//! name costs three words. Here the bytes lie one behind the other, and the replica and most of the counter are said
//! once for all. That leaves 16 bytes for each dot, half of them its time.

use alloc::vec::Vec;

use super::counters::first_above;
use super::shared::Shared;
use crate::Micros;
use crate::{Dot, Live, PathRef, ReplicaId};

/// The most dots of a page.
pub(super) const PAGE: usize = 256;

/// Some dots by counter, dead or alive. It grows at its end, and nothing moves in it.
#[derive(Debug)]
pub(super) struct Page {
    /// The name that all others count from.
    first: Dot,
    entries: Shared<Vec<Entry>>,
    /// Path and payload of each. A payload ends where the next path begins.
    /// A removal does not change them, so they stay shared with a snapshot.
    bytes: Shared<Vec<u8>>,
    /// The length of the last path if that is [`LONG`] or more, else zero.
    long_path: usize,
    /// How many are live.
    live: usize,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    at: Micros,
    /// How far its counter lies above the first.
    above: u32,
    /// Where its path begins.
    start: u16,
    /// [`DEAD`], [`CROWDED`], and the length of its path up to [`LONG`].
    shape: u16,
}

const DEAD: u16 = 1 << 15;
/// Other dots lie at the same path.
const CROWDED: u16 = 1 << 14;
/// A path of this length ends its page.
const LONG: u16 = CROWDED - 1;

/// The bytes that a dot takes in a page.
pub(super) fn weight(live: Live<'_>) -> usize {
    size_of::<Entry>() + live.path.as_bytes().len() + live.payload.len()
}

impl Page {
    /// An empty page, which has room for `first`.
    pub(super) fn new(first: Dot) -> Self {
        Self {
            first,
            entries: Shared::default(),
            bytes: Shared::default(),
            long_path: 0,
            live: 0,
        }
    }

    pub(super) fn freeze(&mut self) {
        self.entries.freeze();
        self.bytes.freeze();
    }

    /// Gives back what was set aside, and begins the next page. Where one was filled, the next one will be.
    pub(super) fn close(&mut self, next: Dot) -> Self {
        self.entries.shrink_to_fit();
        self.bytes.shrink_to_fit();
        let mut page = Self::new(next);
        if self.len() == PAGE {
            page.entries.reserve_exact(PAGE);
            let bytes = self.bytes.len().min(u16::MAX.into());
            page.bytes.reserve_exact(bytes);
        }
        page
    }

    /// Adds a dot of its replica, and says at which place; `None` if it needs another page.
    #[inline]
    pub(super) fn push(&mut self, live: &Live<'_>) -> Option<usize> {
        let above = u32::try_from(live.dot.counter.checked_sub(self.first.counter)?).ok()?;
        let (entries, bytes) = (&mut *self.entries, &mut *self.bytes);
        let start = u16::try_from(bytes.len()).ok()?;
        let place = entries.len();
        let follows = entries.last().is_none_or(|last| last.above < above);
        if !follows || place == PAGE || self.long_path > 0 {
            return None;
        }
        let path = live.path.as_bytes();
        let shape = u16::try_from(path.len()).map_or(LONG, |len| len.min(LONG));
        if shape == LONG {
            self.long_path = path.len();
        }
        entries.push(Entry {
            at: live.at,
            above,
            start,
            shape,
        });
        bytes.extend_from_slice(path);
        if !live.payload.is_empty() {
            bytes.extend_from_slice(live.payload);
        }
        self.live += 1;
        Some(place)
    }

    /// One page with the live dots of consecutive ones, if they fit.
    pub(super) fn packed(pages: &[&Self]) -> Option<Self> {
        let mut packed = Self::new(pages.first()?.first);
        packed.entries.reserve_exact(
            Some(pages.iter().map(|page| page.live).sum()).filter(|&live| live <= PAGE)?,
        );
        for page in pages {
            for place in page.live_places() {
                let new = packed.push(&page.get(place))?;
                packed.set_crowded(new, page.is_crowded(place));
            }
        }
        packed.bytes.shrink_to_fit();
        Some(packed)
    }

    pub(super) fn live_places(&self) -> impl Iterator<Item = usize> {
        (0..self.len()).filter(|&place| self.is_live(place))
    }

    /// The bytes of its dots, live or not.
    pub(super) fn weight(&self) -> usize {
        size_of_val(&self.entries[..]) + self.bytes.len()
    }

    /// Drops the dead at its end whose counters are not below this one.
    pub(super) fn drop_dead_from(&mut self, counter: u64) {
        while let Some(last) = self.len().checked_sub(1)
            && !self.is_live(last)
            && self.name(last).counter >= counter
        {
            self.bytes.truncate(self.entries[last].start.into());
            self.entries.truncate(last);
            self.long_path = 0;
        }
    }

    /// How many dots it has, dead or alive.
    #[inline]
    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    /// Its replica, unless all its dots are dead.
    pub(super) fn live_replica(&self) -> Option<ReplicaId> {
        (self.live > 0).then_some(self.first.replica)
    }

    /// The counter that it begins with.
    #[inline]
    pub(super) fn first_counter(&self) -> u64 {
        self.first.counter
    }

    /// The first place whose counter lies above a bound.
    #[inline]
    pub(super) fn first_above(&self, bound: u64) -> usize {
        let entries = &self.entries[..];
        bound.checked_sub(self.first.counter).map_or(0, |bound| {
            first_above(entries.len(), |place| entries[place].above.into(), bound)
        })
    }

    #[inline]
    pub(super) fn name(&self, place: usize) -> Dot {
        let counter = self.first.counter + u64::from(self.entries[place].above);
        Dot::new(self.first.replica, counter)
    }

    #[inline]
    pub(super) fn time(&self, place: usize) -> Micros {
        self.entries[place].at
    }

    #[inline]
    pub(super) fn path(&self, place: usize) -> &[u8] {
        let entry = self.entries[place];
        &self.bytes[entry.start.into()..][..self.path_len(entry)]
    }

    #[inline]
    fn path_len(&self, entry: Entry) -> usize {
        match entry.shape & LONG {
            LONG => self.long_path,
            len => len.into(),
        }
    }

    #[inline]
    pub(super) fn get(&self, place: usize) -> Live<'_> {
        let (entries, bytes) = (&self.entries[..], &self.bytes[..]);
        let entry = entries[place];
        let end = entries
            .get(place + 1)
            .map_or(bytes.len(), |next| next.start.into());
        let (path, payload) = bytes[entry.start.into()..end].split_at(self.path_len(entry));
        Live {
            dot: Dot::new(
                self.first.replica,
                self.first.counter + u64::from(entry.above),
            ),
            at: entry.at,
            path: PathRef::trusted(path),
            payload,
        }
    }

    #[inline]
    pub(super) fn is_live(&self, place: usize) -> bool {
        self.entries[place].shape & DEAD == 0
    }

    #[inline]
    pub(super) fn is_crowded(&self, place: usize) -> bool {
        self.entries[place].shape & CROWDED != 0
    }

    /// Marks a dot as dead. A large page gives its memory back with its last dot, and says how much.
    pub(super) fn kill(&mut self, place: usize) -> Option<usize> {
        self.entries[place].shape |= DEAD;
        self.live -= 1;
        let weight = self.weight();
        (self.live == 0 && weight >= PAGE * size_of::<Entry>()).then(|| {
            *self = Self::new(self.first);
            weight - size_of::<Self>()
        })
    }

    pub(super) fn set_crowded(&mut self, place: usize, is_crowded: bool) {
        let shape = &mut self.entries[place].shape;
        *shape = *shape & !CROWDED | if is_crowded { CROWDED } else { 0 };
    }
}

impl Clone for Page {
    fn clone(&self) -> Self {
        let mut clone = Self::new(self.first);
        clone.clone_from(self);
        clone
    }

    fn clone_from(&mut self, other: &Self) {
        (self.first, self.long_path, self.live) = (other.first, other.long_path, other.live);
        self.entries.clone_from(&other.entries);
        self.bytes.clone_from(&other.bytes);
    }
}
