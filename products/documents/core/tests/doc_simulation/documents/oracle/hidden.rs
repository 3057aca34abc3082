//! Hidden edits: an undo shows only copies of them.

use super::ledger::{Ledger, View, WriteId};
use super::write::Content;
use super::{Property, Verdict};

impl Ledger {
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
    fn is_in_deleted_container(&self, view: &View, id: WriteId) -> bool {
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
