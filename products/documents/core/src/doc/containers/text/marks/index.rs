//! The marks of one text, in the order of their starts.
//!
//! Cursors compare without the text, so typing never changes the index.
//!
//! The ends of the marks are in no order: an early mark can cover the whole text. So each chunk knows which of its
//! marks ends last, and a search skips the chunks that end before its range. Each chunk also knows the last end up to
//! and including itself. That never falls from one chunk to the next, so a binary search finds the first chunk to read.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::mark::Mark;
use crate::doc::Cursor;

/// The most marks in a chunk.
const CHUNK: usize = 64;

#[derive(Clone, Debug, Default)]
pub(super) struct MarkIndex {
    /// Across all chunks, the marks are sorted by start, then by ID and dot.
    chunks: Vec<Chunk>,
}

#[derive(Clone, Debug)]
struct Chunk {
    /// Never empty.
    marks: Vec<Arc<Mark>>,
    /// The mark of this chunk that ends last.
    furthest: Arc<Mark>,
    /// The mark that ends last in this chunk and all earlier ones.
    reach: Arc<Mark>,
}

impl MarkIndex {
    pub(super) const EMPTY: &Self = &Self { chunks: Vec::new() };

    pub(super) fn is_empty(&self) -> bool {
        self.chunks.is_empty()
    }

    pub(super) fn contains(&self, mark: &Mark) -> bool {
        self.find(mark).1.is_ok()
    }

    pub(super) fn all(&self) -> Vec<Arc<Mark>> {
        self.overlapping(&Cursor::START, &Cursor::END)
    }

    /// The marks that share any position with a range, whether or not a character is there.
    pub(super) fn overlapping(&self, start: &Cursor, end: &Cursor) -> Vec<Arc<Mark>> {
        let mut found = Vec::new();
        let first = self
            .chunks
            .partition_point(|chunk| !start.precedes(&chunk.reach.end));
        for chunk in &self.chunks[first..] {
            if !start.precedes(&chunk.furthest.end) {
                continue;
            }
            for mark in &chunk.marks {
                if start.precedes(&mark.end) {
                    // If this mark starts after the range, so do all later ones.
                    if !mark.start.precedes(end) {
                        return found;
                    }
                    found.push(Arc::clone(mark));
                }
            }
        }
        found
    }

    pub(super) fn insert(&mut self, mark: &Arc<Mark>) {
        let (index, Err(offset)) = self.find(mark) else {
            return;
        };
        let Some(chunk) = self.chunks.get_mut(index) else {
            self.insert_chunk(index, core::slice::from_ref(mark));
            return;
        };
        chunk.insert(offset, mark);
        if chunk.marks.len() > CHUNK {
            let full = self.chunks.remove(index);
            self.insert_chunk(index, &full.marks[CHUNK / 2..]);
            self.insert_chunk(index, &full.marks[..CHUNK / 2]);
        }
        self.update_reach(index);
    }

    pub(super) fn remove(&mut self, mark: &Mark) {
        let (index, Ok(offset)) = self.find(mark) else {
            return;
        };
        let chunk = &mut self.chunks[index];
        // Only the loss of the furthest mark changes a summary. That includes a chunk's only mark, and `insert_chunk`
        // then inserts nothing.
        if Arc::ptr_eq(&chunk.marks.remove(offset), &chunk.furthest) {
            let outdated = self.chunks.remove(index);
            self.insert_chunk(index, &outdated.marks);
            self.update_reach(index);
        }
    }

    /// Compares this index with one that was built from the store.
    pub(super) fn check_invariants(&self, rebuilt: &Self) {
        let ids = |index: &Self| index.all().into_iter().map(|mark| (mark.id, mark.dot));
        assert!(ids(self).eq(ids(rebuilt)), "the index of marks is outdated");
        let mut end = &Cursor::START;
        for Chunk {
            marks,
            furthest,
            reach,
        } in &self.chunks
        {
            if end.precedes(&furthest.end) {
                end = &furthest.end;
            }
            assert!(reach.end.compare(end).is_eq());
            assert!(marks.iter().any(|mark| Arc::ptr_eq(mark, furthest)));
            assert!(!marks.iter().any(|mark| furthest.end.precedes(&mark.end)));
        }
    }

    /// Restores `reach` from the chunk `changed` on. Call this after that chunk was edited, split or removed.
    fn update_reach(&mut self, changed: usize) {
        for index in changed..self.chunks.len() {
            let mut reach = &self.chunks[index].furthest;
            if index > 0 && reach.end.precedes(&self.chunks[index - 1].reach.end) {
                reach = &self.chunks[index - 1].reach;
            }
            // A split makes two new chunks. Beyond them, a reach depends only on the one before it. So once one is
            // unchanged, all later ones are.
            if index > changed + 1 && Arc::ptr_eq(reach, &self.chunks[index].reach) {
                break;
            }
            self.chunks[index].reach = Arc::clone(reach);
        }
    }

    /// Inserts a chunk with these marks, unless there are none. The caller must then update the reach.
    fn insert_chunk(&mut self, index: usize, marks: &[Arc<Mark>]) {
        let Some(first) = marks.first() else { return };
        let mut chunk = Chunk {
            marks: Vec::new(),
            furthest: Arc::clone(first),
            reach: Arc::clone(first),
        };
        for mark in marks {
            chunk.insert(chunk.marks.len(), mark);
        }
        self.chunks.insert(index, chunk);
    }

    /// The chunk of a mark and its offset there, or where it belongs.
    fn find(&self, mark: &Mark) -> (usize, Result<usize, usize>) {
        let [_, later @ ..] = &self.chunks[..] else {
            return (0, Err(0));
        };
        let compare = |other: &Arc<Mark>| {
            let order = other.start.compare(&mark.start);
            order.then_with(|| (other.id, other.dot).cmp(&(mark.id, mark.dot)))
        };
        // The mark belongs to the last chunk that does not start after it, or else to the first.
        let index = later.partition_point(|chunk| compare(&chunk.marks[0]).is_le());
        (index, self.chunks[index].marks.binary_search_by(compare))
    }
}

impl Chunk {
    fn insert(&mut self, offset: usize, mark: &Arc<Mark>) {
        self.marks.insert(offset, Arc::clone(mark));
        if self.furthest.end.precedes(&mark.end) {
            self.furthest = Arc::clone(mark);
        }
    }
}
