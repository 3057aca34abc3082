//! The pass over a document that builds its tree and attributes its bytes.
//!
//! **The tree.** The pass visits the events in path order, so all events under one entry are adjacent. It keeps the
//! nodes around the previous event on a stack. A node that leaves the stack is complete, and is never searched for.
//!
//! **The bytes.** [`measure`] finds the bytes of all values and of all tombstones by encoding the document. Each event
//! then gets a *weight*, which estimates its encoded size, and [`Shares`] divides the measured total in proportion to
//! the weights. So the parts are estimates, but their sum is exact.

use alloc::vec;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::collections::integers::narrow;
use quorate_crdt::internal::path::{ByPath, common_prefix, order_of};
use quorate_crdt::internal::version_vector::position;
use quorate_crdt::text::is_text_path;
use quorate_crdt::{
    Dot, FullState, Live, Path, PathRef, ReplicaId, Replicated, Store, Tombstone, VersionVector,
};

use super::compression::Compression;
use super::edit::{characters, time};
use super::visibility::{Walker, each_event, is_bookkeeping};
use super::{Summary, Writer};
use crate::doc::{Doc, Held, Level, Place, Shape, marked_text};

/// The ID of the slot of the document itself, which is its own parent.
pub(super) const ROOT: usize = 0;

/// About what an image spends on the lengths, the dot and the time of an event.
const EVENT_BYTES: usize = 4;

/// The visible contents of a document as a tree, with its totals and its hidden events.
#[derive(Clone, Debug, Default)]
pub(super) struct Index {
    pub(super) summary: Summary,
    /// The visible nodes, each after its parent. A slot's index here is its ID.
    pub(super) slots: Vec<Slot>,
    /// The IDs of the children of all slots. Those of one slot are adjacent, in the order of the document's JSON.
    order: Vec<usize>,
    /// The hidden events, in path order. A text is one event, with the dot of its first character.
    pub(super) hidden: Vec<(Path, Dot)>,
}

/// A visible value or container. Its `bytes` include those of its children, so they are at least their sum.
#[derive(Clone, Debug)]
pub(super) struct Slot {
    /// The path of the entry, or of a top-level container.
    pub(super) path: Path,
    /// `None` for a plain value, an element of a set, and the document itself.
    pub(super) shape: Option<Shape>,
    pub(super) parent: usize,
    /// The place among its siblings. The children of a slot have each place in `0..children` once.
    pub(super) index: usize,
    /// The number of children.
    pub(super) children: usize,
    pub(super) bytes: usize,
    /// Where the children start in [`Index::order`].
    first: usize,
}

impl Index {
    /// Returns the IDs of a slot's children, in order.
    pub(super) fn children(&self, id: usize) -> &[usize] {
        let slot = &self.slots[id];
        &self.order[slot.first..slot.first + slot.children]
    }

    /// Adds a slot as the last child of `parent`, and returns its ID.
    fn add(&mut self, parent: usize, path: PathRef<'_>, shape: Option<Shape>) -> usize {
        // The root is added first, so only its parent is missing.
        let index = self.slots.get_mut(parent).map_or(0, |parent| {
            parent.children += 1;
            parent.children - 1
        });
        self.slots.push(Slot {
            path: path.to_path(),
            shape,
            parent,
            index,
            children: 0,
            bytes: 0,
            first: 0,
        });
        self.slots.len() - 1
    }

    /// Adds bytes to the writer of an event, and returns the writer.
    fn credit(&mut self, dot: Dot, at: Micros, bytes: usize) -> &mut Writer {
        let writers = &mut self.summary.writers;
        let replica = dot.replica;
        let index = position(writers, replica, |writer| writer.replica).unwrap_or_else(|index| {
            // `measure` has listed the replicas of the version vector. A replica that a membership table has closed
            // is missing there, but can still have events.
            writers.insert(index, Writer::new(replica, 0));
            index
        });
        let writer = &mut writers[index];
        writer.bytes += bytes;
        writer.last_write = writer.last_write.max(time(at));
        writer
    }

