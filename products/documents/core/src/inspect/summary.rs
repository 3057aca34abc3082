//! The size, the writers, the tombstones and the hidden values of one document.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::collections::integers::narrow;
use quorate_crdt::{Live, Path, ReplicaId, Replicated, Tombstone, VersionVector};

use super::edit::{Removed, deleted_pointer};
use super::index::{self, Index, ROOT};
use super::visibility::Walker;
use super::{ConflictRule, Edit, Page};
use crate::doc::{Doc, Level};

/// A document with an index of its contents, which answers questions about its size and its history.
///
/// # How bytes are attributed
///
/// An encoding stores all values together, so no byte belongs to exactly one of them. The totals are measured, by
/// encoding the document with and without its tombstones and its values. The total of the values is then divided
/// among them in proportion to the lengths of their keys and their encoded contents. The bytes of one path or one
/// writer are therefore an estimate, but they add up exactly.
///
/// If the file is smaller than the plain image, because it is compressed, all parts shrink by the same factor. That
/// overstates the parts that compress well. If the file is larger, as a log usually is, the difference counts as
/// [`other_bytes`](Summary::other_bytes).
#[derive(Clone, Debug)]
pub struct Inspection {
    pub(super) doc: Doc,
    pub(super) index: Index,
}

/// The totals of a document. The four parts of its size add up to `bytes`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Summary {
    /// The size of the file, or `image_bytes` for a document without one.
    pub bytes: usize,
    /// The size of the document as a plain image, with all its tombstones.
    pub image_bytes: usize,
    /// The bytes of the visible contents.
    pub content_bytes: usize,
    /// The bytes of the values that are stored but hidden.
    pub hidden_bytes: usize,
    /// The bytes of the tombstones, which pruning them all would save.
    pub tombstone_bytes: usize,
    /// The rest: headers, the version vector and, in a log, the updates that later ones have superseded.
    pub other_bytes: usize,
    /// The number of hidden values. A hidden text counts as one.
    pub hidden: usize,
    /// The number of tombstones.
    pub tombstones: usize,
    /// The pruning horizon: each writer's tombstones up to this sequence number were pruned.
    pub horizon: VersionVector,
    /// Every replica that has edited the document, sorted by ID.
    pub writers: Vec<Writer>,
}

/// What one replica has contributed to a document.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Writer {
    /// The replica's ID.
    pub replica: ReplicaId,
    /// The number of events that it has ever made. Each typed character is one.
    pub events: u64,
    /// The number of its values that are still stored, visible or hidden, apart from text.
    pub values: usize,
    /// The number of its characters that are still stored.
    pub characters: u64,
    /// The number of its tombstones.
    pub tombstones: usize,
    /// The bytes of its values, characters, marks and tombstones.
    pub bytes: usize,
    /// The latest time among its stored values and tombstones. Characters have no time.
    pub last_write: Option<Micros>,
}

/// A path with its share of a document's size.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Part {
    /// The [path](super#paths). It is empty in the row for all contents that no other row covers.
    pub path: String,
    /// The bytes of the visible contents at and under the path, without those that have a row of their own.
    pub bytes: usize,
    /// Whether some contents under the path have a row of their own.
    pub is_rest: bool,
}

/// A value that is stored, but does not show in the document.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Hidden {
    /// The edit that wrote the value.
    pub edit: Edit,
    /// The rule that hides it.
    pub rule: ConflictRule,
    /// The write that shows instead, or `None` if the container around the value was deleted.
    pub by: Option<Edit>,
}

/// A size to sort by, and the index of the slot or the value that has it.
#[derive(Clone, Copy)]
pub(super) struct Row {
    pub(super) id: usize,
    pub(super) bytes: usize,
}

impl Inspection {
    /// Indexes a document, in O(n log n) time. `file_bytes` is the size of the file that it came from, if any.
    pub fn new(doc: Doc, file_bytes: Option<usize>) -> Self {
        let index = index::build(&doc, file_bytes);
        Self { doc, index }
    }

    /// Returns the document.
    pub fn doc(&self) -> &Doc {
        &self.doc
    }

    /// Returns the document's totals and writers.
    pub fn summary(&self) -> &Summary {
        &self.index.summary
    }

    /// Divides [`content_bytes`](Summary::content_bytes) among at most `limit` paths, largest first, followed by a
    /// row for the rest if there is any. O(n).
    ///
    /// The candidates are the top-level containers, and every value or nested container that holds more than a tenth
    /// of the contents.
    pub fn largest(&self, limit: usize) -> Vec<Part> {
        let slots = &self.index.slots;
        let mut rows = largest_first(&self.candidates(), limit);
        // Each row starts with all bytes under its path, which the nearest row around it then gives up. So a candidate
        // that got no row still counts towards that outer row, and the rows add up to the whole.
        for row in &mut rows {
            row.bytes = slots[row.id].bytes;
        }
        let mut rest = Row {
            id: ROOT,
            bytes: slots[ROOT].bytes,
        };
        for index in 0..rows.len() {
            let inner = &slots[rows[index].id];
            let mut outer = inner.parent;
            loop {
                if outer == ROOT {
                    rest.bytes -= inner.bytes;
                    break;
                }
                if let Some(row) = rows.iter_mut().find(|row| row.id == outer) {
                    row.bytes -= inner.bytes;
                    break;
                }
                outer = slots[outer].parent;
            }
        }
        // The sizes have changed, so the rows are sorted again.
        let mut parts = Vec::new();
        for Row { id, bytes } in largest_first(&rows, limit).into_iter().chain([rest]) {
            if bytes > 0 {
                parts.push(Part {
                    path: self.path_of(id),
                    bytes,
                    is_rest: bytes < slots[id].bytes,
                });
            }
        }
        parts
    }

