//! A `Doc` without a `SyncedDoc` follows the conflict rules, however it merges.

use quorate::crdt::sync::{Origin, SyncedDoc};

use super::{test, *};

type Merge = fn(&mut Doc, &Doc);

const MERGES: [Merge; 7] = [
    |to, from| drop(to.merge(from).unwrap()),
    |to, from| drop(to.apply(&from.delta_since(to.context()).unwrap()).unwrap()),
    |to, from| drop(to.apply_full(&from.full_state()).unwrap()),
    |to, from| drop(to.join(&from.update_since(to.context())).unwrap()),
    |to, from| drop(to.join(&Update::Full(from.full_state())).unwrap()),
    |to, from| {
        if let Some(answer) = from.store().answer(&to.greeting()) {
            to.accept(&answer).unwrap();
        }
    },
    |to, from| through_the_trait(to, from),
];

fn through_the_trait<T: Replicated>(to: &mut T, from: &T) {
    to.merge(from).unwrap();
}

/// One replica adds 1 to its 10 while the other clears the counter.
fn adder_and_clearer(votes: &Place) -> [Doc; 2] {
    let [mut adder, mut clearer] = [1, 2].map(doc);
    adder.increment(Micros(1), votes, 10).unwrap();
    clearer.merge(&adder).unwrap();
    clearer.clear(Micros(2), votes).unwrap();
    adder.increment(Micros(2), votes, 1).unwrap();
    [adder, clearer]
}

#[test]
fn only_a_concurrent_addition_survives_clearing() {
    let votes = place("votes", Shape::Counter);
    for merge in MERGES {
        let [mut adder, mut clearer] = adder_and_clearer(&votes);
        merge(&mut adder, &clearer);
        assert_eq!(adder.count(&votes), 1);
        merge(&mut clearer, &adder);
        assert_eq!(clearer.count(&votes), 1);

        // Another merge changes nothing.
        merge(&mut adder, &clearer);
        assert_eq!(adder.store().encode_state(), clearer.store().encode_state());
    }
}

#[test]
fn a_concurrent_edit_brings_an_undone_container_back() {
    let inner = within(
        &within(&place("map", Shape::Map), "a", Shape::Map),
        "b",
        Shape::Map,
    );
    for merge in MERGES {
        for undoer_merges_first in [true, false] {
            let [mut first, mut second] = [1, 2].map(doc);
            first.watch(true);
            first
                .put(Micros(1), &inner, Key::Name("x"), Held::Json("1"))
                .unwrap();
            let (_, undo) = first.changes();
            merge(&mut second, &first);
            first.undo(Micros(2), &undo).unwrap();
            first.changes();
            second
                .put(Micros(2), &inner, Key::Name("y"), Held::Json("2"))
                .unwrap();
            if !undoer_merges_first {
                std::mem::swap(&mut first, &mut second);
            }
            merge(&mut first, &second);
            assert_eq!(first.to_json().text, r#"{"map":{"a":{"b":{"y":2}}}}"#);
            assert!(first.undone().is_empty(), "a merge is no edit to undo");
            merge(&mut second, &first);
            assert_eq!(second.store().encode_state(), first.store().encode_state());
        }
    }
}

#[test]
fn a_synced_document_shows_a_merge_before_the_end_of_its_step() {
    let votes = place("votes", Shape::Counter);
    let [adder, clearer] = adder_and_clearer(&votes);
    let mut synced = SyncedDoc::with_doc(adder, 1);
    synced.begin();
    synced
        .apply(Micros(3), &clearer.full_state().encode(), Origin::REMOTE)
        .unwrap();
    assert_eq!(synced.doc().count(&votes), 1);
    synced.commit(Micros(3), Origin::NONE);
    assert_eq!(synced.doc().count(&votes), 1);
}
