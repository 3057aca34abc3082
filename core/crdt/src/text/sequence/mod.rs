//! Characters in the order of their positions, with access by index, by position and by dot.
//!
//! The runs lie in a flat list of chunks. A search by position is binary. A search by index or by dot scans the
//! summaries of the chunks, of which a heavily edited text of 100 kB has some 150.

use alloc::string::String;
use alloc::vec::Vec;

use super::chunk::{Chunk, Query};
use super::position::{At, Branch, Position};
use super::run::{Piece, Run, first_char_len};
use super::spans::{Span, Spans};
use crate::{Dot, VersionVector};

/// The most runs in a chunk.
const CHUNK: usize = 62;
/// What a run and a group each count for in the size of a store.
const NODE_BYTES: usize = 48;

/// Characters with distinct positions.
#[derive(Clone, Debug, Default)]
pub struct Sequence {
    /// No chunk is empty.
    chunks: Vec<Chunk>,
    /// The length in UTF-16 code units.
    units: usize,
    totals: Totals,
    /// The chunk that was edited last, and the index of its first character. Most edits follow the one before.
    recent: (usize, usize),
}

/// Sums that are kept up to date with every edit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    pub(crate) hash: u64,
    /// Bytes of UTF-8.
    pub content: usize,
    /// Bytes of runs and groups.
    pub(crate) metadata: usize,
}

/// The place before a character, or the end. Valid until the sequence changes.
///
/// Each place has one form: `offset` lies inside its run, and `run` inside its chunk. The end of the text is the start
/// of the chunk after the last. So two gaps are at the same place exactly if they are equal.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Gap {
    chunk: usize,
    run: usize,
    /// In code points.
    offset: u8,
}

/// A part of a run whose positions a sequence has all, or not at all.
#[derive(Debug)]
pub struct Part<'a> {
    pub run: Run,
    pub text: &'a [u8],
    pub gap: Gap,
    /// What the sequence has at these positions.
    pub present: Option<Piece>,
}

/// Divides a run into `Part`s. The sequence may change between them.
#[derive(Debug)]
pub struct Parts<'a> {
    run: &'a Run,
    text: &'a [u8],
    /// The number of the run's characters that earlier parts have covered.
    done: u8,
}

impl Totals {
    pub fn size(self) -> usize {
        self.content + self.metadata
    }
}

impl<'a> Parts<'a> {
    pub fn of(run: &'a Run, text: &'a [u8]) -> Self {
        Self { run, text, done: 0 }
    }

    /// Returns the next part, or `None` at the end of the run.
    pub fn next_in(&mut self, sequence: &Sequence) -> Option<Part<'a>> {
        let run = self.run;
        let from = self.done;
        let gap = (from < run.chars).then(|| sequence.find(run.at(from)))?;
        // The run's characters that sort before the next character of the sequence are missing there, and form the
        // part. If none does, the sequence has the first position, and the part is what it has from there on.
        self.done = sequence
            .after(gap)
            .map_or(run.chars, |next| run.count_before(next));
        let present = (self.done == from).then(|| sequence.piece(gap, run.chars - from));
        self.done += present.as_ref().map_or(0, |present| present.run.chars);
        let (run, text) = run.slice(self.text, from, self.done);
        Some(Part {
            run,
            text,
            gap,
            present,
        })
    }
}

impl Sequence {
    pub const EMPTY: &Self = &Self {
        chunks: Vec::new(),
        units: 0,
        recent: (0, 0),
        totals: Totals {
            hash: 0,
            content: 0,
            metadata: 0,
        },
    };

    /// The length in UTF-16 code units.
    pub fn len(&self) -> usize {
        self.units
    }

    pub fn is_empty(&self) -> bool {
        self.units == 0
    }

    pub fn totals(&self) -> Totals {
        self.totals
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Run, &[u8])> {
        self.chunks.iter().flat_map(Chunk::iter)
    }

    pub fn text(&self) -> String {
        let mut text = Vec::with_capacity(self.totals.content);
        for chunk in &self.chunks {
            text.extend_from_slice(&chunk.text);
        }
        String::from_utf8(text).unwrap_or_default()
    }

