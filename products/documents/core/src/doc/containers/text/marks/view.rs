//! Reading: which marks cover a character, which of them show, and which are no longer needed.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Range;

use quorate_crdt::text::{Gap, Piece, Sequence};

use super::attributes::{Attributes, FormattedOp};
use super::index::MarkIndex;
use super::mark::Mark;
use crate::doc::json::text;
use crate::doc::{Cursor, Stick, TextOp};

/// Characters with marks. Ranges count UTF-16 code units, and lie within the text.
#[derive(Clone, Copy)]
pub(super) struct View<'a> {
    pub(super) characters: &'a Sequence,
    pub(super) marks: &'a MarkIndex,
}

/// Adjacent characters that the same marks cover.
#[derive(Default)]
pub(super) struct Segment {
    pub(super) range: Range<usize>,
    /// The marks that no other mark here overwrites.
    counting: Vec<Arc<Mark>>,
    /// The other marks that cover these characters.
    overwritten: Vec<Arc<Mark>>,
}

impl<'a> View<'a> {
    /// The same characters with other marks.
    pub(super) fn with(self, marks: &'a MarkIndex) -> Self {
        Self { marks, ..self }
    }

    pub(super) fn cursor(self, index: usize, stick: Stick) -> Cursor {
        Cursor::at(self.characters, self.gap(index), stick)
    }

    pub(super) fn pieces(self, range: &Range<usize>) -> Vec<Piece> {
        self.characters
            .range(self.gap(range.start), self.gap(range.end))
    }

    pub(super) fn string(self, range: &Range<usize>) -> String {
        let mut string = String::new();
        for piece in &self.pieces(range) {
            string.push_str(text(&piece.text));
        }
        string
    }

    /// The marks from the first to the last character of a range.
    pub(super) fn overlapping(self, range: &Range<usize>) -> Vec<Arc<Mark>> {
        if self.marks.is_empty() || range.is_empty() {
            return Vec::new();
        }
        let (start, end) = self.bounds(range);
        self.marks.overlapping(&start, &end)
    }

    /// The marks that end at an index, and would expand over text that is typed there.
    pub(super) fn ending_at(self, index: usize) -> Vec<Arc<Mark>> {
        // The two cursors enclose the gap between the characters around the index. The result has the marks that reach
        // into this gap, but not over the next character.
        let end = self.cursor(index, Stick::Right);
        let mut marks = self
            .marks
            .overlapping(&self.cursor(index, Stick::Left), &end);
        marks.retain(|mark| !end.precedes(&mark.end));
        marks
    }

    /// Divides a range wherever its attributes can change.
    pub(super) fn segments(self, range: &Range<usize>) -> Vec<Segment> {
        self.divide(range, false)
    }

    /// Divides a range wherever a mark starts or ends.
    ///
    /// Unless `is_complete` is set, it leaves out pairs of marks that [`cancel`] each other. That changes no attribute,
    /// but a caller that asks about single marks needs them all.
    pub(super) fn divide(self, range: &Range<usize>, is_complete: bool) -> Vec<Segment> {
        let mut segments = Vec::new();
        if range.is_empty() {
            return segments;
        }
        let (first, last) = self.bounds(range);
        let marks = self.marks.overlapping(&first, &last);
        // Finding a cursor in the text takes a dozen comparisons. Most cursors lie outside a short range, and at most
        // two comparisons show that.
        let clamp = |cursor: &Cursor| {
            if !first.precedes(cursor) {
                range.start
            } else if cursor.precedes(&last) {
                cursor.index(self.characters)
            } else {
                range.end
            }
        };
        // The marks arrive in the order of their starts. `covering` has those that have started, each with its end. A
        // segment ends where the next mark starts or a covering one ends, whichever comes first.
        let mut waiting = marks
            .iter()
            .map(|mark| (mark, clamp(&mark.start)..clamp(&mark.end)));
        let mut next = waiting.next();
        let mut covering = Vec::new();
        let mut start = range.start;
        while start < range.end {
            while let Some((mark, covered)) = next.take_if(|(_, covered)| covered.start <= start) {
                if is_complete || !cancel(&mut covering, mark, covered.end) {
                    covering.push((mark, covered.end));
                }
                next = waiting.next();
            }
            covering.retain(|&(_, end)| end > start);
            let mut end = next
                .as_ref()
                .map_or(range.end, |(_, covered)| covered.start);
            for &(_, mark_end) in &covering {
                end = end.min(mark_end);
            }
            segments.push(Segment::new(start..end, &covering));
            start = end;
        }
        segments
    }

