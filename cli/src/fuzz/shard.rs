//! One part of a campaign's seeds: `--shard 2/8`.

use std::fmt;
use std::ops::Range;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::seeds::Seeds;

/// Shard `index` of `count`, numbered from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(super) struct Shard {
    count: u16,
    index: u16,
}

impl Shard {
    /// This shard's part of the seeds. It can be empty if there are more shards than seeds.
    ///
    /// Every 16th seed is long, so consecutive blocks have equally many long seeds, give or take one. Dealing the seeds
    /// out in turn would give all long ones to the last of 2, 4, 8 or 16 shards.
    pub(super) fn of(self, seeds: Seeds) -> Range<u64> {
        let (total, count) = (seeds.end - seeds.first, u64::from(self.count));
        let end_of = |index: u64| seeds.first + index * (total / count) + index.min(total % count);
        let index = u64::from(self.index);
        end_of(index - 1)..end_of(index)
    }

    /// All shards of the same campaign, including this one.
    pub(super) fn all(self) -> impl Iterator<Item = Self> {
        (1..=self.count).map(move |index| Self { index, ..self })
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let expected = || format!("expected I/N, such as 2/8, with N from 1 to {}", u16::MAX);
        let (index, count) = text.split_once('/').ok_or_else(expected)?;
        let (Ok(index), Ok(count @ 1..)) = (index.parse::<u16>(), count.parse::<u16>()) else {
            return Err(expected());
        };
        if !(1..=count).contains(&index) {
            return Err(format!(
                "there is no shard {index}; use 1/{count} to {count}/{count}"
            ));
        }
        Ok(Self { count, index })
    }
}

impl TryFrom<String> for Shard {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Shard> for String {
    fn from(shard: Shard) -> Self {
        shard.to_string()
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.index, self.count)
    }
}

#[cfg(test)]
mod tests {
    use quorate::Micros;
    use quorate_sim::fuzz::{Model, campaign_scenario};

    use super::*;

    fn split(first: u64, end: u64, count: u16) -> impl Iterator<Item = Range<u64>> {
        Shard { count, index: 1 }
            .all()
            .map(move |shard| shard.of(Seeds { first, end }))
    }

    #[test]
    fn shards_partition_the_seeds_evenly() {
        for (first, end) in [(0, 1), (5, 8), (7, 1_000), (0, u64::MAX)] {
            for count in [1, 2, 7, 16, u16::MAX] {
                let least = (end - first) / u64::from(count);
                let mut next = first;
                for part in split(first, end, count) {
                    assert_eq!(part.start, next);
                    assert!(part.end - part.start - least <= 1);
                    next = part.end;
                }
                assert_eq!(next, end);
            }
        }
    }

    #[test]
    fn shards_have_equally_many_long_seeds() {
        let is_long =
            |seed: &u64| campaign_scenario(Model::Inside, *seed).until > Micros::from_secs(300);
        for count in [2, 3, 16] {
            for part in split(5, 773, count) {
                assert_eq!(part.filter(is_long).count(), usize::from(48 / count));
            }
        }
    }

    #[test]
    fn shards_are_numbered_from_one() {
        assert_eq!("8/8".parse(), Ok(Shard { count: 8, index: 8 }));
        for bad in ["", "1", "1/", "0/4", "5/4", "0/0", "1/0", "-1/4", "1/65536"] {
            assert!(bad.parse::<Shard>().is_err(), "{bad}");
        }
    }
}
