//! Which tombstones a saved document keeps.

use quorate::crdt::sync::{HistoryOptions, Origin, SyncedDoc};
use serde_json::json;

use super::messages::{copy, fill};
use super::peers::{Steps, at, shown, sync};
use super::{test, *};

fn overwrite(doc: &mut SyncedDoc, times: u64) {
    (1..=times).for_each(|time| doc.set(10 + time, "x", &time.to_string()));
}

fn reload(doc: &SyncedDoc) -> SyncedDoc {
    SyncedDoc::load(&doc.encode(), 9).unwrap()
}

fn tombstones(doc: &SyncedDoc) -> usize {
    doc.doc().store().journal_len()
}

#[test]
fn overwrites_take_no_room_and_an_old_copy_still_catches_up() {
    let mut doc = SyncedDoc::new(1);
    doc.set(1, "x", "0");
    let mut offline = copy(&doc, 2);
    offline.set(2, "y", "true");
    overwrite(&mut doc, 1_000);
    (0..1_000).for_each(|time| doc.vote(time, 1));
    assert!(doc.encode().len() <= 200 && doc.encode_packed().len() <= 200);
    assert_eq!(tombstones(&doc), 1_999, "saving changes nothing");
    sync(&mut reload(&doc), &mut offline);
    let expected = json!({"map": {"x": 1_000, "y": true}, "votes": 1_000});
    assert_eq!(shown(&offline), expected);
    assert_eq!(offline.doc().store().live_len(), 3);
}

#[test]
fn overwrites_stay_while_a_delta_is_smaller_than_the_document() {
    let mut doc = SyncedDoc::new(1);
    fill(&mut doc, "photo", 4_000);
    overwrite(&mut doc, 1_000);
    assert_eq!(tombstones(&reload(&doc)), 999);
    overwrite(&mut doc, 100);
    assert_eq!(tombstones(&reload(&doc)), 0);
}

#[test]
fn an_undone_container_still_returns_after_saving() {
    let mut doc = SyncedDoc::new(1);
    overwrite(&mut doc, 500);
    let history = doc.keep_history(HistoryOptions::default());
    doc.set_in(1_000, "inner", "mine", "1");
    let mut other = copy(&doc, 2);
    other.set_in(1_001, "inner", "theirs", "2");
    assert_eq!(doc.undo(at(1_002), history, Origin::NONE), Ok(true));
    overwrite(&mut doc, 100);
    let mut loaded = reload(&doc);
    assert_eq!(tombstones(&loaded), tombstones(&doc) - 499);
    sync(&mut loaded, &mut other);
    assert_eq!(shown(&loaded)["map"]["inner"], json!({"theirs": 2}));
}

#[test]
fn an_overwritten_container_returns_only_if_the_later_deletion_is_pruned_first() {
    for (kept, expected) in [(10, json!(null)), (2, json!({"b": 2}))] {
        let mut deleter = SyncedDoc::new(1);
        deleter.set_in(1, "x", "a", "1");
        let [mut editor, mut ahead] = [2, 3].map(|seed| copy(&deleter, seed));
        editor.set_in(2, "x", "b", "2");
        ahead.set(1_000, "x", "3");
        sync(&mut deleter, &mut ahead);
        deleter.keep_tombstones(kept);
        deleter.set(3, "other", "1");
        deleter.set(4, "other", "2");
        deleter.delete(5, "x");
        sync(&mut deleter, &mut editor);
        assert_eq!(shown(&editor)["map"]["x"], expected, "{kept}");
    }
}
