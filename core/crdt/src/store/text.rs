//! Editing and merging the collaborative texts of a store.
//!
//! Each character is an event with its own dot. A *span* is a range of one author's dots, and a *run* is a sequence of
//! characters with their positions and dots. In a message, all characters of one text are packed into a single *text
//! event*. `Fragments` are the decoded text events of a message.
//!
//! Only documents (`Doc`) call these methods. The store's public merge methods refuse text, so that programs without
//! documents do not have to link this code.

use alloc::vec::Vec;

use super::live::hashes;
use super::{Store, StoreError};
use crate::Micros;
use crate::event::live_list::{LiveBuffer, LiveList};
use crate::text::{
    Deletion, Fragments, Gap, LIMIT, Listener, Piece, Run, Span, Spans, Texts, hash_of, order_of,
    spans_of,
};
use crate::{
    ApplyError, Delta, Dot, FullState, Live, LiveEvent, MergeReport, Path, ReplicaId, Tombstone,
    VersionVector,
};

/// The end of the error message for text that reaches a store which is not a document's.
const ONLY_DOCUMENTS: &str = "supported here: use `Doc` to load and merge text";

impl Store {
    /// Fails if this store has text, or if a message's events `live` include a text event.
    pub(super) fn refuse_text(&self, live: &[LiveEvent]) -> Result<(), ApplyError> {
        let text = live.iter().find(|event| event.is_text()).map(Live::from);
        match text.or_else(|| self.texts.first()) {
            Some(text) => Err(text.refusal(ONLY_DOCUMENTS)),
            None => Ok(()),
        }
    }

    /// Fails if a decoded state has text. Has the signature of [`extract_text`](Self::extract_text), so that the
    /// decoder can take either function.
    pub(crate) fn expect_no_text(
        live: &mut LiveList<'_>,
        _: &LiveBuffer,
        _: &dyn Fn(Dot) -> bool,
    ) -> Result<Texts, ApplyError> {
        match live.by_path.iter().find(|live| live.is_text()) {
            Some(text) => Err(text.refusal(ONLY_DOCUMENTS)),
            None => Ok(Texts::default()),
        }
    }

