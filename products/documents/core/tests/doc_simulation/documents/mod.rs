//! A seeded simulation of documents: a server with a log, and devices whose tabs share a database.
//!
//! It drives [`SyncedDoc`](quorate::crdt::sync::SyncedDoc), the code that the npm package runs. Users edit, format,
//! move, delete, undo, redo and reload. Messages are lost, repeated and reordered, connections stall and break, clocks
//! are wrong, processes crash between any two steps, and disks fill up, fail an fsync, tear writes and flip bits. Then
//! the faults stop. A second topology, in [`cluster`], has several servers on one database. The seed chooses what is
//! large in a run.
//!
//! `cargo xtask sweep documents` runs more seeds. With a single seed, a violation comes with the oracle's ledger.

mod bulk;
mod cluster;
mod database;
mod encodings;
mod erasure;
#[cfg(feature = "serde")]
mod handles;
mod mirror;
mod network;
mod oracle;
#[cfg(feature = "serde")]
mod pairs;
mod session;
mod storage;
mod users;
mod world;

#[allow(
    dead_code,
    clippy::duplicate_mod,
    reason = "it is shared with the scripted tests"
)]
#[path = "../../documents/doc/marks"]
mod marks {
    pub(super) mod model;
}
#[allow(
    dead_code,
    clippy::duplicate_mod,
    reason = "it is shared with the scripted tests"
)]
#[path = "../../documents/doc/peers.rs"]
mod peers;

use std::panic::{AssertUnwindSafe, catch_unwind};

use quorate::Micros;
use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, DocBug, Held, Key, Place, Shape};
use serde_json::Value;

use super::test;
use cluster::Cluster;
use oracle::{Losses, Oracle, Property, Verdict, Violation};
use users::top as place;
use world::World;

type Topology = fn(u64, Option<DocBug>) -> (Verdict<Losses>, Oracle);

/// With this many seeds, every theme has its share.
const SEEDS: u64 = 240;

/// Whether a run has every kind of edit, call and fault. The other runs keep to a few, which makes more conflicts.
const fn is_varied(seed: u64) -> bool {
    matches!(seed % 5, 0 | 2)
}

fn within(outer: &Place, key: &str, shape: Shape) -> Place {
    users::within(outer, Key::Name(key), shape)
}

fn json(doc: &Doc) -> Value {
    mirror::parse(&doc.to_json())
}

fn one_server(seed: u64, mutant: Option<DocBug>) -> (Verdict<Losses>, Oracle) {
    let mut world = World::new(seed, mutant);
    (without_panic(|| world.run()), world.oracle)
}

