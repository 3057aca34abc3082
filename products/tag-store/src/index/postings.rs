//! The postings of the tag index: for each tag name and term, the objects with a write that has it.
//!
//! A second set leads from a dot back to its postings, because the store has forgotten a write by the time the index
//! hears of its removal. Names and terms are path segments.
//!
//! ```text
//! by term: name, term, object          by dot: dot, object, name, terms
//! ```
//!
//! Of several writes to one tag, all but at most one are *siblings*. A sibling's first term is [`CONFLICT`], and its
//! postings go on with its dot and the object once more, so that no two writes share a posting.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use quorate_crdt::collections::integers::narrow;
use quorate_crdt::internal::path::{order_of, push_segment};
use quorate_crdt::{Dot, Live, PathRef, ReplicaId, Store};
use quorate_replica::internal::keyspace::{
    LIST, put_integer, split_integer, tag_at, version_and_value,
};
use quorate_replica::keyspace::TagName;

use super::byte_set::ByteSet;
use super::interval::{CONFLICT, Interval, term_of};
use super::keys::{Keys, Object, last_object};
use super::names::Names;

#[derive(Clone, Debug, Default)]
pub(super) struct Postings {
    by_term: ByteSet,
    by_dot: ByteSet,
    /// The numbers that stand for the authors in encoded dots.
    authors: BTreeMap<ReplicaId, usize>,
}

/// Builds the postings of a whole store by sorting, which is several times as fast as inserting each.
pub(super) struct PostingsBuilder {
    authors: BTreeMap<ReplicaId, usize>,
    /// For each live event, from the highest bits: its author, its counter, its object and whether it is a sibling.
    events: Vec<u128>,
}

/// The postings of one name, without that name, in any order.
#[derive(Default)]
struct Unsorted {
    bytes: Vec<u8>,
    lengths: Vec<u16>,
    objects: usize,
}

/// The parts of an entry of `by_dot`.
#[derive(Clone, Copy)]
struct Write<'a> {
    /// The dot and the object.
    head: &'a [u8],
    name: PathRef<'a>,
    terms: PathRef<'a>,
}

impl Postings {
    /// Adds an event, if it is a write to a tag.
    pub(super) fn insert(&mut self, live: Live<'_>, object: Object, is_sibling: bool) {
        let next = self.authors.len();
        let author = *self.authors.entry(live.dot.replica).or_insert(next);
        let mut entry = Vec::with_capacity(128);
        let Some(write) = Write::encode(&mut entry, live, author, object, is_sibling) else {
            return;
        };
        let mut posting = Vec::with_capacity(128);
        let is_taken = |parts: [&[u8]; 4]| {
            posting.clear();
            for part in parts {
                posting.extend_from_slice(part);
            }
            !self.by_term.insert(&posting) && !is_sibling
        };
        // If several merges are noted afterwards, a write that the store has dropped can still have this posting.
        if let Some(added) = write.posting_parts().position(is_taken) {
            write
                .postings()
                .take(added)
                .for_each(|posting| self.by_term.remove(&posting));
            return self.insert(live, object, true);
        }
        self.by_dot.insert(&entry);
    }

    /// Removes a write, and returns its object and tag name. Returns `None` if the dot is not a tag's.
    pub(super) fn remove(&mut self, dot: Dot) -> Option<(Object, TagName)> {
        let mut prefix = Vec::new();
        put_dot(&mut prefix, *self.authors.get(&dot.replica)?, dot.counter);
        let entry = self.by_dot.get(&prefix, |rest| [&prefix, rest].concat())?;
        self.by_dot.remove(&entry);
        let write = Write::decode(&entry)?;
        write
            .postings()
            .for_each(|posting| self.by_term.remove(&posting));
        Some((
            last_object(write.head),
            TagName::from_bytes(&write.name.only()?)?,
        ))
    }

    /// Returns the number of postings in the interval, or gives up if there are more than `limit`.
    pub(super) fn count(&self, interval: &Interval, limit: usize) -> Option<usize> {
        self.by_term.count(&interval.low, &interval.high, limit)
    }

    /// Returns those of `objects` that an interval of one term lists.
    pub(super) fn among(&self, term: &Interval, objects: &[Object]) -> Vec<Object> {
        let mut posting = term.low.clone();
        let is_listed = |object: &Object| {
            posting.truncate(term.low.len());
            posting.extend(object.to_be_bytes());
            self.by_term.get(&posting, |_| ()).is_some()
        };
        objects.iter().copied().filter(is_listed).collect()
    }

    pub(super) fn visit(&self, interval: &Interval, visit: impl FnMut(&[u8]) -> bool) {
        self.by_term
            .visit(&interval.low, Some(&interval.high), visit);
    }

    /// Both sets, in a form that does not depend on the order in which the writes arrived.
    pub(super) fn contents(&self, keys: &Keys) -> impl Eq + use<> {
        let authors: BTreeMap<_, _> = self
            .authors
            .iter()
            .map(|(&id, &number)| (number as i128, id))
            .collect();
        let (mut postings, mut dots) = (BTreeSet::new(), BTreeSet::new());
        self.by_term.visit(&[], None, |posting| {
            let (prefix, term) = split_posting(posting);
            if term != CONFLICT {
                postings.insert((prefix.to_vec(), keys.key(last_object(posting)).to_vec()));
            }
            true
        });
        self.by_dot.visit(&[], None, |entry| {
            dots.extend(split_dot(entry).map(|(author, counter, _)| (authors[&author], counter)));
            true
        });
        (postings, dots)
    }
}

