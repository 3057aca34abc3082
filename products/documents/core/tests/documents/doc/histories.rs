//! Undo histories: what they record, and what they leave to other replicas.

use quorate::crdt::sync::{Event, HistoryId, HistoryOptions, Origin, SyncedDoc};
use serde_json::json;

use super::peers::{Steps, at, events, shown, sync};
use super::{Micros, Shape, place, test};

fn with_history(change: impl FnOnce(&mut HistoryOptions)) -> (SyncedDoc, HistoryId) {
    let (mut doc, mut options) = (SyncedDoc::new(1), HistoryOptions::default());
    change(&mut options);
    let history = doc.keep_history(options);
    (doc, history)
}

/// Undoes everything, and returns how many calls that took.
fn undo_all(doc: &mut SyncedDoc, history: HistoryId) -> usize {
    let undoes = |_: &u8| doc.undo(at(1_000), history, Origin::NONE).unwrap();
    (0..100).take_while(undoes).count()
}

#[test]
fn undo_leaves_what_was_received() {
    let ((mut doc, history), mut other) = (with_history(|_| {}), SyncedDoc::new(2));
    doc.set(1, "mine", "1");
    doc.set(2, "ours", "1");
    sync(&mut doc, &mut other);
    other.set(3, "ours", "2");
    other.push(4, "2");
    sync(&mut doc, &mut other);
    undo_all(&mut doc, history);
    assert_eq!(shown(&doc), json!({"list": [2], "map": {"ours": 2}}));
}

#[test]
fn an_undone_container_returns_for_a_concurrent_edit_inside_it() {
    let ((mut doc, history), mut other) = (with_history(|_| {}), SyncedDoc::new(2));
    doc.set_in(1, "inner", "mine", "1");
    sync(&mut doc, &mut other);
    other.set_in(2, "inner", "theirs", "2");
    undo_all(&mut doc, history);
    assert_eq!(shown(&doc), json!({}));
    sync(&mut doc, &mut other);
    assert_eq!(shown(&doc), json!({"map": {"inner": {"theirs": 2}}}));
}

#[test]
fn steps_are_grouped_by_time_until_the_group_is_ended() {
    let (mut doc, history) = with_history(|options| options.group_within = Micros(10_000));
    for time in [0, 9, 18, 28] {
        doc.push(time, "1");
    }
    doc.end_group(history);
    doc.push(29, "1");
    assert_eq!(undo_all(&mut doc, history), 3);
    assert_eq!(shown(&doc), json!({}));
}

#[test]
fn a_history_is_limited_to_its_scope_origins_and_depth() {
    let (mut doc, history) = with_history(|options| {
        options.scope = Some(vec![place("list", Shape::List)]);
        options.ignored_origins = vec![Origin(7)];
        options.depth = 2;
    });
    (1..=3).for_each(|n| doc.push(n, &n.to_string()));
    doc.set(4, "outside", "4");
    doc.transact(at(5), Origin(7), |doc| {
        doc.shift(at(5), &place("list", Shape::List), 0, 1)
    })
    .unwrap();
    assert_eq!(undo_all(&mut doc, history), 2);
    assert_eq!(shown(&doc), json!({"list": [1], "map": {"outside": 4}}));
}

#[test]
fn an_event_reports_each_change_of_can_undo_and_can_redo() {
    let (mut doc, history) = with_history(|_| {});
    let check = |doc: &mut SyncedDoc, reports: usize, can: [bool; 2]| {
        assert_eq!(events(doc), vec![Event::History(history); reports]);
        assert_eq!([doc.can_undo(history), doc.can_redo(history)], can);
    };
    doc.push(1, "1");
    check(&mut doc, 1, [true, false]);
    doc.push(2, "2");
    check(&mut doc, 0, [true, false]);
    doc.undo(at(3), history, Origin::NONE).unwrap();
    check(&mut doc, 1, [true, true]);
    doc.push(4, "3");
    check(&mut doc, 1, [true, false]);
    doc.clear_history(history);
    check(&mut doc, 1, [false, false]);
}

#[test]
fn an_edit_in_an_open_step_keeps_what_a_merge_in_that_step_brings_back() {
    let [mut undoer, mut other] = [1, 2].map(SyncedDoc::new);
    let history = undoer.keep_history(HistoryOptions::default());
    undoer.set_in(1, "card", "undone", "1");
    sync(&mut undoer, &mut other);
    undoer.undo(at(2), history, Origin::NONE).unwrap();
    other.set_in(2, "card", "concurrent", "2");

    undoer.begin();
    undoer
        .apply(at(3), &other.full_update(), Origin::REMOTE)
        .unwrap();
    undoer.set_in(3, "card", "new", "3");
    assert_eq!(
        shown(&undoer),
        json!({"map": {"card": {"concurrent": 2, "new": 3}}})
    );
}

#[test]
fn replacing_text_is_a_step_to_undo() {
    let mut doc = SyncedDoc::new(1);
    doc.splice(0, 0, "old");
    let history = doc.keep_history(HistoryOptions::default());
    doc.splice(0, 3, "new");
    assert_eq!(doc.undo(at(2), history, Origin::NONE), Ok(true));
    assert_eq!(shown(&doc), json!({"text": "old"}));
}
