//! Containers under concurrent edits, deletion and undo. Every replica prunes after each step, and reloads in between.

use quorate::crdt::sync::{HistoryId, HistoryOptions, Origin, SyncedDoc};
use serde_json::json;

use super::peers::{Steps, at, send_missing, shown};
use super::{test, *};

pub(super) struct User {
    pub(super) doc: SyncedDoc,
    history: HistoryId,
}

impl User {
    pub(super) fn new(seed: u64) -> Self {
        Self::with(SyncedDoc::new(seed))
    }

    fn with(mut doc: SyncedDoc) -> Self {
        doc.keep_tombstones(0);
        let history = doc.keep_history(HistoryOptions::default());
        Self { doc, history }
    }

    /// Another session, which has loaded what this one saved.
    pub(super) fn copy(&self, seed: u64) -> Self {
        Self::with(SyncedDoc::load(&self.doc.encode(), seed).unwrap())
    }

    pub(super) fn undo(&mut self) {
        assert_eq!(self.doc.undo(at(50), self.history, Origin::NONE), Ok(true));
    }

    pub(super) fn redo(&mut self) {
        assert_eq!(self.doc.redo(at(50), self.history, Origin::NONE), Ok(true));
    }

    /// Syncs with hidden edits, and returns what both show under the key `card`.
    pub(super) fn sync(&mut self, other: &mut Self) -> Value {
        send_missing(&self.doc, &mut other.doc);
        send_missing(&other.doc, &mut self.doc);
        assert_eq!(shown(&self.doc), shown(&other.doc));
        shown(&self.doc)["map"]["card"].clone()
    }
}

/// The author of a card, and a user who has edited it offline.
fn author_and_editor() -> (User, User) {
    let mut author = User::new(1);
    author.doc.set_in(1, "card", "title", "1");
    let mut editor = author.copy(2);
    editor.doc.set_in(2, "card", "done", "true");
    (author, editor)
}

#[test]
fn undoing_a_creation_keeps_a_concurrent_edit() {
    let (mut author, mut editor) = author_and_editor();
    author.undo();
    assert_eq!(shown(&author.doc), json!({}));
    assert_eq!(author.copy(3).sync(&mut editor), json!({"done": true}));
    author.redo();
    assert_eq!(author.sync(&mut editor), json!({"done": true, "title": 1}));
}

#[test]
fn an_undone_container_goes_with_the_undo_of_its_last_edit_but_not_with_its_deletion() {
    let (mut author, mut editor) = author_and_editor();
    author.undo();
    author.sync(&mut editor);
    editor.undo();
    assert_eq!(author.sync(&mut editor), json!(null));
    editor.redo();
    assert_eq!(author.sync(&mut editor), json!({"done": true}));
    let card = within(&place("map", Shape::Map), "card", Shape::Map);
    editor.doc.step(3, |doc, now| doc.clear(now, &card));
    assert_eq!(author.sync(&mut editor), json!({}));
}

#[test]
fn a_deletion_stays_whatever_was_undone_or_redone_before() {
    for history in ["ur", "dur", "du", "duuru", "duurru", "o", "ou", "our", "oo"] {
        let (mut author, mut editor) = author_and_editor();
        for call in history.chars() {
            match call {
                'd' => author.doc.delete(3, "card"),
                // The clock of this overwrite is far ahead.
                'o' => author.doc.set(60_000, "card", "0"),
                'u' => author.undo(),
                _ => author.redo(),
            }
        }
        let mut deleter = author.copy(3);
        // An undone creation has to show before anyone can delete it.
        if history == "duuru" {
            assert_eq!(deleter.sync(&mut editor), json!({"done": true}));
            editor.doc.set_in(4, "card", "done", "false");
        }
        deleter.doc.delete(5, "card");
        author.sync(&mut editor);
        assert_eq!(deleter.sync(&mut editor), json!(null), "{history}");
    }
}

#[test]
fn undoing_a_deletion_brings_a_concurrent_edit_back_and_redo_deletes_it_too() {
    for arrives_first in [false, true] {
        let (mut author, mut editor) = author_and_editor();
        author.doc.delete(3, "card");
        if arrives_first {
            assert_eq!(author.sync(&mut editor), json!(null));
            (0..9).for_each(|time| editor.doc.set(time, "other", "1"));
        }
        for _ in 0..2 {
            author.undo();
            assert_eq!(author.sync(&mut editor), json!({"done": true, "title": 1}));
            author.redo();
            assert_eq!(author.sync(&mut editor), json!(null));
        }
    }
}

