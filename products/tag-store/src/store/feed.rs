//! A feed of the objects that match a filter, in pages that any node of the cluster can continue.
//!
//! A reader keeps a copy of the objects, and a cursor. The nodes keep nothing for it. The objects that may have changed
//! since a version are those of the live events and the tombstones after that version. An event that is neither was
//! superseded, and the event that superseded it has a tombstone under the same key.
//!
//! A reader without a cursor first makes a *pass* over all matching keys. Each page reports the changes to the keys
//! that the pass has covered, and only then continues the pass. So a long pass does not fall behind the pruning.
//!
//! An object is reported at the last of its events that the reader lacks, so a reader that resumes receives it once.
//! If the keys to remove would cost more than all matching objects, the reader starts again instead.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use quorate_base::codec::{self, Reader, put_bytes};
use quorate_crdt::internal::encoding::{put_vector, read_vector};
use quorate_crdt::{Dot, PathRef, VersionVector};
use quorate_replica::internal::keyspace::object_at;
use quorate_replica::keyspace::Query;

use super::TagSearch;

/// The steps for visiting an event.
const EVENT_STEPS: usize = 8;
/// The steps for finding an object in the store, apart from reading it.
const OBJECT_STEPS: usize = 96;
/// The steps for seeking to the other events of an object.
const SEEK_STEPS: usize = 32;
/// The events of an object that one step passes over after that.
const EVENTS_PER_STEP: usize = 16;
/// The bytes of a key that one step sends.
const KEY_BYTES_PER_STEP: usize = 4;

/// A feed of the objects that match a filter, with which a reader keeps its own copy of them up to date.
///
/// The first pages have all matching objects, and later pages those that have changed. The reader keeps a cursor, from
/// which any node of the cluster can continue. Set [`history`](crate::ClusterConfig::history), so that a reader that
/// was away does not have to start again.
///
/// ```
/// use std::collections::BTreeSet;
///
/// use quorate::crdt::keyspace::{Operation, Query, TagName};
/// use quorate::crdt::{ClusterConfig, Feed, Mutation, TagStore};
/// use quorate::{Micros, NodeId};
///
/// let config = ClusterConfig::new("production", [NodeId(1)]);
/// let mut store = TagStore::open_named(config, NodeId(1), &[], Micros(1), [7; 8])?;
/// let name = TagName::new("storage:tier")?;
/// let feed = Feed::new("production", Vec::new(), Query::equals(name.clone(), "cold"));
/// let (mut copy, mut cursor) = (BTreeSet::new(), None);
///
/// for tier in ["cold", "hot"] {
///     let operation = Operation::Tag { name: name.clone(), value: tier.into(), source: "scanner".into() };
///     store.apply(Micros(2), &[Mutation::Apply { key: "photo.jpg".into(), operation }])?;
///
///     let page = feed.page(&store.search(100_000), cursor.as_ref(), 10_000, |key| Some((key.to_vec(), 1)))?;
///     if page.reset.is_some() {
///         copy.clear();
///     }
///     copy.extend(page.objects);
///     for key in &page.removed {
///         copy.remove(key);
///     }
///     cursor = Some(page.cursor);
///     assert_eq!(copy.len(), usize::from(tier == "cold"));
/// }
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Feed {
    prefix: Vec<u8>,
    query: Query,
    /// The hash of the cluster's name and the filter. It seeds the checksum of a cursor.
    scope: u64,
}

/// A reader's position in a [`Feed`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FeedCursor {
    /// The version of the node that made the last page.
    seen: VersionVector,
    /// The events whose objects have been reported. `seen` covers it.
    reported: VersionVector,
    /// The last key of the pass, until the pass has ended.
    loaded: Option<Vec<u8>>,
}

/// The result of [`Feed::page`].
#[derive(Debug)]
#[non_exhaustive]
pub struct FeedPage<T> {
    /// If this is set, the reader must clear its copy before it applies the page.
    pub reset: Option<FeedReset>,
    /// The matching objects that are new or may have changed.
    pub objects: Vec<T>,
    /// The keys to delete from the copy. Some may never have been in it.
    pub removed: Vec<Vec<u8>>,
    /// The position for the next page.
    pub cursor: FeedCursor,
    /// The work for this page, apart from its search of the index.
    pub steps: usize,
}

