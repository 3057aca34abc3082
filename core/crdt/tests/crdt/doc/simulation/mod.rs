//! A seeded simulation of documents: a server with a log, and devices whose tabs share a database.
//!
//! It drives [`SyncedDoc`](quorate::crdt::sync::SyncedDoc), the code that the npm package runs. Users edit, move,
//! delete, undo, redo and reload. Messages are lost, repeated and reordered, connections stall and break, clocks are
//! wrong, processes crash between any two steps, and disks fill up, tear writes and flip bits. Then the faults stop.
//! A second topology, in [`cluster`], has several servers on one database. With odd seeds, users also edit text.
//!
//! `DOCUMENT_SEEDS=0..100000` selects other seeds; add `--release` for that many. With a single seed, a
//! violation comes with the list of edits.

mod cluster;
mod database;
mod mirror;
mod network;
mod oracle;
mod storage;
mod users;
mod world;

use std::collections::{BTreeMap, BTreeSet};

use quorate::crdt::doc::DocRule;
use quorate::crdt::sync::SyncedDoc;

use super::test;
use cluster::Cluster;
use oracle::{Oracle, Verdict};
use world::World;

/// The verdict of a run, its edits, and the situations that it reached.
type Outcome = (Verdict, Oracle, BTreeSet<&'static str>);
type Topology = fn(u64, Option<DocRule>) -> Outcome;

fn one_server(seed: u64, mutant: Option<DocRule>) -> Outcome {
    let mut world = World::new(seed, mutant);
    (world.run(), world.oracle, world.reached)
}

fn many_servers(seed: u64, mutant: Option<DocRule>) -> Outcome {
    let mut cluster = Cluster::new(seed, mutant);
    (cluster.run(), cluster.oracle, cluster.reached)
}

fn new_doc(seed: u64, mutant: Option<DocRule>) -> SyncedDoc {
    match mutant {
        #[cfg(feature = "mutants")]
        Some(rule) => {
            let mut doc = SyncedDoc::new(seed);
            let origin = quorate::crdt::sync::Origin::NONE;
            doc.transact(quorate::Micros::ZERO, origin, |doc| doc.break_rule(rule));
            doc
        }
        _ => SyncedDoc::new(seed),
    }
}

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
fn no_seed_violates_a_property_with_one_server() {
    sweep(one_server, &world::SITUATIONS);
}

#[test]
fn no_seed_violates_a_property_with_many_servers() {
    sweep(many_servers, &cluster::SITUATIONS);
}

/// In these runs, a client with a reused ID sends a full state that lacks a stored event and its tombstone.
#[test]
fn a_full_state_cannot_make_a_server_differ_from_its_log() {
    for seed in [826, 2154] {
        many_servers(seed, None).0.expect("no violation");
    }
}

/// In these runs, a reused ID names a character at one server and something else at another.
#[test]
fn a_deletion_of_text_cannot_make_a_server_differ_from_its_log() {
    for seed in [2039, 3379, 3475] {
        many_servers(seed, None).0.expect("no violation");
    }
}

#[test]
fn compacting_records_with_a_reused_id_keeps_what_later_records_build_on() {
    one_server(611, None).0.expect("no violation");
}

#[test]
fn a_link_that_has_given_up_is_silent_until_a_tick() {
    one_server(1971, None).0.expect("no violation");
}

#[test]
fn a_tombstone_reveals_a_reused_id() {
    many_servers(4947, None).0.expect("no violation");
}

fn sweep(topology: Topology, expected: &[&str]) {
    let mut reached: BTreeMap<&str, u64> = BTreeMap::new();
    let mut violations = Vec::new();
    for seed in seeds() {
        let (verdict, oracle, situations) = topology(seed, None);
        if let Err(violation) = verdict {
            if seeds().count() == 1 {
                println!("{}", oracle.story());
            }
            violations.push(format!(
                "seed {seed}: {:?}: {}",
                violation.property, violation.details
            ));
        }
        for situation in situations {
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
        for situation in expected {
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

    let mut survivors = Vec::new();
    for &rule in DocRule::ALL {
        let property = match rule {
            DocRule::OrderFollowsMerges | DocRule::FullStateDeletesText => Property::Convergence,
            DocRule::UndoIsLocal | DocRule::TextUndoIsLocal | DocRule::UndoKeepsOthersEdits => {
                Property::OwnUndo
            }
            DocRule::TextReturnsToItsPosition => Property::TextOrder,
            DocRule::IndicesAreSequential => Property::ChangeEvents,
            DocRule::LinksRetry => Property::Liveness,
            DocRule::ReadersCannotWrite => Property::Access,
            _ => Property::Durability,
        };
        let topology: Topology = match rule {
            DocRule::ReadersCannotWrite
            | DocRule::OnlyCommitsCount
            | DocRule::NoRowIsSkipped
            | DocRule::AuthorsConflict
            | DocRule::LostRowsAreAppendedAgain => many_servers,
            _ => one_server,
        };
        let kills = |&seed: &u64| {
            topology(seed, Some(rule))
                .0
                .is_err_and(|found| found.property == property)
        };
        match (0..1_000).find(kills) {
            Some(seed) => println!("{rule:?} violates {property:?} with seed {seed}"),
            None => survivors.push(rule),
        }
    }
    assert_eq!(survivors, []);
}
