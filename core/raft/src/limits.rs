//! Upper limits on group size, batch size, terms and indexes.

/// The maximum number of voters in a group, or in each voter set of a joint configuration.
///
/// Beyond nine, each additional voter costs more than it adds in fault tolerance.
pub const MAX_VOTERS: usize = 9;

/// The maximum number of entries in one append message or batch of proposals.
pub const MAX_BATCH: usize = 1 << 20;

/// The exclusive upper limit on terms and indexes that come from the network or the disk. Below it, incrementing never
/// overflows, and a term fits into one word together with an entry's kind.
pub(super) const TERM_AND_INDEX_LIMIT: u64 = 1 << 61;