/// The reason why a reader must start again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FeedReset {
    /// The reader has no valid cursor.
    NoCursor,
    /// This node has pruned a tombstone that the reader has not seen.
    Pruned,
    /// A merge mode has changed, which can change what any object shows.
    MergeMode,
    /// So many objects were deleted or do not match that their keys would cost more than all matching objects.
    Cheaper,
}

/// The reason why a node cannot return a page now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum FeedError {
    /// The node lacks an event that an earlier page has shown. Wait for it, or ask another node.
    #[error("this node lacks a write that the cursor has seen; wait, or use another node")]
    Behind,
    /// The search of the index has exceeded its limit. Repeat it on a snapshot. Only the first pages use it, and a
    /// page that weighs many removed keys against a reset.
    #[error("the search has exceeded its limit of steps; repeat it on a snapshot")]
    OutOfSteps,
}

impl Feed {
    /// Creates the feed of the objects in `cluster` whose keys start with `prefix`, and that match `query`.
    pub fn new(cluster: &str, prefix: Vec<u8>, query: Query) -> Self {
        let mut scope = Vec::new();
        put_bytes(&mut scope, cluster.as_bytes());
        put_bytes(&mut scope, &prefix);
        query.put(&mut scope);
        Self {
            prefix,
            query,
            scope: codec::hash(&scope),
        }
    }

    /// Returns the page after `cursor`. It takes about `budget` steps.
    ///
    /// A page can take twice as many, so that busy objects delay neither the other changes nor the first load. It also
    /// ends only between two objects.
    ///
    /// `read` returns a matching object with the steps that it took, or `None` to treat the object as absent.
    ///
    /// # Errors
    ///
    /// Fails if the node is behind the cursor, or if `search` runs out of steps.
    pub fn page<T>(
        &self,
        search: &TagSearch<'_>,
        cursor: Option<&FeedCursor>,
        budget: usize,
        read: impl FnMut(&[u8]) -> Option<(T, usize)>,
    ) -> Result<FeedPage<T>, FeedError> {
        let version = search.store().context();
        // This node would show older values than the reader has. It would also never report the events that it lacks,
        // although the reader's copy may contain them.
        if cursor.is_some_and(|cursor| !version.covers(&cursor.seen)) {
            return Err(FeedError::Behind);
        }
        let mut pager = Pager {
            feed: self,
            search,
            read,
            // With a budget of 0, no page would make progress.
            budget: budget.max(1),
            later_events: BTreeMap::new(),
            page: FeedPage::at(FeedCursor {
                seen: version.clone(),
                reported: version.clone(),
                loaded: cursor.and_then(|cursor| cursor.loaded.clone()),
            }),
        };
        let reset = match cursor {
            None => Some(FeedReset::NoCursor),
            Some(cursor) => match pager.add_changes(&cursor.reported) {
                Ok(()) => pager
                    .is_reload_cheaper(cursor)?
                    .then_some(FeedReset::Cheaper),
                Err(reason) => Some(reason),
            },
        };
        if let Some(reason) = reset {
            pager.restart(reason);
        }
        pager.continue_pass()?;
        Ok(pager.page)
    }

    /// Encodes a cursor. This is not a stable format: any release may treat an older one as invalid.
    pub fn encode(&self, cursor: &FeedCursor) -> Vec<u8> {
        let mut bytes = Vec::new();
        put_vector(&mut bytes, &cursor.seen);
        // The two versions are usually equal, so their difference is much shorter than the second.
        put_vector(&mut bytes, &difference(&cursor.seen, &cursor.reported));
        if let Some(key) = &cursor.loaded {
            put_bytes(&mut bytes, key);
        }
        let checksum = codec::hash_with_seed(&bytes, self.scope);
        bytes.extend(checksum.to_le_bytes());
        bytes
    }

    /// Decodes a cursor. Returns `None` if it is damaged, or belongs to another cluster or filter.
    pub fn decode(&self, bytes: &[u8]) -> Option<FeedCursor> {
        let (body, checksum) = bytes.split_last_chunk()?;
        if codec::hash_with_seed(body, self.scope) != u64::from_le_bytes(*checksum) {
            return None;
        }
        let mut reader = Reader::new(body);
        let seen = read_vector(&mut reader).ok()?;
        let reported = difference(&seen, &read_vector(&mut reader).ok()?);
        let loaded = match reader.rest() {
            0 => None,
            _ => Some(reader.bytes().ok()?.to_vec()),
        };
        reader.finish().ok()?;
        Some(FeedCursor {
            seen,
            reported,
            loaded,
        })
    }
}

