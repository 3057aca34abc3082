//! The tag index, and how it follows the store.
//!
//! It lists every live write to a tag, including those that lose a conflict. A search resolves conflicts in the store,
//! so the index does not depend on merge modes.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::expression::Query;
use super::postings::Postings;
use super::search::Search;
use crate::keyspace::paths::is_reserved;
use crate::keyspace::place::Place;
use crate::keyspace::tags::{Fact, TagName};
use crate::{Event, Live, MergeReport, PathRef, Store};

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
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TagIndex {
    postings: Postings,
    /// The number of objects with a tag of each name. Never zero.
    names: BTreeMap<TagName, usize>,
}

impl TagIndex {
    /// Builds an inverted index of all metadata tags in a store, for finding keys by their tags. O(n log n).
    pub fn build(store: &Store) -> Self {
        let mut index = Self::default();
        let mut previous = None;
        for live in store.iter() {
            if let Some(name) = index.insert(live)
                && previous.replace(live.path) != Some(live.path)
            {
                index.count(name);
            }
        }
        index
    }

    /// Updates this index of keys by metadata tag after a local edit to the store. `store` must already contain the
    /// event.
    pub fn note_event(&mut self, store: &Store, event: &Event) {
        if event.path.as_bytes().is_empty() {
            *self = Self::build(store);
            return;
        }
        // Any other event concerns one object, and removes all writes to each tag that it touches.
        let removed = event
            .kills
            .iter()
            .filter_map(|&dot| self.postings.remove(dot));
        for name in removed.collect::<BTreeSet<_>>() {
            self.discount(&name);
        }
        let name = store.get(event.dot).and_then(|live| self.insert(live));
        let has_siblings = store
            .locate(event.dot)
            .is_some_and(|(_, has_siblings)| has_siblings);
        if let Some(name) = name.filter(|_| !has_siblings) {
            self.count(name);
        }
    }

    /// Updates this index of keys by metadata tag after the store merged another replica's changes. Pass the report of
    /// every merge once, in order.
    pub fn note_merge(&mut self, store: &Store, report: &MergeReport) {
        for &dot in &report.killed {
            self.postings.remove(dot);
        }
        for live in report.inserted.iter().filter_map(|&dot| store.get(dot)) {
            self.insert(live);
        }
        for name in report
            .added
            .iter()
            .filter_map(|path| name_at(path.as_ref()))
        {
            self.count(name);
        }
        for name in report
            .removed
            .iter()
            .filter_map(|path| name_at(path.as_ref()))
        {
            self.discount(&name);
        }
    }

    /// Returns the keys of the objects that match a query, in order.
    ///
    /// A conjunction takes O(log n) for each object that meets its narrowest condition, and a disjunction the sum of
    /// its parts. A range between two lists visits all lists of that tag name. Only a query that matches objects
    /// without tags, such as [`Query::Not`], scans the keys of the store.
    pub fn find(&self, store: &Store, query: &Query) -> Vec<Vec<u8>> {
        let postings = &self.postings;
        Search { store, postings }.find(query)
    }

    /// Returns every tag name in use, with the number of objects that have that tag.
    pub fn names(&self) -> impl Iterator<Item = (&TagName, usize)> {
        self.names.iter().map(|(name, &count)| (name, count))
    }

    /// Adds an event if it is a write to a tag, and returns the tag's name.
    fn insert(&mut self, live: Live<'_>) -> Option<TagName> {
        let name = name_at(live.path)?;
        self.postings
            .insert(live.dot, &name, Fact::of(live).map(|fact| fact.value));
        Some(name)
    }

    fn count(&mut self, name: TagName) {
        *self.names.entry(name).or_default() += 1;
    }

    fn discount(&mut self, name: &TagName) {
        match self.names.get_mut(name) {
            Some(count @ 2..) => *count -= 1,
            _ => drop(self.names.remove(name)),
        }
    }
}

fn name_at(path: PathRef<'_>) -> Option<TagName> {
    match Place::of(path) {
        Place::Tag(key, name) if !is_reserved(&key) => Some(name),
        _ => None,
    }
}
