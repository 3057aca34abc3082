//! Formatting. A *mark* sets or removes one attribute between two cursors.
//!
//! - **Reading.** A mark lists the marks that it overwrites. It *counts* for a character if it covers it, and no other
//!   covering mark overwrites it. The latest counting value shows. This needs only live events, so pruning changes
//!   nothing.
//! - **Removing.** A part of a mark is hidden by a mark with the value `null`. If marks were trimmed instead, two users
//!   who unbold different words would each bring back the other's word.
//! - **Collecting.** An edit deletes the marks that it touches and that no character needs, so the number of marks
//!   follows the visible formatting. A merge never does that. [`Doc::sweep`] finds what concurrent edits have left.
//!
//! A mark *expands* if its end sticks to the character after it, so that it covers text that is typed at its end. A
//! mark is *isolated* if it belongs to one newline or embed, and typed text never inherits it.

mod api;
pub(in crate::doc) mod attributes;
mod history;
mod index;
mod lines;
mod mark;
pub(in crate::doc) mod undo;
mod view;
mod write;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::internal::path::ByPath;
use quorate_crdt::text::Piece;
use quorate_crdt::{Dot, Live, Path};

use crate::doc::paths::mark::{MarkId, is_mark, mark_entry, marked_text, may_be_mark};
use crate::doc::{Cursor, Doc, DocError, Stick};
use attributes::Expand;
use index::MarkIndex;
use mark::Mark;
use view::View;
use write::Formatter;

/// The marks of all texts of a document.
#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct Marks {
    /// The well-formed marks among the store's live events, under the path of their text. No index is empty.
    by_text: ByPath<MarkIndex>,
    /// The same marks under [their text and name](key_of), so that an edit does not visit those of other names. Only
    /// writing needs this, so it is empty until `is_indexed_by_name` is set.
    by_name: ByPath<MarkIndex>,
    is_indexed_by_name: bool,
    /// The texts whose lines are blocks.
    block_texts: Vec<Path>,
    block_rules: Option<&'static lines::BlockRules>,
    /// The settings of [`Doc::configure_mark`], by [kind](kind_of).
    configured: Vec<(String, Expand)>,
    /// The marks that the last keystroke wrote. The next keystroke can replace them by longer ones.
    typed: Vec<MarkId>,
}

impl Marks {
    /// Keeps the indexes equal to the store. Call this after any event was added to the store or removed from it.
    #[inline]
    pub(in crate::doc) fn follow(&mut self, event: Live<'_>, is_added: bool) {
        if may_be_mark(event.path) {
            self.follow_mark(event, is_added);
        }
    }

    pub(in crate::doc) fn clear_index(&mut self) {
        self.by_text = ByPath::default();
        self.by_name = ByPath::default();
    }

    pub(in crate::doc) fn check_invariants(&self, rebuilt: &Self) {
        for side in [self, rebuilt] {
            for (text, _) in side.by_text.under(&Path::root()) {
                self.of(text).check_invariants(rebuilt.of(text));
            }
        }
        if self.is_indexed_by_name {
            let mut rebuilt = rebuilt.clone();
            rebuilt.index_by_name();
            for side in [self, &rebuilt] {
                for (key, _) in side.by_name.under(&Path::root()) {
                    self.named(key).check_invariants(rebuilt.named(key));
                }
            }
        }
    }

    /// Whether no text has a mark.
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.by_text.is_empty()
    }

    fn any_in(&self, text: &Path) -> bool {
        !self.is_empty() && !self.of(text).is_empty()
    }

    fn of(&self, text: &Path) -> &MarkIndex {
        self.by_text.get(text).unwrap_or(MarkIndex::EMPTY)
    }

    /// Returns the marks under a [key](key_of). [`index_by_name`](Self::index_by_name) must have been called.
    fn named(&self, key: &Path) -> &MarkIndex {
        self.by_name.get(key).unwrap_or(MarkIndex::EMPTY)
    }

    /// Builds `by_name` on the first call. From then on, every update maintains it.
    fn index_by_name(&mut self) {
        if core::mem::replace(&mut self.is_indexed_by_name, true) {
            return;
        }
        for (text, index) in self.by_text.under(&Path::root()) {
            for mark in &index.all() {
                update(&mut self.by_name, &key_of(text, &mark.name), mark, true);
            }
        }
    }

    fn follow_mark(&mut self, event: Live<'_>, is_added: bool) {
        if let Some(text) = marked_text(event)
            && let Some(mark) = Mark::decode(&text, event)
        {
            self.update(&text, &mark, is_added);
        }
    }

    fn update(&mut self, text: &Path, mark: &Arc<Mark>, is_added: bool) {
        update(&mut self.by_text, text, mark, is_added);
        if self.is_indexed_by_name {
            update(&mut self.by_name, &key_of(text, &mark.name), mark, is_added);
        }
    }

    fn configure(&mut self, name: &str, expand: Expand) {
        let kind = kind_of(name);
        match self.configured.iter_mut().find(|(other, _)| other == kind) {
            Some((_, setting)) => *setting = expand,
            None => self.configured.push((kind.into(), expand)),
        }
    }

    /// Returns whether text that is typed at the end of this attribute continues it.
    fn expands(&self, name: &str) -> bool {
        let kind = kind_of(name);
        match self.configured.iter().find(|(other, _)| other == kind) {
            Some((_, setting)) => *setting == Expand::After,
            None => !matches!(kind, "link" | "comment"),
        }
    }
}

