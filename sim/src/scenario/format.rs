//! Which files are read as a scenario.

/// The version that is written, and the newest that is read.
pub(super) const VERSION: u32 = 5;
/// Up to this version, Knative's autoscaler sees only CPU, and a worker can start to leave while a replica is down.
pub(crate) const SCALING_OF_0_5: u32 = 4;
/// Up to this version, a restarted node writes to the sets under its old ID. Its settings are the same.
pub(crate) const RESTARTS_UNDER_OLD_ID: u32 = 3;
/// In this version, the sets sync and prune as in release 0.3.0. Its settings are the same.
pub(super) const SETS_OF_0_3: u32 = 2;
/// The oldest that is read. In version 1 faults and settings meant something else.
pub(super) const OLDEST: u32 = 2;
/// The longest scenario file that is read, in bytes.
pub(crate) const MAX_BYTES: usize = 1 << 20;
