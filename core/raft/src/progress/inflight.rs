//! What is on its way to one follower.
//!
//! A limit of appends alone lets a follower drown in large ones, a limit of bytes alone lets small
//! ones pile up in its queue; so both are counted.

use alloc::collections::VecDeque;

/// The append messages that were sent to a follower and are not acknowledged yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Inflight {
    /// The last index and the payload bytes of every append.
    appends: VecDeque<(u64, u64)>,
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

    /// Another append goes out, up to `last_index`.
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

    /// Everything up to `index` has arrived.
    #[inline(always)]
    pub(super) fn free_to(&mut self, index: u64) {
        while let Some((last_index, bytes)) = self.appends.front()
            && *last_index <= index
        {
            self.bytes -= bytes;
            self.appends.pop_front();
        }
    }

    /// What was on its way may be lost.
    pub(super) fn clear(&mut self) {
        self.appends.clear();
        self.bytes = 0;
    }
}
