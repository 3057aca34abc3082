//! The tag index, and how it follows the store.
//!
//! It lists every live write to a tag, including those that lose a conflict. A search resolves conflicts in the store,
//! so the index does not depend on merge modes.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use quorate_crdt::{Dot, Event, MergeReport, Path, Store};
use quorate_replica::internal::keyspace::{name_at, object_at, tag_at};
use quorate_replica::keyspace::{Query, TagName};

use super::keys::{Keys, KeysBuilder};
use super::names::Names;
use super::postings::{Postings, PostingsBuilder};
use super::search::Search;
use super::steps::Steps;

/// An inverted index that finds the keys of a replicated key-value store by their metadata tags.
///
/// Update the index immediately after every change to the store: call [`note_event`](Self::note_event) for local
/// events, and [`note_merge`](Self::note_merge) for merges. Each takes O(log n) per changed tag. Pruning does not
/// affect the index. A [`TagStore`](crate::TagStore) keeps its own index up to date.
///
/// ```
/// use quorate::crdt::keyspace::{
///     Operation, Query, Registry, TagIndex, TagName, TagValue, apply,
/// };
/// use quorate::crdt::{HybridClock, ReplicaId, Store};
/// use quorate::{Micros, NodeId};
///
/// let (registry, mut clock) = (Registry::new(), HybridClock::new());
/// let mut store = Store::new(ReplicaId::first(NodeId(1)));
/// let mut index = TagIndex::build(&store);
/// let price = TagName::new("shop:price")?;
/// for (key, value) in [("tea", 4), ("coffee", 7), ("water", 1)] {
///     let (name, value) = (price.clone(), TagValue::from(value));
///     let tag = Operation::Tag { name, value, source: "shop".into() };
///     let key = key.as_bytes();
///     let event = apply(&registry, &mut store, &mut clock, Micros(1), key, &tag)?;
///     index.note_event(&store, &event.expect("a tag is an event"));
/// }
/// let affordable = Query::range(price, ..TagValue::from(5));
/// assert_eq!(index.find(&store, &affordable), [&b"tea"[..], b"water"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct TagIndex {
    keys: Keys,
    postings: Postings,
    names: Names,
}

impl TagIndex {
    /// Builds an inverted index of all metadata tags in a store, for finding keys by their tags. O(n log n).
    pub fn build(store: &Store) -> Self {
        let mut keys = KeysBuilder::default();
        let mut postings = PostingsBuilder::new(store);
        let mut previous = None;
        store.each(&mut |events| {
            for live in events {
                let is_sibling = previous.replace(live.path) == Some(live.path);
                postings.add(live.dot, keys.add(live.path), is_sibling);
            }
        });
        let (postings, names) = postings.finish(store);
        Self {
            keys: keys.finish(),
            postings,
            names,
        }
    }

    /// Updates this index of keys by metadata tag after a local edit to the store. `store` must already contain the
    /// event.
    pub fn note_event(&mut self, store: &Store, event: &Event) {
        if event.path.as_bytes().is_empty() {
            *self = Self::build(store);
            return;
        }
        // An overwrite changes neither the objects nor the counts of names.
        if let ([replaced], Some(live)) = (&event.removes[..], store.get(event.dot))
            && tag_at(live.path).is_some()
            && let Some((object, _)) = self.postings.remove(*replaced)
        {
            return self
                .postings
                .insert(live, object, has_siblings(store, event.dot));
        }
        // Any other event concerns one object, and removes all writes to each tag that it touches.
        let removed = event
            .removes
            .iter()
            .filter_map(|&dot| self.postings.remove(dot));
        for (_, name) in removed.collect::<BTreeSet<_>>() {
            self.names.discount(&name);
        }
        if self.insert(store, event.dot)
            && let Some(name) = name_at(event.path.as_ref())
        {
            self.names.count(name, 1);
        }
        if event.payload.is_none() {
            self.forget_if_empty(store, &event.path);
        }
    }

    /// Updates this index of keys by metadata tag after the store merged another replica's changes. Pass the report of
    /// every merge once, in order.
    pub fn note_merge(&mut self, store: &Store, report: &MergeReport) {
        for &dot in &report.removed_dots {
            self.postings.remove(dot);
        }
        for &dot in &report.inserted {
            self.insert(store, dot);
        }
        for name in report
            .added
            .iter()
            .filter_map(|path| name_at(path.as_ref()))
        {
            self.names.count(name, 1);
        }
        for path in &report.removed {
            if let Some(name) = name_at(path.as_ref()) {
                self.names.discount(&name);
            }
            self.forget_if_empty(store, path);
        }
    }

    /// Returns the keys of the objects that match a query, in order.
    ///
    /// A conjunction takes O(log n) for each object that meets its narrowest condition, and a disjunction the sum of
    /// its parts. A range between two lists visits all lists of that tag name. Only a query that matches objects
    /// without tags, such as [`Query::Not`], scans all keys.
    pub fn find(&self, store: &Store, query: &Query) -> Vec<Vec<u8>> {
        self.find_page(store, query, None, usize::MAX)
    }

    /// Returns every tag name in use, with the number of objects that have that tag.
    pub fn names(&self) -> impl Iterator<Item = (&TagName, usize)> {
        self.names.iter()
    }

    pub(crate) fn find_page(
        &self,
        store: &Store,
        query: &Query,
        after: Option<&[u8]>,
        limit: usize,
    ) -> Vec<Vec<u8>> {
        let keys = self.search(store).page(query, after, limit);
        keys.into_iter().map(Vec::from).collect()
    }

    pub(crate) fn search<'a>(&'a self, store: &'a Store) -> Search<'a> {
        Search {
            steps: Steps::unlimited(),
            store,
            keys: &self.keys,
            postings: &self.postings,
        }
    }

    /// Adds an event, and returns whether it is the only live one at its path.
    fn insert(&mut self, store: &Store, dot: Dot) -> bool {
        let Some(live) = store.get(dot) else {
            return false;
        };
        let has_siblings = has_siblings(store, dot);
        if let Some(object) = object_at(live.path) {
            self.postings
                .insert(live, self.keys.insert(object), has_siblings);
        }
        !has_siblings
    }

    fn forget_if_empty(&mut self, store: &Store, removed: &Path) {
        if let Some(object) = object_at(removed.as_ref())
            && store.live_in(object).next().is_none()
        {
            self.keys.remove(object);
        }
    }
}

impl PartialEq for TagIndex {
    /// Ignores the numbers of objects and authors, which depend on the order of their arrival.
    fn eq(&self, other: &Self) -> bool {
        let keys = |index: &Self| {
            let mut keys = Vec::new();
            index.keys.visit(None, |object| {
                keys.push(index.keys.key(object).to_vec());
                true
            });
            keys
        };
        self.names().eq(other.names())
            && keys(self) == keys(other)
            && self.postings.contents(&self.keys) == other.postings.contents(&other.keys)
    }
}

impl Eq for TagIndex {}

fn has_siblings(store: &Store, dot: Dot) -> bool {
    store
        .locate(dot)
        .is_some_and(|(_, has_siblings)| has_siblings)
}
