//! Writing marks, and collecting those that an edit has made unnecessary.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use quorate_base::Micros;
use quorate_crdt::Path;

use super::attributes::{Attributes, NULL};
use super::key_of;
use super::mark::Mark;
use super::view::{Segment, View, units};
use crate::doc::notes::NONE;
use crate::doc::paths::layout::register_path;
use crate::doc::paths::mark::{MarkId, mark_entry, mark_id};
use crate::doc::{Cursor, Doc, DocError, Stick};

/// How many marks of one name may end at one cursor. See [`Formatter::flatten`].
const DEEPEST: usize = 16;

/// An edit of the marks of one text. Ranges count UTF-16 code units, and were validated.
pub(super) struct Formatter<'a> {
    pub(super) doc: &'a mut Doc,
    pub(super) now: Micros,
    pub(super) text: &'a Path,
    /// Makes the [ID of a mark](Mark::encode) unique. The marks of one edit share it, so that they compress better.
    pub(super) nonce: u64,
}

/// Characters, and the attributes that they shall get.
pub(super) struct Span<'a> {
    pub(super) range: Range<usize>,
    pub(super) attributes: &'a Attributes,
    /// Whether the characters are new, and so lose all other attributes.
    pub(super) is_inserted: bool,
    /// Whether each character gets its own marks.
    pub(super) is_isolated: bool,
}

