//! Taking edits from updates whose predecessors are lost.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::collections::by_replica::sorted_dots;
use quorate_crdt::text::{Deletion, Fragments, Texts};
use quorate_crdt::{Delta, Layout as _, Live, Path, Replicated as _, Tombstone, VersionVector};

use crate::doc::containers::counter::label::{Label, WHOLE, is_row, is_template_amount};
use crate::doc::migrations::is_repair;
use crate::doc::notes::NONE;
use crate::doc::paths::layout::{parent, register_path};
use crate::doc::paths::register::check_times;
use crate::doc::{Doc, DocError, Held, Place};

impl Doc {
    /// Makes the edits of updates again, as events of this replica, although they build on events that are missing.
    ///
    /// Merging them as they are would mark the missing events as seen, and other replicas would never send them.
    pub(crate) fn salvage(&mut self, updates: &[Delta]) -> Result<(), DocError> {
        let is_valid =
            |delta: &&Delta| Self::check_delta(delta).is_ok() && check_times(&delta.live).is_ok();
        let updates = || updates.iter().filter(is_valid);
        updates().for_each(|delta| self.adopt_templates(delta));
        // The tombstones of later updates name the original events of counters, so those are copied last.
        let (mut rows, mut unnamed, mut removed) = (Vec::new(), Vec::new(), Vec::new());
        let mut originals = (self.store.texts.clone(), self.store.context().clone());
        for delta in updates() {
            self.salvage_text(&mut originals, delta)?;
            for tombstone in delta
                .tombstones
                .iter()
                .filter(|tombstone| !tombstone.deletes_text())
            {
                let levels = if is_row(tombstone.path.as_ref()) {
                    2
                } else {
                    0
                };
                let under = parent(tombstone.path.as_ref(), levels).to_path();
                self.record(tombstone.at, &under, None, &|live| {
                    supersedes(tombstone, live)
                })?;
                removed.extend_from_slice(&tombstone.removes);
                unnamed.retain(|&row| !supersedes(tombstone, row));
            }
            for event in delta
                .live
                .iter()
                .filter(|&event| !event.is_text() && !is_repair(event.into()))
            {
                match Label::of(event.into()) {
                    None => self.record(event.at, &event.path, Some(&event.payload), NONE)?,
                    Some(Label::Unnamed) => unnamed.push(Live::from(event)),
                    Some(_) => rows.push(Live::from(event)),
                }
            }
        }
        let removed = sorted_dots(removed);
        for row in rows.into_iter().chain(unnamed) {
            // An amount that was merged as it is counts already, or was removed.
            if removed.binary_search(&row.dot).is_err() && !self.context().contains(row.dot) {
                self.salvage_row(row)?;
            }
        }
        self.create_lost_containers()?;
        self.build_indexes();
        Ok(())
    }

    /// Merges the events of each template with a counter as they are, which is safe because they build on nothing.
    ///
    /// The amounts of a template have no names, so a copy would count beside its original.
    fn adopt_templates(&mut self, delta: &Delta) {
        let mut templates = VersionVector::new();
        for event in &delta.live {
            let author = event.dot.replica;
            if is_template_amount(event.into()) && delta.since.get(author) == 0 {
                templates.raise(author, delta.upto.get(author));
            }
        }
        if templates.is_empty() {
            return;
        }
        // One event can hold the characters of several authors, and only a store can separate them.
        let (mut scratch, mut whole) = (Self::new(self.store.replica()), delta.clone());
        whole.since = VersionVector::new();
        let others = delta.upto.iter().filter(|it| templates.get(it.0) == 0);
        if scratch.apply(&whole).is_ok()
            && let Some(mut own) = scratch.store.delta_since(&others.collect())
        {
            (own.since, own.upto) = (VersionVector::new(), templates);
            // If that fails, the amounts are copied like any other.
            _ = self.apply(&own);
        }
    }

    fn salvage_row(&mut self, row: Live<'_>) -> Result<(), DocError> {
        let counter = parent(row.path, 2).to_path();
        self.copy_rows(&counter, &[row], &[])?;
        // Without its first addition, a running sum would count as deleted.
        if let Some(name) = Label::from_time(row.at).sum()
            && self.sum(&counter, name).first.is_none()
        {
            let label = Label::First {
                name,
                is_copy: true,
                upto: WHOLE,
            };
            self.write_row(&counter, label, 0)?;
        }
        Ok(())
    }

