//! The door: order of persists and messages, strangers, and gaps.

use std::assert_matches;
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Delta, Epoch, ReplicaId, Store, Table, VersionVector, Write};
use quorate_replica::{Change, Input, Replica, ReplicaError, SyncMessage};

use super::values::{add, config, element, remove};

fn id(node: u64) -> ReplicaId {
    ReplicaId::first(NodeId(node))
}

fn member(replica: ReplicaId) -> Store {
    Store::member(replica, Arc::new(Table::initial((1..=3).map(id))))
}

fn replica(node: u64) -> Replica {
    Replica::restart(config(), member(id(node)), Micros::ZERO, [0; 8])
}

fn forged(sender: ReplicaId) -> Delta {
    let none = VersionVector::new();
    let (since, upto) = (none.clone(), none);
    Delta {
        sender,
        epoch: Epoch(0),
        since,
        upto,
        live: vec![],
        tombstones: vec![],
    }
}

#[test]
fn strangers_forgers_and_other_epochs_are_refused() {
    let mut replica = replica(1);
    let mut refused = |from, message| {
        let before = replica.store().clone();
        let error = replica
            .step(Micros::ZERO, Input::Receive { from, message })
            .unwrap_err();
        assert_eq!(
            replica.store(),
            &before,
            "a refused message changed something"
        );
        error
    };
    let stranger = SyncMessage::Ack {
        epoch: Epoch(0),
        durable: VersionVector::new(),
    };
    assert_eq!(
        refused(id(9), stranger),
        ReplicaError::Stranger { from: id(9) }
    );
    let own = SyncMessage::Delta(forged(id(1)));
    assert_eq!(refused(id(1), own), ReplicaError::Stranger { from: id(1) });
    let foreign = SyncMessage::Delta(forged(id(3)));
    assert_matches!(refused(id(2), foreign), ReplicaError::ForeignSender { .. });
}

/// The membership log will bring the one who is behind forward: there is nothing to refuse.
#[test]
fn messages_of_another_epoch_are_not_heard() {
    let mut replica = replica(1);
    let before = replica.store().clone();
    let message = SyncMessage::Delta(Delta {
        epoch: Epoch(4),
        ..forged(id(2))
    });
    let from = id(2);
    let effects = replica
        .step(Micros::ZERO, Input::Receive { from, message })
        .unwrap();
    assert_eq!(effects.behind, Some(Epoch(4)));
    assert!(effects.persist.is_none() && effects.send.is_empty());
    assert_eq!(replica.store(), &before);
}

#[test]
fn a_persist_nobody_asked_for_is_refused() {
    let error = replica(1)
        .step(Micros::ZERO, Input::Persisted { io: 1 })
        .unwrap_err();
    assert_eq!(error, ReplicaError::UnknownPersist { io: 1, last: 0 });
}

#[test]
fn a_gap_is_answered_with_what_is_here() {
    let (mut a, mut b) = (replica(1), replica(2));
    let mut deltas = Vec::new();
    for element in ["e", "f"] {
        let io = a
            .step(Micros::ZERO, add(element))
            .unwrap()
            .persist
            .as_ref()
            .unwrap()
            .io;
        let sent = a
            .step(Micros::ZERO, Input::Persisted { io })
            .unwrap()
            .send
            .clone();
        deltas.push(
            sent.into_iter()
                .find(|envelope| envelope.to == id(2))
                .unwrap()
                .message,
        );
    }
    let second = deltas.pop().unwrap();
    let effects = b
        .step(
            Micros::ZERO,
            Input::Receive {
                from: id(1),
                message: second,
            },
        )
        .unwrap();
    assert!(effects.persist.is_none());
    assert_eq!(
        effects.send[0].message,
        SyncMessage::Ack {
            epoch: Epoch(0),
            durable: VersionVector::new()
        }
    );
}

#[test]
fn too_many_tombstones_are_pruned_after_a_merge() {
    let mut short = config();
    short.prune.max_tombstones = 2;
    let mut b = Replica::restart(short, member(id(2)), Micros::ZERO, [0; 8]);
    let mut source = member(id(1));
    for name in ["a", "b", "c", "d"] {
        source
            .record(Micros(1), &element(name), Write::Put(Box::from([])))
            .unwrap();
        source
            .record(Micros(1), &element(name), Write::Remove)
            .unwrap();
    }
    let message = SyncMessage::Delta(source.delta_since(b.store().context()).unwrap());
    let effects = b
        .step(
            Micros(2),
            Input::Receive {
                from: id(1),
                message,
            },
        )
        .unwrap();
    assert_eq!(effects.pruned.as_ref().unwrap().tags_removed, 2);
    let persist = effects.persist.as_ref().unwrap();
    assert_matches!(persist.changes[..], [Change::Delta(_), Change::Horizon(_)]);
    assert_eq!(b.store().journal_len(), 2);
}

/// What a crash can take back acknowledges nothing: neither what was made here nor what was merged.
#[test]
fn an_acknowledgement_speaks_of_the_disk() {
    let question = |from| Input::Receive {
        from,
        message: SyncMessage::Ack {
            epoch: Epoch(0),
            durable: [(id(3), 9)].into_iter().collect(),
        },
    };
    let none = SyncMessage::Ack {
        epoch: Epoch(0),
        durable: VersionVector::new(),
    };
    let (mut a, mut b) = (replica(1), replica(2));
    let io = a
        .step(Micros::ZERO, add("e"))
        .unwrap()
        .persist
        .as_ref()
        .unwrap()
        .io;
    let asked = a.step(Micros::ZERO, question(id(2))).unwrap();
    assert_eq!(asked.send[0].message, none, "A1 is not durable yet");
    let sent = a
        .step(Micros::ZERO, Input::Persisted { io })
        .unwrap()
        .send
        .clone();
    let delta = sent
        .into_iter()
        .find(|envelope| envelope.to == id(2))
        .unwrap()
        .message;

    let effects = b
        .step(
            Micros::ZERO,
            Input::Receive {
                from: id(1),
                message: delta,
            },
        )
        .unwrap();
    assert!(
        effects.send.is_empty(),
        "nothing is acknowledged before the merge is durable"
    );
    let io = effects.persist.as_ref().unwrap().io;
    assert_eq!(
        b.step(Micros::ZERO, question(id(3))).unwrap().send[0].message,
        none
    );
    let seen = a.durable().clone();
    assert_eq!(seen.excess_over(&VersionVector::new()), 1);
    let released = b.step(Micros::ZERO, Input::Persisted { io }).unwrap();
    let ack = SyncMessage::Ack {
        epoch: Epoch(0),
        durable: seen,
    };
    assert!(
        released
            .send
            .iter()
            .any(|envelope| envelope.to == id(1) && envelope.message == ack)
    );
}

/// Removing what is not there is no event, and spends no dot.
#[test]
fn a_removal_of_nothing_is_nothing() {
    let mut a = replica(1);
    let effects = a.step(Micros::ZERO, remove("e")).unwrap();
    assert!(effects.event.is_none() && effects.persist.is_none());
    assert!(a.store().context().is_empty());
}
