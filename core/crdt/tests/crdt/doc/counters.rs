//! Counters under concurrent clearing and undo.

use quorate::crdt::doc::DocError;
use quorate::crdt::sync::{HistoryOptions, Origin, SyncedDoc};
use quorate::crdt::{ReplicaId, Replicated};
use quorate::{Micros, NodeId};

use super::peers::{Steps, at, sync};
use super::{Shape, doc, exchange, place, reopen, test};

fn votes(doc: &SyncedDoc) -> i128 {
    doc.doc().count(&place("votes", Shape::Counter))
}

#[test]
fn only_a_concurrent_addition_survives_clearing() {
    let [mut adder, mut clearer] = [1, 2].map(SyncedDoc::new);
    adder.vote(1, 10);
    sync(&mut adder, &mut clearer);
    adder.vote(2, 1);
    clearer.clear_votes(2);
    sync(&mut adder, &mut clearer);
    assert_eq!(votes(&clearer), 1);
}

#[test]
fn undo_subtracts_only_the_own_addition() {
    let [mut left, mut right] = [1, 2].map(SyncedDoc::new);
    left.vote(1, 100);
    let history = left.keep_history(HistoryOptions::default());
    left.vote(2, 1);
    right.vote(2, 10);
    sync(&mut left, &mut right);
    left.undo(at(3), history, Origin::NONE).unwrap();
    assert_eq!(votes(&left), 110);
    left.redo(at(4), history, Origin::NONE).unwrap();
    assert_eq!(votes(&left), 111);
}

#[test]
fn undo_does_not_subtract_an_addition_that_was_cleared() {
    let [mut left, mut right] = [1, 2].map(SyncedDoc::new);
    let history = left.keep_history(HistoryOptions::default());
    left.vote(1, 5);
    sync(&mut left, &mut right);
    right.clear_votes(2);
    right.vote(3, 1);
    sync(&mut left, &mut right);
    left.undo(at(4), history, Origin::NONE).unwrap();
    assert_eq!(votes(&left), 1);
}

#[test]
fn a_clearing_that_two_replicas_undo_restores_the_value_once() {
    let [mut left, mut right] = [1, 2].map(SyncedDoc::new);
    left.vote(1, 3);
    right.vote(1, 4);
    sync(&mut left, &mut right);
    for doc in [&mut left, &mut right] {
        let history = doc.keep_history(HistoryOptions::default());
        doc.clear_votes(2);
        doc.undo(at(3), history, Origin::NONE).unwrap();
    }
    sync(&mut left, &mut right);
    assert_eq!(votes(&left), 7);
}

#[test]
fn a_sum_that_overflows_is_refused_and_changes_nothing() {
    let (mut doc, votes) = (doc(1), place("votes", Shape::Counter));
    doc.increment(at(1), &votes, i64::MAX).unwrap();
    assert_eq!(doc.increment(at(2), &votes, 1), Err(DocError::Overflow));
    assert_eq!(doc.count(&votes), i128::from(i64::MAX));
}

#[test]
fn a_reconciliation_counts_once_what_both_sides_started_from() {
    let (votes, mut first) = (place("votes", Shape::Counter), doc(1));
    first.increment(Micros(1), &votes, 5).expect("small");
    let [mut left, mut right] = [(2, 1), (3, 10)].map(|(time, by)| {
        let mut twin = reopen(&first);
        twin.increment(Micros(time), &votes, by).expect("small");
        twin
    });
    let new_id = ReplicaId::first(NodeId(2));
    right
        .reconcile(Micros(4), new_id, &left.full_state())
        .expect("an unused ID");
    exchange(&mut left, &mut right);
    assert_eq!([left.count(&votes), right.count(&votes)], [16, 16]);
}

#[test]
fn undo_subtracts_each_addition_of_a_step_that_another_undo_interrupted() {
    let (mut doc, counter) = (SyncedDoc::new(1), place("votes", Shape::Counter));
    let history = doc.keep_history(HistoryOptions::default());
    doc.vote(1, 100);
    doc.begin().increment(at(2), &counter, 20).unwrap();
    doc.undo(at(2), history, Origin::NONE).unwrap();
    doc.vote(3, 3);
    assert_eq!(votes(&doc), 23);
    doc.undo(at(4), history, Origin::NONE).unwrap();
    assert_eq!(votes(&doc), 0);
}
