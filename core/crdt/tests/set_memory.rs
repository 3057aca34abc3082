//! What a set holds of the memory, per element.
//!
//! Alone in its program, because the count is of the whole process.

use std::alloc::System;

use quorate::crdt::{OrSet, ReplicaId, Replicated};
use quorate::{Micros, NodeId};
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};

#[global_allocator]
static GLOBAL: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

const ELEMENTS: u64 = 50_000;

#[test]
fn an_element_takes_32_bytes_beyond_itself_and_gives_them_back() {
    let name = |at: u64| format!("element-{:06}", at * 7_919 % ELEMENTS);
    let region = Region::new(GLOBAL);
    let held = || region.change().bytes_allocated - region.change().bytes_deallocated;
    let mut set = OrSet::<String>::new(ReplicaId::first(NodeId(1)));
    for at in 0..ELEMENTS {
        set.add(Micros::from_secs(at), &name(at)).unwrap();
    }
    let full = held();
    assert!(full <= set.len() * (name(0).len() + 32), "{full}");

    for at in ELEMENTS / 100..ELEMENTS {
        set.remove(Micros::from_secs(ELEMENTS), &name(at)).unwrap();
    }
    let all = set.context().clone();
    set.store_mut().raise_floor(&all);
    assert!(held() < full / 20, "{} of {full}", held());
}
