//! Updates that a program carries itself: their size, their order, and wrong clocks.

use quorate::crdt::sync::{Origin, SyncedDoc};
use serde_json::json;

use super::peers::{Steps, at, shown, sync, updates};
use super::test;

fn apply(doc: &mut SyncedDoc, update: &[u8]) -> bool {
    doc.apply(at(0), update, Origin::REMOTE).unwrap()
}

#[test]
fn the_size_of_an_update_does_not_depend_on_the_number_of_replicas() {
    let [few, many] = [1, 300].map(|replicas| {
        let mut doc = SyncedDoc::new(0);
        for seed in 1..=replicas {
            let mut other = SyncedDoc::new(seed);
            other.set(1, &seed.to_string(), "1");
            apply(&mut doc, &other.full_update());
        }
        let updates = updates(&mut doc, |doc| {
            doc.set(2, "new", "2");
            doc.set(3, "1", "2");
            doc.push(4, "2");
            doc.vote(5, 2);
        });
        updates.iter().map(Vec::len).collect::<Vec<_>>()
    });
    assert_eq!(few.len(), 4);
    assert_eq!(few, many);
}

#[test]
fn an_update_waits_for_the_container_that_it_writes_to() {
    let [mut creator, mut writer, mut reader] = [1, 2, 3].map(SyncedDoc::new);
    let creation = updates(&mut creator, |doc| doc.set_in(1, "inner", "a", "1"));
    apply(&mut writer, &creation[0]);
    let write = updates(&mut writer, |doc| doc.set_in(2, "inner", "b", "2"));

    assert!(!apply(&mut reader, &write[0]));
    assert!(reader.has_waiting_updates());
    assert_eq!(shown(&reader), json!({}));
    assert!(apply(&mut reader, &creation[0]));
    assert!(!reader.has_waiting_updates());
    assert_eq!(shown(&reader), json!({"map": {"inner": {"a": 1, "b": 2}}}));
}

#[test]
fn updates_merge_in_reverse_order_and_twice() {
    let [mut left, mut right, mut reader] = [1, 2, 3].map(SyncedDoc::new);
    let mut all = Vec::new();
    for time in 0..300 {
        // Each write replaces one of the other replica.
        all.extend(updates(&mut left, |doc| {
            doc.set(time, "a", &time.to_string());
        }));
        apply(&mut right, all.last().unwrap());
        std::mem::swap(&mut left, &mut right);
    }
    for update in all[1..].iter().rev() {
        assert!(!apply(&mut reader, update) && !apply(&mut reader, update));
    }
    assert!(apply(&mut reader, &all[0]));
    assert!(!reader.has_waiting_updates());
    assert_eq!(shown(&reader), json!({"map": {"a": 299}}));
}

#[test]
fn one_wrong_clock_does_not_decide_between_the_writes_of_others() {
    const YEAR: u64 = 365 * 24 * 3_600_000;
    let [mut wrong, mut early, mut late] = [1, 2, 3].map(SyncedDoc::new);
    wrong.set(YEAR, "a", r#""wrong""#);
    sync(&mut wrong, &mut early);
    // Only the earlier writer has seen the wrong clock.
    early.set(1, "a", r#""early""#);
    early.set(1, "b", r#""early""#);
    late.set(2, "b", r#""late""#);
    sync(&mut early, &mut late);
    sync(&mut late, &mut wrong);
    assert_eq!(shown(&wrong), json!({"map": {"a": "early", "b": "late"}}));
}