    /// The marks of one character; none beyond the end of the text.
    pub(super) fn at(self, index: usize) -> Segment {
        let end = self.characters.len().min(index + 1);
        self.segments(&(index..end)).pop().unwrap_or_default()
    }

    /// Appends a range as insertions.
    pub(super) fn read(self, range: &Range<usize>, ops: &mut Vec<FormattedOp>) {
        let string = self.string(range);
        let mut rest = string.as_str();
        for segment in &self.segments(range) {
            let part = take(&mut rest, segment.range.len());
            push(ops, TextOp::Insert(part.into()), segment.attributes());
        }
    }

    /// Whether every character of a range shows this value.
    pub(super) fn shows(self, range: &Range<usize>, name: &str, value: &str) -> bool {
        let segments = self.segments(range);
        segments
            .iter()
            .all(|segment| segment.attributes().value(name) == value)
    }

    /// Returns whether any character [needs](Segment::needs) a mark.
    ///
    /// One such character is enough, so the search need not read all of a long mark. It starts at `near`, the index of
    /// the edit, and grows until it covers the mark.
    pub(super) fn needs(self, mark: &Mark, near: usize) -> bool {
        let range = mark.range(self.characters);
        let is_needed_in = |window: &Range<usize>| {
            let segments = self.divide(window, true);
            segments.iter().any(|segment| segment.needs(mark))
        };
        // Text that is appended in alternating formats leaves a stack of marks with one end. Each is overwritten from
        // the start of the next, so it is needed only at its own start, which can be far from `near`.
        if !range.is_empty() && is_needed_in(&(range.start..range.start + 1)) {
            return true;
        }
        let near = near.max(range.start).min(range.end);
        let mut reach = 4_usize;
        loop {
            let window = near - reach.min(near - range.start)..near + reach.min(range.end - near);
            if is_needed_in(&window) {
                return true;
            }
            if window == range {
                return false;
            }
            reach = reach.saturating_mul(8);
        }
    }

    /// The cursors before the first and after the last character of a range, which must not be empty.
    fn bounds(self, range: &Range<usize>) -> (Cursor, Cursor) {
        // This takes the position of the last character, and then moves the cursor to its other side. Unlike a search
        // for `range.end`, it also includes the whole character if the range ends inside a surrogate pair.
        let mut end = self.cursor(range.end - 1, Stick::Right);
        end.stick = Stick::Left;
        (self.cursor(range.start, Stick::Right), end)
    }

    /// An index inside a surrogate pair stands for the start of that pair.
    fn gap(self, index: usize) -> Gap {
        let exact = self.characters.seek(index);
        exact
            .or_else(|| self.characters.seek(index - 1))
            .expect("the index is in the text")
    }
}

impl Segment {
    fn new(range: Range<usize>, covering: &[(&Arc<Mark>, usize)]) -> Self {
        let mut overwritten = Vec::new();
        // The marks that start last overwrite the most. With their lists first, the searches below end sooner.
        for (mark, _) in covering.iter().rev() {
            overwritten.extend_from_slice(&mark.overwrites);
        }
        let mut segment = Self {
            range,
            ..Self::default()
        };
        for &(mark, _) in covering {
            if overwritten.contains(&mark.id) {
                segment.overwritten.push(Arc::clone(mark));
            } else {
                segment.counting.push(Arc::clone(mark));
            }
        }
        segment
    }

    /// Returns the latest counting mark with a value for each name, sorted by name. As in a map, a value wins over a
    /// concurrent removal.
    pub(super) fn shown(&self) -> Vec<Arc<Mark>> {
        let mut shown: Vec<Arc<Mark>> = Vec::new();
        for mark in self.counting.iter().filter(|mark| mark.has_value()) {
            match shown.binary_search_by(|other| other.name.cmp(&mark.name)) {
                Err(index) => shown.insert(index, Arc::clone(mark)),
                // The ID breaks a tie. The dot must not, because a mark that undo stores again has another dot, and
                // could then win where it had lost.
                Ok(index) if (shown[index].at, shown[index].id) < (mark.at, mark.id) => {
                    shown[index] = Arc::clone(mark);
                }
                Ok(_) => {}
            }
        }
        shown
    }

