//! The pass over a document that builds its tree and attributes its bytes.

use alloc::vec;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::collections::integers::narrow;
use quorate_crdt::internal::path::{ByPath, common_prefix, order_of};
use quorate_crdt::internal::version_vector::position;
use quorate_crdt::text::is_text_path;
use quorate_crdt::{
    Dot, FullState, Live, Path, PathRef, ReplicaId, Replicated, Store, VersionVector,
};

use super::compression::Compression;
use super::edit::{characters, time};
use super::visibility::{Walker, each_event, is_bookkeeping};
use super::{Summary, Writer};
use crate::doc::{Doc, Held, Level, Place, RegisterWrite as _, Shape, marked_text};

/// About what an image spends on the lengths, the dot and the time of an event.
const EVENT_BYTES: usize = 4;

#[derive(Clone, Debug, Default)]
pub(super) struct Index {
    pub(super) summary: Summary,
    /// The visible nodes, each after its parent. The first is the document itself.
    pub(super) slots: Vec<Slot>,
    /// The children of all slots, in the order of the slots.
    order: Vec<usize>,
    /// The hidden events. A text has the dot of its first character.
    pub(super) hidden: Vec<(Path, Dot)>,
}

#[derive(Clone, Debug)]
pub(super) struct Slot {
    /// The path of the entry, or of a top-level container.
    pub(super) path: Path,
    pub(super) shape: Option<Shape>,
    pub(super) parent: usize,
    /// The place among its siblings.
    pub(super) index: usize,
    pub(super) children: usize,
    pub(super) bytes: usize,
    /// Where the children start in `order`.
    first: usize,
}

impl Index {
    pub(super) fn children(&self, id: usize) -> &[usize] {
        let slot = &self.slots[id];
        &self.order[slot.first..slot.first + slot.children]
    }

    fn add(&mut self, parent: usize, path: PathRef<'_>, shape: Option<Shape>) -> usize {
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
            // A membership table can close a replica, which then has events but no counter.
            writers.insert(index, Writer::new(replica, 0));
            index
        });
        let writer = &mut writers[index];
        writer.bytes += bytes;
        writer.last_write = writer.last_write.max(time(at));
        writer
    }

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

/// Divides a number of bytes in proportion to weights, and carries each remainder forward so that none is lost.
struct Shares {
    bytes: u64,
    weight: u64,
    carry: u64,
}

impl Shares {
    fn new(bytes: usize, weight: usize) -> Self {
        Self {
            bytes: bytes as u64,
            weight: weight.max(1) as u64,
            carry: 0,
        }
    }

    fn take(&mut self, weight: usize) -> usize {
        // A document is smaller than 4 GiB.
        let owed = self.carry + weight as u64 * self.bytes;
        self.carry = owed % self.weight;
        narrow(owed / self.weight)
    }
}

struct Builder<'a> {
    doc: &'a Doc,
    walker: Walker<'a>,
    index: Index,
    /// The slots around the previous visible event, from its top-level container on.
    open: Vec<usize>,
    /// The top-level container of the previous event, and whether the document leaves it out.
    top: Option<(Place, bool)>,
    /// The bytes of the marks of each text.
    mark_bytes: ByPath<usize>,
}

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
    let weights = weights(
        doc,
        summary.bytes < summary.image_bytes - summary.image_bytes / 10,
    );
    builder.index.add(0, Path::root().as_ref(), None);
    let mut shares = Shares::new(value_bytes, weights.iter().sum());
    // Marks come first, because those of a top-level text are stored after it.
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
    let weight = store
        .tombstones()
        .map(|it| EVENT_BYTES + it.removes.len())
        .sum();
    let mut shares = Shares::new(index.summary.tombstone_bytes, weight);
    for tombstone in store.tombstones() {
        let bytes = shares.take(EVENT_BYTES + tombstone.removes.len());
        index.credit(tombstone.dot, tombstone.at, bytes).tombstones += 1;
    }
    let summary = &mut index.summary;
    summary.hidden = index.hidden.len();
    summary.content_bytes = index.slots[0].bytes;
    summary.other_bytes =
        summary.bytes - summary.content_bytes - summary.hidden_bytes - summary.tombstone_bytes;
    index
}