impl Formatter<'_> {
    /// Gives new characters the expanding attributes on their left, and the others that both neighbours share.
    ///
    /// They usually have them already. But they can fall on either side of a mark's end whose character was deleted.
    pub(super) fn inherit(&mut self, index: usize, string: &str) -> Result<(), DocError> {
        let range = index..index + units(string);
        let mut attributes = Attributes::new();
        if index > 0 {
            for mark in &self.view().at(index - 1).shown() {
                let is_shared = || {
                    self.view_of(&mark.name)
                        .at(range.end)
                        .attributes()
                        .value(&mark.name)
                        == mark.value
                };
                if !mark.is_isolated && (self.doc.marks.expands(&mark.name) || is_shared()) {
                    attributes.set(&mark.name, &mark.value);
                }
            }
        }
        self.format(&[Span {
            range,
            attributes: &attributes,
            is_inserted: true,
            is_isolated: false,
        }])
    }

    /// Formats spans, which must be in ascending order.
    pub(super) fn format(&mut self, spans: &[Span<'_>]) -> Result<(), DocError> {
        let typed = core::mem::take(&mut self.doc.marks.typed);
        for (index, span) in spans.iter().enumerate() {
            // A keystroke inserts one character, which has two units if it is a surrogate pair.
            let is_keystroke = span.is_inserted && span.range.len() <= 2 && spans.len() == 1;
            let change = self.change_for(span);
            for (name, value) in change.iter() {
                if span.is_isolated {
                    for index in span.range.clone() {
                        self.set(&(index..index + 1), name, value, true)?;
                    }
                    continue;
                }
                // One mark also covers the following spans that want this value. They then find nothing to change.
                let mut range = span.range.start..end_of_value(&spans[index..], name, value);
                if is_keystroke {
                    range.start = self.start_of_typing(range.start, name, value, &typed);
                }
                let written = self.set(&range, name, value, false)?;
                if let Some(id) = written.filter(|_| is_keystroke) {
                    self.doc.marks.typed.push(id);
                }
                self.flatten(range.end, name, DEEPEST)?;
            }
            if span.is_inserted && !change.is_empty() {
                self.flatten_ended(span.range.end)?;
            }
        }
        Ok(())
    }

    /// Removes those of the marks that no character needs, and then the marks that were needed only to hide them.
    /// `near` is the index of the edit, where the search for such a character starts.
    pub(super) fn collect(
        &mut self,
        mut marks: Vec<Arc<Mark>>,
        near: usize,
    ) -> Result<(), DocError> {
        // `marks` is a queue, whose first `checked` marks are done. A mark that is done can be queued again, because
        // each removal can make it unnecessary.
        let mut checked = 0;
        while let Some(mark) = marks.get(checked).cloned() {
            checked += 1;
            if !self.doc.has_mark(self.text, mark.id) || self.view_of(&mark.name).needs(&mark, near)
            {
                continue;
            }
            self.remove(mark.id)?;
            for other in &self.named(&mark.start, &mark.end, &mark.name) {
                let is_other = |waiting: &Arc<Mark>| waiting.id == other.id;
                if other.overwrites.contains(&mark.id) && !marks[checked..].iter().any(is_other) {
                    marks.push(Arc::clone(other));
                }
            }
        }
        Ok(())
    }

    /// Stores a mark, unless it is there.
    pub(super) fn add(&mut self, at: Micros, payload: &[u8]) -> Result<MarkId, DocError> {
        let id = mark_id(self.text, payload);
        if !self.doc.has_mark(self.text, id) {
            let register = register_path(mark_entry(self.text, id).as_ref());
            self.doc.record(at, &register, Some(payload), NONE)?;
        }
        Ok(id)
    }

    /// Removes a mark, with the copies that concurrent undos have made.
    pub(super) fn remove(&mut self, id: MarkId) -> Result<(), DocError> {
        self.doc.remove_marks(self.now, &mark_entry(self.text, id))
    }

    pub(super) fn view(&self) -> View<'_> {
        self.doc.view(self.text)
    }

    /// The text with only the marks of one name.
    fn view_of(&self, name: &str) -> View<'_> {
        let marks = self.doc.marks.named(&key_of(self.text, name));
        self.view().with(marks)
    }

    /// The attributes that are wrong for any character of a span, with their right values.
    fn change_for(&self, span: &Span<'_>) -> Attributes {
        let mut change = Attributes::new();
        if !span.is_inserted {
            for (name, value) in span.attributes.iter() {
                if !self.view_of(name).shows(&span.range, name, value) {
                    change.set(name, value);
                }
            }
            return change;
        }
        for segment in &self.view().segments(&span.range) {
            for (name, value) in segment.attributes().change_to(span.attributes).iter() {
                change.set(name, value);
            }
        }
        change
    }

    /// Returns where the mark of a keystroke at `index` starts. `typed` has the marks of the previous keystroke.
    ///
    /// A link does not expand, so each typed character would need a mark of its own. Instead, the new mark also covers
    /// the range of the previous one, which is then collected.
    fn start_of_typing(&self, index: usize, name: &str, value: &str, typed: &[MarkId]) -> usize {
        let view = self.view_of(name);
        for mark in &view.at(index.saturating_sub(1)).shown() {
            let range = mark.range(view.characters);
            // Another user may have reformatted a part of that range since, and the longer mark would overwrite that.
            if typed.contains(&mark.id) && range.end == index && view.shows(&range, name, value) {
                return range.start;
            }
        }
        index
    }

    /// Gives a range a value. Returns the ID of the new mark, unless it needs none.
    pub(super) fn set(
        &mut self,
        range: &Range<usize>,
        name: &str,
        value: &str,
        is_isolated: bool,
    ) -> Result<Option<MarkId>, DocError> {
        if self.view_of(name).shows(range, name, value) {
            return Ok(None);
        }
        // An end that sticks to a neighbour outside the range also covers text that is typed at that end.
        let expands = self.doc.marks.expands(name);
        let start_stick = if !is_isolated && !expands && value == NULL {
            // The link around a removed part still covers text that is typed at either end of that part. So the
            // removal must cover that text too, or it would be linked.
            Stick::Left
        } else {
            Stick::Right
        };
        let end_stick = if !is_isolated && (expands || value == NULL) {
            Stick::Right
        } else {
            Stick::Left
        };
        let start = self.view().cursor(range.start, start_stick);
        let end = self.view().cursor(range.end, end_stick);
        let overwritten = self.named(&start, &end, name);
        let draft = Arc::new(Mark {
            id: 0,
            dot: self.doc.store.next_text_dot(0)?,
            at: self.now,
            name: name.into(),
            value: value.into(),
            start,
            end,
            overwrites: overwritten.iter().map(|mark| mark.id).collect(),
            is_isolated,
        });
        // A mark lists only the overwritten marks that outlast its edit. But which of them can be collected depends on
        // the new mark. So a draft that overwrites them all stands in for it, in the index but not in the store. The
        // draft must leave the index again before an error is returned.
        self.doc.marks.update(self.text, &draft, true);
        let collected = self.collect(overwritten, range.start);
        let is_needed = draft.has_value() || self.view_of(name).needs(&draft, range.start);
        self.doc.marks.update(self.text, &draft, false);
        collected?;
        // A removal is unnecessary if all the values that it would hide were collected.
        if !is_needed {
            return Ok(None);
        }
        let remaining = self.named(&draft.start, &draft.end, name);
        loop {
            let payload = draft.encode(self.nonce, &remaining);
            // An ID has 32 bits, so a text with many marks can already have it.
            if !self.doc.has_mark(self.text, mark_id(self.text, &payload)) {
                return self.add(self.now, &payload).map(Some);
            }
            self.nonce = self.nonce.wrapping_add(1);
        }
    }

    /// If at least `depth` marks of one name end at an index, replaces them by adjacent marks that show the same.
    ///
    /// Text that is appended in alternating formats lies inside all earlier expanding marks, and each new mark would
    /// list them all. But the replacements are new marks, which a concurrent removal does not overwrite. They would
    /// undo that removal, so shallow stacks stay as they are.
    fn flatten(&mut self, index: usize, name: &str, depth: usize) -> Result<(), DocError> {
        let view = self.view_of(name);
        let stack = view.ending_at(index);
        if stack.len() < depth {
            return Ok(());
        }
        let end = view.cursor(index, Stick::Right);
        // The stack is sorted by start, so its first mark covers all the others.
        let mut start = stack[0].start.index(view.characters);
        let segments = view.segments(&(start..index));
        for mark in &stack {
            self.remove(mark.id)?;
        }
        for (index, segment) in segments.iter().enumerate() {
            let attributes = segment.attributes();
            let value = attributes.value(name);
            let next = segments.get(index + 1);
            // A shared mark would let typed text inherit the attribute of a line or an embed.
            let is_isolated = segment.is_isolated(name);
            let continues =
                |next: &Segment| !next.is_isolated(name) && next.attributes().value(name) == value;
            if is_isolated || !next.is_some_and(continues) {
                self.set(&(start..segment.range.end), name, value, is_isolated)?;
                start = segment.range.end;
            }
        }
        self.collect(self.named(&stack[0].start, &end, name), index)
    }

    /// Flattens the attributes that were removed again before an index, once there are many.
    ///
    /// Each leaves a value and a `null` that cover all text that is appended later.
    fn flatten_ended(&mut self, index: usize) -> Result<(), DocError> {
        let mut ended = Attributes::new();
        for mark in &self.view().ending_at(index) {
            if !mark.has_value() && self.view_of(&mark.name).ending_at(index).len() > 1 {
                ended.set(&mark.name, NULL);
            }
        }
        if ended.iter().count() >= DEEPEST {
            for (name, _) in ended.iter() {
                self.flatten(index, name, 1)?;
            }
        }
        Ok(())
    }

    /// Returns the marks of one name that overlap the range between two cursors.
    fn named(&self, start: &Cursor, end: &Cursor, name: &str) -> Vec<Arc<Mark>> {
        self.view_of(name).marks.overlapping(start, end)
    }
}

impl Span<'_> {
    /// Returns whether the span asks for this value. New characters also ask for `null` for each attribute they lack.
    fn wants(&self, name: &str, value: &str) -> bool {
        self.attributes
            .get(name)
            .or(self.is_inserted.then_some(NULL))
            == Some(value)
    }
}

/// Where the adjacent spans end that want the same value as the first, and can share its mark.
fn end_of_value(spans: &[Span<'_>], name: &str, value: &str) -> usize {
    let mut end = spans[0].range.start;
    for span in spans {
        if span.range.start != end || !span.wants(name, value) || span.is_isolated && value != NULL
        {
            break;
        }
        end = span.range.end;
    }
    end
}
