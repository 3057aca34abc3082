//! What the pruner of the seed is asked for, and what it did.

use super::Timestamp;
use crate::Micros;
use crate::{Compaction, PruneOptions, PruneTrigger};

/// What the seed's rule looks at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TombstonePruneOptions {
    /// The age from which removed tags go.
    pub age: Micros,
    /// What happens to an element that is present.
    pub compaction: Compaction,
}

impl TombstonePruneOptions {
    /// The options as the seed reads them: the age that the trigger names, and compaction.
    ///
    /// `max_tombstones` and `frontier` have no part in it. The seed has a maximum among its
    /// pruner's options and never reads it; a frontier of event counters says nothing about tags.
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

/// What a pruning did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TombstonePruneReport {
    /// Tags that are gone, those in both sets counted twice.
    pub tags_removed: usize,
    /// Elements that shrank to one tag.
    pub elements_compacted: usize,
    /// Exact bytes of the JSON form before.
    pub bytes_before: usize,
    /// Exact bytes of the JSON form after.
    pub bytes_after: usize,
    /// When it happened.
    pub pruned_at: Timestamp,
    /// Removed tags that were forgotten although not every known active node has been shown to have
    /// the removal: each may come back to life. All of them if no active nodes were given.
    pub uncovered: usize,
}
