//! Edits that a merge makes necessary, and the removal of leftovers.
//!
//! Undo removes a container that it leaves empty. Another replica may write into that container at the same time,
//! and its edit must not be lost. Such a removal has a tombstone at the path of the container's register, whereas a
//! deletion has one at the path of its entry or above. Whichever replica sees both the removal and the edit creates
//! the container again.

use alloc::vec::Vec;
use core::mem;

use super::layout::{self, is_container, register_path};
use super::notes::ALL;
use super::register::REGISTER;
use super::{Doc, DocError, DocRule, Held, Place};
use crate::Micros;
use crate::crdt::{LiveEvent, Path, Record};

/// The most paths that wait for a call of [`Doc::repair`]. With more, it searches the whole document.
const MOST_WAITING: usize = 256;

impl Doc {
    /// Makes the edits that merges have made necessary. Call it after merging;
    /// [`SyncedDoc`](crate::crdt::sync::SyncedDoc) does.
    ///
    /// - A container that undo removed comes back if another replica wrote into it at the same time.
    /// - If another replica cleared a counter while this one added to it, only the addition remains.
    pub fn repair(&mut self, now: Micros) -> Result<(), DocError> {
        if self.orphans.is_empty() && !self.sums.needs_correction() {
            return Ok(());
        }
        self.untracked(|doc| {
            doc.correct_sums(now)?;
            let under = mem::take(&mut doc.orphans);
            if !doc.keeps(DocRule::UndoneContainerReturns) {
                return Ok(());
            }
            for path in &under {
                for (_, place) in doc.leftovers(path) {
                    doc.revive(&place)?;
                }
            }
            Ok(())
        })
    }

    /// Removes what was written into containers while another replica deleted them. It is hidden and only takes
    /// space. O(n). Returns whether there was anything.
    pub fn sweep(&mut self, now: Micros) -> Result<bool, DocError> {
        self.repair(now)?;
        let leftovers = self.leftovers(&Path::root());
        self.untracked(|doc| {
            for (entry, _) in &leftovers {
                doc.record(now, entry, None, ALL)?;
            }
            Ok(!leftovers.is_empty())
        })
    }

    /// Notes where a merge may have left events without their container.
    pub(super) fn find_orphans(&mut self, added: &[Path], removed: &[LiveEvent]) {
        if self.store.journal_len() == 0 {
            return;
        }
        for event in removed.iter().filter(|event| is_container((*event).into())) {
            let entry = layout::parent(event.path.as_ref(), 1).to_path();
            if self.contents(&entry).next().is_some() {
                self.orphans.push(entry);
            }
        }
        let is_nested = |path: &&Path| layout::entries_around((*path).as_ref()).next().is_some();
        self.orphans.extend(
            added
                .iter()
                .filter(is_nested)
                .take(MOST_WAITING + 1)
                .cloned(),
        );
        if self.orphans.len() > MOST_WAITING {
            self.orphans = Vec::from([Path::root()]);
        }
    }

    /// The containers under a path that hold something and lie in an empty entry, each with that entry.
    fn leftovers(&self, under: &Path) -> Vec<(Path, Place)> {
        let mut leftovers = Vec::new();
        let mut last: Option<Path> = None;
        for live in self.contents(under) {
            // Most events lie in the same container as the one before.
            let within = last.as_ref();
            let within = within.and_then(|last| live.path.relative_to(last.as_ref())?.below(1));
            if within.is_some_and(|rest| [&[][..], &REGISTER].contains(&rest.as_bytes())) {
                continue;
            }
            let Some(place) = Place::around(live.path) else {
                continue;
            };
            last = Some(place.path.clone());
            // Where replicas disagree on what an entry holds, the other container may still come out.
            let gone = place.enclosing().find(|(entry, _)| self.is_vacant(entry));
            leftovers.extend(gone.map(|(entry, _)| (entry, place)));
        }
        leftovers
    }

    /// Creates the containers around a place again, as far as undo removed them.
    fn revive(&mut self, place: &Place) -> Result<(), DocError> {
        for (entry, shape) in place.enclosing() {
            if !self.is_vacant(&entry) {
                continue;
            }
            if !self.was_undone(&entry) {
                break;
            }
            let register = register_path(entry.as_ref());
            // With the earliest time, it loses to any concurrent write.
            self.write(Micros::ZERO, &register, &Held::Container(shape).to_value())?;
        }
        Ok(())
    }

    /// Whether an undo emptied an entry, and no deletion is known to have followed. O(tombstones).
    ///
    /// Clocks cannot be trusted to tell which came last. In doubt the container comes back, which loses nothing.
    fn was_undone(&self, entry: &Path) -> bool {
        let register = register_path(entry.as_ref());
        let journal = self.store.journal();
        let covering: Vec<&Record> = journal
            .filter(|record| register.is_under(&record.path))
            .collect();
        let mut at_register = covering.iter().filter(|record| record.path == register);
        at_register.any(|undo| {
            !covering.iter().any(|other| {
                // A write that replaced another has a tombstone at the register too, but was removed in turn.
                let is_later = other.dot.replica == undo.dot.replica && other.dot > undo.dot;
                other.kills.contains(&undo.dot) || is_later && other.path != register
            })
        })
    }

    fn is_vacant(&self, entry: &Path) -> bool {
        !self.store.is_live_under(&register_path(entry.as_ref()))
    }
}
