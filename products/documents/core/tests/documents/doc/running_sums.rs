//! The running sums that releases up to 0.7.0 have stored, and that a peer of 0.7.0 goes on adding to.

use quorate::crdt::sync::{HistoryOptions, Origin, SyncedDoc};
use quorate::crdt::{Delta, Dot, LiveEvent, Tombstone};

use super::counter_deletions::{NOW, add, clear, delete, send, undo, users, votes};
use super::peers::{Steps, at};
use super::{test, *};

/// The updates in which a peer of 0.7.0 creates the counter and makes these additions, one for each.
fn old_updates(amounts: &[i64]) -> Vec<Delta> {
    let mut author = doc(7);
    author.increment(NOW, &votes(), 1).unwrap();
    let mut first = author.delta_since(doc(0).context()).unwrap();
    let event = first.live.iter_mut().find(|it| it.at != NOW).unwrap();
    let label = |kind: u64, version: u64| Micros(kind << 56 | 12_345 << 16 | version);
    (event.at, event.payload) = (label(0x20, 0), amounts[0].to_le_bytes().into());
    let (mut previous, mut total) = (event.clone(), 0);
    let mut updates = vec![first];
    for (version, amount) in (1..).zip(&amounts[1..]) {
        total += amount;
        let event = LiveEvent {
            dot: Dot::new(previous.dot.replica, previous.dot.counter + 1),
            at: label(0x80, version),
            path: previous.path.clone(),
            payload: total.to_le_bytes().into(),
        };
        let mut update = Delta::default();
        update.since.raise(event.dot.replica, previous.dot.counter);
        update.upto.raise(event.dot.replica, event.dot.counter);
        update.tombstones.extend((version > 1).then(|| Tombstone {
            dot: event.dot,
            path: event.path.clone(),
            removes: previous.dot.into(),
            at: event.at,
        }));
        update.live.push(event.clone());
        updates.push(update);
        previous = event;
    }
    updates
}

/// Returns what the receiver then shows.
fn receive(doc: &mut Doc, updates: &[Delta]) -> i128 {
    for update in updates {
        doc.apply(update).unwrap();
    }
    doc.check_invariants();
    doc.changes();
    doc.count(&votes())
}

/// The number of cutoff events, whose labels begin with one of three bytes.
fn cutoffs(doc: &Doc) -> usize {
    let kinds = doc.store().iter().map(|event| event.at.0 >> 56);
    kinds.filter(|kind| (0x29..=0x2b).contains(kind)).count()
}

#[test]
fn a_clearing_or_a_deletion_removes_exactly_what_it_has_seen_of_a_sum() {
    for amounts in [[1, 10, 100, 1_000], [-1, -10, -100, -1_000], [5, -5, 7, -7]] {
        for (removal, seen) in [clear, delete]
            .into_iter()
            .flat_map(|it| [1, 2, 3].map(|n| (it, n)))
        {
            let ([mut user, ..], updates) = (users(), old_updates(&amounts));
            receive(&mut user, &updates[..seen]);
            add(&mut user, 600_000);
            removal(&mut user);
            let mut pruned = SyncedDoc::with_fresh_id(user, 1);
            pruned.prune_all();
            let user = pruned.begin();
            user.watch(true);
            add(user, 50_000);
            let unseen: i64 = amounts[seen..].iter().sum();
            let total = receive(user, &updates[seen..]);
            assert_eq!(total, (50_000 + unseen).into(), "{amounts:?}, {seen}");
        }
    }
}

#[test]
fn a_sum_that_two_users_remove_and_bring_back_counts_once() {
    let updates = old_updates(&[1, 10, 100, 1_000]);
    for removal in [clear, delete] {
        let [mut left, mut right, _] = users();
        for user in [&mut left, &mut right] {
            receive(user, &updates[..3]);
            let mut step = removal(user);
            for expected in [111, 0, 111] {
                step = undo(user, &step);
                assert_eq!(user.count(&votes()), expected);
            }
        }
        assert_eq!(send(&left, &mut right), 111);
        assert_eq!(receive(&mut right, &updates[3..]), 1_111);
    }
}

#[test]
fn undoing_a_deletion_does_not_restore_what_only_another_deletion_has_seen_of_a_sum() {
    let updates = old_updates(&[1, 10, 100]);
    let [mut early, mut late, _] = users();
    receive(&mut early, &updates[..1]);
    receive(&mut late, &updates[..2]);
    let [first, second] = [&mut early, &mut late].map(delete);
    undo(&mut early, &first);
    receive(&mut early, &updates[1..]);
    assert_eq!(send(&late, &mut early), 101);
    undo(&mut late, &second);
    assert_eq!(send(&late, &mut early), 111);
}

