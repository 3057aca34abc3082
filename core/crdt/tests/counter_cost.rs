//! An addition to a counter does not read the rows of its other writers. Reading them allocates, which is counted.
//!
//! Alone in its program, because the count is of the whole process.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

use std::alloc::System;

use quorate::crdt::doc::{Doc, Place, Shape};
use quorate::crdt::{ReplicaId, Replicated};
use quorate::{Micros, NodeId};
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};

#[global_allocator]
static GLOBAL: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

/// The median of the bytes that an addition allocates at its author and at a receiver, with change events and undo.
fn bytes_per_addition(writers: u64, is_cleared: bool) -> usize {
    let (votes, now) = (Place::new("votes", Shape::Counter).unwrap(), Micros(1));
    let new_doc = |node| Doc::new(ReplicaId::first(NodeId(node)));
    let [mut author, mut receiver] = [1, 2].map(new_doc);
    for mut writer in (3..3 + writers).map(new_doc) {
        writer.increment(now, &votes, 1).unwrap();
        author.merge(&writer).unwrap();
    }
    if is_cleared {
        author.clear(now, &votes).unwrap();
    }
    receiver.merge(&author).unwrap();
    author.watch(true);
    receiver.watch(true);
    let mut costs = [(); 21].map(|()| {
        let region = Region::new(GLOBAL);
        author.increment(now, &votes, 1).unwrap();
        receiver
            .join(&author.update_since(receiver.context()))
            .unwrap();
        assert_eq!(author.changes().0, receiver.changes().0);
        region.change().bytes_allocated
    });
    receiver.check_invariants();
    costs.sort_unstable();
    costs[costs.len() / 2]
}

#[test]
fn an_addition_costs_the_same_with_twenty_times_the_writers() {
    for is_cleared in [false, true] {
        let [few, many] = [50, 1_000].map(|writers| bytes_per_addition(writers, is_cleared));
        assert!(many < few + few / 4, "{few} and {many} bytes");
    }
}
