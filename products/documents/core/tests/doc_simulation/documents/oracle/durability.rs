//! Acknowledged changes, and the test that the oracle notices the loss of any of them.

use quorate::crdt::VersionVector;
use quorate::crdt::doc::Doc;

use super::ledger::{ChangeId, Ledger, View, WriteId};
use super::{Oracle, Property, Verdict, Witness};

/// The store of the server, which detects reused IDs. Stores that documents only load do not.
const SERVER: u32 = 1;

/// How many saved values were taken out of a document on trial, and how often the oracle did not object.
#[derive(Clone, Copy, Debug, Default)]
pub(in super::super) struct Losses {
    pub(in super::super) tried: usize,
    /// The ledger alone allows their loss, because of a reused ID. They are required since the server has stored them.
    pub(in super::super) in_doubt: usize,
    pub(in super::super) excused: usize,
}

impl Witness {
    fn learned_by(&self, revision: u64) -> impl Iterator<Item = ChangeId> {
        let earlier = self
            .learned
            .iter()
            .take_while(move |(learned, _)| *learned <= revision);
        earlier.map(|(_, change)| *change)
    }
}

impl Oracle {
    /// Notes that a store has acknowledged a session's revision. Returns whether that covers any further change.
    pub(in super::super) fn acknowledge(
        &mut self,
        witness: &Witness,
        revision: u64,
        store: usize,
    ) -> bool {
        let mut is_new = false;
        for id in witness.learned_by(revision) {
            let saved_in = &mut self.ledger.changes[id].saved_in;
            is_new |= *saved_in & 1 << store == 0;
            *saved_in |= 1 << store;
        }
        is_new
    }

    /// The user has erased a store.
    pub(in super::super) fn forget_store(&mut self, store: usize) {
        for change in &mut self.ledger.changes {
            change.saved_in &= !(1 << store);
        }
    }

    /// A database has gone back from the version `lost` to the version `kept`.
    pub(in super::super) fn fail_over(&mut self, lost: &VersionVector, kept: &VersionVector) {
        self.at_server = View::default();
        for change in &mut self.ledger.changes {
            let is_lost = lost.contains(change.last()) && !kept.contains(change.last());
            // The lost rows may have held a renamed change under its new dots.
            change.is_lost_in_failover |= is_lost || change.is_renamed;
        }
    }

    /// Checks what a store holds, given a document that has loaded it.
    pub(in super::super) fn check_store(&mut self, doc: &Doc, store: usize) -> Verdict<View> {
        let view = self.ledger.read(doc, None)?;
        self.ledger.check_saved(&view, 1 << store)?;
        if 1 << store == SERVER {
            self.ledger.check_still_stored(&self.at_server, &view)?;
            self.at_server = view.clone();
        }
        Ok(view)
    }

    /// Checks that the other side of a link has the revision that it has confirmed.
    pub(in super::super) fn check_confirmed(
        &self,
        witness: &Witness,
        revision: u64,
        other: &Witness,
    ) -> Verdict {
        witness
            .learned_by(revision)
            .try_for_each(|change| self.ledger.check_kept(&other.view, change, false))
    }

    /// Checks that the final document has what any store acknowledged. Then takes each saved value out of it in turn.
    pub(in super::super) fn check_outcome(&self, view: &View) -> Verdict<Losses> {
        let ledger = &self.ledger;
        ledger.check_saved(view, u32::MAX)?;
        let is_saved = |&id: &WriteId| {
            let change = &ledger.changes[ledger.records[id].change];
            change.saved_in != 0
                && !change.is_lost_in_failover
                && ledger.is_visible(view, id)
                && !ledger.is_deleted(view, id)
        };
        let saved: Vec<WriteId> = view.writes().filter(is_saved).collect();
        let mut losses = Losses::default();
        // Of the hundreds of values in a bulk edit, a sample is enough.
        for &id in saved.iter().step_by(1 + saved.len() / 100) {
            let mut damaged = view.clone();
            damaged.held[id] = false;
            losses.tried += 1;
            if ledger.check_saved(&damaged, u32::MAX).is_ok() {
                losses.in_doubt += 1;
                losses.excused +=
                    usize::from(ledger.check_still_stored(&self.at_server, &damaged).is_ok());
            }
        }
        Ok(losses)
    }
}

