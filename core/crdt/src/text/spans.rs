//! Sets of dots, as ranges. No operation visits a range dot by dot.

use alloc::vec::Vec;

use crate::collections::by_replica::add_rows;
use crate::version_vector::position;
use crate::{Dot, ReplicaId, VersionVector};

/// The dots of one replica from `first` to `last`, inclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    pub replica: ReplicaId,
    pub first: u64,
    pub last: u64,
}

/// Sorted spans that neither overlap nor touch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Spans(Vec<Span>);

impl Span {
    pub fn of(Dot { replica, counter }: Dot) -> Self {
        Self {
            replica,
            first: counter,
            last: counter,
        }
    }

    pub fn start(self) -> Dot {
        Dot::new(self.replica, self.first)
    }

    pub fn end(self) -> Dot {
        Dot::new(self.replica, self.last)
    }
}

impl Spans {
    /// The union of spans in any order.
    pub fn new(spans: &[Span]) -> Self {
        Self::with_duplicate(spans).0
    }

    /// The union, and a dot that several of the spans contain.
    pub fn with_duplicate(spans: &[Span]) -> (Self, Option<Dot>) {
        let is_apart = |one: &Span, next: &Span| {
            if one.replica == next.replica {
                one.last < next.first.saturating_sub(1)
            } else {
                one.replica < next.replica
            }
        };
        if spans.is_sorted_by(is_apart) {
            return (Self(spans.to_vec()), None);
        }
        let mut union = Vec::<Span>::with_capacity(spans.len());
        let mut duplicate = None;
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
    pub fn between(since: &VersionVector, upto: &VersionVector) -> Self {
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
    pub fn overlapping(&self, span: Span) -> &[Span] {
        let rest = &self[self.partition_point(|own| own.end() < span.start())..];
        let overlaps = |own: &&Span| own.first <= span.last && own.replica == span.replica;
        &rest[..rest.iter().take_while(overlaps).count()]
    }

    pub fn has(&self, dot: Dot) -> bool {
        !self.overlapping(Span::of(dot)).is_empty()
    }

    #[must_use]
    pub fn minus(&self, other: &Self) -> Self {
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
    #[must_use]
    pub fn within(&self, version: &VersionVector) -> Self {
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
pub fn order_of(spans: &[Span]) -> Vec<usize> {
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
    let mut keys = Vec::with_capacity(spans.len());
    let mut replicas = Vec::new();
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
    let bits = keys.iter().fold(0, |all, key| all | key).bit_width();
    let mut sorted = order.clone();
    for byte in 0..bits.div_ceil(8) {
        let digit = |key: u64| usize::from((key >> (8 * byte)).to_le_bytes()[0]);
        let mut starts = [0; 256];
        let mut total = 0;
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

#[cfg(test)]
pub(super) mod tests {
    use alloc::collections::BTreeSet;

    use super::*;
    use crate::Random;
    use crate::text::run::tests::dot;

    pub(crate) fn span(node: u64, first: u64, last: u64) -> Span {
        Span {
            last,
            ..Span::of(dot(node, first))
        }
    }

    fn dots(spans: &[Span]) -> Vec<Dot> {
        let each = |span: Span| {
            (span.first..=span.last).map(move |counter| Dot::new(span.replica, counter))
        };
        spans.iter().copied().flat_map(each).collect()
    }

    /// The fewest spans that hold these sorted dots.
    fn ranges<'a>(dots: impl Iterator<Item = &'a Dot>) -> Vec<Span> {
        let dots: Vec<Dot> = dots.copied().collect();
        dots.chunk_by(|one, next| *next == Dot::new(one.replica, one.counter + 1))
            .map(|range| {
                span(
                    range[0].replica.node.0,
                    range[0].counter,
                    range[range.len() - 1].counter,
                )
            })
            .collect()
    }

    #[test]
    fn spans_behave_like_sets_of_dots() {
        let mut random = Random::new(1);
        for _ in 0..500 {
            let lists = [(); 2].map(|()| {
                let count = random.below(7);
                let any = |_| {
                    let first = 1 + random.below(20);
                    span(random.below(2), first, first + random.below(5))
                };
                (0..count).map(any).collect::<Vec<_>>()
            });
            let [own, other] = lists.each_ref().map(|list| BTreeSet::from_iter(dots(list)));
            let (spans, duplicate) = Spans::with_duplicate(&lists[0]);
            assert_eq!(*spans, ranges(own.iter()));
            assert_eq!(duplicate.is_some(), own.len() < dots(&lists[0]).len());
            assert_eq!(
                *spans.minus(&Spans::new(&lists[1])),
                ranges(own.difference(&other))
            );
            assert!(other.iter().all(|dot| spans.has(*dot) == own.contains(dot)));

            let mut version = VersionVector::new();
            version.raise(dot(random.below(2), 1).replica, 1 + random.below(24));
            let known = own.iter().filter(|dot| version.contains(**dot));
            assert_eq!(*spans.within(&version), ranges(known));
        }
    }

    #[test]
    fn the_order_is_stable_for_few_and_for_many_spans() {
        let mut random = Random::new(2);
        for count in [0, 1, 2, 15, 16, 17, 18, 300] {
            for (replicas, counters) in
                [(1, 4), (2, 256), (2, 257), (3, 1 << 17), (1_000, u64::MAX)]
            {
                let any = |_| Span::of(dot(random.below(replicas), random.below(counters)));
                let once: Vec<Span> = (0..count).map(any).collect();
                for spans in [once.repeat(2), once] {
                    let mut expected: Vec<usize> = (0..spans.len()).collect();
                    expected.sort_by_key(|&index| spans[index].start());
                    assert_eq!(order_of(&spans), expected);
                }
            }
        }
    }
}
