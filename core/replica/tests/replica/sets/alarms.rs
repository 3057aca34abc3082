//! What a replica says when no message will mend it.

use std::sync::Arc;

use quorate_base::codec::{DecodeError, Kind, unframe};
use quorate_base::{Micros, NodeId};
use quorate_crdt::{
    ApplyError, Entry, EntryRefused, Epoch, Expiry, FullState, ReplicaId, Store, Table,
    VersionVector,
};
use quorate_replica::{Alarm, Effects, Input, Replica, ReplicaConfig, ReplicaError, SyncMessage};

use super::values::{add, config};

fn id(node: u64) -> ReplicaId {
    ReplicaId::first(NodeId(node))
}

fn member(node: u64, table: &Table) -> Replica {
    let store = Store::member(id(node), Arc::new(table.clone()));
    Replica::simulated(config(), store, Micros::ZERO, None)
}

fn receive(
    replica: &mut Replica,
    from: u64,
    message: SyncMessage,
) -> Result<Effects, ReplicaError> {
    let from = id(from);
    let effects = replica.step(Micros::ZERO, Input::Receive { from, message })?;
    Ok(effects.clone())
}

fn durably(replica: &mut Replica, input: Input) -> Effects {
    let mut effects = replica.step(Micros::ZERO, input).unwrap().clone();
    if let Some(persist) = &effects.persist {
        let io = persist.io;
        let released = replica.step(Micros::ZERO, Input::Persisted { io }).unwrap();
        effects.send.extend(released.send.clone());
    }
    effects
}

/// One saved state was opened twice. The process that has made fewer events learns that its id is used up.
#[test]
fn a_message_of_a_second_process_under_the_same_id_is_named() {
    let table = Table::initial([1, 2].map(id));
    let mut one = member(1, &table);
    durably(&mut one, add("e"));
    let mut two = one.clone();
    let durable = |replica: &Replica| SyncMessage::Ack {
        epoch: Epoch(0),
        durable: replica.durable().clone(),
    };
    // Both have made as much: it may also be an echo, and stays without consequences.
    let error = receive(&mut one, 1, durable(&two)).unwrap_err();
    assert_eq!(error, ReplicaError::Stranger { from: id(1) });
    let (replica, claimed, made) = (id(1), 1, 1);
    let alarm = Alarm::OwnId {
        replica,
        claimed,
        made,
    };
    assert_eq!(one.alarm(), Some(&alarm));
    assert!(
        alarm.to_string().contains("this replica's own ID, n1"),
        "{alarm}"
    );
    durably(&mut one, add("f"));
    assert_eq!(one.alarm(), None, "said once");

    durably(&mut two, add("g"));
    durably(&mut two, add("h"));
    let ahead = receive(&mut one, 1, durable(&two)).unwrap_err();
    let (claimed, made) = (3, 2);
    let events = ApplyError::OwnEventsAhead {
        replica,
        claimed,
        made,
    };
    assert_eq!(ahead, ReplicaError::Apply(events));
    assert_eq!(
        one.alarm(),
        Some(&Alarm::OwnId {
            replica,
            claimed,
            made
        })
    );
    assert!(one.store().is_superseded());
    assert!(
        one.step(Micros::ZERO, add("i")).is_err(),
        "it would spend a dot twice"
    );
    // It is written down with the next step that is not refused.
    let noted = durably(&mut one, Input::Tick).persist.unwrap();
    assert_eq!(noted.changes, [quorate_replica::Change::Superseded]);
}

/// B was closed and given up; C holds events of it, or is B itself.
fn given_up(expiry: Expiry) -> (Replica, Table) {
    let table = Table::initial([1, 2, 3].map(id));
    let mut a = member(1, &table);
    let log = [
        Entry::Fence { replica: id(2) },
        Entry::Fence { replica: id(3) },
        Entry::Close {
            replica: id(2),
            at: 0,
            epoch: Epoch(2),
        },
        Entry::Expire {
            replica: id(2),
            expiry,
        },
    ];
    for (index, entry) in (1..).map(Epoch).zip(log) {
        durably(&mut a, Input::Enter { index, entry });
    }
    (a, table)
}

fn request(replica: &mut Replica) -> SyncMessage {
    let now = replica.next_deadline();
    let sent = replica.step(now, Input::Tick).unwrap().send.clone();
    let sent = sent.into_iter().find(|envelope| envelope.to == id(1));
    sent.unwrap().message
}

