//! Answering a query from the postings, starting with its narrowest condition.

use alloc::vec::Vec;
use core::ops::Bound;

use super::expression::Query;
use super::postings::{Interval, Postings};
use super::scan::matches;
use crate::Store;
use crate::keyspace::objects::keys_under;
use crate::keyspace::tags::TagValue;

/// Looking up a tag in the store costs about as much as reading this many postings.
const LOOKUP_COST: usize = 4;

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
pub(super) struct Search<'a> {
    pub(super) store: &'a Store,
    pub(super) postings: &'a Postings,
}

impl Search<'_> {
    /// Returns the keys that match, in order.
    pub(super) fn find(self, query: &Query) -> Vec<Vec<u8>> {
        let condition = Condition {
            query,
            is_negated: false,
        };
        if condition.needs_a_tag() {
            return self.select(condition);
        }
        let excluded = self.select(condition.negated());
        keys_under(self.store, &[])
            .filter(|key| excluded.binary_search(key).is_err())
            .collect()
    }

    /// Returns the sorted keys that meet a condition which [needs a tag](Condition::needs_a_tag).
    fn select(self, condition: Condition<'_>) -> Vec<Vec<u8>> {
        let mut keys: Vec<Vec<u8>> = match condition.shape() {
            Shape::Tag(Condition { query, .. }) => self.select_by_tag(query),
            Shape::Any(parts) => parts
                .into_iter()
                .flat_map(|part| self.select(part))
                .collect(),
            Shape::All(mut parts) => {
                let first = narrowest(&parts, |&part, limit| self.count(part, limit));
                let mut keys = self.select(parts.swap_remove(first));
                for part in parts {
                    self.retain(&mut keys, part);
                }
                return keys;
            }
        };
        keys.sort_unstable();
        keys.dedup();
        keys
    }

    fn select_by_tag(self, query: &Query) -> Vec<Vec<u8>> {
        let intervals = intervals(query);
        let interval =
            &intervals[narrowest(&intervals, |it, limit| self.postings.count(it, limit))];
        let key_of = |dot| {
            let (path, has_siblings) = self.store.locate(dot)?;
            let key = path.segments().next()?;
            // The merge mode decides which of several concurrent writes count.
            let is_certain = interval.is_exact && !has_siblings;
            (is_certain || matches(self.store, &key, query)).then(|| key.into_owned())
        };
        self.postings
            .dots(interval)
            .into_iter()
            .filter_map(key_of)
            .collect()
    }

    /// Keeps the keys that meet a condition: by its postings if they are few, and otherwise by looking up each key.
    fn retain(self, keys: &mut Vec<Vec<u8>>, condition: Condition<'_>) {
        let wanted = condition.needs_a_tag();
        let listed = if wanted {
            condition
        } else {
            condition.negated()
        };
        let limit = keys.len().saturating_mul(LOOKUP_COST * condition.tags());
        if self.count(listed, limit).is_some() {
            let others = self.select(listed);
            keys.retain(|key| others.binary_search(key).is_ok() == wanted);
        } else {
            keys.retain(|key| matches(self.store, key, condition.query) != condition.is_negated);
        }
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

    /// The number of conditions on single tags.
    fn tags(self) -> usize {
        match self.shape() {
            Shape::Tag(_) => 1,
            Shape::All(parts) | Shape::Any(parts) => parts.into_iter().map(Self::tags).sum(),
        }
    }
}

/// Intervals of which each has a write to every object that meets a condition on one tag.
fn intervals(query: &Query) -> Vec<Interval> {
    let (name, range) = match query {
        Query::Exists(name) => return Vec::from([Interval::of_name(name)]),
        Query::Within(name, range) => (name, range),
        _ => unreachable!("not a condition on one tag"),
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