/// Fills in what is known before the pass. Returns the bytes of all values, visible or hidden.
fn measure(store: &Store, file_bytes: Option<usize>, summary: &mut Summary) -> usize {
    let image = store.encode().len();
    let (horizon, pruned) = match store.journal_len() {
        0 => (store.horizon(), image),
        _ => (store.context(), store.encode_above(store.context()).len()),
    };
    let empty = FullState {
        sender: store.replica(),
        epoch: store.epoch(),
        context: store.context().clone(),
        live: Vec::new(),
        horizon: horizon.clone(),
        tombstones: Vec::new(),
    };
    let pruned = pruned.min(image);
    summary.bytes = file_bytes.unwrap_or(image);
    summary.image_bytes = image;
    let mut shares = Shares::new(summary.bytes.min(image), image);
    summary.tombstone_bytes = shares.take(image - pruned);
    summary.tombstones = store.journal_len();
    summary.horizon.clone_from(store.horizon());
    for (replica, events) in store.context().iter() {
        summary.writers.push(Writer::new(replica, events));
    }
    shares.take(pruned.saturating_sub(empty.encode().len()))
}

/// About what each event takes in the file, in the order of [`each_event`].
fn weights(doc: &Doc, is_compressed: bool) -> Vec<usize> {
    let mut compression = is_compressed.then(Compression::new);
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
        // An image stores only the part of a path that differs from the previous one, without its last two bytes.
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
    fn add_mark(&mut self, text: &Path, mark: Live<'_>, bytes: usize) {
        // A text without characters is never added, so its marks count as other bytes.
        let is_empty = self.doc.store().texts.visible(text).is_empty();
        let bytes = if is_empty { 0 } else { bytes };
        self.index.credit(mark.dot, mark.at, bytes);
        *self.mark_bytes.get_or_insert(text.as_ref()) += bytes;
    }

    fn add(&mut self, event: Live<'a>, mut bytes: usize) {
        let levels = Level::all(event.path);
        let mut dot = event.dot;
        let is_hidden = self.walker.obstacle(&levels, event).is_some();
        // Bookkeeping belongs to no value, so its bytes count as other bytes.
        if (is_hidden && is_bookkeeping(event))
            || (!is_hidden && levels.first().is_some_and(|top| self.is_blank(top)))
        {
            self.index.credit(dot, event.at, 0);
            return;
        }
        if is_text_path(event.path) {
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
            // A top-level container shows even if all that it holds is hidden.
            return self.enter(&levels, 0, 0);
        }
        self.enter(&levels, levels.len(), bytes);
    }

    /// Returns whether the document leaves out a top-level container.
    fn is_blank(&mut self, top: &Level<'a>) -> bool {
        let place = top.place();
        if self.top.as_ref().is_none_or(|known| known.0 != place) {
            let is_blank = self.doc.is_blank(&place);
            self.top = Some((place, is_blank));
        }
        matches!(self.top, Some((_, true)))
    }

    /// Adds bytes to the nodes of a path, as far as `depth` levels below its top-level container.
    fn enter(&mut self, levels: &[Level<'a>], depth: usize, bytes: usize) {
        let Some(top) = levels.first().filter(|top| !self.is_blank(top)) else {
            return;
        };
        self.index.slots[0].bytes += bytes;
        self.open_slot(0, top.container, top.shape, bytes);
        for (depth, level) in levels[..depth].iter().enumerate() {
            let shape = match level.shape {
                Some(Shape::Set) => None,
                Some(Shape::Map | Shape::List) => {
                    let winner = self.walker.register(depth, level.entry).winner;
                    match winner.and_then(|winner| winner.held()) {
                        Some(Held::Container(shape)) => Some(shape),
                        _ => None,
                    }
                }
                _ => break,
            };
            let is_new = self.open_slot(depth + 1, level.entry, shape, bytes);
            if is_new && level.shape == Some(Shape::List) {
                let slot = &mut self.index.slots[self.open[depth + 1]];
                slot.index = self.doc.index_at(level).unwrap_or(slot.index);
            }
        }
    }

    /// Adds bytes to a slot. Returns whether the slot had to be created.
    fn open_slot(
        &mut self,
        depth: usize,
        path: PathRef<'_>,
        shape: Option<Shape>,
        bytes: usize,
    ) -> bool {
        let current = self.open.get(depth).map(|&id| &self.index.slots[id]);
        let is_new = current.is_none_or(|slot| slot.shape != shape || slot.path.as_ref() != path);
        if is_new {
            self.open.truncate(depth);
            let parent = self.open.last().copied().unwrap_or(0);
            self.open.push(self.index.add(parent, path, shape));
        }
        self.index.slots[self.open[depth]].bytes += bytes;
        is_new
    }
}