/// What a refused replica is sent, and what it is told.
fn refused(expiry: Expiry, asker: u64) -> (Replica, SyncMessage) {
    let (mut a, table) = given_up(expiry);
    let mut store = Store::member(id(asker), Arc::new(table));
    if asker == 3 {
        let mut b = Store::member(id(2), Arc::clone(store.table()));
        let path = quorate_crdt::Path::of(["e"]);
        let put = quorate_crdt::Write::Put(Box::from([]));
        b.record(Micros(1), &path, put).unwrap();
        store.merge(&b).unwrap();
    }
    let fence = Entry::Fence { replica: id(asker) };
    store.enter(Epoch(1), &fence).unwrap();
    let asks_all = ReplicaConfig {
        fanout: 9,
        ..config()
    };
    let mut asker = Replica::simulated(asks_all, store, Micros::ZERO, None);
    let from = asker.id().node.0;
    let mut answer = None;
    for _ in 0..40 {
        let message = request(&mut asker);
        let effects = receive(&mut a, from, message).unwrap();
        assert!(effects.propose.is_empty(), "the log would grow in vain");
        answer = effects.send.into_iter().next();
        if answer.is_some() {
            break;
        }
    }
    (asker, answer.unwrap().message)
}

#[test]
fn a_replica_that_cannot_return_is_told_and_does_not_fill_the_log() {
    let held = EntryRefused::HoldsDiscarded {
        replica: id(3),
        discarded: id(2),
        seen: 1,
    };
    let expired = EntryRefused::Expired { replica: id(2) };
    for (expiry, node, reason) in [
        (Expiry::Discarded, 3, held),
        (Expiry::Discarded, 2, expired),
        (Expiry::Drained, 2, expired),
    ] {
        let (mut asker, answer) = refused(expiry, node);
        let before = asker.store().clone();
        let answer = SyncMessage::decode(&answer.encode()).unwrap();
        receive(&mut asker, 1, answer).unwrap();
        let by = id(1);
        assert_eq!(asker.alarm(), Some(&Alarm::Refused { by, reason }));
        assert_eq!(
            *asker.store(),
            before,
            "what it holds can still be exported"
        );
        // It asks again now and then, and not in every round.
        let rounds = (0..32).filter(|_| {
            let now = asker.next_deadline();
            let sent = &asker.step(now, Input::Tick).unwrap().send;
            sent.iter()
                .any(|it| matches!(it.message, SyncMessage::Readmit { .. }))
        });
        assert_eq!(rounds.count(), 2);
    }
}

/// A newcomer asks a replica that has no list of members.
#[test]
fn a_newcomer_is_told_that_there_is_no_list_to_be_on() {
    let mut alone = Replica::simulated(config(), Store::new(id(1)), Micros::ZERO, None);
    let contacts = ReplicaConfig {
        contacts: vec![id(1)],
        ..config()
    };
    let mut newcomer = Replica::simulated(contacts, Store::newcomer(id(2)), Micros::ZERO, None);
    let message = request(&mut newcomer);
    let effects = receive(&mut alone, 2, message).unwrap();
    assert!(effects.propose.is_empty());
    receive(&mut newcomer, 1, effects.send[0].message.clone()).unwrap();
    let (by, reason) = (id(1), EntryRefused::Unmanaged);
    assert_eq!(newcomer.alarm(), Some(&Alarm::Refused { by, reason }));
}

/// The only contact is gone.
#[test]
fn a_replica_without_an_answer_says_so_ever_less_often() {
    let contacts = ReplicaConfig {
        contacts: vec![id(1)],
        ..config()
    };
    let mut newcomer = Replica::simulated(contacts, Store::newcomer(id(2)), Micros::ZERO, None);
    let mut said = Vec::new();
    for round in 1..=600 {
        let now = newcomer.next_deadline();
        newcomer.step(now, Input::Tick).unwrap();
        if let Some(alarm) = newcomer.alarm() {
            assert_eq!(*alarm, Alarm::Unanswered { rounds: round });
            said.push(round);
        }
    }
    assert_eq!(said, [64, 128, 256, 512]);
}

/// A replica of the first version reads the refusal as an admission, sees that the table has no place for
/// it, and asks again: the rules of that version, written out once more.
#[test]
fn the_first_version_takes_a_refusal_for_an_answer_that_came_too_late() {
    let (asker, answer) = refused(Expiry::Discarded, 3);
    let (from, table, full) = read_admission(&answer.encode()).unwrap();
    assert_eq!((from, full.sender), (id(1), id(1)), "else it is a forgery");
    assert!(full.live.is_empty() && full.tombstones.is_empty());
    let since = asker.store().retired().unwrap();
    let is_admitted = table.epoch() > since && table.is_active(asker.id());
    assert!(!is_admitted, "and nothing else is looked at");
}

/// A message between replicas as the first version reads it: six kinds, of which the last is an admission.
fn read_admission(bytes: &[u8]) -> Result<(ReplicaId, Table, FullState), DecodeError> {
    let mut reader = unframe(Kind::Sync, bytes)?;
    assert_eq!(reader.byte()?, 5, "any kind above is an error to it");
    let table = Table::decode(reader.bytes()?)?;
    let full = FullState::decode(reader.bytes()?).unwrap();
    reader.finish()?;
    assert_eq!(full.context, VersionVector::new());
    Ok((full.sender, table, full))
}
