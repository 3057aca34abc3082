//! The postings of the tag index: for each tag name and term, the dots of the writes that have it.
//!
//! A posting has no key, because the store finds that by the dot. A second set leads from a dot back to its postings,
//! because the store has forgotten a write by the time the index hears of its removal.
//!
//! ```text
//! by term: name and term as path segments, dot          by dot: dot, name, value
//! ```

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::ops::Bound;

use super::byte_set::ByteSet;
use super::expression::ValueRange;
use crate::codec::{self, Reader, put_bytes};
use crate::keyspace::tags::{TagName, TagValue, put_integer, split_integer};
use crate::{Dot, Path, PathRef, ReplicaId};

/// A longer term is cut to this length, and followed by its hash.
const TERM_BYTES: usize = 256;

#[derive(Clone, Debug, Default)]
pub(super) struct Postings {
    by_term: ByteSet,
    by_dot: ByteSet,
    /// An encoded dot has its author's position in this list.
    authors: Vec<ReplicaId>,
    positions: BTreeMap<ReplicaId, usize>,
}

/// The postings from `low` up to, but not including, `high`.
#[derive(Clone, Debug, Default)]
pub(super) struct Interval {
    low: Vec<u8>,
    high: Vec<u8>,
    /// Whether every write in the interval meets the condition that it was made for.
    pub(super) is_exact: bool,
}

impl Postings {
    /// Adds a write. One without a readable value matches no query.
    pub(super) fn insert(&mut self, dot: Dot, name: &TagName, value: Option<TagValue>) {
        let author = *self.positions.entry(dot.replica).or_insert_with(|| {
            self.authors.push(dot.replica);
            self.authors.len() - 1
        });
        let dot = encode_dot(author, dot.counter);
        let mut entry = dot.clone();
        put_bytes(&mut entry, name.as_str().as_bytes());
        if let Some(value) = value {
            entry.extend(value.to_bytes());
            for posting in postings(name, value, &dot) {
                self.by_term.insert(&posting);
            }
        }
        self.by_dot.insert(&entry);
    }

    /// Removes a write, and returns its tag name. Returns `None` if the dot is not a tag's.
    pub(super) fn remove(&mut self, dot: Dot) -> Option<TagName> {
        let dot = encode_dot(*self.positions.get(&dot.replica)?, dot.counter);
        let mut entry = Vec::new();
        self.by_dot.visit_from(&dot, &mut |first| {
            entry = first.to_vec();
            false
        });
        let rest = entry.strip_prefix(&dot[..])?;
        self.by_dot.remove(&entry);
        let mut reader = Reader::new(rest);
        let name = TagName::from_bytes(reader.bytes().ok()?)?;
        if let Some(value) = TagValue::from_bytes(&rest[reader.offset()..]) {
            for posting in postings(&name, value, &dot) {
                self.by_term.remove(&posting);
            }
        }
        Some(name)
    }

    /// Returns the number of postings in the interval, or gives up if there are more than `limit`.
    pub(super) fn count(&self, interval: &Interval, limit: usize) -> Option<usize> {
        let mut count = 0;
        self.by_term.visit_from(&interval.low, &mut |posting| {
            let is_inside = *posting < *interval.high;
            count += usize::from(is_inside);
            is_inside && count <= limit
        });
        (count <= limit).then_some(count)
    }

    /// Returns the writes in the interval, each once.
    pub(super) fn dots(&self, interval: &Interval) -> Vec<Dot> {
        let mut dots = Vec::new();
        self.by_term.visit_from(&interval.low, &mut |posting| {
            let is_inside = *posting < *interval.high;
            if is_inside {
                dots.push(self.split_posting(posting).0);
            }
            is_inside
        });
        dots.sort_unstable();
        dots.dedup();
        dots
    }

    fn split_posting<'a>(&self, posting: &'a [u8]) -> (Dot, &'a [u8]) {
        let dot = PathRef::trusted(posting)
            .below(2)
            .expect("a name and a term")
            .as_bytes();
        (self.split_dot(dot).0, &posting[..posting.len() - dot.len()])
    }

    fn split_dot<'a>(&self, bytes: &'a [u8]) -> (Dot, &'a [u8]) {
        let decode = || {
            let (author, rest) = split_integer(bytes)?;
            let (counter, rest) = split_integer(rest)?;
            let replica = self.authors[usize::try_from(author).ok()?];
            Some((Dot::new(replica, counter.try_into().ok()?), rest))
        };
        decode().expect("an encoded dot")
    }

    /// Both sets, in a form that does not depend on the order in which authors appeared.
    fn contents(&self) -> BTreeSet<(Dot, Vec<u8>)> {
        let mut contents = BTreeSet::new();
        let mut add = |(dot, rest): (Dot, &[u8])| {
            contents.insert((dot, rest.to_vec()));
            true
        };
        self.by_term
            .visit_from(&[], &mut |posting| add(self.split_posting(posting)));
        self.by_dot
            .visit_from(&[], &mut |entry| add(self.split_dot(entry)));
        contents
    }
}

impl PartialEq for Postings {
    fn eq(&self, other: &Self) -> bool {
        self.contents() == other.contents()
    }
}

impl Eq for Postings {}

impl Interval {
    /// All writes to tags of a name.
    pub(super) fn of_name(name: &TagName) -> Self {
        Self {
            low: before(name, &[]),
            high: before(name, &[u8::MAX]),
            is_exact: true,
        }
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

fn postings(name: &TagName, value: TagValue, dot: &[u8]) -> impl Iterator<Item = Vec<u8>> {
    let whole = term(&value);
    let items = match value {
        TagValue::List(items) => items,
        TagValue::One(_) => Vec::new(),
    };
    items
        .into_iter()
        .map(|item| term(&TagValue::One(item)))
        .chain([whole])
        .map(move |term| [Path::of([name.as_str().as_bytes(), &term]).as_bytes(), dot].concat())
}

/// All lists have one term, because the list that a tag shows can be the union of several writes.
fn term(value: &TagValue) -> Vec<u8> {
    if matches!(value, TagValue::List(_)) {
        return Vec::from([value.rank()]);
    }
    let mut term = value.to_bytes();
    if term.len() > TERM_BYTES {
        let hash = codec::hash(&term);
        term.truncate(TERM_BYTES);
        term.extend(hash.to_le_bytes());
    }
    term
}

/// A string just before the postings of a term.
fn before(name: &TagName, term: &[u8]) -> Vec<u8> {
    Path::of([name.as_str().as_bytes(), term])
        .as_bytes()
        .to_vec()
}

/// A string just after them. No encoded dot starts with the highest byte.
fn after(name: &TagName, term: &[u8]) -> Vec<u8> {
    let mut bytes = before(name, term);
    bytes.push(u8::MAX);
    bytes
}

fn encode_dot(author: usize, counter: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    put_integer(&mut bytes, author as i128);
    put_integer(&mut bytes, counter.into());
    bytes
}
