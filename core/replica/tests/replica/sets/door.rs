//! The door beyond plain synchronisation: what waits, what is refused, what is explained, and how a
//! replica leaves a cluster and comes back.

use std::assert_matches;
use std::collections::BTreeMap;

use quorate_base::Micros;
use quorate_crdt::{Entry, Epoch, Explanation, Member, ReplicaId, Store, VersionVector, Write};
use quorate_replica::{Digest, Input, ReplicaConfig, ReplicaError, SyncMessage};

use super::values::{element, elements};
use crate::hosts::{Group, add, config, id, remove};

/// More than it takes to tell everything, and to close a replica.
const ENOUGH: usize = 60;

fn three() -> Group {
    Group::new("ABC", &config(""))
}

#[test]
fn a_replica_leaves_is_closed_and_comes_back_with_what_it_did_meanwhile() {
    let mut group = three();
    for (at, name) in [
        ('A', "kept"),
        ('A', "removed here"),
        ('A', "removed there"),
        ('C', "mine"),
    ] {
        group.give(id(at), add(name)).unwrap();
    }
    group.rounds(ENOUGH);
    assert_eq!(group.elements('C').len(), 4);

    // The third goes silent, is fenced, and the others agree on what it had told them.
    group.host('C').is_reachable = false;
    group.give(id('C'), add("unseen")).unwrap();
    group.commit(Entry::Fence { replica: id('C') });
    group.rounds(ENOUGH);
    assert_eq!(group.table.member(id('C')), Some(Member::Closed { at: 1 }));
    let context = group.host('A').replica.store().context();
    assert_eq!(context.get(id('C')), 0, "elided");
    group.give(id('A'), remove("removed here")).unwrap();
    group.give(id('C'), remove("removed there")).unwrap();
    group.rounds(ENOUGH);

    // It returns: its unseen add and its unseen removal count, its zombie dies.
    group.heal();
    for at in ['A', 'B', 'C'] {
        assert_eq!(group.elements(at), ["kept", "mine", "unseen"], "at {at}");
    }
    assert_eq!(group.table.member(id('C')), Some(Member::Active));
}

/// Three things are wanted of it: one replica to be closed, and two to be taken in, by two members.
#[test]
fn a_log_that_stands_still_is_not_filled() {
    let mut group = three();
    group.give(id('C'), add("e")).unwrap();
    group.rounds(ENOUGH);
    group.commit(Entry::Fence { replica: id('C') });
    group.join('D', config("AB"));
    group.is_log_still = true;
    group.rounds(ENOUGH);
    let unheard = group.in_vain;
    assert!((5..=5 * 7).contains(&unheard), "{unheard} proposals");
    // It goes on, and what it has missed is said again.
    group.is_log_still = false;
    group.heal();
    assert_eq!(group.table.member(id('C')), Some(Member::Active));
    assert_eq!(group.table.member(id('D')), Some(Member::Active));
    assert_eq!(group.elements('D'), ["e"]);
}

/// The member that answers may be behind the log that the waiting one has read.
#[test]
fn entries_noted_while_waiting_are_entered_after_a_late_admission() {
    let mut group = three();
    let everything = Epoch(u64::MAX);
    group.give(id('A'), add("e")).unwrap();
    group.rounds(ENOUGH);
    group.commit(Entry::Fence { replica: id('C') });
    for at in ['A', 'B', 'C'] {
        group.read_log(id(at), everything);
    }
    let (replica, from) = (id('C'), id('C'));
    let seen = group.host('C').replica.store().context().clone();
    group.commit(Entry::Readmit {
        replica,
        seen: seen.clone(),
    });
    group.read_log(id('A'), everything);
    let since = Epoch(1);
    let message = SyncMessage::Readmit { since, seen };
    group.network.clear();
    let request = Input::Receive { from, message };
    group.give(id('A'), request).unwrap();
    let (from, answer) = group.network.pop().unwrap();
    // Another entry is committed, and the waiting one reads it before the answer comes.
    group.commit(Entry::Fence { replica: id('B') });
    group.read_log(id('C'), everything);
    assert_matches!(answer.message, SyncMessage::Admission { .. });
    group.receive(from, answer);
    assert_eq!(*group.hosts[&id('C')].replica.table(), group.table);
}

#[test]
fn a_newcomer_asks_its_contacts_and_is_taken_in() {
    let mut group = three();
    group.give(id('A'), add("e")).unwrap();
    group.join('D', config("B"));
    group.rounds(ENOUGH);
    assert_eq!(group.elements('D'), ["e"]);
    group.give(id('D'), add("f")).unwrap();
    group.rounds(ENOUGH);
    assert_eq!(group.elements('A'), ["e", "f"]);
}

#[test]
fn a_delta_that_comes_early_waits_for_the_one_before() {
    let mut group = three();
    for name in ["e", "f"] {
        group.give(id('A'), add(name)).unwrap();
    }
    let mut deltas = std::mem::take(&mut group.network);
    deltas.retain(|(_, envelope)| {
        matches!(envelope.message, SyncMessage::Delta(_)) && envelope.to == id('B')
    });
    let [(from, first), (_, second)] = deltas.try_into().unwrap();
    group.receive(from, second);
    assert!(group.elements('B').is_empty());
    group.receive(from, first);
    assert_eq!(group.elements('B'), ["e", "f"]);
}

