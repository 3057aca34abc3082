//! The memory of sets, and allocated bytes as a count of steps.
//!
//! The count is of the whole process, so these tests have their own program and take turns.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

use std::alloc::System;
use std::sync::Mutex;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{OrSet, ReplicaId, Replicated, VersionVector};
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};

#[global_allocator]
static GLOBAL: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

static TURN: Mutex<()> = Mutex::new(());

const ELEMENTS: u64 = 50_000;

#[test]
fn an_element_takes_32_bytes_beyond_itself_and_gives_them_back() {
    let _turn = TURN.lock();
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
    set.store_mut().raise_horizon(&all);
    assert!(held() < full / 20, "{} of {full}", held());
}

#[test]
fn cutting_a_state_into_batches_takes_linear_time() {
    let _turn = TURN.lock();
    let [small, large] = [2_000, 8_000].map(|elements| {
        let mut set = OrSet::<String>::new(ReplicaId::first(NodeId(1)));
        for element in 0..elements {
            set.add(Micros(1), &element.to_string()).unwrap();
        }
        let mut version = VersionVector::new();
        let region = Region::new(GLOBAL);
        while version != *set.context() {
            version = set.store().batches_since(&version, 100, 0).remove(0).upto;
        }
        region.change().bytes_allocated
    });
    assert!(large < 5 * small, "{large} against {small}");
}
