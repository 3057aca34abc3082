//! Hidden edits: a replica sweeps nothing else by itself, and a new reader gets none, and an undo shows only copies.

use quorate::crdt::doc::Doc;

use super::ledger::{ChangeId, Ledger, View, WriteId};
use super::write::Content;
use super::{Oracle, Property, Verdict};

impl Ledger {
    /// Records the events that a replica made while it merged or answered. They may only remove hidden edits.
    pub(super) fn enter_sweep(&mut self, before: &View, after: &View, own: ChangeId) -> Verdict {
        let added = &self.changes[own].added;
        Property::Intention.require(added.is_empty(), || "a merge has written".into())?;
        // The replica may have received an edit in the same call.
        for id in 0..self.records.len() {
            let is_gone = before.holds(id) && !after.holds(id) && !self.is_removed(after, id);
            if is_gone || self.is_missing(after, id) {
                // Otherwise the check of the held writes reports it, unless a reused ID explains it.
                if self.is_in_deleted_container(after, id) {
                    self.remove(id, own);
                }
            }
        }
        let is_needless = self.changes[own].removed.is_empty() && !self.has_reuse;
        Property::Intention.require(!is_needless, || "a merge has made an event".into())
    }

    /// Checks that an undo shows no event that was hidden, which a concurrent sweep could remove.
    pub(super) fn check_uncovered(&self, before: &View, after: &View) -> Verdict {
        let is_uncovered = |&id: &WriteId| {
            after.holds(id)
                && !self.write(id).is_marker()
                && self.is_in_deleted_container(before, id)
                && !self.is_in_deleted_container(after, id)
        };
        let uncovered = before.writes().find(is_uncovered);
        Property::OwnUndo.require(uncovered.is_none(), || {
            format!("a sweep can undo {:?}", uncovered.map(|id| self.write(id)))
        })
    }

    /// A container that has lost a conflict, or whose creation was undone, is not deleted.
    pub(super) fn is_in_deleted_container(&self, view: &View, id: WriteId) -> bool {
        self.write(id).enclosing.iter().any(|&(entry, shape)| {
            let held = || {
                self.writes_at(entry)
                    .filter(|&id| view.holds(id))
                    .map(|id| self.write(id))
            };
            let has = |content| held().any(|write| write.content == content);
            shape.is_some_and(|shape| {
                let is_undone =
                    has(Content::Undone(shape)) && held().all(super::write::Write::is_marker);
                !has(Content::Container(shape)) && !is_undone
            })
        })
    }
}

impl Oracle {
    /// Checks a replica that has never had a deleted container, and has synced with another.
    pub(in super::super) fn check_new_reader(&mut self, reader: &Doc) -> Verdict {
        let view = self.ledger.read(reader, None)?;
        let ledger = &self.ledger;
        let is_hidden = |&id: &WriteId| {
            !ledger.write(id).is_marker() && ledger.is_in_deleted_container(&view, id)
        };
        let hidden = view.writes().find(is_hidden);
        Property::Erasure.require(hidden.is_none(), || {
            format!("a new reader has {:?}", hidden.map(|id| ledger.write(id)))
        })
    }
}
