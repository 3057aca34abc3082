//! Converting a standalone set or counter to a container of a document.
//!
//! The events keep their dots and only change their paths. Converting one state in several places, or several times,
//! therefore gives the same events, and nothing is counted twice.

use alloc::vec::Vec;

use quorate_crdt::internal::event::LiveList;
use quorate_crdt::internal::types::load;
use quorate_crdt::{
    EncodingError, GCounter, Layout, LiveEvent, LoadError, OrSet, Path, PathRef, ReplicaId, Store,
};

use crate::doc::paths::layout::row_path;
use crate::doc::{Doc, Place, Shape};

impl Doc {
    /// Migrates a saved standalone `OrSet<String>` or `GCounter` into a new document, as its top-level set or counter
    /// `name`.
    ///
    /// `bytes` is the output of [`encode`](quorate_crdt::Replicated::encode). An empty state is read as a set. Returns
    /// `None` if the name starts with a zero byte.
    ///
    /// # Errors
    ///
    /// The inner result is an error if the bytes are not such a set or counter, or if `replica` was used before.
    pub fn adopt(bytes: &[u8], replica: ReplicaId, name: &str) -> Option<Result<Self, LoadError>> {
        let set = Place::new(name, Shape::Set)?;
        let counter = Place::new(name, Shape::Counter)?;
        let in_set = |path: PathRef<'_>| {
            let element = path.only().map(|element| set.path.child(&element));
            element.unwrap_or_else(|| set.path.clone())
        };
        let in_counter = |path: PathRef<'_>| {
            let row = GCounter::owner(path).map(|owner| row_path(&counter.path, owner));
            row.unwrap_or_else(|| counter.path.clone())
        };
        let read = load::<OrSet<alloc::string::String>>(bytes, replica)
            .and_then(|store| moved(&store, in_set))
            .or_else(|refused| match load::<GCounter>(bytes, replica) {
                Ok(store) => moved(&store, in_counter),
                Err(_) => Err(refused),
            });
        Some(read.map(Self::of))
    }
}

/// The same events at other paths.
fn moved(store: &Store, path: impl Fn(PathRef<'_>) -> Path) -> Result<Store, LoadError> {
    let mut state = store.full_state();
    for event in &mut state.live {
        event.path = path(event.path.as_ref());
    }
    for tombstone in &mut state.tombstones {
        tombstone.path = path(tombstone.path.as_ref());
    }
    let table = store.table().clone();
    let live: Vec<&LiveEvent> = state.live.iter().collect();
    let live = LiveList::of(&live);
    let moved = Store::assemble(store.replica(), table, store.retired(), &state, &live);
    moved.map_err(|error| LoadError::Encoding(EncodingError::Content(error)))
}
