//! A few dozen adjacent runs with their text: the unit in which a sequence is stored and searched.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::position::At;
use super::run::{Piece, Run};
use super::spans::{Span, Spans};

#[derive(Clone, Debug, Default)]
pub(super) struct Chunk {
    pub(super) runs: Vec<Run>,
    pub(super) text: Vec<u8>,
    pub(super) units: usize,
    filter: Filter,
}

/// A Bloom filter over blocks of 256 dots. It replaces an index from dot to run, which would double the memory of a
/// text and the time to load it.
#[derive(Clone, Copy, Debug, Default)]
struct Filter([u64; 4]);

/// Dots to search for, with summaries that rule out chunks and runs.
pub(super) struct Query<'a> {
    spans: &'a Spans,
    filter: Filter,
    lowest: u64,
    highest: u64,
}

impl<'a> Query<'a> {
    /// Prepares a search through so many chunks.
    pub(super) fn new(spans: &'a Spans, chunks: usize) -> Self {
        // The summaries must not cost more than the search: many short texts may be searched for the same spans.
        if spans.len() > 16 * chunks {
            return Self {
                spans,
                filter: Filter([u64::MAX; 4]),
                lowest: 0,
                highest: u64::MAX,
            };
        }
        let (mut filter, mut lowest, mut highest) = (Filter::default(), u64::MAX, 0);
        for &span in spans.iter() {
            filter.add(span);
            (lowest, highest) = (lowest.min(span.first), highest.max(span.last));
        }
        Self {
            spans,
            filter,
            lowest,
            highest,
        }
    }
}

impl Filter {
    fn add(&mut self, span: Span) {
        let author = span.replica.node.0.wrapping_mul(37) ^ span.replica.incarnation;
        let mut block = span.first >> 8;
        let last = (span.last >> 8).min(block + 255);
        while block <= last {
            let bit = author.wrapping_add(block).to_le_bytes()[0];
            self.0[usize::from(bit / 64)] |= 1 << (bit % 64);
            block += 1;
        }
    }

    fn meets(&self, other: &Self) -> bool {
        let (own, other) = (&self.0, &other.0);
        own[0] & other[0] | own[1] & other[1] | own[2] & other[2] | own[3] & other[3] != 0
    }
}

impl Chunk {
    pub(super) fn iter(&self) -> impl Iterator<Item = (&Run, &[u8])> {
        let mut rest = &self.text[..];
        self.runs.iter().map(move |run| {
            let text;
            (text, rest) = rest.split_at(run.bytes.into());
            (run, text)
        })
    }

    pub(super) fn get(&self, index: usize) -> (&Run, &[u8]) {
        let run = &self.runs[index];
        (run, &self.text[self.byte(index)..][..run.bytes.into()])
    }

    /// The run and the offset of a position that was copied from this chunk. It compares no paths.
    pub(super) fn find_copy(&self, position: At<'_>) -> Option<(usize, u8)> {
        for index in 0..self.runs.len() {
            let run = &self.runs[index];
            if Arc::ptr_eq(&run.group, position.group)
                && let Ok(offset) = u8::try_from(position.rank - run.rank)
                && offset < run.chars
            {
                return Some((index, offset));
            }
        }
        None
    }

    /// Appends the characters that have one of these dots to `found`, in order.
    pub(super) fn select(&self, query: &Query<'_>, found: &mut Vec<Piece>) {
        if !self.filter.meets(&query.filter) {
            return;
        }
        // A run has fewer than 256 dots, so its first one rules most runs out.
        let (low, high) = (
            query.lowest.saturating_sub(255),
            query.highest.saturating_add(255),
        );
        for index in 0..self.runs.len() {
            let run = &self.runs[index];
            if run.dot.counter < low || run.dot.counter > high {
                continue;
            }
            let (own, start) = (run.span(), found.len());
            for span in query.spans.overlapping(own) {
                let offset = |counter: u64| counter.abs_diff(run.dot.counter).to_le_bytes()[0];
                let (one, other) = (
                    offset(span.first.max(own.first)),
                    offset(span.last.min(own.last)),
                );
                let piece = run.slice(self.get(index).1, one.min(other), one.max(other) + 1);
                found.insert(if run.rank < 0 { start } else { found.len() }, piece.into());
            }
        }
    }

    pub(super) fn push(&mut self, run: Run, text: &[u8]) {
        debug_assert!(run.measures(text));
        self.count(&run);
        self.text.extend_from_slice(text);
        self.runs.push(run);
    }

    pub(super) fn insert(&mut self, index: usize, run: Run, text: &[u8]) {
        debug_assert!(run.measures(text));
        self.count(&run);
        let (start, end) = (self.byte(index), self.text.len());
        self.text.extend_from_slice(text);
        self.text.copy_within(start..end, start + text.len());
        self.text[start..][..text.len()].copy_from_slice(text);
        if index == 0 || !self.runs[index - 1].absorb(&run) {
            self.runs.insert(index, run);
            self.join(index + 1);
        }
    }

    pub(super) fn remove(&mut self, index: usize) -> Piece {
        let (start, run) = (self.byte(index), self.runs.remove(index));
        let text = self.text[start..][..run.bytes.into()].to_vec();
        self.text.copy_within(start + text.len().., start);
        self.text.truncate(self.text.len() - text.len());
        self.units -= usize::from(run.units);
        self.join(index);
        Piece { run, text }
    }

    /// Divides a run before the character at an offset, if that is inside it.
    pub(super) fn split(&mut self, index: usize, offset: u8) {
        if offset > 0 && offset < self.runs[index].chars {
            let (run, text) = self.get(index);
            let (head, tail) = (
                run.slice(text, 0, offset).0,
                run.slice(text, offset, run.chars).0,
            );
            self.runs[index] = head;
            self.runs.insert(index + 1, tail);
        }
    }

    pub(super) fn shrink_to_fit(&mut self) {
        self.runs.shrink_to_fit();
        self.text.shrink_to_fit();
    }

    pub(super) fn check_invariants(&self) {
        let mut rebuilt = Self::default();
        for (run, text) in self.iter() {
            let string = str::from_utf8(text).expect("a run holds whole characters");
            assert_eq!(usize::from(run.chars), string.chars().count());
            assert_eq!(run.len(), string.encode_utf16().count());
            assert!(run.chars > 0, "a run is empty");
            rebuilt.push(run.clone(), text);
        }
        assert_eq!(
            (self.units, self.text.len()),
            (rebuilt.units, rebuilt.text.len())
        );
        // The filter keeps the bits of removed runs.
        let mut bits = self.filter.0.iter().zip(rebuilt.filter.0);
        assert!(
            bits.all(|(own, needed)| needed & !own == 0),
            "the filter hides a run"
        );
    }

    /// Appends a run to the one before it, if it continues that one.
    fn join(&mut self, index: usize) {
        if let Some([run, next, ..]) = self.runs.get_mut(index.wrapping_sub(1)..)
            && run.absorb(next)
        {
            self.runs.remove(index);
        }
    }

    fn count(&mut self, run: &Run) {
        self.units += usize::from(run.units);
        self.filter.add(run.span());
    }

    /// Where the text of a run starts.
    fn byte(&self, index: usize) -> usize {
        self.runs[..index]
            .iter()
            .map(|run| usize::from(run.bytes))
            .sum()
    }
}
