//! Sets of dots, as ranges. No operation visits a range dot by dot.

use alloc::vec::Vec;

use crate::rows::add_rows;
use crate::version_vector::position;
use crate::{Dot, ReplicaId, VersionVector};

/// The dots of one replica from `first` to `last`, inclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Span {
    pub(crate) replica: ReplicaId,
    pub(crate) first: u64,
    pub(crate) last: u64,
}

/// Sorted spans that neither overlap nor touch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Spans(Vec<Span>);

impl Span {
    pub(crate) fn of(Dot { replica, counter }: Dot) -> Self {
        Self {
            replica,
            first: counter,
            last: counter,
        }
    }

    pub(crate) fn start(self) -> Dot {
        Dot::new(self.replica, self.first)
    }

    pub(crate) fn end(self) -> Dot {
        Dot::new(self.replica, self.last)
    }
}

impl Spans {
    /// The union of spans in any order.
    pub(crate) fn new(spans: &[Span]) -> Self {
        Self::with_duplicate(spans).0
    }

    /// The union, and a dot that several of the spans contain.
    pub(crate) fn with_duplicate(spans: &[Span]) -> (Self, Option<Dot>) {
        if let [only] = spans {
            return (Self(Vec::from([*only])), None);
        }
        let (mut union, mut duplicate) = (Vec::<Span>::with_capacity(spans.len()), None);
        for index in order_of(spans) {
            let span = spans[index];
            match union.last_mut() {
                Some(last)
                    if span.first.saturating_sub(1) <= last.last
                        && last.replica == span.replica =>
                {
                    if span.first <= last.last {
                        duplicate = Some(span.start());
                    }
                    last.last = last.last.max(span.last);
                }
                _ => union.push(span),
            }
        }
        (Self::of_sorted(union), duplicate)
    }

    /// The dots that `upto` contains and `since` does not.
    pub(crate) fn between(since: &VersionVector, upto: &VersionVector) -> Self {
        let mut spans = Vec::new();
        for (replica, known) in upto.beyond(since) {
            spans.push(Span {
                replica,
                first: known + 1,
                last: upto.get(replica),
            });
        }
        Self::of_sorted(spans)
    }

    /// The spans that share a dot with `span`.
    pub(crate) fn overlapping(&self, span: Span) -> &[Span] {
        let rest = &self[self.partition_point(|own| own.end() < span.start())..];
        let overlaps = |own: &&Span| own.first <= span.last && own.replica == span.replica;
        &rest[..rest.iter().take_while(overlaps).count()]
    }

    pub(crate) fn has(&self, dot: Dot) -> bool {
        !self.overlapping(Span::of(dot)).is_empty()
    }

    pub(crate) fn minus(&self, other: &Self) -> Self {
        let mut rest = Vec::new();
        'spans: for mut span in self.iter().copied() {
            for hole in other.overlapping(span) {
                if hole.first > span.first {
                    let last = hole.first - 1;
                    rest.push(Span { last, ..span });
                }
                if hole.last >= span.last {
                    continue 'spans;
                }
                span.first = hole.last + 1;
            }
            rest.push(span);
        }
        Self::of_sorted(rest)
    }

    /// The dots that a version contains.
    pub(crate) fn within(&self, version: &VersionVector) -> Self {
        let mut spans = Vec::new();
        for span in self.by_replica() {
            let known = version.get(span[0].replica);
            for &span in span.iter().take_while(|span| span.first <= known) {
                let last = span.last.min(known);
                spans.push(Span { last, ..span });
            }
        }
        Self::of_sorted(spans)
    }

    /// For each replica, the span from its first dot to its last.
    pub(crate) fn extents(&self) -> impl Iterator<Item = Span> + '_ {
        self.by_replica().map(|spans| Span {
            last: spans[spans.len() - 1].last,
            ..spans[0]
        })
    }

    fn of_sorted(spans: Vec<Span>) -> Self {
        debug_assert!(spans.is_sorted_by(|one, next| one.end() < next.start()));
        Self(spans)
    }

    fn by_replica(&self) -> impl Iterator<Item = &[Span]> {
        let mut rest = &self[..];
        core::iter::from_fn(move || {
            let replica = rest.first()?.replica;
            rest.split_off(..rest.partition_point(|span| span.replica == replica))
        })
    }
}

impl core::ops::Deref for Spans {
    type Target = [Span];

    fn deref(&self) -> &[Span] {
        &self.0
    }
}

/// The indices of spans in the order of their first dots. Many are radix-sorted by counter, then by replica.
pub(crate) fn order_of(spans: &[Span]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..spans.len()).collect();
    if spans.len() <= 16 {
        for mut index in 1..spans.len() {
            while index > 0 && spans[order[index]].start() < spans[order[index - 1]].start() {
                order.swap(index, index - 1);
                index -= 1;
            }
        }
        return order;
    }
    let (mut keys, mut replicas) = (Vec::with_capacity(spans.len()), Vec::new());
    for span in spans {
        keys.push(span.first);
    }
    add_rows(&mut replicas, &mut spans.iter().map(|span| span.replica));
    sort_by_keys(&mut order, &keys);
    if replicas.len() > 1 {
        for (key, span) in keys.iter_mut().zip(spans) {
            *key = position(&replicas, span.replica, |&replica| replica).unwrap_or(0) as u64;
        }
        sort_by_keys(&mut order, &keys);
    }
    order
}

/// A stable sort of indices into `keys`.
fn sort_by_keys(order: &mut Vec<usize>, keys: &[u64]) {
    let bits = u64::BITS - keys.iter().fold(0, |all, key| all | key).leading_zeros();
    let mut sorted = order.clone();
    for byte in 0..bits.div_ceil(8) {
        let digit = |key: u64| usize::from((key >> (8 * byte)).to_le_bytes()[0]);
        let (mut starts, mut total) = ([0; 256], 0);
        for &key in keys {
            starts[digit(key)] += 1;
        }
        for start in &mut starts {
            total += core::mem::replace(start, total);
        }
        for &index in &*order {
            let start = &mut starts[digit(keys[index])];
            sorted[*start] = index;
            *start += 1;
        }
        core::mem::swap(order, &mut sorted);
    }
}
