//! Paths in a stream: a start and an end that the receiver copies, and the bytes between them.
//!
//! The end comes from a recent path. The start comes from the same path, or from an *anchor*: an earlier event of the
//! document, named by its dot. The document thus serves as the dictionary, however the receiver got it, and a link
//! keeps no table of containers.

use alloc::vec::Vec;

use quorate_base::codec::{DecodeError, Reader, hash_with_seed, put_bytes, put_varint};
use quorate_crdt::internal::path::common_prefix;
use quorate_crdt::{Delta, Dot, Kind, Path, Store, Tombstone};

use super::{SAME_PATH, Stream, bad, read_index};
use crate::sync::outbox::CHUNK_BYTES;

const RECENT_PATHS: usize = 16;
/// About what it costs to name an anchor.
const ANCHOR_BYTES: usize = 4;

/// The flags below the length of a path's end.
const HAS_MIDDLE: usize = 1;
const HAS_ANCHOR: usize = 2;

/// An event that is being sent, with the sender's store.
pub(super) struct Subject<'a> {
    pub(super) path: &'a Path,
    pub(super) tombstone: Option<&'a Tombstone>,
    pub(super) delta: &'a Delta,
    pub(super) store: &'a Store,
}

/// How many bytes of a path are copied at its start and at its end, and the recent path that is selected.
#[derive(Clone, Copy, Default)]
struct Copied {
    slot: u8,
    start: usize,
    end: usize,
}

impl Subject<'_> {
    /// An event that the receiver should have, and how many bytes of the path it shares. Containers that share no more
    /// than `least` are not searched.
    fn anchor(&self, least: usize) -> Option<(Dot, usize)> {
        let Delta { since, upto, .. } = self.delta;
        let mut removal = self.tombstone;
        if removal.is_some_and(Tombstone::deletes_text) {
            // Characters are no anchors. If the text goes with its container, the register is gone from the store too.
            let mut tombstones = self.delta.tombstones.iter();
            removal = tombstones
                .find(|tombstone| self.path.is_under(&tombstone.path) && !tombstone.deletes_text());
        }
        // A removed event lies at or under the path. But if a concurrent write is live there, that one has removed it
        // earlier, perhaps so long ago that every client of a server would have to ask for a sync.
        if let Some(tombstone) = removal
            && !matches!(self.store.locate(tombstone.dot), Some((_, true)))
            && let Some(&removed) = tombstone.removes.iter().find(|&&dot| since.contains(dot))
        {
            return Some((removed, tombstone.path.as_bytes().len()));
        }
        let mut entry = self.path.as_ref().above(1);
        while entry.as_bytes().len() > least {
            let register = entry.child(&[Kind::Register as u8]);
            // The store also has the events of this update and of later ones, which the receiver lacks.
            if let Some(live) = self.store.live_under(&register).next()
                && (since.contains(live.dot) || upto.get(live.dot.replica) == 0)
            {
                return Some((live.dot, entry.as_bytes().len()));
            }
            entry = entry.above(1);
        }
        None
    }
}

impl Stream {
    /// Writes the tag of an event, and its path.
    pub(super) fn put_path(&mut self, out: &mut Vec<u8>, flags: u8, subject: &Subject<'_>) {
        let bytes = subject.path.as_bytes();
        let (mut copied, mut longest_end) = (Copied::default(), Copied::default());
        for (slot, recent) in (0..).zip(&self.paths) {
            let recent = recent.as_bytes();
            let start = common_prefix(recent, bytes);
            if start == bytes.len() && start == recent.len() {
                out.push(slot << 4 | flags | SAME_PATH);
                return self.remember(subject.path, Some(slot));
            }
            let end = common_suffix(recent, bytes);
            if end > longest_end.end {
                longest_end = Copied {
                    slot,
                    start: 0,
                    end,
                };
            }
            let end = end.min(recent.len().min(bytes.len()) - start);
            if start + end > copied.start + copied.end {
                copied = Copied { slot, start, end };
            }
        }
        let mut anchor = None;
        let least = copied.start + copied.end + ANCHOR_BYTES;
        if least < bytes.len()
            && let Some((dot, shared)) = subject.anchor(copied.start + ANCHOR_BYTES)
            && least < shared + longest_end.end
        {
            // The anchor supplies as little as possible. If the receiver has deleted a record around it, the shorter
            // path of the tombstone is then enough.
            copied = longest_end;
            copied.start = shared.min(bytes.len() - copied.end);
            anchor = Some(dot);
        }
        let Copied { slot, start, end } = copied;
        let middle = &bytes[start..bytes.len() - end];
        out.push(slot << 4 | flags);
        put_varint(out, start as u64);
        let has_middle = !middle.is_empty();
        let end = 4 * end
            + HAS_ANCHOR * usize::from(anchor.is_some())
            + HAS_MIDDLE * usize::from(has_middle);
        put_varint(out, end as u64);
        if has_middle {
            put_bytes(out, middle);
        }
        if let Some(anchor) = anchor {
            self.put_near_dot(out, anchor);
            self.note_anchored(&bytes[..start]);
        }
        self.remember(subject.path, None);
    }

