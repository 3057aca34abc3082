//! The seeds that a campaign was asked to run.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::seeds::Seeds;
use super::shard::Shard;

/// The values of `--seeds` and `--shard`. A merge needs them to name the missing shards.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Plan {
    pub(super) seeds: Seeds,
    pub(super) shard: Option<Shard>,
}

impl Plan {
    /// All of these seeds, without sharding.
    pub(super) const fn whole(seeds: Seeds) -> Self {
        Self { seeds, shard: None }
    }

    /// The seeds to run.
    pub(super) fn range(self) -> Range<u64> {
        let all = self.seeds.first..self.seeds.end;
        self.shard.map_or(all, |shard| shard.of(self.seeds))
    }

    /// The plans of all shards of the same campaign. There are none if it is not sharded.
    pub(super) fn all_shards(self) -> impl Iterator<Item = Self> {
        let shards = self.shard.into_iter().flat_map(Shard::all);
        shards.map(move |shard| Self {
            shard: Some(shard),
            ..self
        })
    }
}
