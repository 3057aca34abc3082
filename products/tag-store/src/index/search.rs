//! Answering a query from the postings, starting with its narrowest condition.

use alloc::vec::Vec;
use core::ops::Bound;

use quorate_crdt::Store;
use quorate_crdt::internal::path::order_of;
use quorate_replica::internal::keyspace::{LIST, matches, tag_path, version_and_value};
use quorate_replica::keyspace::{Query, TagName, TagValue};

use super::interval::Interval;
use super::keys::{Keys, Object, ObjectSet, last_object};
use super::postings::Postings;
use super::steps::{COUNTED_PER_STEP, KEY_COST, LOOKUP_COST, SEEK_COST, Steps};

/// A query, or its negation.
#[derive(Clone, Copy)]
struct Condition<'q> {
    query: &'q Query,
    is_negated: bool,
}

/// A condition whose negation has been moved to its parts.
enum Shape<'q> {
    Tag(Condition<'q>),
    All(Vec<Condition<'q>>),
    Any(Vec<Condition<'q>>),
}

#[derive(Debug)]
pub(crate) struct Search<'a> {
    pub(crate) steps: Steps,
    pub(super) store: &'a Store,
    pub(super) keys: &'a Keys,
    pub(super) postings: &'a Postings,
}

/// The objects that match a query.
pub(super) struct Selection {
    /// Sorted, as all lists of objects here.
    pub(super) objects: Vec<Object>,
    /// Whether all other objects match instead.
    pub(super) is_inverted: bool,
}

impl<'a> Search<'a> {
    /// Returns the first `limit` matching keys after `after`.
    pub(crate) fn page(&self, query: &Query, after: Option<&[u8]>, limit: usize) -> Vec<&'a [u8]> {
        let condition = Condition::of(query);
        let (mut page, mut after) = (Vec::new(), after);
        // If many objects match, testing the next few is cheaper than finding all. Otherwise reading every page would
        // take quadratic time. The tests stop before they cost more than the search that they replace.
        let mut batch = limit;
        while page.len() < limit
            && self.is_broader(condition.listed(), batch.saturating_mul(SEEK_COST))
        {
            let objects = self.walk(after, batch, |_| true);
            let Some(&last) = objects.last() else {
                return page;
            };
            after = Some(self.keys.key(last));
            let matching = self.filter(sorted(objects.clone()), condition);
            let found = objects
                .into_iter()
                .filter(|object| matching.binary_search(object).is_ok());
            page.extend(
                found
                    .map(|object| self.keys.key(object))
                    .take(limit - page.len()),
            );
            batch = batch.saturating_mul(2);
        }
        if page.len() < limit {
            page.extend(self.keys_of(&self.selection(query), after, limit - page.len()));
        }
        page
    }

    /// Returns the number of matching objects.
    pub(crate) fn total(&self, query: &Query) -> usize {
        let condition = Condition::of(query);
        let listed = condition.listed();
        let total = self
            .total_of_term(listed)
            .unwrap_or_else(|| self.select(listed).len());
        if condition.needs_a_tag() {
            total
        } else {
            self.keys.len() - total
        }
    }

    /// Counts the objects with one value from the lengths of blocks. Returns `None` for any other condition.
    fn total_of_term(&self, condition: Condition<'_>) -> Option<usize> {
        let query = match condition.shape() {
            Shape::Tag(tag) => tag.query,
            Shape::All(parts) | Shape::Any(parts) if parts.len() == 1 => {
                return self.total_of_term(parts[0]);
            }
            _ => return None,
        };
        let interval = self.narrowest_interval(query);
        // An object can have several terms of a range.
        if !interval.is_exact || !interval.is_one_term() {
            return None;
        }
        // Concurrent writes can list an object twice, or under a value that has lost.
        self.count_postings(&Interval::of_conflicts(name_of(query)), 0)?;
        self.count_postings(&interval, usize::MAX)
    }

    pub(super) fn selection(&self, query: &Query) -> Selection {
        let condition = Condition::of(query);
        Selection {
            objects: self.select(condition.listed()),
            is_inverted: !condition.needs_a_tag(),
        }
    }

    /// The objects among `objects` that have a posting in the interval.
    pub(super) fn listed_in(&self, objects: &[Object], interval: &Interval) -> Vec<Object> {
        let count = self.count_postings(interval, objects.len() * SEEK_COST);
        // Most tags have no concurrent writes.
        if count == Some(0) {
            return Vec::new();
        }
        if interval.is_one_term() && count.is_none() {
            if !self.steps.spend(objects.len() * SEEK_COST) {
                return Vec::new();
            }
            return self.postings.among(interval, objects);
        }
        keep(self.objects_in(interval), objects, true)
    }

    /// Returns the number of postings in an interval, or `None` if there are more than `limit`.
    pub(super) fn count_postings(&self, interval: &Interval, limit: usize) -> Option<usize> {
        let affordable = limit.min(self.steps.left().saturating_mul(COUNTED_PER_STEP));
        let count = self.postings.count(interval, affordable);
        let cost = SEEK_COST + count.unwrap_or(affordable) / COUNTED_PER_STEP;
        if self.steps.spend(cost) {
            count
        } else {
            Some(0)
        }
    }

    fn objects_in(&self, interval: &Interval) -> Vec<Object> {
        // Counting first saves reading a list that the steps do not cover.
        let count = self
            .count_postings(interval, self.steps.left())
            .unwrap_or(usize::MAX);
        if count == 0 || !self.steps.spend(count) {
            return Vec::new();
        }
        let mut objects = Vec::with_capacity(count);
        self.postings.visit(interval, |posting| {
            objects.push(last_object(posting));
            true
        });
        sorted(objects)
    }

    /// Returns the first `limit` wanted objects after `after`, in the order of their keys. The limit is not zero.
    fn walk(
        &self,
        after: Option<&[u8]>,
        limit: usize,
        is_wanted: impl Fn(Object) -> bool,
    ) -> Vec<Object> {
        let mut objects = Vec::new();
        self.keys.visit(after, |object| {
            if !is_wanted(object) {
                return self.steps.spend(1);
            }
            objects.push(object);
            self.steps.spend(KEY_COST) && objects.len() < limit
        });
        objects
    }

    fn keys_of(&self, selection: &Selection, after: Option<&[u8]>, limit: usize) -> Vec<&'a [u8]> {
        let Selection {
            objects,
            is_inverted,
        } = selection;
        // A walk over all keys can stop at the limit.
        let walk = (self.keys.len() / objects.len().max(1))
            .saturating_mul(limit)
            .min(self.keys.len());
        if *is_inverted || objects.len() * KEY_COST > walk {
            let set = ObjectSet::of(objects);
            let found = self.walk(after, limit, |object| set.contains(object) != *is_inverted);
            return found
                .into_iter()
                .map(|object| self.keys.key(object))
                .collect();
        }
        if !self.steps.spend(objects.len() * KEY_COST) {
            return Vec::new();
        }
        let mut keys: Vec<_> = objects
            .iter()
            .map(|&object| self.keys.key(object))
            .filter(|&key| Some(key) > after)
            .collect();
        if keys.len() / 2 > limit {
            keys.select_nth_unstable(limit);
            keys.truncate(limit);
        }
        order_of(&keys)
            .into_iter()
            .take(limit)
            .map(|position| keys[position])
            .collect()
    }

    /// Returns the objects that meet a condition which [needs a tag](Condition::needs_a_tag).
    fn select(&self, condition: Condition<'_>) -> Vec<Object> {
        match condition.shape() {
            Shape::Tag(Condition { query, .. }) => {
                let interval = self.narrowest_interval(query);
                self.verify(self.objects_in(&interval), query, interval.is_exact)
            }
            Shape::Any(parts) => sorted(
                parts
                    .into_iter()
                    .flat_map(|part| self.select(part))
                    .collect(),
            ),
            Shape::All(mut parts) => {
                let first = narrowest(&parts, |&part, limit| self.count(part, limit));
                let objects = self.select(parts.swap_remove(first));
                parts
                    .into_iter()
                    .fold(objects, |objects, part| self.filter(objects, part))
            }
        }
    }

    /// Keeps the objects that meet a condition: by its postings if they are few, and otherwise by looking up each.
    fn filter(&self, objects: Vec<Object>, condition: Condition<'_>) -> Vec<Object> {
        if objects.is_empty() || !self.steps.spend(objects.len()) {
            return Vec::new();
        }
        match condition.shape() {
            Shape::Tag(Condition { query, is_negated }) => {
                let interval = self.narrowest_interval(query);
                let limit = objects.len() * LOOKUP_COST;
                let matching =
                    if interval.is_one_term() || self.count_postings(&interval, limit).is_some() {
                        self.verify(
                            self.listed_in(&objects, &interval),
                            query,
                            interval.is_exact,
                        )
                    } else {
                        self.verify(objects.clone(), query, false)
                    };
                if is_negated {
                    keep(objects, &matching, false)
                } else {
                    matching
                }
            }
            Shape::All(parts) => parts
                .into_iter()
                .fold(objects, |objects, part| self.filter(objects, part)),
            // A pass over the objects for each of many narrow parts would cost more than their postings.
            Shape::Any(parts) if self.count(condition, objects.len() * parts.len()).is_some() => {
                keep(objects, &self.select(condition), true)
            }
            Shape::Any(_) => {
                let failing = self.filter(objects.clone(), condition.negated());
                keep(objects, &failing, false)
            }
        }
    }

    /// Drops the candidates for a condition on one tag that do not meet it according to the store.
    fn verify(&self, candidates: Vec<Object>, query: &Query, is_exact: bool) -> Vec<Object> {
        // The merge mode decides which of several concurrent writes count.
        let mut failing = if is_exact {
            self.listed_in(&candidates, &Interval::of_conflicts(name_of(query)))
        } else {
            candidates.clone()
        };
        if !self.steps.spend(failing.len() * LOOKUP_COST) {
            return Vec::new();
        }
        failing.retain(|&object| !self.look_up(object, query));
        keep(candidates, &failing, false)
    }

    /// Tests a condition on one tag. Most tags have one write with a scalar, which needs no resolving.
    fn look_up(&self, object: Object, query: &Query) -> bool {
        let key = self.keys.key(object);
        let path = tag_path(key, name_of(query));
        let mut writes = self
            .store
            .live_at(&path)
            .take_while(|live| self.steps.spend(live.payload.len()))
            .filter_map(|live| version_and_value(live.payload));
        match (query, writes.next(), writes.next()) {
            (_, None, _) => false,
            (Query::Exists(_), ..) => true,
            (Query::Within(_, range), Some((_, value @ [..LIST, ..])), None) => {
                TagValue::from_bytes(value).is_some_and(|value| range.contains(&value))
            }
            _ => matches(self.store, key, query),
        }
    }

    fn narrowest_interval(&self, query: &Query) -> Interval {
        let mut intervals = intervals(query);
        intervals.swap_remove(narrowest(&intervals, |it, limit| {
            self.count_postings(it, limit)
        }))
    }

    fn is_broader(&self, condition: Condition<'_>, postings: usize) -> bool {
        // With the whole limit at once, a broad part would be counted far although another part is narrow.
        let mut limits = rising_limits()
            .take_while(|&limit| limit < postings)
            .chain([postings]);
        postings / SEEK_COST < self.keys.len()
            && limits.all(|limit| self.count(condition, limit).is_none())
    }

    /// Returns how many postings `select` would start from, or `None` if it would take more than `limit`, or a scan.
    fn count(&self, condition: Condition<'_>, limit: usize) -> Option<usize> {
        match condition.shape() {
            Shape::Tag(tag) if tag.is_negated => None,
            Shape::Tag(tag) => intervals(tag.query)
                .iter()
                .filter_map(|it| self.count_postings(it, limit))
                .min(),
            Shape::All(parts) => parts
                .into_iter()
                .filter_map(|part| self.count(part, limit))
                .min(),
            Shape::Any(parts) => parts
                .into_iter()
                .try_fold(0, |sum, part| Some(sum + self.count(part, limit - sum)?)),
        }
    }
}

