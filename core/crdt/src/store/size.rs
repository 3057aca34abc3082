//! The size of a store, computed in O(1).
//!
//! Each component of a store keeps a running total. A periodically refreshed estimate could not enforce a size limit,
//! because a write between two refreshes could exceed the limit.

use super::Store;

/// The size of a store in bytes, by component.
///
/// Content is counted exactly. Dots, tombstones and version vector entries count as their size on a 64-bit machine, so
/// that a size limit means the same on every platform. Allocator overhead is not counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SizeReport {
    /// The bytes of user data: the paths and payloads of live events.
    pub content: usize,
    /// The bytes of metadata for live events, excluding their paths and payloads.
    pub dots: usize,
    /// The bytes of the version vector and the pruning horizon.
    pub context: usize,
    /// The bytes of the tombstones.
    pub tombstones: usize,
}

/// The bytes of metadata counted per live event: 16 where the event is stored, 8 in the index by path, and 8 for spare
/// capacity. Keep this number fixed when the memory layout changes, because users' size limits depend on it.
const DOT_BYTES: usize = 32;
/// The bytes of a replica ID and a counter.
const VECTOR_ENTRY_BYTES: usize = 24;

impl SizeReport {
    /// Returns the total size of content and metadata, in bytes.
    pub fn total(self) -> usize {
        self.content + self.metadata()
    }

    /// Returns the size of everything except the content, in bytes.
    pub fn metadata(self) -> usize {
        self.dots + self.context + self.tombstones
    }
}

impl Store {
    /// Returns the store's size in bytes, by component. O(1).
    pub fn size(&self) -> SizeReport {
        SizeReport {
            content: self.live.content_bytes() + self.texts.totals().content,
            dots: self.live.len() * DOT_BYTES + self.texts.totals().metadata,
            context: (self.context.len() + self.horizon.len()) * VECTOR_ENTRY_BYTES,
            tombstones: self.tombstones.bytes(),
        }
    }
}
