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
    /// What it adds to the counter `total`.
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
    /// At most sums, which the new sum replaces.
    Sums,
}

impl Edit {
    fn removes(&self, write: &Write) -> bool {
        let Some(rest) = write.path.as_ref().relative_to(self.target.as_ref()) else {
            return false;
        };
        match &self.removes {
            Removes::Nothing | Removes::Sums => false,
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
                self.is_discarded(before, id)
                    && self
                        .obstacle(before, id)
                        .is_some_and(|(entry, _)| self.winner(after, entry).is_some())
            };
            let is_replaced = || match write.content {
                Content::Position => write.path.is_under(&edit.target),
                Content::Sum(_) => {
                    matches!(edit.removes, Removes::Sums)
                        && write.path.is_under(&edit.target)
                        && own.is_some_and(|own| self.changes[own].replica == write.dot.replica)
                }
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
        let amount = self.total(after) - self.total(before);
        Property::Intention.require(
            tokens == edit.tokens.iter().copied().collect() && amount == edit.amount,
            || format!("{edit:?} shows {tokens:?} and adds {amount}"),
        )?;
        if let Some(own) = own {
            self.changes[own].amount = amount;
        }
        Ok(())
    }

    /// Undo removes only what its session wrote, and restores only what its session removed.
    pub(super) fn check_undo(
        &mut self,
        before: &View,
        after: &View,
        own: Option<ChangeId>,
    ) -> Verdict {
        let Some(own) = own else { return Ok(()) };
        for id in before.writes().filter(|&id| !after.holds(id)) {
            if self.is_discarded(before, id) {
                self.changes[own].leftovers.push(id);
            }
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
        for id in before.writes() {
            // The undo can uncover a concurrent value further out, which discards the write.
            let is_covered = || {
                matches!(self.obstacle(after, id), Some((_, Some(_))))
                    && self.is_discarded(after, id)
            };
            let is_right = if after.holds(id) {
                self.obstacle(before, id).is_some()
                    || !matches!(self.obstacle(after, id), Some((_, None)))
                    || self.write(id).content == Content::Position
            } else {
                self.write(id).is_sum()
                    || copies(id).any(|copy| is_own(copy.change))
                    || self.is_discarded(before, id)
                    || is_covered()
            };
            Property::OwnUndo.require(is_right, || {
                format!("change {own} undid {:?}", self.write(id))
            })?;
        }
        for &id in &self.changes[own].added {
            let was_removed = copies(id).any(|copy| copy.removed_by.iter().copied().any(is_own));
            Property::OwnUndo.require(was_removed || self.write(id).is_sum(), || {
                format!("change {own} restored {:?}", self.write(id))
            })?;
        }
        let amount = self.total(after) - self.total(before);
        let earlier = self
            .changes
            .iter()
            .filter(|change| change.session == session);
        let (net, most) = earlier.fold((amount, 0), |(net, most), change| {
            (
                net + change.amount,
                most + if change.kind == Kind::Edit {
                    change.amount
                } else {
                    0
                },
            )
        });
        Property::OwnUndo.require((0..=most).contains(&net) || self.has_reuse, || {
            format!("session {session} added {most} and keeps {net}")
        })?;
        self.changes[own].amount = amount;
        Ok(())
    }

    /// A repair corrects sums, restores containers that undo removed, and removes what deleted containers left.
    /// Returns the rare situations among these.
    pub(super) fn check_repair(
        &mut self,
        before: &View,
        after: &View,
        own: Option<ChangeId>,
    ) -> Verdict<Vec<&'static str>> {
        let (Some(own), mut reached) = (own, Vec::new()) else {
            return Ok(Vec::new());
        };
        for &id in &self.changes[own].added {
            let write = self.write(id);
            // An undo of several steps can restore a container and remove it again, so its tombstone is not seen here.
            let has_undone = |session| {
                let mut changes = self.changes.iter().enumerate();
                changes.any(|(id, change)| {
                    change.kind == Kind::Undo && change.session == session && after.has_part_of(id)
                })
            };
            let was_undone = |entry| {
                let mut removals = self
                    .writes_at(entry)
                    .flat_map(|value| &self.records[value].removed_by);
                removals.any(|&change| has_undone(self.changes[change].session))
            };
            let is_restored = write.is_container()
                && write.time == Micros::ZERO
                && write.entry.is_some_and(was_undone);
            Property::Intention.require(is_restored || write.is_sum(), || {
                format!("a repair wrote {write:?}")
            })?;
            reached.push(if is_restored {
                "undone container restored"
            } else {
                "sum corrected"
            });
        }
        if self.record_repair_removals(before, after, own) {
            reached.push("leftover removed");
        }
        Ok(reached)
    }

    /// A reconciliation keeps a copy of everything that its replica held.
    pub(super) fn check_reconciliation(
        &mut self,
        before: &View,
        after: &View,
        own: Option<ChangeId>,
    ) -> Verdict {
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
        if let Some(own) = own {
            self.record_repair_removals(before, after, own);
        }
        for id in before.writes() {
            let copies = self.copies[self.records[id].original].iter().copied();
            let kept: Vec<WriteId> = copies.filter(|&copy| after.holds(copy)).collect();
            if self.write(id).is_sum() || !kept.is_empty() {
                self.records[id]
                    .replaced_by
                    .extend(kept.iter().filter(|_| !after.holds(id)));
                continue;
            }
            // The end of the step may have removed the copy as a leftover.
            let own = own.filter(|_| self.is_discarded(after, id));
            Property::Durability.require(own.is_some(), || {
                format!("reconciling lost {:?}", self.write(id))
            })?;
            self.records[id].has_lost_tombstone = true;
        }
        Ok(())
    }

    /// Attributes to a repair the removals that it may make. Returns whether it removed a leftover.
    fn record_repair_removals(&mut self, before: &View, after: &View, own: ChangeId) -> bool {
        let mut has_swept = false;
        self.changes[own].floor.clone_from(&after.floor);
        for id in 0..self.records.len() {
            let write = self.write(id);
            let is_new = before.holds(id)
                || !before.version.contains(write.dot)
                || self.changes[own].kind == Kind::Reconciliation;
            if after.holds(id) || !is_new || !after.version.contains(write.dot) {
                continue;
            }
            let is_own_sum = write.is_sum() && write.dot.replica == self.changes[own].replica;
            // A later update in the same call may have filled the entry again.
            let is_refilled = |&(entry, _): &(usize, _)| {
                self.writes_at(entry)
                    .all(|value| !after.holds(value) || !before.holds(value))
            };
            let is_leftover =
                write.enclosing.iter().any(is_refilled) && !self.must_return(after, id);
            if is_own_sum || is_leftover {
                if self.is_missing(after, id) {
                    has_swept |= !is_own_sum;
                    if let Some((entry, None)) = self.obstacle(after, id) {
                        self.changes[own].swept.push(entry);
                    }
                    self.remove(id, own);
                } else {
                    self.records[id].perhaps_removed_by.push(own);
                }
            }
        }
        has_swept
    }

    /// Whether a write lies in a container that was deleted.
    fn is_discarded(&self, view: &View, id: WriteId) -> bool {
        let mut enclosing = self.write(id).enclosing.iter();
        enclosing.any(|&(entry, _)| self.winner(view, entry).is_none())
            && !self.must_return(view, id)
    }
}
