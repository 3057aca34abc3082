//! From the seed's set to ours and back.
//!
//! The two say different things about the past: tags say what was added and removed, a version
//! vector says what was seen. Neither can be made from the other, so only the present crosses
//! without loss. A conversion that pretended otherwise, by inventing dots for tags, would let two
//! replicas that import the same data believe that they saw the same events.

use alloc::string::{String, ToString};

use super::tombstone_or_set::timestamp_key;
use super::{Timestamp, TombstoneOrSet};
use crate::Micros;
use crate::{Dot, OrSet, PathRef, ReplicaId, Replicated, StoreError};

/// A set exported as the classic OR-Set of Quorate's predecessor (called `seed`), with the number of removals that the
/// export could not express.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeedExport {
    /// The exported classic OR-Set.
    pub set: TombstoneOrSet,
    /// The number of removed adds that have no tombstone in the export, because their removal does not name the
    /// element.
    pub unnamed: usize,
}

impl OrSet<String> {
    /// Imports the elements of a classic OR-Set, the format of Quorate's predecessor (called `seed`), as one add by
    /// `replica` per element.
    ///
    /// Tags are not imported, so several adds of an element become one. Tombstones and their times are dropped, because
    /// an absent element needs none here.
    ///
    /// Each import creates new adds, so import on one replica and sync the others from it. Importing older data later
    /// brings back elements that were removed since, as any add would.
    ///
    /// # Errors
    ///
    /// Fails only if `replica` runs out of event counters.
    pub fn from_seed(
        now: Micros,
        replica: ReplicaId,
        seed: &TombstoneOrSet,
    ) -> Result<Self, StoreError> {
        let mut set = Self::new(replica);
        for element in seed.iter() {
            set.add(now, element)?;
        }
        Ok(set)
    }

    /// Exports the set as a classic OR-Set, the format of Quorate's predecessor (called `seed`), with one tag per live
    /// add and one tombstone per removed add.
    ///
    /// `zero` is the wall-clock time at which your clock read [`Micros::ZERO`].
    ///
    /// Replace the classic set with the export, instead of merging them. The export omits the version vector, pruned
    /// tombstones, and removals that name no element. A classic set that still has such a tag would keep the element.
    /// A removal names its element only if every replica has called [`set_auto_prune(None)`](Self::set_auto_prune),
    /// and [`clear`](Self::clear) never does.
    pub fn to_seed(&self, zero: Timestamp) -> SeedExport {
        let mut export = SeedExport {
            set: TombstoneOrSet::new(),
            unnamed: 0,
        };
        for element in self.iter() {
            for dot in self.dots(&element) {
                export.put(&element, dot);
            }
        }
        for tombstone in self.store().tombstones() {
            let at = zero.plus(tombstone.at);
            match element_of(self.store().revealed_path(tombstone)) {
                Some(element) => {
                    for dot in tombstone.removes.iter().copied() {
                        export.put_removed(&element, dot, at);
                    }
                }
                None => export.unnamed += tombstone.removes.len(),
            }
        }
        export
    }
}

impl SeedExport {
    fn put(&mut self, element: &str, dot: Dot) -> String {
        let replica = dot.replica;
        let unique = u128::from(replica.incarnation) << 64 | u128::from(dot.counter);
        self.set.add(element, &replica.node.to_string(), unique)
    }

    fn put_removed(&mut self, element: &str, dot: Dot, at: Timestamp) {
        let tag = self.put(element, dot);
        let key = timestamp_key(element, &tag);
        // Concurrent removals name the same dot: the first one counts, as in a merge.
        let first = self.set.remove_timestamps.entry(key).or_insert(at);
        *first = at.min(*first);
        let removed = &mut self.set.remove_set;
        removed.entry(element.to_string()).or_default().insert(tag);
    }
}

/// The element that a record names; `None` for the root, where everything was removed.
fn element_of(path: PathRef<'_>) -> Option<String> {
    String::from_utf8(path.last()?).ok()
}
