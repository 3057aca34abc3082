//! Undo in a counter that another user deletes or clears.

use quorate::crdt::doc::Undo;
use quorate::crdt::sync::{Origin, SyncedDoc};

use super::{test, *};

pub(super) const NOW: Micros = Micros(1);

fn card() -> Place {
    place("card", Shape::Map)
}

pub(super) fn votes() -> Place {
    within(&card(), "votes", Shape::Counter)
}

pub(super) fn users() -> [Doc; 3] {
    [1, 2, 3].map(|node| {
        let mut doc = doc(node);
        doc.watch(true);
        doc
    })
}

pub(super) fn add(doc: &mut Doc, amount: i64) -> Undo {
    doc.increment(NOW, &votes(), amount).unwrap();
    doc.changes().1
}

pub(super) fn clear(doc: &mut Doc) -> Undo {
    doc.clear(NOW, &votes()).unwrap();
    doc.changes().1
}

pub(super) fn delete(doc: &mut Doc) -> Undo {
    doc.remove(NOW, &card(), Key::Name("votes")).unwrap();
    doc.changes().1
}

pub(super) fn undo(doc: &mut Doc, step: &Undo) -> Undo {
    doc.undo(NOW, step).unwrap();
    doc.changes().1
}

/// Returns what the receiver then shows.
pub(super) fn send(from: &Doc, to: &mut Doc) -> i128 {
    to.merge(from).unwrap();
    to.check_invariants();
    to.count(&votes())
}

#[test]
fn undoing_a_deletion_does_not_restore_what_only_another_deletion_has_seen() {
    for first in [&[3][..], &[1, 2], &[1, 1, 1]] {
        let [mut adder, mut early, mut late] = users();
        for &amount in first {
            add(&mut adder, amount);
        }
        send(&adder, &mut early);
        add(&mut adder, 10);
        send(&adder, &mut late);
        add(&mut adder, 100);
        let last_addition = add(&mut adder, 1_000);
        let [early_deletion, late_deletion] = [&mut early, &mut late].map(delete);
        undo(&mut early, &early_deletion);
        assert_eq!(send(&early, &mut adder), 1_113);
        assert_eq!(send(&late, &mut adder), 1_103);

        undo(&mut adder, &last_addition);
        assert_eq!(send(&adder, &mut early), 103);
        let second_deletion = delete(&mut early);
        undo(&mut early, &second_deletion);
        assert_eq!(send(&early, &mut late), 103);
        undo(&mut late, &late_deletion);
        assert_eq!(send(&late, &mut adder), 113);
    }
}

#[test]
fn a_redo_counts_unless_its_counter_was_deleted_before_it() {
    for earlier in [&[][..], &[1], &[1, 2]] {
        for deletion_is_first in [false, true] {
            let [mut adder, mut deleter, mut creator] = users();
            add(&mut deleter, 4);
            send(&deleter, &mut adder);
            for &amount in earlier {
                add(&mut adder, amount);
            }
            let addition = add(&mut adder, 10);
            let redo = undo(&mut adder, &addition);
            send(&adder, &mut deleter);
            delete(&mut deleter);
            if deletion_is_first {
                send(&deleter, &mut adder);
            }
            undo(&mut adder, &redo);
            send(&deleter, &mut adder);
            assert!(!adder.exists(&votes()));
            add(&mut creator, 100);
            let expected = if deletion_is_first { 100 } else { 110 };
            assert_eq!(send(&creator, &mut adder), expected, "after {earlier:?}");
        }
    }
}

#[test]
fn a_redo_does_not_double_an_addition_that_another_user_has_restored() {
    let [mut adder, mut deleter, _] = users();
    add(&mut deleter, 100);
    send(&deleter, &mut adder);
    let mut step = add(&mut adder, 1);
    send(&adder, &mut deleter);
    let deletion = delete(&mut deleter);
    undo(&mut deleter, &deletion);
    step = undo(&mut adder, &step);
    send(&deleter, &mut adder);
    undo(&mut adder, &step);
    assert_eq!(send(&adder, &mut deleter), 101);
}

