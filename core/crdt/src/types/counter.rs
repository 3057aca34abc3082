//! The resettable counter that maps use.
//!
//! A counter that keeps one running total per replica (a row) cannot be reset. The reset would remove the
//! totals that it has seen, but a replica that counts concurrently would write its whole total again, including the
//! increments from before the reset. In this module's counter, each increment is a separate event, which holds only its
//! own amount and supersedes nothing. A reset therefore removes exactly the increments that it has seen.
//!
//! The cost is one stored event per increment until the next reset, so an application that counts often should batch
//! its increments. The store never folds increments into one sum, even when every replica has them. A stale replica
//! could send a reset that covers only part of that sum, and there is no verified way to apply such a reset.

use alloc::boxed::Box;

use crate::Micros;
use crate::{Event, Path, Store, StoreError, Write};

/// Returns the value of the counter at `path`: the sum of its live increments. O(increments since the last reset).
///
/// No store can hold enough 64-bit amounts to overflow the 128-bit sum.
#[doc(hidden)]
pub fn value(store: &Store, path: &Path) -> i128 {
    store
        .live_at(path)
        .filter_map(|live| parse(live.payload))
        .map(i128::from)
        .sum()
}

/// Adds `by` to the counter at `path`. Makes no event if `by` is zero.
#[doc(hidden)]
pub fn increment(
    store: &mut Store,
    now: Micros,
    path: &Path,
    by: i64,
) -> Result<Option<Event>, StoreError> {
    if by == 0 {
        return Ok(None);
    }
    store.record(now, path, Write::Append(Box::from(by.to_le_bytes())))
}

/// Decodes the amount in the payload of an increment.
pub(super) fn parse(payload: &[u8]) -> Option<i64> {
    payload.try_into().ok().map(i64::from_le_bytes)
}
