//! The report of a merge.

use alloc::vec::Vec;

use super::{Dot, Path};

/// A summary of the changes that a merge made, so that a user interface need not compare two states.
///
/// The characters of a text count only in `new_events`. `Doc::patches` reports them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MergeReport {
    /// The paths that had no value before the merge and have one now, each listed once. The order depends only on how
    /// the merge was done.
    pub added: Vec<Path>,
    /// The paths that had a value before the merge and have none now, each listed once and ordered like `added`.
    pub removed: Vec<Path>,
    /// The IDs of the newly received events that are live after the merge, sorted.
    pub inserted: Vec<Dot>,
    /// The IDs of the live events that the merge removed or superseded, ordered like `added`.
    pub removed_dots: Vec<Dot>,
    /// The number of events that this replica had not seen before.
    pub new_events: u64,
    /// The number of tombstones that the merge pruned, by advancing the pruning horizon or by automatic pruning.
    pub tombstones_pruned: usize,
}

impl MergeReport {
    /// Creates an otherwise empty report for a merge that delivers `new_events` events.
    pub(super) fn with_new_events(new_events: u64) -> Self {
        Self {
            new_events,
            ..Self::default()
        }
    }

    /// Returns whether the merge changed nothing.
    pub fn is_empty(&self) -> bool {
        self.new_events == 0
            && self.inserted.is_empty()
            && self.removed_dots.is_empty()
            && self.tombstones_pruned == 0
    }
}
