//! Upper limits on group size, batch size, terms and indexes.

/// The maximum number of voters in a group, or in each voter set of a joint configuration.
///
/// Beyond nine voters, the cost of replicating to another voter outweighs the gain in fault tolerance.
pub const MAX_VOTERS: usize = 9;

/// The maximum number of entries in one append message or batch of proposals.
pub const MAX_BATCH: usize = 1 << 20;

/// The exclusive upper limit on terms and indexes that come from the network or the disk. Values below this limit can
/// be incremented without overflow. The limit also leaves room to pack a term and an entry's kind into one `u64`.
pub(super) const TERM_AND_INDEX_LIMIT: u64 = 1 << 61;