impl Ledger {
    /// Checks a document that should have everything that was saved in one of the `stores`.
    fn check_saved(&self, view: &View, stores: u32) -> Verdict {
        self.check_held(view)?;
        for (id, change) in self.changes.iter().enumerate() {
            if change.saved_in & stores != 0 && !change.is_lost_in_failover {
                self.check_kept(view, id, change.saved_in & stores & SERVER != 0)?;
            }
        }
        Ok(())
    }

    /// Even under a reused ID, a write leaves the server's store only with a new tombstone for its dot, or with a full
    /// state whose tombstones were pruned.
    fn check_still_stored(&self, before: &View, after: &View) -> Verdict {
        let is_new = |&id: &ChangeId| {
            let replica = self.changes[id].replica;
            after.has_part_of(id)
                && !before.has_change(id)
                && after.version.get(replica) > before.version.get(replica)
        };
        let has_new_tombstone = |&id: &WriteId| {
            let record = &self.records[id];
            // A rival that made an event and removed it in one call has a tombstone for the dot too.
            let transient = record
                .rivals
                .iter()
                .filter(|&&rival| self.rival_write(id, rival).is_none());
            record.removed_by.iter().chain(transient).any(is_new)
        };
        let is_lost = |&id: &WriteId| {
            !after.holds(id)
                && !self.is_deleted(after, id)
                && !self.by_dot[&self.write(id).dot]
                    .iter()
                    .any(has_new_tombstone)
        };
        let lost = before
            .writes()
            .find(is_lost)
            .filter(|_| before.version.covers(&after.horizon));
        Property::Durability.require(lost.is_none(), || {
            format!(
                "the server no longer has {:?}",
                lost.map(|id| self.write(id))
            )
        })
    }

    /// Whether a change in the version removed a write. Under a reused ID, its tombstone can take effect late or never.
    fn is_deleted(&self, view: &View, id: WriteId) -> bool {
        self.records[id]
            .removed_by
            .iter()
            .any(|&change| view.has_part_of(change))
    }

    fn check_kept(&self, view: &View, id: ChangeId, is_at_server: bool) -> Verdict {
        let change = &self.changes[id];
        Property::Durability.require(
            view.version.contains(change.last()) || change.is_renamed,
            || format!("change {id}, {}, is not in {}", change.last(), view.version),
        )?;
        if !change.is_renamed && !change.is_contested {
            return Ok(());
        }
        // A reconciliation moves markers to another path.
        for &write in change
            .added
            .iter()
            .filter(|&&write| !self.write(write).is_marker())
        {
            let mut copies = self.copies[self.records[write].original].iter();
            let is_kept = copies.any(|&copy| {
                view.holds(copy)
                    || self.is_removed_after(view, copy, id)
                    || self.is_lost_undetected(view, copy, is_at_server)
            });
            Property::Durability.require(is_kept, || {
                format!("no copy is kept of {}", self.describe(view, write))
            })?;
        }
        Ok(())
    }

    /// Whether a user removed a write after the change `made`. A reconciliation drops the tombstone of that.
    fn is_removed_after(&self, view: &View, id: WriteId, made: ChangeId) -> bool {
        let record = &self.records[id];
        let mut removals = record.removed_by.iter();
        record.has_lost_tombstone
            || record
                .replaced_by
                .iter()
                .any(|&copy| self.is_removed(view, copy))
            || removals.any(|&change| {
                let has_arrived = view.has_part_of(change) || record.has_skipped_tombstone;
                change > made && (has_arrived || self.changes[change].is_renamed)
            })
    }

    /// Whether a write has lost to another event with its dot, in a case that the manual calls undetected.
    fn is_lost_undetected(&self, view: &View, id: WriteId, is_at_server: bool) -> bool {
        let is_undetected = |rival| {
            let is_live = |other: WriteId| self.records[other].removed_by.is_empty();
            !is_at_server || !is_live(id) || !self.rival_write(id, rival).is_some_and(is_live)
        };
        let mut rivals = self.records[id].rivals.iter();
        // A replica that held the rival in its place may since have reconciled, which drops the dot.
        let is_dropped = |rival: ChangeId| {
            self.changes[rival].is_renamed && !view.version.contains(self.write(id).dot)
        };
        rivals.any(|&rival| {
            (self.has_won(view, id, rival) || is_dropped(rival)) && is_undetected(rival)
        })
    }
}