#[test]
fn an_undo_puts_nothing_back_into_a_deleted_counter() {
    let [mut adder, mut deleter, _] = users();
    add(&mut deleter, 1);
    send(&deleter, &mut adder);
    add(&mut adder, 10);
    clear(&mut adder);
    add(&mut adder, 100);
    let clearing = clear(&mut adder);
    delete(&mut deleter);
    send(&deleter, &mut adder);
    undo(&mut adder, &clearing);
    add(&mut deleter, 1_000);
    assert_eq!(send(&deleter, &mut adder), 1_000);
}

#[test]
fn undoing_a_deletion_writes_nothing_if_the_key_was_overwritten() {
    let [mut deleter, mut writer, _] = users();
    add(&mut deleter, 1);
    let deletion = delete(&mut deleter);
    writer
        .put(NOW, &card(), Key::Name("votes"), Held::Json("0"))
        .unwrap();
    send(&writer, &mut deleter);
    assert!(undo(&mut deleter, &deletion).is_empty());
}

#[test]
fn undoing_a_clearing_wins_over_the_concurrent_clearing_of_another_user() {
    let [mut adder, mut clearer, _] = users();
    add(&mut adder, 1);
    send(&adder, &mut clearer);
    let [_, first] = [&mut adder, &mut clearer].map(clear);
    add(&mut adder, 10);
    send(&adder, &mut clearer);
    let second = clear(&mut clearer);
    undo(&mut clearer, &second);
    undo(&mut clearer, &first);
    assert_eq!(send(&clearer, &mut adder), 11);
}

#[test]
fn each_deletion_removes_exactly_the_additions_that_it_has_seen() {
    for amounts in [[1, 10, 100, 1_000], [-1, -10, -100, -1_000], [5, -5, 7, -7]] {
        for seen in [[1, 1], [1, 2], [2, 2], [2, 3], [1, 3]] {
            let [mut adder, mut deleter, _] = users();
            for (number, amount) in (1..).zip(amounts) {
                add(&mut adder, amount);
                for _ in seen.iter().filter(|&&it| it == number) {
                    send(&adder, &mut deleter);
                    delete(&mut deleter);
                    add(&mut deleter, 50_000);
                }
            }
            let unseen: i64 = amounts[seen[1]..].iter().sum();
            assert_eq!(
                send(&adder, &mut deleter),
                (50_000 + unseen).into(),
                "{amounts:?}, {seen:?}"
            );
        }
    }
}

#[test]
fn an_undo_in_a_deleted_item_takes_back_one_addition() {
    let list = place("list", Shape::List);
    let [mut adder, mut deleter, _] = users();
    let item = adder
        .insert(NOW, &list, 0, Held::Container(Shape::Counter))
        .unwrap();
    let stock = list.within(Key::Item(&item), Shape::Counter).unwrap();
    adder.increment(NOW, &stock, 1_000).unwrap();
    send(&adder, &mut deleter);
    for _ in 0..40 {
        adder.changes();
        adder.increment(NOW, &stock, 1).unwrap();
    }
    deleter.remove(NOW, &list, Key::Item(&item)).unwrap();
    let [addition, deletion] = [&mut adder, &mut deleter].map(|doc| doc.changes().1);
    send(&deleter, &mut adder);
    undo(&mut adder, &addition);
    send(&adder, &mut deleter);
    undo(&mut deleter, &deletion);
    assert_eq!(deleter.count(&stock), 1_039);
}

/// A replica with a counter of 3 that a template or an old release wrote, so that its sum has no name.
pub(super) fn with_unnamed_sum(mut user: Doc) -> Doc {
    let mut template = SyncedDoc::template(b"poll", 1);
    template.transact(NOW, Origin::NONE, |doc| {
        doc.increment(NOW, &votes(), 3).unwrap();
    });
    template.finish_template();
    send(template.doc(), &mut user);
    user
}
