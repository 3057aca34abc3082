//! Terms, under which the index lists a value, and the intervals of postings that a condition reads.

use alloc::borrow::Cow;
use alloc::vec::Vec;
use core::ops::Bound;

use quorate_base::codec;
use quorate_crdt::internal::path::push_segment;
use quorate_replica::internal::keyspace::LIST;
use quorate_replica::keyspace::{TagName, TagValue, ValueRange};

/// A longer term is cut to this length, and followed by its hash.
pub(super) const TERM_BYTES: usize = 256;
/// The term of a write that may have a concurrent one. It sorts after those of all values.
pub(super) const CONFLICT: &[u8] = &[u8::MAX];

/// The postings from `low` up to, but not including, `high`.
#[derive(Clone, Debug, Default)]
pub(super) struct Interval {
    pub(super) low: Vec<u8>,
    pub(super) high: Vec<u8>,
    /// Whether every write in the interval meets the condition that it was made for.
    pub(super) is_exact: bool,
}

impl Interval {
    /// All writes to tags of a name.
    pub(super) fn of_name(name: &TagName) -> Self {
        Self {
            low: before(name, &[]),
            high: before(name, CONFLICT),
            is_exact: true,
        }
    }

    /// The writes to tags of a name that may have concurrent ones.
    pub(super) fn of_conflicts(name: &TagName) -> Self {
        Self {
            low: before(name, CONFLICT),
            high: after(name, CONFLICT),
            is_exact: false,
        }
    }

    /// The scalar values and items of a name, after a given one.
    pub(super) fn of_scalars(name: &TagName, previous: Option<&TagValue>) -> Self {
        Self {
            low: after(name, &previous.map_or_default(term)),
            high: before(name, &[LIST]),
            is_exact: true,
        }
    }

    /// Returns whether the postings have one term, and are therefore sorted by object.
    pub(super) fn is_one_term(&self) -> bool {
        self.high.split_last() == Some((&u8::MAX, &self.low))
    }

    /// The writes with a scalar value or item. For a list, the writes of all lists.
    pub(super) fn of_value(name: &TagName, value: &TagValue) -> Self {
        let term = term(value);
        let is_exact = term.len() <= TERM_BYTES && matches!(value, TagValue::One(_));
        Self {
            low: before(name, &term),
            high: after(name, &term),
            is_exact,
        }
    }

    /// The writes that may have a value or an item in a range.
    pub(super) fn of_range(name: &TagName, range: &ValueRange) -> Self {
        let Some((low, high)) = range.bounds() else {
            return Self::default();
        };
        let ((Bound::Included(sample) | Bound::Excluded(sample), _)
        | (_, Bound::Included(sample) | Bound::Excluded(sample))) = (low, high)
        else {
            return Self::of_name(name);
        };
        if !range.is_of_its_type(sample) {
            return Self::default();
        }
        if low == high || matches!(sample, TagValue::List(_)) {
            return Self::of_value(name, sample);
        }
        // Terms that were cut sort by their hashes, so a bound includes all with the same beginning.
        let mut is_exact = true;
        let mut widen = |bound: Bound<&TagValue>, fill| match bound.map(term) {
            Bound::Included(mut term) | Bound::Excluded(mut term) if term.len() > TERM_BYTES => {
                is_exact = false;
                term[TERM_BYTES..].fill(fill);
                Bound::Included(term)
            }
            short => short,
        };
        let low = match widen(low, 0) {
            Bound::Included(term) => before(name, &term),
            Bound::Excluded(term) => after(name, &term),
            Bound::Unbounded => before(name, &[sample.rank()]),
        };
        let high = match widen(high, u8::MAX) {
            Bound::Included(term) => after(name, &term),
            Bound::Excluded(term) => before(name, &term),
            Bound::Unbounded => before(name, &[sample.rank() + 1]),
        };
        Self {
            low,
            high,
            is_exact,
        }
    }
}

/// The term of an encoded value. All lists have one, because a tag can show the union of several writes.
pub(super) fn term_of(value: &[u8]) -> Cow<'_, [u8]> {
    match value {
        [LIST, ..] => value[..1].into(),
        _ if value.len() <= TERM_BYTES => value.into(),
        _ => [&value[..TERM_BYTES], &codec::hash(value).to_le_bytes()]
            .concat()
            .into(),
    }
}

pub(super) fn term(value: &TagValue) -> Vec<u8> {
    term_of(&value.to_bytes()).into_owned()
}

/// A string just before the postings of a term, and their common prefix.
fn before(name: &TagName, term: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(name.as_str().len() + term.len() + 8);
    push_segment(&mut bytes, name.as_str().as_bytes());
    push_segment(&mut bytes, term);
    bytes
}

/// A string just after them. No object number starts with the highest byte.
fn after(name: &TagName, term: &[u8]) -> Vec<u8> {
    let mut bytes = before(name, term);
    bytes.push(u8::MAX);
    bytes
}