impl Doc {
    /// Formats typed text like its neighbours. Call this after a user has inserted a string without attributes.
    pub(super) fn inherit_marks(
        &mut self,
        now: Micros,
        text: &Path,
        index: usize,
        string: &str,
    ) -> Result<(), DocError> {
        if !self.marks.any_in(text) {
            return Ok(());
        }
        self.formatter(now, text).inherit(index, string)
    }

    /// Deletes the marks that only deleted characters needed. Call this after a user has deleted them.
    pub(super) fn collect_marks(
        &mut self,
        now: Micros,
        text: &Path,
        deleted: &[Piece],
    ) -> Result<(), DocError> {
        if self.marks.any_in(text)
            && let (Some(first), Some(last)) = (deleted.first(), deleted.last())
        {
            let start = Cursor {
                position: Some(first.run.at(0).into()),
                stick: Stick::Right,
            };
            let end = Cursor {
                position: Some(last.run.last().into()),
                stick: Stick::Left,
            };
            let view = self.view(text);
            let touched = view.marks.overlapping(&start, &end);
            let near = start.index(view.characters);
            self.formatter(now, text).collect(touched, near)?;
        }
        Ok(())
    }

    /// Deletes every mark that no character needs.
    pub(in crate::doc) fn sweep_marks(&mut self, now: Micros) -> Result<(), DocError> {
        let mut texts = Vec::new();
        for (text, _) in self.marks.by_text.under(&Path::root()) {
            texts.push(text.clone());
        }
        for text in &texts {
            let marks = self.marks.of(text).all();
            self.formatter(now, text).collect(marks, 0)?;
        }
        Ok(())
    }

    /// Deletes the marks in a map or in one of its entries, and keeps what a user has stored there.
    pub(in crate::doc) fn remove_marks(
        &mut self,
        now: Micros,
        under: &Path,
    ) -> Result<(), DocError> {
        let is_own = |live: Live<'_>| is_mark(live) && under.as_ref().is_under(live.path.above(2));
        self.record(now, under, None, &is_own)
    }

    /// If an event is a mark, visits the dots of its first character and of the marks that it overwrites.
    ///
    /// The mark depends on those events. A replica that received it without them would find that no character needs it,
    /// and could collect it.
    pub(in crate::doc) fn visit_marked(&self, event: Live<'_>, visit: &mut dyn FnMut(Dot)) {
        let Some(text) = marked_text(event) else {
            return;
        };
        let Some(mark) = Mark::decode(&text, event) else {
            return;
        };
        let characters = self.store.texts.visible(&text);
        let start = characters.seek(mark.start.index(characters));
        if let Some(dot) = start.and_then(|gap| characters.dot_after(gap)) {
            visit(dot);
        }
        for &id in &mark.overwrites {
            if let Some(dot) = self.dot_of_mark(&text, id) {
                visit(dot);
            }
        }
    }

    fn has_mark(&self, text: &Path, id: MarkId) -> bool {
        self.dot_of_mark(text, id).is_some()
    }

    fn dot_of_mark(&self, text: &Path, id: MarkId) -> Option<Dot> {
        let entry = mark_entry(text, id);
        let mut events = self.store.live_under(&entry);
        events.find(|&live| is_mark(live)).map(|live| live.dot)
    }

    /// Returns what the mark with this dot covers, in UTF-16 code units. Only for simulations.
    #[doc(hidden)]
    pub fn mark_range(&self, text: &Path, dot: Dot) -> Option<core::ops::Range<usize>> {
        let view = self.view(text);
        let mark = view.marks.all().into_iter().find(|mark| mark.dot == dot)?;
        Some(mark.range(view.characters))
    }

    fn view(&self, text: &Path) -> View<'_> {
        View {
            characters: self.store.texts.visible(text),
            marks: self.marks.of(text),
        }
    }

    fn formatter<'a>(&'a mut self, now: Micros, text: &'a Path) -> Formatter<'a> {
        self.marks.index_by_name();
        Formatter {
            nonce: self.session_number(now),
            doc: self,
            now,
            text,
        }
    }
}

/// Returns the key of one attribute of a text in an index by name. It is not a path of the store.
fn key_of(text: &Path, name: &str) -> Path {
    text.child(name.as_bytes())
}

/// Adds a mark to the index under a key, or removes it. An index that becomes empty is dropped.
fn update(indexes: &mut ByPath<MarkIndex>, key: &Path, mark: &Arc<Mark>, is_added: bool) {
    let index = indexes.get_or_insert(key.as_ref());
    if is_added {
        index.insert(mark);
    } else {
        index.remove(mark);
    }
    if index.is_empty() {
        indexes.remove(key.as_ref());
    }
}

/// The attribute of a mark, such as `bold: true`. Empty if the mark is malformed.
pub(crate) fn describe_mark(text: &Path, event: Live<'_>) -> String {
    Mark::decode(text, event)
        .map_or_else(String::new, |mark| mark.name.clone() + ": " + &mark.value)
}

/// The part of a name before `:`.
pub(crate) fn kind_of(name: &str) -> &str {
    let colon = name.bytes().position(|byte| byte == b':');
    colon.and_then(|colon| name.get(..colon)).unwrap_or(name)
}
