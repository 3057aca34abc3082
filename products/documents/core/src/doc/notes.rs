//! The events that a step added and removed. Change events and undo are both derived from them.

use alloc::vec;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::collections::stepwise::stepwise;
use quorate_crdt::internal::path::order_of;
use quorate_crdt::text::{self, Run, Span, is_text_path, placeholder};
use quorate_crdt::{Dot, Live, LiveEvent, Path, PathRef};

use super::containers::counter::label::is_row;
use super::migrations::{is_labelled, is_repair};
use super::paths::layout::{is_container, item_entry};
use super::paths::mark::{marked_text, may_be_mark};
use super::paths::register::{REGISTER, UNSTAMPED, is_stand_in};
use super::{Doc, DocBug, DocError};

/// An event that became live, or stopped being live.
#[derive(Clone, Debug)]
pub(super) struct Note {
    /// A mark has the path of its text here, so that it is compared and undone with the characters.
    pub(super) event: LiveEvent,
    pub(super) is_added: bool,
    /// Whether an edit of this replica did it, as opposed to a merge or maintenance.
    pub(super) is_local: bool,
    /// Set for a container that undo has removed because it reverted a creation, or restored because it reverted a
    /// deletion.
    pub(super) is_reversal: bool,
    /// Set for characters of a text. The payload of the event is their UTF-8.
    pub(super) run: Option<Run>,
}

impl Note {
    /// Whether it is about characters or a mark.
    pub(super) fn is_in_text(&self) -> bool {
        is_text_path(self.event.path.as_ref())
    }

    pub(super) fn is_mark(&self) -> bool {
        self.run.is_none() && self.is_in_text()
    }

    /// Whether an event outside a text was removed.
    pub(super) fn is_removal(&self) -> bool {
        !self.is_added && !self.is_in_text()
    }

    pub(super) fn of(live: Live<'_>, is_added: bool, is_local: bool) -> Self {
        // Replicas differ in which repairs they have, so undo must not depend on them.
        let is_local = is_local && !is_repair(live);
        let text = marked_text(live);
        let event = match &text {
            Some(text) => Live {
                path: text.as_ref(),
                ..live
            },
            // The store has the payload of an added event. Only undo needs it later.
            None if is_added && !is_local => Live {
                payload: &[],
                ..live
            },
            None => live,
        };
        Self {
            event: event.into(),
            is_added,
            is_local,
            is_reversal: false,
            run: None,
        }
    }
}