    /// Completes the live events of a decoded state, and returns the state's texts:
    ///
    /// 1. Adds the events of `omitted`, which were encoded separately, to `live`.
    /// 2. Moves the text events out of `live`. Fails unless `seen` returns `true` for their characters.
    #[doc(hidden)]
    pub fn extract_text<'a>(
        live: &mut LiveList<'a>,
        omitted: &'a LiveBuffer,
        seen: &dyn Fn(Dot) -> bool,
    ) -> Result<Texts, ApplyError> {
        omitted.append_to(&mut live.by_path);
        let texts = Texts::of(Fragments::among(&live.by_path)?.inside(seen)?);
        if !omitted.events.is_empty() {
            let dots: Vec<Span> = live.by_path.iter().map(|live| Span::of(live.dot)).collect();
            let mut by_dot = Vec::with_capacity(dots.len());
            for index in order_of(&dots) {
                by_dot.push(live.by_path[index]);
            }
            *live = LiveList::of_borrowed(&by_dot);
        }
        if !texts.is_empty() {
            live.drop_text();
        }
        Ok(texts)
    }

    /// Returns the next dot, or fails if too few counters remain for `count` characters.
    #[doc(hidden)]
    pub fn next_text_dot(&self, count: usize) -> Result<Dot, StoreError> {
        self.check_id_usable()?;
        let dot = self.next_dot()?;
        let fits = dot.counter.saturating_add(count as u64) < LIMIT;
        fits.then_some(dot).ok_or(StoreError::Exhausted {
            replica: dot.replica,
        })
    }

    /// Inserts a run of characters at `gap`, a place between two characters of the text at `path`. The run must have
    /// this replica's next dots, and its positions must sort into the gap.
    #[doc(hidden)]
    pub fn insert_text(
        &mut self,
        path: &Path,
        gap: Gap,
        run: &Run,
        text: &[u8],
        listener: Listener<'_>,
    ) {
        self.context.raise(self.replica, run.span().last);
        self.texts
            .edit(path, &[run.span()], listener, &mut |layers, observer| {
                layers.insert(gap, run.clone(), text);
                observer(run, text, true);
            });
    }

    /// Deletes the characters at the positions that `pieces` lists, as one event. Returns whether any were deleted.
    #[doc(hidden)]
    pub fn delete_text(
        &mut self,
        at: Micros,
        path: &Path,
        pieces: &[Piece],
        listener: Listener<'_>,
    ) -> Result<bool, StoreError> {
        let dot = self.next_text_dot(0)?;
        let mut deletion = Deletion {
            path: path.clone(),
            spans: Spans::default(),
        };
        self.texts
            .edit(path, &[], listener, &mut |layers, observer| {
                deletion.spans = spans_of(&layers.erase(pieces, observer));
            });
        if deletion.spans.is_empty() {
            return Ok(false);
        }
        // If the previous event deleted adjacent dots of the same text, replace its tombstone with one that covers both
        // deletions. A series of backspaces then leaves a single tombstone.
        let previous = self.tombstones.get(Dot::new(dot.replica, dot.counter - 1));
        if let Some(previous) = previous
            .and_then(Deletion::of)
            .filter(|previous| previous.path == *path)
            && let ([one], [other]) = (&previous.spans[..], &deletion.spans[..])
            && let both = Spans::new(&[*one, *other])
            && both.len() == 1
        {
            deletion.spans = both;
            self.tombstones.pop(dot.replica);
        }
        self.tombstones.push(deletion.to_tombstone(dot, at));
        self.context.raise(dot.replica, dot.counter);
        Ok(true)
    }

    /// Like [`apply`](Self::apply), for a document.
    #[doc(hidden)]
    pub fn apply_with_text(
        &mut self,
        delta: &Delta,
        listener: Listener<'_>,
    ) -> Result<MergeReport, ApplyError> {
        if self.texts.is_empty() && !delta.live.iter().any(LiveEvent::is_text) {
            return self.apply_events(delta);
        }
        let fragments = Fragments::of(&delta.live)?
            .inside(&|dot| delta.upto.contains(dot) && !delta.since.contains(dot))?;
        let (seen, deletions) = (
            self.seen_counts(&fragments.spans),
            self.unseen_deletions(&delta.tombstones),
        );
        let has_one_deletion = deletions.len() == 1;
        let report = self.apply_events(delta)?;
        self.texts.merge(fragments, &seen, deletions, listener);
        if let Some(tombstone) = delta.tombstones.last().filter(|_| has_one_deletion) {
            self.drop_covered_tombstone(tombstone.dot.replica);
        }
        Ok(report)
    }

    /// Like [`apply_full`](Self::apply_full), for a document.
    ///
    /// `applies_deletions` is `false` only in a mutation test. The store then keeps characters that the sender deleted.
    #[doc(hidden)]
    pub fn apply_full_with_text(
        &mut self,
        full: &FullState,
        applies_deletions: bool,
        listener: Listener<'_>,
    ) -> Result<MergeReport, ApplyError> {
        let fragments = self.fragments_of(full)?;
        let (seen, deletions) = (
            self.seen_counts(&fragments.spans),
            if applies_deletions {
                self.unlisted_text(full, &fragments)
            } else {
                Vec::new()
            },
        );
        let report = self.apply_full_events(full)?;
        self.texts.merge(fragments, &seen, deletions, listener);
        Ok(report)
    }

    /// Decodes the text events of a full state. Fails if a character is outside the state's version vector.
    pub(crate) fn fragments_of(&self, full: &FullState) -> Result<Fragments, ApplyError> {
        Fragments::of(&full.live)?.inside(&|dot| self.table.seen(dot, &full.context))
    }

    /// Fills in the texts after recovery from a reused replica ID, and returns the unchanged texts of `theirs`.
    ///
    /// `self` is the store that [`reconciled`](Self::reconciled) built from `before` and `theirs`. It gets the
    /// characters of `theirs`, and those characters of `before` whose dots `self` has seen and `theirs` has not.
    #[doc(hidden)]
    pub fn reconcile_text(
        &mut self,
        before: &Self,
        theirs: &FullState,
    ) -> Result<Texts, ApplyError> {
        let ignore: Listener<'_> = &mut |_, _, _, _| {};
        self.texts = Texts::of(self.fragments_of(theirs)?);
        let mut texts = self.texts.clone();
        let unseen_by_them = Spans::between(&theirs.context, &self.context);
        for (path, layers) in before.texts.under(&Path::root()) {
            texts.add(path, layers.select(&unseen_by_them), ignore);
        }
        let deletions = self.tombstones_beyond(&theirs.context);
        for deletion in Deletion::by_text(deletions.filter_map(Deletion::of).collect()) {
            texts.remove(&deletion, ignore);
        }
        Ok(core::mem::replace(&mut self.texts, texts))
    }

    /// Returns the dots of all live events and characters.
    #[doc(hidden)]
    pub fn live_spans(&self) -> Spans {
        let mut spans = self.event_spans();
        for (_, layers) in self.texts.under(&Path::root()) {
            spans.extend_from_slice(&layers.spans());
        }
        Spans::new(&spans)
    }

    /// Returns the dots of all live events, without characters.
    pub(super) fn event_spans(&self) -> Vec<Span> {
        let mut spans = Vec::<Span>::new();
        for Live { dot, .. } in self.iter_by_dot() {
            match spans.last_mut() {
                Some(span) if span.end() == Dot::new(dot.replica, dot.counter - 1) => {
                    span.last = dot.counter;
                }
                _ => spans.push(Span::of(dot)),
            }
        }
        spans
    }

    /// Returns the hash and the approximate size of the live events and characters with these dots.
    #[doc(hidden)]
    pub fn summarize(&self, spans: &Spans) -> (u64, usize) {
        let mut hash = 0_u64;
        let mut bytes = 0;
        for live in self.iter_by_dot() {
            if spans.has(live.dot) {
                hash = hash.wrapping_add(hashes(live).1);
                bytes += live.path.as_bytes().len() + live.payload.len();
            }
        }
        for (path, layers) in self.texts.under(&Path::root()) {
            let pieces = layers.select(spans);
            hash = hash.wrapping_add(hash_of(path, &pieces));
            bytes += pieces.iter().map(|piece| piece.text.len()).sum::<usize>();
        }
        (hash, bytes)
    }

    /// Returns how many events this store has seen from each author in `spans`.
    pub(super) fn seen_counts(&self, spans: &Spans) -> VersionVector {
        let mut seen = VersionVector::new();
        for replica in spans.extents().map(|span| span.replica) {
            seen.raise(replica, self.table.seen_upto(replica, &self.context));
            seen.raise(replica, self.context.get(replica));
        }
        seen
    }

    pub(super) fn unseen_deletions(&self, tombstones: &[Tombstone]) -> Vec<Deletion> {
        let unseen = tombstones
            .iter()
            .filter(|tombstone| !self.has_seen(tombstone.dot));
        unseen.filter_map(Deletion::of).collect()
    }

    /// Returns deletions for the local characters that the sender of a full state has seen and does not list.
    pub(super) fn unlisted_text(&self, full: &FullState, listed: &Fragments) -> Vec<Deletion> {
        let mut deletions = Vec::new();
        for (path, layers) in self.texts.under(&Path::root()) {
            let unlisted = Spans::new(&layers.spans()).minus(&listed.spans);
            let mut seen = VersionVector::new();
            for span in unlisted.extents() {
                seen.raise(
                    span.replica,
                    self.table.seen_upto(span.replica, &full.context),
                );
            }
            deletions.push(Deletion {
                path: path.clone(),
                spans: unlisted.within(&seen),
            });
        }
        deletions
    }

    /// Drops the second-newest tombstone of `replica` if the newest one deletes all of the same characters. The author
    /// dropped the same tombstone in `delete_text`.
    fn drop_covered_tombstone(&mut self, replica: ReplicaId) {
        if let Some(newest) = self.tombstones.pop(replica) {
            let previous = self
                .tombstones
                .get(Dot::new(replica, newest.dot.counter - 1));
            if previous.is_some_and(|previous| newest.absorbs(previous)) {
                self.tombstones.pop(replica);
            }
            self.tombstones.push(newest);
        }
    }
}
