//! How large the numbers of a group and of its log may become.

/// The most voters a group may have, and the most either half of a joint configuration may:
/// beyond nine, each further vote costs more than it protects.
pub const MAX_VOTERS: usize = 9;

/// The most entries one append or batch of proposals may carry.
pub const MAX_BATCH: usize = 1 << 20;

/// Terms and indices from outside stay below this, so that counting on from them never overflows
/// and a term leaves room for the kind of an entry.
pub(super) const COUNT_LIMIT: u64 = 1 << 61;
