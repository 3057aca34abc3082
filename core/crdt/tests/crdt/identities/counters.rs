//! Counters: a row is replaced by every increment, so a clash is gone from what is live before it is seen.

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{GCounter, PnCounter, ReconcileError, ReplicaId, Replicated};

use super::exchange::{fresh, is_reuse, settle, sync, tell};

const FIRST: ReplicaId = ReplicaId::first(NodeId(1));
const SERVER: ReplicaId = ReplicaId::first(NodeId(9));

/// A counter at ten, saved, and a server that has it.
fn saved() -> (Vec<u8>, GCounter) {
    let mut first = GCounter::new(FIRST);
    first.increment(Micros(1), 10).unwrap();
    let mut server = GCounter::new(SERVER);
    server.merge(&first).unwrap();
    (first.encode(), server)
}

/// A counter that goes on from the save under its own id.
fn twin(saved: &[u8], from: u64, amounts: &[u64]) -> GCounter {
    let mut counter = GCounter::load_as_saved(saved).unwrap();
    for (at, &by) in (from..).zip(amounts) {
        counter.increment(Micros(at), by).unwrap();
    }
    counter
}

#[test]
fn counters_that_load_one_state_under_ids_of_their_own_count_everything() {
    let (saved, mut server) = saved();
    let [mut left, mut right] = [5, 3].map(|by| {
        let mut counter = GCounter::load(&saved, fresh(by)).unwrap();
        counter.increment(Micros(2), by).unwrap();
        counter
    });
    sync(&mut left, &mut server).unwrap();
    sync(&mut right, &mut server).unwrap();
    sync(&mut left, &mut server).unwrap();
    assert_eq!([left.value(), right.value(), server.value()], [18; 3]);
}

#[test]
fn one_name_for_two_rows_is_noticed_and_both_are_counted() {
    let histories: [(&[u64], &[u64]); 6] = [
        (&[5], &[3]),
        (&[5], &[1, 1, 1]),
        (&[5], &[2, 4, 9]),
        (&[1, 1, 1], &[5]),
        (&[1], &[1]),
        (&[2, 3], &[3, 2]),
    ];
    for (theirs, ours) in histories {
        let (saved, mut server) = saved();
        let mut left = twin(&saved, 100, theirs);
        let mut right = twin(&saved, 200, ours);
        sync(&mut left, &mut server).unwrap();
        let before = server.clone();
        let errors = [tell(&mut right, &mut server), tell(&mut server, &mut right)];
        assert!(
            errors
                .iter()
                .any(|result| result.as_ref().is_err_and(is_reuse)),
            "{errors:?}"
        );
        assert_eq!(
            server, before,
            "the server lost nothing: {theirs:?} {ours:?}"
        );
        assert!(settle(&mut right, &mut server, Micros(300), fresh(1)));
        let sum = 10
            + theirs
                .iter()
                .chain(ours)
                .copied()
                .map(u128::from)
                .sum::<u128>();
        assert!(!settle(&mut left, &mut server, Micros(301), fresh(2)));
        assert_eq!(
            [left.value(), right.value(), server.value()],
            [sum; 3],
            "{theirs:?} {ours:?}"
        );
    }
}

#[test]
fn what_others_have_confirmed_is_not_counted_again() {
    let (saved, mut server) = saved();
    let mut left = twin(&saved, 100, &[5]);
    let mut right = twin(&saved, 200, &[3]);
    sync(&mut left, &mut server).unwrap();
    sync(&mut left, &mut server).unwrap();
    left.increment(Micros(110), 1).unwrap();

    // A second server heard of the other one first.
    let mut second = GCounter::new(ReplicaId::first(NodeId(8)));
    second
        .merge(&GCounter::load_as_saved(&saved).unwrap())
        .unwrap();
    sync(&mut right, &mut second).unwrap();
    assert!(sync(&mut left, &mut second).is_err_and(|error| is_reuse(&error)));
    let before = left.clone();
    let refused = left.reconcile(Micros(300), fresh(1), &second.full_state());
    let rows = ReconcileError::Rows {
        replica: FIRST,
        here: 16,
        there: 13,
    };
    assert_eq!(refused, Err(rows.clone()));
    assert!(
        rows.to_string().contains("counted 16 here and 13 there"),
        "{rows}"
    );
    assert_eq!(left, before);
}

#[test]
fn an_old_save_of_a_counter_counts_everything() {
    let (saved, mut server) = saved();
    let mut yesterday = twin(&saved, 100, &[4, 1]);
    sync(&mut yesterday, &mut server).unwrap();
    let mut today = twin(&saved, 200, &[3]);
    assert!(settle(&mut today, &mut server, Micros(300), fresh(1)));
    assert_eq!([today.value(), server.value()], [18; 2]);
    today.increment(Micros(301), 1).unwrap();
    assert!(!settle(&mut today, &mut server, Micros(302), fresh(2)));
    assert_eq!(server.value(), 19);
}

#[test]
fn a_counter_without_a_clash_keeps_its_id() {
    let (saved, server) = saved();
    let mut counter = twin(&saved, 100, &[5, 1]);
    counter
        .reconcile(Micros(300), fresh(1), &server.full_state())
        .unwrap();
    assert_eq!((counter.store().replica(), counter.value()), (FIRST, 16));
}

#[test]
fn decrements_are_kept_apart_too() {
    let mut first = PnCounter::new(FIRST);
    first.increment(Micros(1), 10).unwrap();
    let mut server = PnCounter::new(SERVER);
    server.merge(&first).unwrap();
    let [mut left, mut right] =
        [first.clone(), first].map(|twin| PnCounter::load_as_saved(&twin.encode()).unwrap());
    left.decrement(Micros(2), 4).unwrap();
    right.decrement(Micros(3), 1).unwrap();
    right.increment(Micros(4), 2).unwrap();
    assert!(!settle(&mut left, &mut server, Micros(5), fresh(1)));
    assert!(settle(&mut right, &mut server, Micros(6), fresh(2)));
    assert_eq!([right.value(), server.value()], [7; 2]);
}

#[test]
fn a_session_that_counted_costs_some_thirty_bytes() {
    let (mut saved, _) = saved();
    let before = saved.len();
    let (sessions, mut random) = (500, Random::new(3));
    for session in 0..sessions {
        let id = ReplicaId::fresh(NodeId(1), random.next_u64().to_le_bytes());
        let mut counter = GCounter::load(&saved, id).unwrap();
        counter
            .increment(Micros::from_secs(1_700_000_000 + session * 1_000), 1)
            .unwrap();
        saved = counter.encode();
    }
    let each = (saved.len() - before) as u64 / sessions;
    assert!((26..=32).contains(&each), "{each}");
}
