//! The shards and seeds that a merged campaign lacks.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Range;
use std::path::PathBuf;

use quorate_sim::fuzz::Ranges;
use serde::Serialize;

use super::plan::Plan;
use super::seeds::Seeds;
use crate::output::count;

/// A shard or a range of seeds that is not complete.
#[derive(Debug, Serialize)]
pub(super) struct Gap {
    #[serde(flatten)]
    plan: Plan,
    /// How many of its seeds are in no folder.
    remaining: u64,
    /// The folder in which it was started.
    folder: Option<String>,
}

/// Lists the incomplete shards, and then the missing seeds that belong to no shard.
pub(super) fn find(seeds: Seeds, done: &Ranges, folders: &[(PathBuf, Plan)]) -> Vec<Gap> {
    let mut covered: Vec<_> = done
        .spans()
        .map(|span| *span.start()..span.end() + 1)
        .collect();
    let shards: BTreeSet<_> = folders
        .iter()
        .flat_map(|(_, plan)| plan.all_shards())
        .collect();
    let mut gaps = Vec::new();
    for plan in shards {
        let holes = subtract(plan.range(), &covered);
        if !holes.is_empty() {
            let started = folders.iter().find(|(_, other)| *other == plan);
            gaps.push(Gap {
                plan,
                remaining: holes.iter().map(|hole| hole.end - hole.first).sum(),
                folder: started.map(|(path, _)| path.display().to_string()),
            });
        }
    }
    covered.extend(gaps.iter().map(|gap| gap.plan.range()));
    covered.sort_by_key(|range| range.start);
    for hole in subtract(seeds.first..seeds.end, &covered) {
        gaps.push(Gap {
            plan: Plan::whole(hole),
            remaining: hole.end - hole.first,
            folder: None,
        });
    }
    gaps
}

/// The parts of `wanted` outside all `covered` ranges, which are sorted by their start and may overlap.
fn subtract(wanted: Range<u64>, covered: &[Range<u64>]) -> Vec<Seeds> {
    let mut holes = Vec::new();
    let mut first = wanted.start;
    for range in covered {
        holes.extend(Seeds::try_from((first, range.start.min(wanted.end))));
        first = first.max(range.end);
    }
    holes.extend(Seeds::try_from((first, wanted.end)));
    holes
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Plan { seeds, shard } = self.plan;
        match (shard, &self.folder) {
            (None, _) => write!(f, "missing    seeds {seeds}"),
            (Some(shard), None) => write!(f, "missing    shard {shard} of seeds {seeds}"),
            (Some(shard), Some(folder)) => {
                write!(f, "unfinished shard {shard} of seeds {seeds} in {folder}")
            }
        }?;
        write!(f, ": {} to run", count(self.remaining, "seed"))
    }
}
