//! Writing the hidden edits that an undo shows as new events.
//!
//! Suppose that Bob's hidden edit has replaced a card's title, and that an undo merely showed it again. Another replica
//! may be sweeping that edit at this moment, and the card would then lose its title altogether.
//!
//! Invariant: no event that was hidden before an undo shows after it. A sweep removes only events that were hidden when
//! it was made, so it cannot change the result of an undo that it crosses.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::collections::by_replica::sorted_dots;
use quorate_crdt::text::{Parts, Piece, distinct, is_text_path, placeholder};
use quorate_crdt::{Live, LiveEvent, Path};

use crate::doc::containers::counter::label::{Label, is_row};
use crate::doc::migrations::is_repair;
use crate::doc::notes::Note;
use crate::doc::paths::ancestors::Ancestors;
use crate::doc::paths::layout::{is_container, parent};
use crate::doc::paths::register::is_register;
use crate::doc::{Doc, DocError, Place};

/// The hidden edits that an undo may show.
#[derive(Default)]
pub(super) struct Covered {
    /// In the order of their paths.
    events: Vec<LiveEvent>,
    texts: Vec<(Path, Vec<Piece>)>,
}

impl Doc {
    /// Returns the edits that are hidden in the entries to which undoing these notes can give another container.
    pub(super) fn covered_by(&self, notes: &[Note]) -> Covered {
        let entries = notes.iter().filter_map(|note| self.reopened_entry(note));
        let mut entries = distinct(entries.collect());
        entries.dedup_by(|inner, outer| inner.is_under(outer));
        let (mut covered, mut ancestors) = (Covered::default(), Ancestors::default());
        for live in entries.iter().flat_map(|entry| self.contents(entry)) {
            if is_repair(live) || !self.is_hidden(live, &mut ancestors) {
                continue;
            }
            if is_text_path(live.path) {
                let text = live.path.to_path();
                let pieces = self.store.texts.visible(&text).pieces();
                covered.texts.push((text, pieces));
            } else {
                covered.events.push(live.into());
            }
        }
        covered
    }

    /// Replaces those of the edits that the undo has shown by copies, which keep their times.
    pub(super) fn renew_uncovered(
        &mut self,
        now: Micros,
        covered: &Covered,
    ) -> Result<(), DocError> {
        let mut ancestors = Ancestors::default();
        let mut shown: Vec<Live<'_>> = covered.events.iter().map(Live::from).collect();
        shown.retain(|&live| {
            self.store.get(live.dot) == Some(live) && !self.is_hidden(live, &mut ancestors)
        });
        let (rows, values): (Vec<_>, Vec<_>) =
            shown.into_iter().partition(|live| is_row(live.path));
        for value in values {
            let is_original = |live: Live<'_>| live.dot == value.dot;
            let path = value.path.to_path();
            self.record(value.at, &path, Some(value.payload), &is_original)?;
        }
        for rows in rows.chunk_by(|one, next| parent(one.path, 2) == parent(next.path, 2)) {
            let counter = parent(rows[0].path, 2).to_path();
            let originals = sorted_dots(rows.iter().map(|row| row.dot).collect());
            // The copies go first, so that a container which shows through a marker never disappears.
            self.copy_rows(&counter, rows, &originals)?;
            self.remove_rows(now, &counter, originals)?;
        }
        for (text, pieces) in &covered.texts {
            if !self.is_hidden(placeholder(text), &mut ancestors) {
                self.renew_characters(now, text, pieces)?;
            }
        }
        Ok(())
    }

    /// The entry that gets a container or a marker back by the undo of a note, or loses a value that hides its marker.
    fn reopened_entry(&self, note: &Note) -> Option<Path> {
        let event = Live::from(&note.event);
        if note.is_in_text() {
            None
        } else if Label::of(event).is_some_and(Label::is_marker) {
            Some(parent(event.path, 3).to_path())
        } else if is_register(event.path) {
            let entry = parent(event.path, 1);
            let is_marked = || self.undone.shown.get(&entry.to_path()).is_some();
            let reopens = is_container(event) || !self.undone.shown.is_empty() && is_marked();
            reopens.then(|| entry.to_path())
        } else {
            None
        }
    }

    fn is_hidden(&self, live: Live<'_>, ancestors: &mut Ancestors) -> bool {
        // A marker stands in for the value of its entry, so it belongs to the container around that.
        let place = if Label::of(live).is_some_and(Label::is_marker) {
            Place::around(parent(live.path, 3))
        } else {
            Place::of(live)
        };
        let mut is_kept = |entry: &Path, shape| !self.is_deleted(entry, shape);
        place.is_some_and(|place| ancestors.first_failing(&place, &mut is_kept).is_some())
    }

    /// Gives new dots to those of these characters that the undo has left in the text.
    fn renew_characters(
        &mut self,
        now: Micros,
        text: &Path,
        pieces: &[Piece],
    ) -> Result<(), DocError> {
        let mut remaining: Vec<Piece> = Vec::new();
        for piece in pieces {
            let mut parts = Parts::of(&piece.run, &piece.text);
            while let Some(part) = parts.next_in(self.store.texts.visible(text)) {
                if part.present.is_some_and(|it| it.text == part.text) {
                    remaining.push((part.run, part.text).into());
                }
            }
        }
        self.erase_text(now, text, &remaining)?;
        for piece in &remaining {
            self.restore_text(text, &piece.run, &piece.text)?;
        }
        Ok(())
    }
}
