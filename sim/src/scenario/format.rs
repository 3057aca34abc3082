//! The version range and the size limit of the scenario file format.

/// The version that is written, and the newest that is read.
pub(super) const VERSION: u32 = 6;
/// The oldest version that is read. In version 1, faults and settings had other meanings.
pub(super) const OLDEST: u32 = 2;
/// The longest scenario file that is read, in bytes.
pub(crate) const MAX_BYTES: usize = 1 << 20;
