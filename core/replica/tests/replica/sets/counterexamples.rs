//! The history that breaks a replicated set if a replica sends an event before it is durable.
//!
//! `A1` is the first event of A. The histories of the other rules need no replica, and are with the tests of the sets.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Epoch, ReplicaId, Store, Table, VersionVector};
use quorate_replica::{Envelope, Input, Replica, SyncMessage};

use super::test;
use super::values::{add, config, element};

const NOW: Micros = Micros(1);
const A: ReplicaId = ReplicaId::first(NodeId(1));
const B: ReplicaId = ReplicaId::first(NodeId(2));

/// R2: with persist before expose, an event that a crash takes back was never seen by another replica.
#[test]
pub fn ce09_a_lost_event_was_never_exposed() {
    let table = Arc::new(Table::initial([A, B]));
    let start = |id| {
        let store = Store::member(id, Arc::clone(&table));
        Replica::simulated(config(), store, NOW, None)
    };
    let (mut a, mut b) = (start(A), start(B));
    let effects = a.step(NOW, add("e")).unwrap();
    assert!(
        effects.send.is_empty(),
        "nothing leaves before the disk has it"
    );
    assert!(effects.persist.is_some());
    // Whatever is asked of A meanwhile, A1 stays inside.
    let question = SyncMessage::Ack {
        epoch: Epoch(0),
        durable: VersionVector::new(),
    };
    let asked = a
        .step(
            NOW,
            Input::Receive {
                from: B,
                message: question,
            },
        )
        .unwrap();
    assert!(asked.send.is_empty());

    // The crash: A comes back under the same id with what was durable, which is nothing.
    let mut a = start(A);
    let io = a.step(NOW, add("f")).unwrap().persist.as_ref().unwrap().io;
    let released = a.step(NOW, Input::Persisted { io }).unwrap().send.clone();
    for Envelope { message, .. } in released {
        b.step(NOW, Input::Receive { from: A, message }).unwrap();
    }
    assert_eq!(b.store().context(), &VersionVector::from_iter([(A, 1)]));
    assert!(!b.store().is_live_under(&element("e")));
    assert_eq!(b.store().live_at(&element("f")).count(), 1);
}
