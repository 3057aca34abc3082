//! Edits that a merge makes necessary, and the removal of leftovers.
//!
//! Undo removes a container that it leaves empty. Another replica may write into that container at the same time,
//! and its edit must not be lost. Such a removal has a tombstone at the path of the container's register, whereas a
//! deletion has one at the path of its entry or above. Whichever replica sees both the removal and the edit creates
//! the container again.

use alloc::vec::Vec;
use core::mem;

use super::ancestors::Ancestors;
use super::layout::{self, is_container, register_path};
use super::notes::ALL;
use super::register::REGISTER;
use super::{Doc, DocError, DocRule, Held, Place};
use crate::Micros;
use crate::encoding::sorted;
use crate::path_order::order_of;
use crate::text::distinct;
use crate::{Dot, LiveEvent, Path, Record};

/// So many paths can always wait for a repair. In a large document more can, until searching all of it is cheaper.
const MOST_WAITING: usize = 256;

impl Doc {
    /// Makes the corrective edits that a document can need after a merge, such as restoring a container that was undone
    /// while another replica wrote into it. You do not need to call it: every merge does.
    ///
    /// - A container that undo removed comes back if another replica wrote into it at the same time.
    /// - If another replica cleared a counter while this one added to it, only the addition remains.
    ///
    /// # Errors
    ///
    /// Fails if a correction is needed and the replica ID is in use elsewhere or exhausted, or if a corrected counter
    /// would overflow.
    pub fn repair(&mut self, now: Micros) -> Result<(), DocError> {
        self.repair_at(Some(now))
    }

    /// Removes hidden edits that were made inside containers while another replica deleted those containers.
    ///
    /// Such edits only take space. Returns whether there were any. O(n).
    ///
    /// # Errors
    ///
    /// Fails if there is something to remove and the replica ID is in use elsewhere or exhausted, or if
    /// [`repair`](Self::repair) fails.
    pub fn sweep(&mut self, now: Micros) -> Result<bool, DocError> {
        self.repair(now)?;
        let (_, entries) = self.leftovers(&[Path::root()]);
        self.untracked(|doc| {
            for entry in &entries {
                doc.record(now, entry, None, ALL)?;
            }
            Ok(!entries.is_empty())
        })
    }