/// Selects the live events that a new event removes.
pub(super) type Filter<'a> = &'a dyn Fn(Live<'_>) -> bool;

/// Removes everything under the path.
pub(super) const ALL: Filter<'static> = &|_| true;
/// Removes nothing.
pub(super) const NONE: Filter<'static> = &|_| false;

impl Doc {
    /// Starts or stops recording the document's changes, so that you can read them with [`changes`](Self::changes) or
    /// get the data to undo them with [`undone`](Self::undone).
    pub fn watch(&mut self, is_watched: bool) {
        if is_watched != self.notes.is_some() {
            self.notes = is_watched.then(Vec::new);
        }
    }

    /// Makes one event, which removes the selected events under `path` and leaves `payload` at it. Every local
    /// event outside texts and rows is made here or in `record_if_alone`. Without a payload and anything to remove,
    /// nothing happens.
    pub(super) fn record(
        &mut self,
        at: Micros,
        path: &Path,
        payload: Option<&[u8]>,
        selects: Filter<'_>,
    ) -> Result<(), DocError> {
        if payload.is_none() {
            self.erase_texts(at, path, selects)?;
        }
        let mut removed = Vec::new();
        let live = self.store.live_under(path).filter(|live| selects(*live));
        let dots = live.map(|live| {
            if self.notes.is_some()
                || may_be_mark(live.path)
                || is_container(live)
                || payload.is_none() && item_entry(live.path).is_some()
                || is_row(live.path)
            {
                removed.push(LiveEvent::from(live));
            }
            live.dot
        });
        let dots = dots.collect();
        let Some(dot) = self.store.record_superseding(at, path, payload, dots)? else {
            return Ok(());
        };
        debug_assert_eq!(dot.replica, self.store.replica());
        self.revision += 1;
        self.settle(path.as_ref());
        for event in removed {
            self.settle(event.path.as_ref());
            self.cache.existing.update(&self.store, Live::from(&event));
            self.note_copy(event.clone(), false, true);
            self.touch_row((&event).into());
            self.marks.follow((&event).into(), false);
        }
        if let Some(payload) = payload {
            let path = path.as_ref();
            let added = Live {
                dot,
                at,
                path,
                payload,
            };
            self.cache.existing.update(&self.store, added);
            self.note(added, true, true);
            self.touch_row(added);
            self.marks.follow(added, true);
        }
        self.update_undone();
        Ok(())
    }

    /// Writes to the register of an entry if the entry holds at most one value and nothing else. Returns whether it
    /// did.
    pub(super) fn record_if_alone(
        &mut self,
        at: Micros,
        entry: &Path,
        value: &[u8],
    ) -> Result<bool, DocError> {
        let texts = &self.store.texts;
        if !texts.is_empty() && texts.under(entry).next().is_some()
            || self.injects(DocBug::WriteInheritsLatestTime)
        {
            return Ok(false);
        }
        let bytes = [entry.as_bytes(), &UNSTAMPED, value].concat();
        let (path, payload) = bytes.split_at(entry.as_bytes().len() + REGISTER.len());
        let (path, entry) = (PathRef::trusted(path), entry.as_ref());
        // Only `record` keeps the index of marks up to date.
        if may_be_mark(path) {
            return Ok(false);
        }
        let mut is_new = true;
        let mut replaced = None;
        let written = self
            .store
            .record_if_alone(at, entry, path, payload, &mut |old| {
                is_new = is_stand_in(old);
                if is_container(old) {
                    self.cache.existing.forget_last();
                }
                replaced = self.notes.is_some().then(|| LiveEvent::from(old));
            })?;
        let Some(dot) = written else {
            return Ok(false);
        };
        self.revision += 1;
        if is_new {
            self.settle_new(entry);
        }
        if let Some(old) = replaced {
            debug_assert_eq!(old.path.as_ref(), path);
            // Both notes share one copy of the path.
            let (path, payload) = (old.path.clone(), payload.into());
            self.note_copy(old, false, true);
            self.note_copy(
                LiveEvent {
                    dot,
                    at,
                    path,
                    payload,
                },
                true,
                true,
            );
        } else {
            self.note(
                Live {
                    dot,
                    at,
                    path,
                    payload,
                },
                true,
                true,
            );
        }
        Ok(true)
    }

    /// The live events under a path, followed by a placeholder for each text there.
    pub(super) fn contents<'a>(&'a self, under: &'a Path) -> impl Iterator<Item = Live<'a>> {
        stepwise(
            self.store
                .live_under(under)
                .chain(self.store.texts.placeholders(under)),
        )
    }

    /// Makes change events leave out the first notes of the step. Returns how many notes it has.
    pub(crate) fn skip_notes(&mut self, count: usize) -> usize {
        self.skipped_notes = count;
        self.note_count()
    }

    /// Returns how many notes the open step has.
    pub(crate) fn note_count(&self) -> usize {
        self.notes.as_ref().map_or(0, Vec::len)
    }

    pub(super) fn reported_notes(&self) -> &[Note] {
        let notes = self.notes.as_deref().unwrap_or_default();
        notes.get(self.skipped_notes..).unwrap_or_default()
    }

    /// Runs edits that undo must not revert.
    pub(super) fn untracked<R>(&mut self, edits: impl FnOnce(&mut Self) -> R) -> R {
        let start = self.note_count();
        let result = edits(self);
        for note in self.notes.iter_mut().flat_map(|notes| &mut notes[start..]) {
            note.is_local = false;
        }
        result
    }

    pub(super) fn note(&mut self, live: Live<'_>, is_added: bool, is_local: bool) {
        let is_local = is_local || self.injects(DocBug::UndoRevertsRemoteEdits);
        if let Some(notes) = &mut self.notes {
            notes.push(Note::of(live, is_added, is_local));
        }
    }

    /// The same for an event that has been copied already.
    pub(super) fn note_copy(&mut self, event: LiveEvent, is_added: bool, is_local: bool) {
        if may_be_mark(event.path.as_ref()) {
            return self.note(Live::from(&event), is_added, is_local);
        }
        let is_local = is_local || self.injects(DocBug::UndoRevertsRemoteEdits);
        if let Some(notes) = &mut self.notes {
            let is_local = is_local && !is_repair(Live::from(&event));
            notes.push(Note {
                event,
                is_added,
                is_local,
                is_reversal: false,
                run: None,
            });
        }
    }

    /// Copies of those live events whose removal has to be followed up.
    pub(super) fn copies(&self, dots: &[Dot]) -> Vec<LiveEvent> {
        let mut copies = Vec::new();
        for &dot in dots {
            let is_wanted = |live: &Live<'_>| {
                self.notes.is_some()
                    || item_entry(live.path).is_some()
                    || is_container(*live)
                    || is_labelled(*live)
                    || may_be_mark(live.path)
                    || is_row(live.path)
                    || !self.undone.shown.is_empty()
            };
            if let Some(live) = self.store.get(dot).filter(is_wanted) {
                copies.push(live.into());
            }
        }
        copies
    }
}

