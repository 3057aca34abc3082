//! A few dozen adjacent runs with their text: the unit in which a sequence is stored and searched.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::position::At;
use super::run::{Piece, Run};
use super::spans::{Span, Spans};
use crate::Dot;

/// Adjacent runs. `text` is their characters in order, and `units` the sum of their lengths in UTF-16 code units.
#[derive(Clone, Debug, Default)]
pub(super) struct Chunk {
    pub(super) runs: Vec<Run>,
    pub(super) text: Vec<u8>,
    pub(super) units: usize,
    /// Has the dots of every run. It may also have others, so it can only rule a chunk out.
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
        let mut filter = Filter::default();
        let mut lowest = u64::MAX;
        let mut highest = 0;
        for &span in spans.iter() {
            filter.add(span);
            lowest = lowest.min(span.first);
            highest = highest.max(span.last);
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
        // Consecutive blocks set consecutive bits. The filter has 256 bits, so further blocks would add nothing.
        let mut block = span.first >> 8;
        let last = (span.last >> 8).min(block + 255);
        while block <= last {
            let bit = author.wrapping_add(block).to_le_bytes()[0];
            self.0[usize::from(bit / 64)] |= 1 << (bit % 64);
            block += 1;
        }
    }

    fn meets(&self, other: &Self) -> bool {
        let own = &self.0;
        let other = &other.0;
        own[0] & other[0] | own[1] & other[1] | own[2] & other[2] | own[3] & other[3] != 0
    }
}

impl Chunk {
    pub(super) fn iter(&self) -> impl Iterator<Item = (&Run, &[u8])> {
        let mut rest = &self.text[..];
        self.runs.iter().map(move |run| {
            let (text, later) = rest.split_at(run.bytes.into());
            rest = later;
            (run, text)
        })
    }

    pub(super) fn get(&self, index: usize) -> (&Run, &[u8]) {
        let run = &self.runs[index];
        (run, &self.text[self.byte(index)..][..run.bytes.into()])
    }

    /// The run and the offset of a position that was copied from this chunk. It compares no paths.
    pub(super) fn find_copy(&self, position: At<'_>) -> Option<(usize, u8)> {
        for (index, run) in self.runs.iter().enumerate() {
            if Arc::ptr_eq(&run.group, position.group)
                && let Ok(offset) = u8::try_from(position.rank - run.rank)
                && offset < run.chars
            {
                return Some((index, offset));
            }
        }
        None
    }

