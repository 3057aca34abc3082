//! The answered operations that are in order: a set that grows by one and is taken back by many.
//!
//! Operations are put in order nearly as they were called, so the set is everything before the first
//! that is missing, and a few bits after it.

use super::explored::Ordered;

/// The operations in order, by their place among the answered ones.
#[derive(Debug)]
pub(super) struct Placed {
    /// 64 a word; those before `first_missing` are in order, whatever it says.
    words: Vec<u64>,
    first_missing: usize,
    /// No word after this one has anything.
    last_word: usize,
    /// In the order in which they came since the search began here, to be taken back.
    inserted: Vec<u32>,
}

/// What was in order at some moment, to come back to.
#[derive(Clone, Copy, Debug)]
pub(super) struct Mark {
    inserted: usize,
    first_missing: usize,
    last_word: usize,
}

impl Placed {
    /// None of so many operations.
    pub(super) fn new(operations: usize) -> Self {
        Self {
            words: vec![0; operations.div_ceil(64) + 1],
            first_missing: 0,
            last_word: 0,
            inserted: Vec::new(),
        }
    }

    pub(super) fn insert(&mut self, place: u32) {
        self.inserted.push(place);
        let place = place as usize;
        self.words[place / 64] |= 1 << (place % 64);
        self.last_word = self.last_word.max(place / 64);
        while self.contains(self.first_missing) {
            self.first_missing += 1;
        }
    }

    fn contains(&self, place: usize) -> bool {
        self.words[place / 64] >> (place % 64) & 1 == 1
    }

    /// The places that are missing, the first one first. They go on after the last operation.
    pub(super) fn missing(&self) -> impl Iterator<Item = usize> {
        let first = self.first_missing / 64;
        let words = self.words[first..].iter().zip(first..);
        words.flat_map(move |(word, at)| {
            let known = if at == first {
                below(self.first_missing)
            } else {
                0
            };
            let mut missing = !(word | known);
            std::iter::from_fn(move || {
                let place = (missing != 0).then(|| at * 64 + missing.trailing_zeros() as usize);
                missing &= missing.wrapping_sub(1);
                place
            })
        })
    }

    pub(super) fn mark(&self) -> Mark {
        Mark {
            inserted: self.inserted.len(),
            first_missing: self.first_missing,
            last_word: self.last_word,
        }
    }

    pub(super) fn take_back(&mut self, to: Mark) {
        for place in self.inserted.drain(to.inserted..) {
            let place = place as usize;
            self.words[place / 64] &= !(1 << (place % 64));
        }
        self.first_missing = to.first_missing;
        self.last_word = to.last_word;
    }

    /// The set of operations in order, the state, and the place before which updates are covered.
    pub(super) fn configuration(&self, state: u32, covered: u32) -> Vec<u64> {
        let from = self.first_missing / 64;
        let to = self.last_word.max(from);
        let mut words = Vec::with_capacity(3 + to - from);
        words.extend([
            self.first_missing as u64,
            u64::from(covered) << 32 | u64::from(state),
        ]);
        words.push(self.words[from] & !below(self.first_missing));
        words.extend(&self.words[from + 1..=to]);
        let used = words.iter().rposition(|&word| word != 0);
        words.truncate(used.map_or(2, |at| at + 1).max(2));
        words
    }

    /// Sets up a configuration; nothing is in order before.
    pub(super) fn restore(&mut self, ordered: &Ordered) {
        self.first_missing = usize::try_from(ordered[0]).expect("it was a usize");
        let from = self.first_missing / 64;
        let words = ordered.len() - 2;
        self.words[from..from + words].copy_from_slice(&ordered[2..]);
        self.last_word = (from + words).saturating_sub(1).max(from);
    }

    /// Takes back what [`restore`](Self::restore) set up.
    pub(super) fn forget(&mut self, ordered: &Ordered) {
        let from = self.first_missing / 64;
        self.words[from..from + ordered.len() - 2].fill(0);
        self.last_word = 0;
    }
}

/// The bits of a word below a place.
fn below(place: usize) -> u64 {
    (1 << (place % 64)) - 1
}