    /// Appends the dots of all runs.
    pub(super) fn list_spans(&self, spans: &mut Vec<Span>) {
        for chunk in &self.chunks {
            spans.extend(chunk.runs.iter().map(Run::span));
        }
    }

    /// The characters that have one of these dots, in order.
    pub fn select(&self, spans: &Spans) -> Vec<Piece> {
        let query = Query::new(spans, self.chunks.len());
        let mut found = Vec::new();
        for chunk in &self.chunks {
            chunk.select(&query, &mut found);
        }
        found
    }

    /// The position of the character with this dot, if it is in the chunk of the last edit or in the next.
    pub(super) fn find_recent(&self, dot: Dot) -> Option<At<'_>> {
        let mut chunks = self.chunks.iter().skip(self.recent.0).take(2);
        chunks.find_map(|chunk| chunk.find_dot(dot))
    }

    /// The gap at an index; `None` if that is beyond the end or inside a surrogate pair.
    pub fn seek(&self, mut index: usize) -> Option<Gap> {
        let mut gap = Gap::default();
        // Skip whole chunks, then whole runs, then characters. The scan starts at the last edit unless that is too far.
        if let Some(rest) = index.checked_sub(self.recent.1) {
            gap.chunk = self.recent.0;
            index = rest;
        }
        while let Some(chunk) = self
            .chunks
            .get(gap.chunk)
            .filter(|chunk| chunk.units <= index)
        {
            index -= chunk.units;
            gap.chunk += 1;
        }
        let Some(chunk) = self.chunks.get(gap.chunk) else {
            return (index == 0).then_some(gap);
        };
        while let Some(rest) = index.checked_sub(chunk.runs[gap.run].units.into()) {
            index = rest;
            gap.run += 1;
        }
        // Without surrogate pairs, each character is one unit, so the text need not be read.
        if chunk.runs[gap.run].units == chunk.runs[gap.run].chars {
            gap.offset = u8::try_from(index).ok()?;
            return Some(gap);
        }
        let mut rest = chunk.get(gap.run).1;
        while index > 0 {
            let bytes = first_char_len(rest);
            // A character of four bytes is a surrogate pair, which has two units.
            index = index.checked_sub(1 + bytes / 4)?;
            rest = &rest[bytes..];
            gap.offset += 1;
        }
        Some(gap)
    }

    /// The UTF-16 index of a UTF-8 offset; `None` if that is beyond the end or inside a character.
    pub fn index_of(&self, offset: usize) -> Option<usize> {
        self.convert(offset, |bytes, units| (bytes, units))
    }

    /// The UTF-8 offset of a UTF-16 index; `None` if that is beyond the end or inside a surrogate pair.
    pub fn offset_of(&self, index: usize) -> Option<usize> {
        self.convert(index, |bytes, units| (units, bytes))
    }

    /// Converts the length of a prefix. `sides` orders a length in bytes and in code units as source and target.
    fn convert(
        &self,
        mut rest: usize,
        sides: impl Fn(usize, usize) -> (usize, usize),
    ) -> Option<usize> {
        let mut converted = 0;
        let mut pass = |bytes: usize, units: usize| {
            let (source, target) = sides(bytes, units);
            let fits = source <= rest;
            if fits {
                rest -= source;
                converted += target;
            }
            fits
        };
        let chunk = self
            .chunks
            .iter()
            .find(|chunk| !pass(chunk.text.len(), chunk.units));
        let mut runs = chunk.into_iter().flat_map(Chunk::iter);
        if let Some((_, mut text)) = runs.find(|(run, text)| !pass(text.len(), run.len())) {
            // The run does not fit as a whole, so this stops inside it.
            while let bytes = first_char_len(text)
                && pass(bytes, 1 + bytes / 4)
            {
                text = &text[bytes..];
            }
        }
        (rest == 0).then_some(converted)
    }

    /// The gap before a position, or where it would be.
    pub fn find(&self, position: At<'_>) -> Gap {
        let chunk = self.recent.0;
        if let Some((run, offset)) = self
            .chunks
            .get(chunk)
            .and_then(|chunk| chunk.find_copy(position))
        {
            return Gap { chunk, run, offset };
        }
        let precedes = |run: &Run| run.last().compare(position).is_lt();
        let chunk = self
            .chunks
            .partition_point(|chunk| chunk.runs.last().is_some_and(precedes));
        let runs = self.chunks.get(chunk).map_or(&[][..], |chunk| &chunk.runs);
        let run = runs.partition_point(precedes);
        let offset = runs.get(run).map_or(0, |run| run.count_before(position));
        Gap { chunk, run, offset }
    }

    pub fn index(&self, gap: Gap) -> usize {
        let mut index = self.start_of(gap.chunk);
        if let Some(chunk) = self.chunks.get(gap.chunk) {
            for run in &chunk.runs[..gap.run] {
                index += usize::from(run.units);
            }
            let (run, text) = chunk.get(gap.run);
            // Without surrogate pairs, each character is one unit, so the text need not be read.
            index += usize::from(if run.units == run.chars {
                gap.offset
            } else {
                run.slice(text, 0, gap.offset).0.units
            });
        }
        index
    }

    pub fn before(&self, gap: Gap) -> Option<At<'_>> {
        Some(match (gap.run, gap.offset) {
            (0, 0) => self.chunks[gap.chunk.checked_sub(1)?].runs.last()?.last(),
            (run, 0) => self.chunks[gap.chunk].runs[run - 1].last(),
            (run, offset) => self.chunks[gap.chunk].runs[run].at(offset - 1),
        })
    }

    pub fn after(&self, gap: Gap) -> Option<At<'_>> {
        Some(self.chunks.get(gap.chunk)?.runs[gap.run].at(gap.offset))
    }

    pub fn dot_after(&self, gap: Gap) -> Option<Dot> {
        Some(self.chunks.get(gap.chunk)?.runs[gap.run].dot_at(gap.offset))
    }

    /// Of the two characters around a run of this sequence, the one in `version` that shares more of its path.
    pub(super) fn closest_neighbour(
        &self,
        run: &Run,
        version: &VersionVector,
    ) -> Option<(Dot, Position)> {
        let start = self.find(run.at(0));
        let mut closest = None;
        let mut depth = 0;
        for position in [self.before(start), self.after(self.skip(start, run.chars))] {
            let Some(position) = position else { continue };
            let gap = self.find(position);
            let shared = position.fork(run.at(0)).0.depth();
            let dot = self.dot_after(gap)?;
            if shared > depth && version.contains(dot) {
                closest = Some((dot, position.into()));
                depth = shared;
            }
        }
        closest
    }

    /// The gap after a number of characters of the run at a gap.
    pub fn skip(&self, mut gap: Gap, chars: u8) -> Gap {
        let runs = &self.chunks[gap.chunk].runs;
        gap.offset += chars;
        debug_assert!(gap.offset <= runs[gap.run].chars);
        if gap.offset == runs[gap.run].chars {
            gap.run += 1;
            gap.offset = 0;
        }
        if gap.run == runs.len() {
            gap.chunk += 1;
            gap.run = 0;
        }
        gap
    }

    /// The characters between two gaps.
    pub fn range(&self, mut from: Gap, to: Gap) -> Vec<Piece> {
        let mut pieces = Vec::new();
        while from != to {
            let is_last = (from.chunk, from.run) == (to.chunk, to.run);
            let piece = self.piece(
                from,
                if is_last {
                    to.offset - from.offset
                } else {
                    u8::MAX
                },
            );
            from = self.skip(from, piece.run.chars);
            pieces.push(piece);
        }
        pieces
    }

    pub fn pieces(&self) -> Vec<Piece> {
        let start = Gap::default();
        let chunk = self.chunks.len();
        self.range(start, Gap { chunk, ..start })
    }

    pub(super) fn last(&self) -> Option<At<'_>> {
        Some(self.chunks.last()?.runs.last()?.last())
    }

    /// Appends a run that shares all but `new_groups` of its groups with the last one.
    pub(super) fn push(&mut self, run: Run, text: &[u8], new_groups: usize) {
        debug_assert!(
            self.last()
                .is_none_or(|last| last.compare(run.at(0)).is_lt())
        );
        self.count(&run, text, new_groups + 1);
        if self
            .chunks
            .last()
            .is_none_or(|last| last.runs.len() == CHUNK)
        {
            let mut next = Chunk::default();
            if let Some(full) = self.chunks.last_mut() {
                full.shrink_to_fit();
                next.runs.reserve_exact(CHUNK);
                next.text.reserve_exact(2 * full.text.len());
            }
            // Most texts are short, and a vector would start with room for four.
            if self.chunks.is_empty() {
                self.chunks.reserve_exact(1);
                next.runs.reserve_exact(1);
            }
            self.chunks.push(next);
        }
        let last = self.chunks.len() - 1;
        self.chunks[last].push(run, text);
    }

    /// Inserts a run, all of whose positions belong into the gap.
    pub fn insert(&mut self, mut gap: Gap, mut run: Run, text: &[u8]) {
        debug_assert!(
            self.before(gap)
                .is_none_or(|left| left.compare(run.at(0)).is_lt())
        );
        debug_assert!(
            self.after(gap)
                .is_none_or(|right| run.last().compare(right).is_lt())
        );
        let (own, shared) = self.nearest(run.at(0), gap, gap);
        // The characters under one group are adjacent. So if any character shares a group with the run, one of the two
        // neighbours does, and the groups below their fork are new.
        let new_groups = run.group.depth - shared.depth();
        if let Some(ancestor) = shared.group.filter(|_| !own.is_in_same_copy(shared)) {
            run.group = run.group.sharing(ancestor);
        }
        self.count(&run, text, new_groups);
        if self.chunks.is_empty() {
            self.chunks = Vec::from([Chunk::default()]);
            self.chunks[0].runs.reserve_exact(1);
        } else if gap.chunk > 0 && (gap.run, gap.offset) == (0, 0) {
            // The run may continue the last one there.
            gap.chunk -= 1;
            gap.run = self.chunks[gap.chunk].runs.len();
        }
        let (runs, index) = self.open(gap);
        self.chunks[gap.chunk].insert(index, run, text);
        self.rebalance(gap.chunk, runs);
    }

    /// Makes a run use this sequence's copies of the groups that both have.
    ///
    /// A comparison visits every group of which two positions have separate copies. `last` holds the previous run's
    /// position before and after this call, so that the runs of one message pay for each such group once.
    pub(super) fn adopt(&self, run: &mut Run, last: &mut Option<(Position, Position)>) {
        let foreign = Position::from(run.at(0));
        if let Some((before, after)) = last {
            let mut common = after.at().branch();
            common.ascend_to(before.at().fork(foreign.at()).0.depth());
            if let Some(ancestor) = common.group {
                run.group = run.group.sharing(ancestor);
            }
        }
        let gap = self.find(run.at(0));
        if let Some(ancestor) = self.nearest(run.at(0), gap, gap).1.group {
            run.group = run.group.sharing(ancestor);
        }
        *last = Some((foreign, run.at(0).into()));
    }

    /// Removes the characters at the positions of a part that is present.
    pub fn remove(&mut self, part: &Part<'_>) {
        let gap = part.gap;
        let chars = part.run.chars;
        let first = self.after(gap).expect("the part is present");
        debug_assert!(first.compare(part.run.at(0)).is_eq(), "the gap is outdated");
        let (_, shared) = self.nearest(first, gap, self.skip(gap, chars));
        // The groups that neither neighbour shares are freed with these characters.
        self.totals.metadata -= (first.group.depth - shared.depth()) * NODE_BYTES;
        let (runs, index) = self.open(gap);
        self.chunks[gap.chunk].split(index, chars);
        let Piece { run, text } = self.chunks[gap.chunk].remove(index);
        self.units -= usize::from(run.units);
        self.totals.content -= text.len();
        self.totals.hash = self.totals.hash.wrapping_sub(run.hash(&text));
        self.rebalance(gap.chunk, runs);
    }

    /// Removes the characters at the positions of a run, and appends them to `removed`.
    pub fn erase(&mut self, run: &Run, text: &[u8], removed: &mut Vec<Piece>) {
        let mut parts = Parts::of(run, text);
        while let Some(mut part) = parts.next_in(self) {
            if let Some(present) = part.present.take() {
                self.remove(&part);
                removed.push(present);
            }
        }
    }

    pub(super) fn check_invariants(&self) {
        for chunk in &self.chunks {
            assert!(
                (1..=CHUNK).contains(&chunk.runs.len()),
                "the size of a chunk"
            );
            chunk.check_invariants();
        }
        let mut rebuilt = Self::default();
        let mut previous = None::<At<'_>>;
        for (run, text) in self.iter() {
            let fork = previous.map(|previous| previous.fork(run.at(0)));
            assert!(
                fork.is_none_or(|(left, right)| left.compare(right).is_lt()),
                "positions ascend"
            );
            let shared = fork.map_or(0, |(left, _)| left.depth());
            rebuilt.count(run, text, 1 + run.group.depth - shared);
            previous = Some(run.last());
        }
        assert_eq!((self.units, self.totals), (rebuilt.units, rebuilt.totals));
        let before_recent = self.chunks[..self.recent.0].iter().map(|chunk| chunk.units);
        assert_eq!(self.recent.1, before_recent.sum::<usize>());
    }

    /// A copy of the run at a gap, from there on, with at most `chars` characters.
    fn piece(&self, gap: Gap, chars: u8) -> Piece {
        let (run, text) = self.chunks[gap.chunk].get(gap.run);
        let end = run.chars.min(gap.offset.saturating_add(chars));
        run.slice(text, gap.offset, end).into()
    }

    /// The deeper fork of a position with the neighbours of a range. No other character shares more of its groups.
    fn nearest<'a>(&'a self, position: At<'a>, from: Gap, to: Gap) -> (Branch<'a>, Branch<'a>) {
        let fork = |other: Option<At<'a>>| other.map_or_default(|other| position.fork(other));
        let left = fork(self.before(from));
        if left.0.depth() == position.group.depth {
            return left;
        }
        let right = fork(self.after(to));
        if left.0.depth() < right.0.depth() {
            right
        } else {
            left
        }
    }

    /// The index of a chunk's first character.
    fn start_of(&self, chunk: usize) -> usize {
        let (first, start) = if chunk < self.recent.0 {
            (0, 0)
        } else {
            self.recent
        };
        self.chunks[first..chunk]
            .iter()
            .fold(start, |start, chunk| start + chunk.units)
    }

    fn count(&mut self, run: &Run, text: &[u8], nodes: usize) {
        self.units += usize::from(run.units);
        self.totals.content += text.len();
        self.totals.metadata += nodes * NODE_BYTES;
        self.totals.hash = self.totals.hash.wrapping_add(run.hash(text));
    }

    /// Makes a run start at a gap. Returns how many runs the chunk had, and the index of that run.
    fn open(&mut self, gap: Gap) -> (usize, usize) {
        self.recent = (gap.chunk, self.start_of(gap.chunk));
        let chunk = &mut self.chunks[gap.chunk];
        let runs = chunk.runs.len();
        chunk.split(gap.run, gap.offset);
        (runs, gap.run + usize::from(gap.offset > 0))
    }

    /// After an edit of a chunk: halves it if it is too long, and merges it with the next if both are short.
    fn rebalance(&mut self, index: usize, runs_before: usize) {
        let runs = self.chunks[index].runs.len();
        self.totals.metadata += runs * NODE_BYTES;
        self.totals.metadata -= runs_before * NODE_BYTES;
        let is_short = |next: &Chunk| runs + next.runs.len() <= CHUNK / 2;
        // The runs of the replaced chunks are dealt into two new ones, of which only those with runs are kept.
        let replaced = if runs == 0 || runs > CHUNK {
            1
        } else if self.chunks.get(index + 1).is_some_and(is_short) {
            2
        } else {
            return;
        };
        let mut first = Chunk::default();
        let mut second = Chunk::default();
        for _ in 0..replaced {
            for (run, text) in self.chunks.remove(index).iter() {
                let half = if first.runs.len() <= CHUNK / 2 {
                    &mut first
                } else {
                    &mut second
                };
                half.push(run.clone(), text);
            }
        }
        for mut half in [second, first] {
            if !half.runs.is_empty() {
                half.shrink_to_fit();
                self.chunks.insert(index, half);
            }
        }
    }
}

#[cfg(test)]
mod tests;
