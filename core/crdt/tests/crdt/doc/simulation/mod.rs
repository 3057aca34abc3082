//! A seeded simulation of documents: a server with a log, and devices whose tabs share a database.
//!
//! It drives [`SyncedDoc`](quorate::crdt::sync::SyncedDoc), the code that the npm package runs. Users edit, format,
//! move, delete, undo, redo and reload. Messages are lost, repeated and reordered, connections stall and break, clocks
//! are wrong, processes crash between any two steps, and disks fill up, fail an fsync, tear writes and flip bits. Some
//! sessions run an older [`release`]. Then the faults stop. A second topology, in [`cluster`], has several servers on
//! one database. The seed chooses what is large in a run.
//!
//! `DOCUMENT_SEEDS=0..100000` selects other seeds. With a single seed, a violation comes with the oracle's ledger.

mod bulk;
mod cluster;
mod database;
mod erasure;
mod mirror;
mod network;
mod oracle;
mod release;
mod session;
mod storage;
mod users;
mod world;

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate::crdt::doc::DocRule;
use quorate_testing::scaled;

use super::test;
use cluster::Cluster;
use oracle::{Losses, Oracle, Property, Verdict, Violation};
use world::World;

type Topology = fn(u64, Option<DocRule>) -> (Verdict<Losses>, Oracle);

/// With this many seeds, every theme has its share.
const SEEDS: u64 = 240;

fn one_server(seed: u64, mutant: Option<DocRule>) -> (Verdict<Losses>, Oracle) {
    let mut world = World::new(seed, mutant);
    (without_panic(|| world.run()), world.oracle)
}

fn many_servers(seed: u64, mutant: Option<DocRule>) -> (Verdict<Losses>, Oracle) {
    let mut cluster = Cluster::new(seed, mutant);
    (without_panic(|| cluster.run()), cluster.oracle)
}

fn without_panic(run: impl FnOnce() -> Verdict<Losses>) -> Verdict<Losses> {
    catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|panic| {
        let message = panic.downcast_ref::<String>().map(String::as_str);
        Err(Violation {
            property: Property::Invariants,
            details: format!(
                "{:.300}",
                message
                    .or(panic.downcast_ref().copied())
                    .unwrap_or_default()
            ),
        })
    })
}

pub(super) fn chosen_seeds() -> Option<std::ops::Range<u64>> {
    let range = std::env::var("DOCUMENT_SEEDS").ok()?;
    let (from, to) = range.split_once("..").expect("a range such as 0..1000");
    Some(from.parse().expect("a seed")..to.parse().expect("a seed"))
}

#[test]
fn no_seed_violates_a_property_with_one_server() {
    sweep(one_server, world::SITUATIONS);
}

#[test]
fn no_seed_violates_a_property_with_many_servers() {
    sweep(many_servers, cluster::SITUATIONS);
}

#[test]
fn undo_keeps_the_marker_with_which_another_replica_shows_a_container() {
    one_server(17_359, None).0.unwrap();
}

fn sweep(topology: Topology, expected: &[&str]) {
    let full = if cfg!(target_arch = "wasm32") {
        4
    } else {
        SEEDS
    };
    let seeds = chosen_seeds().unwrap_or(0..scaled(full));
    let (runs, mut violations) = (seeds.end - seeds.start, Vec::new());
    let (mut reached, mut losses) = (BTreeMap::<&str, u64>::new(), [Losses::default(); 2]);
    for seed in seeds {
        let (verdict, oracle) = topology(seed, None);
        match verdict {
            Ok(Losses {
                tried,
                in_doubt,
                excused,
            }) => {
                let sum = &mut losses[usize::from(oracle.has_reuse())];
                sum.tried += tried;
                sum.in_doubt += in_doubt;
                sum.excused += excused;
                if excused > 0 {
                    violations.push(format!("seed {seed}: the oracle missed a loss"));
                }
            }
            Err(Violation { property, details }) => {
                if runs == 1 {
                    println!("{}", oracle.story());
                }
                violations.push(format!("seed {seed}: {property:?}: {details}"));
                // A search lists all violations.
                if chosen_seeds().is_none() {
                    break;
                }
            }
        }
        for situation in oracle.reached {
            *reached.entry(situation).or_default() += 1;
        }
    }
    println!("Of {runs} runs, these reached each situation: {reached:#?}");
    println!("Saved values taken out, without and with a reused ID: {losses:?}");
    assert!(
        violations.is_empty(),
        "{} violations:\n{}",
        violations.len(),
        violations[..violations.len().min(40)].join("\n")
    );
    if runs >= SEEDS {
        let is_rare = |situation: &&&str| reached.get(*situation).unwrap_or(&0) * 20 < runs;
        let rare: Vec<_> = expected.iter().filter(is_rare).collect();
        assert!(
            rare.is_empty(),
            "fewer than 5% of the runs reached: {rare:?}"
        );
    }
}

#[cfg(all(feature = "mutants", not(target_arch = "wasm32")))]
#[test]
fn every_mutant_violates_its_property() {
    let mut survivors = Vec::new();
    for &rule in DocRule::ALL {
        let property = match rule {
            DocRule::OrderFollowsMerges => Property::Convergence,
            DocRule::FullStateDeletesText
            | DocRule::LaterWriteWins
            | DocRule::UnresolvedTextIsRequested => Property::Merge,
            DocRule::EncodingsAreNegotiated => Property::Compatibility,
            DocRule::UndoIsLocal
            | DocRule::RestoredMarksKeepTheirTime
            | DocRule::TextUndoIsLocal
            | DocRule::UndoKeepsOthersEdits => Property::OwnUndo,
            DocRule::UndoneContainerReturns => Property::Conflicts,
            DocRule::TextReturnsToItsPosition => Property::TextOrder,
            DocRule::IndicesAreSequential => Property::ChangeEvents,
            DocRule::MarksFollowMerges => Property::Formatting,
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
        let kills = |seed| {
            topology(seed, Some(rule))
                .0
                .err()
                .filter(|found| found.property == property)
        };
        let theme = match rule {
            DocRule::UnresolvedTextIsRequested => bulk::Theme::Text,
            _ => bulk::Theme::Small,
        };
        let has_theme = |&seed: &u64| bulk::Theme::of(seed) == theme;
        let recorded = match rule {
            DocRule::OrderFollowsMerges => 436,
            DocRule::UnresolvedTextIsRequested => 271,
            DocRule::UndoKeepsOthersEdits => 216,
            DocRule::LaterWriteWins => 21,
            DocRule::LostRowsAreAppendedAgain => 17,
            DocRule::ReconciliationKeepsText => 73,
            DocRule::IndicesAreSequential => 24,
            DocRule::LinksRetry => 16,
            DocRule::RestoredMarksKeepTheirTime => 13,
            DocRule::TextReturnsToItsPosition | DocRule::FullStateDeletesText => 7,
            DocRule::OnlyCommitsCount => 6,
            DocRule::StoreBeforeSend
            | DocRule::AuthorsConflict
            | DocRule::MarksFollowMerges
            | DocRule::TextUndoIsLocal => 3,
            _ => 2,
        };
        let others = (0..).filter(has_theme).zip(0..4 * SEEDS).map(|it| it.0);
        if quorate_testing::catch_bug(rule, recorded, others, kills).is_none() {
            survivors.push(rule);
        }
    }
    assert_eq!(survivors, []);
}