impl<'q> Condition<'q> {
    fn of(query: &'q Query) -> Self {
        Self {
            query,
            is_negated: false,
        }
    }

    /// The condition or its negation, whichever needs a tag.
    fn listed(self) -> Self {
        if self.needs_a_tag() {
            self
        } else {
            self.negated()
        }
    }

    fn negated(self) -> Self {
        Self {
            is_negated: !self.is_negated,
            ..self
        }
    }

    fn shape(self) -> Shape<'q> {
        let part = |query| Self { query, ..self };
        match (self.query, self.is_negated) {
            (Query::Exists(_) | Query::Within(..), _) => Shape::Tag(self),
            (Query::Not(query), _) => part(&**query).negated().shape(),
            (Query::All(parts), false) | (Query::Any(parts), true) => {
                Shape::All(parts.iter().map(part).collect())
            }
            (Query::Any(parts), false) | (Query::All(parts), true) => {
                Shape::Any(parts.iter().map(part).collect())
            }
        }
    }

    /// Returns whether only objects with a tag can match. That is true of either a condition or its negation.
    fn needs_a_tag(self) -> bool {
        match self.shape() {
            Shape::Tag(tag) => !tag.is_negated,
            Shape::All(parts) => parts.into_iter().any(Self::needs_a_tag),
            Shape::Any(parts) => parts.into_iter().all(Self::needs_a_tag),
        }
    }
}