    /// Reads the path of an event. The result is meaningless once the stream [lacks a path](Self::lacks_path).
    pub(super) fn read_path(
        &mut self,
        reader: &mut Reader<'_>,
        tag: u8,
        store: &Store,
    ) -> Result<Path, DecodeError> {
        let (slot, is_same) = (tag >> 4, tag & SAME_PATH != 0);
        let recent = self.paths.get(usize::from(slot)).cloned();
        let path = if is_same {
            recent
        } else {
            self.read_new_path(reader, recent.as_ref().map_or(&[], Path::as_bytes), store)?
        };
        if let Some(path) = path {
            self.remember(&path, is_same.then_some(slot));
            return Ok(path);
        }
        // Under a reused replica ID, an anchor can have any path here. That is not the sender's fault.
        self.lacks_path |= self.anchored.is_some();
        self.lacks_path.then(Path::root).ok_or(bad(reader))
    }

    fn read_new_path(
        &mut self,
        reader: &mut Reader<'_>,
        recent: &[u8],
        store: &Store,
    ) -> Result<Option<Path>, DecodeError> {
        let start = read_index(reader, usize::MAX)?;
        let head = read_index(reader, usize::MAX)?;
        let (end, flags) = (head / 4, head % 4);
        // A few bytes must not copy megabytes. An update with so long a path is never sent in the stream.
        if start.saturating_add(end) > CHUNK_BYTES {
            return Err(bad(reader));
        }
        let middle = if flags & HAS_MIDDLE == 0 {
            &[]
        } else {
            reader.bytes()?
        };
        let parts = recent.split_at_checked(recent.len().wrapping_sub(end));
        let mut front = parts.and_then(|(front, _)| front.get(..start));
        if flags & HAS_ANCHOR != 0 {
            let anchor = self.read_near_dot(reader)?;
            let path = if self.lacks_path {
                None
            } else {
                store.path_around(anchor)
            };
            front = path.and_then(|path| path.as_bytes().get(..start));
            self.note_anchored(front.unwrap_or_default());
        }
        let (Some(front), Some((_, back))) = (front, parts) else {
            return Ok(None);
        };
        Ok(Path::from_bytes(&[front, middle, back].concat()).ok())
    }

    fn note_anchored(&mut self, bytes: &[u8]) {
        self.anchored = Some(hash_with_seed(bytes, self.anchored.unwrap_or(0)));
    }

    /// Remembers the path of an event. `slot` is where it is remembered already.
    fn remember(&mut self, path: &Path, slot: Option<u8>) {
        match slot {
            Some(0) => return,
            Some(slot) => drop(self.paths.remove(usize::from(slot))),
            None => self.paths.truncate(RECENT_PATHS - 1),
        }
        self.paths.insert(0, path.clone());
        debug_assert!(self.paths.len() <= RECENT_PATHS);
    }
}

/// How many bytes two paths share at their end.
fn common_suffix(mut a: &[u8], mut b: &[u8]) -> usize {
    let len = a.len();
    while let (Some((rest_a, last_a)), Some((rest_b, last_b))) =
        (a.split_last_chunk(), b.split_last_chunk())
    {
        let difference = u64::from_le_bytes(*last_a) ^ u64::from_le_bytes(*last_b);
        if difference != 0 {
            return len - a.len() + difference.leading_zeros() as usize / 8;
        }
        (a, b) = (rest_a, rest_b);
    }
    while let ([rest_a @ .., last_a], [rest_b @ .., last_b]) = (a, b)
        && last_a == last_b
    {
        (a, b) = (rest_a, rest_b);
    }
    len - a.len()
}
