//! A seeded simulation of documents: a server with a log, and devices whose tabs share a database.
//!
//! It drives [`SyncedDoc`](quorate::crdt::sync::SyncedDoc), the code that the npm package runs. Users edit, move,
//! delete, undo, redo and reload. Messages are lost, repeated and reordered, connections stall and break, clocks are
//! wrong, processes crash between any two steps, and disks fill up, tear writes and flip bits. Then the faults stop.
//!
//! `DOCUMENT_SEEDS=0..100000` selects other seeds; add `--release` for that many. With a single seed, a
//! violation comes with the list of edits.

mod mirror;
mod network;
mod oracle;
mod storage;
mod users;
mod world;

use std::collections::BTreeMap;

use super::test;
use world::World;

fn seeds() -> std::ops::Range<u64> {
    let Ok(range) = std::env::var("DOCUMENT_SEEDS") else {
        return 0..if cfg!(target_arch = "wasm32") {
            10
        } else {
            300
        };
    };
    let (from, to) = range.split_once("..").expect("a range such as 0..1000");
    from.parse().expect("a seed")..to.parse().expect("a seed")
}

#[test]
fn no_seed_violates_a_property() {
    let mut reached: BTreeMap<&str, u64> = BTreeMap::new();
    let mut violations = Vec::new();
    for seed in seeds() {
        let mut world = World::new(seed, None);
        if let Err(violation) = world.run() {
            if seeds().count() == 1 {
                println!("{}", world.story());
            }
            violations.push(format!(
                "seed {seed}: {:?}: {}",
                violation.property, violation.details
            ));
        }
        for situation in world.reached {
            *reached.entry(situation).or_default() += 1;
        }
    }
    println!("seeds that reached each situation: {reached:#?}");
    let first = violations[..violations.len().min(30)].join("\n");
    assert!(
        violations.is_empty(),
        "{} violations:\n{first}",
        violations.len()
    );
    if seeds().count() >= 300 {
        for situation in world::SITUATIONS {
            assert!(
                reached.contains_key(situation),
                "no seed reached: {situation}"
            );
        }
    }
}

#[cfg(feature = "mutants")]
#[test]
fn every_mutant_violates_its_property() {
    use oracle::Property;
    use quorate::crdt::doc::DocRule;

    let mut survivors = Vec::new();
    for &rule in DocRule::ALL {
        let property = match rule {
            DocRule::OrderFollowsMerges => Property::Convergence,
            DocRule::UndoIsLocal | DocRule::UndoKeepsOthersEdits => Property::OwnUndo,
            DocRule::IndicesAreSequential => Property::ChangeEvents,
            DocRule::LinksRetry => Property::Liveness,
            _ => Property::Durability,
        };
        let kills = |&seed: &u64| {
            World::new(seed, Some(rule))
                .run()
                .is_err_and(|found| found.property == property)
        };
        match (0..1_000).find(kills) {
            Some(seed) => println!("{rule:?} violates {property:?} with seed {seed}"),
            None => survivors.push(rule),
        }
    }
    assert_eq!(survivors, []);
}