/// Notes the characters that appear and disappear, if the document is watched.
pub(super) fn text_listener(
    notes: &mut Option<Vec<Note>>,
    is_local: bool,
) -> impl FnMut(&Path, &Run, &[u8], bool) {
    move |path, run, payload, is_added| {
        if let Some(notes) = notes {
            notes.push(Note {
                event: LiveEvent {
                    dot: placeholder(path).dot,
                    at: Micros::ZERO,
                    path: path.clone(),
                    payload: payload.into(),
                },
                is_added,
                is_local,
                is_reversal: false,
                run: Some(run.clone()),
            });
        }
    }
}

/// The notes sorted by path, without the events that were both added and removed. Those of characters all stay.
pub(super) fn net(notes: &[Note], only_local: bool) -> Vec<&Note> {
    if let [note] = notes
        && (note.is_local || !only_local)
    {
        return vec![note];
    }
    let paths: Vec<&[u8]> = notes
        .iter()
        .map(|note| note.event.path.as_bytes())
        .collect();
    let (mut net, mut has_added, mut may_cancel) = (Vec::<&Note>::new(), false, false);
    for note in order_of(&paths).into_iter().map(|index| &notes[index]) {
        if only_local && !note.is_local {
            continue;
        }
        if note.run.is_none() {
            let follows = |last: &&Note| last.event.path == note.event.path;
            may_cancel |= has_added && !note.is_added && net.last().is_some_and(follows);
            has_added = note.is_added;
        }
        net.push(note);
    }
    if may_cancel { without_pairs(&net) } else { net }
}

/// Drops each addition of an event together with its later removal. The notes are sorted by path, then by time.
fn without_pairs<'a>(notes: &[&'a Note]) -> Vec<&'a Note> {
    let mut dots = Vec::new();
    for note in notes {
        dots.push(Span::of(note.event.dot));
    }
    let (mut is_paired, mut added) = (vec![false; notes.len()], None::<usize>);
    for index in text::order_of(&dots) {
        let (note, event) = (notes[index], &notes[index].event);
        if note.is_added {
            added = Some(index);
        } else if let Some(earlier) = added.take()
            && note.run.is_none()
            && (notes[earlier].event.dot, &notes[earlier].event.path) == (event.dot, &event.path)
        {
            (is_paired[earlier], is_paired[index]) = (true, true);
        }
    }
    let mut rest = Vec::new();
    for (index, note) in notes.iter().enumerate() {
        if !is_paired[index] {
            rest.push(*note);
        }
    }
    rest
}

/// The events that were added, or those that were removed.
pub(super) fn events(notes: &[Note], added: bool) -> impl DoubleEndedIterator<Item = Live<'_>> {
    let notes = notes.iter().filter(move |note| note.is_added == added);
    notes.map(|note| Live::from(&note.event))
}
