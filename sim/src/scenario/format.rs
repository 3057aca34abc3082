//! Which files are read as a scenario.

/// The version that is written, and the newest that is read.
pub(super) const VERSION: u32 = 6;
/// The oldest that is read. In version 1 faults and settings meant something else.
pub(super) const OLDEST: u32 = 2;
/// The longest scenario file that is read, in bytes.
pub(crate) const MAX_BYTES: usize = 1 << 20;
