//! The options and the report of the classic OR-Set's pruning.

use super::Timestamp;
use crate::Micros;
use crate::{Compaction, PruneOptions, PruneTrigger};

/// Options for pruning the tombstones of a classic OR-Set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TombstonePruneOptions {
    /// The minimum age of the tombstones to prune.
    pub age: Micros,
    /// Whether to prune the tombstones of elements that are still present.
    pub compaction: Compaction,
}

impl TombstonePruneOptions {
    /// Creates the options for pruning a classic OR-Set from the general pruning `options`, taking `compaction` and the
    /// age limit that `trigger` selects.
    ///
    /// `max_tombstones` is ignored, as in the legacy pruner. `frontier` is ignored because event counters say nothing
    /// about tags.
    pub fn of(options: &PruneOptions, trigger: PruneTrigger) -> Self {
        Self {
            age: match trigger {
                PruneTrigger::Explicit => options.stability_threshold,
                PruneTrigger::Automatic => options.retention,
            },
            compaction: options.compaction,
        }
    }
}

/// The result of pruning a classic OR-Set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TombstonePruneReport {
    /// The number of tags pruned. A tag in both the add set and the remove set counts twice.
    pub tags_removed: usize,
    /// The number of elements that were reduced to their one live tag.
    pub elements_compacted: usize,
    /// The size of the set's JSON before pruning, in bytes.
    pub bytes_before: usize,
    /// The size of the set's JSON after pruning, in bytes.
    pub bytes_after: usize,
    /// The time of the pruning.
    pub pruned_at: Timestamp,
    /// The number of pruned tombstones that some active node may lack, each of which could let an element return.
    ///
    /// If you passed no acknowledgements, this counts every pruned tombstone.
    pub uncovered: usize,
}
