//! Checks the writes and removals that a replica makes in a call of its own.

use std::collections::BTreeSet;

use quorate::Micros;
use quorate::crdt::Path;

use super::ledger::{ChangeId, Kind, Ledger, View, WriteId};
use super::write::{Content, FIRST_VALUE, Token, Write};
use super::{Property, Verdict};

/// What a user asked for.
#[derive(Debug)]
pub(in super::super) struct Edit {
    /// The path of a container, or of a key, an item or an element.
    pub(in super::super) target: Path,
    pub(in super::super) removes: Removes,
    pub(in super::super) tokens: Vec<Token>,
    /// The indices of the characters that it types or formats.
    pub(in super::super) characters: Option<std::ops::Range<usize>>,
    /// What it adds to the counter at its target.
    pub(in super::super) amount: i128,
    pub(in super::super) time: Micros,
}

/// Which of the writes under its target an edit removes.
#[derive(Debug)]
pub(in super::super) enum Removes {
    Nothing,
    Everything,
    /// Everything but the position of the item.
    Value,
    /// Those whose next path segment starts with a byte in this range. A map, a list and a counter can share a path.
    Keys(std::ops::RangeInclusive<u8>),
    Tokens(BTreeSet<Token>),
    /// The additions to the counter.
    Additions,
}

impl Edit {
    fn removes(&self, write: &Write) -> bool {
        let Some(rest) = write.owner.as_ref().relative_to(self.target.as_ref()) else {
            return false;
        };
        match &self.removes {
            Removes::Nothing => false,
            Removes::Additions => write.counter().as_ref() == Some(&self.target),
            Removes::Everything => true,
            Removes::Value => write.content != Content::Position || rest.segments().count() > 3,
            Removes::Keys(range) => range.contains(&rest.as_bytes()[0]),
            Removes::Tokens(tokens) => write.token().is_some_and(|token| tokens.contains(&token)),
        }
    }
}

impl Ledger {
    /// An edit writes its tokens, and removes what its replica has seen at its target and nothing else.
    pub(super) fn check_edit(
        &mut self,
        edit: &Edit,
        before: &View,
        after: &View,
        own: Option<ChangeId>,
    ) -> Verdict {
        for id in before.writes() {
            let (write, is_gone) = (self.write(id), !after.holds(id));
            // Creating a container discards what a deleted one left there.
            let is_leftover = || {
                let mut around = write
                    .enclosing
                    .iter()
                    .map(|&(entry, _)| entry)
                    .chain(write.entry);
                around.any(|entry| {
                    self.winner(before, entry).is_none() && self.winner(after, entry).is_some()
                })
            };
            let is_replaced = || match write.content {
                // Its user checks that every other character keeps its attributes.
                Content::Mark => write.owner == edit.target,
                Content::Position => write.path.is_under(&edit.target),
                _ => false,
            };
            let is_right = if edit.removes(write) {
                is_gone || self.obstacle(before, id).is_some()
            } else {
                !is_gone || is_replaced() || is_leftover()
            };
            Property::Intention.require(is_right, || {
                format!("{edit:?} and {write:?}, which is gone: {is_gone}")
            })?;
            if let Some(own) = own.filter(|_| is_gone) {
                self.remove(id, own);
            }
        }
        let added = own.map_or(&[][..], |own| &self.changes[own].added);
        let is_visible = |&&id: &&WriteId| {
            let write = self.write(id);
            self.is_visible(after, id)
                && write.path.is_under(&edit.target)
                && (write.time == edit.time || write.token() < Some(FIRST_VALUE))
        };
        let tokens: BTreeSet<Token> = added
            .iter()
            .filter(is_visible)
            .filter_map(|&id| self.write(id).token())
            .collect();
        Property::Intention.require(tokens == edit.tokens.iter().copied().collect(), || {
            format!("{edit:?} shows {tokens:?}")
        })?;
        self.check_additions(edit, after, added)
    }

