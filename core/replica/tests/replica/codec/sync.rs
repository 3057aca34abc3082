//! Messages between replicas.

use std::assert_matches;
use std::sync::Arc;

use quorate_base::codec::DecodeError;
use quorate_base::{Micros, NodeId};
use quorate_crdt::{EncodingError, Epoch, OrSet, ReplicaId, Replicated, Table, VersionVector};
use quorate_replica::{Digest, SyncMessage};

fn messages() -> Vec<SyncMessage> {
    let id = |node| ReplicaId::first(NodeId(node));
    let mut set = OrSet::<String>::new(id(1));
    for element in ["milk", "bread"] {
        set.add(Micros(5), element).unwrap();
    }
    set.remove(Micros(6), "bread").unwrap();
    let durable = set.context().clone();
    vec![
        SyncMessage::Ack {
            epoch: Epoch(3),
            durable: durable.clone(),
        },
        SyncMessage::Digest(Digest::of(set.store())),
        SyncMessage::Delta(set.delta_since(&VersionVector::new()).unwrap()),
        SyncMessage::Full(set.full_state()),
        SyncMessage::Readmit {
            since: Epoch(7),
            seen: durable,
        },
        SyncMessage::Admission {
            table: Arc::new(Table::initial([id(1), id(2)])),
            full: set.full_state(),
        },
    ]
}

#[test]
fn messages_survive_a_round_trip() {
    for message in messages() {
        assert_eq!(SyncMessage::decode(&message.encode()), Ok(message));
    }
}

#[test]
fn damaged_messages_are_refused() {
    for message in messages() {
        let good = message.encode();
        for len in 0..good.len() {
            assert!(SyncMessage::decode(&good[..len]).is_err(), "cut to {len}");
        }
        for bit in 0..good.len() * 8 {
            let mut bad = good.clone();
            bad[bit / 8] ^= 1 << (bit % 8);
            assert!(SyncMessage::decode(&bad).is_err(), "bit {bit}");
        }
    }
}

#[test]
fn a_sync_request_or_its_response_is_not_taken_for_a_message() {
    let [mut set, newcomer] =
        [1, 2].map(|node| OrSet::<String>::new(ReplicaId::first(NodeId(node))));
    set.add(Micros(5), "milk").unwrap();
    let greeting = newcomer.greeting();
    for bytes in [greeting.encode(), set.answer(&greeting).unwrap().encode()] {
        let read = SyncMessage::decode(&bytes);
        assert_matches!(
            read,
            Err(EncodingError::Decode(DecodeError::BadValue { .. }))
        );
    }
}