impl FeedCursor {
    /// Returns `false` if the reader's copy equals the matching objects of the node that made this cursor.
    pub fn has_more(&self) -> bool {
        self.loaded.is_some() || self.reported != self.seen
    }
}

impl<T> FeedPage<T> {
    fn at(cursor: FeedCursor) -> Self {
        Self {
            reset: None,
            objects: Vec::new(),
            removed: Vec::new(),
            cursor,
            steps: 0,
        }
    }
}

/// A page that is being filled.
struct Pager<'a, T, R> {
    feed: &'a Feed,
    search: &'a TagSearch<'a>,
    read: R,
    budget: usize,
    /// For each object that this page has postponed, the event that was unreported then.
    later_events: BTreeMap<&'a [u8], Dot>,
    page: FeedPage<T>,
}

impl<'a, T, R: FnMut(&[u8]) -> Option<(T, usize)>> Pager<'a, T, R> {
    /// Adds the objects of the events after `since`, until the page is full.
    fn add_changes(&mut self, since: &'a VersionVector) -> Result<(), FeedReset> {
        let store = self.search.store();
        // Without all tombstones after `since`, the reader would keep an object that was deleted.
        let authors = store.paths_since(since).ok_or(FeedReset::Pruned)?;
        // Each author has a share even of a full page. Otherwise a busy one would hold back the others for good.
        let count = store.context().beyond(since).count();
        let share = self.budget.div_ceil(count.max(1));
        let mut reported = since.clone();
        let mut is_complete = true;
        for events in authors {
            let start = self.page.steps;
            for (dot, path) in events {
                if self.is_full() && self.page.steps - start >= share {
                    is_complete = false;
                    break;
                }
                reported.raise(dot.replica, dot.counter);
                self.add_change(path, &reported)?;
            }
        }
        if !is_complete {
            self.page.cursor.reported = reported;
        }
        Ok(())
    }

    /// Adds the object of an event, unless the pass or a later event will report it.
    fn add_change(&mut self, path: PathRef<'a>, reported: &VersionVector) -> Result<(), FeedReset> {
        self.page.steps += EVENT_STEPS;
        let object = object_at(path).ok_or(FeedReset::MergeMode)?;
        let key = object.only().ok_or(FeedReset::MergeMode)?;
        // The pass will read the later keys as they are then.
        let loaded = self.page.cursor.loaded.as_deref();
        if loaded.is_none_or(|last| *key <= *last)
            && key.starts_with(&self.feed.prefix)
            && !self.has_later_event(object, path, reported)
            && !self.add_if_matching(&key)
        {
            self.page.removed.push(key.into_owned());
        }
        Ok(())
    }

    /// Returns whether `object` has an event that is not `reported`. `path` is that of its last reported event.
    ///
    /// If so, any node that continues the cursor reports the object, or resets the reader. That node has either the
    /// event, or the tombstone of one that superseded it, which the cursor has not seen.
    fn has_later_event(
        &mut self,
        object: PathRef<'a>,
        path: PathRef<'_>,
        reported: &VersionVector,
    ) -> bool {
        let known = self.later_events.get(object.as_bytes());
        if known.is_some_and(|&dot| !reported.contains(dot)) {
            return true;
        }
        let store = self.search.store();
        let mut passed = 0;
        let later = self.search.last_tombstones.beyond(store, object, reported);
        let later = later.or_else(|| {
            // Tags are often added in order. A search from the object's start would then take quadratic time.
            let after = store.live_from(&path.to_path());
            let after = after.take_while(|live| live.path.is_under(object));
            let before = store.live_in(object).take_while(|live| live.path < path);
            let dots = after.chain(before).map(|live| live.dot);
            dots.inspect(|_| passed += 1)
                .find(|&dot| !reported.contains(dot))
        });
        self.page.steps += SEEK_STEPS + passed / EVENTS_PER_STEP;
        self.later_events
            .extend(later.map(|dot| (object.as_bytes(), dot)));
        later.is_some()
    }