    pub(super) fn find_dot(&self, dot: Dot) -> Option<At<'_>> {
        for run in &self.runs {
            if let Ok(offset) = u8::try_from(dot.counter.abs_diff(run.dot.counter))
                && offset < run.chars
                && run.dot_at(offset) == dot
            {
                return Some(run.at(offset));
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
        let low = query.lowest.saturating_sub(255);
        let high = query.highest.saturating_add(255);
        for index in 0..self.runs.len() {
            let run = &self.runs[index];
            if run.dot.counter < low || run.dot.counter > high {
                continue;
            }
            let own = run.span();
            let start = found.len();
            for span in query.spans.overlapping(own) {
                let offset = |counter: u64| counter.abs_diff(run.dot.counter).to_le_bytes()[0];
                let one = offset(span.first.max(own.first));
                let other = offset(span.last.min(own.last));
                let piece = run.slice(self.get(index).1, one.min(other), one.max(other) + 1);
                // Counters fall along a run in a left lane, so each later span lies before the earlier ones.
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
        let start = self.byte(index);
        let end = self.text.len();
        self.text.extend_from_slice(text);
        self.text.copy_within(start..end, start + text.len());
        self.text[start..][..text.len()].copy_from_slice(text);
        if index == 0 || !self.runs[index - 1].absorb(&run) {
            self.runs.insert(index, run);
            self.join(index + 1);
        }
    }

    pub(super) fn remove(&mut self, index: usize) -> Piece {
        let start = self.byte(index);
        let run = self.runs.remove(index);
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
            let head = run.slice(text, 0, offset).0;
            let tail = run.slice(text, offset, run.chars).0;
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::position::tests::position;
    use crate::text::run::tests::typed;
    use crate::text::spans::tests::span;

    fn filter(spans: &[Span]) -> Filter {
        let mut filter = Filter::default();
        for &span in spans {
            filter.add(span);
        }
        filter
    }

    fn lengths(chunk: &Chunk) -> Vec<u8> {
        chunk.runs.iter().map(|run| run.chars).collect()
    }

    #[test]
    fn a_filter_tells_256_blocks_of_256_dots_apart() {
        for (first, last) in [
            (1, 255),
            (255, 256),
            (256, 511),
            (256, 512),
            (256, 65_535),
            (256, 65_536),
            (1, 1 << 58),
        ] {
            let own = filter(&[span(1, first, last)]);
            for block in 0..256 {
                let blocks = first / 256..=last / 256;
                let expected = blocks.contains(&block) || blocks.contains(&(block + 256));
                for counter in [256 * block, 256 * block + 255] {
                    let meets = own.meets(&filter(&[span(1, counter, counter)]));
                    assert_eq!(meets, expected, "{counter} and {first}..={last}");
                }
            }
        }
    }

    #[test]
    fn a_filter_tells_256_nodes_and_256_incarnations_apart() {
        let (mut nodes, mut incarnations) = (Filter::default(), Filter::default());
        for number in 0..256 {
            let mut own = span(1, 1, 1);
            own.replica.incarnation = number;
            incarnations.add(own);
            nodes.add(span(number, 1, 1));
        }
        assert_eq!([nodes.0, incarnations.0], [[u64::MAX; 4]; 2]);
    }

    #[test]
    fn filters_meet_if_any_word_shares_a_bit() {
        let words = |bits: u64| Filter([0, 1, 2, 3].map(|word| (bits >> word) & 1));
        for one in 0..16 {
            for other in 0..16 {
                assert_eq!(words(one).meets(&words(other)), one & other != 0);
            }
        }
    }

    #[test]
    fn a_query_summarizes_up_to_16_spans_for_each_chunk_and_finds_the_same() {
        let Piece { run, text } = typed(&[(1, 1)], &"x".repeat(100));
        let mut chunk = Chunk::default();
        chunk.push(run, &text);
        for (count, chunks, bounds) in [
            (16, 1, (2, 32)),
            (17, 1, (0, u64::MAX)),
            (32, 2, (2, 64)),
            (33, 2, (0, u64::MAX)),
        ] {
            let even: Vec<Span> = (1..=count)
                .map(|half| span(1, 2 * half, 2 * half))
                .collect();
            let (spans, mut found) = (Spans::new(&even), Vec::new());
            let query = Query::new(&spans, chunks);
            assert_eq!((query.lowest, query.highest), bounds);
            chunk.select(&query, &mut found);
            assert!(found.iter().map(|piece| piece.run.span()).eq(even));
        }
    }

    #[test]
    fn every_dot_of_a_full_run_is_found_in_either_direction() {
        let dots = 400..=654;
        for step in [(1, 400), (-1, -654)] {
            let Piece { run, text } = typed(&[step], &"x".repeat(255));
            let mut chunk = Chunk::default();
            chunk.push(run, &text);
            for counter in 1..1_000 {
                let (wanted, mut found) = (span(1, counter, counter), Vec::new());
                chunk.select(&Query::new(&Spans::new(&[wanted]), 1), &mut found);
                let found = found.iter().map(|piece| piece.run.span());
                assert!(
                    found.eq(dots.contains(&counter).then_some(wanted)),
                    "{counter}"
                );
            }
        }
    }

    #[test]
    fn only_a_position_in_the_same_copy_of_a_group_is_found_without_comparing() {
        let Piece { run, text } = typed(&[(1, 5)], "abc");
        let mut chunk = Chunk::default();
        chunk.push(run.clone(), &text);
        let found = [4, 5, 6, 7, 8, 261].map(|rank| chunk.find_copy(At { rank, ..run.at(0) }));
        assert_eq!(
            found,
            [None, Some((0, 0)), Some((0, 1)), Some((0, 2)), None, None]
        );
        assert_eq!(chunk.find_copy(position(&[(1, 5)]).at()), None);
    }

    #[test]
    fn runs_are_joined_wherever_they_come_to_continue_each_other() {
        let mut chunk = Chunk::default();
        for (index, rank, text, expected) in [
            (0, 9, "i", &[1][..]),
            (0, 7, "gh", &[3]),
            (0, 1, "a", &[1, 3]),
            (1, 2, "b", &[2, 3]),
            (1, 5, "ef", &[2, 5]),
        ] {
            let Piece { run, text } = typed(&[(1, rank)], text);
            chunk.insert(index, run, &text);
            assert_eq!(lengths(&chunk), expected);
        }
        for (offset, expected) in [(0, &[2, 5][..]), (5, &[2, 5]), (3, &[2, 3, 2])] {
            chunk.split(1, offset);
            assert_eq!(lengths(&chunk), expected);
        }
        let Piece { run, text } = typed(&[(1, 7), (2, 1)], "-");
        chunk.insert(2, run, &text);
        assert_eq!(chunk.text, b"abefg-hi");
        assert_eq!(chunk.remove(2).text, b"-");
        assert_eq!(lengths(&chunk), [2, 5]);
    }
}
