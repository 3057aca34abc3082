//! A compact set of the seeds that a campaign has run, stored as ranges.

use std::fmt;
use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

/// A set of random seeds of fuzzing runs, stored as ranges of consecutive numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<(u64, u64)>", into = "Vec<(u64, u64)>")]
pub struct Ranges {
    /// In ascending order, with a gap between any two.
    spans: Vec<Span>,
}

/// The seeds from `first` to `last`, inclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Span {
    first: u64,
    last: u64,
}

impl Ranges {
    /// Returns whether the set contains `seed`. Logarithmic in the number of gaps.
    pub fn contains(&self, seed: u64) -> bool {
        let index = self.spans.partition_point(|span| span.last < seed);
        self.spans.get(index).is_some_and(|span| span.first <= seed)
    }

    /// Returns the number of seeds in the set.
    pub fn len(&self) -> u64 {
        self.spans
            .iter()
            .map(|span| span.last - span.first + 1)
            .sum()
    }

    /// Returns whether the set is empty.
    pub fn is_empty(&self) -> bool {
        self.spans.is_empty()
    }

    /// Returns this set of fuzzing seeds as ranges of consecutive numbers, in ascending order.
    pub fn spans(&self) -> impl Iterator<Item = RangeInclusive<u64>> {
        self.spans.iter().map(|span| span.first..=span.last)
    }

    /// Adds a seed to the set.
    pub fn insert(&mut self, seed: u64) {
        let spans = &mut self.spans;
        let next = spans.partition_point(|span| span.last < seed);
        if spans.get(next).is_some_and(|span| span.first <= seed) {
            return;
        }
        let touches_previous = next > 0 && spans[next - 1].last + 1 == seed;
        let touches_next = spans.get(next).is_some_and(|span| span.first - 1 == seed);
        match (touches_previous, touches_next) {
            (true, true) => {
                spans[next - 1].last = spans[next].last;
                spans.remove(next);
            }
            (true, false) => spans[next - 1].last = seed,
            (false, true) => spans[next].first = seed,
            (false, false) => spans.insert(
                next,
                Span {
                    first: seed,
                    last: seed,
                },
            ),
        }
    }
}

impl TryFrom<Vec<(u64, u64)>> for Ranges {
    type Error = String;

    fn try_from(pairs: Vec<(u64, u64)>) -> Result<Self, String> {
        let spans: Vec<Span> = pairs
            .into_iter()
            .map(|(first, last)| Span { first, last })
            .collect();
        let are_ordered = spans.iter().all(|span| span.first <= span.last);
        let have_gaps = spans
            .array_windows()
            .all(|[one, next]| one.last.saturating_add(1) < next.first);
        if are_ordered && have_gaps {
            return Ok(Self { spans });
        }
        Err("expected ascending seed ranges with gaps between them".into())
    }
}

impl From<Ranges> for Vec<(u64, u64)> {
    fn from(ranges: Ranges) -> Self {
        ranges
            .spans
            .iter()
            .map(|span| (span.first, span.last))
            .collect()
    }
}

impl fmt::Display for Ranges {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, span) in self.spans.iter().enumerate() {
            let comma = if index == 0 { "" } else { ", " };
            write!(f, "{comma}{}..{}", span.first, span.last + 1)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeds_in_any_order_become_ranges() {
        let mut ranges = Ranges::default();
        for seed in [5, 3, 9, 4, 0, 4, 1] {
            ranges.insert(seed);
        }
        assert_eq!(ranges.to_string(), "0..2, 3..6, 9..10");
        assert_eq!(ranges.len(), 6);
        let inside: Vec<u64> = (0..12).filter(|&seed| ranges.contains(seed)).collect();
        assert_eq!(inside, [0, 1, 3, 4, 5, 9]);
        let json = serde_json::to_string(&ranges).unwrap();
        assert_eq!(json, "[[0,1],[3,5],[9,9]]");
        assert_eq!(serde_json::from_str::<Ranges>(&json).unwrap(), ranges);
        for bad in ["[[3,1]]", "[[0,3],[4,5]]", "[[5,6],[1,2]]"] {
            assert!(serde_json::from_str::<Ranges>(bad).is_err(), "{bad}");
        }
    }
}
