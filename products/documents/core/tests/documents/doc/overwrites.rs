//! Which tombstones a saved document keeps.

use quorate::crdt::sync::SyncedDoc;
use serde_json::json;

use super::messages::{copy, fill};
use super::peers::{Steps, shown, sync};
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
    assert!(doc.encode().len() <= 200 && doc.encode_packed().len() <= 200);
    assert_eq!(tombstones(&doc), 1_000, "saving changes nothing");
    sync(&mut reload(&doc), &mut offline);
    let expected = json!({"map": {"x": 1_000, "y": true}});
    assert_eq!(shown(&offline), expected);
    assert_eq!(offline.doc().store().live_len(), 2);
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