    /// Merges an update into texts that keep the original dots, which tombstones name, and repeats the effect here.
    fn salvage_text(
        &mut self,
        (texts, seen): &mut (Texts, VersionVector),
        delta: &Delta,
    ) -> Result<(), DocError> {
        let fragments = Fragments::of(&delta.live)
            .and_then(|fragments| fragments.inside(&|dot| delta.upto.contains(dot)));
        let deletions: Vec<Deletion> = delta.tombstones.iter().filter_map(Deletion::of).collect();
        let (at, mut result) = (
            delta
                .tombstones
                .last()
                .map_or(Micros::ZERO, |tombstone| tombstone.at),
            Ok(()),
        );
        texts.merge(
            fragments.unwrap_or_default(),
            seen,
            deletions,
            &mut |path, run, text, is_added| {
                result = result.and(if is_added {
                    self.restore_text(path, run, text)
                } else {
                    self.erase_text(at, path, &[(run.clone(), text).into()])
                });
            },
        );
        seen.join(&delta.upto);
        result
    }

    /// Creates the containers that have contents, are missing, and were not deleted.
    fn create_lost_containers(&mut self) -> Result<(), DocError> {
        let root = Path::root();
        let live = self.contents(&root).filter(|&live| {
            !Label::of(live).is_some_and(|label| label.is_marker() || label.is_cutoff())
        });
        let mut places: Vec<Place> = live.filter_map(Place::of).collect();
        places.dedup();
        for (entry, shape) in places.iter().flat_map(Place::enclosing) {
            let register = register_path(entry.as_ref());
            let deletes = |tombstone: &Tombstone| register.is_under(&tombstone.path);
            if !self.store.is_live_under(&register) && !self.store.tombstones().any(deletes) {
                // With the earliest time, it loses to any concurrent write.
                self.write(Micros::ZERO, &register, &Held::Container(shape).to_value())?;
            }
        }
        Ok(())
    }
}

/// Whether a tombstone removes an event, directly or through events that are lost.
///
/// The event may also be a copy made here, which no tombstone names. So an overwrite or a deletion covers everything
/// earlier at its path. A row has only one writer, so its unnamed sums follow each other whatever the clock says.
fn supersedes(tombstone: &Tombstone, live: Live<'_>) -> bool {
    let is_earlier = if is_row(tombstone.path.as_ref()) {
        [live.at, tombstone.at].map(Label::from_time) == [Label::Unnamed; 2]
            && live.dot.counter < tombstone.dot.counter
    } else {
        // Nothing replaces the amount of a template, and the undo of any addition has a later time at its path.
        live.at <= tombstone.at && !is_template_amount(live)
    };
    tombstone.removes.binary_search(&live.dot).is_ok()
        || (is_earlier && live.path.is_under(tombstone.path.as_ref()))
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_crdt::{Dot, ReplicaId};

    use super::*;
    use crate::doc::layout::row_path;
    use crate::doc::{Key, Shape};

    const AUTHOR: ReplicaId = ReplicaId::first(NodeId(1));

    #[test]
    fn a_tombstone_supersedes_what_it_names_and_what_came_earlier_at_its_path() {
        let (key, other) = (
            Path::of(["a", "M", "b", "R"]),
            Path::of(["a", "M", "c", "R"]),
        );
        let row = row_path(&Path::of(["a", "M"]), AUTHOR);
        // The tombstone has the counter 5 and the time 50, and names the counter 1.
        for (tombstone, path, counter, time, expected) in [
            (&key, &key, 1, 99, true),
            (&key, &key, 9, 50, true),
            (&key, &key, 2, 51, false),
            (&key, &other, 2, 49, false),
            (&row, &row, 4, 99, true),
            (&row, &row, 5, 49, false),
            (&row, &row, 6, 49, false),
            (&row, &row, 4, 1 << 62, false),
        ] {
            let tombstone = Tombstone {
                dot: Dot::new(AUTHOR, 5),
                path: tombstone.clone(),
                removes: [Dot::new(AUTHOR, 1)].into_iter().collect(),
                at: Micros(50),
            };
            let live = Live {
                dot: Dot::new(AUTHOR, counter),
                at: Micros(time),
                path: path.as_ref(),
                payload: &[],
            };
            assert_eq!(
                supersedes(&tombstone, live),
                expected,
                "{path}, {counter}, {time}"
            );
        }
    }

    #[test]
    fn an_invalid_update_is_not_salvaged() {
        let (mut author, map) = (Doc::new(AUTHOR), Place::new("a", Shape::Map).unwrap());
        author
            .put(Micros(1), &map, Key::Name("b"), Held::Json("1"))
            .unwrap();
        let valid = author.store.delta_since(&VersionVector::default()).unwrap();
        let (mut late, mut foreign) = (valid.clone(), valid.clone());
        late.live[0].at = Micros(u64::MAX);
        foreign.live[0].payload = [0, 0, b'{'].into();
        for (update, events) in [(valid, 1), (late, 0), (foreign, 0)] {
            let mut doc = Doc::new(ReplicaId::first(NodeId(2)));
            doc.salvage(&[update]).unwrap();
            assert_eq!(doc.store.live_len(), events);
        }
    }
}
