//! Restoring a counter beside undo, clearings and other restores.

use quorate::crdt::doc::Undo;

use super::counter_deletions::{
    NOW, add, clear, delete, send, undo, users, votes, with_unnamed_sum,
};
use super::{test, *};

fn restore(doc: &mut Doc, saved: &Doc) -> Undo {
    doc.restore(NOW, saved).unwrap();
    doc.changes().1
}

#[test]
fn undoing_a_step_that_a_restore_has_reverted_changes_nothing() {
    for step in [clear, delete, |doc: &mut Doc| add(doc, 7)] {
        for author in 0..2 {
            let mut docs = users();
            add(&mut docs[author], 2);
            add(&mut docs[author], 3);
            let [user, server, _] = &mut docs;
            exchange(user, server);
            let saved = server.clone();
            let edit = step(user);
            send(user, server);
            restore(server, &saved);
            assert_eq!(send(server, user), 5);
            undo(user, &edit);
            assert_eq!(send(user, server), 5);
        }
    }
}

#[test]
fn undoing_a_restore_after_an_undone_deletion_keeps_the_earlier_additions() {
    for restorer in 0..2 {
        let mut docs = users();
        add(&mut docs[0], 1);
        add(&mut docs[0], 2);
        let last = add(&mut docs[0], 4);
        let saved = docs[0].clone();
        undo(&mut docs[0], &last);
        let before = docs[0].clone();

        let [doc, observer] = docs.get_disjoint_mut([restorer, 2]).unwrap();
        assert_eq!(send(&before, doc), 3);
        let restored = restore(doc, &saved);
        let deleted = delete(doc);
        undo(doc, &deleted);
        assert_eq!(doc.count(&votes()), 7);
        let undone = undo(doc, &restored);
        assert_eq!(send(doc, observer), 3);
        undo(doc, &undone);
        assert_eq!(send(doc, observer), 7);
    }
}

#[test]
fn concurrent_restores_and_clearings_remove_an_amount_once() {
    let [mut adder, mut server, mut clearer] = users();
    add(&mut adder, 3);
    let saved = adder.clone();
    add(&mut adder, 7);
    send(&adder, &mut server);
    send(&adder, &mut clearer);
    restore(&mut server, &saved);
    clear(&mut clearer);
    assert_eq!(send(&server, &mut clearer), 0);
    add(&mut adder, 1);
    assert_eq!(send(&server, &mut adder.clone()), 4);
    restore(&mut adder, &saved);
    assert_eq!(send(&server, &mut adder), 3);
}

#[test]
fn an_addition_that_two_concurrent_restores_keep_counts_once() {
    let [mut adder, mut server, mut other] = users();
    add(&mut adder, 1);
    send(&adder, &mut server);
    add(&mut server, 10);
    add(&mut other, 100);
    for doc in [&mut adder, &mut server] {
        let saved = doc.clone();
        send(&other, doc);
        restore(doc, &saved);
    }
    assert_eq!(send(&adder, &mut server), 11);
}

#[test]
fn undoing_a_restore_puts_back_only_what_that_restore_removed() {
    let [mut adder, mut early, mut late] = users();
    add(&mut adder, 1);
    add(&mut adder, 10);
    let saved = adder.clone();
    add(&mut adder, 100);
    send(&adder, &mut early);
    let first = restore(&mut early, &saved);
    add(&mut adder, 1_000);
    send(&adder, &mut late);
    send(&early, &mut late);
    restore(&mut late, &saved);
    send(&late, &mut early);
    undo(&mut early, &first);
    assert_eq!(send(&early, &mut adder), 111);
}

#[test]
fn a_restored_addition_survives_the_undo_of_an_earlier_one() {
    let [mut adder, mut server, _] = users();
    add(&mut server, 100);
    send(&server, &mut adder);
    let [first, second] = [1, 10].map(|amount| add(&mut adder, amount));
    let saved = adder.clone();
    undo(&mut adder, &second);
    send(&adder, &mut server);
    restore(&mut server, &saved);
    undo(&mut adder, &first);
    assert_eq!(send(&adder, &mut server), 110);
}

#[test]
fn undoing_a_restore_after_an_undone_deletion_keeps_what_counted_before() {
    let [mut adder, mut user, _] = users();
    add(&mut adder, 1);
    send(&adder, &mut user);
    delete(&mut user);
    add(&mut user, 100);
    add(&mut adder, 10);
    assert_eq!(send(&adder, &mut user), 110);
    let restored = restore(&mut user, &adder);
    let deletion = delete(&mut user);
    undo(&mut user, &deletion);
    assert_eq!(user.count(&votes()), 11);
    undo(&mut user, &restored);
    assert_eq!(user.count(&votes()), 110);
}

#[test]
fn repeated_restores_do_not_grow_a_counter() {
    let [mut adder, mut server, _] = users();
    add(&mut adder, 3);
    let saved = adder.clone();
    let sizes = [(); 40].map(|()| {
        add(&mut adder, 1);
        send(&adder, &mut server);
        restore(&mut server, &saved);
        assert_eq!(send(&server, &mut adder), 3);
        server.store().iter().count()
    });
    assert_eq!(sizes[39], sizes[3]);
}

#[test]
fn the_amount_of_a_template_counts_once() {
    for step in [clear, delete] {
        let [mut user, mut server, saved] = users().map(with_unnamed_sum);
        let removal = step(&mut user);
        send(&user, &mut server);
        restore(&mut server, &saved);
        assert_eq!(send(&server, &mut user), 3);
        undo(&mut user, &removal);
        assert_eq!(send(&user, &mut server), 3);
    }
}

#[test]
fn restoring_a_deleted_item_brings_back_only_the_saved_additions() {
    let list = place("cards", Shape::List);
    for both_restore in [false, true] {
        let [mut adder, mut deleter, _] = users();
        let counter = Held::Container(Shape::Counter);
        let item = adder.insert(NOW, &list, 0, counter).unwrap();
        let stock = list.within(Key::Item(&item), Shape::Counter).unwrap();
        adder.increment(NOW, &stock, 1).unwrap();
        let saved = adder.clone();
        adder.increment(NOW, &stock, 10).unwrap();
        send(&adder, &mut deleter);
        adder.increment(NOW, &stock, 100).unwrap();
        deleter.remove(NOW, &list, Key::Item(&item)).unwrap();
        if both_restore {
            send(&adder, &mut deleter);
            restore(&mut adder, &saved);
        }
        restore(&mut deleter, &saved);
        adder.increment(NOW, &stock, 1_000).unwrap();
        send(&adder, &mut deleter);
        let expected = if both_restore { 1_001 } else { 1_101 };
        assert_eq!(deleter.count(&stock), expected);
    }
}
