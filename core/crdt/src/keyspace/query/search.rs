//! Answering a query from the postings, starting with its narrowest condition.

use alloc::vec::Vec;
use core::ops::Bound;

use super::expression::Query;
use super::interval::Interval;
use super::keys::{Keys, Object, ObjectSet};
use super::postings::Postings;
use super::scan::matches;
use crate::Store;
use crate::keyspace::paths::tag_path;
use crate::keyspace::tags::{LIST, TagName, TagValue, version_and_value};

/// Seeking to one entry of the index costs about as much as reading this many in a row.
const SEEK_COST: usize = 32;
/// The same for looking up a tag in the store.
pub(super) const LOOKUP_COST: usize = 96;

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

#[derive(Clone, Copy)]
pub(crate) struct Search<'a> {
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

impl Search<'_> {
    /// Returns the first `limit` matching keys after `after`.
    pub(crate) fn page(self, query: &Query, after: Option<&[u8]>, limit: usize) -> Vec<Vec<u8>> {
        let condition = Condition::of(query);
        let (mut page, mut after) = (Vec::new(), after.map(Vec::from));
        // If many objects match, testing the next few is cheaper than finding all. Otherwise reading every page would
        // take quadratic time. The tests stop before they cost more than the search that they replace.
        let mut batch = limit;
        while page.len() < limit
            && self.is_broader(condition.listed(), batch.saturating_mul(SEEK_COST))
        {
            let mut objects = Vec::new();
            let keys = self.keys.page(after.as_deref(), batch, |object| {
                objects.push(object);
                true
            });
            let Some(last) = keys.last() else { return page };
            after = Some(last.clone());
            let matching = self.filter(sorted(objects.clone()), condition);
            let found = keys
                .into_iter()
                .zip(objects)
                .filter(|(_, object)| matching.binary_search(object).is_ok());
            page.extend(found.map(|(key, _)| key).take(limit - page.len()));
            batch = batch.saturating_mul(2);
        }
        if page.len() < limit {
            page.extend(self.keys_of(&self.selection(query), after.as_deref(), limit - page.len()));
        }
        page
    }

    /// Returns the number of matching objects.
    pub(crate) fn total(self, query: &Query) -> usize {
        let Selection {
            objects,
            is_inverted,
        } = self.selection(query);
        if is_inverted {
            self.keys.len() - objects.len()
        } else {
            objects.len()
        }
    }

    pub(super) fn selection(self, query: &Query) -> Selection {
        let condition = Condition::of(query);
        Selection {
            objects: self.select(condition.listed()),
            is_inverted: !condition.needs_a_tag(),
        }
    }

    /// The objects among `objects` that have a posting in the interval.
    pub(super) fn listed_in(self, objects: &[Object], interval: &Interval) -> Vec<Object> {
        if interval.is_one_term()
            && self
                .postings
                .count(interval, objects.len() * SEEK_COST)
                .is_none()
        {
            let is_listed = |object: &Object| self.postings.contains(interval, *object);
            return objects.iter().copied().filter(is_listed).collect();
        }
        keep(sorted(self.postings.objects(interval)), objects, true)
    }

    fn keys_of(self, selection: &Selection, after: Option<&[u8]>, limit: usize) -> Vec<Vec<u8>> {
        let Selection {
            objects,
            is_inverted,
        } = selection;
        // A walk over all keys can stop at the limit.
        let walk = (self.keys.len() / objects.len().max(1))
            .saturating_mul(limit)
            .min(self.keys.len());
        if *is_inverted || objects.len() * SEEK_COST > walk {
            let set = ObjectSet::of(objects);
            return self
                .keys
                .page(after, limit, |object| set.contains(object) != *is_inverted);
        }
        let keys = objects.iter().map(|&object| self.keys.key(object));
        let mut keys = sorted(keys.filter(|key| Some(&key[..]) > after).collect());
        keys.truncate(limit);
        keys
    }

    /// Returns the objects that meet a condition which [needs a tag](Condition::needs_a_tag).
    fn select(self, condition: Condition<'_>) -> Vec<Object> {
        match condition.shape() {
            Shape::Tag(Condition { query, .. }) => {
                let interval = self.narrowest_interval(query);
                self.verify(
                    sorted(self.postings.objects(&interval)),
                    query,
                    interval.is_exact,
                )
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
    fn filter(self, objects: Vec<Object>, condition: Condition<'_>) -> Vec<Object> {
        match condition.shape() {
            _ if objects.is_empty() => objects,
            Shape::Tag(Condition { query, is_negated }) => {
                let interval = self.narrowest_interval(query);
                let limit = objects.len() * LOOKUP_COST;
                let matching =
                    if interval.is_one_term() || self.postings.count(&interval, limit).is_some() {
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
    fn verify(self, candidates: Vec<Object>, query: &Query, is_exact: bool) -> Vec<Object> {
        // The merge mode decides which of several concurrent writes count.
        let mut failing = if is_exact {
            self.listed_in(&candidates, &Interval::of_conflicts(name_of(query)))
        } else {
            candidates.clone()
        };
        failing.retain(|&object| !self.look_up(object, query));
        keep(candidates, &failing, false)
    }

    /// Tests a condition on one tag. Most tags have one write with a scalar, which needs no resolving.
    fn look_up(self, object: Object, query: &Query) -> bool {
        let key = self.keys.key(object);
        let path = tag_path(&key, name_of(query));
        let mut writes = self
            .store
            .live_at(&path)
            .filter_map(|live| version_and_value(live.payload));
        match (query, writes.next(), writes.next()) {
            (_, None, _) => false,
            (Query::Exists(_), ..) => true,
            (Query::Within(_, range), Some((_, value @ [..LIST, ..])), None) => {
                TagValue::from_bytes(value).is_some_and(|value| range.contains(&value))
            }
            _ => matches(self.store, &key, query),
        }
    }

    fn narrowest_interval(self, query: &Query) -> Interval {
        let mut intervals = intervals(query);
        intervals.swap_remove(narrowest(&intervals, |it, limit| {
            self.postings.count(it, limit)
        }))
    }

    fn is_broader(self, condition: Condition<'_>, postings: usize) -> bool {
        // Counting would otherwise read all postings of the broadest part.
        postings / SEEK_COST < self.keys.len() && self.count(condition, postings).is_none()
    }

    /// Returns how many postings `select` would start from, or `None` if it would take more than `limit`, or a scan.
    fn count(self, condition: Condition<'_>, limit: usize) -> Option<usize> {
        match condition.shape() {
            Shape::Tag(tag) if tag.is_negated => None,
            Shape::Tag(tag) => intervals(tag.query)
                .iter()
                .filter_map(|it| self.postings.count(it, limit))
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
    let mut limit = 32;
    while choices.len() > 1 {
        let counts = choices
            .iter()
            .enumerate()
            .filter_map(|(position, choice)| Some((count(choice, limit)?, position)));
        if let Some((_, position)) = counts.min() {
            return position;
        }
        limit = limit.saturating_mul(4);
    }
    0
}