    /// [`repair`](Self::repair) for a caller that may not know the time.
    pub(super) fn repair_at(&mut self, now: Option<Micros>) -> Result<(), DocError> {
        if self.orphans.is_empty() && !self.sums.needs_correction() {
            return Ok(());
        }
        self.untracked(|doc| {
            doc.correct_sums(now)?;
            let under = outermost(mem::take(&mut doc.orphans));
            let (places, entries) = doc.leftovers(&under);
            if places.is_empty() || !doc.keeps(DocRule::UndoneContainerReturns) {
                return Ok(());
            }
            doc.revive(&places, &doc.undone_registers(&entries))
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
        let most = MOST_WAITING.max(self.store.live_len() / 8);
        self.orphans
            .extend(added.iter().filter(is_nested).take(most + 1).cloned());
        if self.orphans.len() > most {
            self.orphans = Vec::from([Path::root()]);
        }
    }

    /// The containers under these paths that hold something and lie in an empty entry, and the outermost such entries
    /// in order.
    fn leftovers(&self, under: &[Path]) -> (Vec<Place>, Vec<Path>) {
        let (mut places, mut entries) = (Vec::new(), Vec::new());
        let (mut last, mut ancestors) = (None::<Path>, Ancestors::default());
        for under in under {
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
                let gone = ancestors.first_failing(&place, &mut |entry, _| !self.is_vacant(entry));
                if let Some(entry) = gone {
                    if entries.last() != Some(entry) {
                        entries.push(entry.clone());
                    }
                    places.push(place);
                }
            }
        }
        (places, distinct(entries))
    }

    /// Creates the containers around these places again, as far as their registers are among the `undone`.
    fn revive(&mut self, places: &[Place], undone: &[Path]) -> Result<(), DocError> {
        let (mut ancestors, mut result) = (Ancestors::default(), Ok(()));
        for place in places {
            ancestors.first_failing(place, &mut |entry, shape| {
                let register = register_path(entry.as_ref());
                if self.store.is_live_under(&register) {
                    return true;
                }
                if undone.binary_search(&register).is_err() {
                    return false;
                }
                // With the earliest time, it loses to any concurrent write.
                result = self.write(Micros::ZERO, &register, &Held::Container(shape).to_value());
                result.is_ok()
            });
            result?;
        }
        Ok(())
    }

    /// The registers in these entries that an undo emptied, and no deletion is known to have followed. Both lists
    /// are sorted, and no entry lies in another.
    ///
    /// Clocks cannot be trusted to tell which came last. In doubt the container comes back, which loses nothing.
    fn undone_registers(&self, entries: &[Path]) -> Vec<Path> {
        debug_assert!(entries.is_sorted_by(|one, next| one < next && !next.is_under(one)));
        let (mut records, mut paths) = (Vec::new(), Vec::new());
        for record in self.store.journal() {
            let path = &record.path;
            let (before, rest) = entries.split_at(entries.partition_point(|entry| entry < path));
            if before.last().is_some_and(|entry| path.is_under(entry))
                || rest.first().is_some_and(|entry| entry.is_under(path))
            {
                records.push(record);
                paths.push(path.as_bytes());
            }
        }
        if !paths.iter().any(|path| path.ends_with(&REGISTER)) {
            return Vec::new();
        }
        // The tombstones at the current path come last, and those at the paths above it before them.
        let (mut covering, mut undone) = (Vec::<Tombstones<'_>>::new(), Vec::new());
        for same in order_of(&paths).chunk_by(|&one, &next| paths[one] == paths[next]) {
            let here = Tombstones::of(&records, same);
            while covering
                .pop_if(|last| !here.path.is_under(last.path))
                .is_some()
            {}
            // A write that replaced another has a tombstone at the register too, but was removed in turn.
            let stands = |&undo: &Dot| {
                !here.remove(undo)
                    && !covering
                        .iter()
                        .any(|above| above.remove(undo) || above.follow(undo))
            };
            if here.path.as_bytes().ends_with(&REGISTER) && here.dots.iter().any(stands) {
                undone.push(here.path.clone());
            }
            covering.push(here);
        }
        undone
    }

    fn is_vacant(&self, entry: &Path) -> bool {
        !self.store.is_live_under(&register_path(entry.as_ref()))
    }
}

/// The tombstones at one path.
struct Tombstones<'a> {
    path: &'a Path,
    /// Their own dots, sorted.
    dots: Vec<Dot>,
    /// The dots that they remove, sorted.
    kills: Vec<Dot>,
}

impl<'a> Tombstones<'a> {
    /// Of the records at these ascending indices of a list that is sorted by dot.
    fn of(records: &[&'a Record], indices: &[usize]) -> Self {
        let (mut dots, mut kills) = (Vec::new(), Vec::new());
        for &index in indices {
            dots.push(records[index].dot);
            kills.extend_from_slice(&records[index].kills);
        }
        debug_assert!(dots.is_sorted());
        Self {
            path: &records[indices[0]].path,
            dots,
            kills: sorted(kills),
        }
    }

    /// Whether one of them removes an event.
    fn remove(&self, dot: Dot) -> bool {
        self.kills.binary_search(&dot).is_ok()
    }

    /// Whether one of them is a later event of the same replica.
    fn follow(&self, dot: Dot) -> bool {
        let (Ok(next) | Err(next)) = self.dots.binary_search(&dot);
        let next = self.dots.get(next);
        next.is_some_and(|next| next.replica == dot.replica)
    }
}

/// The paths that lie under none of the others, in order.
pub(super) fn outermost(paths: Vec<Path>) -> Vec<Path> {
    let mut outermost = Vec::new();
    for path in distinct(paths) {
        if outermost.last().is_none_or(|outer| !path.is_under(outer)) {
            outermost.push(path);
        }
    }
    outermost
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use super::*;
    use crate::doc::Shape;
    use crate::{NodeId, ReplicaId};

    #[test]
    fn too_many_waiting_paths_become_one_search_of_the_document() {
        for (live, most) in [(1, 256), (2_400, 300)] {
            let (mut doc, set) = (
                Doc::new(ReplicaId::first(NodeId(1))),
                Place::new("a", Shape::Set).unwrap(),
            );
            let nested = Path::of(["a", "M", "b", "M", "c", "R"]);
            doc.find_orphans(core::slice::from_ref(&nested), &[]);
            assert!(
                doc.orphans.is_empty(),
                "without a tombstone, no container is missing"
            );
            // The second addition of "0" leaves a tombstone.
            for element in (0..live).chain([0]) {
                doc.add(Micros(1), &set, &element.to_string()).unwrap();
            }
            for (paths, expected) in [
                (most, alloc::vec![nested.clone(); most]),
                (most + 1, Vec::from([Path::root()])),
                (most + 9, Vec::from([Path::root()])),
            ] {
                doc.find_orphans(&alloc::vec![nested.clone(); paths], &[]);
                assert_eq!(
                    mem::take(&mut doc.orphans),
                    expected,
                    "{paths} paths, {live} events"
                );
            }
        }
    }
}
