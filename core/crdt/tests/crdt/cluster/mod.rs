//! Replicas on a simulated network: what syncing costs, and what survives faults.

mod costs;
mod faults;
mod network;
mod replicas;

use quorate::crdt::keyspace::{Operation, TagName};
use quorate::crdt::{Mutation, ReplicaId};
use quorate::{Micros, NodeId};

const START: Micros = Micros::from_secs(1_800_000_000);
const YEAR: Micros = Micros::from_secs(365 * 86_400);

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
    Mutation::Apply {
        key: key(object),
        operation,
    }
}

fn untag(object: usize) -> Mutation {
    Mutation::Apply {
        key: key(object),
        operation: Operation::Untag { name: name() },
    }
}
