//! Counters under concurrent clearing and undo.

use quorate::crdt::doc::{DocError, Key};
use quorate::crdt::sync::{HistoryOptions, Origin, SyncedDoc};
use quorate::crdt::{ReplicaId, Replicated};
use quorate::{Micros, NodeId};

use super::peers::{Steps, at, sync};
use super::undone::User;
use super::{Place, Shape, doc, exchange, place, reopen, test, within};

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
fn only_the_total_in_a_template_is_limited_to_64_bits() {
    let votes = place("votes", Shape::Counter);
    for (mut synced, expected, times) in [
        (SyncedDoc::new(1), Ok(()), 2),
        (SyncedDoc::template(b"poll", 1), Err(DocError::Overflow), 1),
    ] {
        let doc = synced.begin();
        doc.increment(at(1), &votes, i64::MAX).unwrap();
        assert_eq!(doc.increment(at(2), &votes, i64::MAX), expected);
        assert_eq!(doc.count(&votes), times * i128::from(i64::MAX));
    }
}

#[test]
fn the_additions_of_a_clone_count_beside_those_of_its_original() {
    let mut original = SyncedDoc::new(1);
    original.vote(1, 1);
    let mut clone = SyncedDoc::with_fresh_id(original.doc().clone(), 2);
    original.vote(2, 1);
    clone.vote(2, 1);
    sync(&mut original, &mut clone);
    assert_eq!(votes(&clone), 3);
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

/// A user adds six amounts and undoes a range of them, which one step had added. Meanwhile another user clears the
/// first few. Whatever the ranges, an amount counts unless it was undone or cleared. Undoing the clearing puts back
/// all that it had removed.
#[test]
fn an_addition_that_is_both_undone_and_cleared_goes_once_although_later_ones_follow() {
    const AMOUNTS: [i64; 6] = [1, 10, 100, 1_000, 10_000, 100_000];
    let ranges = (0..6).flat_map(|start| (start + 1..=6).map(move |end| start..end));
    for (undone, cleared) in ranges.flat_map(|range| (0..=6).map(move |n| (range.clone(), n))) {
        let [mut adder, mut clearer] = [1, 2].map(SyncedDoc::new);
        let mut options = HistoryOptions::default();
        options.group_within = Micros::from_secs(1);
        options.ignored_origins = vec![Origin::REMOTE];
        let history = adder.keep_history(options);
        for (index, amount) in AMOUNTS.into_iter().enumerate() {
            let origin = if undone.contains(&index) {
                Origin::NONE
            } else {
                Origin::REMOTE
            };
            let counter = place("votes", Shape::Counter);
            adder
                .transact(at(1), origin, |doc| doc.increment(at(1), &counter, amount))
                .unwrap();
            if index < cleared {
                sync(&mut adder, &mut clearer);
            }
        }
        let clearing = clearer.keep_history(HistoryOptions::default());
        clearer.clear_votes(2);
        let total = |from: usize, is_undone: bool| {
            let counts = |index: &usize| !(is_undone && undone.contains(index));
            let amounts = (from..6).filter(counts).map(|index| AMOUNTS[index]);
            i128::from(amounts.sum::<i64>())
        };
        let case = format!("undone {undone:?}, cleared {cleared}");

        adder.undo(at(3), history, Origin::NONE).unwrap();
        sync(&mut adder, &mut clearer);
        assert_eq!(votes(&adder), total(cleared, true), "{case}");
        clearer.undo(at(4), clearing, Origin::NONE).unwrap();
        sync(&mut adder, &mut clearer);
        let put_back = total(0, false) - total(cleared, false);
        assert_eq!(votes(&adder), put_back + total(cleared, true), "{case}");
        adder.redo(at(5), history, Origin::NONE).unwrap();
        assert_eq!(votes(&adder), total(0, false), "{case}");
    }
}

#[test]
fn an_addition_that_two_histories_undo_goes_once() {
    let mut doc = SyncedDoc::new(1);
    doc.vote(1, 1);
    let mut options = HistoryOptions::default();
    options.ignored_origins = vec![Origin::REMOTE];
    let histories = [options.clone(), options].map(|options| doc.keep_history(options));
    doc.vote(2, 10);
    let counter = place("votes", Shape::Counter);
    doc.transact(at(3), Origin::REMOTE, |doc| {
        doc.increment(at(3), &counter, 100)
    })
    .unwrap();
    for history in histories {
        doc.undo(at(4), history, Origin::REMOTE).unwrap();
        assert_eq!(votes(&doc), 101);
    }
}

/// The counter under the key `card`.
fn nested() -> Place {
    within(&place("map", Shape::Map), "card", Shape::Counter)
}

/// Runs a script for the users `a`, `b` and `c`, who prune after each step. Returns the counter after a last sync.
fn run(counter: &Place, script: &str) -> i128 {
    let mut users = [1, 2, 3].map(User::new);
    let mut handed_over = None;
    for (line, time) in script.split(", ").chain(["sync"]).zip(10..) {
        let Some((name, call)) = line.split_once(' ') else {
            let [a, b, c] = &mut users;
            a.sync(b);
            a.sync(c);
            a.sync(b);
            continue;
        };
        let user = &mut users["abc".find(name).expect("a user")];
        match call {
            "clear" => user.doc.step(time, |doc, now| doc.clear(now, counter)),
            "delete" => user.doc.delete(time, "card"),
            "prune" => _ = user.doc.prune_all(),
            "undo" => user.undo(),
            "redo" => user.redo(),
            "reload" => *user = user.copy(time),
            "hands over" => handed_over = user.doc.hand_over(),
            "takes over" => assert!(user.doc.take_over(handed_over.expect("an ID"))),
            "meets c" => {
                let [a, _, c] = &mut users;
                a.sync(c);
            }
            amount => user.doc.step(time, |doc, now| {
                doc.increment(now, counter, amount.parse().unwrap())
            }),
        }
    }
    users[0].doc.doc().count(counter)
}

#[test]
fn clearing_undoing_and_handing_over_count_each_amount_once() {
    for (script, expected) in [
        ("a 7, sync, b clear, a 1, a reload", 1),
        ("a 3, a 4, sync, b clear, a 1, a 1, a reload", 2),
        ("a 7, sync, b clear, c clear, a 1", 1),
        ("a 7, sync, b clear, c clear, b undo", 7),
        ("a 7, sync, a 1, a meets c, b clear, c clear, a 2", 2),
        (
            "a 7, sync, a 1, a meets c, b clear, c clear, b undo, c undo",
            8,
        ),
        (
            "a 7, sync, a 1, a meets c, b clear, c clear, sync, c undo",
            8,
        ),
        ("a 7, a 2, sync, b clear, a undo", 0),
        ("a 7, a 2, sync, b clear, a undo, a 1", 1),
        ("a 7, a 2, sync, b clear, a undo, a undo", 0),
        ("a 7, a 2, sync, b clear, sync, a undo, b undo", 9),
        ("a 7, a 2, a undo, a undo, a redo, a redo, a undo, a 1", 8),
        (
            "a 7, sync, a hands over, b takes over, a undo, b 1, b 1, b reload",
            2,
        ),
        ("a 7, a 2, sync, a hands over, b takes over, a undo, b 1", 8),
        (
            "a 7, a 2, sync, a hands over, b takes over, a undo, c clear, b 1",
            1,
        ),
        (
            "a 7, a 2, sync, a hands over, b takes over, a undo, b 1, sync, a redo",
            10,
        ),
        ("a 7, a 2, sync, a hands over, a undo, b clear, b 1", 1),
        (
            "a 7, sync, a hands over, b takes over, a undo, c clear, b 1",
            1,
        ),
    ] {
        for counter in [place("votes", Shape::Counter), nested()] {
            assert_eq!(run(&counter, script), expected, "{script}");
        }
    }
}

#[test]
fn deleting_and_restoring_count_each_amount_once() {
    for (script, expected) in [
        ("a 7, sync, b delete, b undo, a 1, a reload", 8),
        ("a 3, a 4, sync, b delete, a 1, sync, b undo", 8),
        (
            "a 7, sync, a 1, a meets c, b delete, c delete, b undo, c undo",
            8,
        ),
        ("a 7, sync, b delete, b undo, a undo, a redo", 7),
        ("a 7, a 2, sync, b delete, b undo, a undo, sync, a redo", 9),
        ("a 7, sync, b delete, b undo, c clear", 7),
        ("a 7, sync, b delete, b 100, a 1", 101),
        ("a 3, a 4, sync, b delete, b 100, a 1", 101),
        ("a 7, sync, b delete, b 100, a 1, a 1", 102),
        ("a 7, sync, b delete, b prune, b 100, a 1, a 1", 102),
        (
            "a 3, a 4, sync, b delete, b reload, b 100, a 1, a 1, a reload",
            102,
        ),
        (
            "a 3, a 4, sync, b delete, b 100, a 1, a 2, sync, a undo",
            101,
        ),
        ("a 3, a 4, a 5, sync, b delete, b 100, a undo", 100),
        (
            "a 3, a 4, sync, b delete, b 100, a 1, a meets c, c clear, a 2",
            102,
        ),
        ("a 3, a 4, sync, b delete, c delete, b undo", 7),
        ("a 7, sync, b delete, b 100, c clear", 100),
        ("a 7, a 2, sync, b delete, sync, a undo, a 1", 1),
        ("a 7, a 2, sync, b delete, b undo, sync, a undo", 7),
    ] {
        assert_eq!(run(&nested(), script), expected, "{script}");
    }
}

#[test]
fn a_counter_keeps_only_the_additions_since_it_was_cleared() {
    let counter = place("votes", Shape::Counter);
    let [mut adder, mut clearer] = [1, 2].map(doc);
    for added in 1..=660 {
        adder.increment(at(1), &counter, 1).unwrap();
        if added % 100 == 0 {
            exchange(&mut adder, &mut clearer);
            clearer.clear(at(2), &counter).unwrap();
        }
    }
    exchange(&mut adder, &mut clearer);
    assert_eq!((adder.count(&counter), adder.store().live_len()), (60, 60));
}

#[test]
fn a_reconciled_undo_does_not_hide_the_later_additions_of_the_other_session() {
    let [mut left, mut right] = [1, 1].map(SyncedDoc::new);
    for doc in [&mut left, &mut right] {
        doc.vote(1, 1);
    }
    left.set(2, "key", "1");
    right.vote(2, 100);
    let history = right.keep_history(HistoryOptions::default());
    right.vote(3, 1_000);
    right.undo(at(4), history, Origin::NONE).unwrap();
    right
        .reconcile(at(5), &left.full_update(), Origin::NONE)
        .unwrap();
    sync(&mut left, &mut right);
    left.vote(6, 10);
    assert_eq!(votes(&left), 111);
}

#[test]
fn an_addition_counts_although_a_reconciliation_has_copied_one_with_its_name() {
    let [mut behind, mut ahead, mut other] = [1, 1, 2].map(SyncedDoc::new);
    for doc in [&mut behind, &mut ahead] {
        // Once this tombstone is pruned, a reconciliation has to copy the additions.
        doc.set(1, "key", "1");
        doc.set(1, "key", "2");
        doc.vote(1, 100);
        doc.vote(2, 20);
    }
    ahead.vote(3, 3);
    sync(&mut ahead, &mut other);
    other.prune_all();
    let empty = SyncedDoc::new(3).full_update();
    other.reconcile(at(5), &empty, Origin::NONE).unwrap();
    sync(&mut other, &mut behind);
    assert_eq!(votes(&behind), 123);
    behind.vote(6, 1_000);
    assert_eq!(votes(&behind), 1_123);
}

#[test]
fn pruning_everything_erases_a_deleted_key_that_held_a_counter() {
    let members = place("members", Shape::Map);
    let member = within(&members, "ada@example.org", Shape::Map);
    for counter in [
        within(&member, "visits", Shape::Counter),
        within(&members, "ada@example.org", Shape::Counter),
    ] {
        let [mut adder, mut deleter, mut server] = [1, 2, 3].map(SyncedDoc::new);
        adder.step(1, |doc, now| doc.increment(now, &counter, 3));
        sync(&mut adder, &mut deleter);
        let history = deleter.keep_history(HistoryOptions::default());
        deleter.step(2, |doc, now| {
            doc.remove(now, &members, Key::Name("ada@example.org"))
        });
        sync(&mut deleter, &mut server);
        server.prune_all();
        sync(&mut deleter, &mut server);
        assert_eq!(
            [&server, &deleter].map(|it| it.doc().store().live_len()),
            [0; 2]
        );
        assert_eq!(server.doc().store().journal_len(), 0);
        adder.step(3, |doc, now| doc.increment(now, &counter, 1));
        deleter.undo(at(4), history, Origin::NONE).unwrap();
        sync(&mut adder, &mut deleter);
        assert_eq!(deleter.doc().count(&counter), 4);
    }
}