    pub(super) fn attributes(&self) -> Attributes {
        let mut attributes = Attributes::new();
        for mark in &self.shown() {
            attributes.set(&mark.name, &mark.value);
        }
        attributes
    }

    /// Whether a mark or a copy of it covers these characters, even if it is overwritten.
    pub(super) fn is_covered_by(&self, mark: &Mark) -> bool {
        let mut covering = self.counting.iter().chain(&self.overwritten);
        covering.any(|other| other.id == mark.id)
    }

    /// The same characters with only some of the counting marks.
    pub(super) fn filtered(&self, keeps: &dyn Fn(&Mark) -> bool) -> Self {
        let mut counting = self.counting.clone();
        counting.retain(|mark| keeps(mark));
        Self {
            range: self.range.clone(),
            counting,
            overwritten: Vec::new(),
        }
    }

    /// Whether no mark counts here.
    pub(super) fn is_bare(&self) -> bool {
        self.counting.is_empty()
    }

    /// Whether an attribute belongs to this line end or embed alone.
    pub(super) fn is_isolated(&self, name: &str) -> bool {
        self.shown()
            .iter()
            .any(|mark| mark.is_isolated && mark.name == name)
    }

    /// Returns whether these characters need one of their marks, either to show its value or to hide another's.
    ///
    /// - A counting mark is needed if it has a value, or overwrites a mark that has one. That holds even if a
    ///   concurrent mark does the same. Otherwise two replicas could each collect one of the two, and lose both.
    /// - An overwritten mark still hides the marks that it overwrites. It is needed only if one of those has a value
    ///   and no counting mark hides it, as when undo has brought one back.
    fn needs(&self, mark: &Mark) -> bool {
        let counts = self.counting.iter().any(|other| other.id == mark.id);
        let must_hide = |hidden: &Arc<Mark>| {
            let hides = |other: &Mark| other.overwrites.contains(&hidden.id);
            hidden.has_value()
                && hides(mark)
                && (counts || !self.counting.iter().any(|it| hides(it)))
        };
        counts && mark.has_value() || self.overwritten.iter().any(must_hide)
    }
}

/// If `null` is a removal that overwrites exactly one covering mark, and reaches at least as far, drops that mark from
/// `covering` and returns `true`. Neither of the two can show in the rest of the range, so the caller drops `null` too.
///
/// Version 0.4.0 left such a pair for every name in an appended text, and each segment would list them all.
fn cancel(covering: &mut Vec<(&Arc<Mark>, usize)>, null: &Mark, end: usize) -> bool {
    let count = covering.len();
    if let ([id], false) = (&null.overwrites[..], null.has_value()) {
        // An overwritten mark still hides those that it overwrites, so it must stay if it lists any.
        covering
            .retain(|(mark, last)| mark.id != *id || *last > end || !mark.overwrites.is_empty());
    }
    covering.len() < count
}

/// Appends an operation, and joins it with an equal neighbour.
pub(super) fn push(ops: &mut Vec<FormattedOp>, op: TextOp, attributes: Attributes) {
    let last = ops.last_mut().filter(|last| last.attributes == attributes);
    match (last.map(|last| &mut last.op), &op) {
        (_, TextOp::RetainUtf16(0)) => {}
        (Some(TextOp::RetainUtf16(length)), TextOp::RetainUtf16(more)) => *length += more,
        (Some(TextOp::Insert(string)), TextOp::Insert(more)) => string.push_str(more),
        _ => ops.push(FormattedOp::new(op, attributes)),
    }
}

/// The length of a string in UTF-16 code units.
pub(super) fn units(string: &str) -> usize {
    string.chars().map(char::len_utf16).sum()
}

/// Removes so many UTF-16 code units from the start of a string, and returns them.
fn take<'a>(string: &mut &'a str, length: usize) -> &'a str {
    let bytes = string.as_bytes();
    let mut end = 0;
    let mut taken = 0;
    while taken < length {
        // The first byte of a character has as many leading ones as the character has bytes, or none in ASCII.
        let width = bytes[end].leading_ones().max(1) as usize;
        end += width;
        // A character of four bytes is a surrogate pair, which has two units.
        taken += 1 + width / 4;
    }
    let (start, rest) = string.split_at_checked(end).unwrap_or_default();
    *string = rest;
    start
}