fn sorted<T: Ord>(mut items: Vec<T>) -> Vec<T> {
    items.sort_unstable();
    items.dedup();
    items
}

/// Keeps the objects that are among `others`, or those that are not.
fn keep(mut objects: Vec<Object>, others: &[Object], is_among: bool) -> Vec<Object> {
    if others.is_empty() && !is_among {
        return objects;
    }
    let mut next = 0;
    objects.retain(|object| {
        while others.get(next).is_some_and(|other| other < object) {
            next += 1;
        }
        (others.get(next) == Some(object)) == is_among
    });
    objects
}

fn name_of(query: &Query) -> &TagName {
    match query {
        Query::Exists(name) | Query::Within(name, _) => name,
        _ => unreachable!("not a condition on one tag"),
    }
}

/// Intervals of which each has a write to every object that meets a condition on one tag.
fn intervals(query: &Query) -> Vec<Interval> {
    let Query::Within(name, range) = query else {
        return Vec::from([Interval::of_name(name_of(query))]);
    };
    let mut intervals = Vec::from([Interval::of_range(name, range)]);
    if let Some((low @ Bound::Included(TagValue::List(items)), high)) = range.bounds()
        && low == high
    {
        intervals.extend(items.iter().map(|item| {
            let mut interval = Interval::of_value(name, &item.clone().into());
            interval.is_exact = false;
            interval
        }));
    }
    intervals
}

/// Returns the position of the choice with the lowest count. No choice is counted much further than that.
fn narrowest<T>(choices: &[T], count: impl Fn(&T, usize) -> Option<usize>) -> usize {
    if choices.len() == 1 {
        return 0;
    }
    let lowest_within = |limit| {
        choices
            .iter()
            .enumerate()
            .filter_map(|(position, choice)| Some((count(choice, limit)?, position)))
            .min()
    };
    let (_, position) = rising_limits()
        .find_map(lowest_within)
        .expect("the limits never end");
    position
}

/// Counting up to the first costs about as much as the seek before it.
fn rising_limits() -> impl Iterator<Item = usize> {
    core::iter::successors(Some(SEEK_COST * COUNTED_PER_STEP), |limit| {
        Some(limit.saturating_mul(4))
    })
}