    /// Divides the bytes of all tombstones among their writers. A tombstone weighs more for each dot that it lists.
    fn credit_tombstones(&mut self, store: &Store) {
        let weight_of = |tombstone: &Tombstone| EVENT_BYTES + tombstone.removes.len();
        let total_weight = store.tombstones().map(weight_of).sum();
        let mut shares = Shares::new(self.summary.tombstone_bytes, total_weight);
        for tombstone in store.tombstones() {
            let bytes = shares.take(weight_of(tombstone));
            self.credit(tombstone.dot, tombstone.at, bytes).tombstones += 1;
        }
    }

    /// Fills `order`, once every slot knows its number of children and its place among its siblings.
    fn order_children(&mut self) {
        let mut next = 0;
        for slot in &mut self.slots {
            slot.first = next;
            next += slot.children;
        }
        self.order = vec![0; next];
        for (id, slot) in self.slots.iter().enumerate().skip(1) {
            self.order[self.slots[slot.parent].first + slot.index] = id;
        }
    }
}

impl Writer {
    fn new(replica: ReplicaId, events: u64) -> Self {
        Self {
            replica,
            events,
            ..Self::default()
        }
    }
}

/// Divides a number of bytes in proportion to weights.
///
/// Each share is rounded down, and its remainder is carried to the next. So once weights that add up to `total_weight`
/// are taken, their shares add up to exactly `bytes`.
struct Shares {
    bytes: u64,
    total_weight: u64,
    /// The remainder so far, in units of one byte divided by `total_weight`.
    carry: u64,
}

impl Shares {
    fn new(bytes: usize, total_weight: usize) -> Self {
        Self {
            bytes: bytes as u64,
            total_weight: total_weight.max(1) as u64,
            carry: 0,
        }
    }

    /// Returns the share of the next weight.
    fn take(&mut self, weight: usize) -> usize {
        // Both factors are sizes within a document, which is smaller than 4 GiB. So the product fits in 64 bits.
        let owed = self.carry + weight as u64 * self.bytes;
        self.carry = owed % self.total_weight;
        narrow(owed / self.total_weight)
    }
}

/// The state of the pass.
struct Builder<'a> {
    doc: &'a Doc,
    walker: Walker<'a>,
    index: Index,
    /// The slots around the previous event, from its top-level container on. Each is the parent of the next.
    open: Vec<usize>,
    /// The top-level container of the previous event, and whether the document leaves it out.
    top: Option<(Place, bool)>,
    /// The bytes of the marks of each text.
    mark_bytes: ByPath<usize>,
}

/// Indexes a document. `file_bytes` is the size of the file that it came from, if any.
pub(super) fn build(doc: &Doc, file_bytes: Option<usize>) -> Index {
    let store = doc.store();
    let mut builder = Builder {
        doc,
        walker: Walker::new(doc),
        index: Index::default(),
        open: Vec::new(),
        top: None,
        mark_bytes: ByPath::default(),
    };
    let value_bytes = measure(store, file_bytes, &mut builder.index.summary);
    let summary = &builder.index.summary;
    // The file counts as compressed if it is more than a tenth smaller than the plain image.
    let is_compressed = summary.bytes < summary.image_bytes - summary.image_bytes / 10;
    let weights = weights(doc, is_compressed);
    builder.index.add(ROOT, Path::root().as_ref(), None);
    let mut shares = Shares::new(value_bytes, weights.iter().sum());
    // The bytes of a text include those of its marks, so the marks must be known when the text is added. But the marks
    // of a top-level text are stored under a longer name, which sorts after it. So marks get a turn of their own.
    for is_marks_turn in [true, false] {
        let mut weights = weights.iter();
        each_event(doc, &mut |event| {
            let weight = weights.next().copied().unwrap_or(0);
            match (marked_text(event), is_marks_turn) {
                (Some(text), true) => builder.add_mark(&text, event, shares.take(weight)),
                (None, false) => builder.add(event, shares.take(weight)),
                _ => {}
            }
        });
    }
    let mut index = builder.index;
    index.order_children();
    index.credit_tombstones(store);
    let summary = &mut index.summary;
    summary.hidden = index.hidden.len();
    summary.content_bytes = index.slots[ROOT].bytes;
    summary.other_bytes =
        summary.bytes - summary.content_bytes - summary.hidden_bytes - summary.tombstone_bytes;
    index
}