#[test]
fn an_undone_container_in_a_deleted_one_stays_hidden() {
    let (mut author, mut deleter) = author_and_editor();
    let card = within(&place("map", Shape::Map), "card", Shape::Map);
    let tags = within(&card, "tags", Shape::Set);
    author.doc.step(3, |doc, now| doc.add(now, &tags, "a"));
    let mut editor = author.copy(3);
    editor.doc.step(4, |doc, now| doc.add(now, &tags, "b"));
    author.undo();
    deleter.doc.delete(5, "card");
    assert_eq!(author.sync(&mut editor), json!({"tags": ["b"], "title": 1}));
    assert_eq!(author.sync(&mut deleter), json!(null));
}

#[test]
fn a_replica_whose_events_nobody_accepts_follows_a_deletion() {
    let (mut author, mut editor) = author_and_editor();
    author.undo();
    let mut reader = author.copy(3).doc;
    reader
        .apply(at(3), &editor.doc.full_update(), Origin::REMOTE)
        .unwrap();
    assert_eq!(shown(&reader)["map"]["card"], author.sync(&mut editor));
    author.doc.delete(4, "card");
    reader
        .apply(at(5), &author.doc.full_update(), Origin::REMOTE)
        .unwrap();
    assert_eq!(shown(&reader), json!({}));
}

#[test]
fn an_edit_survives_the_undo_of_an_overwrite_whose_old_container_cannot_return() {
    let (mut author, mut rival) = author_and_editor();
    let map = place("map", Shape::Map);
    author.doc.step(9, |doc, now| {
        doc.put(now, &map, Key::Name("card"), Held::Container(Shape::Map))
    });
    let mut editor = author.copy(3);
    editor.doc.set_in(10, "card", "new", "1");
    rival.doc.set(3, "card", "0");
    author
        .doc
        .apply(at(3), &rival.doc.full_update(), Origin::REMOTE)
        .unwrap();
    author.undo();
    assert_eq!(author.sync(&mut editor), json!(0));
    rival.doc.delete(4, "card");
    assert_eq!(author.sync(&mut rival), json!({"new": 1}));
}

#[test]
fn replicas_that_differ_under_a_reused_id_stop_reverting_each_other() {
    let (mut author, editor) = author_and_editor();
    let mut twin = author.copy(2);
    twin.doc.set(2, "other", "1");
    author.undo();
    let mut docs = [(editor, 3), (twin, 4)].map(|(user, node)| {
        let mut doc = doc(node);
        doc.merge(user.doc.doc()).unwrap();
        doc.merge(author.doc.doc()).unwrap();
        doc
    });
    for _ in 0..100 {
        let update = docs[0].update_since(docs[1].context());
        docs[1].join(&update).unwrap();
        docs.reverse();
    }
    assert_eq!(docs[0].context(), docs[1].context());
}

#[test]
fn a_counter_from_a_clock_at_zero_stays_a_counter_beside_an_undone_map() {
    let (mut author, mut other) = (User::new(1), User::new(2));
    author.doc.set_in(1, "card", "title", "1");
    author.undo();
    let create = |doc: &mut Doc| {
        doc.put(
            Micros::ZERO,
            &place("map", Shape::Map),
            Key::Name("card"),
            Held::Container(Shape::Counter),
        )
    };
    other
        .doc
        .transact(Micros::ZERO, Origin::NONE, create)
        .unwrap();
    assert_eq!(author.sync(&mut other), json!(0));
}

#[test]
fn a_saved_write_from_a_clock_in_nanoseconds_can_be_synced() {
    let mut author = User::new(1);
    let now = Micros(1_800_000_000_000_000_000);
    let write = |doc: &mut Doc| {
        doc.put(
            now,
            &place("map", Shape::Map),
            Key::Name("card"),
            Held::Json("7"),
        )
    };
    author.doc.transact(now, Origin::NONE, write).unwrap();
    assert_eq!(author.copy(2).sync(&mut User::new(3)), json!(7));
}
