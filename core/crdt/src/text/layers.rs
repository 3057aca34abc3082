//! One text: its visible characters, and the duplicates behind them.
//!
//! Undo restores a character at its old position under a new dot. If several replicas restore it concurrently, the
//! position has several dots. The lowest is in the first layer, which is the visible one, the next in the second, and
//! so on. Nearly every text has one layer.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::run::{Piece, Run};
use super::sequence::{Gap, Parts, Sequence, Totals};
use super::spans::{Span, Spans, order_of};

/// Positions up to this depth compare quickly even if they share no group in memory.
const SHALLOW: usize = 32;

/// Receives the characters that appear (`true`) and disappear (`false`).
pub(crate) type Observer<'a> = &'a mut dyn FnMut(&Run, &[u8], bool);

/// The layers of one text, from the visible one down.
///
/// Each layer has only positions that the layer above it has, with a higher dot at each. So the layers that have a
/// position are always the first few, and a binary search finds the first that lacks it.
#[derive(Clone, Debug, Default)]
pub struct Layers(pub(super) Vec<Sequence>);

impl Layers {
    pub(crate) fn visible(&self) -> &Sequence {
        self.0.first().unwrap_or(Sequence::EMPTY)
    }

    pub(crate) fn totals(&self) -> Totals {
        let mut sum = Totals::default();
        for totals in self.0.iter().map(Sequence::totals) {
            sum.hash = sum.hash.wrapping_add(totals.hash);
            sum.content += totals.content;
            sum.metadata += totals.metadata;
        }
        sum
    }

    /// The dots of all runs, in no particular order.
    pub fn spans(&self) -> Vec<Span> {
        let mut spans = Vec::new();
        for layer in &self.0 {
            layer.list_spans(&mut spans);
        }
        spans
    }

    /// The characters that have one of these dots.
    pub(crate) fn select(&self, spans: &Spans) -> Vec<Piece> {
        let mut pieces = Vec::new();
        for layer in &self.0 {
            pieces.append(&mut layer.select(spans));
        }
        pieces
    }

    /// Inserts characters at new positions, all of which belong into a gap of the visible text.
    pub(crate) fn insert(&mut self, gap: Gap, run: Run, text: &[u8]) {
        self.layer(0).insert(gap, run, text);
    }

    /// Adds characters with new dots.
    pub(crate) fn add(&mut self, pieces: Vec<Piece>, observer: Observer<'_>) {
        let mut duplicates = Vec::new();
        let mut adopted = None;
        for mut piece in pieces {
            let visible = self.layer(0);
            if piece.run.group.depth > SHALLOW {
                visible.adopt(&mut piece.run, &mut adopted);
            }
            let mut parts = Parts::of(&piece.run, &piece.text);
            while let Some(mut part) = parts.next_in(visible) {
                if let Some(present) = part.present.take() {
                    // All layers use one copy of each group.
                    part.run.group = Arc::clone(&present.run.group);
                    if present.run.dot < part.run.dot {
                        duplicates.push((part.run, part.text).into());
                        continue;
                    }
                    visible.remove(&part);
                    part.gap = visible.find(part.run.at(0));
                    observer(&present.run, &present.text, false);
                    duplicates.push(present);
                }
                observer(&part.run, part.text, true);
                visible.insert(part.gap, part.run, part.text);
            }
        }
        if !duplicates.is_empty() {
            self.hide(duplicates);
        }
    }

    /// Adds characters behind visible ones with lower dots.
    ///
    /// The hidden characters at these positions are stacked again from the lowest dot, so that none displaces another.
    fn hide(&mut self, mut pieces: Vec<Piece>) {
        pieces.append(&mut self.erase_from(1, &pieces, &mut |_, _, _| {}));
        for index in order_of(&run_spans(&pieces)) {
            self.stack(&pieces[index].run, &pieces[index].text, 1, self.0.len());
        }
    }

    /// Puts each character into the first layer that lacks its position, by a binary search from `low` to `high`.
    fn stack(&mut self, run: &Run, text: &[u8], low: usize, high: usize) {
        let middle = low.midpoint(high);
        let mut parts = Parts::of(run, text);
        while let Some(part) = parts.next_in(self.layer(middle)) {
            if low == high {
                self.layer(middle).insert(part.gap, part.run, part.text);
            } else if part.present.is_some() {
                self.stack(&part.run, part.text, middle + 1, high);
            } else {
                self.stack(&part.run, part.text, low, middle);
            }
        }
    }

