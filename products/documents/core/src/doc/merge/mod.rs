//! Merging what other replicas send, and the updates that are sent to them.

mod removed_keys;
mod salvage;
mod sweep;

use alloc::vec::Vec;

use quorate_base::{Micros, codec};
use quorate_crdt::internal::path::common_prefix;
use quorate_crdt::internal::store::CounterRules;
use quorate_crdt::text::{Listener, Spans, distinct};
use quorate_crdt::{
    Answer, AnswerError, ApplyError, Delta, Dot, FullState, Greeting, Layout, Live, LiveEvent,
    MergeReport, Path, ReconcileError, ReplicaId, Replicated, Store, Update, UpdateBytes,
    VersionVector, store_accessors,
};

use crate::doc::containers::counter::label::{Label, is_row};
use crate::doc::migrations::{can_remove, is_labelled};
use crate::doc::notes::{Note, text_listener};
use crate::doc::paths::layout;
use crate::doc::paths::register::check_times;
use crate::doc::{Doc, DocBug};

type Merge<'a> = &'a dyn Fn(&mut Store, Listener<'_>) -> Result<MergeReport, ApplyError>;

impl Replicated for Doc {
    store_accessors!();

    fn apply(&mut self, delta: &Delta) -> Result<MergeReport, ApplyError> {
        self.merge_delta(delta)
    }

    fn apply_full(&mut self, full: &FullState) -> Result<MergeReport, ApplyError> {
        self.merge_full(full)
    }

    /// Merges another replica in the same process, with all its tombstones.
    fn merge(&mut self, other: &Self) -> Result<MergeReport, ApplyError> {
        match other.store.delta_since(self.context()) {
            Some(delta) => self.apply(&delta),
            None => self.apply_full(&other.store.full_state()),
        }
    }

    /// Returns the delta that a replica at version `since` lacks, or `None` if that replica needs the
    /// [full state](Self::full_state). It also does if the delta would name a deleted key that it never had.
    fn delta_since(&self, since: &VersionVector) -> Option<Delta> {
        if self.withholds_from(since) {
            return None;
        }
        self.store.delta_since(since)
    }

    /// Returns the whole state, without the tombstones that would reveal deleted keys.
    fn full_state(&self) -> FullState {
        self.state_above(self.horizon_for_copy())
    }

    /// Creates the response to a sync request. It names no deleted key that the other replica never had.
    fn answer(&mut self, greeting: &Greeting) -> Option<Answer> {
        self.store_for(greeting)?.answer(greeting)
    }

    fn answer_bytes(&mut self, greeting: &Greeting) -> Option<UpdateBytes> {
        self.store_for(greeting)?.answer_bytes(greeting)
    }

    /// Encodes the document without the tombstones that would reveal deleted keys. For an exact copy, encode its
    /// [`store`](Self::store).
    fn encode(&self) -> Vec<u8> {
        self.store.encode_above(&self.horizon_for_copy())
    }

    fn encode_compact(&self) -> Vec<u8> {
        codec::compact(self.encode())
    }

    fn accept(&mut self, answer: &Answer) -> Result<MergeReport, AnswerError> {
        self.check_answer(answer)?;
        Ok(self.join(&answer.update)?)
    }

    /// Recovers from a reused replica ID. An addition to a counter keeps its name under the new ID, and counts once.
    fn reconcile(
        &mut self,
        _now: Micros,
        replica: ReplicaId,
        theirs: &FullState,
    ) -> Result<(), ReconcileError> {
        Self::check_full(theirs).map_err(ApplyError::from)?;
        check_times(&theirs.live).map_err(ApplyError::from)?;
        let amounts = CounterRules {
            is_amount: is_row,
            is_skipped: |event| {
                is_labelled(event) || matches!(Label::of(event), Some(Label::Addition(_)))
            },
            can_remove,
            under: layout::row_under,
            others_delta: self.store.delta_of_other_authors(&theirs.context),
        };
        let mut after = self.store.reconciled(replica, theirs, Some(&amounts))?;
        let their_texts = after.reconcile_text(&self.store, theirs)?;
        let before = core::mem::replace(&mut self.store, after);
        if self.notes.is_some() {
            let after: Vec<LiveEvent> = self.store.iter().map(LiveEvent::from).collect();
            before.iter().for_each(|live| self.note(live, false, false));
            for event in &after {
                self.note(event.into(), true, false);
            }
            let mut note = text_listener(&mut self.notes, false);
            for (store, is_added) in [(&before, false), (&self.store, true)] {
                store
                    .texts
                    .each(&mut |path, run, text| note(path, run, text, is_added));
            }
        }
        self.revision += 1;
        self.positions = None;
        for (entry, shape) in core::mem::take(&mut self.undone.shown).under(&Path::root()) {
            self.note_shown(&layout::register_path(entry.as_ref()), *shape, false);
        }
        self.build_indexes();
        self.untracked(|doc| {
            for texts in [&their_texts, &before.texts] {
                if !doc.injects(DocBug::ReconciliationDropsText) {
                    texts.each(&mut |path, run, text| {
                        _ = doc.restore_text(path, run, text);
                        doc.undone.touch(path.as_ref());
                    });
                }
            }
            // The new ID refuses nothing.
            _ = doc.reconcile_rows(&before, &theirs.live);
            doc.update_undone();
        });
        Ok(())
    }
}

impl Doc {
    /// Returns the local revision number, which starts at 1 and grows with every edit and every merge that brings
    /// something new.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Returns an update with all changes since this document had the version `earlier`.
    ///
    /// Unlike [`delta_since`](Replicated::delta_since), the delta names only the replicas that it depends on: the
    /// authors of its events, of the events that they replace, and of the containers that they lie in. Its size does
    /// not depend on how many replicas the document has. The result is the [full state](Replicated::full_state) if the
    /// tombstones since `earlier` were pruned, or would name a key that was both added and deleted since.
    pub fn update_since(&self, earlier: &VersionVector) -> Update {
        if !earlier.covers(self.store.horizon()) || self.withholds_from(earlier) {
            return Update::Full(self.full_state());
        }
        self.exact_update_since(earlier)
    }

    /// The same with every tombstone, for this document's stores and for the replicas that follow each of its edits.
    pub(crate) fn exact_update_since(&self, earlier: &VersionVector) -> Update {
        let store = &self.store;
        if !earlier.covers(store.horizon()) {
            return Update::Full(store.full_state());
        }
        let mut delta = Delta::default();
        for (replica, known) in store.context().beyond(earlier) {
            delta.since.raise(replica, known);
            delta.upto.raise(replica, store.context().get(replica));
            store.copy_events(replica, known, &mut delta);
        }
        if !store.texts.is_empty() {
            store
                .texts
                .export_spans(&Spans::between(&delta.since, &delta.upto), &mut delta.live);
        }
        if delta.upto.len() == store.context().len() {
            return Update::Delta(delta);
        }
        let mut needed = Vec::new();
        let mut depend_on = |dot: Dot| {
            if !delta.upto.contains(dot) {
                needed.push(dot);
            }
        };
        for tombstone in &delta.tombstones {
            tombstone.removes.iter().copied().for_each(&mut depend_on);
        }
        self.visit_containers(&delta.live, &mut depend_on);
        for event in &delta.live {
            self.visit_marked(event.into(), &mut depend_on);
        }
        // A baseline, a retraction or a copy must not arrive before its sum, whose author it does not name.
        if delta.live.iter().any(refers_to_sum) {
            for (replica, last) in store.context().iter() {
                depend_on(Dot::new(replica, last));
            }
        }
        delta.since.raise_all(&needed);
        delta.upto.raise_all(&needed);
        debug_assert!(delta.upto.covers(&delta.since) && store.context().covers(&delta.upto));
        Update::Delta(delta)
    }

    /// Visits an event of each container around these events. Without its container, an event would look like a
    /// leftover of a deleted one.
    fn visit_containers(&self, events: &[LiveEvent], visit: &mut impl FnMut(Dot)) {
        let mut nested = Vec::new();
        for event in events {
            if layout::entries_around(event.path.as_ref()).next().is_some() {
                nested.push(event.path.clone());
            }
        }
        let mut previous = &[][..];
        for path in &distinct(nested) {
            let shared = common_prefix(previous, path.as_bytes());
            for entry in layout::entries_around(path.as_ref()) {
                // The previous event was in this container if it shares the entry and the kind that follows.
                if entry.as_bytes().len() < shared {
                    continue;
                }
                // Of concurrent writes the first counts, so that an update does not depend on what is cached.
                let is_alone =
                    |live: &Live<'_>| matches!(self.store.locate(live.dot), Some((_, false)));
                let search = || {
                    self.store
                        .live_in(layout::register_path(entry).as_ref())
                        .next()
                };
                if let Some(live) = self
                    .cache
                    .existing
                    .get(&self.store, entry)
                    .filter(is_alone)
                    .or_else(search)
                {
                    visit(live.dot);
                }
                // An undone container has no write, and exists through its marker.
                if !self.undone.shown.is_empty() && self.undone.shape(&entry.to_path()).is_some() {
                    self.marker_events(&entry.to_path())
                        .for_each(|marker| visit(marker.dot));
                }
            }
            previous = path.as_bytes();
        }
    }

    /// Merges stored data, which cannot be refused. If one of its dots names another event here, that one stays.
    pub(crate) fn join_stored(&mut self, update: &Update) -> Result<MergeReport, ApplyError> {
        match update {
            // As a full state, it would remove a character whose dot it lists as a value, or the reverse.
            Update::Full(full)
                if !self.context().is_empty() && self.store.clash(&full.live).is_some() =>
            {
                self.merge_delta(&Delta {
                    upto: full.context.clone(),
                    live: full.live.clone(),
                    tombstones: full.tombstones.clone(),
                    ..Delta::default()
                })
            }
            _ => self.join(update),
        }
    }

    /// Fails if a sync response shows that two different events have one dot.
    pub(crate) fn check_answer(&self, answer: &Answer) -> Result<(), AnswerError> {
        self.store
            .check_dot_reuse(answer, Store::expected_text_hash)?;
        let (Update::Delta(Delta { live, .. }) | Update::Full(FullState { live, .. })) =
            &answer.update;
        let has_text = !self.store.texts.is_empty() || live.iter().any(LiveEvent::is_text);
        let own = self.store.replica();
        // Merging reports unknown events of this replica, and stops its writes.
        if has_text && answer.update.context().get(own) <= self.context().get(own) {
            self.check_clash(live)?;
        }
        Ok(())
    }

    /// Fails if an event or a character of a message has the dot of a different one here. Merging would skip it as a
    /// duplicate.
    pub(crate) fn check_clash(&self, live: &[LiveEvent]) -> Result<(), AnswerError> {
        match self.store.clash(live) {
            None => Ok(()),
            dot => Err(AnswerError::Clash { dot }),
        }
    }

    /// Fails if a new tombstone names a live event that it cannot have removed. Its author meant another
    /// event with the same dot, and merging would remove this one.
    pub(crate) fn check_removals(&self, update: &Update) -> Result<(), AnswerError> {
        let (Update::Delta(Delta { tombstones, .. }) | Update::Full(FullState { tombstones, .. })) =
            update;
        for tombstone in tombstones {
            if self.context().contains(tombstone.dot) {
                continue;
            }
            for &dot in tombstone.removes.iter() {
                let live = self.store.get(dot);
                if live.is_some_and(|live| !can_remove(tombstone, live)) {
                    return Err(AnswerError::Clash { dot: Some(dot) });
                }
            }
        }
        Ok(())
    }

    fn merge_delta(&mut self, delta: &Delta) -> Result<MergeReport, ApplyError> {
        Self::check_delta(delta)?;
        check_times(&delta.live)?;
        let removed = self.copies(&delta.removed_dots());
        let report = self.merge_text(&|store, listener| store.apply_with_text(delta, listener))?;
        debug_assert!(self.store.table().is_managed() || self.context().covers(&delta.upto));
        self.merged(&report, &removed);
        Ok(report)
    }

    fn merge_full(&mut self, full: &FullState) -> Result<MergeReport, ApplyError> {
        Self::check_full(full)?;
        check_times(&full.live)?;
        let dots = self
            .store
            .removed_by_state(full, self.store.table(), &|_| false);
        let removed = self.copies(&dots);
        let deletes = !self.injects(DocBug::FullStateKeepsDeletedText);
        let report = self
            .merge_text(&|store, listener| store.apply_full_with_text(full, deletes, listener))?;
        self.merged(&report, &removed);
        Ok(report)
    }

    /// Runs a merge, and follows up on what it does to texts.
    fn merge_text(&mut self, merge: Merge<'_>) -> Result<MergeReport, ApplyError> {
        let (is_local, mut changed) = (self.injects(DocBug::UndoRevertsRemoteText), Vec::new());
        let report = {
            let mut note = text_listener(&mut self.notes, is_local);
            merge(&mut self.store, &mut |path, run, text, is_added| {
                if changed.last() != Some(path) {
                    changed.push(path.clone());
                }
                note(path, run, text, is_added);
            })?
        };
        if !changed.is_empty() {
            // Under a reused replica ID, a full state can remove text without bringing any event.
            self.revision += u64::from(report.is_empty());
            for path in &changed {
                self.undone.touch(path.as_ref());
            }
        }
        Ok(report)
    }

    /// Brings the notes and the order of lists up to date after a merge.
    fn merged(&mut self, report: &MergeReport, removed: &[LiveEvent]) {
        self.revision += u64::from(!report.is_empty());
        let mut items = Vec::new();
        for event in removed {
            // Under a reused replica ID, its tombstone may have been skipped as a duplicate.
            if self.store.get(event.dot).is_some() {
                continue;
            }
            let path = event.path.as_ref();
            let skips_move = self.injects(DocBug::MergeLeavesStaleOrder)
                && layout::part_of(path) == Some(layout::Part::Moved);
            if layout::item_entry(path).is_some() && !skips_move {
                items.push(event.path.clone());
            }
            self.cache.existing.update(&self.store, event.into());
            self.note_copy(event.clone(), false, false);
            self.counters.touch(event.into());
            if !self.injects(DocBug::MergeLeavesStaleMarks) {
                self.marks.follow(event.into(), false);
            }
            self.undone.touch_event(event.into());
        }
        let is_local = self.injects(DocBug::UndoRevertsRemoteEdits);
        for &dot in &report.inserted {
            let Some(live) = self.store.get(dot) else {
                continue;
            };
            if layout::item_entry(live.path).is_some() {
                items.push(live.path.to_path());
            }
            self.cache.existing.update(&self.store, live);
            self.undone.touch(live.path);
            self.counters.touch(live);
            self.marks.follow(live, true);
            if is_labelled(live) {
                let event = LiveEvent::from(live);
                self.note(Live::from(&event), true, false);
                self.undone.touch_event(Live::from(&event));
            } else if let Some(notes) = &mut self.notes {
                notes.push(Note::of(live, true, is_local));
            }
        }
        self.settle_all(items);
        self.update_undone();
    }
}

fn refers_to_sum(event: &LiveEvent) -> bool {
    matches!(
        Label::of(event.into()),
        Some(
            Label::Baseline { .. } | Label::Retraction { .. } | Label::First { is_copy: true, .. }
        )
    )
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;

    use super::*;
    use crate::doc::{Place, Shape};

    /// A document of a node that has added these elements to a set.
    fn with_elements(node: u64, elements: &[&str]) -> (Doc, Place) {
        let (mut doc, set) = (
            Doc::new(ReplicaId::first(NodeId(node))),
            Place::new("set", Shape::Set).unwrap(),
        );
        for element in elements {
            doc.add(Micros(1), &set, element).unwrap();
        }
        (doc, set)
    }

    #[test]
    fn a_new_tombstone_must_not_name_an_event_outside_its_path() {
        let (mut remover, set) = with_elements(1, &["a"]);
        remover.discard(Micros(2), &set, "a").unwrap();
        let update = Update::Full(remover.store.full_state());
        let clash = AnswerError::Clash {
            dot: Some(Dot::new(remover.store.replica(), 1)),
        };
        for (elements, expected) in [
            (&["a"][..], Ok(())),
            (&["b"], Err(clash)),
            (&["b", "c"], Ok(())),
        ] {
            assert_eq!(
                with_elements(1, elements).0.check_removals(&update),
                expected
            );
        }
    }

    #[test]
    fn a_stored_state_with_a_reused_dot_keeps_the_local_event_and_brings_the_rest() {
        let (other, set) = with_elements(3, &["removed"]);
        let (mut stored, _) = with_elements(1, &["reused", "new"]);
        stored.merge(&other).unwrap();
        stored.discard(Micros(2), &set, "removed").unwrap();
        let (mut typist, mut doc) = (with_elements(1, &[]).0, with_elements(2, &[]).0);
        typist
            .insert_text_utf16(Micros(1), &Place::new("text", Shape::Text).unwrap(), 0, "a")
            .unwrap();
        doc.merge(&typist).unwrap();
        doc.merge(&other).unwrap();
        doc.join_stored(&Update::Full(stored.store.full_state()))
            .unwrap();
        assert_eq!(doc.to_json().text, r#"{"set":["new"],"text":"a"}"#);
    }

    #[test]
    fn a_stored_state_removes_events_whose_tombstones_were_pruned() {
        let (mut doc, (author, _)) = (with_elements(2, &[]).0, with_elements(1, &["a"]));
        doc.merge(&author).unwrap();
        let mut state = author.full_state();
        state.live.clear();
        state.context.raise(author.store.replica(), 2);
        state.horizon = state.context.clone();
        doc.join_stored(&Update::Full(state)).unwrap();
        assert_eq!(doc.to_json().text, "{}");
    }
}
