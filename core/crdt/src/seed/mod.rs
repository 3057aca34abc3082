//! The legacy format: the classic OR-Set and its JSON encoding.
//!
//! Use this module only to import or export data of the C# SDK whose design Quorate follows, or to compare with the
//! classic algorithm. In these names, `seed` means that SDK. For new data, use an [`OrSet`](super::OrSet). The module
//! receives no new features.
//!
//! In the classic OR-Set, each add creates a unique tag, and a removal copies the tags that it has seen into a set
//! of tombstones. An element is present while it has a tag without a tombstone. A merge is the union of both sets,
//! so the state grows with every operation. Pruning tombstones by age is unsafe: a replica that was offline for
//! longer brings removed elements back. The tests in `core/crdt/tests/crdt/seed/flaws/` show this and other failures,
//! next to the behaviour of `OrSet`.
//!
//! - [`TombstoneOrSet`] is the classic set. It keeps all of its tombstones.
//! - [`OrSet::from_seed`](super::OrSet::from_seed) and [`OrSet::to_seed`](super::OrSet::to_seed) convert between the
//!   two sets.
//! - [`Timestamp`] is the legacy wall-clock time, with a resolution of 100 ns.
//! - The module `json`, with the feature `serde`, reads and writes the five legacy JSON formats.

#[cfg(feature = "serde")]
pub mod json;

mod exchange;
mod prune;
mod prune_report;
mod size;
mod timestamp;
mod tombstone_or_set;

pub use exchange::SeedExport;
#[doc(hidden)]
pub use prune::RemovalAcks;
#[doc(hidden)]
pub use prune_report::{TombstonePruneOptions, TombstonePruneReport};
pub use size::TombstoneSize;
pub use timestamp::{Timestamp, TimestampError, Trimmed};
pub use tombstone_or_set::{TombstoneOrSet, tag_of};
