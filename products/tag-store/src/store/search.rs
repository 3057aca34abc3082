//! Queries with a limit on their work.

use alloc::vec::Vec;

use quorate_crdt::Store;
use quorate_replica::internal::keyspace::matches;
use quorate_replica::keyspace::{Keyspace, Query, Registry, TagName, TagValue};

use super::LastTombstones;
use crate::index::{Search, Steps, TagIndex};

/// Queries that share a limit on their work. Once they have exceeded it, each returns `None`.
///
/// A large query on a [`TagStore`](crate::TagStore) delays its writes, but a snapshot takes time in proportion to the
/// whole store. So try the store first. The limit is in *steps*, of which one reads an entry of the index. The steps
/// for a given query may differ between releases.
///
/// ```
/// # use quorate::crdt::keyspace::Query;
/// # use quorate::crdt::{ClusterConfig, TagStore};
/// # use quorate::{Micros, NodeId};
/// # let config = ClusterConfig::new("production", [NodeId(1)]);
/// # let mut store = TagStore::open_named(config, NodeId(1), &[], Micros(1), [7; 8])?;
/// let cold = Query::equals("storage:tier".parse()?, "cold");
/// if let Some(count) = store.search(100_000).count(&cold) {
///     println!("{count}");
/// } else {
///     let snapshot = store.snapshot();
///     std::thread::spawn(move || println!("{}", snapshot.count(&cold)));
/// }
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
#[non_exhaustive]
pub struct TagSearch<'a> {
    search: Search<'a>,
    index: &'a TagIndex,
    pub(super) last_tombstones: &'a LastTombstones,
    keyspace: Keyspace<'a>,
    store: &'a Store,
}

impl<'a> TagSearch<'a> {
    /// Returns a page of matching keys, like [`TagStore::find_page`](crate::TagStore::find_page).
    pub fn find_page(
        &self,
        query: &Query,
        after: Option<&[u8]>,
        limit: usize,
    ) -> Option<Vec<&'a [u8]>> {
        self.if_complete(self.search.page(query, after, limit))
    }

    /// Returns the number of objects that match a query.
    pub fn count(&self, query: &Query) -> Option<usize> {
        self.if_complete(self.search.total(query))
    }

    /// Returns a page of a tag's values with their counts, like [`TagStore::values`](crate::TagStore::values).
    pub fn values(
        &self,
        name: &TagName,
        among: &Query,
        after: Option<&TagValue>,
        limit: usize,
    ) -> Option<Vec<(TagValue, usize)>> {
        self.if_complete(self.search.values(name, among, after, limit))
    }

    /// Counts your own work against the limit, such as reading the [keyspace](Self::keyspace) or the names.
    pub fn spend(&self, steps: usize) -> Option<()> {
        self.search.steps.spend(steps).then_some(())
    }

    /// Returns a read-only view of the keys, with their values and tags.
    pub fn keyspace(&self) -> Keyspace<'a> {
        self.keyspace
    }

    /// Returns every tag name in use, in order, with the number of objects that have that tag.
    pub fn names(&self) -> impl Iterator<Item = (&'a TagName, usize)> + use<'a> {
        self.index.names()
    }

    pub(super) fn new(
        store: &'a Store,
        index: &'a TagIndex,
        last_tombstones: &'a LastTombstones,
        registry: &'a Registry,
        steps: u64,
    ) -> Self {
        let mut search = index.search(store);
        search.steps = Steps::at_most(steps);
        Self {
            search,
            index,
            last_tombstones,
            keyspace: Keyspace::new(store, registry),
            store,
        }
    }

    pub(super) fn store(&self) -> &'a Store {
        self.store
    }

    /// Returns whether `key` has an object that matches a query. It does not use the index.
    pub(super) fn matches(&self, key: &[u8], query: &Query) -> bool {
        self.keyspace.contains(key) && matches(self.store, key, query)
    }

    /// A search that has run out of steps has skipped a part of the index.
    fn if_complete<T>(&self, result: T) -> Option<T> {
        self.spend(0).map(|()| result)
    }
}