    /// Returns whether a new pass would send less than the removed keys, if those go on at the rate of this page.
    fn is_reload_cheaper(&mut self, from: &FeedCursor) -> Result<bool, FeedError> {
        let FeedCursor { seen, reported, .. } = &self.page.cursor;
        let (before, left) = (seen.excess_over(&from.reported), seen.excess_over(reported));
        // The test can take as long as a pass. So it runs only on the first page, and when the backlog has halved.
        if left == 0 || from.has_more() && before.ilog2() == left.ilog2() {
            return Ok(false);
        }
        let removed: usize = self.page.removed.iter().map(|key| key_steps(key)).sum();
        let expected = (removed as u64).saturating_mul(before) / (before - left).max(1);
        let expected = usize::try_from(expected).unwrap_or(usize::MAX);
        // A reset makes a reader clear its copy, which a small part of one page is not worth.
        if expected <= self.budget / 8 {
            return Ok(false);
        }
        self.is_pass_below(expected)
    }

    /// Returns whether reading all matching objects takes fewer than `steps`. It stops when it has taken that many.
    fn is_pass_below(&mut self, mut steps: usize) -> Result<bool, FeedError> {
        let Feed { prefix, query, .. } = self.feed;
        let (mut last, mut limit) = (prefix.as_slice(), self.budget.div_ceil(OBJECT_STEPS));
        loop {
            let keys = self.search.find_page(query, Some(last), limit);
            let mut keys = keys.ok_or(FeedError::OutOfSteps)?;
            keys.retain(|key| key.starts_with(prefix));
            for &key in &keys {
                let cost = (self.read)(key).map_or(0, |(_, it)| it).max(key_steps(key));
                self.search.spend(cost).ok_or(FeedError::OutOfSteps)?;
                if cost >= steps {
                    return Ok(false);
                }
                (steps, last) = (steps - cost, key);
            }
            if keys.len() < limit {
                return Ok(true);
            }
            limit = limit.saturating_mul(2);
        }
    }

    /// Drops the contents of the page, and begins a pass.
    fn restart(&mut self, reason: FeedReset) {
        let (version, prefix) = (&self.page.cursor.seen, &self.feed.prefix);
        self.page = FeedPage::at(FeedCursor {
            seen: version.clone(),
            reported: version.clone(),
            loaded: Some(prefix.clone()),
        });
        self.page.reset = Some(reason);
        // The pass continues after its last key, so it would miss a key that equals the prefix.
        self.add_if_matching(prefix);
    }

    /// Adds the next matching objects in the order of their keys, until the page is full.
    fn continue_pass(&mut self) -> Result<(), FeedError> {
        let last = self.page.cursor.loaded.as_deref();
        if last.is_none() {
            return Ok(());
        }
        // Otherwise the pass would never end while the changes fill every page.
        let share = self.budget.div_ceil(2);
        self.budget = self.budget.max(self.page.steps.saturating_add(share));
        let limit = (self.budget - self.page.steps).div_ceil(OBJECT_STEPS);
        let keys = self.search.find_page(&self.feed.query, last, limit);
        let mut keys = keys.ok_or(FeedError::OutOfSteps)?;
        keys.retain(|key| key.starts_with(&self.feed.prefix));
        for &key in &keys {
            if self.is_full() {
                return Ok(());
            }
            self.add(key);
            self.page.cursor.loaded = Some(key.to_vec());
        }
        if keys.len() < limit {
            self.page.cursor.loaded = None;
        }
        Ok(())
    }

    /// Returns whether it has added the object.
    fn add_if_matching(&mut self, key: &[u8]) -> bool {
        // The key counts too, because a page can consist of removed keys alone.
        self.page.steps += OBJECT_STEPS * (1 + self.feed.query.lookups()) + key_steps(key);
        self.search.matches(key, &self.feed.query) && self.add(key)
    }

    /// Returns whether the host has an object for the key.
    fn add(&mut self, key: &[u8]) -> bool {
        self.page.steps += OBJECT_STEPS;
        let Some((object, steps)) = (self.read)(key) else {
            return false;
        };
        self.page.objects.push(object);
        self.page.steps += steps;
        true
    }

    fn is_full(&self) -> bool {
        self.page.steps >= self.budget
    }
}

fn key_steps(key: &[u8]) -> usize {
    1 + key.len() / KEY_BYTES_PER_STEP
}

/// Subtracts the counters of `part` from those of `whole`.
fn difference(whole: &VersionVector, part: &VersionVector) -> VersionVector {
    whole
        .iter()
        .map(|(author, counter)| (author, counter.saturating_sub(part.get(author))))
        .filter(|&(_, counter)| counter > 0)
        .collect()
}