#[test]
fn a_buffer_that_is_full_drops_the_oldest_and_loses_nothing() {
    let config = ReplicaConfig {
        pending_events: 0,
        ..config("")
    };
    let mut group = Group::new("ABC", &config);
    for name in ["e", "f", "g"] {
        group.give(id('A'), add(name)).unwrap();
    }
    group.network.reverse();
    group.rounds(ENOUGH);
    assert_eq!(group.elements('B'), ["e", "f", "g"]);
}

#[test]
fn batches_bring_everything_in_pieces() {
    let config = ReplicaConfig {
        batch_events: 3,
        ..config("")
    };
    let mut group = Group::new("ABC", &config);
    for number in 0..40 {
        let name = format!("{:02}", number / 2);
        group.give(id('A'), add(&name)).unwrap();
    }
    group.network.clear();
    // A restart forgets that the lost pushes were in flight.
    group.restart(id('A'));
    let (from, epoch) = (id('B'), Epoch(0));
    let durable = VersionVector::new();
    let message = SyncMessage::Ack { epoch, durable };
    let question = Input::Receive { from, message };
    group.give(id('A'), question).unwrap();
    let (_, envelope) = group.network.pop().unwrap();
    let SyncMessage::Delta(batch) = envelope.message else {
        panic!("expected a delta");
    };
    let upto = batch.upto.get(id('A'));
    assert!(upto < 40, "one piece of it: {upto}");
    group.rounds(ENOUGH);
    assert_eq!(group.elements('B').len(), 20);
    assert_eq!(group.elements('B'), group.elements('C'));
}

#[test]
fn a_write_beyond_the_budget_is_refused_and_a_removal_makes_room() {
    let config = ReplicaConfig {
        metadata_budget: Some(4_096),
        ..config("")
    };
    let mut group = Group::new("ABC", &config);
    let mut written = Vec::new();
    let refused = loop {
        let name = format!("{:03}", written.len());
        match group.give(id('A'), add(&name)) {
            Ok(_) => written.push(name),
            Err(error) => break error,
        }
        assert!(written.len() < 1_000, "no limit in sight");
    };
    let ReplicaError::OverBudget { metadata, budget } = refused else {
        panic!("{refused}");
    };
    assert!(metadata <= budget && budget == 4_096);
    assert_eq!(group.elements('A').len(), written.len());
    for name in &written[..8] {
        group.give(id('A'), remove(name)).unwrap();
    }
    group.give(id('A'), add("again")).unwrap();
    let size = group.host('A').replica.store().size();
    assert!(size.metadata() <= budget, "{size:?}");
}

#[test]
fn equal_vectors_with_different_sets_raise_an_alarm() {
    let mut group = three();
    group.give(id('A'), add("e")).unwrap();
    group.rounds(ENOUGH);
    let mut digest = Digest::of(group.host('B').replica.store());
    digest.live ^= 1;
    let (now, from) = (group.now, id('B'));
    let message = SyncMessage::Digest(digest);
    let replica = &mut group.host('A').replica;
    let effects = replica.step(now, Input::Receive { from, message });
    assert_eq!(effects.unwrap().diverged_from, Some(from));
}

#[test]
fn a_pruning_under_a_table_comes_with_its_certificate() {
    let mut group = three();
    group.give(id('A'), add("e")).unwrap();
    group.give(id('A'), remove("e")).unwrap();
    group.rounds(ENOUGH);
    let hosts = group.hosts.iter();
    let durable: BTreeMap<ReplicaId, VersionVector> = hosts
        .map(|(&replica, host)| (replica, host.replica.durable().clone()))
        .collect();
    let effects = group.give(id('A'), Input::Prune).unwrap();
    assert_eq!(effects.pruned.unwrap().tags_removed, 1);
    let certificate = effects.certificate.unwrap();
    assert!(certificate.uncovered.is_empty());
    let verdict = certificate.verify(&group.table, |owner| durable.get(&owner).cloned());
    assert_eq!(verdict, Ok(()));
    assert!(certificate.verify(&group.table, |_| None).is_err());
}

#[test]
fn presence_and_absence_are_explained() {
    let mut store = Store::new(id('A'));
    let (e, f) = (element("e"), element("f"));
    let put = || Write::Put(Box::from([]));
    assert_eq!(store.explain(&e), Explanation::NeverSeen);
    store.record(Micros(5), &e, put()).unwrap();
    let Explanation::Present { dots } = store.explain(&e) else {
        panic!("{:?}", store.explain(&e));
    };
    assert_eq!(
        (dots[0].dot.to_string(), dots[0].at),
        ("n1·1".into(), Micros(5))
    );
    store.record(Micros(9), &elements(), Write::Remove).unwrap();
    let Explanation::Removed { by } = store.explain(&e) else {
        panic!("{:?}", store.explain(&e));
    };
    assert_eq!(
        (by[0].dot.to_string(), by[0].at, by[0].removed.len()),
        ("n1·2".into(), Micros(9), 1)
    );
    store.raise_horizon(&store.context().clone());
    assert_eq!(store.explain(&e), Explanation::Forgotten);
    assert_eq!(store.explain(&f), Explanation::Forgotten);
}
