//! Explaining why a path has a value, or why it has none.

use alloc::vec::Vec;

use super::{Live, Store};
use crate::Micros;
use crate::{Dot, Path};

/// The reason why a path in a CRDT store has a value or has none. [`Store::explain`] returns it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Explanation<'a> {
    /// The path, or a path under it, has live events.
    Present {
        /// The live events, with their authors and times, sorted by path and dot.
        dots: Vec<Live<'a>>,
    },
    /// The path has no live events, and the store has tombstones for it or for a path above it. A set or a map loads
    /// and receives most tombstones with the root as their path, so they count for every path.
    Removed {
        /// The events that removed data at, above or under the path, newest first.
        by: Vec<Removal>,
    },
    /// The path has no live events or tombstones: either it never existed, or its tombstone was pruned.
    Forgotten,
    /// No event that this replica has seen wrote to the path.
    NeverSeen,
}

/// A copy of a tombstone, for display. The store itself keeps each tombstone as a [`Tombstone`](crate::Tombstone).
///
/// See [`Store::explain`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Removal {
    /// The ID of the removing event, which includes its author.
    pub dot: Dot,
    /// The time of the removal, on its author's clock.
    pub at: Micros,
    /// The removed path: the queried path, or a path above or under it.
    pub path: Path,
    /// The IDs of the removed events.
    pub removed: Vec<Dot>,
}

impl Store {
    /// Explains why a path has a value, or why it has none.
    ///
    /// O(log n + live events under the path) if it has a value, and O(tombstones) otherwise.
    pub fn explain<'a>(&'a self, path: &'a Path) -> Explanation<'a> {
        let dots: Vec<Live<'a>> = self.live_under(path).collect();
        if !dots.is_empty() {
            return Explanation::Present { dots };
        }
        let overlaps = |other: &Path| other.is_under(path) || path.is_under(other);
        let mut by: Vec<Removal> = self
            .tombstones()
            .filter(|tombstone| overlaps(&tombstone.path))
            .map(|tombstone| Removal {
                dot: tombstone.dot,
                at: tombstone.at,
                path: tombstone.path.clone(),
                removed: tombstone.removes.to_vec(),
            })
            .collect();
        by.sort_by_key(|removal| core::cmp::Reverse((removal.at, removal.dot)));
        if !by.is_empty() {
            return Explanation::Removed { by };
        }
        // The path was certainly never written only if no tombstone was ever dropped. Pruning drops tombstones and
        // raises the pruning horizon. Closing a replica that left the cluster also drops tombstones, but
        // leaves no entry in the horizon, so check for both.
        if self.horizon().is_empty() && self.table().closed().next().is_none() {
            return Explanation::NeverSeen;
        }
        Explanation::Forgotten
    }
}
