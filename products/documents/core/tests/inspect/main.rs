//! Inspection of documents: single conflicts, random histories against their JSON, and files of every kind.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod files;
mod histories;
mod marks;
mod reports;
mod rules;
mod undone;

use quorate::NodeId;
use quorate::crdt::doc::{Doc, Key, Place, Shape};
use quorate::crdt::{ReplicaId, Replicated};
use serde_json::Value;

const ALL: usize = usize::MAX;

fn id(node: u64) -> ReplicaId {
    ReplicaId::first(NodeId(node))
}

fn place(name: &str, shape: Shape) -> Place {
    Place::new(name, shape).unwrap()
}

fn within(place: &Place, key: &str, shape: Shape) -> Place {
    place.within(Key::Name(key), shape).unwrap()
}

fn copy(doc: &Doc, node: u64) -> Doc {
    let mut copy = Doc::new(id(node));
    copy.merge(doc).unwrap();
    copy
}

fn prune(doc: &mut Doc) {
    let version = doc.context().clone();
    doc.store_mut().raise_horizon(&version);
}

fn json(doc: &Doc) -> Value {
    serde_json::from_str(&doc.to_json().text).unwrap()
}