impl PostingsBuilder {
    pub(super) fn new(store: &Store) -> Self {
        Self {
            authors: store.live_replicas().zip(0..).collect(),
            events: Vec::with_capacity(store.live_len()),
        }
    }

    /// Call this once for every live event of the store.
    pub(super) fn add(&mut self, dot: Dot, object: Object, is_sibling: bool) {
        let dot = (self.authors[&dot.replica] as u128) << 64 | u128::from(dot.counter);
        self.events
            .push(dot << 32 | u128::from(object) << 1 | u128::from(is_sibling));
    }

    pub(super) fn finish(mut self, store: &Store) -> (Postings, Names) {
        self.events.sort_unstable();
        let (mut by_dot, mut entry) = (ByteSet::default(), Vec::new());
        let mut by_name = BTreeMap::<PathRef<'_>, Unsorted>::new();
        for (live, event) in store.iter_by_dot().zip(self.events) {
            let (author, object) = (narrow(event >> 96), narrow(event >> 1 & 0x7fff_ffff));
            let is_sibling = event & 1 == 1;
            if let Some(write) = Write::encode(&mut entry, live, author, object, is_sibling) {
                // The name in `entry` does not live long enough.
                let path = live.path.as_bytes();
                let name = PathRef::trusted(&path[path.len() - write.name.as_bytes().len()..]);
                by_name.entry(name).or_default().add(write, is_sibling);
                by_dot.insert(&entry);
            }
        }
        let (mut by_term, mut names) = (ByteSet::default(), Names::default());
        for (name, unsorted) in by_name {
            unsorted.sort_into(&mut by_term, name.as_bytes());
            let name = name.only().and_then(|name| TagName::from_bytes(&name));
            names.count(name.expect("the name of a tag"), unsorted.objects);
        }
        (
            Postings {
                by_term,
                by_dot,
                authors: self.authors,
            },
            names,
        )
    }
}

impl Unsorted {
    fn add(&mut self, write: Write<'_>, is_sibling: bool) {
        self.objects += usize::from(!is_sibling);
        for [_, parts @ ..] in write.posting_parts() {
            let start = self.bytes.len();
            for part in parts {
                self.bytes.extend_from_slice(part);
            }
            self.lengths.push(narrow(self.bytes.len() - start));
        }
    }

    fn sort_into(&self, by_term: &mut ByteSet, name: &[u8]) {
        let mut rest = &self.bytes[..];
        let tails: Vec<&[u8]> = self
            .lengths
            .iter()
            .filter_map(|&length| rest.split_off(..usize::from(length)))
            .collect();
        let mut posting = name.to_vec();
        for position in order_of(&tails) {
            posting.truncate(name.len());
            posting.extend_from_slice(tails[position]);
            by_term.insert(&posting);
        }
    }
}

impl<'a> Write<'a> {
    /// Replaces the contents of `entry`. A write without a readable value has no terms, and matches no query.
    fn encode(
        entry: &'a mut Vec<u8>,
        live: Live<'_>,
        author: usize,
        object: Object,
        is_sibling: bool,
    ) -> Option<Self> {
        let name = tag_at(live.path)?;
        entry.clear();
        put_dot(entry, author, live.dot.counter);
        entry.extend(object.to_be_bytes());
        entry.extend_from_slice(name.as_bytes());
        if is_sibling {
            push_segment(entry, CONFLICT);
        }
        if let Some((_, value)) = version_and_value(live.payload) {
            push_segment(entry, &term_of(value));
            if let [LIST, items @ ..] = value {
                let items: Vec<_> = PathRef::trusted(items).segments().collect();
                let mut terms: Vec<_> = items.iter().map(|item| term_of(item)).collect();
                terms.sort_unstable();
                terms.dedup();
                for term in terms {
                    push_segment(entry, &term);
                }
            }
        }
        Self::decode(entry)
    }

    fn decode(entry: &'a [u8]) -> Option<Self> {
        let (_, _, after_dot) = split_dot(entry)?;
        let (head, rest) = entry.split_at(entry.len() - after_dot.len() + size_of::<Object>());
        let (name, terms) = PathRef::trusted(rest).split_first()?;
        Some(Self { head, name, terms })
    }

    fn postings(self) -> impl Iterator<Item = Vec<u8>> {
        self.posting_parts().map(|parts| parts.concat())
    }

    fn posting_parts(mut self) -> impl Iterator<Item = [&'a [u8]; 4]> {
        let object = &self.head[self.head.len() - size_of::<Object>()..];
        let suffix = if self.terms.as_bytes().starts_with(CONFLICT) {
            self.head
        } else {
            &[]
        };
        core::iter::from_fn(move || {
            let (term, later) = self.terms.split_first()?;
            self.terms = later;
            Some([self.name.as_bytes(), term.as_bytes(), object, suffix])
        })
    }
}

/// Returns the prefix that a posting shares with all others of its term, and that term.
pub(super) fn split_posting(posting: &[u8]) -> (&[u8], Vec<u8>) {
    let mut rest = PathRef::trusted(posting);
    let term = rest
        .take_segment()
        .and(rest.take_segment())
        .expect("a name and a term");
    (
        &posting[..posting.len() - rest.as_bytes().len()],
        term.into_owned(),
    )
}

fn put_dot(out: &mut Vec<u8>, author: usize, counter: u64) {
    put_integer(out, author as i128);
    put_integer(out, counter.into());
}

fn split_dot(entry: &[u8]) -> Option<(i128, i128, &[u8])> {
    let (author, rest) = split_integer(entry)?;
    let (counter, rest) = split_integer(rest)?;
    Some((author, counter, rest))
}
