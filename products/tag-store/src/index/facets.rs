//! Counting the objects with each value of a tag.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use quorate_replica::internal::keyspace::tag_of;
use quorate_replica::keyspace::{Query, TagName, TagValue};

use super::interval::{Interval, TERM_BYTES, term};
use super::keys::{Object, ObjectSet, last_object};
use super::postings::split_posting;
use super::search::{Search, Selection};
use super::steps::{KEY_COST, LOOKUP_COST, SEEK_COST};

/// Counts by term, and by value where a term was cut.
type Counts = BTreeMap<(Vec<u8>, TagValue), usize>;

impl Search<'_> {
    /// Returns the first `limit` scalars after `after` that the matching objects have under a name, with their counts.
    pub(crate) fn values(
        &self,
        name: &TagName,
        query: &Query,
        after: Option<&TagValue>,
        limit: usize,
    ) -> Vec<(TagValue, usize)> {
        let Selection {
            objects,
            is_inverted,
        } = self.selection(query);
        let mut interval = Interval::of_scalars(name, after);
        let mut counts = Counts::new();
        if !is_inverted
            && self
                .count_postings(&interval, objects.len() * LOOKUP_COST)
                .is_none()
        {
            let after = after.map_or_default(term);
            self.count_in_store(&mut counts, name, &objects, |term| *term > *after);
        } else {
            let selected = ObjectSet::of(&objects);
            let is_selected = |object| selected.contains(object) != is_inverted;
            while counts.len() < limit
                && self.steps.spend(SEEK_COST)
                && let Some((term, objects)) = self.take_term(&mut interval, is_selected)
            {
                self.count_term(&mut counts, name, &term, objects);
            }
        }
        counts
            .into_iter()
            .map(|((_, value), count)| (value, count))
            .take(limit)
            .collect()
    }

    /// Returns the first term of the interval that has selected objects, with those objects, and moves beyond it.
    fn take_term(
        &self,
        interval: &mut Interval,
        is_selected: impl Fn(Object) -> bool,
    ) -> Option<(Vec<u8>, Vec<Object>)> {
        let (mut prefix, mut objects) = (Vec::new(), Vec::new());
        self.postings.visit(interval, |posting| {
            let is_same_term = posting.starts_with(&prefix);
            if is_same_term && is_selected(last_object(posting)) {
                if objects.is_empty() {
                    prefix = split_posting(posting).0.to_vec();
                }
                objects.push(last_object(posting));
            }
            is_same_term && self.steps.spend(1)
        });
        objects.dedup();
        interval.low = [&prefix[..], &[u8::MAX]].concat();
        (!objects.is_empty()).then(|| (split_posting(&prefix).1, objects))
    }

    fn count_term(
        &self,
        counts: &mut Counts,
        name: &TagName,
        term: &[u8],
        mut objects: Vec<Object>,
    ) {
        // Only the store has the rest of a long value, and knows which of several concurrent writes count.
        if let Some(value) = TagValue::from_bytes(term).filter(|_| term.len() <= TERM_BYTES) {
            let conflicts = self.listed_in(&objects, &Interval::of_conflicts(name));
            if objects.len() > conflicts.len() {
                counts.insert((term.to_vec(), value), objects.len() - conflicts.len());
            }
            objects = conflicts;
        }
        self.count_in_store(counts, name, &objects, |other| other == term);
    }

    fn count_in_store(
        &self,
        counts: &mut Counts,
        name: &TagName,
        objects: &[Object],
        is_wanted: impl Fn(&[u8]) -> bool,
    ) {
        let tags = objects
            .iter()
            .take_while(|_| self.steps.spend(LOOKUP_COST))
            .filter_map(|&object| tag_of(self.store, self.keys.key(object), name));
        for value in tags.flat_map(|tag| tag.terms()) {
            let term = term(&value);
            self.steps.spend(KEY_COST + term.len());
            if matches!(value, TagValue::One(_)) && is_wanted(&term) {
                *counts.entry((term, value)).or_default() += 1;
            }
        }
    }
}
