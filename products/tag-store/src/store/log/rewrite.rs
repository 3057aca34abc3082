//! The bytes of a new log, a few at a time: a snapshot, and then what the old log has received meanwhile.

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::mem;

use quorate_crdt::Store;
use quorate_crdt::internal::store::Cutter;

use super::format::{Entries, Header};

#[derive(Debug)]
pub(super) struct Rewrite {
    header: Entries,
    /// `None` once the snapshot is written.
    cutter: Option<Cutter>,
    /// The records that follow it.
    tail: VecDeque<Vec<u8>>,
    /// The number of bytes so far.
    len: u64,
}

impl Rewrite {
    pub(super) fn of(header: &Header, snapshot: Store) -> Self {
        Self {
            header: Entries::of(header),
            cutter: Some(Cutter::for_empty_store(snapshot)),
            tail: VecDeque::new(),
            len: 0,
        }
    }

    pub(super) fn len(&self) -> u64 {
        self.len
    }

    pub(super) fn is_done(&self) -> bool {
        self.cutter.is_none() && self.tail.is_empty()
    }

    pub(super) fn follow(&mut self, record: &[u8]) {
        self.tail.push_back(record.to_vec());
    }

    pub(super) fn next(&mut self, mut budget: usize) -> Vec<u8> {
        let mut entries = mem::take(&mut self.header);
        while let Some(piece) = self
            .cutter
            .as_mut()
            .and_then(|cutter| cutter.next(&mut budget))
        {
            entries.add_piece(&piece.encode());
        }
        self.cutter.take_if(|cutter| cutter.is_done());
        let mut bytes = entries.to_record();
        // The cutter leaves a budget only when it is done.
        while budget > 0
            && let Some(record) = self.tail.pop_front()
        {
            budget = budget.saturating_sub(record.len());
            bytes.extend(record);
        }
        self.len += bytes.len() as u64;
        bytes
    }
}
