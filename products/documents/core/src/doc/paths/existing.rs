//! A cache of the nested containers that are known to exist, so that an edit need not check every level around it.

use alloc::vec;
use alloc::vec::Vec;

use quorate_base::NodeId;
use quorate_crdt::{Dot, Live, PathRef, ReplicaId, Store};

use super::layout::{Held, entry_and_outer, is_container, register_path};
use super::register::{REGISTER, is_register, winning};
use crate::doc::RegisterWrite as _;
use crate::doc::Shape;

/// No event has the counter zero.
const VACANT: Dot = Dot {
    replica: ReplicaId::first(NodeId(0)),
    counter: 0,
};

/// The winning writes of entries whose containers exist, by the bucket of the entry.
///
/// A deletion usually removes the writes of all containers inside, which then drop out by themselves. If one may be
/// left behind, hidden, the cache is emptied.
#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct Existing {
    buckets: Vec<Dot>,
    /// How many more writes can be added before the buckets are rebuilt.
    room: usize,
    /// The container that was confirmed last, until any container may have been hidden or replaced.
    last: (Vec<u8>, Option<Shape>),
}

impl Existing {
    /// The write that makes an entry hold a container, if that container is known to exist.
    pub(in crate::doc) fn get<'a>(&self, store: &'a Store, entry: PathRef<'_>) -> Option<Live<'a>> {
        let write = store.get(*self.buckets.get(entry.bucket(self.buckets.len()))?)?;
        (entry_of(write) == entry).then_some(write)
    }

    pub(in crate::doc) fn contains(&self, store: &Store, entry: PathRef<'_>, shape: Shape) -> bool {
        self.get(store, entry)
            .is_some_and(|write| creates(write, shape))
    }

    pub(in crate::doc) fn is_last(&self, container: PathRef<'_>, shape: Shape) -> bool {
        self.last.1 == Some(shape) && PathRef::trusted(&self.last.0) == container
    }

    /// Call this when a register is overwritten without [`update`](Self::update).
    pub(in crate::doc) fn forget_last(&mut self) {
        self.last.1 = None;
    }

    /// Returns whether a container and all around it have a winning write, and remembers it. A container whose creation
    /// was undone has none, but may exist all the same.
    pub(in crate::doc) fn confirm(
        &mut self,
        store: &Store,
        container: PathRef<'_>,
        shape: Shape,
    ) -> bool {
        if self.is_last(container, shape) {
            return true;
        }
        let exists = self.look_up(store, container, shape);
        if exists {
            self.last.0.clear();
            self.last.0.extend_from_slice(container.as_bytes());
            self.last.1 = Some(shape);
        }
        exists
    }

    fn look_up(&mut self, store: &Store, container: PathRef<'_>, shape: Shape) -> bool {
        if self.contains(store, container.above(1), shape) {
            return true;
        }
        let Some((entry, outer, outer_shape)) = entry_and_outer(container) else {
            return true;
        };
        let register = register_path(entry);
        let write = winning(&mut store.live_in(register.as_ref()));
        match write {
            Some(write) if creates(write, shape) && self.look_up(store, outer, outer_shape) => {
                self.insert(store, write);
                true
            }
            _ => false,
        }
    }

    /// Call this after an event was added to the store or removed from it.
    pub(in crate::doc) fn update(&mut self, store: &Store, event: Live<'_>) {
        if self.buckets.is_empty() {
            return;
        }
        // A container stops winning only if its write is removed, or if a concurrent one arrives.
        let may_hide = match store.locate(event.dot) {
            Some((path, has_rivals)) => has_rivals && is_register(path),
            None => is_container(event),
        };
        if may_hide {
            self.forget_last();
            let entry = entry_of(event);
            let bucket = entry.bucket(self.buckets.len());
            self.buckets[bucket] = VACANT;
            if store.is_live_under(&entry.child(Shape::Map.segment())) {
                *self = Self::default();
            }
        }
    }

    pub(in crate::doc) fn check_invariants(&self, store: &Store) {
        let mut rebuilt = Self::default();
        for write in self.buckets.iter().filter_map(|&dot| store.get(dot)) {
            let exists = matches!(write.held(), Some(Held::Container(shape))
                if rebuilt.confirm(store, entry_of(write).child(shape.segment()).as_ref(), shape));
            assert!(exists, "{} is cached, but hidden", write.path);
        }
    }

    fn insert(&mut self, store: &Store, write: Live<'_>) {
        if self.room == 0 {
            let mut writes = Vec::new();
            for &dot in &self.buckets {
                if let Some(write) = store.get(dot) {
                    writes.push(write);
                }
            }
            self.room = writes.len() + 16;
            self.buckets = vec![VACANT; 4 * self.room];
            for &write in &writes {
                self.put(write);
            }
        }
        self.room -= 1;
        self.put(write);
    }

    fn put(&mut self, write: Live<'_>) {
        let bucket = entry_of(write).bucket(self.buckets.len());
        self.buckets[bucket] = write.dot;
    }
}

fn entry_of(write: Live<'_>) -> PathRef<'_> {
    let bytes = write.path.as_bytes();
    PathRef::trusted(&bytes[..bytes.len() - REGISTER.len()])
}

fn creates(write: Live<'_>, shape: Shape) -> bool {
    matches!(write.held(), Some(Held::Container(found)) if found == shape)
}