    /// Lists at most `limit` of the tombstones at, under or around a [path](super#paths), newest first.
    /// O(tombstones).
    pub fn tombstones(&self, path: &str, limit: usize) -> Page<Edit> {
        let removed = Removed::of(&self.doc);
        let mut page = Page::EMPTY;
        let tombstones: Vec<&Tombstone> = self.doc.store().tombstones().collect();
        let mut ranks = Vec::new();
        for (index, tombstone) in tombstones.iter().enumerate().rev() {
            if self.concerns(&tombstone.path, path) {
                // The index counts from the end, so that tombstones of equal time come in the reverse of their order.
                ranks.push(rank(tombstone.at.0, tombstones.len() - index));
            }
        }
        ranks.sort_unstable();
        for rank in ranks {
            let tombstone = tombstones[tombstones.len() - ranked(rank)];
            page.push(limit, &|| {
                Edit::of_tombstone(&[&self.doc], tombstone, removed.is_overwrite(tombstone))
            });
        }
        page
    }

    /// Lists at most `limit` of the hidden values at, under or around a [path](super#paths), in path order.
    /// O(hidden values).
    ///
    /// A value that lost a conflict stays until its key is written again. [`Doc::sweep`] removes the values inside
    /// deleted containers.
    pub fn hidden(&self, path: &str, limit: usize) -> Page<Hidden> {
        let docs = [&self.doc];
        let mut page = Page::EMPTY;
        let store = self.doc.store();
        let mut walker = Walker::new(&self.doc);
        for (stored, dot) in &self.index.hidden {
            if !self.concerns(stored, path) {
                continue;
            }
            page.total += 1;
            if page.items.len() == limit {
                continue;
            }
            // `Store::get` does not find a character, so a hidden text is described by an event that holds all of it.
            let text = store.texts.visible(stored).text();
            let event = store.get(*dot).unwrap_or(Live {
                dot: *dot,
                at: Micros::ZERO,
                path: stored.as_ref(),
                payload: text.as_bytes(),
            });
            if let Some(obstacle) = walker.obstacle(&Level::all(stored.as_ref()), event) {
                page.items.push(Hidden {
                    edit: Edit::of_write(&docs, event),
                    rule: obstacle.rule,
                    by: obstacle.by.map(|by| Edit::of_write(&docs, by)),
                });
            }
        }
        page
    }

    /// Lists the slots that [`largest`](Self::largest) may show, each without the bytes of the candidates inside it.
    fn candidates(&self) -> Vec<Row> {
        let slots = &self.index.slots;
        let total = self.summary().content_bytes;
        let is_candidate = |id: usize| slots[id].parent == ROOT || slots[id].bytes > total / 10;
        let mut candidates = Vec::new();
        for id in (ROOT + 1..slots.len()).filter(|&id| is_candidate(id)) {
            // A slot is at least as large as any inside it, so a deeper candidate lies inside a child that is one.
            let mut bytes = slots[id].bytes;
            for &child in self.index.children(id) {
                if is_candidate(child) {
                    bytes -= slots[child].bytes;
                }
            }
            candidates.push(Row { id, bytes });
        }
        candidates
    }

    /// Returns whether a stored path and a JSON Pointer are equal, or one lies under the other.
    fn concerns(&self, stored: &Path, path: &str) -> bool {
        let is_under = |inner: &str, outer: &str| {
            let rest = inner.as_bytes().strip_prefix(outer.as_bytes());
            matches!(rest, Some([] | [b'/', ..]))
        };
        path.is_empty() || {
            let own = deleted_pointer(&[&self.doc], stored.as_ref());
            is_under(&own, path) || is_under(path, &own)
        }
    }
}

/// Returns at most `limit` rows, largest first. Rows of equal size keep their order.
pub(super) fn largest_first(rows: &[Row], limit: usize) -> Vec<Row> {
    let mut ranks = Vec::new();
    for (index, row) in rows.iter().enumerate() {
        ranks.push(rank(row.bytes as u64, index));
    }
    ranks.sort_unstable();
    ranks.truncate(limit);
    ranks.iter().map(|&rank| rows[ranked(rank)]).collect()
}

/// Packs a key and an index into a number that sorts by falling key, and then by rising index.
///
/// Sorting plain numbers lets every caller share [`sort`], which keeps the WebAssembly module small.
fn rank(key: u64, index: usize) -> u128 {
    u128::from(!key) << 64 | index as u128
}

/// Returns the index in a [`rank`].
fn ranked(rank: u128) -> usize {
    narrow(rank & u128::from(u64::MAX))
}
