//! Derives the writes that a replica must hold from its version, by the rules of `docs/guides/conflicts.md`.

use super::ledger::{Change, ChangeId, Ledger, View, WriteId};
use super::write::{Content, EntryId};
use super::{Property, Verdict};

impl Ledger {
    /// A document holds a write exactly if its version has the write and no change that removed it.
    pub(super) fn check_held(&self, view: &View) -> Verdict {
        for (id, record) in self.records.iter().enumerate() {
            if view.holds(id) {
                let removes =
                    |&&change: &&ChangeId| view.has_change(change) && self.is_certain(change);
                let removal = record.removed_by.iter().find(removes);
                Property::Merge.require(removal.is_none() || !record.rivals.is_empty(), || {
                    format!("a removed write is held: {}", self.describe(view, id))
                })?;
            } else {
                Property::Merge.require(!self.is_missing(view, id), || {
                    format!("a write is missing: {}", self.describe(view, id))
                })?;
            }
        }
        Ok(())
    }

    /// Whether a write is absent without a reason.
    pub(super) fn is_missing(&self, view: &View, id: WriteId) -> bool {
        let record = &self.records[id];
        let is_explained = || {
            self.is_removed(view, id)
                || record.has_skipped_tombstone
                || record
                    .rivals
                    .iter()
                    .any(|&rival| self.has_won(view, id, rival))
        };
        !view.holds(id) && view.version.contains(record.write.dot) && !is_explained()
    }

    /// Under a reused ID, a replica can have the dot of a tombstone before it receives the write that was removed.
    /// It skips the tombstone, and so passes the removal on without it.
    pub(super) fn note_skipped_tombstones(&mut self, before: &View, after: &View) {
        if !self.has_reuse {
            return;
        }
        for (id, record) in self.records.iter_mut().enumerate() {
            let dot = record.write.dot;
            record.has_skipped_tombstone |= !before.version.contains(dot)
                && after.version.contains(dot)
                && !after.holds(id)
                && record
                    .removed_by
                    .iter()
                    .any(|&change| before.has_part_of(change));
        }
    }

    pub(super) fn is_removed(&self, view: &View, id: WriteId) -> bool {
        let record = &self.records[id];
        let mut removals = record.removed_by.iter();
        record.has_lost_tombstone || removals.any(|&change| view.has_part_of(change))
    }

    /// Whether a document can have taken a rival's event in place of the write with the same dot.
    pub(super) fn has_won(&self, view: &View, id: WriteId, rival: ChangeId) -> bool {
        if let Some(other) = self.rival_write(id, rival) {
            return view.holds(other) || self.is_removed(view, other);
        }
        // The rival's event is a tombstone, or one that the same call removed again.
        let Change {
            counters,
            added,
            removed,
            ..
        } = &self.changes[rival];
        counters.clone().count() > added.len() + removed.len()
            || self.may_lack_tombstones(rival)
            || !removed.iter().all(|&write| view.holds(write))
    }

    pub(super) fn rival_write(&self, id: WriteId, rival: ChangeId) -> Option<WriteId> {
        let same_dot = &self.by_dot[&self.write(id).dot];
        same_dot
            .iter()
            .copied()
            .find(|&other| self.records[other].change == rival)
    }

    /// The value of an entry: of the writes that a document holds, the one with the latest time. Without any, the
    /// marker of an undone container that has contents.
    pub(super) fn winner(&self, view: &View, entry: EntryId) -> Option<WriteId> {
        let held = || self.writes_at(entry).filter(|&id| view.holds(id));
        let latest = held()
            .filter(|&id| !self.write(id).is_marker())
            .max_by_key(|&id| {
                (
                    self.write(id).time,
                    self.write(id).dot.replica,
                    &self.write(id).payload,
                )
            });
        latest.or_else(|| {
            held().find(|&id| match self.write(id).content {
                Content::Undone(shape) => self.has_contents(view, entry, shape),
                _ => false,
            })
        })
    }

    fn has_contents(&self, view: &View, entry: EntryId, shape: u8) -> bool {
        let inside = self
            .by_container
            .get(&(entry, Some(shape)))
            .into_iter()
            .flatten();
        inside
            .filter(|&&id| view.holds(id))
            .map(|&id| self.write(id))
            .any(|write| match (write.content, write.entry) {
                (Content::Mark, _) => false,
                (_, Some(inner)) => self.winner(view, inner).is_some(),
                // All amounts are positive, so a counter with an addition is not zero.
                _ => true,
            })
    }

    /// The outermost entry around a write that does not hold its container, and the value that it holds instead.
    pub(super) fn obstacle(&self, view: &View, id: WriteId) -> Option<(EntryId, Option<WriteId>)> {
        self.write(id).enclosing.iter().find_map(|&(entry, shape)| {
            let winner = self.winner(view, entry);
            let fits = |winner| {
                shape.is_none_or(|shape| {
                    [Content::Container(shape), Content::Undone(shape)]
                        .contains(&self.write(winner).content)
                })
            };
            (!winner.is_some_and(fits)).then_some((entry, winner))
        })
    }

    pub(super) fn is_visible(&self, view: &View, id: WriteId) -> bool {
        let wins = |entry| self.winner(view, entry) == Some(id);
        view.holds(id) && self.write(id).entry.is_none_or(wins) && self.obstacle(view, id).is_none()
    }

    pub(super) fn writes_at(&self, entry: EntryId) -> impl Iterator<Item = WriteId> {
        self.by_entry.get(&entry).into_iter().flatten().copied()
    }

    /// Under a reused ID, a store cannot tell what pruned tombstones have removed, so deleted data can come back.
    fn may_lack_tombstones(&self, id: ChangeId) -> bool {
        self.has_reuse && self.pruned.contains(self.changes[id].first())
    }

    /// Whether every version with the dots of a change has the change itself, with all its tombstones.
    fn is_certain(&self, id: ChangeId) -> bool {
        let change = &self.changes[id];
        let keeps_its_dot = |&write: &WriteId| {
            let record = &self.records[write];
            record.rivals.is_empty() && !self.changes[record.change].is_renamed
        };
        !change.is_contested
            && !self.may_lack_tombstones(id)
            && change.removed.iter().all(keeps_its_dot)
    }
}
