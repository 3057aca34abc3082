//! Numbered edits, which take effect once, however often their caller repeats them.
//!
//! A tab repeats an edit if the tab that ran the replica has closed without an answer. That edit may be in the file,
//! and another tab may have undone it since. So the file has the last number of each caller, in the same record as
//! the edit.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::mem;

use quorate_base::codec::{DecodeError, Reader, put_varint};

/// Names an edit that its caller may repeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Call {
    /// The ID of the caller.
    pub caller: u64,
    /// A number that rises with each of the caller's edits. They must arrive in that order, also when repeated.
    pub number: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Calls {
    /// The last number of each caller.
    last: BTreeMap<u64, u64>,
    /// Those that no write has yet.
    unwritten: BTreeMap<u64, u64>,
}

impl Calls {
    pub(super) fn is_repeated(&self, call: Call) -> bool {
        let last = self.last.get(&call.caller);
        last.is_some_and(|&last| call.number <= last)
    }

    pub(super) fn record(&mut self, call: Call) {
        self.last.insert(call.caller, call.number);
        self.unwritten.insert(call.caller, call.number);
    }

    pub(super) fn keep(&mut self, callers: &[u64]) {
        let kept = |&caller: &u64| Some((caller, *self.last.get(&caller)?));
        let mut last = BTreeMap::new();
        last.extend(callers.iter().filter_map(kept));
        self.last = last;
    }

    pub(super) fn has_unwritten(&self) -> bool {
        !self.unwritten.is_empty()
    }

    pub(super) fn put_unwritten(&mut self, content: &mut Vec<u8>) {
        put(content, &mem::take(&mut self.unwritten));
    }

    pub(super) fn put_all(&mut self, content: &mut Vec<u8>) {
        self.unwritten.clear();
        put(content, &self.last);
    }

    pub(super) fn read(&mut self, reader: &mut Reader<'_>) -> Result<(), DecodeError> {
        for _ in 0..reader.count(2)? {
            self.last.insert(reader.varint()?, reader.varint()?);
        }
        Ok(())
    }
}

fn put(content: &mut Vec<u8>, calls: &BTreeMap<u64, u64>) {
    put_varint(content, calls.len() as u64);
    for (&caller, &number) in calls {
        put_varint(content, caller);
        put_varint(content, number);
    }
}
