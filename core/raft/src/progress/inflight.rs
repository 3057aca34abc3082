//! Flow control: the unacknowledged appends to one follower.
//!
//! The leader limits both the number of these appends and their total size. Without the size limit, large appends could
//! overwhelm a follower. Without the limit on their number, small appends could pile up in the follower's queue.

use alloc::collections::VecDeque;

/// The append messages that were sent to a follower and are not acknowledged yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Inflight {
    /// For each append, oldest first: the index of its last entry, and its payload size in bytes.
    appends: VecDeque<(u64, u64)>,
    /// The sum of the payload sizes in `appends`.
    bytes: u64,
}

impl Inflight {
    /// Returns the number of unacknowledged append messages.
    pub fn appends(&self) -> usize {
        self.appends.len()
    }

    /// Returns the total payload size of the unacknowledged append messages, in bytes.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Records a sent append that ends at `last_index`.
    #[inline]
    pub(super) fn push(&mut self, last_index: u64, bytes: u64) {
        debug_assert!(
            self.appends
                .back()
                .is_none_or(|(last, _)| *last < last_index)
        );
        self.appends.push_back((last_index, bytes));
        self.bytes += bytes;
    }

    /// Removes the appends that an acknowledgement of `index` covers.
    #[inline(always)]
    pub(super) fn remove_acknowledged(&mut self, index: u64) {
        while let Some((last_index, bytes)) = self.appends.front()
            && *last_index <= index
        {
            self.bytes -= bytes;
            self.appends.pop_front();
        }
    }

    /// Forgets all appends, because they may have been lost.
    pub(super) fn clear(&mut self) {
        self.appends.clear();
        self.bytes = 0;
    }
}
