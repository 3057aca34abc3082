//! Replicas on a simulated network: what syncing costs, and what survives faults.

mod clients;
mod cluster;
mod costs;
mod disk;
mod feed_costs;
mod feeds;
mod fills;
mod ledger;
mod logs;
mod mistakes;
mod network;
mod operator;
mod readers;
mod released;
mod removed_tags;
mod replicas;
mod transfers;
mod wire;
mod world;

use quorate::crdt::keyspace::{Operation, TagName};
use quorate::crdt::{Mutation, ReplicaId, TagStore, VersionVector};
use quorate::{Micros, NodeId};
use quorate_testing::{assert_all_drawn, operations_of, sweep};

const START: Micros = Micros::from_secs(1_800_000_000);
const YEAR: Micros = Micros::from_secs(365 * 86_400);

#[test]
fn no_seed_loses_an_accepted_write_unless_its_only_copy_is_destroyed() {
    sweep(400, world::run);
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

fn id(node: usize) -> ReplicaId {
    ReplicaId::first(NodeId(node as u64))
}

fn name() -> TagName {
    TagName::new("test:value").unwrap()
}

fn key(object: usize) -> Vec<u8> {
    format!("object/{object}").into()
}

fn tag(object: usize, value: usize) -> Mutation {
    let operation = Operation::Tag {
        name: name(),
        value: value.to_string().into(),
        source: "test".into(),
    };
    apply(key(object), operation)
}

fn untag(object: usize) -> Mutation {
    apply(key(object), Operation::Untag { name: name() })
}

fn apply(key: impl Into<Vec<u8>>, operation: Operation) -> Mutation {
    Mutation::Apply {
        key: key.into(),
        operation,
    }
}

fn version(store: &TagStore) -> &VersionVector {
    store.replica().store().context()
}