#[test]
fn every_version_of_a_sum_can_be_restored_from_every_other() {
    let [mut user, ..] = users();
    let mut versions = Vec::new();
    for (index, update) in old_updates(&[1, 10, 100, 1_000]).chunks(1).enumerate() {
        receive(&mut user, update);
        versions.push(user.clone());
        match index {
            1 => drop(clear(&mut user)),
            2 => drop([delete(&mut user), add(&mut user, 50_000)]),
            _ => continue,
        }
        versions.push(user.clone());
    }
    for (current, saved) in versions
        .iter()
        .flat_map(|one| versions.iter().map(move |it| (one, it)))
    {
        let [_, mut left, mut right] = users();
        for user in [&mut left, &mut right] {
            send(current, user);
            user.restore(NOW, saved).unwrap();
        }
        assert_eq!(send(&right, &mut left.clone()), saved.count(&votes()));
        let restored = left.changes().1;
        undo(&mut left, &restored);
        assert_eq!(left.count(&votes()), current.count(&votes()));
    }
}

#[test]
fn a_reconciliation_keeps_a_sum_and_its_originals_do_not_double_it() {
    let updates = old_updates(&[1, 10, 100, 1_000]);
    for known in 0..3 {
        let [mut user, mut other, _] = users();
        receive(&mut user, &updates[..3]);
        receive(&mut other, &updates[..known]);
        let version = user.context().clone();
        user.store_mut().raise_horizon(&version);
        let new_id = ReplicaId::first(NodeId(9));
        user.reconcile(NOW, new_id, &other.full_state()).unwrap();
        assert_eq!(user.count(&votes()), 111);
        assert_eq!(receive(&mut user, &updates[known..]), 1_111);
    }
}

#[test]
fn only_a_running_sum_leaves_cutoffs_and_a_sweep_erases_them() {
    let [mut adder, mut deleter, _] = users();
    add(&mut adder, 1);
    send(&adder, &mut deleter);
    delete(&mut deleter);
    assert_eq!(deleter.store().live_len(), 0);

    receive(&mut deleter, &old_updates(&[1, 10]));
    delete(&mut deleter);
    assert_eq!(cutoffs(&deleter), 3);
    deleter.sweep(NOW).unwrap();
    assert_eq!(deleter.store().live_len(), 0);
}

#[test]
fn a_deletion_that_is_saved_undone_and_redone_removes_exactly_what_it_has_seen_of_a_sum() {
    let updates = old_updates(&[1, 10, 100]);
    let mut seen = doc(1);
    receive(&mut seen, &updates[..2]);
    let mut user = SyncedDoc::with_fresh_id(seen, 1);
    let history = user.keep_history(HistoryOptions::default());
    let card = place("card", Shape::Map);
    user.step(1, |doc, now| doc.remove(now, &card, Key::Name("votes")));
    // Saving sweeps the cutoffs that the deletion has written.
    user.encode();
    assert_eq!(user.undo(at(2), history, Origin::NONE), Ok(true));
    assert_eq!(user.doc().count(&votes()), 11);
    assert_eq!(user.redo(at(3), history, Origin::NONE), Ok(true));
    user.step(4, |doc, now| doc.increment(now, &votes(), 50_000));
    assert_eq!(receive(user.begin(), &updates[2..]), 50_100);
}

#[test]
fn a_late_undo_adds_nothing_that_a_swept_deletion_has_seen_of_a_sum() {
    // The last update undoes the addition of 100, by putting the version before it back.
    let mut updates = old_updates(&[1, 10, 100, 1_000]);
    let put_back = &mut updates[3].live[0];
    put_back.at = Micros(0x22 << 56 | 12_345 << 16 | 1);
    put_back.payload = 10_i64.to_le_bytes().into();
    for seen in [2, 3] {
        let [mut user, ..] = users();
        receive(&mut user, &updates[..seen]);
        assert_eq!(receive(&mut user.clone(), &updates[seen..]), 11);
        delete(&mut user);
        user.sweep(NOW).unwrap();
        let mut synced = SyncedDoc::with_fresh_id(user, 1);
        let user = synced.begin();
        assert_eq!(cutoffs(user), 0);
        add(user, 50_000);
        assert_eq!(receive(user, &updates[seen..]), 50_000);
    }
}
