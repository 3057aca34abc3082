//! The standalone types limit their tombstones by default, and still detect a reused replica ID.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{
    AnswerError, EwFlag, GCounter, LwwRegister, MvRegister, OrMap, OrSet, PnCounter, ReplicaId,
    Replicated,
};

/// The limit of a counter, a register or a flag that one replica has written to.
const SINGLE_VALUE: usize = 260;

pub(super) fn random_id(node: u64) -> ReplicaId {
    ReplicaId::fresh(NodeId(node), node.to_le_bytes())
}

/// Sends `to` what it lacks, and returns whether that took a full state, and the size of the response.
pub(super) fn send<T: Replicated>(from: &mut T, to: &mut T) -> Result<(bool, usize), AnswerError> {
    let answer = from.answer(&to.greeting()).unwrap();
    let encoded = from.answer_bytes(&to.greeting()).unwrap();
    assert_eq!(encoded.bytes, answer.encode());
    to.accept(&answer)?;
    Ok((encoded.is_full, encoded.bytes.len()))
}

/// Checks that edits fill `limit` and never exceed it, and that a replica that was offline catches up.
fn check_limit<T: Replicated, R>(
    limit: usize,
    create: fn(ReplicaId) -> T,
    edit: fn(&mut T, Micros) -> R,
) {
    let (mut value, mut offline) = (create(random_id(1)), create(random_id(2)));
    edit(&mut value, Micros::ZERO);
    offline.merge(&value).unwrap();
    let counts = (1..2 * limit as u64).map(|now| {
        edit(&mut value, Micros(now));
        value.store().journal_len()
    });
    assert_eq!(counts.max(), Some(limit));
    send(&mut value, &mut offline).unwrap();
    assert_eq!(offline.store().encode_state(), value.store().encode_state());
}

fn count(counter: &mut GCounter, times: std::ops::Range<u64>) {
    for now in times {
        counter.increment(Micros(now), 1).unwrap();
    }
}

#[test]
fn every_type_limits_its_tombstones() {
    check_limit(10_000, OrSet::<u64>::new, |set, now| set.add(now, &1));
    check_limit(10_000, OrMap::<u64>::new, |map, now| {
        map.edit(now).set::<u64>(&1).add(&1)
    });
    check_limit(SINGLE_VALUE, GCounter::new, |it, now| it.increment(now, 1));
    check_limit(SINGLE_VALUE, PnCounter::new, |it, now| it.decrement(now, 1));
    check_limit(SINGLE_VALUE, EwFlag::new, EwFlag::enable);
    check_limit(SINGLE_VALUE, LwwRegister::<u64>::new, |register, now| {
        register.set(now, &now.0)
    });
    check_limit(SINGLE_VALUE, MvRegister::<u64>::new, |register, now| {
        register.set(now, &now.0)
    });
}

#[test]
fn merges_prune_the_oldest_of_all_authors_and_report_it() {
    let [mut early, mut late, mut hub] = [2, 1, 3].map(|node| GCounter::new(random_id(node)));
    count(&mut early, 0..201);
    count(&mut late, 1_000..1_201);
    assert_eq!(hub.merge(&late).unwrap().tombstones_pruned, 0);
    // With two authors, the limit is 264, and seven eighths of that are 231.
    assert_eq!(hub.merge(&early).unwrap().tombstones_pruned, 400 - 231);
    assert_eq!(hub.store().horizon().get(random_id(1)), 0);
    assert_eq!(hub.value(), 402);
}

#[test]
fn a_loaded_value_has_the_default_limit() {
    let mut counter = GCounter::new(random_id(1));
    counter.set_auto_prune(None);
    count(&mut counter, 0..1_001);
    assert_eq!(counter.store().journal_len(), 1_000);
    let mut loaded = GCounter::load(&counter.encode(), random_id(2)).unwrap();
    count(&mut loaded, 2_000..2_001);
    assert_eq!((loaded.store().journal_len(), loaded.value()), (231, 1_002));
}

#[test]
fn a_reused_id_is_detected_after_any_number_of_edits_also_through_a_relay() {
    let [mut first, mut second] = [1; 2].map(|node| GCounter::new(ReplicaId::first(NodeId(node))));
    let [mut server, mut relay] = [2, 3].map(|node| GCounter::new(random_id(node)));
    count(&mut first, 0..300);
    send(&mut first, &mut server).unwrap();
    count(&mut second, 1_000..13_000);
    send(&mut second, &mut relay).unwrap();
    // The relay prunes its own tombstones, so the server gets a full state from it.
    count(&mut relay, 20_000..21_000);
    for sender in [&mut second, &mut relay] {
        let result = send(sender, &mut server);
        assert_matches!(result, Err(AnswerError::Clash { .. }));
    }
    assert_eq!(server.value(), 300);
}

#[test]
fn the_limit_survives_reconciling() {
    let id = ReplicaId::first(NodeId(1));
    let (mut counter, mut twin) = (GCounter::new(id), GCounter::new(id));
    count(&mut counter, 0..1);
    count(&mut twin, 1..2);
    counter
        .reconcile(Micros(2), random_id(1), &twin.full_state())
        .unwrap();
    count(&mut counter, 3..1_000);
    assert!(counter.store().journal_len() <= 264);

    let mut set = OrSet::<u64>::new(id);
    set.set_auto_prune(Some(8));
    let theirs = OrSet::<u64>::new(random_id(2)).full_state();
    set.reconcile(Micros(0), random_id(1), &theirs).unwrap();
    for now in 0..100 {
        set.add(Micros(now), &1).unwrap();
    }
    assert!(set.tombstone_count() <= 8);
}
