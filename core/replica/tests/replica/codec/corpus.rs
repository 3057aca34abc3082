//! One of every message and operation, with its committed bytes.

use std::sync::Arc;

use quorate_base::codec::Kind;
use quorate_crdt::{Delta, Epoch, Store, VersionVector};
use quorate_replica::keyspace::{Operation, TagName, TagValue};
use quorate_replica::{Digest, SyncMessage};

use super::damage::Sample;
use super::stores::{A, store_after_a_close, stores};

/// The whole corpus.
pub fn samples() -> Vec<Sample> {
    let [a, b] = stores();
    let delta = b.delta_since(&VersionVector::from_iter([(A, 15)])).unwrap();
    messages(&a, &delta)
        .into_iter()
        .chain(operations())
        .collect()
}

/// What replicas tell each other, one of each kind.
fn messages(store: &Store, delta: &Delta) -> [Sample; 6] {
    let message = |name, committed, message: &SyncMessage| Sample {
        name,
        kind: Kind::Sync,
        bytes: message.encode(),
        committed,
        again: Box::new(|bytes| Some(SyncMessage::decode(bytes).ok()?.encode())),
    };
    let closed = store_after_a_close();
    [
        message(
            "message-ack",
            include_bytes!("fixtures/message-ack.bin"),
            &SyncMessage::Ack {
                epoch: Epoch(3),
                durable: store.context().clone(),
            },
        ),
        message(
            "message-digest",
            include_bytes!("fixtures/message-digest.bin"),
            &SyncMessage::Digest(Digest::of(store)),
        ),
        message(
            "message-delta",
            include_bytes!("fixtures/message-delta.bin"),
            &SyncMessage::Delta(delta.clone()),
        ),
        message(
            "message-full",
            include_bytes!("fixtures/message-full.bin"),
            &SyncMessage::Full(closed.full_state()),
        ),
        message(
            "message-readmit",
            include_bytes!("fixtures/message-readmit.bin"),
            &SyncMessage::Readmit {
                since: Epoch(300),
                seen: store.context().clone(),
            },
        ),
        message(
            "message-admission",
            include_bytes!("fixtures/message-admission.bin"),
            &SyncMessage::Admission {
                table: Arc::clone(closed.table()),
                full: closed.full_state(),
            },
        ),
    ]
}

/// Operations of every shape.
fn operations() -> [Sample; 3] {
    let operation = |name, committed, operation: &Operation| Sample {
        name,
        kind: Kind::Operation,
        bytes: operation.encode(),
        committed,
        again: Box::new(|bytes| Some(Operation::decode(bytes).ok()?.encode())),
    };
    [
        operation(
            "operation-increment",
            include_bytes!("fixtures/operation-increment.bin"),
            &Operation::Increment { by: -300 },
        ),
        operation(
            "operation-field",
            include_bytes!("fixtures/operation-field.bin"),
            &Operation::within(
                [&b"home"[..], b"", b"city\0"],
                quorate_crdt::Kind::Register,
                Operation::Write {
                    value: b"London".to_vec(),
                },
            ),
        ),
        operation(
            "operation-tag",
            include_bytes!("fixtures/operation-tag.bin"),
            &Operation::Tag {
                name: TagName::new("review:state").unwrap(),
                value: TagValue::list(["open", "a\0"]),
                source: "rule".into(),
            },
        ),
    ]
}