    /// Removes the characters that have one of these dots. Their duplicates move up.
    pub(crate) fn remove(&mut self, spans: &Spans, observer: Observer<'_>) {
        let has_duplicates = self.0.len() > 1;
        let erased = self.erase(&self.select(spans), observer);
        if has_duplicates {
            let mut all = Self::default();
            all.add(erased, &mut |_, _, _| {});
            self.add(all.select(&Spans::new(&all.spans()).minus(spans)), observer);
        }
    }

    /// Removes and returns everything at the positions of these pieces.
    pub(crate) fn erase(&mut self, pieces: &[Piece], observer: Observer<'_>) -> Vec<Piece> {
        self.erase_from(0, pieces, observer)
    }

    /// The same in the layers from `first` on. The observer sees what that layer loses.
    fn erase_from(&mut self, first: usize, pieces: &[Piece], observer: Observer<'_>) -> Vec<Piece> {
        let mut erased = Vec::new();
        let mut above = 0;
        for (depth, layer) in self.0[first..].iter_mut().enumerate() {
            // A layer has no position that the one above it lacks.
            let mut found = Vec::new();
            for piece in if depth == 0 { pieces } else { &erased[above..] } {
                layer.erase(&piece.run, &piece.text, &mut found);
            }
            above = erased.len();
            if depth == 0 {
                for piece in &found {
                    observer(&piece.run, &piece.text, false);
                }
                erased = found;
            } else {
                erased.append(&mut found);
            }
        }
        while self.0.pop_if(|layer| layer.is_empty()).is_some() {}
        erased
    }

    fn layer(&mut self, depth: usize) -> &mut Sequence {
        if depth == self.0.len() {
            if depth == 0 {
                self.0.reserve_exact(1);
            }
            self.0.push(Sequence::default());
        }
        &mut self.0[depth]
    }
}

/// The dots of some pieces.
pub(crate) fn spans_of(pieces: &[Piece]) -> Spans {
    Spans::new(&run_spans(pieces))
}

fn run_spans(pieces: &[Piece]) -> Vec<Span> {
    pieces.iter().map(|piece| piece.run.span()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::position::tests::chain;
    use crate::text::run::tests::{dot, typed};
    use crate::text::spans::tests::span;

    #[test]
    fn deep_runs_adopt_the_stored_groups_before_they_are_compared() {
        for depth in [SHALLOW - 1, SHALLOW, SHALLOW + 1, SHALLOW + 2] {
            let (mut layers, mut steps) = (Layers::default(), chain(depth));
            layers.add(Vec::from([typed(&steps, "a")]), &mut |_, _, _| {});
            let stored = Arc::clone(layers.visible().last().unwrap().group);
            let pieces = [100, 200].map(|rank| {
                steps[depth - 1].1 = rank;
                typed(&steps, "b")
            });
            let mut adopted = Vec::new();
            layers.add(pieces.into(), &mut |run, _, _| {
                adopted.push(Arc::ptr_eq(&run.group, &stored));
            });
            assert_eq!(adopted, [depth > SHALLOW; 2]);
            assert!(
                layers
                    .visible()
                    .iter()
                    .all(|(run, _)| Arc::ptr_eq(&run.group, &stored))
            );
            assert_eq!(
                (layers.visible().text(), layers.0.capacity()),
                ("abb".into(), 1)
            );
        }
    }

    #[test]
    fn duplicates_are_stacked_by_dot_and_move_up() {
        let authors = |layers: &Layers| -> Vec<u64> {
            layers
                .spans()
                .iter()
                .map(|span| span.replica.node.0)
                .collect()
        };
        let mut layers = Layers::default();
        for node in [4, 2, 6, 1, 5, 3] {
            let mut piece = typed(&[(1, 1)], "ab");
            piece.run = piece.run.renumbered(dot(node, 1));
            layers.add(Vec::from([piece]), &mut |_, _, _| {});
        }
        assert_eq!(authors(&layers), [1, 2, 3, 4, 5, 6]);
        assert_eq!(layers.totals().size(), 6 * (2 + 2 * 48));
        for (node, expected) in [
            (3, &[1, 2, 4, 5, 6][..]),
            (1, &[2, 4, 5, 6]),
            (6, &[2, 4, 5]),
        ] {
            layers.remove(&Spans::new(&[span(node, 1, 2)]), &mut |_, _, _| {});
            assert_eq!(authors(&layers), expected);
        }
    }
}
