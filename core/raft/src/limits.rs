//! How large the numbers of a group and of its log may become.

/// The maximum number of voters in a group, or in each voter set of a joint configuration.
///
/// Beyond nine, each additional voter costs more than it adds in fault tolerance.
pub const MAX_VOTERS: usize = 9;

/// The maximum number of entries in one append message or batch of proposals.
pub const MAX_BATCH: usize = 1 << 20;

/// Terms and indices from outside stay below this, so that counting on from them never overflows
/// and a term leaves room for the kind of an entry.
pub(super) const TERM_AND_INDEX_LIMIT: u64 = 1 << 61;
