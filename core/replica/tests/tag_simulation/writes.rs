//! The times, nodes and tag writes that the simulations use.

use quorate_base::{Micros, NodeId};
use quorate_crdt::ReplicaId;
use quorate_replica::Mutation;
use quorate_replica::keyspace::{Operation, TagName};

pub(crate) const START: Micros = Micros::from_secs(1_800_000_000);
pub(crate) const YEAR: Micros = Micros::from_secs(365 * 86_400);

pub(crate) fn id(node: usize) -> ReplicaId {
    ReplicaId::first(NodeId(node as u64))
}

pub(crate) fn name() -> TagName {
    TagName::new("test:value").unwrap()
}

pub(crate) fn key(object: usize) -> Vec<u8> {
    format!("object/{object}").into()
}

pub(crate) fn tag(object: usize, value: usize) -> Mutation {
    let operation = Operation::Tag {
        name: name(),
        value: value.to_string().into(),
        source: "test".into(),
    };
    apply(key(object), operation)
}

pub(crate) fn untag(object: usize) -> Mutation {
    apply(key(object), Operation::Untag { name: name() })
}

pub(crate) fn apply(key: impl Into<Vec<u8>>, operation: Operation) -> Mutation {
    Mutation::Apply {
        key: key.into(),
        operation,
    }
}