/// Fills in the totals that are known before the pass. Returns the bytes of all values, visible or hidden.
///
/// It encodes the document three times: whole, without tombstones, and without any events. The tombstones take the
/// difference between the first two, and the values the difference between the last two.
fn measure(store: &Store, file_bytes: Option<usize>, summary: &mut Summary) -> usize {
    let image = store.encode().len();
    let has_tombstones = store.journal_len() > 0;
    // Pruning every tombstone would raise the horizon to the whole version.
    let horizon = if has_tombstones {
        store.context()
    } else {
        store.horizon()
    };
    let pruned = if has_tombstones {
        store.encode_above(horizon).len().min(image)
    } else {
        image
    };
    let empty = FullState {
        sender: store.replica(),
        epoch: store.epoch(),
        context: store.context().clone(),
        live: Vec::new(),
        horizon: horizon.clone(),
        tombstones: Vec::new(),
    };
    summary.bytes = file_bytes.unwrap_or(image);
    summary.image_bytes = image;
    // If the file is smaller than the image, all parts shrink by one factor. If it is larger, they keep their sizes.
    let mut shares = Shares::new(summary.bytes.min(image), image);
    summary.tombstone_bytes = shares.take(image - pruned);
    summary.tombstones = store.journal_len();
    summary.horizon.clone_from(store.horizon());
    for (replica, events) in store.context().iter() {
        summary.writers.push(Writer::new(replica, events));
    }
    shares.take(pruned.saturating_sub(empty.encode().len()))
}

/// Estimates the bytes that each event takes in the file, in the order of [`each_event`].
fn weights(doc: &Doc, is_compressed: bool) -> Vec<usize> {
    let mut compression = is_compressed.then(Compression::new);
    // `each_event` visits a text as a placeholder without characters. So the texts are encoded here, and sorted by path
    // to arrive in the same order as their placeholders.
    let mut texts = Vec::new();
    doc.store().texts.export(&VersionVector::new(), &mut texts);
    let paths: Vec<&[u8]> = texts.iter().map(|text| text.path.as_bytes()).collect();
    let mut order = order_of(&paths).into_iter();
    let mut weights = Vec::new();
    let mut previous = &[][..];
    each_event(doc, &mut |event| {
        let payload = if is_text_path(event.path) {
            order.next().map_or(&[][..], |index| &texts[index].payload)
        } else {
            event.payload
        };
        // An image stores only the part of a path that differs from the previous one. It also omits the two bytes that
        // end every path.
        let path = event.path.as_bytes();
        let suffix = path
            .get(common_prefix(previous, path)..path.len() - 2)
            .unwrap_or_default();
        weights.push(match &mut compression {
            Some(compression) => 1 + compression.size(suffix, payload),
            None => EVENT_BYTES + suffix.len() + payload.len(),
        });
        previous = path;
    });
    weights
}

impl<'a> Builder<'a> {
    /// Credits a mark to its writer, and keeps its bytes until its text is added.
    fn add_mark(&mut self, text: &Path, mark: Live<'_>, bytes: usize) {
        // The store has no event for a text without characters, so no slot would receive these bytes. They count as
        // other bytes.
        let is_empty = self.doc.store().texts.visible(text).is_empty();
        let bytes = if is_empty { 0 } else { bytes };
        self.index.credit(mark.dot, mark.at, bytes);
        *self.mark_bytes.get_or_insert(text.as_ref()) += bytes;
    }