    /// Undo removes only what its session wrote, and restores only what its session removed.
    ///
    /// It may also write and collect marks of an attribute that its session has changed in that text. The model in
    /// `documents/doc/marks/undo.rs` checks their effect on each character.
    pub(super) fn check_undo(
        &mut self,
        before: &View,
        after: &View,
        own: Option<ChangeId>,
    ) -> Verdict {
        let Some(own) = own else { return Ok(()) };
        for id in before.writes().filter(|&id| !after.holds(id)) {
            self.remove(id, own);
        }
        let session = self.changes[own].session;
        let is_own = |change: ChangeId| {
            let change = &self.changes[change];
            change.session == session && matches!(change.kind, Kind::Edit | Kind::Undo)
        };
        // The copies of a write that have its time.
        let copies = |id: WriteId| {
            let all = self.copies[self.records[id].original]
                .iter()
                .map(|&copy| &self.records[copy]);
            let time = self.write(id).time;
            all.filter(move |copy| copy.write.time == time)
        };
        let is_reformatted = |id: WriteId| {
            let write = self.write(id);
            let is_earlier_own = |change: ChangeId| change != own && is_own(change);
            let is_touched = |&other: &WriteId| {
                let record = &self.records[other];
                let mut removals = record.removed_by.iter();
                record.write.attribute().0 == write.attribute().0
                    && (is_earlier_own(record.change) || removals.any(|&it| is_earlier_own(it)))
            };
            write.content == Content::Mark && self.marks[&write.owner].iter().any(is_touched)
        };
        // Whether this change repeats the session's deletion of the container in an entry.
        let is_deleted_again = |entry| {
            let mut values = self
                .writes_at(entry)
                .filter(|&id| before.holds(id) && !after.holds(id));
            let mut removals = self
                .writes_at(entry)
                .flat_map(|id| &self.records[id].removed_by);
            values.any(|id| {
                self.changes[self.records[id].change].kind != Kind::Edit
                    || self.write(id).is_marker()
            }) && removals.any(|&change| is_own(change) && self.changes[change].kind == Kind::Edit)
        };
        for id in before.writes() {
            let write = self.write(id);
            if write.is_marker()
                || write
                    .enclosing
                    .iter()
                    .any(|&(entry, _)| is_deleted_again(entry))
            {
                continue;
            }
            if let Some(entry) = write
                .entry
                .filter(|_| write.is_container() && !after.holds(id))
            {
                let is_creation = self.changes[self.records[id].change].kind == Kind::Edit;
                let is_marked = self.writes_at(entry).any(|other| after.holds(other));
                Property::Conflicts.require(
                    is_marked || !is_creation || !self.is_visible(before, id) || self.has_reuse,
                    || format!("change {own} would lose a concurrent edit in {write:?}"),
                )?;
            }
            let is_right = if after.holds(id) {
                self.obstacle(before, id).is_some()
                    || !matches!(self.obstacle(after, id), Some((_, None)))
                    || matches!(write.content, Content::Position | Content::Mark)
            } else {
                copies(id).any(|copy| is_own(copy.change))
                    || self.records[id].repeated_by.iter().copied().any(is_own)
                    || is_reformatted(id)
            };
            Property::OwnUndo.require(is_right, || {
                format!("change {own} undid {:?}", self.write(id))
            })?;
        }
        for &id in &self.changes[own].added {
            let was_removed = copies(id).any(|copy| copy.removed_by.iter().any(|&it| is_own(it)));
            let is_new = self.copies[self.records[id].original][0] == id;
            let is_right =
                was_removed || self.write(id).is_marker() || is_new && is_reformatted(id);
            Property::OwnUndo.require(is_right, || {
                format!("change {own} restored {:?}", self.write(id))
            })?;
        }
        Ok(())
    }

    /// A reconciliation keeps a copy of everything that its replica held.
    pub(super) fn check_reconciliation(&mut self, before: &View, after: &View) -> Verdict {
        self.has_reuse = true;
        for (id, change) in self.changes.iter_mut().enumerate() {
            change.is_renamed |=
                before.has_part_of(id) && (!after.has_change(id) || change.is_contested);
        }
        for id in 0..self.records.len() {
            if self.is_missing(after, id) && self.is_removed(before, id) {
                self.records[id].has_lost_tombstone = true;
            }
        }
        for id in before.writes() {
            let copies = self.copies[self.records[id].original].iter().copied();
            let kept: Vec<WriteId> = copies.filter(|&copy| after.holds(copy)).collect();
            Property::Durability.require(self.write(id).is_marker() || !kept.is_empty(), || {
                format!("reconciling lost {:?}", self.write(id))
            })?;
            self.records[id]
                .replaced_by
                .extend(kept.iter().filter(|_| !after.holds(id)));
        }
        Ok(())
    }
}