fn many_servers(seed: u64, mutant: Option<DocBug>) -> (Verdict<Losses>, Oracle) {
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

#[test]
fn a_server_that_has_pruned_removes_no_stored_event_under_a_reused_id() {
    many_servers(3_360, None).0.unwrap();
    many_servers(12_955, None).0.unwrap();
}

#[test]
fn an_undo_of_several_steps_can_restore_marks_after_it_has_written_one() {
    one_server(499, None).0.unwrap();
}

#[test]
fn a_reconciliation_keeps_the_hidden_edits_that_it_has_copied() {
    one_server(157, None).0.unwrap();
}

#[test]
fn two_sessions_with_one_id_can_make_the_same_event() {
    many_servers(2_897, None).0.unwrap();
}

#[cfg(feature = "serde")]
#[test]
fn no_seed_loses_an_edit_beside_a_restore_a_sweep_or_a_struct() {
    quorate_testing::sweep(SEEDS, pairs::run);
}

#[cfg(feature = "serde")]
#[test]
fn a_restore_can_replace_a_list_item_by_an_equal_one() {
    pairs::run(560);
    pairs::run(1_295);
}

#[cfg(feature = "serde")]
#[test]
fn a_restore_that_changes_only_bytes_is_a_change() {
    [11_705, 12_240, 13_523].into_iter().for_each(pairs::run);
}

#[cfg(feature = "serde")]
#[test]
fn a_restore_keeps_a_container_whose_creation_was_undone() {
    use Shape::{Counter, Flag, List, Map, Set, Text};
    for shape in [Counter, Flag, List, Map, Set, Text] {
        pairs::restore_after_an_undone_creation(shape);
    }
}

#[cfg(all(feature = "serde", not(target_arch = "wasm32")))]
#[test]
fn every_public_operation_is_drawn_and_every_edit_at_every_kind_of_place() {
    let mut expected = quorate_testing::operations_of(&[
        "quorate::crdt::doc::CounterMut",
        "quorate::crdt::doc::Doc",
        "quorate::crdt::doc::Edit",
        "quorate::crdt::doc::FlagMut",
        "quorate::crdt::doc::ListMut",
        "quorate::crdt::doc::MapMut",
        "quorate::crdt::doc::SetMut",
        "quorate::crdt::doc::TextMut",
        "quorate::crdt::sync::SyncedDoc",
        "quorate::crdt::sync::shared::SharedLog",
    ]);
    // It injects the bugs of the next test.
    expected.remove("Doc::inject_bug");
    expected.extend(users::roaming::edits_everywhere());
    quorate_testing::assert_all_drawn(expected, 10 * SEEDS, |seed| {
        // The large runs draw nothing else.
        if is_varied(seed) && bulk::Theme::of(seed) == bulk::Theme::Small {
            one_server(seed, None).0.unwrap();
            many_servers(seed, None).0.unwrap();
            pairs::run(seed);
        }
    });
}

fn sweep(topology: Topology, expected: &[&str]) {
    let full = if cfg!(target_arch = "wasm32") {
        4
    } else {
        SEEDS
    };
    let runs = quorate_testing::sweep(full, |seed| {
        let (verdict, oracle) = topology(seed, None);
        let losses = verdict.unwrap_or_else(|Violation { property, details }| {
            if quorate_testing::seeds(full).count() == 1 {
                println!("{}", oracle.story());
            }
            panic!("{property:?}: {details}");
        });
        assert_eq!(losses.excused, 0, "the oracle missed a loss");
        oracle.reached
    });
    // A few seeds cannot be expected to reach every situation.
    if (runs.len() as u64) < SEEDS {
        return;
    }
    for situation in expected {
        let reached = runs.iter().filter(|run| run.contains(situation)).count();
        println!("{situation}: {reached} of {} runs", runs.len());
        assert!(
            reached * 20 >= runs.len(),
            "fewer than 5% of the runs reached: {situation}"
        );
    }
}

#[cfg(all(feature = "mutants", not(target_arch = "wasm32")))]
#[test]
fn every_mutant_violates_its_property() {
    let mut survivors = Vec::new();
    for &bug in DocBug::ALL {
        let property = match bug {
            DocBug::MergeLeavesStaleOrder => Property::Convergence,
            DocBug::FullStateKeepsDeletedText
            | DocBug::WriteInheritsLatestTime
            | DocBug::MergesUnresolvedText => Property::Merge,
            DocBug::UndoRevertsRemoteEdits
            | DocBug::RestoredMarkGetsNewTime
            | DocBug::UndoRevertsRemoteText
            | DocBug::UndoRemovesSharedContainer => Property::OwnUndo,
            DocBug::UndoneContainerStaysHidden => Property::Conflicts,
            DocBug::RestoresTextAtNewPosition => Property::TextOrder,
            DocBug::IndicesIgnorePendingMoves => Property::ChangeEvents,
            DocBug::MergeLeavesStaleMarks => Property::Formatting,
            DocBug::LinkNeverRetries => Property::Liveness,
            DocBug::AcceptsReadOnlyUpdates => Property::Access,
            _ => Property::Durability,
        };
        let topology: Topology = match bug {
            DocBug::AcceptsReadOnlyUpdates
            | DocBug::FailedAppendCountsAsStored
            | DocBug::SkipsUnreadRows
            | DocBug::AppendsWithoutAuthorCheck
            | DocBug::IgnoresLostRows => many_servers,
            _ => one_server,
        };
        let kills = |seed| {
            topology(seed, Some(bug))
                .0
                .err()
                .filter(|found| found.property == property)
        };
        let theme = match bug {
            DocBug::MergesUnresolvedText => bulk::Theme::Text,
            _ => bulk::Theme::Small,
        };
        let has_theme = |&seed: &u64| bulk::Theme::of(seed) == theme;
        let recorded = match bug {
            DocBug::MergeLeavesStaleOrder => 54,
            DocBug::MergesUnresolvedText => 120,
            DocBug::UndoRemovesSharedContainer => 117,
            DocBug::WriteInheritsLatestTime => 21,
            DocBug::TrustsUnclosedLog => 80,
            DocBug::MergeLeavesStaleMarks => 25,
            DocBug::IgnoresLostRows => 17,
            DocBug::IndicesIgnorePendingMoves => 24,
            DocBug::LinkNeverRetries => 16,
            DocBug::FullStateKeepsDeletedText => 7,
            DocBug::FailedAppendCountsAsStored | DocBug::TreatsDamageAsTornWrite => 6,
            DocBug::SendsBeforeStoring
            | DocBug::AppendsAfterFailure
            | DocBug::AppendsWithoutAuthorCheck
            | DocBug::RestoresTextAtNewPosition
            | DocBug::ReconciliationDropsText
            | DocBug::RestoredMarkGetsNewTime
            | DocBug::UndoRevertsRemoteText => 3,
            _ => 2,
        };
        let others = (0..).filter(has_theme).zip(0..4 * SEEDS).map(|it| it.0);
        if quorate_testing::catch_bug(bug, recorded, others, kills).is_none() {
            survivors.push(bug);
        }
    }
    assert_eq!(survivors, []);
}
