//! Queries, on the store itself or on a snapshot.

use alloc::vec::Vec;

use quorate_crdt::Store;
use quorate_replica::keyspace::{Keyspace, Query, Registry, TagName, TagValue};

use super::{LastTombstones, TagSearch, TagStore};
use crate::index::TagIndex;

/// The contents of a [`TagStore`] at one moment. Give it to another thread for a large query or an export.
///
/// It shares the store's memory. While it exists, the store copies the parts that it changes.
///
/// ```
/// # use quorate::crdt::keyspace::Query;
/// # use quorate::crdt::{ClusterConfig, TagStore};
/// # use quorate::{Micros, NodeId};
/// # let config = ClusterConfig::new("production", [NodeId(1)]);
/// # let mut store = TagStore::open_named(config, NodeId(1), &[], Micros(1), [7; 8])?;
/// let snapshot = store.snapshot();
/// let query = !Query::exists("storage:tier".parse()?);
/// let export = std::thread::spawn(move || snapshot.find_page(&query, None, usize::MAX));
/// assert!(export.join().expect("a query does not panic").is_empty());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct TagSnapshot {
    store: Store,
    index: TagIndex,
    last_tombstones: LastTombstones,
    registry: Registry,
}

impl TagStore {
    /// Returns a read-only view of the keys, with their values and tags.
    pub fn keyspace(&self) -> Keyspace<'_> {
        self.replica.keyspace()
    }

    /// Returns the keys of all objects that match a query, in order. See [`TagIndex::find`].
    pub fn find(&self, query: &Query) -> Vec<Vec<u8>> {
        self.index.find(self.store(), query)
    }

    /// Returns the first `limit` matching keys after the key `after`, in order. A shorter page is the last.
    ///
    /// For the next page, pass the last key of this one, to any node. An object that matches throughout is returned
    /// exactly once, whatever is written between the pages.
    pub fn find_page(&self, query: &Query, after: Option<&[u8]>, limit: usize) -> Vec<Vec<u8>> {
        self.index.find_page(self.store(), query, after, limit)
    }

    /// Returns the number of objects that match a query. `Query::All(vec![])` matches every object.
    pub fn count(&self, query: &Query) -> usize {
        self.index.search(self.store()).total(query)
    }

    /// Returns the values of a tag among the matching objects, each with the number of those objects that have it.
    ///
    /// A list counts for each of its items. The result is a page of the first `limit` values after `after`, in order.
    /// Values that share their first 255 bytes come in an arbitrary order, which is the same on every node.
    pub fn values(
        &self,
        name: &TagName,
        among: &Query,
        after: Option<&TagValue>,
        limit: usize,
    ) -> Vec<(TagValue, usize)> {
        self.index
            .search(self.store())
            .values(name, among, after, limit)
    }

    /// Returns every tag name in use, in order, with the number of objects that have that tag.
    pub fn names(&self) -> impl Iterator<Item = (&TagName, usize)> {
        self.index.names()
    }

    /// Starts queries that give up after this many steps in all.
    pub fn search(&self, steps: u64) -> TagSearch<'_> {
        TagSearch::new(
            self.store(),
            &self.index,
            &self.last_tombstones,
            &self.config.replica.registry,
            steps,
        )
    }

    /// Returns the current contents, without copying the tags. Take it after a commit to see only durable writes.
    ///
    /// It takes time in proportion to the store. For a query that may be small, try a [`search`](Self::search) first.
    pub fn snapshot(&mut self) -> TagSnapshot {
        TagSnapshot {
            store: self.replica.snapshot(),
            index: self.index.clone(),
            last_tombstones: self.last_tombstones.clone(),
            registry: self.config.replica.registry.clone(),
        }
    }
}

impl TagSnapshot {
    /// Returns a read-only view of the keys, with their values and tags.
    pub fn keyspace(&self) -> Keyspace<'_> {
        Keyspace::new(&self.store, &self.registry)
    }

    /// Starts queries that give up after this many steps in all.
    pub fn search(&self, steps: u64) -> TagSearch<'_> {
        TagSearch::new(
            &self.store,
            &self.index,
            &self.last_tombstones,
            &self.registry,
            steps,
        )
    }

    /// Returns a page of matching keys, like [`TagStore::find_page`].
    pub fn find_page(&self, query: &Query, after: Option<&[u8]>, limit: usize) -> Vec<Vec<u8>> {
        self.index.find_page(&self.store, query, after, limit)
    }

    /// Returns the number of objects that match a query.
    pub fn count(&self, query: &Query) -> usize {
        self.index.search(&self.store).total(query)
    }

    /// Returns a page of a tag's values with their counts, like [`TagStore::values`].
    pub fn values(
        &self,
        name: &TagName,
        among: &Query,
        after: Option<&TagValue>,
        limit: usize,
    ) -> Vec<(TagValue, usize)> {
        self.index
            .search(&self.store)
            .values(name, among, after, limit)
    }

    /// Returns every tag name in use, in order, with the number of objects that have that tag.
    pub fn names(&self) -> impl Iterator<Item = (&TagName, usize)> {
        self.index.names()
    }
}