    /// Credits an event other than a mark to its writers, and adds its bytes to the tree or to the hidden values.
    fn add(&mut self, event: Live<'a>, mut bytes: usize) {
        let levels = Level::all(event.path);
        let mut dot = event.dot;
        let is_hidden = self.walker.obstacle(&levels, event).is_some();
        // Hidden bookkeeping is not a value that a user has lost, and a blank container has no slot. The bytes of
        // such events go to no part, so they count as other bytes.
        let is_left_out = if is_hidden {
            is_bookkeeping(event)
        } else {
            levels.first().is_some_and(|top| self.is_blank(top))
        };
        if is_left_out {
            self.index.credit(dot, event.at, 0);
            return;
        }
        if is_text_path(event.path) {
            // A text is one event here, but each of its runs can have another writer.
            let text = self.doc.store().texts.visible(&event.path.to_path());
            let mut shares = Shares::new(bytes, text.iter().map(|(_, text)| text.len()).sum());
            dot = text.iter().next().map_or(dot, |(run, _)| run.dot);
            for (run, text) in text.iter() {
                let bytes = shares.take(text.len());
                self.index.credit(run.dot, event.at, bytes).characters += characters(text);
            }
            bytes += self.mark_bytes.at(event.path).unwrap_or(&0);
        } else {
            self.index.credit(dot, event.at, bytes).values += 1;
        }
        if is_hidden {
            self.index.hidden.push((event.path.to_path(), dot));
            self.index.summary.hidden_bytes += bytes;
            // The JSON has a top-level container even if all that it holds is hidden, so that container needs a slot.
            return self.enter(&levels, 0, 0);
        }
        self.enter(&levels, levels.len(), bytes);
    }

    /// Returns whether the document's JSON leaves out a top-level container.
    ///
    /// Finding that out can read all its events, so the answer is kept for the next event.
    fn is_blank(&mut self, top: &Level<'a>) -> bool {
        let place = top.place();
        if self.top.as_ref().is_none_or(|known| known.0 != place) {
            let is_blank = self.doc.is_blank(&place);
            self.top = Some((place, is_blank));
        }
        matches!(self.top, Some((_, true)))
    }

    /// Adds bytes to the slots on a path, as far as `depth` levels below its top-level container. Creates the slots
    /// that are missing.
    fn enter(&mut self, levels: &[Level<'a>], depth: usize, bytes: usize) {
        let Some(top) = levels.first().filter(|top| !self.is_blank(top)) else {
            return;
        };
        self.index.slots[ROOT].bytes += bytes;
        self.open_slot(0, top.container, top.shape, bytes);
        for (depth, level) in levels[..depth].iter().enumerate() {
            let shape = match level.shape {
                Some(Shape::Set) => None,
                Some(Shape::Map | Shape::List) => {
                    match self.walker.register(depth, level.entry).held {
                        Some(Held::Container(shape)) => Some(shape),
                        _ => None,
                    }
                }
                // A counter, a flag and a text have no children, and the position of a moved item is not a node.
                _ => break,
            };
            let is_new = self.open_slot(depth + 1, level.entry, shape, bytes);
            if is_new && level.shape == Some(Shape::List) {
                // An item is stored under the position at which it was inserted. After a move, the order of the
                // paths is no longer that of the list.
                let slot = &mut self.index.slots[self.open[depth + 1]];
                slot.index = self.doc.index_at(level).unwrap_or(slot.index);
            }
        }
    }

    /// Puts the slot of a path on the stack at `depth`, and adds bytes to it. Returns whether it had to be created.
    fn open_slot(
        &mut self,
        depth: usize,
        path: PathRef<'_>,
        shape: Option<Shape>,
        bytes: usize,
    ) -> bool {
        // A top-level map, list and counter of one name have the same path, so the shape must be compared too.
        let current = self.open.get(depth).map(|&id| &self.index.slots[id]);
        let is_new = current.is_none_or(|slot| slot.shape != shape || slot.path.as_ref() != path);
        if is_new {
            self.open.truncate(depth);
            let parent = self.open.last().copied().unwrap_or(ROOT);
            self.open.push(self.index.add(parent, path, shape));
        }
        self.index.slots[self.open[depth]].bytes += bytes;
        is_new
    }
}
