//! Every short history of three `OrSet` replicas, through the public ways to edit, merge, prune and restart.
//!
//! `tests/crdt/epochs/explore.rs` searches the store below them, with its changes of membership.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod driver;
mod replica;
mod sets;

use quorate_testing::{is_full, operations_of};

use driver::{assert_complete, search};
use replica::{RULES, Replica};
use sets::{Limits, Sets};

const UNLIMITED: Limits = Limits {
    edits: u8::MAX,
    prunings: u8::MAX,
    delays: u8::MAX,
    restarts: u8::MAX,
};

/// Few events, which leaves room for long chains of merges.
const FEW_EVENTS: Limits = Limits {
    edits: 2,
    prunings: 1,
    delays: 0,
    restarts: 1,
};

#[test]
fn every_short_history_of_sets_is_add_wins() {
    let types = ["quorate::crdt::OrSet", "quorate::crdt::Replicated"];
    let operations = operations_of(&types).into_iter();
    let operations = operations
        .map(|name| name.replace("Replicated::", "OrSet::"))
        // It repairs a reused replica ID, and may bring a removed element back. See `tests/crdt/identities/`.
        .filter(|name| name != "OrSet::reconcile");
    assert_complete(operations.collect(), &RULES, || {
        let bounds: &[_] = if is_full() {
            &[(UNLIMITED, 6), (FEW_EVENTS, 7)]
        } else {
            &[(UNLIMITED, 5)]
        };
        for &(limits, depth) in bounds {
            let mut sets = Sets::default();
            let start = sets.start(Replica::new, limits);
            match search(&mut sets, &start, depth) {
                Ok(steps) => println!("{limits:?}: {steps} steps in runs of {depth}"),
                Err(failure) => panic!("{limits:?}: {failure}"),
            }
        }
    });
}

#[cfg(feature = "mutants")]
#[test]
fn injected_bugs_are_found() {
    use quorate_crdt::Bug;

    let limits = Limits {
        delays: 1,
        restarts: 0,
        ..FEW_EVENTS
    };
    for bug in [
        Bug::SupersedesWithoutTombstone,
        Bug::MergesDeltaAcrossGap,
        Bug::SendsDeltaBelowHorizon,
        Bug::IgnoresSenderHorizon,
        Bug::FullStateOverwrites,
        Bug::PrunesWithoutRaisingHorizon,
    ] {
        let mut sets = Sets::default();
        let start = sets.start(|author| Replica::new(author).with_bug(bug), limits);
        let failure = search(&mut sets, &start, 6).expect_err(&format!("{bug:?}"));
        println!("{bug:?}: {failure}");
    }
}
