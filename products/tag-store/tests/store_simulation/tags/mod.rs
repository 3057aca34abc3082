//! Tag stores on a simulated network: what syncing costs, and what survives faults.

mod admission;
mod alarms;
mod barriers;
mod clients;
mod cluster;
mod disk;
mod feed_costs;
mod feeds;
mod fills;
mod ledger;
mod logs;
mod lost_disks;
mod mistakes;
mod operator;
mod readers;
mod released;
mod removed_tags;
mod status;
mod transfers;
mod wire;
mod world;

use quorate_crdt::VersionVector;
use quorate_tag_store::TagStore;
use quorate_testing::{assert_all_drawn, operations_of, sweep};

use crate::writes::{START, YEAR, apply, id, key, name, tag, untag};

#[test]
fn no_seed_loses_an_accepted_write_unless_its_only_copy_is_destroyed() {
    sweep(600, world::run);
}

#[test]
fn every_public_operation_is_drawn_and_a_fault_strikes_at_every_kind_of_message() {
    let mut expected = operations_of(&[
        "quorate::crdt::Mutation",
        "quorate::crdt::TagStore",
        "quorate::crdt::keyspace::Operation",
    ]);
    expected.extend(wire::KINDS.map(String::from));
    assert_all_drawn(expected, 400, world::run);
}

fn version(store: &TagStore) -> &VersionVector {
    store.replica().store().context()
}
